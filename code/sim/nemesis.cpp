// The probabilities of the events of a run. Tested by sim/sim_test.cpp.
#include "sim/nemesis.hpp"

#include <algorithm>

namespace sim {
#if STAGE >= THREE_PROCESSES
namespace {

constexpr std::uint32_t kDamagedRunsOneIn = 16;  // recording a disk's history is slow
constexpr std::uint32_t kDamageOneIn = 8;        // of the events of a stopped member

}  // namespace
#endif

Nemesis::Nemesis(std::uint64_t seed)
    : random_(seed * 0x9e3779b97f4a7c15U + 1), others_(seed) {
  constexpr std::uint32_t kChances[] = {5, 20, 40, 80};
  constexpr std::uint32_t kDelays[] = {0, 50, 300, 700};
  faults_ = kChances[random_.below(4)];
  clients_ = 40 + random_.below(120);
  late_ = kDelays[random_.below(4)];
  ticks_ = 1 + random_.below(5);
#if STAGE >= THREE_PROCESSES
  seedForMembers(seed);
#endif
}

Shape Nemesis::shape() {
  Shape shape = shapeOfNodes();
#if STAGE >= AUTH
  shape.authenticates = authenticates_ && shape.members && shape.voters % 2 == 0;
#endif
  return shape;
}

Shape Nemesis::shapeOfNodes() {
  Shape shape;
  shape.nodes = static_cast<std::uint8_t>(3 + random_.below(5));
  shape.voters =
      often(700) ? shape.nodes : static_cast<std::uint8_t>(1 + shape.nodes / 2);
  if (often(300)) shape.inflight = static_cast<std::uint8_t>(1 + random_.below(4));
  shape.preVote = often(400);
  shape.checkQuorum = often(400);
  shape.stepDownOnRemoval = often(300);
  shape.async = often(400);
  limit(shape);
#if STAGE >= THREE_PROCESSES
  if (!shape.async) shape = ofMembers(shape);
  shape.damagesDisks = shape.members && damage_.below(kDamagedRunsOneIn) == 0;
  // A fault inside a segment needs a segment of several sectors.
  if (shape.damagesDisks) shape.members->segmentSize <<= damage_.below(4);
#endif
  return shape;
}

// The limits are small enough to be reached: an entry has about ten encoded bytes, three
// of them data. A cluster at a limit does less work, so half of the clusters have none.
void Nemesis::limit(Shape& shape) {
  if (others_.below(2) == 0) return;
  const auto sometimes = [this](std::uint32_t most) {
    return others_.below(4) == 0 ? 1 + others_.below(most) : 0;
  };
  if (others_.below(4) == 0) shape.maxSizePerMsg = others_.below(60);
  shape.maxCommittedSizePerReady = sometimes(60);
  shape.maxUncommittedEntriesSize = sometimes(30);
  if (const std::uint64_t bytes = sometimes(100)) {
    shape.maxSizePerMsg = std::min<std::uint64_t>(shape.maxSizePerMsg, 60);
    shape.maxInflightBytes = shape.maxSizePerMsg + bytes;
  }
}

// Disables a random subset of the event kinds, because a run with all kinds of fault
// rarely repeats any single kind often. A. Groce and others, Swarm Testing, 2012.
void Nemesis::spare() {
  constexpr What kinds[] = {What::Crash, What::Lose,        What::Repeat,
                            What::Cut,   What::Campaign,    What::Transfer,
                            What::Read,  What::Unreachable, What::Change};
  for (const What kind : kinds) {
    if (others_.below(4) == 0) spared_ |= 1U << static_cast<unsigned>(kind);
  }
}

bool Nemesis::isSpared(const Op& op) const {
  return (spared_ >> static_cast<unsigned>(op.what) & 1U) != 0;
}

NodeId Nemesis::anybody(const Cluster& cluster) {
  return 1 + random_.below(static_cast<std::uint32_t>(cluster.size()));
}

// Chooses a random node, with a bias toward the leader.
NodeId Nemesis::victim(const Cluster& cluster) {
  const NodeId id = anybody(cluster);
  if (often(400)) return id;
  for (NodeId other = 1; other <= cluster.size(); ++other) {
    if (cluster.leads(other)) return other;
  }
  return id;
}

Op Nemesis::next(const Cluster& cluster) {
  const NodeId id = 1 + others_.below(static_cast<std::uint32_t>(cluster.size()));
  if (losesPower(cluster, id)) return {What::Crash, id, 1 + others_.next() / 2};
#if STAGE >= THREE_PROCESSES
  if (cluster.canDamageDisk(id) && damage_.below(kDamageOneIn) == 0) {
    return {What::Damage, id, damage_.next()};
  }
  if (cluster.hasMembers() && others_.below(1000) < machines_)
    return machine(cluster, id);
#endif
  const std::uint32_t roll = random_.below(1000);
  const Op op = roll < faults_              ? fault(cluster)
                : roll < faults_ + clients_ ? client(cluster)
                                            : work(cluster);
  return isSpared(op) ? work(cluster) : op;
}

// Tears one write in 200, and one in 8 if it has a configuration change. A node that has
// such an entry without the accompanying commit index may count the wrong votes.
bool Nemesis::losesPower(const Cluster& cluster, NodeId id) {
  const auto entries = cluster.writesNext(id);
  if (entries.empty()) return false;
  const bool changes = std::ranges::any_of(entries, [](const raftpb::Entry& entry) {
    return entry.type != raftpb::EntryType::EntryNormal;
  });
  return others_.below(changes ? 8 : 200) == 0;
}

Op Nemesis::work(const Cluster& cluster) {
  const NodeId id = anybody(cluster);
  const std::uint32_t roll = random_.below(100);
  if (roll < ticks_) return {What::Tick, id};
#if STAGE >= THREE_PROCESSES
  if (const auto op = ofMember(cluster, id, roll)) return *op;
#endif
  if (roll < 16) return {What::AppendWork, id};
  if (roll < 21) return {What::ApplyWork, id};
  if (roll < 22) return {What::Report, id};
  if (roll < 55 && cluster.hasReady(id)) return {What::Ready, id};
  const auto waiting = static_cast<std::uint32_t>(cluster.onTheWay(id));
  return {What::Deliver, id, often(late_) ? random_.below(waiting) : 0};
}

Op Nemesis::client(const Cluster& cluster) {
  const NodeId id = victim(cluster);
  const std::uint32_t roll = random_.below(100);
  if (roll < 60) return {What::Propose, id};
  if (roll < 80) return {What::Read, id};
  if (roll < 86) return {What::Transfer, id, anybody(cluster)};
  if (roll < 94) return change(cluster);
  return {What::Compact, id, random_.below(4)};
}

Op Nemesis::change(const Cluster& cluster) {
  Change change;
  const std::uint32_t count = often(700) ? 1 : random_.below(3);
  for (std::uint32_t n = 0; n < count; ++n) {
    change.node[n] = static_cast<std::uint8_t>(anybody(cluster));
    constexpr std::uint8_t kTypes[] = {0, 0, 0, 1, 3};
    change.type[n] = kTypes[random_.below(5)];
    if (change.node[n] <= 2) change.type[n] = 0;  // nodes 1 and 2 always stay voters
  }
  if (often(200)) change.transition = static_cast<std::uint8_t>(1 + random_.below(2));
  return {What::Change, victim(cluster), change.packed()};
}

Op Nemesis::fault(const Cluster& cluster) {
  const NodeId id = victim(cluster);
  const std::uint32_t roll = random_.below(100);
  const auto waiting = [&] {
    return random_.below(static_cast<std::uint32_t>(cluster.onTheWay(id)));
  };
  if (!cluster.isUp(id) || roll < 12) return {What::Restart, anybody(cluster)};
  if (roll < 22) return {What::Crash, id};
  if (roll < 42) return {What::Lose, id, waiting()};
  if (roll < 62) return {What::Repeat, id, waiting()};
  if (roll < 68) return {What::Cut, 0, std::uint64_t{1} << (id - 1)};
  if (roll < 71) return {What::Cut, 0, random_.below(1U << cluster.size())};
  if (roll < 82) return {What::Heal};
  if (roll < 94) return {What::Campaign, anybody(cluster)};
  if (roll < 97) return {What::Unreachable, id, anybody(cluster)};
  return {What::Forget, id};
}

}  // namespace sim
