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

#include "base/random.hpp"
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

  const std::multiset<NodeId> all = {2, 3, 4, 5};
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

TEST_F(Notification, FollowsTheLeadersOwnAcknowledgement) {
  std::ignore =
      leader.raft.step({.type = MessageType::MsgProp, .entries = {raftpb::Entry()}});
  leader.raft.msgs().clear();
  afterAck(2, 5);
  afterAck(3, 5);
  EXPECT_EQ(afterAck(1, 5), all)
      << "the leader's own copy of entry 5 completes the majority";
}

// Steps an acknowledgement of new entries, and checks what each node is sent.
void checkAck(raft::test::LeadingNode& leader, NodeId from, raft::Index index) {
  auto before = leader.raft.tracker().progress;
  before.at(from).maybeUpdate(index);
  const raft::Index oldCommit = leader.raft.raftLog().committed();
  const auto sent = leader.acked(index, from);
  const raft::Index commit = leader.raft.raftLog().committed();
  std::multiset<raft::Index> matches;
  for (const auto& [id, pr] : before) matches.insert(pr.match());
  const raft::Index median = *std::next(matches.begin(), 2);
  ASSERT_EQ(commit, median > 1 ? median : 0)
      << "commit the last entry of the leader's term that a majority has";
  for (NodeId id = 2; id <= 5; ++id) {
    const auto messages = raft::test::pick(sent, MessageType::MsgApp, id);
    const auto& pr = before.at(id);
    const bool isDue =
        commit > oldCommit ? !pr.isPaused() : id == from && pr.canBumpCommit(commit);
    if (isDue) {
      ASSERT_TRUE(messages.size() == 1 && messages[0].commit == commit)
          << "node " << id << " needs one message with commit index " << commit;
      ASSERT_FALSE(leader.of(id).canBumpCommit(commit))
          << "the Progress of node " << id << " must record the message";
    } else if (id == from) {
      ASSERT_TRUE(messages.empty() || !messages[0].entries.empty())
          << "commit index " << commit << " is of no use to node " << id;
    } else {
      ASSERT_TRUE(messages.empty() && leader.of(id) == pr)
          << "node " << id << " must be sent nothing, and keep its Progress";
    }
  }
}

TEST(Commit, IsSentExactlyWhereItIsNeededInRandomRuns) {
  for (unsigned seed = 0; seed < 60; ++seed) {
    base::Random random(seed);
    raft::Config config;
    config.maxInflightMsgs = seed % 2 == 0 ? 2 : 9;
    raft::test::LeadingNode leader({1}, config);
    std::string events =
        base::text("node 1 leads five nodes from entry 2 on, with maxInflightMsgs ",
                   config.maxInflightMsgs);
    for (int n = 0; n < 30; ++n) {
      const NodeId id = 2 + random.below(4);
      const auto& pr = leader.of(id);
      const raft::Index index = pr.match() + 1 + random.below(3);
      const unsigned event = random.below(10);
      if (event == 0) {
        events += "; heartbeat";
        leader.beat();
      } else if (event == 1) {
        events += base::text("; ", id, " is unreachable");
        leader.step({.type = MessageType::MsgUnreachable, .from = id});
      } else if (index > leader.last()) {
        events += "; proposal";
        leader.propose();
      } else {
        events += base::text("; ", id, " acknowledges ", index);
        checkAck(leader, id, index);
        ASSERT_FALSE(HasFailure()) << events;
      }
    }
  }
}

}  // namespace
