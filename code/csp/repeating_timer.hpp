// RepeatingTimer: runs an action at a fixed interval until the timer is destroyed.
//
// Tested by csp/repeating_timer_test.cpp.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "csp/thread_safety.hpp"
#include "csp/timer.hpp"

namespace csp {

/// Repeats an action on the timer thread, so the action must be short and must not wait.
class RepeatingTimer {
 public:
  /// Runs `action` once on the calling thread, and then after every `interval`.
  RepeatingTimer(Duration interval, std::function<void()> action)
      : state_(new State{interval, {}, std::move(action)}) {
    run(state_);
  }

  /// Waits for an action that is running, so the action may refer to the timer's owner.
  ~RepeatingTimer() {
    std::function<void()> action;  // destroyed without the lock, because that may wait
    const MutexLock lock(state_->lock);
    action.swap(state_->action);
    state_->next.stop();
  }
  RepeatingTimer(const RepeatingTimer&) = delete;

 private:
  struct State {
    const Duration interval;
    AnnotatedMutex lock;
    std::function<void()> action RAFT_GUARDED_BY(lock);  // empty after the destructor
    Timer next RAFT_GUARDED_BY(lock) = {};
  };

  static void run(const std::shared_ptr<State>& state) {
    const MutexLock lock(state->lock);
    if (!state->action) return;
    state->action();
    state->next = Timer(fromNow(state->interval), [state] { run(state); });
  }

  const std::shared_ptr<State> state_;
};

}  // namespace csp
