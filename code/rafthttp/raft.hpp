// Raft: the interface through which the transport calls its member. Tested by
// rafthttp/transport_test.cpp.
#pragma once

#include "csp/context.hpp"
#include "raft/rawnode.hpp"
#include "rafthttp/error.hpp"
#if STAGE >= SEAT
#include "rafthttp/states.hpp"
#endif

namespace rafthttp {

/// Receives the peers' messages and the results of sending. Many threads call these
/// functions concurrently. etcd: the interface Raft in transport.go.
class Raft {
 public:
  virtual ~Raft() = default;

  /// Handles a received message. May block, as a proposal does while there is no leader.
  virtual Error process(const csp::Context& ctx, raftpb::Message m) = 0;

  /// Returns whether member `id` was removed. The transport rejects that member's
  /// requests.
  virtual bool isIdRemoved(raft::NodeId id) = 0;

  /// Reports that a message to `id` may have been lost: see RawNode::reportUnreachable.
  virtual void reportUnreachable(raft::NodeId id) = 0;
  /// Reports the result of sending a snapshot to `id`: see RawNode::reportSnapshot.
  virtual void reportSnapshot(raft::NodeId id, raft::SnapshotStatus status) = 0;

  /// Reports that, according to a peer, this member was permanently removed.
  virtual void reportRemoved() = 0;
#if STAGE >= SEAT

  /// Returns the storage for the states of snapshots, or null if the states are kept in
  /// memory, inside the messages.
  virtual States* states() { return nullptr; }
#endif
#if STAGE >= API

  /// Is called for each message before process(). Returns true to consume the message.
  virtual bool intercept(const raftpb::Message& /*m*/) { return false; }
#endif
};

}  // namespace rafthttp
