#pragma once

#include <concepts>
#include <cstdlib>

namespace base {

/// Returns the number of iterations of a randomized test: `usually`, scaled by the
/// percentage in the environment variable RAFT_ROUNDS. 1000 runs ten times as many, and
/// 10 suits a sanitizer, which makes each iteration ten times as slow.
template <std::integral Count>
Count rounds(Count usually) {
  const char* const percent = std::getenv("RAFT_ROUNDS");
  const double share = percent ? std::atof(percent) / 100 : 1;
  return static_cast<Count>(share * static_cast<double>(usually));
}

}  // namespace base
