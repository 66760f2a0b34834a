// Tests that the nemesis produces every setting and every event, about as often as
// intended, and only where it applies. No test depends on what a particular seed selects.
#include "sim/nemesis.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/run.hpp"
#include "sim/scripted_test.hpp"

namespace sim::test {
namespace {

using Numbers = std::set<std::uint64_t>;

Numbers numbersFrom(std::uint64_t first, std::uint64_t last) {
  Numbers all;
  for (std::uint64_t n = first; n <= last; ++n) all.insert(n);
  return all;
}

// A sample of shapes or events.
template <class Item>
struct Sample {
  using Property = std::function<std::uint64_t(const Item&)>;

  Sample where(const Property& holds) const {
    Sample part;
    for (const Item& item : items) {
      if (holds(item) != 0) part.items.push_back(item);
    }
    return part;
  }
  double size() const { return static_cast<double>(items.size()); }
  double share(const Property& holds) const { return where(holds).size() / size(); }
  Numbers values(const Property& of) const {
    Numbers all;
    for (const Item& item : items) all.insert(of(item));
    return all;
  }

  std::vector<Item> items;
};

Sample<Shape> manyShapes() {
  Sample<Shape> shapes;
  for (std::uint64_t seed = 1; seed <= 4000; ++seed)
    shapes.items.push_back(shapeOf(seed));
  return shapes;
}

bool isOfMembers(const Shape& shape) {
  return shape.members.has_value();
}

TEST(ChosenShape, OfPlainNodesVariesEveryRaftOption) {
  const auto all = manyShapes();
  EXPECT_EQ(all.values(&Shape::nodes), numbersFrom(3, 7));
  EXPECT_EQ(all.values(&Shape::inflight), numbersFrom(0, 4));
  EXPECT_NEAR(all.share(&Shape::inflight), 0.3, 0.05);
  const auto plain = all.where(&Shape::async);
  EXPECT_NEAR(plain.size() / all.size(), 0.4, 0.05);
  EXPECT_EQ(plain.share(isOfMembers), 0);
  EXPECT_NEAR(plain.share(&Shape::preVote), 0.4, 0.05);
  EXPECT_NEAR(plain.share(&Shape::checkQuorum), 0.4, 0.05);
  EXPECT_NEAR(plain.share(&Shape::stepDownOnRemoval), 0.3, 0.05);
  const auto spare = plain.where([](const Shape& s) { return s.voters != s.nodes; });
  EXPECT_NEAR(spare.size() / plain.size(), 0.3, 0.05);
  EXPECT_EQ(spare.share([](const Shape& s) { return s.voters == s.nodes / 2 + 1; }), 1);
}

TEST(ChosenShape, OfPlainNodesSometimesHasSmallValidLimits) {
  const auto plain = manyShapes().where(&Shape::async);
  EXPECT_NEAR(plain.share(&Shape::maxCommittedSizePerReady), 0.125, 0.04);
  EXPECT_LE(*plain.values(&Shape::maxCommittedSizePerReady).rbegin(), 60U);
  EXPECT_NEAR(plain.share(&Shape::maxUncommittedEntriesSize), 0.125, 0.04);
  EXPECT_LE(*plain.values(&Shape::maxUncommittedEntriesSize).rbegin(), 30U);
  EXPECT_NEAR(plain.share([](const Shape& s) { return s.maxSizePerMsg < 60; }), 0.125,
              0.04);
  EXPECT_NEAR(plain.share(&Shape::maxInflightBytes), 0.125, 0.04);
  for (const Shape& shape : plain.where(&Shape::maxInflightBytes).items) {
    ASSERT_LE(shape.maxSizePerMsg, 60U);
    ASSERT_GT(shape.maxInflightBytes, shape.maxSizePerMsg);
    ASSERT_LE(shape.maxInflightBytes, 160U);
  }
}

TEST(ChosenShape, OfMembersHasTheServersOptionsAndVariesItsVoters) {
  const auto members = manyShapes().where([](const Shape& s) { return !s.async; });
  EXPECT_EQ(members.share(isOfMembers), 1);
  EXPECT_EQ(members.share([](const Shape& s) { return s.preVote && s.checkQuorum; }), 1);
  EXPECT_NEAR(members.share([](const Shape& s) { return s.voters == 1; }), 0.125, 0.04);
  const auto seven = members.where([](const Shape& s) { return s.nodes == 7; });
  EXPECT_EQ(seven.values(&Shape::voters), (Numbers{1, 4, 6, 7}));
  EXPECT_NEAR(seven.share([](const Shape& s) { return s.voters == 6; }), 0.22, 0.08);
  const auto four = members.where([](const Shape& s) { return s.nodes == 4; });
  EXPECT_EQ(four.values(&Shape::voters), numbersFrom(1, 4));
}

TEST(ChosenShape, OfMembersVariesEveryLimit) {
  using server::Limits;
  Sample<Limits> all;
  for (const Shape& s : manyShapes().where(isOfMembers).items) {
    all.items.push_back(*s.members);
  }
  EXPECT_EQ(all.values(&Limits::snapshotCount), numbersFrom(2, 21));
  EXPECT_EQ(all.values(&Limits::catchUpEntries), numbersFrom(0, 7));
  EXPECT_NEAR(all.share(&Limits::savesAside), 0.5, 0.05);
  EXPECT_NEAR(all.share(&Limits::readsAside), 0.67, 0.05);
  for (const auto limit :
       {&Limits::snapshotBytes, &Limits::catchUpBytes, &Limits::maxApplyQueueBytes}) {
    const auto set =
        all.where([&](const Limits& l) { return l.*limit != Limits().*limit; });
    EXPECT_NEAR(set.size() / all.size(), 0.25, 0.05);
    EXPECT_LE(*set.values(limit).rbegin(), 1000U);
  }
}

TEST(ChosenShape, HasDamageOnlyWithMembersAndUsersOnlyWithEtcdsStore) {
  const auto all = manyShapes();
  const auto segmentSize = [](const Shape& s) { return s.members.value().segmentSize; };
  const auto members = all.where(isOfMembers);
  EXPECT_NEAR(members.share(&Shape::damagesDisks), 1.0 / 16, 0.03);
  EXPECT_EQ(all.where(&Shape::damagesDisks).values(segmentSize),
            (Numbers{512, 1024, 2048, 4096}));
  const auto intact = members.where([](const Shape& s) { return !s.damagesDisks; });
  EXPECT_EQ(intact.values(segmentSize), Numbers{512});
  const auto hasEtcdsStore = [](const Shape& s) {
    return s.members && s.voters % 2 == 0;
  };
  EXPECT_NEAR(all.where(hasEtcdsStore).share(&Shape::authenticates), 0.33, 0.06);
  EXPECT_EQ(all.where(&Shape::authenticates).share(hasEtcdsStore), 1);
}

// Returns events that the nemesis of `seed` chooses for a cluster that does not change.
Sample<Op> eventsOf(std::uint64_t seed, const Cluster& cluster, int count,
                    bool spares = false) {
  Nemesis nemesis(seed);
  nemesis.shape();
  if (spares) nemesis.spare();
  Sample<Op> events;
  for (int n = 0; n < count; ++n) events.items.push_back(nemesis.next(cluster));
  return events;
}

// The main generator of the next seed yields the same numbers one step later. Independent
// samples therefore need seeds that are far apart.
constexpr std::uint64_t kSeedStep = 1'000'003;

// Like eventsOf, but for `runs` seeds whose shapes suit the cluster.
std::vector<Sample<Op>> runsOf(const Cluster& cluster, std::size_t runs, int count) {
  std::vector<Sample<Op>> all;
  for (std::uint64_t seed = 1; all.size() < runs; seed += kSeedStep) {
    if (cluster.hasMembers() && !shapeOf(seed).members) continue;
    all.push_back(eventsOf(seed, cluster, count));
  }
  return all;
}

using EventsByKind = std::map<What, Sample<Op>>;

EventsByKind byKind(const std::vector<Sample<Op>>& runs) {
  EventsByKind kinds;
  for (const Sample<Op>& run : runs) {
    for (const Op& op : run.items) kinds[op.what].items.push_back(op);
  }
  return kinds;
}

// Checks the percentage of each kind among the listed kinds, within four standard
// deviations.
void expectMix(const std::vector<std::pair<double, double>>& countsAndPercentages) {
  double total = 0;
  for (const auto& [count, percent] : countsAndPercentages) total += count;
  for (const auto& [count, percent] : countsAndPercentages) {
    const double deviation = std::sqrt(percent * (100 - percent) / total);
    EXPECT_NEAR(100 * count / total, percent, 4 * deviation);
  }
}

// No node leads, and every node has a Ready. The sample comes from a run with many
// faults.
TEST(ChosenEvents, FollowTheirWeights) {
  using enum What;
  ScriptedCluster s;
  s.run({{Campaign, 1}, {Campaign, 2}, {Campaign, 3}});
  std::uint64_t seed = 1;
  while (byKind({eventsOf(seed, s.cluster, 2000)})[Lose].size() < 28) seed += kSeedStep;
  Nemesis nemesis(seed);
  nemesis.shape();
  std::array<double, 32> counts = {};
  double isolations = 0;  // partitions with a single node on the named side
  for (int events = 0; events < 400'000; ++events) {
    const Op op = nemesis.next(s.cluster);
    ++counts[static_cast<std::size_t>(op.what)];
    if (op.what == Cut && std::has_single_bit(op.number)) ++isolations;
  }
  const auto n = [&counts](What what) { return counts[static_cast<std::size_t>(what)]; };
  expectMix({{n(Restart), 12},
             {n(Crash), 10},
             {n(Lose), 20},
             {n(Repeat), 20},
             {isolations, 7.125},
             {n(Cut) - isolations, 1.875},
             {n(Heal), 11},
             {n(Campaign), 12},
             {n(Unreachable), 3},
             {n(Forget), 3}});
  expectMix({{n(Propose), 60},
             {n(Read), 20},
             {n(Transfer), 6},
             {n(What::Change), 8},
             {n(Compact), 6}});
  expectMix({{n(Tick) + n(AppendWork), 16},
             {n(ApplyWork), 5},
             {n(Report), 1},
             {n(Ready), 33},
             {n(Deliver), 45}});
}

void expectValidChanges(const Sample<Op>& ops) {
  Sample<Change> changes;
  for (const Op& op : ops.items) changes.items.push_back(Change::unpacked(op.number));
  EXPECT_EQ(changes.values(&Change::transition), numbersFrom(0, 2));
  EXPECT_NEAR(changes.share(&Change::transition), 0.2, 0.05);
  EXPECT_NEAR(changes.share([](const Change& c) { return c.node[0]; }), 0.9, 0.04);
  EXPECT_NEAR(changes.share([](const Change& c) { return c.node[1]; }), 0.1, 0.04);
  std::map<int, Numbers> types;
  for (const Change& change : changes.items) {
    for (const int n : {0, 1}) types[change.node[n]].insert(change.type[n]);
  }
  const std::map<int, Numbers> expected = {{0, {0}}, {1, {0}}, {2, {0}}, {3, {0, 1, 3}}};
  EXPECT_EQ(types, expected) << "nodes 1 and 2 always stay voters";
}

// Node 3 leads and has a Ready without entries. Two messages are in flight to the others.
TEST(ChosenEvents, ForPlainNodesHaveEveryKindAndPreferTheLeader) {
  using enum What;
  ScriptedCluster s;
  s.finish({Campaign, 3});
  s.run({{Tick, 3}, {Tick, 3}, {Ready, 3}, {Tick, 3}});
  EventsByKind kinds = byKind(runsOf(s.cluster, 100, 2000));
  EXPECT_EQ(kinds.size(), static_cast<std::size_t>(Forget) + 1);
  EXPECT_NEAR(kinds[Tick].size() / 200'000, 0.03 * 0.86, 0.005);
  EXPECT_NEAR(kinds[Propose].size() / 200'000, 0.6 * 0.1, 0.01);
  EXPECT_NEAR(kinds[Lose].size() / 200'000, 0.2 * 0.036, 0.003);

  const auto isAtLeader = [](const Op& op) { return op.node == 3; };
  EXPECT_NEAR(kinds[Crash].share(isAtLeader), 0.73, 0.08);
  EXPECT_NEAR(kinds[Propose].share(isAtLeader), 0.73, 0.04);
  EXPECT_NEAR(kinds[Campaign].share(isAtLeader), 0.33, 0.08);
  EXPECT_EQ(kinds[Ready].share(isAtLeader), 1);
  EXPECT_EQ(kinds[Tick].values(&Op::node), numbersFrom(1, 3));
  EXPECT_EQ(kinds[Crash].values(&Op::number), Numbers{0}) << "no node is about to write";
  EXPECT_EQ(kinds[Compact].values(&Op::number), numbersFrom(0, 3));
  for (const What what : {Transfer, Unreachable}) {
    EXPECT_EQ(kinds[what].values(&Op::number), numbersFrom(1, 3));
  }
  for (const What what : {Deliver, Lose, Repeat}) {
    EXPECT_EQ(kinds[what].values(&Op::number), numbersFrom(0, 1));
  }
  EXPECT_NEAR(kinds[Deliver].share(&Op::number), 0.1, 0.05);
  EXPECT_EQ(kinds[Cut].values(&Op::number), numbersFrom(0, 7));
  EXPECT_NEAR(kinds[Cut].share([](const Op& op) { return op.number == 0b100; }), 0.53,
              0.1);
  expectValidChanges(kinds[What::Change]);
}

TEST(ChosenEvents, RestartANodeInsteadOfInjectingAFaultIntoAStoppedOne) {
  ScriptedCluster s;
  s.run({{What::Crash, 1}, {What::Crash, 2}, {What::Crash, 3}});
  EventsByKind kinds = byKind(runsOf(s.cluster, 10, 500));
  EXPECT_EQ(kinds[What::Restart].values(&Op::node), numbersFrom(1, 3));
  for (const What what : {What::Crash, What::Lose, What::Cut, What::Damage}) {
    EXPECT_FALSE(kinds.contains(what));
  }
}

TEST(ChosenEvents, CutThePowerDuringAWriteAndMoreOftenDuringAMembershipChange) {
  ScriptedCluster s;
  s.elect();
  const auto cutsPerEventOfTheWriter = [&s] {
    const auto cuts = byKind(runsOf(s.cluster, 10, 2400))[What::Crash].where(&Op::number);
    EXPECT_EQ(cuts.values(&Op::node), Numbers{1});
    return cuts.size() / 8000;
  };
  s.run({{What::Propose, 1}});
  EXPECT_NEAR(cutsPerEventOfTheWriter(), 1.0 / 200, 0.003);
  s.run({changeAt(1, ConfChangeType::ConfChangeRemoveNode, 3)});
  EXPECT_NEAR(cutsPerEventOfTheWriter(), 1.0 / 8, 0.02);
}

TEST(ChosenEvents, OmitEachOptionalKindInAQuarterOfTheRuns) {
  const Cluster cluster({});
  std::map<What, int> runsWithout;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    EventsByKind kinds = byKind({eventsOf(seed * kSeedStep, cluster, 1000, true)});
    for (const What what : {What::Read, What::Propose, What::Deliver}) {
      runsWithout[what] += kinds.contains(what) ? 0 : 1;
    }
  }
  EXPECT_NEAR(runsWithout[What::Read], 15, 10);
  EXPECT_EQ(runsWithout[What::Propose] + runsWithout[What::Deliver], 0);
}

// Member 2 leads, member 3 is down, and node 4 is a spare node.
class EventsForMembers : public testing::Test, public ScriptedCluster {
 protected:
  EventsForMembers()
      : ScriptedCluster({.nodes = 4, .members = server::Limits{.segmentSize = 512}}) {
    finish({What::Campaign, 2});
    run({{What::Crash, 3}});
  }
};

TEST_F(EventsForMembers, IncludeFullDisksRestartsAndChangesOfEveryType) {
  EventsByKind kinds = byKind(runsOf(cluster, 40, 2000));
  EXPECT_FALSE(kinds.contains(What::AppendWork) || kinds.contains(What::Damage));
  EXPECT_EQ(kinds[What::Fill].values(&Op::node), (Numbers{1, 2, 4}));
  EXPECT_EQ(kinds[What::Fill].values(&Op::number), numbersFrom(0, 11));
  EXPECT_NEAR(kinds[What::Fill].size() / 80'000, 0.012 * 0.75 / 4, 0.0012);
  EXPECT_EQ(kinds[What::ApplyQueued].values(&Op::number), numbersFrom(0, 1));
  EXPECT_NEAR(kinds[What::ApplyQueued].share(&Op::number), 0.25, 0.05);

  const auto unusual = kinds[What::Restart].where(&Op::number);
  EXPECT_EQ(unusual.values(&Op::node), Numbers{3});
  EXPECT_NEAR(unusual.share([](const Op& op) { return op.number == kOldCopy; }), 0.5,
              0.15);

  const auto who = [](const Op& op) { return Change::unpacked(op.number).node[0]; };
  const auto updates = kinds[What::Change].where(
      [](const Op& op) { return Change::unpacked(op.number).type[0] == 2; });
  EXPECT_EQ(updates.values(&Op::node), Numbers{2}) << "the operator asks the leader";
  EXPECT_EQ(updates.values(who), numbersFrom(1, 8));
  EXPECT_NEAR(updates.share([&](const Op& op) { return who(op) == 2; }), 0.34, 0.17);
}

TEST_F(EventsForMembers, SlowDownOneApplyThreadOrTheSnapshotsInSomeRuns) {
  int slowAppliers = 0, slowSnapshots = 0, learnerRuns = 0;
  const Op addLearner = changeAt(2, ConfChangeType::ConfChangeAddLearnerNode, 4);
  for (const Sample<Op>& run : runsOf(cluster, 40, 3000)) {
    EventsByKind kinds = byKind({run});
    int slow = 0;  // a normal apply thread gets at least 60 of the events
    for (const NodeId id : Ids{1, 2, 3, 4}) {
      const auto own =
          kinds[What::ApplyQueued].where([id](auto& op) { return op.node == id; });
      slow += own.size() < 25 ? 1 : 0;
    }
    EXPECT_LE(slow, 1);
    slowAppliers += slow;
    slowSnapshots += kinds[What::ApplyWork].size() < 60 ? 1 : 0;
    EXPECT_GT(kinds[What::ApplyWork].size(), 0);
    const auto additions = std::ranges::count(run.items, addLearner);
    EXPECT_LT(additions, 60);
    learnerRuns += additions >= 9 ? 1 : 0;
  }
  EXPECT_NEAR(slowAppliers, 16, 10);
  EXPECT_NEAR(slowSnapshots, 20, 10);
  EXPECT_NEAR(learnerRuns, 30, 8);
}

TEST(ChosenEvents, DamageOnlyTheDiskOfAStoppedMember) {
  ScriptedCluster s(
      {.members = server::Limits{.segmentSize = 512}, .damagesDisks = true});
  s.run({{What::Crash, 3}});
  const Sample<Op> damage = byKind(runsOf(s.cluster, 6, 1000))[What::Damage];
  EXPECT_EQ(damage.values(&Op::node), Numbers{3});
  EXPECT_NEAR(damage.size() / 2000, 1.0 / 8, 0.04);
  EXPECT_EQ(damage.values(&Op::number).size(), damage.items.size())
      << "each seed selects faults of its own";
}

}  // namespace
}  // namespace sim::test
