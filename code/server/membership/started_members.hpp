// StartedMembers: which members have ever run, according to this member's log.
//
// A member with an empty directory asks the others whether it has run before. Their
// applied membership can be behind their logs, especially just after a restart, so they
// answer from the entries that they have written.
//
// An entry need not be committed to be evidence: only a running member publishes its
// client URLs, and only a learner that has caught up is promoted. A removal may never be
// committed, so it counts only when it is applied.
//
// Tested by server/membership/started_members_test.cpp.
#pragma once

#include <vector>

#include "raft/storage.hpp"
#include "server/membership/cluster.hpp"

namespace server {

/// Tracks which members have ever started. Any thread may call members().
class StartedMembers {
 public:
  explicit StartedMembers(const Cluster& applied) : applied_(applied) {}

  /// Reads the whole log. Call it at the start, and after a leader's snapshot.
  void open(const raft::Storage& log);

  /// Records entries that are about to be written.
  void take(const raftpb::Entries& entries);

  /// Returns the members, with `isPromoted` set for those that have started.
  std::vector<MemberInfo> members() const;

 private:
  const Cluster& applied_;
  Cluster written_;
};

}  // namespace server
