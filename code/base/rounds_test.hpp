#pragma once

#include <concepts>
#include <cstdlib>

namespace base {

/// How often a random test goes round: as often as it says, or the percentage of it that
/// the environment's RAFT_ROUNDS asks for. 1000 looks ten times as far; 10 is for a
/// sanitizer, which makes each round ten times as long.
template <std::integral Count>
Count rounds(Count usually) {
  const char* const percent = std::getenv("RAFT_ROUNDS");
  const double share = percent ? std::atof(percent) / 100 : 1;
  return static_cast<Count>(share * static_cast<double>(usually));
}

}  // namespace base
