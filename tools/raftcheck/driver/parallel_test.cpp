#include "raftcheck/driver/parallel.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <latch>

namespace raftcheck {
namespace {

TEST(Parallel, TheLowestFailureWinsEvenIfAHigherOneFinishesFirst) {
  std::latch higherHasFailed(1);
  std::atomic<bool> isHigherDone = false;
  const Outcome total = runInParallel(
      1000, 2,
      [&](unsigned, std::uint64_t index) {
        Outcome outcome{.statistics = {.runs = 1, .steps = index}};
        if (index == 3) higherHasFailed.wait();
        if (index == 7) isHigherDone = true;
        if (index == 3 || index == 7)
          outcome.failure = {.message = std::to_string(index)};
        return outcome;
      },
      [&](std::uint64_t) {
        if (isHigherDone.exchange(false)) higherHasFailed.count_down();
      });
  ASSERT_TRUE(total.failure);
  EXPECT_EQ(total.failure->message, "3");
  EXPECT_EQ(total.statistics, (Statistics{.runs = 4, .steps = 0 + 1 + 2 + 3}));
}

TEST(Parallel, EveryIndexRunsOnceWhateverTheNumberOfJobs) {
  for (unsigned jobs : {1U, 3U, 200U}) {
    const Outcome total = runInParallel(
        100, jobs,
        [](unsigned, std::uint64_t index) {
          return Outcome{.statistics = {.runs = 1, .steps = index}};
        },
        [](std::uint64_t) {});
    EXPECT_EQ(total.statistics, (Statistics{.runs = 100, .steps = 4950}));
  }
}

}  // namespace
}  // namespace raftcheck
