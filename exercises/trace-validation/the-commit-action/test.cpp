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
