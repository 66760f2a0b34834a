// What the load generators share: their arguments, their errors and their latencies.
//
// Each generator runs all its clients on one thread, because it usually shares a machine
// with the members that it measures. Tested by `./book bench`.
#pragma once

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "csp/machine.hpp"

namespace bench {

/// Prints `message` after the program's name, and exits with `status`.
[[noreturn]] inline void fail(const std::string& message, int status = 1) {
  std::fprintf(stderr, "%s: %s\n", program_invocation_short_name, message.c_str());
  std::_Exit(status);
}

/// Returns the integer that `argument` spells, or -1 if it is not an integer.
inline int numberIn(std::string_view argument) {
  int value = -1;
  const char* end = argument.data() + argument.size();
  return std::from_chars(argument.data(), end, value).ptr == end ? value : -1;
}

/// The results of the requests of one run.
struct Results {
  /// The latencies of the requests that succeeded.
  std::vector<csp::Clock::duration> latencies;
  std::size_t failed = 0;

  /// Returns the latency in milliseconds that `percent` of the successful requests did
  /// not exceed, or 0 if there were none. Reorders `latencies`.
  double percentile(std::size_t percent) {
    if (latencies.empty()) return 0;
    const auto rank = static_cast<std::ptrdiff_t>((latencies.size() - 1) * percent / 100);
    std::ranges::nth_element(latencies, latencies.begin() + rank);
    return std::chrono::duration<double, std::milli>(*(latencies.begin() + rank)).count();
  }
};

}  // namespace bench
