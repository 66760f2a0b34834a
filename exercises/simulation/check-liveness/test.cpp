// Check that the cluster recovers: tests of MiniCluster::checkLiveness.
#include <gtest/gtest.h>

#include "sim/mini_run.hpp"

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
    ASSERT_EQ(execute(Bug::None, generate(seed)).violation, "")
        << "false alarm for seed " << seed << "; some nodes may still be down";
  }
}

}  // namespace
}  // namespace sim::mini
