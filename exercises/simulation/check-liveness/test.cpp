// Check that the cluster recovers: tests of MiniCluster::checkLiveness.
#include <gtest/gtest.h>

#include "base/random.hpp"
#include "sim/mini_cluster.hpp"

namespace sim::mini {
namespace {

// Node 1 becomes the leader and commits its first entry. Unless `reachesNode3` is set,
// every message to node 3 is lost.
void elect(MiniCluster& cluster, bool reachesNode3) {
  cluster.execute({What::Campaign, 1});
  for (int pass = 0; pass < 20; ++pass) {
    for (NodeId id = 1; id <= kNodes; ++id) {
      cluster.execute({id == 3 && !reachesNode3 ? What::Lose : What::Deliver, id});
      cluster.execute({What::Ready, id});
    }
  }
}

// Executes random events. One event in eight is a fault, a restart, a tick or a proposal.
void injectFaults(MiniCluster& cluster, std::uint64_t seed) {
  constexpr What kFrequent[] = {What::Deliver, What::Ready};
  constexpr What kRare[] = {What::Tick, What::Propose,  What::Restart,
                            What::Lose, What::Campaign, What::Crash};
  base::Random random(seed);
  for (int event = 0; event < 400; ++event) {
    const bool isRare = random.below(8) == 0;
    const What what = isRare ? kRare[random.below(6)] : kFrequent[random.below(2)];
    cluster.execute({what, 1 + random.below(kNodes)});
  }
}

TEST(Liveness, ANodeThatNeverCatchesUpIsAViolation) {
  MiniCluster cluster(Bug::DropsRejections);
  elect(cluster, false);
  // The next leader probes node 3 with an entry that node 3 lacks.
  cluster.execute({What::Crash, 1});
  cluster.execute({What::Campaign, 2});
  cluster.checkLiveness();
  EXPECT_EQ(cluster.violation().substr(0, 3), "LI:")
      << "node 3 commits nothing, which must be reported although the others commit";
}

TEST(Liveness, AnIdleClusterCommitsANewEntry) {
  MiniCluster cluster(Bug::None);
  elect(cluster, true);
  const Index before = cluster.committed();
  cluster.checkLiveness();
  EXPECT_EQ(cluster.violation(), "") << "an idle leader needs a proposal";
  EXPECT_GT(cluster.committed(), before) << "the check must commit a new entry";
}

TEST(Liveness, ACorrectClusterRecoversFromAnyFaults) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    MiniCluster cluster(Bug::None);
    injectFaults(cluster, seed);
    cluster.checkLiveness();
    ASSERT_EQ(cluster.violation(), "")
        << "false alarm for seed " << seed << "; some nodes may still be down";
  }
}

}  // namespace
}  // namespace sim::mini

// Tests added in release 1.5.0.
namespace {

using namespace sim;
using namespace sim::mini;

// Reads the private nodes, which an explicit instantiation of a template may name.
std::optional<raft::RawNode>& rawNode(MiniCluster& cluster, NodeId id);

template <auto nodes>
struct DirectAccess {
  friend std::optional<raft::RawNode>& rawNode(MiniCluster& cluster, NodeId id) {
    return (cluster.*nodes)[id - 1].raw;
  }
};
template struct DirectAccess<&MiniCluster::nodes_>;

TEST(Liveness, EachCallCommitsANewEntryOnEveryNode) {
  for (std::uint64_t seed = 0; seed < 24; ++seed) {
    MiniCluster cluster(Bug::None);
    if (seed >= 8) injectFaults(cluster, seed);
    for (NodeId id = 1; id <= kNodes; ++id) {
      if ((seed >> (id - 1) & 1U) != 0) cluster.execute({What::Crash, id});
    }
    for (int call = 1; call <= 2; ++call) {
      const Index before = cluster.committed();
      cluster.checkLiveness();
      ASSERT_EQ(cluster.violation(), "")
          << "false alarm in call " << call << " for seed " << seed;
      for (NodeId id = 1; id <= kNodes; ++id) {
        const auto& raw = rawNode(cluster, id);
        ASSERT_TRUE(raw) << "the check passed although node " << id << " is still down";
        ASSERT_GT(raw->status().hardState.commit, before)
            << "the check passed although node " << id << " has committed no new entry";
      }
    }
  }
}

TEST(Liveness, AnyNodeThatCommitsOnlyOldEntriesIsAViolation) {
  for (NodeId stuck = 1; stuck <= kNodes; ++stuck) {
    const NodeId leader = stuck % kNodes + 1, successor = leader % kNodes + 1;
    MiniCluster cluster(Bug::DropsRejections);
    const auto run = [&](NodeId id, std::initializer_list<What> events) {
      for (const What what : events) cluster.execute({what, id});
    };
    run(leader, {What::Campaign});
    for (NodeId turn = 0; turn < 60; ++turn)
      run(turn % kNodes + 1, {What::Deliver, What::Ready});
    // The stuck node misses entry 2, and forgets that entry 1 is committed. A heartbeat
    // in flight will restore that commit index, but the successor's probes will fail.
    run(leader, {What::Propose, What::Ready, What::Tick, What::Ready, What::Crash});
    run(stuck, {What::Lose, What::Crash, What::Restart});
    run(successor, {What::Deliver, What::Deliver, What::Ready, What::Campaign});
    cluster.checkLiveness();
    ASSERT_EQ(cluster.violation().substr(0, 3), "LI:")
        << "node " << stuck
        << " commits only an entry that was committed before the check";
  }
}

TEST(Liveness, EveryNodeGetsKMaxRecoveryTicks) {
  for (NodeId first = 1; first <= kNodes; ++first) {
    for (const int timeout : {98, 103}) {
      MiniCluster cluster(Bug::None);
      for (NodeId id = 1; id <= kNodes; ++id) {
        rawNode(cluster, id)->setRandomizedElectionTimeout(id == first ? timeout : 1000);
      }
      cluster.checkLiveness();
      ASSERT_EQ(cluster.violation().substr(0, 3), timeout < 100 ? "" : "LI:")
          << "node " << first << " starts the first election after " << timeout
          << " ticks, and kMaxRecoveryTicks is 100";
      if (timeout > 100) continue;
      cluster.checkLiveness();
      ASSERT_EQ(cluster.violation(), "")
          << "the idle leader " << first << " needs a proposal";
    }
  }
}

TEST(Liveness, AClusterWithAnOutdatedLeaderRecovers) {
  for (NodeId outdated = 1; outdated <= kNodes; ++outdated) {
    for (NodeId current = 1; current <= kNodes; ++current) {
      if (current == outdated) continue;
      for (NodeId down = 0; down <= kNodes; ++down) {
        MiniCluster cluster(Bug::None);
        for (const NodeId leader : {outdated, current}) {
          cluster.execute({What::Campaign, leader});
          for (NodeId turn = 0; turn < 45; ++turn) {
            const NodeId id = turn % kNodes + 1;
            const bool isPartitioned = leader == current && id == outdated;
            cluster.execute({isPartitioned ? What::Lose : What::Deliver, id});
            cluster.execute({What::Ready, id});
          }
        }
        cluster.execute({What::Crash, down});
        const Index before = cluster.committed();
        cluster.checkLiveness();
        const auto when = testing::Message()
                          << "leader " << outdated << " has missed the election of node "
                          << current
                          << (down == 0
                                  ? ""
                                  : ", and node " + std::to_string(down) + " is down");
        ASSERT_EQ(cluster.violation(), "")
            << when << ": false alarm; an accepted proposal may be lost";
        for (NodeId id = 1; id <= kNodes; ++id) {
          const auto& raw = rawNode(cluster, id);
          ASSERT_TRUE(raw && raw->status().hardState.commit > before)
              << when << ": node " << id << " has committed no new entry";
        }
      }
    }
  }
}

}  // namespace
