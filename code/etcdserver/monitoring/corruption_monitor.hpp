// CorruptionMonitor: compares this member's data with that of its peers.
//
//   check         runs on                       a mismatch also
//   Default       every member, periodically
//   Initial       a member that starts          ends the program
//   Periodic      the leader, periodically      raises the CORRUPT alarm
//   CompactHash   the leader, periodically      raises the CORRUPT alarm
//
// Every mismatch is logged and sets a metric. The last three checks are etcd's, and run
// only under etcd's flags, because the alarm stops all members. As in etcd, only a
// difference in the keys has those consequences.
//
// etcd: monitorKVHash and monitorCompactHash in server/etcdserver/server.go. Tested by
// etcdserver/monitoring/corruption_monitor_test.cpp and `./book test --only divergence`.
#pragma once

#include <string>
#include <vector>

#include "csp/thread_safety.hpp"
#include "etcdserver/peers/peer_digests.hpp"
#include "etcdserver/services/hashes.hpp"

namespace etcdserver {

/// Runs the checks that the member's flags select, on a thread of its own.
class CorruptionMonitor {
 public:
  /// Runs the initial check before it returns. `hashes` must outlive the monitor.
  CorruptionMonitor(Service service, const Hashes& hashes);
  ~CorruptionMonitor();  ///< The member must have stopped before the destructor runs.
  CorruptionMonitor(const CorruptionMonitor&) = delete;

  /// Returns the results in Prometheus's text format. Any thread may call it.
  std::string metrics() const;

 private:
  void checkAtStart();
  void run();
  void checkAsLeader(CorruptionCheck check);
  std::vector<raft::NodeId> findCorruptMembers(CorruptionCheck check);

  const Service service_;
  const Hashes& hashes_;
  mutable csp::AnnotatedMutex lock_;
  ComparisonHistory history_ RAFT_GUARDED_BY(lock_);
  csp::Thread thread_;
};

}  // namespace etcdserver
