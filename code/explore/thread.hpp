// Thread: a thread of an explored program, with a name for messages and diagrams.
//
// Tested by explore/explore_test.cpp.
#pragma once

#include <utility>

#include "csp/machine.hpp"
#include "explore/scheduler.hpp"

namespace explore {

/// A thread that its destructor joins. `name` must outlive the run.
class Thread {
 public:
  template <class Function>
  Thread(const char* name, Function function) : thread_(std::move(function)) {
    scheduler().nameNewest(name);
  }
  Thread(Thread&&) = default;
  ~Thread() { join(); }

  /// Waits for the thread to end, unless it has already been joined.
  void join() {
    if (thread_.joinable()) thread_.join();
  }

 private:
  csp::Thread thread_;
};

}  // namespace explore
