// Pct: random schedules, for programs that have too many for a complete search.
//
// Each thread gets a random priority, and the runnable thread with the highest priority
// runs. At a few random steps, the change points, that thread's priority drops below all
// initial priorities. With n threads and k steps, one run finds a bug that needs d
// ordering constraints with a probability of at least 1/(n k^(d-1)). Equal seeds give
// equal runs.
//
// Burckhardt and others, A Randomized Scheduler with Probabilistic Guarantees of Finding
// Bugs, ASPLOS 2010. Tested by explore/explore_test.cpp.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "base/random.hpp"
#include "explore/explore.hpp"
#include "explore/scheduler.hpp"

namespace explore {

/// A chooser that always runs the runnable thread with the highest priority.
class Pct final : public Chooser {
 public:
  /// `decisions` is an estimate of the number of decisions in a run.
  Pct(std::uint64_t seed, std::size_t decisions);

  int choose(const Decision& decision) override;

  /// Returns the choices made so far.
  const std::vector<int>& choices() const { return choices_; }

 private:
  static constexpr int kChangePoints = 2;

  base::Random random_;
  std::array<std::uint32_t, kMaxThreads + 1> priorities_;  // the highest runs first
  std::array<std::size_t, kChangePoints> changePoints_;    // indexes of decisions
  std::vector<int> choices_;
};

/// Tries up to `runs` random schedules, and stops at the first failure.
SearchResult sample(void (*program)(), std::uint64_t seed, std::uint64_t runs);

}  // namespace explore
