// Tests the properties that make a simulator useful: its runs are repeatable, its checks
// detect bugs without false alarms, and its shrunk runs are minimal.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/rounds_test.hpp"
#include "sim/clients.hpp"
#include "sim/judge.hpp"
#include "sim/mini_run.hpp"
#include "sim/run.hpp"

namespace sim::mini {
namespace {

constexpr Bug kPlanted[] = {Bug::SendsBeforeFsync, Bug::SkipsFsyncOfVotes,
                            Bug::AppliesUncommitted, Bug::DropsRejections};

// INV-SIMULATION-1
TEST(Determinism, ASeedOfTheFullSimulatorAlwaysProducesTheSameEvents) {
  for (std::uint64_t seed = 1; seed <= base::rounds(5U); ++seed) {
    const Outcome first = play(seed, 400);
    EXPECT_NE(play(seed + 1, 400).ops, first.ops) << seed;
    const Outcome again = play(seed, 400);
    EXPECT_EQ(again.ops, first.ops) << seed;
    EXPECT_EQ(again.committed, first.committed) << seed;
  }
}

// INV-SIMULATION-1
TEST(Determinism, ImpossibleEventsDoNotChangeARunOfTheFullSimulator) {
  const auto transcript = [](const Shape& shape, const std::vector<Op>& ops) {
    std::string all;
    Scribe scribe(shape, [&all](const std::string& line) { all += line; });
    replay(shape, ops, true, &scribe);
    return all;
  };
  for (std::uint64_t seed = 1; seed <= base::rounds(5U); ++seed) {
    const std::vector<Op> ops = play(seed, 400).ops;
    std::vector<Op> padded;
    for (const Op& op : ops) padded.insert(padded.end(), {{What::Deliver, 1, 99999}, op});
    ASSERT_TRUE(transcript(shapeOf(seed), padded) == transcript(shapeOf(seed), ops))
        << "an impossible event must not change the rest of the run: seed " << seed;
  }
}

// INV-SIMULATION-2 INV-SIMULATION-3
TEST(PlantedBug, NoSeedFailsWithoutABug) {
  for (std::uint64_t seed = 1; seed <= base::rounds(100U); ++seed) {
    EXPECT_EQ(execute(Bug::None, generate(seed)).violation, "") << seed;
  }
}

// INV-SIMULATION-2
TEST(PlantedBug, SomeSeedFindsEachSafetyBug) {
  for (const Bug bug :
       {Bug::SendsBeforeFsync, Bug::SkipsFsyncOfVotes, Bug::AppliesUncommitted}) {
    const auto failure = search(bug);
    ASSERT_TRUE(failure);
    EXPECT_NE(failure->runs.front().invariant(), "LI");
    EXPECT_EQ(execute(Bug::None, failure->runs.back().ops).violation, "");
  }
}

// INV-SIMULATION-2
TEST(PlantedBug, ALostVoteIsReportedAtTheRestartBeforeAnySecondVote) {
  const std::vector<Op> ops = {{What::Campaign, 1}, {What::Ready, 1},
                               {What::Deliver, 2},  {What::Crash, 2},
                               {What::Restart, 2},  {What::Tick, 3}};
  const auto run = execute(Bug::SendsBeforeFsync, ops);
  EXPECT_EQ(run.invariant(), "VO")
      << "the checker must report a vote that a restart has lost";
  EXPECT_EQ(run.ops.back(), (Op{What::Restart, 2}));
}

// INV-SIMULATION-3
TEST(PlantedBug, OnlyTheLivenessCheckFindsDroppedRejections) {
  const auto failure = search(Bug::DropsRejections);
  ASSERT_TRUE(failure);
  EXPECT_EQ(failure->runs.front().invariant(), "LI");
}

// INV-SIMULATION-4
TEST(ShrunkRun, ViolatesTheSameInvariantAndNeedsEveryEvent) {
  for (const Bug bug : kPlanted) {
    const auto failure = search(bug);
    ASSERT_TRUE(failure);
    const std::string invariant = failure->runs.front().invariant();
    const std::vector<Op>& shortest = failure->runs.back().ops;
    const bool checksLiveness = failure->runs.front().hasLivenessPhase;
    EXPECT_EQ(execute(bug, shortest, checksLiveness).invariant(), invariant);
    for (std::ptrdiff_t at = 0; at < std::ssize(shortest); ++at) {
      std::vector<Op> fewer = shortest;
      fewer.erase(fewer.begin() + at);
      EXPECT_NE(execute(bug, fewer, checksLiveness).invariant(), invariant)
          << "event " << at;
    }
  }
}

// INV-SIMULATION-4
TEST(ShrunkRun, LosesAnEventThatOnlyALaterRemovedEventNeeded) {
  const Op send{What::Ready, 1};
  const Op lose{What::Lose, 2};
  const Op campaign{What::Campaign, 2};
  const auto fails = [&](const std::vector<Op>& ops) {
    const auto has = [&ops](const Op& op) { return std::ranges::count(ops, op) > 0; };
    return has(campaign) && (has(send) || !has(lose));
  };
  EXPECT_EQ(shrink({send, lose, campaign}, fails), std::vector{campaign})
      << "shrinking must repeat until no single event can be removed";
}

// An empty entry whose term equals its index has the hash 0.
TEST(Checker, ComparesAnEntryWhoseHashIsZero) {
  Judge judge(2);
  judge.applied({.id = 1}, {.term = 1, .index = 1});
  judge.applied({.id = 2}, {.term = 2, .index = 1});
  EXPECT_TRUE(judge.complaint().starts_with("SM: ")) << judge.complaint();
}

TEST(Checker, RejectsAReadOfAValueThatWasNeverWritten) {
  Clients clients;
  clients.tell(clients.ask({.key = "k", .call = 1}), "invented", 2);
  EXPECT_EQ(clients.contradiction(), "k");
}

TEST(Swarm, SomeSeedsHaveNoPowerCut) {
  const auto seedsWithoutPowerCut = [](Faults faults) {
    int count = 0;
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
      count += std::ranges::count(generate(seed, faults), What::Crash, &Op::what) == 0;
    }
    return count;
  };
  EXPECT_EQ(seedsWithoutPowerCut(Faults::All), 0);
  EXPECT_NEAR(seedsWithoutPowerCut(Faults::Swarm), 25, 12);
}

}  // namespace
}  // namespace sim::mini
