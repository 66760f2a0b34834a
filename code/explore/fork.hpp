// Fork: a decision with more than one choice of what happens next, and the interface of
// the strategies that choose.
//
// The default choice is free: the running thread continues, and a select polls its cases
// in the order in which they are written. Every other choice counts as a preemption: a
// switch to another thread, a timeout while a thread can still run, or another polling
// order in a select. If the running thread cannot continue, a switch to any runnable
// thread is free.
//
// Most bugs need only one or two preemptions, so the search tries all schedules with
// none, then all with one, and so on. (Musuvathi and others, CHESS, OSDI 2008.)
#pragma once

#include <cstddef>
#include <cstdint>

namespace explore {

inline constexpr std::size_t kMostForks = 100'000;  ///< The most decisions in one run.

/// One decision and its choices.
struct Fork {
  int ways = 0;              ///< The number of choices, at least 2. The default is 0.
  int expected = 1;          ///< The first `expected` choices cost no preemption.
  std::uint64_t past = 0;    ///< A hash of the history; equal for equivalent states.
  const int* who = nullptr;  ///< Each choice's thread, or null for a random choice.
};

/// A search strategy, which makes the decisions of a run.
class Chooser {
 public:
  virtual ~Chooser() = default;

  /// Returns the number of a choice, or kEnough to abandon a run that cannot reach a new
  /// state.
  virtual int choose(const Fork& fork) = 0;
  static constexpr int kEnough = -1;
};

}  // namespace explore
