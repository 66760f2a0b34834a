// Runs, replays and shrinks simulations. Tested by sim/sim_test.cpp.
#include "sim/run.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "sim/nemesis.hpp"
#include "sim/shrink.hpp"

namespace sim {
namespace {

// A run uses half of its events, and then branches this many times from the point at
// which the nodes disagreed most.
constexpr std::uint64_t kBranches = 2;
constexpr std::size_t kLook = 8;  // events between two measurements of disagreement

// Ends a run. If `recovers` is set and no invariant has failed, first checks that the
// cluster recovers without faults.
Outcome ended(Cluster& cluster, std::vector<Op> ops, bool recovers) {
  const bool lives =
      !recovers || !cluster.judge().complaint().empty() || cluster.recover();
#if STAGE >= THREE_PROCESSES
  cluster.judgeClients();
#endif
  Outcome outcome{.complaint = cluster.judge().complaint(),
                  .ops = std::move(ops),
                  .events = 0,
                  .sights = cluster.sights(),
                  .committed = cluster.judge().committed()};
  if (!lives && outcome.complaint.empty()) {
    outcome.complaint = "LI: without faults, the cluster agrees on nothing any more";
  }
  return outcome;
}

// Replays `begin`, and then adds random events until the run has `events` events.
Outcome goOn(const Shape& shape, const std::vector<Op>& begin, std::uint64_t luck,
             std::size_t events, const Hear& hear) {
  Nemesis nemesis(luck);
  std::ignore = nemesis.shape();
  nemesis.spare();
  Cluster cluster(shape);
  std::vector<Op> ops;
  ops.reserve(events);
  std::ptrdiff_t worst = 0;
  std::size_t most = 0;
  while (ops.size() < events && cluster.judge().complaint().empty()) {
    const std::size_t now = ops.size() % kLook == 0 ? cluster.disagreements() : 0;
    if (now > most) {
      most = now;
      worst = std::ssize(ops);
    }
    const Op op = ops.size() < begin.size() ? begin[ops.size()] : nemesis.next(cluster);
    if (hear) hear(op);
    if (cluster.carryOut(op)) ops.push_back(op);
  }
  const std::size_t played = ops.size();
  Outcome outcome = ended(cluster, std::move(ops), true);
  outcome.events = played;
  outcome.worst = worst;
  return outcome;
}

}  // namespace

Shape shapeOf(std::uint64_t seed) {
  return Nemesis(seed).shape();
}

Shape sayable(Shape shape) {
#if STAGE >= THREE_PROCESSES
  shape.members.reset();
#endif
  return shape;
}

Outcome play(std::uint64_t seed, std::size_t events, const Hear& hear) {
  const Shape shape = shapeOf(seed);
  Outcome outcome = goOn(shape, {}, seed, events / 2, hear);
  for (std::uint64_t n = 1; n <= kBranches && outcome.complaint.empty(); ++n) {
    const std::vector<Op> begin(outcome.ops.begin(), outcome.ops.begin() + outcome.worst);
    if (hear) hear(kAnew);
    Outcome branch =
        goOn(shape, begin, seed ^ n << 48U, begin.size() + events / 2 / kBranches, hear);
    outcome.sights.add(branch.sights);
    outcome.events += branch.events - begin.size();
    if (branch.complaint.empty()) continue;
    outcome.complaint = std::move(branch.complaint);
    outcome.ops = std::move(branch.ops);
  }
  return outcome;
}

Outcome replay(const Shape& shape, const std::vector<Op>& ops, bool recovers,
               Scribe* scribe) {
  Cluster cluster(shape, scribe);
  std::vector<Op> done;
  for (const Op& op : ops) {
    if (!cluster.judge().complaint().empty()) break;
    if (cluster.carryOut(op)) done.push_back(op);
  }
  return ended(cluster, std::move(done), recovers);
}

std::vector<Op> shrink(std::vector<Op> ops,
                       const std::function<bool(const std::vector<Op>&)>& fails) {
  ops = deleteChunks(std::move(ops), fails);
  for (Op& op : ops) {
    if (op.what != What::Crash || op.number == 0) continue;
    const std::uint64_t chance = std::exchange(op.number, 0);
    if (!fails(ops)) op.number = chance;
  }
  return ops;
}

}  // namespace sim
