// Ends a test's loop that a bug in the tested code has made endless.
#pragma once

#include "base/check.hpp"

namespace base {

/// Counts a loop's iterations: `for (LoopLimit limit("rule"); condition; ++limit)`.
class LoopLimit {
 public:
  /// `rule` says why the loop must end. The program aborts with it at the limit.
  explicit LoopLimit(const char* rule) : rule_(rule) {}

  void operator++() {
    ++iterations_;
    RAFT_CHECK(iterations_ < kMaxIterations, rule_);
  }

 private:
  static constexpr int kMaxIterations = 10'000;

  const char* rule_;
  int iterations_ = 0;
};

}  // namespace base
