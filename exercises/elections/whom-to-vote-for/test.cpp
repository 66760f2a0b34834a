// Whom to vote for: one voter, asked by candidates; and then a cluster.
#include <gtest/gtest.h>

#include "raft/votes_test.hpp"

namespace {

using namespace raft;
using test::answerTo;
using test::Cluster;
using test::heartbeat;
using test::Machine;
using test::machineOf;
using test::step;
using test::voteRequest;

// INV-ELECTION-2
TEST(Voter, GivesItsVoteToTheFirstWhoAsks) {
  Machine p = machineOf(1, {1, 2, 3});
  EXPECT_FALSE(answerTo(p, voteRequest(2, 1, 1)).reject)
      << "it has not voted and knows no leader: it should grant the vote";
  EXPECT_EQ(p.raft.hardState().vote, 2u)
      << "what is not in the hard state is not written";
}

// INV-ELECTION-2
TEST(Voter, GivesTheTermsVoteToNobodyElse) {
  Machine p = machineOf(1, {1, 2, 3});
  EXPECT_FALSE(answerTo(p, voteRequest(2, 1, 1)).reject);
  EXPECT_TRUE(answerTo(p, voteRequest(3, 1, 1)).reject)
      << "2 has this term's vote, and 3 got it too";
  EXPECT_EQ(p.raft.vote(), 2u);
  EXPECT_FALSE(answerTo(p, voteRequest(3, 1, 2)).reject)
      << "the next term has its own vote";
}

TEST(Voter, AnswersTheSameCandidateTheSame) {
  Machine p = machineOf(1, {1, 2, 3});
  EXPECT_FALSE(answerTo(p, voteRequest(2, 1, 1)).reject);
  EXPECT_FALSE(answerTo(p, voteRequest(2, 1, 1)).reject)
      << "2 has the vote already: the network has duplicated its request";
  step(p, heartbeat(2, 1, 1));
  p.write();
  EXPECT_FALSE(answerTo(p, voteRequest(2, 1, 1)).reject)
      << "a repeated request gets the vote again, even if the voter knows the leader";
}

TEST(Voter, GivesNoVoteInATermWhoseLeaderItKnows) {
  Machine p = machineOf(1, {1, 2, 3});
  step(p, heartbeat(3, 1, 1));
  p.write();
  EXPECT_TRUE(answerTo(p, voteRequest(2, 1, 1)).reject)
      << "3 leads this term: the election is over";
}

// INV-ELECTION-3
TEST(Voter, RefusesACandidateWhoseLogIsBehind) {
  const struct {
    EntryId last;
    bool refused;
    const char* why;
  } cases[] = {
      {{.term = 2, .index = 3}, false, "the same log"},
      {{.term = 2, .index = 4}, false, "a longer log of the same term"},
      {{.term = 3, .index = 1}, false, "a later term at the end, however short"},
      {{.term = 2, .index = 2}, true, "an entry is missing"},
      {{.term = 1, .index = 9}, true, "an earlier term at the end, however long"},
      {{}, true, "an empty log"},
  };
  for (const auto& c : cases) {
    Machine p = machineOf(1, {1, 2, 3}, {1, 2, 2}, {.term = 3});
    EXPECT_EQ(answerTo(p, voteRequest(2, 1, 4, c.last)).reject, c.refused) << c.why;
    EXPECT_EQ(p.raft.vote(), c.refused ? kNone : NodeId{2}) << c.why;
  }
}

TEST(Voter, SaysTheVoteOnlyWhenItIsWritten) {
  Machine p = machineOf(1, {1, 2, 3});
  step(p, voteRequest(2, 1, 1));
  EXPECT_TRUE(p.raft.msgs().empty()) << "the response must wait for fsync";
  ASSERT_EQ(p.raft.msgsAfterAppend().size(), 1u) << "expected one response";
  EXPECT_EQ(p.raft.msgsAfterAppend()[0].term, 1u);
}

TEST(Voter, GivesTimeToTheCandidateThatGotTheVote) {
  for (const bool good : {true, false}) {
    Machine p = machineOf(1, {1, 2, 3}, {1}, {.term = 1});
    p.raft.setRandomizedElectionTimeout(10);
    for (int tick = 0; tick < 9; ++tick) p.raft.tick();
    answerTo(p, voteRequest(2, 1, 1, good ? EntryId{.term = 1, .index = 1} : EntryId()));
    p.raft.tick();
    EXPECT_EQ(p.raft.state() == StateType::StateCandidate, !good)
        << (good ? "it has just voted: now 2 needs time to win"
                 : "it rejected 2, so it must not reset its timer");
  }
}

// INV-ELECTION-1
TEST(Cluster, OfThreeElectsOneLeader) {
  Cluster cluster(3);
  cluster.campaign(2);
  EXPECT_EQ(cluster[2].state(), StateType::StateLeader) << "2 got no majority";
  EXPECT_EQ(cluster[1].lead(), 2u);
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

TEST(Voter, ChangesOnlyItsVoteAndItsTimerAndOnlyIfItGrants) {
  const struct {
    NodeId vote, lead, candidate;
    bool isBehind, grants;
    const char* why;
  } cases[] = {
      {kNone, kNone, 2, false, true, "the first request"},
      {kNone, kNone, 9, false, true,
       "the first request, from a node that has just joined"},
      {kNone, kNone, 2, true, false, "a candidate whose log is behind"},
      {2, kNone, 2, false, true, "a repeated request"},
      {2, 2, 2, false, true, "a repeated request from the winner"},
      {2, 3, 2, false, true, "a repeated request from the loser"},
      {3, kNone, 2, false, false, "a second candidate"},
      {3, kNone, 2, true, false, "a second candidate whose log is behind"},
      {1, kNone, 2, false, false, "a request after the voter has voted for itself"},
      {3, 2, 2, false, false, "a request from the leader, after a vote for another node"},
      {kNone, 3, 2, false, false, "the first request, when the leader is known"},
      {kNone, 2, 2, false, false, "the first request, from the known leader"},
  };
  for (const auto& c : cases) {
    Machine p = machineOf(1, {1, 2, 3}, {1}, {.term = 3, .vote = c.vote});
    if (c.lead != kNone) step(p, heartbeat(c.lead, 1, 3));
    p.write();
    for (int tick = 0; tick < 4; ++tick) p.raft.tick();

    step(p, voteRequest(c.candidate, 1, 3,
                        c.isBehind ? EntryId() : EntryId{.term = 2, .index = 5}));
    const auto sent = p.write();
    ASSERT_TRUE(sent.size() == 1 && sent[0].type == raftpb::MessageType::MsgVoteResp &&
                sent[0].to == c.candidate)
        << c.why << " needs exactly one MsgVoteResp";
    ASSERT_EQ(!sent[0].reject, c.grants) << "wrong response to " << c.why;
    ASSERT_EQ(p.raft.vote(), c.grants ? c.candidate : c.vote)
        << "wrong vote_ after " << c.why;
    ASSERT_EQ(p.raft.lead(), c.lead) << c.why << " must not change the known leader";
    ASSERT_EQ(p.raft.term(), 3u) << c.why << " must not change the term";

    p.raft.setRandomizedElectionTimeout(10);
    int ticks = 0;
    for (; ticks < 20 && p.raft.term() == 3; ++ticks) p.raft.tick();
    ASSERT_EQ(ticks, c.grants ? 10 : 6)
        << c.why << (c.grants ? " must" : " must not") << " restart the election timer";
  }
}

TEST(Voter, RejectsARivalWhileItIsACandidateOrTheLeader) {
  for (const auto role : {StateType::StateCandidate, StateType::StateLeader}) {
    Machine p = machineOf(1, {1, 2, 3});
    test::become(p, role);
    ASSERT_TRUE(answerTo(p, voteRequest(2, 1, 1, {.term = 1, .index = 5})).reject)
        << "node 1 has voted for itself, so it must send a rejection";
    ASSERT_EQ(p.raft.state(), role) << "a rejection must not change the role";
    ASSERT_EQ(p.raft.vote(), 1u) << "a rejection must not change the vote";
    answerTo(p, voteRequest(2, 1, 2, {.term = 1, .index = 5}));
    ASSERT_EQ(p.raft.vote(), 2u) << "the next term has its own vote";
  }
}

}  // namespace
