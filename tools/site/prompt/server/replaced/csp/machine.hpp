// The threads, locks and clock of code/csp/machine.hpp, on fibers.
#pragma once

#include "fibers.hpp"

namespace csp {

using Clock = std::chrono::steady_clock;

template <class T>
struct Atomic : std::atomic<T> {
  using std::atomic<T>::atomic;
  using std::atomic<T>::operator=;
  void wait(T old, std::memory_order = {}) const {
    while (this->load() == old) fiber::sleep(this);
  }
  void notify_one() { fiber::wakeOne(this); }
  void notify_all() { fiber::wakeAll(this); }
};

inline void yield() {
  fiber::pause(std::chrono::microseconds(20));
}

constexpr int looks(int) {
  return 0;  // spinning cannot help on one thread
}

inline std::uint32_t roll(std::uint32_t limit) {
  return fiber::random().below(limit);
}

class Mutex {
 public:
  [[gnu::noinline]] void lock() {
    for (++waiting_; isTaken_;) fiber::sleep(this);
    --waiting_;
    isTaken_ = true;
  }
  [[gnu::noinline]] void unlock() {
    isTaken_ = false;
    if (waiting_ > 0) fiber::wakeOne(this);
  }

 private:
  bool isTaken_ = false;
  int waiting_ = 0;
};

struct Condition {
  void notify_one() { fiber::wakeOne(this); }
  void notify_all() { fiber::wakeAll(this); }
  void wait(std::unique_lock<Mutex>& lock) { wait_until(lock, Clock::time_point::max()); }
  void wait_until(std::unique_lock<Mutex>& lock, Clock::time_point until) {
    lock.unlock();
    fiber::sleep(this, until);
    lock.lock();
  }
};

class Thread {
 public:
  Thread() = default;
  template <class... Parts>
  explicit Thread(Parts... functionAndArguments) {
    // std::function needs a function that can be copied.
    auto parts =
        std::make_shared<std::tuple<Parts...>>(std::move(functionAndArguments)...);
    fiber_ = fiber::start(fiber::process(), [parts] {
      std::apply([](auto&... part) { std::invoke(std::move(part)...); }, *parts);
    });
  }
  Thread(Thread&&) = default;
  Thread& operator=(Thread&&) = default;

  bool joinable() const { return fiber_ != nullptr; }
  void join() { fiber::join(*std::exchange(fiber_, nullptr)); }
  void detach() { fiber_ = nullptr; }

 private:
  std::shared_ptr<fiber::Fiber> fiber_;
};

template <class T>
T& theOnly() {
  static constinit char key = 0;
  void*& only = fiber::process().singletons[&key];
  if (only == nullptr) only = new T();
  return *static_cast<T*>(only);
}

struct SemaphoreSleep {
  static void useAlways() {}
  explicit operator bool() const { return false; }  // so sleep() is never called
  void sleep() const {}
  void wake() {}
};

}  // namespace csp
