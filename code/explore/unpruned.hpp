// Unpruned: the depth-first search with its pruning turned off, for comparisons.
//
// Tested by explore/lease_model_test.cpp.
#pragma once

#include <cstdint>

#include "explore/decision.hpp"
#include "explore/depth_first.hpp"

namespace explore {

/// Tries every schedule within the bound, including those that reach a known state.
class Unpruned final : public Chooser {
 public:
  explicit Unpruned(int preemptions) : search_(preemptions) {}

  int choose(const Decision& decision) override {
    Decision unique = decision;
    // A unique state hash (`past`) prevents pruning. VisitedStates does not index its
    // table by the low 8 bits.
    unique.past = ++decisions_ << 8U;
    return search_.choose(unique);
  }

  /// Advances to the next schedule, and returns false if there is none.
  bool next() { return search_.next(); }

 private:
  DepthFirst search_;
  std::uint64_t decisions_ = 0;
};

}  // namespace explore
