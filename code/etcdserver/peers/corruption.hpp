// The decisions of the corruption checks: whether a peer's data differs from this
// member's, which member an alarm names, and what is logged.
//
// Members apply the log at different speeds, so two of their states may differ without a
// fault. Only these facts prove that two members have diverged:
//
// - Their digests differ at the same revision and the same compaction revision.
// - The peer has applied as many entries as this member, but one of its revisions is
//   lower. No entry decreases a revision.
// - One of the peer's revisions is higher than this member's after a later linearizable
//   read, which waits for every entry that the peer can have applied.
//
// This file uses no threads and no clocks: see
// etcdserver/monitoring/corruption_monitor.hpp.
//
// etcd: corruptionChecker in server/etcdserver/corrupt.go. Tested by
// etcdserver/peers/corruption_test.cpp.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "etcdserver/peers/digests.hpp"
#include "raft/logger.hpp"

namespace etcdserver {

/// What a member has observed while it compared itself with one peer.
struct Observations {
  Position before = {};             ///< This member's position before it asked the peer.
  std::vector<Position> peer = {};  ///< The positions in the peer's responses.
  /// This member's position after those responses and a successful linearizable read.
  std::optional<Position> after = {};
  std::optional<Digest> ourDigest = {};
  std::optional<Digest> peerDigest = {};  ///< It is of the same kind as `ourDigest`.
};

/// The result of a comparison. Skipped means that it has proved nothing.
enum class Agreement { Equal, Different, Skipped };

/// The result of comparing one part of the state.
struct Finding {
  Agreement agreement = Agreement::Skipped;
  /// For Equal, the revision up to which the members agree. For Different, a revision
  /// by which they have diverged.
  std::int64_t revision = 0;
  std::string reason = {};  ///< Describes a difference.
};

/// The result of comparing this member with one peer.
struct Comparison {
  Finding keys = {};
  Finding auth = {};  ///< Only the auth revision is compared, not the users and roles.

  /// Returns Different if either part differs, and otherwise the result for the keys.
  Agreement agreement() const;
};

/// Returns what the observations prove.
Comparison compareWithPeer(const Observations& seen);

/// Returns the members whose keys differ from those of a majority. The result is empty
/// if no peer differs from `self`, and holds only the ID 0 if no majority is known.
/// `peers` must list every other member that stores keys.
std::vector<raft::NodeId> corruptMembers(raft::NodeId self,
                                         const std::map<raft::NodeId, Agreement>& peers);

/// Remembers which peers differ from this member, and logs each change. Not thread-safe.
class ComparisonHistory {
 public:
  explicit ComparisonHistory(raft::Logger logger) : logger_(std::move(logger)) {}

  /// Counts a comparison. A mismatch lasts until a comparison proves that it has ended.
  void record(raft::NodeId peer, const Comparison& comparison);

  /// Forgets all members except `peers`.
  void retain(const std::vector<raft::NodeId>& peers);

  /// Returns the mismatches and the counts in Prometheus's text format.
  std::string metrics() const;

 private:
  struct Peer {
    Comparison mismatches = {};                // the differences that have not ended
    std::array<std::uint64_t, 3> counts = {};  // by Agreement

    bool differs() const { return mismatches.agreement() == Agreement::Different; }
  };

  raft::Logger logger_;
  std::map<raft::NodeId, Peer> peers_;
};

}  // namespace etcdserver
