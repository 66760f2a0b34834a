// ReadConfirmer: linearizable reads that do not wait for the leader's disk.
//
// The response to a ReadIndex request arrives in a Ready, and there is no Ready while the
// previous one is being fsynced. On a slow disk every read would therefore wait for a
// write that it does not need. A read needs only two things:
//
//   1. a read index that covers every entry that any client can have seen
//   2. a quorum that still follows this leader after the read has begun
//
// The Driver provides the first: it passes each new commit index to commit() before the
// application or a follower learns of it. This class provides the second, with numbered
// heartbeats that bypass the Ready thread. Followers treat them as ordinary heartbeats.
//
// It repeats raft::ReadOnly outside the node, which etcd does not do. Tested by
// server/driver/confirmer_test.cpp.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "csp/thread_safety.hpp"
#include "raft/quorum/majority.hpp"
#include "raft/ready.hpp"

namespace server {

/// Confirms one member's leadership for reads. Any thread may call it.
class ReadConfirmer {
 public:
  using Send = std::function<void(const raftpb::Message&)>;  ///< It must not block.

  /// Receives the read index, which the application may not have applied yet. It is
  /// called with the confirmer's lock held.
  using Confirmed = std::function<void(raft::Index)>;

  ReadConfirmer(raft::NodeId id, Send send) : id_(id), send_(std::move(send)) {}

  /// Starts to accept reads. This member must lead `term`, and the entry at `commit` must
  /// be of that term. The confirmer stays closed if this member is not in `voters`.
  void open(raft::Term term, raft::Index commit, raft::quorum::MajorityConfig voters);
  void commit(raft::Index commit);  ///< Sets the read index for new reads.
  void close();                     ///< Stops accepting new reads.
  bool isOpen() const;              ///< Returns whether new reads are accepted.

  /// Sends a heartbeat to the voters for one read. Returns false if the confirmer is
  /// closed. If no quorum responds, `confirmed` is never called.
  bool ask(Confirmed confirmed);

  /// Handles responses to those heartbeats, and followers' ReadIndex requests. Returns
  /// true if it has consumed `m`, which the node must then not get.
  bool take(const raftpb::Message& m);

 private:
  struct Question {
    std::uint64_t number;
    raft::Index index;
    Confirmed confirmed;
  };

  bool askLocked(Confirmed confirmed) RAFT_REQUIRES(lock_);
  void confirm(raft::NodeId by, std::uint64_t number) RAFT_REQUIRES(lock_);

  const raft::NodeId id_;
  const Send send_;
  mutable csp::AnnotatedMutex lock_;
  bool isOpen_ RAFT_GUARDED_BY(lock_) = false;
  raft::Term term_ RAFT_GUARDED_BY(lock_) = 0;
  raft::Index commit_ RAFT_GUARDED_BY(lock_) = 0;
  raft::quorum::MajorityConfig voters_ RAFT_GUARDED_BY(lock_);
  std::uint64_t asked_ RAFT_GUARDED_BY(lock_) = 0;  // the last heartbeat number
  std::map<raft::NodeId, std::uint64_t> answered_ RAFT_GUARDED_BY(lock_);  // by voter
  std::deque<Question> waiting_ RAFT_GUARDED_BY(lock_);
};

}  // namespace server
