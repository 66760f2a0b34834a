// Waits: lets callers wait for the result of a request ID, or for the end of a term.
//
// A proposer learns here that its entry was applied. The entry contains the request ID,
// so every member triggers that ID, but only one member has a caller waiting for it.
//
// etcd: wait.go and wait_time.go in pkg/wait. Tested by server/driver/waits_test.cpp.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "csp/channel.hpp"
#include "csp/recv_channel.hpp"
#include "csp/thread_safety.hpp"

namespace server {

/// Delivers a result of type T to the caller that waits for an ID. Any thread may call
/// it.
template <class T>
class WaitsFor {
 public:
  /// Registers `id`, and returns a channel that receives one T when `id` is triggered.
  csp::Channel<T> add(std::uint64_t id) {
    const csp::MutexLock lock(lock_);
    return waiting_[id] = csp::Channel<T>::make(1, "applied");
  }

  /// Unregisters `id`, because its caller has stopped waiting.
  void remove(std::uint64_t id) {
    const csp::MutexLock lock(lock_);
    waiting_.erase(id);
  }

  /// Returns whether a caller on this member is waiting for `id`.
  bool has(std::uint64_t id) {
    const csp::MutexLock lock(lock_);
    return waiting_.contains(id);
  }

  /// Delivers `result` to the caller that waits for `id`. Does nothing if there is none.
  void trigger(std::uint64_t id, T result = {}) {
    csp::MutexLock lock(lock_);
    const auto node = waiting_.extract(id);
    lock.unlock();  // the woken thread may need the lock immediately
    if (node) node.mapped().send(std::move(result));
  }

 private:
  csp::AnnotatedMutex lock_;
  std::map<std::uint64_t, csp::Channel<T>> waiting_ RAFT_GUARDED_BY(lock_);
};

using Waits = WaitsFor<csp::Unit>;  ///< A WaitsFor that only signals, without a result.

/// Lets callers wait for the end of a term. A term is over when an entry of a later term
/// is applied. Any thread may call it.
class TermWaits {
 public:
  /// Returns a channel that is closed when `term` is over, which may already be the case.
  csp::RecvChannel<csp::Unit> add(std::uint64_t term) {
    const csp::MutexLock lock(lock_);
    auto& over = waiting_[term];
    if (!over) over = csp::Channel<csp::Unit>::make(0, "over");
    const csp::RecvChannel<csp::Unit> answer = over;
    wake();
    return answer;
  }

  /// Records that an entry of `term` has been applied, which ends all earlier terms.
  void trigger(std::uint64_t term) {
    const csp::MutexLock lock(lock_);
    applied_ = term;
    wake();
  }

 private:
  void wake() RAFT_REQUIRES(lock_) {
    while (!waiting_.empty() && waiting_.begin()->first < applied_) {
      waiting_.begin()->second.close();
      waiting_.erase(waiting_.begin());
    }
  }

  csp::AnnotatedMutex lock_;
  std::uint64_t applied_ RAFT_GUARDED_BY(lock_) = 0;  // the last entry's term
  std::map<std::uint64_t, csp::Channel<csp::Unit>> waiting_ RAFT_GUARDED_BY(lock_);
};

}  // namespace server
