// Lets a test wait for the work of other threads.
#pragma once

#include <chrono>

#include "csp/timer.hpp"

namespace csp {

/// Polls `condition` for at most 30 seconds, and returns whether it became true.
template <class Condition>
bool eventually(Condition condition) {
  const auto end = fromNow(std::chrono::seconds(30));
  while (!condition()) {
    if (Clock::now() > end) return false;
    (void)after(std::chrono::milliseconds(2)).recv();
  }
  return true;
}

}  // namespace csp
