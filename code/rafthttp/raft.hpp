// Raft: whom the transport works for. Tested by rafthttp/transport_test.cpp.
#pragma once

#include "csp/context.hpp"
#include "raft/rawnode.hpp"
#include "rafthttp/error.hpp"
#if STAGE >= SEAT
#include "rafthttp/states.hpp"
#endif

namespace rafthttp {

/// Takes what peers send, and hears how sending went. All functions are called by many
/// threads. etcd: the interface Raft in transport.go.
class Raft {
 public:
  virtual ~Raft() = default;

  /// A message has come. This may wait; a proposal does, while there is no leader.
  virtual Error process(const csp::Context& ctx, raftpb::Message m) = 0;

  /// Was that member removed from the cluster? Then it is told so.
  virtual bool isIdRemoved(raft::NodeId id) = 0;

  virtual void reportUnreachable(raft::NodeId id) = 0;  ///< see RawNode
  virtual void reportSnapshot(raft::NodeId id, raft::SnapshotStatus status) = 0;  ///< too

  /// A peer says that we were removed, for good.
  virtual void reportRemoved() = 0;
#if STAGE >= SEAT

  /// Where it keeps the states of snapshots; null: in memory, with the messages.
  virtual States* states() { return nullptr; }
#endif
#if STAGE >= API

  /// Sees each message before process() does. True: it has dealt with it.
  virtual bool intercept(const raftpb::Message& /*m*/) { return false; }
#endif
};

}  // namespace rafthttp
