// Peer: another member, and the ways there.
//
// A MsgApp goes by the stream that is made for it, the rest by the other one. While there
// is no stream, and for snapshots, there is the pipeline. Whatever finds its way full is
// dropped: Raft sends again what is missing, but it can't wait.
//
// etcd: peer.go. Tested by rafthttp/peer_test.cpp.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "rafthttp/pipeline.hpp"
#include "rafthttp/stream.hpp"

namespace rafthttp {

/// Any thread may call it.
class Peer {
 public:
  Peer(const Config& config, Raft& raft, raft::NodeId id, std::vector<std::string> urls,
       const StreamReader::Deliver& deliver);
  ~Peer() { stop(); }

  /// Never waits, and promises nothing. If the message can't be taken, Raft hears of it.
  void send(const Message& m);

  /// Writes to a connection that the peer has opened, until it ends.
  void attachOutgoingConn(StreamType type, const StreamWriter::Write& write);

  const std::vector<std::string>& urls() const { return urls_; }  ///< where it is
  bool isActive() const { return status_.isActive(); }            ///< do we hear it?
#if STAGE >= LEASE
  const PeerStatus& status() const { return status_; }  ///< and since when
#endif

  /// Does it listen to both streams?
  bool hasStreams() const { return msgAppV2Writer_.messages() && writer_.messages(); }

  void stop();  ///< ends all connections; may be called again

 private:
  csp::Channel<Message> pick(const Message& m) const;
  void listen(StreamReader& reader);

  const Config& config_;
  Raft& raft_;
  const raft::NodeId id_;
  const std::vector<std::string> urls_;
  const csp::Cancellable until_ = csp::withCancel({});
  PeerStatus status_;
  StreamWriter msgAppV2Writer_;
  StreamWriter writer_;
  StreamReader msgAppV2Reader_;
  StreamReader reader_;
  Pipeline pipeline_;
  std::vector<csp::Thread> listeners_;
};

}  // namespace rafthttp
