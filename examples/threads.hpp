// Threads for a story, which can tell "blocked" from "slow" without a timeout.
//
//   const auto channel = csp::Channel<int>::make();
//   const story::Thread receiver("receiver", [=] { return *channel.recv(); });
//   receiver.isBlocked();  // true
//   channel.send(7);
//   receiver.result();     // 7
//
// The evidence comes from Linux's /proc, so it also holds for an attempt or a reader's
// code that waits on a mutex or a condition variable, or that loses a wake-up. A thread
// that waits for a timer counts as blocked, so cancel a context instead of letting it
// expire. Only the test's own thread may use this file. Tested by front-door.cpp.
#pragma once

#include <sys/syscall.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <future>
#include <optional>
#include <string>
#include <thread>
#include <type_traits>
#include <utility>

#include "base/check.hpp"
#include "csp/observe.hpp"

namespace story {

/// Returns the IDs and context-switch counts of all other threads, if each is blocked.
inline std::optional<std::string> blockedThreads() {
  std::string all;
  for (const auto& task : std::filesystem::directory_iterator("/proc/self/task")) {
    const std::string id = task.path().filename();
    if (id == std::to_string(gettid())) continue;
    std::string call;  // "running", or the number of the system call that blocks
    std::ifstream(task.path() / "syscall") >> call;
    if (call != std::to_string(SYS_futex)) return std::nullopt;
    std::ifstream status(task.path() / "status");
    for (std::string line; std::getline(status, line);) {
      // Linux still shows the system call while another core completes a wake-up.
      if (line.starts_with("State:") && !line.ends_with("(sleeping)")) return {};
      if (line.find("ctxt_switches") != line.npos) all += id + line + "\n";
    }
  }
  return all;
}

/// Waits until every other thread of the process has finished or is blocked.
inline void settle() {
  RAFT_CHECK(std::ifstream("/proc/self/syscall").good(),
             "this example needs Linux, with a readable /proc/self/syscall");
  // During one scan, a thread may wake another that the scan has passed. Two equal scans
  // prove that no thread ran between them.
  for (;; std::this_thread::yield()) {
    const auto first = blockedThreads();
    if (first && first == blockedThreads()) return;
  }
}

/// Returns a new T that is never destroyed, for a thread that may stay blocked in it.
template <typename T, typename... Arguments>
T& neverDestroyed(Arguments&&... arguments) {
  return *new T(std::forward<Arguments>(arguments)...);
}

/// A handle to a detached thread, whose function returns a Result or void.
template <typename Result>
class Thread {
 public:
  /// Runs `function` until it returns or blocks. `name` must be a literal.
  Thread(const char* name, auto function) : name_(name) {
    std::packaged_task<Result()> task(std::move(function));
    result_ = task.get_future();
    settle();
    std::thread([name, task = std::move(task)]() mutable {
      csp::nameThread(name);
      task();
    }).detach();
    settle();
  }

  const char* name() const { return name_; }

  /// Returns whether the function has yet to return when no thread can run any more.
  bool isBlocked() const {
    settle();
    return result_.wait_for(std::chrono::seconds(0)) != std::future_status::ready;
  }

  /// Returns what the function returned, or nothing if the thread is blocked.
  auto result() const {
    return isBlocked() ? std::nullopt : std::optional<Result>(result_.get());
  }

 private:
  const char* name_;
  std::shared_future<Result> result_;
};

template <typename Function>
Thread(const char*, Function) -> Thread<std::invoke_result_t<Function>>;

}  // namespace story
