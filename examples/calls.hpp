// Calls on other threads, for the tests of "Repair it". Unlike threads.hpp, this file
// also works in the page, whose simulated clock advances only when every thread is
// blocked.
#pragma once

#include <chrono>
#include <string>

#include "base/error.hpp"
#include "csp/channel.hpp"
#include "csp/timer.hpp"

namespace story {

/// Returns whether `condition` becomes true within about four seconds.
bool eventually(auto condition) {
  for (int wait = 1; wait < 4000 && !condition(); wait *= 2) {
    csp::after(std::chrono::milliseconds(wait)).recv();
  }
  return condition();
}

/// Runs a function that returns an Error, on a detached thread.
class Caller {
 public:
  explicit Caller(auto function) {
    csp::Thread([result = result_, function] { result.send(function()); }).detach();
  }

  /// Returns "nil", the error's message, or "still blocked". Call it only once.
  std::string outcome() const {
    if (!eventually([this] { return result_.size() == 1; })) return "still blocked";
    const base::Error error = *result_.recv();
    return error ? error.message() : "nil";
  }

 private:
  csp::Channel<base::Error> result_ = csp::Channel<base::Error>::make(1);
};

}  // namespace story
