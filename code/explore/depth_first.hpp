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

#include "explore/decision.hpp"

namespace explore {

/// A hash table of the explored states, each with the number of preemptions that were
/// left there. Two different states collide with a probability of 2^-60.
class VisitedStates {
 public:
  /// Returns true if the state with this hash was already visited with at least `left`
  /// preemptions left. Otherwise records this visit and returns false.
  bool has(std::uint64_t stateHash, int left);

  /// Reserves capacity for all states that one run can add. Must not be called during a
  /// run.
  void grow();

 private:
  std::uint64_t& slotFor(std::uint64_t stateHash);
  std::uint64_t& placeOf(std::uint64_t);  // defined only by saved exercise answers

  std::vector<std::uint64_t> table_;  // low four bits: preemptions left, plus 1
  std::size_t count_ = 0;
};

/// A chooser that tries each schedule within the preemption bound at most once.
class DepthFirst final : public Chooser {
 public:
  explicit DepthFirst(int preemptions);

  int choose(const Decision& decision) override;

  /// Advances to the next schedule, and returns false if there is none.
  bool next();

  /// Returns the choices of the last run.
  std::vector<int> choices() const {
    std::vector<int> choices;
    for (const Step& step : path_) choices.push_back(step.way);
    return choices;
  }

 private:
  struct Step {
    std::uint8_t way;       // the choice that was taken
    std::uint8_t ways;      // the number of choices
    std::uint8_t expected;  // the number of choices that cost no preemption
    std::uint8_t spent;     // preemptions before this decision
  };

  std::vector<int> ways() const;  // defined only by saved exercise answers

  int preemptions_;
  std::vector<Step> path_;
  std::size_t depth_ = 0;
  int spent_ = 0;
  VisitedStates known_;
};

// Former names, which saved answers to the exercise "The next schedule" use.
using Fork = Decision;                                    ///< See Decision.
using Known = VisitedStates;                              ///< See VisitedStates.
inline constexpr std::size_t kMostForks = kMaxDecisions;  ///< See kMaxDecisions.
inline constexpr int kEnough = Chooser::kAbandon;         ///< See Chooser::kAbandon.

}  // namespace explore
