// The story of the chapter "Deterministic simulation testing": three nodes whose
// application sends its messages before its fsync, and a simulator that must notice.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <tuple>

#include "base/random.hpp"
#include "sim/mini_cluster.hpp"
#include "sim/shrink.hpp"
#include "story.hpp"

namespace story {
namespace {

using namespace sim::mini;
using sim::Op;
using sim::What;

constexpr Bug kBug = Bug::SendsBeforeFsync;
constexpr std::uint64_t kSeeds = 200;

// generate() and execute() repeat sim/mini_run.cpp, whose includes would bring the whole
// server into this program. The runs assert the numbers that `minisim` prints.
std::vector<Op> generate(std::uint64_t seed) {
  constexpr std::tuple<What, std::size_t, bool> kWeights[] = {
      {What::Deliver, 36, false}, {What::Ready, 36, false},  {What::Tick, 6, false},
      {What::Propose, 6, false},  {What::Restart, 6, false}, {What::Lose, 6, true},
      {What::Campaign, 2, true},  {What::Crash, 2, true}};
  base::Random random(seed);
  std::vector<What> kinds;
  for (const auto& [what, weight, isFault] : kWeights) {
    if (!isFault || random.below(4) != 0) kinds.insert(kinds.end(), weight, what);
  }
  std::vector<Op> ops(400);
  for (Op& op : ops) {
    op.what = kinds[random.below(static_cast<std::uint32_t>(kinds.size()))];
    op.node = 1 + random.below(kNodes);
    if (op.what == What::Deliver && random.below(8) == 0) op.number = 1 + random.below(2);
  }
  return ops;
}

struct Result {
  std::vector<Op> ops;
  std::string violation;

  std::string invariant() const { return violation.substr(0, 2); }
};

Result execute(Bug bug, const std::vector<Op>& ops, bool checksLiveness) {
  MiniCluster cluster(bug);
  Result run;
  for (const Op& op : ops) {
    if (!cluster.violation().empty()) break;
    if (cluster.execute(op)) run.ops.push_back(op);
  }
  if (checksLiveness && cluster.violation().empty()) cluster.checkLiveness();
  run.violation = cluster.violation();
  return run;
}

std::vector<std::string> describe(Bug bug, const Result& run) {
  MiniCluster cluster(bug);
  std::vector<std::string> lines;
  for (const Op& op : run.ops) {
    lines.push_back(cluster.describe(op));
    cluster.execute(op);
  }
  return lines;
}

std::string padded(std::string word, std::size_t width) {
  word.resize(width, ' ');
  return word;
}

TEST(Example, SameSeed) {
  const auto play = [](std::uint64_t seed) {
    return describe(kBug, execute(kBug, generate(seed), false));
  };
  const auto first = play(3), again = play(3), other = play(4);
  say(padded("seed 3", 23), padded("seed 3 again", 23), "seed 4");
  for (std::size_t i = 0; i < 5; ++i) {
    say(padded(first[i], 23), padded(again[i], 23), other[i]);
  }
  EXPECT_EQ(first, again);
}

TEST(Example, Crashes) {
  int crashes = 0, failures = 0;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const Result run = execute(kBug, generate(seed), true);
    crashes += std::ranges::count(run.ops, What::Crash, &Op::what);
    failures += !run.violation.empty();
  }
  say(kSeeds, " seeds, ", crashes, " crashes, runs that fail: ", failures);
  EXPECT_EQ(failures, 31);
}

TEST(Example, Reports) {
  std::map<std::string, int> reports;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    ++reports[execute(kBug, generate(seed), true).invariant()];
  }
  say("runs that pass: ", reports[""]);
  for (const auto& [code, runs] : reports) {
    if (!code.empty()) say("runs that violate ", code, ": ", runs);
  }
  EXPECT_EQ(reports["CD"], 7);
  EXPECT_EQ(reports["VO"], 24);
}

// Prints and returns the number of seeds that violate liveness.
int countStuck(const std::string& label, Bug bug) {
  int unsafe = 0, stuck = 0;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const std::string code = execute(bug, generate(seed), true).invariant();
    if (!code.empty()) ++(code == "LI" ? stuck : unsafe);
  }
  say(padded(label, 20), padded(text(unsafe), 16), stuck);
  EXPECT_EQ(unsafe, 0);
  return stuck;
}

TEST(Example, Stuck) {
  say(padded("of 200 seeds", 20), padded("fail safety", 16), "fail liveness");
  EXPECT_EQ(countStuck("correct code", Bug::None), 0);
  EXPECT_EQ(countStuck("drops rejections", Bug::DropsRejections), 107);
}

bool failsStrictly(const std::vector<Op>& fewer) {
  MiniCluster cluster(Bug::SendsBeforeFsync);
  for (const Op& op : fewer) {
    if (!cluster.execute(op)) return false;  // impossible: not a valid run
    if (!cluster.violation().empty()) break;
  }
  return cluster.violation().starts_with("CD");
}

// The predicate of sim::mini::search.
bool fails(const std::vector<Op>& fewer) {
  return execute(kBug, fewer, false).invariant() == "CD";
}

// Returns the positions of the events of `ops` that shrinking keeps.
std::vector<int> kept(const std::vector<Op>& ops,
                      bool (*stillFails)(const std::vector<Op>&)) {
  std::vector<int> all(ops.size());
  std::iota(all.begin(), all.end(), 0);
  return sim::deleteChunks(all, [&](const std::vector<int>& positions) {
    std::vector<Op> fewer;
    for (const int position : positions) fewer.push_back(ops[position]);
    return stillFails(fewer);
  });
}

Lane laneOf(const std::string& label, const std::vector<int>& positions) {
  Lane lane{.label = label};
  for (const int position : positions) {
    lane.bars.push_back({.from = position, .to = position + 1, .look = "filled"});
  }
  return lane;
}

TEST(Example, StrictReplay) {
  const std::vector<Op> ops = execute(kBug, generate(3), false).ops;
  const std::vector<int> strict = kept(ops, failsStrictly), skipping = kept(ops, fails);
  say("seed 3 fails after ", ops.size(), " events");
  say("shrunk with failsStrictly: ", strict.size(), " events");
  EXPECT_EQ(ops.size(), 55u);
  EXPECT_EQ(strict.size(), 49u);
  EXPECT_EQ(skipping.size(), 9u);
  drawLanes("kept", {laneOf("reject", strict), laneOf("skip", skipping)},
            {.legend = {{.text = "event that shrinking keeps", .look = "filled"}}},
            "position in the run of seed 3", {0, 10, 20, 30, 40, 50, 55});
}

}  // namespace
}  // namespace story
