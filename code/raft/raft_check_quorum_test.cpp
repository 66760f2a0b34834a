// Tests of CheckQuorum, the leader lease and MsgForgetLeader.
#include <gtest/gtest.h>

#include <vector>

#include "raft/votes_test.hpp"

namespace raft {
namespace {

using raftpb::Message;
using raftpb::MessageType;
using test::become;
using test::careful;
using test::Cluster;
using test::disk;
using test::diskOf;
using test::heartbeat;
using test::Machine;
using test::step;
using test::tick;
using test::voteRequest;

using enum StateType;

constexpr int kElectionTick = 10;

Machine leaderOf(std::shared_ptr<MemoryStorage> disk) {
  Machine p({.id = 1, .electionTick = kElectionTick, .checkQuorum = true},
            std::move(disk));
  become(p, StateLeader);
  return p;
}

Message heartbeatAnswer(NodeId from, Term term) {
  return {.type = MessageType::MsgHeartbeatResp, .to = 1, .from = from, .term = term};
}

// The leader's quorum check.

// INV-PREVOTE-3
TEST(CheckQuorum, LeaderStaysIfAMajorityResponds) {
  Machine p = leaderOf(disk({1, 2, 3, 4, 5}));
  for (int ticks = 0; ticks < 10 * kElectionTick; ++ticks) {
    step(p, heartbeatAnswer(2, p.raft.term()));
    step(p, heartbeatAnswer(5, p.raft.term()));
    p.raft.tick();
    p.write();
  }
  EXPECT_EQ(p.raft.state(), StateLeader);
}

// INV-PREVOTE-3
TEST(CheckQuorum, LeaderStepsDownIfOnlyAMinorityResponds) {
  Machine p = leaderOf(disk({1, 2, 3, 4, 5}));
  const HardState before = p.raft.hardState();
  for (int ticks = 0; ticks < kElectionTick; ++ticks) {
    EXPECT_EQ(p.raft.state(), StateLeader);
    step(p, heartbeatAnswer(2, p.raft.term()));
    p.raft.tick();
    p.write();
  }
  EXPECT_EQ(p.raft.state(), StateFollower);
  EXPECT_EQ(p.raft.lead(), kNone);
  EXPECT_EQ(p.raft.hardState(), before) << "stepping down keeps the term and the vote";
}

// INV-PREVOTE-3
TEST(CheckQuorum, ResponsesBeforeTheLastCheckDoNotCount) {
  Machine p = leaderOf(disk({1, 2, 3}));
  step(p, heartbeatAnswer(2, p.raft.term()));
  tick(p.raft, 2 * kElectionTick - 1);
  EXPECT_EQ(p.raft.state(), StateLeader);
  p.raft.tick();
  EXPECT_EQ(p.raft.state(), StateFollower)
      << "a leader must step down if no quorum has responded since its last check";
}

TEST(CheckQuorum, LearnerResponsesDoNotCount) {
  Machine p = leaderOf(diskOf({1, 2}, {3}));
  step(p, heartbeatAnswer(3, p.raft.term()));
  tick(p.raft, kElectionTick);
  EXPECT_EQ(p.raft.state(), StateFollower);
}

TEST(CheckQuorum, ALeaderAloneIsItsOwnMajority) {
  Machine p = leaderOf(disk({1}));
  tick(p.raft, 10 * kElectionTick);
  EXPECT_EQ(p.raft.state(), StateLeader);
}

TEST(CheckQuorum, LeaderNeverStepsDownIfDisabled) {
  Machine p({.id = 1}, disk({1, 2, 3}));
  become(p, StateLeader);
  tick(p.raft, 10 * kElectionTick);
  EXPECT_EQ(p.raft.state(), StateLeader);
}

// The lease, as voters enforce it.

// INV-PREVOTE-4
TEST(CheckQuorum, FollowerIgnoresCandidatesDuringTheLease) {
  for (const MessageType type : {MessageType::MsgVote, MessageType::MsgPreVote}) {
    Machine p({.id = 2, .electionTick = kElectionTick, .checkQuorum = true},
              disk({1, 2, 3}));
    step(p, heartbeat(1, 2, 1));
    p.write();
    p.raft.setRandomizedElectionTimeout(2 * kElectionTick - 1);
    Message request = voteRequest(3, 2, 7, {.term = 6, .index = 42});
    request.type = type;
    tick(p.raft, kElectionTick - 1);
    step(p, request);
    EXPECT_TRUE(p.write().empty()) << "the follower does not even send a rejection";
    EXPECT_EQ(p.raft.term(), 1u) << "the follower must not adopt the candidate's term";
    p.raft.tick();
    step(p, request);
    ASSERT_EQ(p.raft.msgsAfterAppend().size(), 1u) << "the lease is over";
    EXPECT_FALSE(p.raft.msgsAfterAppend()[0].reject);
  }
}

// INV-PREVOTE-4
TEST(CheckQuorum, ALeaderIgnoresCandidates) {
  Machine p = leaderOf(disk({1, 2, 3}));
  step(p, voteRequest(3, 1, 7, {.term = 6, .index = 42}));
  EXPECT_TRUE(p.write().empty());
  EXPECT_EQ(p.raft.state(), StateLeader);
}

// INV-PREVOTE-4
TEST(CheckQuorum, ALeaderIsReplacedWhenAMajorityHasWaitedLongEnough) {
  Cluster cluster(3, {.electionTick = kElectionTick, .checkQuorum = true});
  cluster.campaign(1);
  cluster[2].setRandomizedElectionTimeout(2 * kElectionTick - 1);
  cluster.campaign(3);
  EXPECT_EQ(cluster[3].state(), StateCandidate)
      << "nodes 1 and 2 ignore the vote request";
  EXPECT_EQ(cluster[1].state(), StateLeader);
  tick(cluster[2], kElectionTick);
  cluster.campaign(3);
  EXPECT_EQ(cluster[3].state(), StateLeader);
}

TEST(CheckQuorum, NodeOutsideItsOwnConfigStillVotesAndFollows) {
  // Node 2 is not in its own configuration. Its timer still runs, so no lease blocks it.
  Machine p({.id = 2, .electionTick = kElectionTick, .checkQuorum = true}, disk({1}));
  tick(p.raft, kElectionTick);
  EXPECT_FALSE(test::answerTo(p, voteRequest(1, 2, 1)).reject);
  step(p, heartbeat(1, 2, 1));
  EXPECT_EQ(p.raft.state(), StateFollower);
  EXPECT_EQ(p.raft.lead(), 1u);
}

// Without preVote, a partitioned node returns with a higher term. The others ignore its
// vote requests and it cannot follow their leader, so its response deposes the leader.
TEST(CheckQuorum, WithoutPreVoteARejoiningNodeDeposesTheLeader) {
  Cluster cluster(3, {.checkQuorum = true});
  cluster.campaign(1);
  cluster.isolate(3);
  cluster.campaign(3);
  cluster.campaign(3);
  EXPECT_EQ(cluster[3].term(), 3u);
  cluster.heal();
  cluster.campaign(3);
  EXPECT_EQ(cluster[1].state(), StateLeader) << "node 3's vote requests are ignored";
  cluster.beat(1);
  EXPECT_EQ(cluster[1].state(), StateFollower)
      << "node 3 must answer a stale heartbeat, so that its higher term deposes the "
         "leader";
  EXPECT_EQ(cluster[1].term(), 4u);
  cluster.campaign(3);
  EXPECT_EQ(cluster[3].state(), StateLeader);
}

// The leader's view of the lease outlasts the voters': a response counts until the check
// after next, but the voters wait for only one timeout.
TEST(CheckQuorum, ReplacedLeaderMayRemainForOneTimeout) {
  Cluster cluster(3, {.electionTick = kElectionTick, .checkQuorum = true});
  cluster.campaign(1);  // all timers start now, and all nodes have responded
  cluster.isolate(1);
  cluster[2].setRandomizedElectionTimeout(kElectionTick);
  cluster[3].setRandomizedElectionTimeout(2 * kElectionTick - 1);
  int both = 0;
  for (int ticks = 1; ticks <= 2 * kElectionTick; ++ticks) {
    for (const NodeId id : {1u, 2u, 3u}) cluster[id].tick();
    cluster.settle();
    if (cluster[1].state() == StateLeader && cluster[2].state() == StateLeader) ++both;
  }
  EXPECT_EQ(both, kElectionTick);
  EXPECT_EQ(cluster[1].state(), StateFollower);
}

// MsgForgetLeader.

void forget(Cluster& cluster, NodeId id) {
  step(cluster.machine(id), {.type = MessageType::MsgForgetLeader});
}

TEST(ForgetLeader, AMajorityThatForgetsElectsAtOnce) {
  Cluster cluster(3, careful());
  cluster.campaign(1);
  cluster.isolate(1);
  forget(cluster, 2);
  EXPECT_EQ(cluster[2].lead(), kNone);
  EXPECT_EQ(cluster[2].state(), StateFollower);
  cluster.campaign(3);
  EXPECT_EQ(cluster[3].state(), StateLeader) << "the election needs no timeout";
}

TEST(ForgetLeader, OneFollowerAloneCannotDeposeTheLeader) {
  Cluster cluster(3, careful());
  cluster.campaign(1);
  forget(cluster, 3);
  cluster.campaign(3);
  EXPECT_EQ(cluster[3].state(), StatePreCandidate);
  EXPECT_EQ(cluster[1].state(), StateLeader);
  cluster.beat(1);
  EXPECT_EQ(cluster[3].lead(), 1u) << "a heartbeat makes node 3 follow the leader again";
}

TEST(ForgetLeader, ALeaderDoesNotForgetItself) {
  Cluster cluster(3, careful());
  cluster.campaign(1);
  forget(cluster, 1);
  EXPECT_EQ(cluster[1].state(), StateLeader);
  EXPECT_EQ(cluster[1].lead(), 1u);
}

}  // namespace
}  // namespace raft
