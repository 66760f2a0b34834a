// Pre-elections between nodes whose terms have diverged: the nodes must learn the highest
// term, so that one of them can win.
#include <gtest/gtest.h>

#include "raft/votes_test.hpp"

namespace raft {
namespace {

using test::asking;
using test::Cluster;

using enum StateType;

TEST(PreVote, LaggingNodeLearnsTheTermFromARejection) {
  Cluster cluster(3, asking());
  cluster.isolate(3);
  cluster.campaign(1);
  cluster.campaign(2);
  ASSERT_EQ(cluster[2].term(), 2u);
  cluster.heal();
  cluster.isolate(2);
  cluster.campaign(3);  // requests a pre-vote for term 1, which is in the past
  EXPECT_EQ(cluster[3].state(), StateFollower);
  EXPECT_EQ(cluster[3].term(), 2u);
  cluster.campaign(1);
  EXPECT_EQ(cluster[1].state(), StateLeader);
}

// Node 3 campaigned without PreVote, as all nodes did before an upgrade. Its term is
// ahead and its log is behind.
class Upgrade : public testing::Test {
 protected:
  Upgrade() : cluster(asking(), {{1, 1}, {1, 1}, {1}}) {
    cluster.machine(3).storage->setHardState({.term = 4, .vote = 3});
    cluster.crashAndRestart(3);
    cluster.isolate(3);
    cluster.campaign(1);
    cluster.heal();
  }

  Cluster cluster;
};

TEST_F(Upgrade, NodeWithAHigherTermReportsItToAPreCandidate) {
  cluster.isolate(1);
  cluster.campaign(3);
  EXPECT_EQ(cluster[3].state(), StatePreCandidate) << "2 has more entries";
  cluster.campaign(2);
  EXPECT_EQ(cluster[2].term(), 4u) << "node 3's rejection carries its higher term";
  cluster.campaign(2);
  EXPECT_EQ(cluster[2].state(), StateLeader);
}

TEST_F(Upgrade, NodeWithAHigherTermMakesTheLeaderStepDown) {
  cluster.campaign(3);
  ASSERT_EQ(cluster[1].state(), StateLeader);
  cluster.beat(1);
  EXPECT_EQ(cluster[1].state(), StateFollower);
  EXPECT_EQ(cluster[1].term(), 4u);
}

TEST(PreVote, FailedLeadersNewerLogDoesNotBlockAnElection) {
  // Node 3 won term 2 with the votes of 4 and 5. Only its log has that term's entry.
  Cluster cluster(asking(), {{1}, {1}, {2}, {}, {}});
  for (const NodeId voter : {4u, 5u}) {
    cluster.machine(voter).storage->setHardState({.term = 2, .vote = 3});
    cluster.crashAndRestart(voter);
  }
  cluster.campaign(1);
  EXPECT_EQ(cluster[1].state(), StateFollower);
  EXPECT_EQ(cluster[1].term(), 2u);
  cluster.campaign(1);
  EXPECT_EQ(cluster[1].state(), StateLeader);
  EXPECT_EQ(cluster[1].term(), 3u);
}

}  // namespace
}  // namespace raft
