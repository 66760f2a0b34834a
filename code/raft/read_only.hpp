// ReadOnly: the queue of reads that wait for a majority to confirm the leadership.
//
// Reads are numbered in order of arrival. A heartbeat carries the number of reads so far,
// and the follower echoes that number, which proves that it still accepted the leader
// after those reads arrived. The highest number that a majority has echoed confirms all
// reads up to it. It is computed like a commit index, by
// quorum::JointConfig::committedIndex.
//
// Each read needs a new number. Until v3.7 etcd sent the caller's context instead.
// Callers retry with the same context, so a late response for the first attempt confirmed
// the retry and every read that had arrived in between (etcd#20418).
//
// etcd: read_only.go. The paper, §8; thesis §6.4. Tested by raft/read_only_test.cpp.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "base/bytes.hpp"
#include "raft/quorum/joint.hpp"
#include "raftpb/message.hpp"

namespace raft {

/// Decodes the number of reads in the context of a heartbeat or its response. Returns 0
/// if the context holds no such number.
std::uint64_t readsIn(const base::Bytes& context);

/// A pending read, and the commit index at the time it arrived.
struct ReadIndexRequest {
  raftpb::Message request;
  Index index;
};

/// A leader's unconfirmed reads, oldest first.
class ReadOnly {
 public:
  /// Queues a read that arrived when the commit index was `committed`.
  void addRequest(Index committed, raftpb::Message request);

  /// Records that node `from` has echoed `context`. Ignores a context that is malformed
  /// or counts more reads than have arrived.
  void recvAck(NodeId from, const base::Bytes& context);

  /// Removes and returns the reads that a quorum of `voters` has confirmed.
  std::vector<ReadIndexRequest> maybeAdvance(const quorum::JointConfig& voters);

  /// Returns the heartbeat context that covers all pending reads, or empty bytes if there
  /// are none.
  base::Bytes heartbeatCtx() const;

  /// Returns whether any read is waiting for confirmation.
  bool isWaiting() const { return !unconfirmedReads_.empty(); }

 private:
  std::uint64_t asked() const { return confirmedReads_ + unconfirmedReads_.size(); }

  std::deque<ReadIndexRequest> unconfirmedReads_;
  std::uint64_t confirmedReads_ = 0;      // the number of reads that have left the queue
  std::map<NodeId, std::uint64_t> acks_;  // the highest number that each node has echoed
};

}  // namespace raft
