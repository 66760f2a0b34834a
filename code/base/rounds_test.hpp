#pragma once

#include <concepts>
#include <cstdlib>

namespace base {

/// Returns the number of rounds for a randomized test: `usually`, scaled by the
/// percentage in the environment variable RAFT_ROUNDS. 1000 runs ten times as many
/// rounds; 10 suits a sanitizer, which makes each round ten times slower.
template <std::integral Count>
Count rounds(Count usually) {
  const char* const percent = std::getenv("RAFT_ROUNDS");
  const double share = percent ? std::atof(percent) / 100 : 1;
  return static_cast<Count>(share * static_cast<double>(usually));
}

}  // namespace base
