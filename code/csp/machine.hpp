// What csp and node take from the machine, under names of our own: the seam.
//
// All of it is the standard library's and costs nothing. But a tool can put another
// machine.hpp in the place of this one, and then the same code runs on threads and a
// clock that the tool made, and that do as they are told. explore/ does that: it tries
// the orders in which threads may meet, one after the other.
//
// One atomic is left out, the observer's (observe.hpp): who listens changes nothing.
// Every test of csp and node uses this file; it has none of its own.
#pragma once

#if STAGE >= API
#include <semaphore.h>

#endif
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <thread>
#if STAGE >= SELECT

#include "base/random.hpp"
#endif

namespace csp {

/// A value that threads change without a lock, and can wait for.
template <class T>
using Atomic = std::atomic<T>;

/// Time for waiting: it only goes forward, whatever happens to the wall clock.
using Clock = std::chrono::steady_clock;

/// Lets others run, if there are any who want to.
inline void yield() {
  std::this_thread::yield();
}

/// How often to look again before going to sleep, when `measured` is what paid here.
constexpr int looks(int measured) {
  return measured;
}
#if STAGE >= SELECT

/// A number below the limit, from this thread's own generator.
inline std::uint32_t roll(std::uint32_t limit) {
  static constinit std::atomic<std::uint64_t> threads = 0;
  static thread_local base::Random dice(threads.fetch_add(1, std::memory_order_relaxed)
                                        << 32U);
  return dice.below(limit);
}
#endif
#if STAGE >= CONTEXT

/// For what takes longer than a channel's lock may be held.
using Mutex = std::mutex;

/// Where threads sleep until something that a Mutex guards has changed.
using Condition = std::condition_variable;

/// A thread, to be joined or detached.
using Thread = std::thread;

/// Returns the process-wide instance of T. It is never destroyed, because the destructor
/// of any static object may still need it.
template <class T>
T& theOnly() {
  static T& only = *new T();
  return only;
}
#endif
#if STAGE >= API

/// One sleep of one thread on a POSIX semaphore. The sleep starts at once, whereas
/// Atomic::wait first spins and then yields four times.
class SemaphoreSleep {
 public:
  /// Makes all later sleeps of the process use a semaphore. That saves CPU time where
  /// threads mostly wait for disks and networks, and share their cores.
  static void useAlways() { isWanted.store(true, std::memory_order_relaxed); }

  SemaphoreSleep()
      : isUsed_(isWanted.load(std::memory_order_relaxed) &&
                sem_init(&semaphore_, 0, 0) == 0) {}
  SemaphoreSleep(const SemaphoreSleep&) = delete;

  /// Returns whether this sleep has a semaphore, which sleep() and wake() require.
  explicit operator bool() const { return isUsed_; }

  /// Blocks until wake() has been called.
  void sleep() const {
    while (sem_wait(&semaphore_) != 0) {  // interrupted by a signal
    }
  }

  /// Ends the sleep, even if it has not started yet. Call it only once.
  void wake() { sem_post(&semaphore_); }

 private:
  static inline constinit std::atomic<bool> isWanted = false;

  mutable sem_t semaphore_;
  const bool isUsed_;
};
#endif

}  // namespace csp
