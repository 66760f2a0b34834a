// Compactor: the thread that removes compacted records, one slice at a time, and then
// returns the freed memory to the operating system.
//
// etcd: the scheduler in server/storage/mvcc/kvstore.go. Tested by
// etcdserver/services/compactor_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "backend/backend.hpp"
#include "csp/thread_safety.hpp"
#include "csp/timer.hpp"

namespace etcdserver {

/// Returns the allocator's free memory to the operating system. Other threads may have to
/// wait for the allocator meanwhile.
void releaseFreeMemory();

/// The number of records in the first slice of a removal, and in the smallest slice.
inline constexpr std::size_t kMinRecordsPerSlice = 16;

/// Returns the size of the slice after one that took `elapsed` for `records` records. The
/// sizes settle where a slice holds the store's locks for about a millisecond.
std::size_t nextSliceRecords(std::size_t records, csp::Duration elapsed);

/// Removes compacted records in the background. While a Compactor exists, the backend
/// defers compactions to it. Any thread may call it.
class Compactor {
 public:
  /// Starts the thread. The backend must outlive the Compactor. The thread calls
  /// `release` after the store has shrunk.
  explicit Compactor(backend::Backend& backend,
                     std::function<void()> release = releaseFreeMemory);

  /// Stops after the current slice, and destroys the callbacks that have not run.
  ~Compactor();
  Compactor(const Compactor&) = delete;

  /// Calls `callback` on the compactor's thread when the records of all compactions that
  /// have been applied so far are removed.
  void whenFinished(std::function<void()> callback);

 private:
  struct Waiter {
    csp::RecvChannel<csp::Unit> finished;
    std::function<void()> callback;
  };

  void run();
  void removeRecords();
  void runCallbacks();

  backend::Backend& backend_;
  const std::function<void()> release_;
  const csp::Channel<csp::Unit> stop_ = csp::Channel<csp::Unit>::make(0, "stop");
  csp::AnnotatedMutex lock_;  // the backend's locks are never taken under it
  std::vector<Waiter> waiters_ RAFT_GUARDED_BY(lock_);
  csp::Thread thread_;
};

}  // namespace etcdserver
