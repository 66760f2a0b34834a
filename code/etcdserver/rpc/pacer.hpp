// Pacer: keeps a loop of short locked slices from starving other threads.
//
// A mutex is not fair. A thread that unlocks it and locks it again at once usually wins,
// because a waiting thread needs tens of microseconds to wake up. A loop of slices would
// then hold the lock as long as one big operation. The pacer makes the loop sleep at
// regular intervals, as etcd does between the batches of a compaction.
//
// Tested by etcdserver/services/compactor_test.cpp.
#pragma once

#include <chrono>
#include <tuple>

#include "csp/timer.hpp"

namespace etcdserver {

/// Makes a loop sleep at regular intervals. Only one thread may use a pacer.
class Pacer {
 public:
  /// The thread sleeps for this long, after it has worked for at least this long.
  static constexpr std::chrono::milliseconds kInterval{1};

  /// Sleeps if the last sleep ended kInterval ago or more. Call it without the lock.
  void betweenSlices() {
    if (csp::Clock::now() - resumed_ < kInterval) return;
    std::ignore = csp::after(kInterval).recv();
    resumed_ = csp::Clock::now();
  }

 private:
  csp::TimePoint resumed_ = {};
};

}  // namespace etcdserver
