// Decision: a point in a run with more than one choice of what happens next, and the
// interface of the strategies that choose.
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

/// The maximum number of decisions in one run.
inline constexpr std::size_t kMaxDecisions = 100'000;

/// One decision. Its choices are numbered from 0, and choice 0 is the default. Saved
/// answers to the exercise "The next schedule" use the field names `ways` and `past`.
struct Decision {
  int ways = 0;                  ///< The number of choices, at least 2.
  int expected = 1;              ///< The first `expected` choices cost no preemption.
  std::uint64_t past = 0;        ///< The state hash; equal for equivalent histories.
  const int* threads = nullptr;  ///< Each choice's thread; null for a random choice.
};

/// A search strategy, which makes the decisions of a run.
class Chooser {
 public:
  virtual ~Chooser() = default;

  /// Returns the number of a choice, or kAbandon to abandon a run that cannot reach a new
  /// state.
  virtual int choose(const Decision& decision) = 0;
  static constexpr int kAbandon = -1;
};

}  // namespace explore
