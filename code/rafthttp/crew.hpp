// The threads of a peer listener: one for each connection, up to a limit. At the limit,
// the accepting thread waits until a connection ends.
//
// Tested by rafthttp/handler_test.cpp.
#pragma once

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <system_error>

#include "base/check.hpp"
#include "csp/machine.hpp"
#include "csp/thread_safety.hpp"
#include "rafthttp/http.hpp"
#include "rafthttp/httplib_versions.hpp"

namespace rafthttp {

/// Runs each connection of one HTTP server on a thread of its own.
class ConnectionThreads final : public httplib::TaskQueue {
 public:
  /// Allows `maxThreads` connections, but at most a third of the process's limit on open
  /// files, because the write-ahead log needs file descriptors too.
  explicit ConnectionThreads(std::size_t maxThreads)
      : maxThreads_(std::min(maxThreads,
                             static_cast<std::size_t>(::sysconf(_SC_OPEN_MAX)) / 3)) {}

  /// Starts a thread that calls `serve`. Blocks while the limit is reached.
  EnqueueResult enqueue(std::function<void()> serve) override {
    csp::MutexLock lock(lock_);
    while (running_ >= maxThreads_) lock.wait(changed_);
    // The wait has a timeout because a thread elsewhere may end without notifying us.
    while (!tryStart(serve)) {
      lock.waitUntil(changed_, csp::Clock::now() + std::chrono::milliseconds(100));
    }
    ++running_;
    return static_cast<EnqueueResult>(true);
  }

  /// Blocks until every connection has ended.
  void shutdown() override {
    csp::MutexLock lock(lock_);
    while (running_ > 0) lock.wait(changed_);
  }

 private:
  // Returns false if the operating system cannot create another thread now.
  bool tryStart(const std::function<void()>& serve) RAFT_REQUIRES(lock_) {
    try {
      csp::Thread([this, serve] {
        serve();
        const csp::MutexLock lock(lock_);
        RAFT_CHECK(running_ > 0, "a thread is counted before it can end");
        --running_;
        changed_.notify_all();
      }).detach();
      return true;
    } catch (const std::system_error&) {
      return false;
    }
  }

  const std::size_t maxThreads_;
  csp::AnnotatedMutex lock_;
  csp::Condition changed_;
  std::size_t running_ RAFT_GUARDED_BY(lock_) = 0;
};

}  // namespace rafthttp
