// Picks a route for each message, and keeps the streams open. Tested by
// rafthttp/peer_test.cpp.
#include "rafthttp/peer.hpp"

#include <system_error>
#include <utility>

#include "csp/select.hpp"
#include "csp/timer.hpp"
#if STAGE >= PERFORMANCE
#include "rafthttp/keep_alive_server.hpp"
#endif

namespace rafthttp {

using raftpb::MessageType;

namespace {

constexpr std::chrono::milliseconds kDialRetry{100};

}  // namespace

Peer::Peer(const Config& config, Raft& raft, raft::NodeId id,
           std::vector<std::string> urls, const StreamReader::Deliver& deliver)
    : config_(config),
      raft_(raft),
      id_(id),
      urls_(std::move(urls)),
      status_(config.logger, id),
      msgAppV2Writer_(until_.context),
      writer_(until_.context),
      msgAppV2Reader_(config, StreamType::MsgAppV2, id, urls_, status_, deliver),
      reader_(config, StreamType::Message, id, urls_, status_, deliver),
      pipeline_(config, raft, id, urls_) {
  try {
    for (StreamReader* reader : {&msgAppV2Reader_, &reader_}) {
      listeners_.emplace_back([this, reader] { listen(*reader); });
    }
  } catch (const std::system_error&) {  // no thread could be created
    stop();
    throw;
  }
}

void Peer::stop() {
  until_.cancel();
  msgAppV2Reader_.stop();
  reader_.stop();
  for (csp::Thread& listener : listeners_) listener.join();
  listeners_.clear();
}

void Peer::send(const Message& m) {
#if STAGE >= PERFORMANCE
  DirectWriter& direct = m.type == MessageType::MsgApp ? directMsgAppV2_ : direct_;
  if (m.type != MessageType::MsgSnap && direct.tryWrite(m)) return;
#endif
  csp::select(csp::send(pick(m), m, [] {}), csp::otherwise([&] {
                raft_.reportUnreachable(m.to);
                if (m.type == MessageType::MsgSnap) {
                  raft_.reportSnapshot(m.to, raft::SnapshotStatus::SnapshotFailure);
                }
              }));
}

csp::Channel<Message> Peer::pick(const Message& m) const {
  if (m.type == MessageType::MsgSnap) return pipeline_.messages();
  if (m.type == MessageType::MsgApp) {
    if (const auto messages = msgAppV2Writer_.messages()) return messages;
  }
  if (const auto messages = writer_.messages()) return messages;
  return pipeline_.messages();
}

void Peer::attachOutgoingConn(StreamType type, const StreamWriter::Write& write) {
  const auto codec = newCodec(type, config_.id, id_);
  const auto counted = [&](std::string_view bytes) {
    status_.streamedBytes.fetch_add(bytes.size(), std::memory_order_relaxed);
    return write(bytes);
  };
#if STAGE >= PERFORMANCE
  DirectWriter& writer = type == StreamType::MsgAppV2 ? directMsgAppV2_ : direct_;
  writer.writeTo(counted, *codec, ConnectionLoop::currentSocket());
#else
  (type == StreamType::MsgAppV2 ? msgAppV2Writer_ : writer_).writeTo(counted, *codec);
#endif
  // Messages in flight on the closed connection have probably been lost.
  if (!until_.context.err()) raft_.reportUnreachable(id_);
}

void Peer::listen(StreamReader& reader) {
  const auto again = [] { return true; };
  const auto stop = [] { return false; };
  do {
    if (reader.listen() == Errc::MemberRemoved) raft_.reportRemoved();
  } while (csp::select(csp::recv(csp::after(kDialRetry), again),
                       csp::recv(until_.context.done(), stop)));
}

}  // namespace rafthttp
