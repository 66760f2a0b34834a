// raftcheck passes correct nodes, finds planted mistakes, and shrinks what it finds.
//
// The suite DISABLED_Thorough takes minutes. The check `raftcheck-detection` runs it.
#include <gmock/gmock.h>

#include <algorithm>
#include <cstdint>
#include <iostream>
#include <optional>
#include <string>
#include <vector>

#include "base/rounds_test.hpp"
#include "raftcheck/core/chain.hpp"
#include "raftcheck/core/check.hpp"
#include "raftcheck/core/generators.hpp"
#include "raftcheck/core/raft_test.hpp"
#include "raftcheck/core/report.hpp"

namespace raftcheck::test {
namespace {

constexpr std::uint64_t kDefaultRuns = 1'000;

void expectPass(const Design& design, const Options& options, std::uint64_t runs,
                std::uint64_t firstSeed = 1) {
  InProcessCluster cluster(raftStarter(design));
  const Verdict verdict = check(cluster, options, runs, firstSeed);
  EXPECT_FALSE(verdict.failed) << design.name << "\n" << describeFailure(*verdict.failed);
  // A node that is never asked anything would pass too.
  if (options.until != Milestone::Elections) {
    EXPECT_GT(verdict.statistics.results, 2 * runs) << design.name;
  }
}

void expectPassAtEachMilestone(std::uint64_t runs) {
  for (const Design& design : kDesigns) {
    expectPass(design, {Milestone::Store}, runs);
    expectPass(design, {Milestone::Commit}, runs);
    if (!design.reports) continue;
    expectPass(design, {Milestone::Elections}, runs);
    expectPass(design, {Milestone::Replication}, runs);
  }
}

TEST(CorrectNodes, Pass) {
  for (const Design& design : kDesigns) expectPass(design, {}, 20);
}

TEST(CorrectNodes, PassTheEarlyMilestones) {
  expectPassAtEachMilestone(4);
}

TEST(Mistakes, DefaultRunFindsEachWithReports) {
  for (const MistakeCase& planted : kMistakes) {
    InProcessCluster cluster(raftStarter(exposing(planted, {}), planted.mistake));
    const Plan plan = prepare(cluster, {}).plan;
    std::optional<Failure> failure;
    for (std::uint64_t seed = 1; seed <= kDefaultRuns && !failure; ++seed) {
      failure = runSeed(cluster, plan, seed).failure;
    }
    EXPECT_TRUE(failure && !isProtocolError(failure->rule)) << planted.name;
  }
}

// A new leader, n1, needs n2, which has missed `entries` entries or a compaction.
Outcome repairLog(const Design& design, Mistake mistake, int entries) {
  InProcessCluster cluster(raftStarter(design, mistake));
  const Plan plan = prepare(cluster, {}).plan;
  core::World world(cluster, plan, {.seed = 1});
  core::Script script(world, 1);
  const core::NodeSet pair = core::only(0) | core::only(1);
  EXPECT_TRUE(script.elect(0, pair));
  core::commitLinks(script, 0, pair, entries - 1, 1);
  core::commitLinks(script, 0, pair, 1, 1);  // If n0 has compacted, n1 now does too.
  EXPECT_TRUE(script.elect(1, pair));
  core::runEnding(world, Ending::Calm, core::only(0));
  return world.finish();
}

TEST(EndlessExchange, IsReportedSoonWithItsMessages) {
  for (const bool defers : {false, true}) {
    const Outcome outcome = repairLog({.defers = defers}, Mistake::RetriesSameAppend, 3);
    EXPECT_THAT(outcome.failure.value_or(Failure()).message,
                testing::ContainsRegex(
                    "repeat: n1 sends append .*prev:3.*n2 sends appended .*ok:0"));
    EXPECT_LT(outcome.statistics.steps, 20'000U);
  }
}

// The exchange needs a compaction, so most attempts to delete events fail.
TEST(EndlessExchange, IsShrunkWithinFewSteps) {
  const Design design = {
      .features = {true, true, true, true}, .backsUpByOne = true, .maxLogEntries = 50};
  const auto failure = repairLog(design, Mistake::NeverSendsSnapshots, 100).failure;
  ASSERT_TRUE(failure);
  const Starter starter = raftStarter(design, Mistake::NeverSendsSnapshots);
  int steps = 0;
  InProcessCluster cluster([&](bool isReset) -> Program {
    return [&steps, node = starter(isReset)](std::string_view line, Lines& lines) {
      ++steps;
      node(line, lines);
    };
  });
  const Failure shrunk = shrink(cluster, prepare(cluster, {}).plan, *failure);
  EXPECT_THAT(shrunk.message, testing::HasSubstr("These messages repeat"));
  EXPECT_LT(steps, 40'000);
}

TEST(EndlessExchange, BackingUpOneEntryAtATimePasses) {
  const Design design = {.reports = false,
                         .backsUpByOne = true,
                         .timeout = 50,
                         .spread = 20,
                         .heartbeat = 15,
                         .maxBatch = 1};
  const Outcome outcome = repairLog(design, Mistake::None, 1'000);
  EXPECT_EQ(outcome.failure.value_or(Failure()).message, "");
  EXPECT_GT(outcome.statistics.results, 1'000U);
}

TEST(Shrinking, MergesTheTicksOfANodeThatCountsThem) {
  InProcessCluster cluster(
      raftStarter({.countsTicks = true, .pollInterval = 10}, Mistake::VotesTwice));
  const Plan plan = prepare(cluster, {}).plan;
  const auto isTick = [](const Event& event) { return event.kind == Event::Kind::Tick; };
  std::optional<Failure> failure;
  for (std::uint64_t seed = 1;
       !failure || std::ranges::count_if(failure->schedule.events, isTick) < 50; ++seed) {
    failure = runSeed(cluster, plan, seed).failure;
  }
  EXPECT_LE(shrink(cluster, plan, *failure).schedule.events.size(), 15U);
}

TEST(DISABLED_Thorough, CorrectNodesPass) {
  expectPass(kDesigns[0], {}, base::rounds(10'000U));
  expectPass(kDesigns[1], {}, base::rounds(10'000U));
  for (std::size_t i = 2; i < kDesigns.size(); ++i)
    expectPass(kDesigns[i], {}, base::rounds(1'000U), 1'000 * i);
  expectPassAtEachMilestone(100);
}

// Prints the first seed that finds each mistake, and the size of the shrunk run.
void expectDetection(Design design, bool reports, std::size_t maxMissed) {
  design.reports = reports;
  std::vector<std::size_t> sizes;
  std::size_t missed = 0;
  std::cout << design.name << (reports ? ", with" : ", without") << " reports\n";
  for (const MistakeCase& planted : kMistakes) {
    InProcessCluster cluster(raftStarter(exposing(planted, design), planted.mistake));
    const Verdict verdict = check(cluster, {}, kDefaultRuns);
    std::cout << "  " << planted.name << ": ";
    if (!verdict.failed) {
      ++missed;
      std::cout << "not found\n";
      continue;
    }
    const Schedule& schedule = verdict.failed->schedule;
    std::cout << "seed " << schedule.seed << ", " << schedule.events.size()
              << " events\n";
    EXPECT_FALSE(isProtocolError(verdict.failed->failure->rule)) << planted.name;
    if (schedule.ending == Ending::None) sizes.push_back(schedule.events.size());
    InProcessCluster fixed(raftStarter(exposing(planted, design)));
    EXPECT_FALSE(replay(fixed, prepare(fixed, {}).plan, schedule).failure)
        << planted.name;
  }
  EXPECT_LE(missed, maxMissed);
  ASSERT_FALSE(sizes.empty());
  std::ranges::sort(sizes);
  std::cout << "  median: " << sizes[sizes.size() / 2] << " events\n";
  if (reports) {
    EXPECT_LE(sizes[sizes.size() / 2], 25U);
  }
}

// Some mistakes show only in reports, and PreVote makes others much rarer.
TEST(DISABLED_Thorough, MistakesAreFoundAndShrunk) {
  expectDetection(kDesigns[0], true, 0);
  expectDetection(kDesigns[0], false, 1);
  expectDetection(kDesigns[1], true, 3);
  expectDetection(kDesigns[1], false, 5);
}

}  // namespace
}  // namespace raftcheck::test
