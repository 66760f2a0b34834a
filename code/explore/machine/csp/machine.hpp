// The explorer's version of csp/machine.hpp. Before each operation on a shared object,
// the scheduler decides which thread continues.
//
// This file precedes code/csp/machine.hpp on the explorer's include path, so csp and node
// compile against it unchanged. Memory orders are accepted and ignored, because the
// explorer models sequential consistency.
//
// Tested by explore/explore_test.cpp.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <mutex>
#include <tuple>
#include <utility>

#include "explore/scheduler.hpp"

namespace csp {

/// A replacement for std::atomic. Like a futex, `wait` compares and blocks in one step.
template <class T>
class Atomic {
  using Order = std::memory_order;

 public:
  constexpr Atomic() = default;
  constexpr Atomic(T value) : value_(value) {}

  T load(Order = {}) const {
    explore::scheduler().point(object_);
    explore::scheduler().recordRead(object_);
    return value_;
  }

  void store(T value, Order = {}) { exchange(value); }

  T exchange(T value, Order = {}) {
    explore::scheduler().point(object_);
    explore::scheduler().recordWrite(object_);
    return std::exchange(value_, value);
  }

  T fetch_add(T value, Order = {}) {
    explore::scheduler().point(object_);
    explore::scheduler().recordWrite(object_);
    return std::exchange(value_, value_ + value);
  }

  T fetch_sub(T value, Order = {}) { return fetch_add(-value); }

  T operator=(T value) {
    store(value);
    return value;
  }

  operator T() const { return load(); }

  bool compare_exchange_weak(T& expected, T value, Order = {}, Order = {}) {
    return compare_exchange_strong(expected, value);
  }

  bool compare_exchange_strong(T& expected, T value, Order = {}, Order = {}) {
    explore::scheduler().point(object_);
    if (value_ != expected) {
      explore::scheduler().recordRead(object_);
      expected = value_;
      return false;
    }
    explore::scheduler().recordWrite(object_);
    value_ = value;
    return true;
  }

  void wait(T old, Order = {}) const {
    explore::scheduler().point(object_);
    while (value_ == old) explore::scheduler().sleep(object_, "sleeps");
    explore::scheduler().recordRead(object_);
  }

  void notify_one() {
    explore::scheduler().point(object_);
    explore::scheduler().recordWrite(object_);
    explore::scheduler().wakeOne(object_);
  }

  void notify_all() {
    explore::scheduler().point(object_);
    explore::scheduler().recordWrite(object_);
    explore::scheduler().wakeAll(object_);
  }

 private:
  T value_{};
  mutable explore::SharedObject object_;
};

/// A clock that stands still while threads run.
struct Clock {
  using duration = explore::Time;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = std::chrono::time_point<Clock>;
  static constexpr bool is_steady = true;

  static time_point now() { return time_point(explore::scheduler().now()); }
};

inline void yield() {
  explore::scheduler().yield();
}

/// Limits a spin loop to one iteration, because more iterations would only add schedules.
constexpr int looks(int measured) {
  return measured > 0 ? 1 : 0;
}

inline std::uint32_t roll(std::uint32_t limit) {
  return explore::scheduler().roll(limit);
}

/// A replacement for std::mutex.
class Mutex {
 public:
  void lock() {
    explore::scheduler().point(object_);
    while (isTaken_) explore::scheduler().sleep(object_, "waits for a mutex");
    explore::scheduler().recordWrite(object_);
    isTaken_ = true;
  }

  void unlock() {
    explore::scheduler().point(object_);
    explore::scheduler().recordWrite(object_);
    isTaken_ = false;
    explore::scheduler().wakeAll(object_);
  }

 private:
  friend class Condition;

  bool isTaken_ = false;
  explore::SharedObject object_;
};

/// A replacement for std::condition_variable, without spurious wake-ups.
class Condition {
 public:
  void notify_one() {
    explore::scheduler().point(object_);
    explore::scheduler().recordWrite(object_);
    explore::scheduler().wakeOne(object_);
  }

  void wait(std::unique_lock<Mutex>& lock) { sleep(lock, explore::kNever); }

  void wait_until(std::unique_lock<Mutex>& lock, Clock::time_point until) {
    sleep(lock, until.time_since_epoch());
  }

 private:
  // Releases the mutex and blocks in one step, with no scheduling point in between.
  void sleep(std::unique_lock<Mutex>& lock, explore::Time until) {
    Mutex& mutex = *lock.mutex();
    explore::scheduler().point(mutex.object_);
    explore::scheduler().recordWrite(mutex.object_);
    mutex.isTaken_ = false;
    explore::scheduler().wakeAll(mutex.object_);
    explore::scheduler().sleep(object_, "waits for a condition", until);
    mutex.lock();
  }

  explore::SharedObject object_;
};

/// A replacement for std::thread, which runs as a fiber under the scheduler.
class Thread {
 public:
  Thread() = default;

  template <class Function, class... Arguments>
  explicit Thread(Function&& function, Arguments&&... arguments)
      : number_(explore::scheduler().startThread(
            new Call<std::decay_t<Function>, std::decay_t<Arguments>...>(
                std::forward<Function>(function),
                std::forward<Arguments>(arguments)...))) {}

  Thread(Thread&& other) noexcept : number_(std::exchange(other.number_, 0)) {}
  Thread& operator=(Thread&& other) noexcept {
    if (joinable()) std::terminate();
    number_ = std::exchange(other.number_, 0);
    return *this;
  }
  ~Thread() {
    if (joinable()) std::terminate();
  }

  bool joinable() const { return number_ != 0; }
  void join() { explore::scheduler().join(std::exchange(number_, 0)); }
  void detach() { explore::scheduler().detach(std::exchange(number_, 0)); }

 private:
  template <class... Parts>
  struct Call final : explore::Work {
    template <class... Given>
    explicit Call(Given&&... given) : parts(std::forward<Given>(given)...) {}
    void run() override {
      std::apply([](auto&&... part) { std::invoke(std::move(part)...); },
                 std::move(parts));
    }
    std::tuple<Parts...> parts;
  };

  int number_ = 0;
};

/// Returns the singleton of type T, which is created again for each run.
template <class T>
T& theOnly() {
  static constinit char key = 0;
  return *static_cast<T*>(
      explore::scheduler().singleton(&key, []() -> void* { return new T(); }));
}
#if STAGE >= API

/// A placeholder: under the explorer, a thread never sleeps on a semaphore.
struct SemaphoreSleep {
  explicit operator bool() const { return false; }  ///< Always false.
  void sleep() const {}                             ///< Never called.
  void wake() {}                                    ///< Never called.
};
#endif

}  // namespace csp
