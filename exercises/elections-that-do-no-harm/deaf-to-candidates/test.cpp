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

// Tests added in release 1.5.0.
namespace {

// Steps `history` on node 1, and then sends it vote requests after various numbers of
// ticks. With checkQuorum, the node must ignore them for `timeouts` election timeouts.
void checkLease(const std::vector<Message>& history, int timeouts, Config config = {},
                const std::vector<NodeId>& voters = {1, 2, 3},
                const std::vector<NodeId>& learners = {}) {
  const Message requests[] = {
      {.type = MessageType::MsgVote, .from = 2, .term = 2, .logTerm = 1, .index = 9},
      {.type = MessageType::MsgVote, .from = 3, .term = 9},
      {.type = MessageType::MsgPreVote, .from = 2, .term = 9, .logTerm = 8, .index = 9},
      {.type = MessageType::MsgPreVote, .from = 7, .term = 2},
  };
  config.id = 1;
  for (const bool checkQuorum : {true, false}) {
    for (const int timeout : {4, 15}) {
      config.checkQuorum = checkQuorum;
      config.electionTick = timeout;
      for (const int ticks : {0, 1, timeout - 1, timeout, timeout + 1}) {
        for (const Message& request : requests) {
          Machine node(config, test::diskOf(voters, learners));
          for (const Message& m : history) {
            step(node, m);
            node.write();
          }
          node.raft.setRandomizedElectionTimeout(2 * timeout - 1);
          for (int tick = 0; tick < ticks; ++tick) node.raft.tick();
          node.write();
          step(node, request);
          const bool mustIgnore = checkQuorum && ticks < timeouts * timeout;
          ASSERT_EQ(node.write().empty(), mustIgnore)
              << "the node must " << (mustIgnore ? "ignore" : "respond to") << " a "
              << name(request.type) << " from node " << request.from << " after " << ticks
              << " ticks, with electionTick " << timeout << " and checkQuorum "
              << (checkQuorum ? "on" : "off");
        }
      }
    }
  }
}

TEST(Lease, OfAFollowerLastsOneElectionTimeout) {
  checkLease({heartbeat(2, 1, 1)}, 1, {.preVote = true});
  checkLease({voteRequest(3, 1, 1, {.term = 1, .index = 1}), heartbeat(2, 1, 1)}, 1);
}

TEST(Lease, OfAFollowerWithoutAVoteLastsAsLong) {
  checkLease({heartbeat(2, 1, 1)}, 1, {}, {2, 3}, {1});
}

TEST(Lease, OfALeaderLastsWhileItLeads) {
  const Message response{.type = MessageType::MsgHeartbeatResp, .from = 2, .term = 1};
  checkLease({test::hup(1), test::voteAnswer(2, 1, 1, true), response}, 2);
  checkLease({test::hup(1)}, 2, {.preVote = true}, {1});
}

TEST(Lease, DoesNotApplyToAFollowerThatKnowsNoLeader) {
  checkLease({voteRequest(3, 1, 1)}, 0);
  checkLease({voteRequest(3, 1, 1, {.term = 1, .index = 1})}, 0);
}

TEST(Lease, DoesNotApplyToACandidateOrAPreCandidate) {
  checkLease({test::hup(1)}, 0);
  checkLease({heartbeat(2, 1, 1), test::hup(1)}, 0, {.preVote = true});
}

}  // namespace
