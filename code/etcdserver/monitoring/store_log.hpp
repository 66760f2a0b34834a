// StoreLog: writes a log line when an alarm is raised or cleared, and after a compaction.
//
// The backend queues a summary after each such change, whether an entry or a snapshot has
// caused it. StoreLog compares consecutive summaries on a thread of its own, so that the
// applying thread never waits for the log.
//
// Tested by etcdserver/monitoring/store_log_test.cpp.
#pragma once

#include <cstdint>
#include <set>

#include "backend/backend.hpp"
#include "csp/context.hpp"
#include "raft/logger.hpp"

namespace etcdserver {

/// Logs alarms and compactions. Only one thread may use it, and the backend must outlive
/// it.
class StoreLog {
 public:
  /// Logs the revision that the store has now.
  StoreLog(backend::Backend& backend, raft::Logger logger);

  /// Logs what has changed since the previous call.
  void poll();

  /// Calls `poll` ten times a second, and returns when `done` is closed.
  void run(const csp::RecvChannel<csp::Unit>& done);

 private:
  void logChanges(backend::Backend::Summary summary);

  backend::Backend& backend_;
  const raft::Logger logger_;
  std::set<etcdserverpb::AlarmMember> alarms_;
  std::int64_t compactRev_ = 0;
};

}  // namespace etcdserver
