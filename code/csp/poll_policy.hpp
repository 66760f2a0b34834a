// PollPolicy: decides whether a thread polls briefly before it goes to sleep.
//
// Waking a thread costs about ten times as much if its core has gone idle. A thread that
// polls keeps one core awake for the whole process. That only pays while the process has
// work to do and the core has none, so the policy watches for both conditions.
//
// Go's scheduler lets idle threads spin for the same reason (runtime/proc.go). Tested by
// csp/poll_policy_test.cpp.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>

namespace csp {

/// The state that all sleeps of a process share. Any thread may call it.
class PollPolicy {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;  ///< A moment on the clock.

  /// A poll ends after this time.
  static constexpr std::chrono::microseconds kMaxPollTime{100};
  /// The process is busy after this many sleeps without a gap of kMaxSleepGap.
  static constexpr int kMinBusySleeps = 100;
  /// An idle member's heartbeats are further apart than this.
  static constexpr std::chrono::milliseconds kMaxSleepGap{3};
  /// A poll that takes this long has lost its core to another thread or to a CPU quota.
  static constexpr std::chrono::milliseconds kMinLatePollTime{1};
  /// A longer poll counts as this long, because the process was probably suspended.
  static constexpr std::chrono::milliseconds kMaxLatePollTime{100};
  /// After a late poll, no thread polls for this multiple of the poll's duration.
  static constexpr int kPauseFactor = 20;

  /// Counts a sleep that begins at `now`. Returns true if the caller should poll first,
  /// and must then call end(). At most one thread polls at a time.
  bool begin(TimePoint now) {
    const bool isAfterGap = now - lastSleep_.exchange(now, kRelaxed) > kMaxSleepGap;
    const int sleeps = isAfterGap ? 0 : sleeps_.load(kRelaxed);
    if (sleeps < kMinBusySleeps) {
      sleeps_.store(sleeps + 1, kRelaxed);  // a lost update only delays the polling
      return false;
    }
    return now >= pausedUntil_.load(kRelaxed) && !isPolling_.exchange(true, kRelaxed);
  }

  /// Ends the poll that has lasted from `start` until `now`.
  void end(TimePoint start, TimePoint now) {
    if (now - start >= kMinLatePollTime) {
      const auto lost = std::min<TimePoint::duration>(now - start, kMaxLatePollTime);
      pausedUntil_.store(now + kPauseFactor * lost, kRelaxed);
    }
    isPolling_.store(false, kRelaxed);
  }

 private:
  static constexpr std::memory_order kRelaxed = std::memory_order_relaxed;

  std::atomic<TimePoint> lastSleep_ = TimePoint();
  std::atomic<int> sleeps_ = 0;
  std::atomic<TimePoint> pausedUntil_ = TimePoint();
  std::atomic<bool> isPolling_ = false;
};

}  // namespace csp
