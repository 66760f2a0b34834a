// DeferredWakeups: lets a thread finish a batch before it wakes the next thread.
//
// A woken thread often starts at once, and may take the core from the thread that woke
// it. If the first item of a batch wakes the consumer, the consumer therefore finds one
// item, and pays its fixed costs again for each of the next few items.
//
// Tested by raftnet/deferred_wakeups_test.cpp.
#pragma once

#include <chrono>
#include <functional>
#include <utility>
#include <vector>

#include "csp/timer.hpp"

namespace raftnet {

/// While an object exists, wakeSoon() on its thread only records the wake-ups. The thread
/// must not wait for any work that it has queued meanwhile.
class DeferredWakeups {
 public:
  explicit DeferredWakeups(csp::Duration maxDelay = std::chrono::milliseconds(1))
      : maxDelay_(maxDelay) {}
  DeferredWakeups(const DeferredWakeups&) = delete;

  ~DeferredWakeups() {
    current_ = outer_;
    flush();
  }

  /// Performs the recorded wake-ups, as the destructor does.
  void flush() {
    for (const auto& wake : std::exchange(wakeups_, {})) wake();
  }

  /// Performs the recorded wake-ups if the first has waited for `maxDelay`. Call it
  /// between the items of a batch that may take long.
  void flushIfOverdue() {
    if (!wakeups_.empty() && csp::Clock::now() >= due_) flush();
  }

  /// Calls `wake`, either at once or when this thread's DeferredWakeups is flushed.
  static void wakeSoon(std::function<void()> wake) {
    if (current_ == nullptr) return wake();
    if (current_->wakeups_.empty()) current_->due_ = csp::fromNow(current_->maxDelay_);
    current_->wakeups_.push_back(std::move(wake));
  }

 private:
  static inline constinit thread_local DeferredWakeups* current_ = nullptr;

  DeferredWakeups* const outer_ = std::exchange(current_, this);
  const csp::Duration maxDelay_;
  csp::TimePoint due_;
  std::vector<std::function<void()>> wakeups_;
};

}  // namespace raftnet
