// Tests that a RepeatingTimer repeats, and that its destructor ends the repetition.
#include "csp/repeating_timer.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <tuple>

#include "csp/eventually_test.hpp"

namespace csp {
namespace {

TEST(RepeatingTimer, RunsAtOnceAndLeavesNoTimerBehind) {
  const std::size_t pending = pendingTimers();
  int runs = 0;
  std::optional<RepeatingTimer> timer(std::in_place, std::chrono::hours(1),
                                      [&] { ++runs; });
  EXPECT_EQ(runs, 1);
  timer.reset();
  EXPECT_LE(pendingTimers(), pending);
}

TEST(RepeatingTimer, RepeatsUntilItIsDestroyed) {
  Atomic<int> runs = 0;
  std::optional<RepeatingTimer> timer(std::in_place, Duration(1), [&] { ++runs; });
  EXPECT_TRUE(eventually([&] { return runs > 3; }));
  timer.reset();
  const int total = runs;
  std::ignore = after(std::chrono::milliseconds(5)).recv();
  EXPECT_EQ(runs, total);
}

}  // namespace
}  // namespace csp
