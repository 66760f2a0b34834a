// DepthFirst: enumerates all schedules with at most a given number of preemptions.
//
// A schedule is the list of choices made at the decisions of a run. The next schedule
// changes the last decision that has an untried choice, and runs from the program's
// start. A run is abandoned when it reaches a state that was already explored with at
// least as many preemptions left.
//
// Tested by explore/explore_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "explore/fork.hpp"

namespace explore {

/// A hash table of the explored states, each with the number of preemptions that were
/// left there. Two different states collide with a probability of 2^-60.
class Known {
 public:
  /// Returns true if the state `past` was already visited with at least `left`
  /// preemptions left. Otherwise records this visit and returns false.
  bool has(std::uint64_t past, int left);

  /// Reserves capacity for all states that one run can add. Must not be called during a
  /// run.
  void grow();

 private:
  std::uint64_t& placeOf(std::uint64_t past);

  std::vector<std::uint64_t> table_;  // low four bits: preemptions left, plus 1
  std::size_t count_ = 0;
};

/// A chooser that tries each schedule within the preemption bound at most once.
class DepthFirst final : public Chooser {
 public:
  explicit DepthFirst(int preemptions);

  int choose(const Fork& fork) override;

  /// Advances to the next schedule, and returns false if there is none.
  bool next();

  /// Returns the choices of the last run.
  std::vector<int> ways() const;

 private:
  struct Step {
    std::uint8_t way;
    std::uint8_t ways;
    std::uint8_t expected;
    std::uint8_t spent;  // preemptions before this decision
  };

  int preemptions_;
  std::vector<Step> path_;
  std::size_t depth_ = 0;
  int spent_ = 0;
  Known known_;
};

}  // namespace explore
