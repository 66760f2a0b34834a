// When followers learn of a commit, and how many messages the leader needs for that.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "raft/cluster_test.hpp"

namespace {

using base::Error;
using raft::NodeId;
using raft::test::Cluster;
using raft::test::committed;
using raftpb::Message;
using raftpb::MessageType;

TEST(Commit, IsToldToEverybodyAtOnce) {
  Cluster cluster(5);
  cluster.campaign(1);
  EXPECT_EQ(cluster.propose(1, "a"), Error());
  ASSERT_EQ(committed(cluster, 1), 2u);
  // Node 2 had acknowledged it before node 3 made it a majority.
  for (const NodeId id : {2, 3, 4, 5}) {
    EXPECT_EQ(committed(cluster, id), 2u)
        << "node " << id << " has not learned that the entry is committed";
  }
}

// Nodes 1 and 2 commit the entry while node 3, whose window is full with it, can be sent
// nothing. INV-COMMIT-4
TEST(Commit, IsToldToTheOneThatComesLate) {
  Cluster cluster(3, {.maxInflightMsgs = 1});
  cluster.campaign(1);
  std::vector<Message> late;
  cluster.drops = [&](const Message& m) {
    if (m.to == 3 && m.type == MessageType::MsgApp && late.empty()) late.push_back(m);
    return m.to == 3;
  };
  EXPECT_EQ(cluster.propose(1, "a"), Error());
  ASSERT_EQ(committed(cluster, 1), 2u);

  cluster.drops = nullptr;
  cluster.send(late);  // sent before it was committed, and slow
  EXPECT_EQ(cluster[3].raftLog().lastIndex(), 2u);
  EXPECT_EQ(committed(cluster, 3), 2u)
      << "node 3 has not learned that the entry is committed";
}

TEST(Commit, IsNotToldTwice) {
  Cluster cluster(3);
  cluster.campaign(1);
  EXPECT_EQ(cluster.propose(1, "a"), Error());
  std::size_t appends = 0;
  for (const Message& m : cluster.seen) appends += m.type == MessageType::MsgApp ? 1 : 0;
  // An empty entry and a proposal; each goes to two nodes, and so does the commit of
  // each.
  EXPECT_EQ(appends, 8u) << "eight MsgApps are enough for two commits";
}

}  // namespace

// Tests added in release 1.5.0.
#include <set>

#include "raft/replication_test.hpp"
#include "raft/votes_test.hpp"

namespace {

// Node 1 leads five nodes. All have committed entry 1, and have been sent entries 2 to 4.
struct Notification : testing::Test {
  Notification() {
    for (NodeId id = 2; id <= 5; ++id) leader.acked(1, id);
    for (int n = 0; n < 3; ++n) leader.propose();
  }

  // Steps an acknowledgement, and returns the recipients of the resulting messages.
  std::multiset<NodeId> afterAck(NodeId from, raft::Index index) {
    std::ignore = leader.raft.step(
        {.type = MessageType::MsgAppResp, .from = from, .term = 1, .index = index});
    std::multiset<NodeId> recipients;
    for (const Message& m : std::exchange(leader.raft.msgs(), {})) {
      recipients.insert(m.to);
      EXPECT_EQ(m.commit, leader.raft.raftLog().committed())
          << "the message to node " << m.to << " lacks the current commit index";
    }
    return recipients;
  }

  const std::multiset<NodeId> none, all = {2, 3, 4, 5};
  raft::test::LeadingNode leader;
};

TEST(Commit, ReachesEveryNodeOfAClusterOfAnySize) {
  for (NodeId size = 1; size <= 5; ++size) {
    Cluster cluster(static_cast<int>(size));
    cluster.campaign(size);
    std::ignore = cluster.propose(size, "a");
    for (NodeId id = 1; id <= size; ++id) {
      ASSERT_EQ(committed(cluster, id), 2u)
          << "node " << id << " of " << size << " has not committed the proposal";
    }
  }
}

TEST(Commit, ReachesALearner) {
  raft::test::Machine leader({.id = 1}, raft::test::diskOf({1, 2}, {3}));
  raft::test::become(leader, raft::StateType::StateLeader);
  std::vector<Message> sent;
  for (const NodeId from : {3U, 2U}) {
    raft::test::step(leader, {.type = MessageType::MsgAppResp,
                              .from = from,
                              .term = leader.raft.term(),
                              .index = 2});
    sent = leader.write();
  }
  EXPECT_EQ(sent.size(), 2u)
      << "notify all followers, including node 3, which has no vote";
}

TEST_F(Notification, GoesToAllFollowersOnlyIfTheCommitIndexAdvances) {
  ASSERT_EQ(afterAck(2, 4), none) << "node 2 was already sent commit index 1";
  ASSERT_EQ(afterAck(3, 2), all) << "entry 2 is committed: notify each follower once";
  ASSERT_EQ(afterAck(4, 2), none) << "node 4 was already sent commit index 2";
  leader.step({.type = MessageType::MsgUnreachable, .from = 5});
  EXPECT_EQ(afterAck(3, 4), all) << "notify all followers, even node 5, which is behind";
}

TEST_F(Notification, FollowsTheLeadersOwnAcknowledgement) {
  std::ignore =
      leader.raft.step({.type = MessageType::MsgProp, .entries = {raftpb::Entry()}});
  leader.raft.msgs().clear();
  afterAck(2, 5);
  afterAck(3, 5);
  EXPECT_EQ(afterAck(1, 5), all)
      << "the leader's own copy of entry 5 completes the majority";
}

TEST_F(Notification, GoesOnlyToTheLateFollower) {
  afterAck(2, 3);
  afterAck(3, 3);
  leader.beat();  // sends nodes 4 and 5 the commit index 1, which is their match
  ASSERT_EQ(afterAck(4, 2), std::multiset<NodeId>{4})
      << "node 4 was last sent commit index 1 and can use 3, so notify only node 4";
  ASSERT_EQ(afterAck(4, 3), none) << "node 4 was already sent commit index 3";
  EXPECT_EQ(afterAck(5, 4), std::multiset<NodeId>{5})
      << "node 5 was last sent commit index 1 and can use 3, so notify only node 5";
}

}  // namespace
