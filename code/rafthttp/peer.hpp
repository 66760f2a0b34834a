// Peer: the connections to one other member.
//
// MsgApp uses its own stream, and other messages use the message stream. Snapshots use
// the pipeline, as do all messages while no stream is open. A message is dropped if its
// queue is full, because Raft retransmits lost messages but must never block.
//
// etcd: peer.go. Tested by rafthttp/peer_test.cpp.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "rafthttp/pipeline.hpp"
#include "rafthttp/stream.hpp"
#if STAGE >= PERFORMANCE
#include "rafthttp/direct_writer.hpp"
#endif

namespace rafthttp {

/// The bytes exchanged with a peer, without the overhead of HTTP and TLS.
struct Traffic {
  std::uint64_t sentBytes = 0;
  std::uint64_t receivedBytes = 0;
};

/// Sends messages to one member and receives its streams. Any thread may call it.
class Peer {
 public:
  Peer(const Config& config, Raft& raft, raft::NodeId id, std::vector<std::string> urls,
       const StreamReader::Deliver& deliver);
  ~Peer() { stop(); }

  /// Sends `m` without blocking; delivery is not guaranteed. If the queue is full, drops
  /// the message and reports the peer to Raft as unreachable.
  void send(const Message& m);

  /// Writes messages to a connection that the peer has opened, until the connection ends.
  void attachOutgoingConn(StreamType type, const StreamWriter::Write& write);

  /// Returns the peer's URLs.
  const std::vector<std::string>& urls() const { return urls_; }
  /// Returns whether the peer responded to the last request for a stream.
  bool isActive() const { return status_.isActive(); }
#if STAGE >= LEASE
  /// Returns the status, which also records since when the peer has been active.
  const PeerStatus& status() const { return status_; }
#endif

  /// Returns whether the peer has opened both streams.
  bool hasStreams() const { return msgAppV2Writer_.messages() && writer_.messages(); }

  /// Returns the bytes exchanged since this object was created.
  Traffic traffic() const {
    return {status_.streamedBytes + pipeline_.sentBytes(), status_.receivedBytes};
  }
  /// Counts bytes that have arrived in a request from the peer, and not on a stream.
  void countReceived(std::size_t bytes) { status_.receivedBytes += bytes; }

  void stop();  ///< Closes all connections. May be called more than once.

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
#if STAGE >= PERFORMANCE
  DirectWriter directMsgAppV2_{msgAppV2Writer_};
  DirectWriter direct_{writer_};
#endif
  StreamReader msgAppV2Reader_;
  StreamReader reader_;
  Pipeline pipeline_;
  std::vector<csp::Thread> listeners_;
};

}  // namespace rafthttp
