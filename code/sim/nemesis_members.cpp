// The settings and the events that only clusters of members have. Tested by
// sim/sim_test.cpp.
#include "sim/nemesis.hpp"

namespace sim {

void Nemesis::seedForMembers(std::uint64_t seed) {
  damage_ = base::Random(~seed);
#if STAGE >= AUTH
  // A separate generator leaves the events of the runs without users unchanged.
  authenticates_ = base::Random(seed << 32U).below(3) == 0;
#endif
}

// Uses the Raft options of server::Server, whose size limits are too large to reach here.
Shape Nemesis::ofMembers(const Shape& shape) {
  constexpr std::uint32_t kMachines[] = {1, 5, 30};
  machines_ = kMachines[others_.below(3)];
  slowApplier_ = others_.below(2) == 0 ? 0 : 1 + others_.below(shape.nodes);
  hasSlowSnapshots_ = others_.below(2) == 0;
  addsLearners_ = others_.below(4) != 0;
  std::uint8_t voters = shape.voters;  // or an even number, with a spare node
  if (others_.below(4) == 0)
    voters = static_cast<std::uint8_t>((shape.nodes - 1) / 2 * 2);
  return {.nodes = shape.nodes,
          .voters = others_.below(8) == 0 ? std::uint8_t{1} : voters,
          .inflight = shape.inflight,
          .preVote = true,
          .checkQuorum = true,
          .members = limits()};
}

// The limits are so small that a short run has many snapshots and several log segments.
server::Limits Nemesis::limits() {
  server::Limits limits{.snapshotCount = 2 + others_.below(20),
                        .catchUpEntries = others_.below(8),
                        .segmentSize = 512,
                        .savesAside = others_.below(2) == 0};
#if STAGE >= API
  limits.readsAside = others_.below(3) != 0;
#endif
  if (others_.below(4) == 0) limits.snapshotBytes = 1 + others_.below(500);
  if (others_.below(4) == 0) limits.catchUpBytes = others_.below(300);
  if (others_.below(4) == 0) limits.maxApplyQueueBytes = 1 + others_.below(1000);
  return limits;
}

// Replaces some of work()'s events. An apply thread usually empties its queue, but a slow
// one can miss whole elections. Learners and slow snapshot files are made frequent,
// because reads and snapshot transfers have rules that apply only to them.
std::optional<Op> Nemesis::ofMember(const Cluster& cluster, NodeId id,
                                    std::uint32_t roll) {
  if (!cluster.hasMembers()) return std::nullopt;
  const Op idle{What::Report, id};
  if (roll < 16) {
    if (id == slowApplier_ && others_.below(16) != 0) return idle;
    return Op{What::ApplyQueued, id, others_.below(4) == 0 ? 1U : 0U};
  }
  if (roll < 21 && hasSlowSnapshots_ && others_.below(6) != 0) return idle;
  if (roll < 97 || !addsLearners_ || !cluster.isUp(id)) return std::nullopt;
  if (!cluster.raw(id).members().voters.ids().empty()) return std::nullopt;
  const Change addLearner{.node = {static_cast<std::uint8_t>(id)},
                          .type = {static_cast<std::uint8_t>(
                              raftpb::ConfChangeType::ConfChangeAddLearnerNode)}};
  for (NodeId leader = 1; leader <= cluster.size(); ++leader) {
    if (!cluster.leads(leader) || cluster.raw(leader).hasProgress(id)) continue;
    return Op{What::Change, leader, addLearner.packed()};
  }
  return std::nullopt;
}

// Chooses a machine or operator event: a full disk, a membership change or a restart.
Op Nemesis::machine(const Cluster& cluster, NodeId id) {
  if (cluster.isUp(id)) {
    if (others_.below(4) == 0) return {What::Fill, id, others_.below(12)};
    return changeOfMember(cluster, id);
  }
  constexpr std::uint64_t kHow[] = {0, 0, kOldCopy};
  const std::uint32_t how = others_.below(4);
  return {What::Restart, id, how < 3 ? kHow[how] : 2 + others_.next() / 2};
}

// May try to remove any member, including the leader and the last voter.
Op Nemesis::changeOfMember(const Cluster& cluster, NodeId id) {
  for (NodeId other = 1; other <= cluster.size(); ++other) {
    if (cluster.leads(other)) id = other;
  }
  constexpr std::uint8_t kTypes[] = {0, 1, 1, 2, 3, 3};
  const NodeId who = others_.below(4) == 0 ? id : 1 + others_.below(8);
  const Change change{.node = {static_cast<std::uint8_t>(who)},
                      .type = {kTypes[others_.below(6)]}};
  return {What::Change, id, change.packed()};
}

}  // namespace sim
