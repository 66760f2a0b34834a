// Tests of PreVote: who grants a pre-vote, who wins, and whether the leader is disrupted.
//
// With only preVote, voters compare logs. They consider a live leader only with
// checkQuorum. etcd's server enables both.
#include <gtest/gtest.h>

#include <map>
#include <utility>
#include <vector>

#include "base/random.hpp"
#include "raft/votes_test.hpp"

namespace raft {
namespace {

using raftpb::Message;
using raftpb::MessageType;
using test::asking;
using test::become;
using test::careful;
using test::Cluster;
using test::disk;
using test::heartbeat;
using test::hup;
using test::logOf;
using test::Machine;
using test::step;
using test::tick;
using test::voteAnswer;
using test::voteRequest;
using test::votesOf;

using enum StateType;

Machine askingMachine(std::vector<Term> log = {}, HardState state = {}) {
  return Machine({.id = 1, .preVote = true}, disk({1, 2, 3}, logOf(log), state));
}

Message preVoteRequest(NodeId candidate, NodeId voter, Term term, EntryId last = {}) {
  Message m = voteRequest(candidate, voter, term, last);
  m.type = MessageType::MsgPreVote;
  return m;
}

Message preVoteAnswer(NodeId voter, NodeId candidate, Term term, bool granted) {
  Message m = voteAnswer(voter, candidate, term, granted);
  m.type = MessageType::MsgPreVoteResp;
  return m;
}

// Steps a request, completes the node's writes, and returns its responses.
std::vector<Message> answersTo(Machine& machine, Message request) {
  step(machine, std::move(request));
  return machine.write();
}

// Requesting pre-votes.

// INV-PREVOTE-1
TEST(PreVote, RequestChangesNeitherTermNorVote) {
  Machine p = askingMachine({1, 4}, {.term = 4, .vote = 2});
  const HardState before = p.raft.hardState();
  step(p, hup(1));
  EXPECT_EQ(p.raft.state(), StatePreCandidate);
  EXPECT_EQ(p.write(),
            (std::vector<Message>{preVoteRequest(1, 2, 5, {.term = 4, .index = 2}),
                                  preVoteRequest(1, 3, 5, {.term = 4, .index = 2})}))
      << "a pre-candidate in term 4 must request pre-votes for term 5";
  EXPECT_EQ(p.raft.hardState(), before)
      << "a pre-election must change neither the term nor the vote";
}

// INV-PREVOTE-1
TEST(PreVote, RepeatedRequestsDoNotIncreaseTheTerm) {
  Cluster cluster(3, asking());
  cluster.isolate(3);
  for (int ticks = 0; ticks < 1000; ++ticks) {
    cluster[3].tick();
    cluster.settle();
  }
  EXPECT_EQ(cluster[3].state(), StatePreCandidate);
  EXPECT_EQ(cluster[3].term(), 0u);
}

TEST(PreVote, LeaderDoesNotStartAPreElection) {
  Cluster cluster(3, asking());
  cluster.campaign(1);
  cluster.campaign(1);
  EXPECT_EQ(cluster[1].state(), StateLeader);
  EXPECT_EQ(cluster[1].term(), 1u);
}

// Responding to pre-vote requests.

// INV-PREVOTE-1
TEST(PreVote, AnsweringChangesNothingInAnyRole) {
  for (const StateType state :
       {StateFollower, StatePreCandidate, StateCandidate, StateLeader}) {
    Machine p({.id = 1, .preVote = state == StatePreCandidate}, disk({1, 2, 3}));
    become(p, state);
    ASSERT_EQ(p.raft.state(), state);
    const SoftState soft = p.raft.softState();
    const HardState hard = p.raft.hardState();
    const Term next = p.raft.term() + 1;
    EXPECT_EQ(answersTo(p, preVoteRequest(2, 1, next, {.term = next, .index = 42})),
              (std::vector<Message>{preVoteAnswer(1, 2, next, true)}));
    EXPECT_EQ(p.raft.softState(), soft);
    EXPECT_EQ(p.raft.hardState(), hard);
  }
}

// INV-PREVOTE-1
TEST(PreVote, GrantingDoesNotResetTheElectionTimer) {
  Machine p = askingMachine();
  p.raft.setRandomizedElectionTimeout(10);
  tick(p.raft, 9);
  answersTo(p, preVoteRequest(2, 1, 1));
  p.raft.tick();
  EXPECT_EQ(p.raft.state(), StatePreCandidate)
      << "granting a pre-vote must not delay the node's own campaign";
}

// The voter has voted in term 2, and its log ends with 2/3. A grant carries the requested
// term, and a rejection carries the voter's term.
TEST(PreVote, ForTheNextTermOnlyTheLogCounts) {
  struct Case {
    EntryId last;
    bool granted;
  };
  const std::vector<Case> cases = {
      {{.term = 2, .index = 3}, true},  {{.term = 2, .index = 4}, true},
      {{.term = 3, .index = 1}, true},  {{.term = 2, .index = 2}, false},
      {{.term = 1, .index = 9}, false}, {{}, false}};
  for (const Case& c : cases) {
    Machine p = askingMachine({1, 2, 2}, {.term = 2, .vote = 3});
    EXPECT_EQ(answersTo(p, preVoteRequest(2, 1, 3, c.last)),
              (std::vector<Message>{preVoteAnswer(1, 2, c.granted ? 3 : 2, c.granted)}))
        << c.last.term << "/" << c.last.index;
  }
}

// A node that is one term behind requests a pre-vote for the voter's current term.
TEST(PreVote, ForTheVotersOwnTermItsVoteCountsToo) {
  Machine p = askingMachine({}, {.term = 2, .vote = 3});
  EXPECT_EQ(answersTo(p, preVoteRequest(2, 1, 2)),
            (std::vector<Message>{preVoteAnswer(1, 2, 2, false)}));
  EXPECT_EQ(answersTo(p, preVoteRequest(3, 1, 2)),
            (std::vector<Message>{preVoteAnswer(1, 3, 2, true)}));
}

// Winning a pre-election.

TEST(PreVote, TermIncreasesOnlyWithAMajorityOfPreVotes) {
  struct Case {
    int size;
    std::vector<NodeId> down;
    StateType state;
  };
  const std::vector<Case> cases = {
      {1, {}, StateLeader},           {2, {2}, StatePreCandidate},
      {3, {}, StateLeader},           {3, {2}, StateLeader},
      {3, {2, 3}, StatePreCandidate}, {4, {2, 3}, StatePreCandidate},
      {5, {2, 3}, StateLeader},       {5, {2, 3, 4}, StatePreCandidate}};
  for (const Case& c : cases) {
    Cluster cluster(c.size, asking());
    for (const NodeId id : c.down) cluster.isolate(id);
    cluster.campaign(1);
    EXPECT_EQ(cluster[1].state(), c.state)
        << c.size << " nodes, isolated: " << c.down.size();
    EXPECT_EQ(cluster[1].term(), c.state == StateLeader ? 1u : 0u);
  }
}

TEST(PreVote, SingleNodeLeadsAfterItsOwnResponsesAreWritten) {
  Machine p({.id = 1, .preVote = true}, disk({1}));
  step(p, hup(1));
  EXPECT_EQ(p.raft.state(), StatePreCandidate);
  p.write();
  EXPECT_EQ(p.raft.state(), StateLeader);
}

TEST(PreVote, EveryNodeCanBeLeaderInItsTurn) {
  Cluster cluster(3, asking());
  for (const NodeId candidate : {1u, 2u, 3u, 1u}) {
    cluster.campaign(candidate);
    for (const NodeId id : {1u, 2u, 3u}) EXPECT_EQ(cluster[id].lead(), candidate);
  }
  EXPECT_EQ(cluster[1].term(), 4u);
}

TEST(PreVote, OwnLatePreVoteDoesNotCountAsAVote) {
  // The node's own pre-vote is still waiting for the disk when the others grant theirs.
  Machine p = askingMachine();
  step(p, hup(1));
  const std::vector<Message> late = std::exchange(p.raft.msgsAfterAppend(), {});
  ASSERT_EQ(late.size(), 1u);
  step(p, preVoteAnswer(2, 1, 1, true));
  step(p, preVoteAnswer(3, 1, 1, true));
  ASSERT_EQ(p.raft.state(), StateCandidate);
  step(p, late[0]);
  EXPECT_TRUE(votesOf(p.raft).empty());
  p.write();
  EXPECT_EQ(votesOf(p.raft), (std::map<NodeId, bool>{{1, true}}));
}

TEST(PreVote, LateVoteDoesNotCountAsAPreVote) {
  Machine p = askingMachine();
  step(p, hup(1));
  step(p, preVoteAnswer(2, 1, 1, true));
  step(p, preVoteAnswer(3, 1, 1, true));
  ASSERT_EQ(p.raft.state(), StateCandidate);
  step(p, hup(1));  // the election times out, so a new pre-election starts
  ASSERT_EQ(p.raft.state(), StatePreCandidate);
  step(p, voteAnswer(2, 1, 1, true));
  step(p, voteAnswer(3, 1, 1, true));
  EXPECT_EQ(p.raft.state(), StatePreCandidate);
  EXPECT_TRUE(votesOf(p.raft).empty());
}

TEST(PreVote, OwnPreVoteIsIgnoredAfterALeaderAppears) {
  Machine p = askingMachine();
  step(p, hup(1));
  step(p, heartbeat(2, 1, 1));
  p.write();
  EXPECT_EQ(p.raft.state(), StateFollower);
  EXPECT_EQ(p.raft.lead(), 2u);
}

TEST(PreVote, TwoPreElectionWinnersCanSplitTheVote) {
  Cluster cluster(3, asking());
  cluster.campaign(1);
  cluster.isolate(1);
  cluster.send({{.type = MessageType::MsgHup, .to = 2, .from = 2},
                {.type = MessageType::MsgHup, .to = 3, .from = 3}});
  for (const NodeId id : {2u, 3u}) {
    EXPECT_EQ(cluster[id].state(), StateCandidate);
    EXPECT_EQ(cluster[id].term(), 2u);
  }
  cluster.campaign(2);
  EXPECT_EQ(cluster[2].state(), StateLeader);
  EXPECT_EQ(cluster[3].lead(), 2u);
}

// Losing a pre-election.

TEST(PreVote, LosingPreCandidateKeepsItsTerm) {
  Cluster cluster(asking(), {{1, 1}, {1, 1}, {1}});
  cluster.campaign(3);
  for (const NodeId id : {1u, 2u, 3u}) {
    EXPECT_EQ(cluster[id].state(), StateFollower);
    EXPECT_EQ(cluster[id].term(), 1u);
  }
}

TEST(PreVote, DuelingPreCandidateDoesNotDisruptTheLeader) {
  // Nodes 1 and 3 cannot reach each other. Node 2 receives node 1's request first.
  Cluster cluster(3, asking());
  cluster.cut(1, 3);
  cluster.campaign(1);
  cluster.campaign(3);
  EXPECT_EQ(cluster[1].state(), StateLeader);
  EXPECT_EQ(cluster[3].state(), StateFollower);
  cluster.heal();
  cluster.campaign(3);
  EXPECT_EQ(cluster[1].state(), StateLeader) << "3 lacks the leader's first entry";
  EXPECT_EQ(cluster[3].term(), 1u);
}

// Rejoining after a partition.

// INV-PREVOTE-2
TEST(PreVote, RejoiningNodeDoesNotDeposeTheLeader) {
  for (const bool wroteMeanwhile : {false, true}) {
    Cluster cluster(3, careful());
    cluster.campaign(1);
    cluster.isolate(3);
    if (wroteMeanwhile) {
      EXPECT_FALSE(cluster.propose(1, "blue"));
    }
    tick(cluster[3], 100);
    cluster.settle();
    cluster.heal();
    tick(cluster[3], 20);  // this time its pre-vote requests are delivered
    cluster.settle();
    EXPECT_EQ(cluster[3].state(), StatePreCandidate);
    cluster.beat(1);
    EXPECT_EQ(cluster[1].state(), StateLeader);
    EXPECT_EQ(cluster[1].term(), 1u);
    EXPECT_EQ(cluster[3].lead(), 1u);
  }
}

// Nodes 1, 2 and 3 stay connected. Nodes 4 and 5 are isolated at random times.
// INV-PREVOTE-2
TEST(PreVote, FlappingMinorityNeverDeposesTheLeader) {
  int asked = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    Config config = careful();
    config.heartbeatTick = 3;
    config.seed = seed;
    base::Random random(seed);
    Cluster cluster(5, config);
    cluster.campaign(1);
    bool cut = false;
    cluster.drops = [&](const Message& m) { return cut && (m.from > 3 || m.to > 3); };
    for (int ticks = 0; ticks < 500; ++ticks) {
      if (random.below(15) == 0) cut = !cut;
      for (const NodeId id : {1u, 2u, 3u, 4u, 5u}) cluster[id].tick();
      cluster.settle();
      asked += cluster[4].state() == StatePreCandidate;
      ASSERT_EQ(cluster[1].state(), StateLeader) << "seed " << seed << ", tick " << ticks;
      ASSERT_EQ(cluster[1].term(), 1u);
    }
  }
  EXPECT_GT(asked, 100) << "the run needs enough pre-vote requests to be meaningful";
}

// Without checkQuorum, voters grant pre-votes even if they have a live leader.
TEST(PreVote, WithoutCheckQuorumOnlyAStaleLogIsRejected) {
  for (const bool wroteMeanwhile : {false, true}) {
    Cluster cluster(3, asking());
    cluster.campaign(1);
    cluster.isolate(3);
    if (wroteMeanwhile) {
      EXPECT_FALSE(cluster.propose(1, "blue"));
    }
    cluster.heal();
    cluster.campaign(3);
    EXPECT_EQ(cluster[1].state(), wroteMeanwhile ? StateLeader : StateFollower);
    EXPECT_EQ(cluster[3].state(), wroteMeanwhile ? StateFollower : StateLeader);
  }
}

TEST(PreVote, PreCandidateNoLongerHonoursTheLease) {
  Cluster cluster(3, careful());
  cluster.campaign(1);
  cluster.isolate(1);
  cluster.campaign(3);
  EXPECT_EQ(cluster[3].state(), StatePreCandidate)
      << "node 2 still honours the lease of node 1";
  cluster.campaign(2);
  EXPECT_EQ(cluster[2].state(), StateLeader)
      << "node 3 grants its vote because it no longer has a leader";
}

}  // namespace
}  // namespace raft
