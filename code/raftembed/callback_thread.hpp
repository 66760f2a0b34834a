// CallbackThread: runs the user's callbacks, so that no thread of the server waits for
// them. Tested by raftembed/replica_test.cpp.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <thread>
#include <utility>

#include "base/check.hpp"
#include "csp/machine.hpp"
#include "csp/thread_safety.hpp"

namespace raftembed {

/// Runs functions in the order in which they were posted. Any thread may post.
class CallbackThread {
 public:
  CallbackThread() : thread_([this] { run(); }) {}
  ~CallbackThread() { finish(); }

  /// Queues `callback`. The caller must limit the number of callbacks that it has queued.
  void post(std::function<void()> callback) {
    const csp::MutexLock lock(lock_);
    queue_.push_back(std::move(callback));
    changed_.notify_one();
  }

  /// Returns the number of callbacks that have not started.
  std::size_t backlog() const {
    const csp::MutexLock lock(lock_);
    return queue_.size();
  }

  /// Runs the queued callbacks and ends the thread. Later callbacks never run.
  void finish() {
    RAFT_CHECK(std::this_thread::get_id() != thread_.get_id(),
               "a callback does not destroy its replica");
    if (!thread_.joinable()) return;
    post(nullptr);
    thread_.join();
  }

 private:
  void run() {
    while (const std::function<void()> callback = next()) callback();
  }

  std::function<void()> next() {
    csp::MutexLock lock(lock_);
    while (queue_.empty()) lock.wait(changed_);
    std::function<void()> callback = std::move(queue_.front());
    queue_.pop_front();
    return callback;
  }

  mutable csp::AnnotatedMutex lock_;
  csp::Condition changed_;
  std::deque<std::function<void()>> queue_ RAFT_GUARDED_BY(lock_);
  csp::Thread thread_;
};

}  // namespace raftembed
