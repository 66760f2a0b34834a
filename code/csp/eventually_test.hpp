// Lets a test wait for the work of other threads.
#pragma once

#include <chrono>

#include "csp/timer.hpp"

namespace csp {

/// Polls `condition` for at most `patience`, and returns whether it became true.
template <class Condition>
bool eventually(Condition condition,
                std::chrono::seconds patience = std::chrono::seconds(30)) {
  const auto end = fromNow(patience);
  while (!condition()) {
    if (Clock::now() > end) return false;
    (void)after(std::chrono::milliseconds(2)).recv();
  }
  return true;
}

}  // namespace csp
