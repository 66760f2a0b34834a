// SnapshotPolicy: decides when a server takes a snapshot, and which entries it keeps.
//
// A snapshot costs as much as the state is large, and it allows the log before it to be
// deleted. It is due in three cases:
//
//   count    The log has Limits::snapshotCount new entries, and at least as many as the
//            application asks for at its current size.
//   bytes    The new entries are larger than Limits::snapshotBytes and half the state.
//   shrink   The state has become much smaller than a snapshot on the disk and its log.
//
// The disk keeps two snapshots, so the third rule triggers twice after a large deletion.
//
// etcd has only the count. Tested by server/storage/snapshot_policy_test.cpp.
#pragma once

#include <cstdint>

#include "server/storage/member.hpp"

namespace server {

/// What the policy knows about the application's state.
struct StateSize {
  std::uint64_t bytes = 0;             ///< The current size.
  std::uint64_t snapshotBytes = 0;     ///< The size when the newest snapshot was taken.
  raft::Index minSnapshotEntries = 0;  ///< See Application::snapshotCount.
};

/// Returns the memory that the entries need, including their fixed fields.
std::uint64_t bytesOf(const raftpb::Entries& entries);

/// Counts the committed entries since the newest snapshot. It is not thread-safe.
class SnapshotPolicy {
 public:
  explicit SnapshotPolicy(const Limits& limits) : limits_(limits) {}

  /// Counts entries that were committed.
  void onCommitted(const raftpb::Entries& entries);

  /// Starts to count from a new snapshot. `size` still describes the previous snapshot.
  void onSnapshot(const StateSize& size);

  /// Returns whether a snapshot is due. That requires an entry since the last snapshot.
  bool isDue(const StateSize& size) const;

  /// Returns whether the disk holds much more than a state of this size needs.
  bool hasShrunk(const StateSize& size) const;

  /// Returns the last index to drop from memory after a snapshot at `snapshotIndex`. The
  /// entries that stay fit into Limits::catchUpEntries and Limits::catchUpBytes.
  raft::Index compactIndex(const raft::Storage& log, raft::Index snapshotIndex) const;

 private:
  const Limits limits_;
  raft::Index entries_ = 0;       // since the newest snapshot
  std::uint64_t logBytes_ = 0;    // of those entries
  std::uint64_t olderBytes_ = 0;  // of the older snapshot and the log up to the newest
};

}  // namespace server
