// What the explorer finds and misses in the lease model, and the explorer's invariants.
#include "explore/lease_model.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "csp/machine.hpp"
#include "explore/depth_first.hpp"
#include "explore/explore.hpp"
#include "explore/lease_steps.hpp"
#include "explore/pct.hpp"
#include "explore/schedule.hpp"
#include "explore/test.hpp"
#include "explore/unpruned.hpp"

namespace {

using explore::requestDuringDemotion;
using explore::Variant;

constexpr const char* kTtlCheck = "the TTL is at most the granted TTL";
constexpr explore::LeaseProgram kReelected = explore::kLeasePrograms[2];

EXPLORE(ExploreLease, FixedHandlerSurvivesADemotion) {
  requestDuringDemotion<Variant::Fixed>();
}

// INV-EVERY_ORDER-1
TEST(ExploreLease, ReplayRepeatsEveryRunOfASearch) {
  explore::DepthFirst search(3);
  int failures = 0;
  do {
    const explore::LeaseRun run = explore::runAndRecord(kReelected, search);
    if (run.end == explore::End::Abandoned) continue;
    const std::string schedule = explore::encodeSchedule(search.choices());
    explore::Replay replay(
        explore::decodeSchedule(schedule).value_or(std::vector<int>{}));
    const explore::LeaseRun again = explore::runAndRecord(kReelected, replay);
    EXPECT_EQ(again.accesses, run.accesses)
        << "a replay must repeat the recorded run of the schedule " << schedule;
    EXPECT_EQ(again.end, run.end) << schedule;
    if (run.end == explore::End::Failed) ++failures;
  } while (search.next());
  EXPECT_GT(failures, 0);
}

// INV-EVERY_ORDER-1
TEST(ExploreLease, RandomSearchReportsAScheduleThatFailsAgain) {
  const auto program = &requestDuringDemotion<Variant::Naive>;
  const explore::SearchResult result = explore::sample(program, 1, 1000);
  EXPECT_EQ(result.failure, kTtlCheck);
  EXPECT_EQ(explore::replay(program, result.schedule).failure, kTtlCheck);
}

// INV-EVERY_ORDER-2
TEST(ExploreLease, NaiveHandlerFailsWithOnePreemption) {
  const explore::SearchResult result =
      explore::explore(&requestDuringDemotion<Variant::Naive>);
  EXPECT_EQ(result.failure, kTtlCheck);
  EXPECT_EQ(result.preemptions, 1);
  EXPECT_EQ(result.schedule, "1a");
}

// INV-EVERY_ORDER-2
TEST(ExploreLease, ReelectionNeedsThreePreemptions) {
  const explore::SearchResult two =
      explore::explore(kReelected.plain, {.preemptions = 2});
  EXPECT_EQ(two.failure, "")
      << "a search with two preemptions must not reach a bug that needs three";
  EXPECT_TRUE(two.isComplete);
  const explore::SearchResult five =
      explore::explore(kReelected.plain, {.preemptions = 5});
  EXPECT_EQ(five.failure, kTtlCheck);
  EXPECT_EQ(five.preemptions, 3);
}

// Returns each sequence of values that the handler reads in some complete run.
template <class Search>
std::set<std::vector<explore::Seconds>> readsOfTheHandler(int bound, int& runs) {
  std::set<std::vector<explore::Seconds>> outcomes;
  Search search(bound);
  do {
    ++runs;
    const explore::LeaseRun run = explore::runAndRecord(kReelected, search);
    if (run.end == explore::End::Abandoned) continue;
    std::vector<explore::Seconds> values;
    for (const explore::Access& access : run.accesses) {
      if (access.isByMain) values.push_back(access.value);
    }
    outcomes.insert(values);
  } while (search.next());
  return outcomes;
}

// INV-EVERY_ORDER-3
TEST(ExploreLease, PruningSavesRunsAndLosesNoOutcome) {
  int pruned = 0;
  int unpruned = 0;
  for (int bound = 0; bound <= 6; ++bound) {
    EXPECT_EQ(readsOfTheHandler<explore::DepthFirst>(bound, pruned),
              readsOfTheHandler<explore::Unpruned>(bound, unpruned))
        << "pruning must not lose an outcome with a bound of " << bound;
  }
  EXPECT_LT(pruned, unpruned);
}

TEST(ExploreLease, PlainVariableHidesTheBugFromTheExplorer) {
  using Plain = explore::LeaseModel<csp::Atomic<bool>, explore::Seconds>;
  const explore::SearchResult result =
      explore::explore(&requestDuringDemotion<Variant::Naive, Plain>, {.preemptions = 8});
  EXPECT_EQ(result.failure, "");
  EXPECT_TRUE(result.isComplete);
}

}  // namespace
