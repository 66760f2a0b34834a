// The explorer's version of csp/wait_until.hpp. It needs no timeout, because the
// scheduler knows when no other thread can make progress.
//
// Tested by explore/explore_test.cpp.
#pragma once

#include "base/check.hpp"
#include "explore/scheduler.hpp"

namespace csp {

/// Waits until `condition()` is true. Returns false if the condition is still false when
/// all other threads have ended or are blocked.
template <class Condition>
bool soon(Condition condition) {
  while (!condition()) {
    if (!explore::scheduler().runOthers()) return condition();
  }
  return true;
}

/// Waits until `condition()` is true, and fails the run if it never becomes true.
template <class Condition>
void waitUntil(Condition condition) {
  RAFT_CHECK(soon(condition), "a thread waits for a condition that cannot become true");
}

}  // namespace csp
