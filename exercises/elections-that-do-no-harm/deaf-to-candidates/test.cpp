// Deaf to candidates: when a voter handles a vote request, and when it ignores one.
#include <gtest/gtest.h>

#include "raft/votes_test.hpp"

namespace {

using namespace raft;
using raftpb::Message;
using raftpb::MessageType;
using test::Cluster;
using test::disk;
using test::heartbeat;
using test::Machine;
using test::step;
using test::voteRequest;

constexpr int kElectionTick = 10;

// Node 1, which has just received a message from node 2, its leader in term 1.
class Voter : public testing::Test {
 protected:
  explicit Voter(bool checkQuorum = true)
      : voter({.id = 1, .electionTick = kElectionTick, .checkQuorum = checkQuorum},
              disk({1, 2, 3})) {
    step(voter, heartbeat(2, 1, 1));
    voter.write();
    voter.raft.setRandomizedElectionTimeout(2 * kElectionTick - 1);
  }

  // Does node 1 respond to node 3, which has a newer log and campaigns in term 5?
  bool responds(MessageType type) {
    Message request = voteRequest(3, 1, 5, {.term = 4, .index = 42});
    request.type = type;
    step(voter, request);
    return !voter.write().empty();
  }
  void tick(int ticks) {
    for (int i = 0; i < ticks; ++i) voter.raft.tick();
  }

  Machine voter;
};

class VoterWithoutCheckQuorum : public Voter {
 protected:
  VoterWithoutCheckQuorum() : Voter(/*checkQuorum=*/false) {}
};

// INV-PREVOTE-4
TEST_F(Voter, IgnoresVoteRequestsDuringTheLeaderLease) {
  EXPECT_FALSE(responds(MessageType::MsgPreVote))
      << "a voter must ignore a pre-vote request during the leader lease";
  EXPECT_FALSE(responds(MessageType::MsgVote))
      << "a voter must ignore a vote request during the leader lease";
  EXPECT_EQ(voter.raft.term(), 1u) << "the voter must not adopt the candidate's term";
}

// INV-PREVOTE-4
TEST_F(Voter, RespondsAsSoonAsTheLeaseExpires) {
  tick(kElectionTick - 1);
  EXPECT_FALSE(responds(MessageType::MsgVote)) << "the lease lasts for one more tick";
  tick(1);
  EXPECT_TRUE(responds(MessageType::MsgVote))
      << "the lease expires after electionTick ticks without a message from the leader";
}

TEST_F(Voter, RespondsIfItKnowsNoLeader) {
  step(voter, {.type = MessageType::MsgForgetLeader});
  EXPECT_TRUE(responds(MessageType::MsgPreVote))
      << "a voter that knows no leader must respond";
}

TEST_F(VoterWithoutCheckQuorum, RespondsToEveryVoteRequest) {
  EXPECT_TRUE(responds(MessageType::MsgVote))
      << "checkQuorum is off, so the voter must respond";
}

TEST(Leader, IsNotDeposedDuringItsLease) {
  Cluster cluster(3, {.electionTick = kElectionTick, .checkQuorum = true});
  cluster.campaign(1);
  cluster.campaign(3);
  EXPECT_EQ(cluster[1].state(), StateType::StateLeader)
      << "node 1 has just contacted every node, but it lost the leadership";
}

}  // namespace
