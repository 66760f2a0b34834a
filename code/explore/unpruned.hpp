// Unpruned: the depth-first search with its pruning turned off, for comparisons.
//
// Tested by explore/lease_model_test.cpp.
#pragma once

#include <cstdint>

#include "explore/depth_first.hpp"
#include "explore/fork.hpp"

namespace explore {

/// Tries every schedule within the bound, including those that reach a known state.
class Unpruned final : public Chooser {
 public:
  explicit Unpruned(int preemptions) : search_(preemptions) {}

  int choose(const Fork& fork) override {
    Fork unique = fork;
    unique.past = ++forks_ << 8U;  // Known indexes its table with the bits from 8 up
    return search_.choose(unique);
  }

  /// Advances to the next schedule, and returns false if there is none.
  bool next() { return search_.next(); }

 private:
  DepthFirst search_;
  std::uint64_t forks_ = 0;
};

}  // namespace explore
