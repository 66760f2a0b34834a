// Specify the commit action: which Commit lines does AckSpec accept?
#include <gtest/gtest.h>

#include <vector>

#include "sim/ack_spec.hpp"

namespace {

// Node 1 leads term 2 with the commit index 10. Node n has acknowledged matches[n - 1] in
// `ackTerm`. Returns whether the leader may then report the commit index `commit`.
// The last `learners` nodes are not voters.
bool mayCommit(raft::Index commit, const std::vector<raft::Index>& matches,
               raft::Term ackTerm = 2, unsigned learners = 0) {
  sim::AckSpec spec;
  std::vector<raft::NodeId> voters;
  for (const raft::Index match : matches) {
    const raft::NodeId node = voters.emplace_back(voters.size() + 1);
    spec.step({.event = "ReceiveAppendEntriesRequest",
               .node = node,
               .message = {.type = "MsgApp", .term = ackTerm, .index = match}});
    spec.step({.event = "ReceiveAppendEntriesResponse",
               .node = 1,
               .commit = 10,
               .message = {
                   .type = "MsgAppResp", .from = node, .term = ackTerm, .index = match}});
  }
  voters.resize(voters.size() - learners);
  return spec.step(
      {.event = "Commit", .node = 1, .term = 2, .commit = commit, .voters = voters});
}

// INV-TRACES-2
TEST(Commit, NeedsAMajority) {
  EXPECT_FALSE(mayCommit(12, {12, 11, 0})) << "one of three voters is not a majority";
  EXPECT_FALSE(mayCommit(12, {12, 12, 0, 0})) << "two of four voters is not a majority";
  EXPECT_TRUE(mayCommit(12, {12, 12, 12, 0})) << "three of four voters are a majority";
}

TEST(Commit, CountsLaterAcknowledgements) {
  EXPECT_TRUE(mayCommit(11, {12, 11, 0})) << "acknowledging index 12 covers index 11";
  EXPECT_TRUE(mayCommit(11, {12, 12, 0})) << "a leader may commit less than it could";
}

TEST(Commit, IgnoresEarlierTerms) {
  EXPECT_FALSE(mayCommit(12, {12, 12, 12}, 1))
      << "acknowledgements of term 1 must not count";
}

TEST(Commit, IgnoresLearners) {
  EXPECT_FALSE(mayCommit(12, {12, 0, 0, 12, 12}, 2, 2))
      << "only the nodes in line.voters count";
}

TEST(Commit, MayStayButNotDecrease) {
  EXPECT_TRUE(mayCommit(10, {0, 0, 0})) << "an unchanged commit index needs no majority";
  EXPECT_FALSE(mayCommit(9, {12, 12, 12})) << "the commit index must not decrease";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

// Node 2 leads term 5, and has 20 entries.
struct LeaderTrace {
  void acknowledge(raft::NodeId node, raft::Index index, raft::Term term = 5) {
    const sim::TracedMessage request{.type = "MsgApp", .term = term, .index = index};
    const sim::TracedMessage response{
        .type = "MsgAppResp", .from = node, .term = term, .index = index};
    spec.step({.event = "ReceiveAppendEntriesRequest", .node = node, .message = request});
    spec.step({.event = "ReceiveAppendEntriesResponse", .node = 2, .message = response});
  }
  bool commit(raft::Index index, const std::vector<raft::NodeId>& voters = {1, 2, 3}) {
    return spec.step({.event = "Commit",
                      .node = 2,
                      .term = 5,
                      .commit = index,
                      .lastIndex = 20,
                      .voters = voters});
  }

  sim::AckSpec spec;
};

TEST(Commit, NeedsAMajorityOfAnySetOfVoters) {
  const struct {
    std::vector<raft::NodeId> voters;
    std::vector<raft::Index> acks;  // of nodes 1, 2, ...; 0 if the node has not responded
    raft::Index highest;
  } cases[] = {
      {{}, {3, 3}, 0},
      {{2}, {}, 0},
      {{2}, {0, 3}, 3},
      {{1, 2}, {2, 4}, 2},
      {{1, 2}, {4, 2}, 2},
      {{1, 2, 3}, {0, 4}, 0},
      {{1, 2, 3}, {4}, 0},
      {{1, 2, 3}, {4, 0, 3}, 3},
      {{1, 2, 3}, {4, 4, 0, 1, 1}, 4},
      {{5, 3, 4}, {5, 5, 4, 1, 2}, 2},
      {{1, 2, 3, 4}, {1, 4, 2, 3}, 2},
      {{1, 2, 3, 4, 5}, {5, 5}, 0},
      {{1, 2, 3, 4, 5}, {1, 5, 2, 4, 3}, 3},
  };
  for (const auto& c : cases) {
    for (raft::Index index = 0; index <= 6; ++index) {
      LeaderTrace trace;
      for (raft::NodeId id = 1; id <= c.acks.size(); ++id) {
        if (c.acks[id - 1] > 0) trace.acknowledge(id, c.acks[id - 1]);
      }
      ASSERT_EQ(trace.commit(index, c.voters), index <= c.highest)
          << "leader 2 moves its commit index from 0 to " << index << "; the voters are "
          << testing::PrintToString(c.voters)
          << ", and nodes 1, 2, ... have acknowledged " << testing::PrintToString(c.acks);
    }
  }
}

TEST(Commit, DependsOnlyOnTheLeadersOwnTermAndCommitIndex) {
  LeaderTrace trace;
  for (const raft::NodeId id : {1U, 3U}) {
    trace.acknowledge(id, 9, 4);
    trace.acknowledge(id, 4);
    trace.acknowledge(id, 9, 6);
  }
  trace.spec.step({.event = "BecomeFollower", .node = 1, .term = 6, .commit = 9});
  ASSERT_FALSE(trace.commit(9))
      << "index 9 was acknowledged only in terms 4 and 6, not in term 5";
  ASSERT_TRUE(trace.commit(2)) << "neither another node's commit index nor a rejected "
                                  "line counts as the previous index";
  ASSERT_TRUE(trace.commit(4)) << "the same acknowledgements allow a second commit";
  ASSERT_FALSE(trace.commit(0)) << "the commit index must not decrease, even to 0";
  ASSERT_FALSE(trace.commit(3, {1}))
      << "the commit index must not decrease, even with one voter";
  EXPECT_TRUE(trace.commit(4, {})) << "an unchanged commit index needs no voters";
}

}  // namespace
