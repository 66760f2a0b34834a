// Posting messages and snapshots. Tested by rafthttp/peer_test.cpp.
#include "rafthttp/pipeline.hpp"

#include <netinet/tcp.h>
#include <sys/socket.h>

#include <system_error>
#include <utility>

#include "base/text.hpp"
#include "csp/select.hpp"
#if STAGE >= SEAT
#include "rafthttp/leaving_snapshot.hpp"
#endif
#include "raftpb/codec.hpp"

namespace rafthttp {

using raftpb::MessageType;

namespace {

constexpr std::size_t kConnections = 4;
constexpr std::size_t kPipelineBuffer = 64;

httplib::Result postMessage(httplib::Client& client, const httplib::Headers& headers,
                            const Message& m, std::uint64_t& bytes) {
  const std::string body = raftpb::marshal(m);
  bytes = body.size();
  return client.Post("/raft", headers, body, "application/protobuf");
}

// A member writes a snapshot to disk before it responds, which may take minutes. TCP
// keepalive therefore replaces the timeouts for detecting a dead peer.
void waitForTheDisk(httplib::Client& client) {
  constexpr std::chrono::hours kForever{24};
  client.stop();  // the options apply only to a new connection
  client.set_keep_alive(false);
  client.set_read_timeout(kForever);
  client.set_write_timeout(kForever);
  client.set_socket_options([](int socket) {
    const int yes = 1;
    const int seconds = kConnTimeout.count();
    setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &yes, sizeof(yes));
    setsockopt(socket, IPPROTO_TCP, TCP_KEEPIDLE, &seconds, sizeof(seconds));
    setsockopt(socket, IPPROTO_TCP, TCP_KEEPINTVL, &seconds, sizeof(seconds));
  });
}

#if STAGE >= SEAT
httplib::Result postSnapshot(Caller& caller, httplib::Client& client,
                             const httplib::Headers& headers, LeavingSnapshot snapshot,
                             std::uint64_t& bytes) {
  bytes = snapshot.size();
  const auto write = [&](std::size_t offset, std::size_t, httplib::DataSink& sink) {
    if (caller.isStopped()) return false;  // stop() misses a later connection
    const std::string_view piece = snapshot.from(offset);
    return !piece.empty() && sink.write(piece.data(), piece.size());
  };
  waitForTheDisk(client);
  return client.Post("/raft/snapshot", headers, snapshot.size(), write,
                     "application/octet-stream");
}
#else
// Sends the message and then the state, which is not copied because it can be large.
httplib::Result postSnapshot(Caller& caller, httplib::Client& client,
                             const httplib::Headers& headers, Message m,
                             std::uint64_t& bytes) {
  raftpb::Snapshot snapshot = *m.snapshot;
  const base::Bytes data = std::exchange(snapshot.data, {});
  const std::string_view state = data.view();
  m.snapshot = std::make_shared<const raftpb::Snapshot>(std::move(snapshot));
  std::string head;
  MessageCodec().encode(m, head);
  bytes = head.size() + state.size();
  const auto write = [&](std::size_t offset, std::size_t, httplib::DataSink& sink) {
    if (caller.isStopped()) return false;  // stop() misses a later connection
    const std::string_view rest = offset < head.size()
                                      ? std::string_view(head).substr(offset)
                                      : state.substr(offset - head.size());
    return sink.write(rest.data(), rest.size());
  };
  waitForTheDisk(client);
  return client.Post("/raft/snapshot", headers, head.size() + state.size(), write,
                     "application/octet-stream");
}
#endif

}  // namespace

Pipeline::Pipeline(const Config& config, Raft& raft, raft::NodeId peer,
                   const std::vector<std::string>& urls)
    : config_(config),
      raft_(raft),
      messages_(csp::Channel<Message>::make(kPipelineBuffer, "pipeline")) {
  try {
    for (std::size_t i = 0; i < kConnections; ++i) {
      Caller& caller = callers_.emplace_back(config, peer, urls);
      threads_.emplace_back([this, &caller] { handle(caller); });
    }
  } catch (const std::system_error&) {  // no further thread could be created
    stop();
    throw;
  }
}

void Pipeline::stop() {
  until_.cancel();
  for (Caller& caller : callers_) caller.stop();
  for (csp::Thread& thread : threads_) thread.join();
}

Pipeline::~Pipeline() {
  stop();
  while (messages_.size() > 0) {  // Raft waits for a report on every snapshot
    const Message m = *messages_.recv();
    if (m.type != MessageType::MsgSnap) continue;
    raft_.reportSnapshot(m.to, raft::SnapshotStatus::SnapshotFailure);
  }
}

void Pipeline::handle(Caller& caller) {
  const auto send = [&](const Message& m) {
    post(caller, m);
    return true;
  };
  const auto stop = [] { return false; };
  while (
      csp::select(csp::recv(messages_, send), csp::recv(until_.context.done(), stop))) {
  }
}

// Raft retries a snapshot after every heartbeat, so only the first failure is logged.
void Pipeline::logSnapshot(const Message& m, Error error) {
  const bool hadFailed = hasSnapshotFailed_.exchange(static_cast<bool>(error));
  const std::string what = base::text(
      "the snapshot at entry ", m.snapshot->metadata.index, " to peer ", raft::hex(m.to));
  if (!error) return config_.logger(raft::Level::Info, "sent " + what);
  if (hadFailed || error == base::Errc::Canceled) return;
  config_.logger(raft::Level::Warning,
                 base::text("cannot send ", what, ": ", error.message(),
                            "; the leader retries automatically"));
}

void Pipeline::post(Caller& caller, const Message& m) {
  const bool isSnapshot = m.type == MessageType::MsgSnap;
  std::uint64_t bytes = 0;
  const Error error = caller.call([&](httplib::Client& client, const auto& headers) {
#if STAGE >= SEAT
    if (isSnapshot) {
      return postSnapshot(caller, client, headers, {m, raft_.states()}, bytes);
    }
    return postMessage(client, headers, m, bytes);
#else
    return isSnapshot ? postSnapshot(caller, client, headers, m, bytes)
                      : postMessage(client, headers, m, bytes);
#endif
  });
  if (!error) sentBytes_ += bytes;
  if (error == Errc::MemberRemoved) raft_.reportRemoved();
  if (error) raft_.reportUnreachable(m.to);
  if (isSnapshot) {
    logSnapshot(m, error);
    raft_.reportSnapshot(m.to, error ? raft::SnapshotStatus::SnapshotFailure
                                     : raft::SnapshotStatus::SnapshotFinish);
  }
}

}  // namespace rafthttp
