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
  bool answers(MessageType type) {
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

class Careless : public Voter {
 protected:
  Careless() : Voter(/*checkQuorum=*/false) {}
};

// INV-PREVOTE-4
TEST_F(Voter, HearsNoCandidateWhileItHearsItsLeader) {
  EXPECT_FALSE(answers(MessageType::MsgPreVote))
      << "it has just heard from its leader, and answers a pre-candidate";
  EXPECT_FALSE(answers(MessageType::MsgVote))
      << "it has just heard from its leader, and answers a candidate";
  EXPECT_EQ(voter.raft.term(), 1u) << "it has entered the candidate's term";
}

// INV-PREVOTE-4
TEST_F(Voter, HoldsForTheWholeLeaseAndNoLonger) {
  tick(kElectionTick - 1);
  EXPECT_FALSE(answers(MessageType::MsgVote)) << "the lease has one more tick";
  tick(1);
  EXPECT_TRUE(answers(MessageType::MsgVote))
      << "electionTick ticks without the leader: the lease is over";
}

TEST_F(Voter, HasNobodyToHoldToWithoutALeader) {
  step(voter, {.type = MessageType::MsgForgetLeader});
  EXPECT_TRUE(answers(MessageType::MsgPreVote)) << "no leader, so it must respond";
}

TEST_F(Careless, HearsEverybody) {
  EXPECT_TRUE(answers(MessageType::MsgVote)) << "checkQuorum is off";
}

TEST(Leader, KeepsItsSeat) {
  Cluster cluster(3, {.electionTick = kElectionTick, .checkQuorum = true});
  cluster.campaign(1);
  cluster.campaign(3);
  EXPECT_EQ(cluster[1].state(), StateType::StateLeader)
      << "node 1 has just contacted every node, but it lost the leadership";
}

}  // namespace
