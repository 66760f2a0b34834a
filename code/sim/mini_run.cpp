// Tested by sim/mini_test.cpp.
#include "sim/mini_run.hpp"

#include <utility>

#include "base/random.hpp"
#include "sim/run.hpp"

namespace sim::mini {
namespace {

constexpr std::size_t kEventsPerSeed = 400;

struct Weight {
  What what;
  std::size_t weight;
  bool isFault = false;
};

constexpr Weight kWeights[] = {{What::Deliver, 36},       {What::Ready, 36},
                               {What::Tick, 6},           {What::Propose, 6},
                               {What::Restart, 6},        {What::Lose, 6, true},
                               {What::Campaign, 2, true}, {What::Crash, 2, true}};

}  // namespace

std::vector<Op> generate(std::uint64_t seed, Faults faults) {
  base::Random random(seed);
  std::vector<What> kinds;  // has each kind as often as its weight says
  for (const auto& [what, weight, isFault] : kWeights) {
    const bool isDisabled = isFault && random.below(4) == 0 && faults == Faults::Swarm;
    if (!isDisabled) kinds.insert(kinds.end(), weight, what);
  }
  std::vector<Op> ops(kEventsPerSeed);
  for (Op& op : ops) {
    op.what = kinds[random.below(static_cast<std::uint32_t>(kinds.size()))];
    op.node = 1 + random.below(kNodes);
    const bool reorders = op.what == What::Deliver && random.below(8) == 0;
    if (reorders) op.number = 1 + random.below(2);
  }
  return ops;
}

Run execute(Bug bug, const std::vector<Op>& ops, bool checksLiveness) {
  MiniCluster cluster(bug);
  Run run;
  for (const Op& op : ops) {
    if (!cluster.violation().empty()) break;
    if (cluster.execute(op)) run.ops.push_back(op);
  }
  run.committed = cluster.committed();
  run.hasLivenessPhase = checksLiveness && cluster.violation().empty();
  if (run.hasLivenessPhase) cluster.checkLiveness();
  run.violation = cluster.violation();
  return run;
}

std::optional<Failure> search(Bug bug) {
  for (std::uint64_t seed = 1; seed <= kMaxSeeds; ++seed) {
    const Run first = execute(bug, generate(seed));
    if (first.violation.empty()) continue;
    Failure failure{.seed = seed, .runs = {first}};
    shrink(first.ops, [&](const std::vector<Op>& fewer) {
      ++failure.replays;
      Run run = execute(bug, fewer, first.hasLivenessPhase);
      if (run.invariant() != first.invariant()) return false;
      failure.runs.push_back(std::move(run));
      return true;
    });
    return failure;
  }
  return std::nullopt;
}

std::vector<std::string> describe(Bug bug, const Run& run) {
  MiniCluster cluster(bug);
  std::vector<std::string> lines;
  for (const Op& op : run.ops) {
    lines.push_back(cluster.describe(op));
    cluster.execute(op);
  }
  if (run.hasLivenessPhase) lines.emplace_back("(no more faults)");
  return lines;
}

}  // namespace sim::mini
