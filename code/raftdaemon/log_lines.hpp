// Writes log lines with a timestamp, a level and the names of members.
//
//   2026-12-23T03:04:05.678Z WARN  peer 8e9e05c5 (two) became inactive: no connection ...
//
// The Raft core and the transport identify members by ID. The logger adds each member's
// name, and keeps the ID so that an operator can search for it.
//
// Tested by raftdaemon/log_lines_test.cpp.
#pragma once

#include <array>
#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "csp/thread_safety.hpp"
#include "raft/logger.hpp"
#include "server/membership/cluster.hpp"

namespace raftdaemon {

/// Formats `now` in UTC for the start of a log line, without allocating memory.
std::array<char, 32> formatTimestamp(std::chrono::system_clock::time_point now);

/// Returns `line` with the member's name in parentheses after each member ID.
std::string withNames(std::string_view line,
                      const std::vector<server::MemberInfo>& members);

/// A logger that writes through raftdaemon/log_output.hpp. Any thread may call it.
class LogLines {
 public:
  using Members = std::function<std::vector<server::MemberInfo>()>;

  explicit LogLines(raft::Level least) : least_(least) {}

  /// Sets the function that provides the members' names. It is called with the logger's
  /// lock held, so it must not log.
  void knows(Members members);
  /// Returns the current members, from the function that was passed to knows().
  std::vector<server::MemberInfo> members() const;

  /// Writes a line unless its level is too low. Unless debug lines are enabled, it omits
  /// the configurations that Raft replays at a start, and those that change nothing.
  void operator()(raft::Level level, const std::string& line) const;

 private:
  void write(raft::Level level, const std::string& line) const RAFT_REQUIRES(lock_);

  const raft::Level least_;
  mutable csp::AnnotatedMutex lock_;
  Members members_ RAFT_GUARDED_BY(lock_) = [] {
    return std::vector<server::MemberInfo>();
  };
  // Whether no election and no leader has been logged yet.
  mutable bool isStarting_ RAFT_GUARDED_BY(lock_) = true;
  // The latest "switched to configuration" line.
  mutable std::string configuration_ RAFT_GUARDED_BY(lock_);
};

}  // namespace raftdaemon
