// StoreLog: writes a log line when an alarm is raised or cleared, and after a compaction.
//
// StoreLog polls the store and compares the result with the previous poll, so it also
// reports changes that arrive in a snapshot. An alarm that is raised and cleared between
// two polls is not logged.
//
// Tested by etcdserver/store_log_test.cpp.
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
  backend::Backend& backend_;
  const raft::Logger logger_;
  std::set<etcdserverpb::AlarmMember> alarms_;
  std::int64_t compactRev_ = 0;
};

}  // namespace etcdserver
