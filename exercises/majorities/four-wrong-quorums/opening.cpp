// Four wrong quorums: each faulty version must fail at least one test.
#include <gtest/gtest.h>

#include "raft/quorum/answers_test.hpp"
#include "raft/quorum/joint.hpp"

namespace {

using raft::Index;
using raft::NodeId;
using raft::quorum::JointConfig;
using raft::quorum::kEverything;
using raft::quorum::MajorityConfig;
using raft::quorum::VoteResult;
using raft::quorum::test::Acks;
using raft::quorum::test::in;
using raft::quorum::test::Votes;
using enum raft::quorum::VoteResult;

// in(Acks{{1, 5}, {2, 3}}) means that voters 1 and 2 have acknowledged the indexes 5 and
// 3, and that the other voters have acknowledged nothing.
TEST(Quorum, ThreeVotersCommitWhatTwoOfThemHold) {
  const MajorityConfig voters = {1, 2, 3};
  EXPECT_EQ(voters.committedIndex(in(Acks{{1, 5}, {2, 3}, {3, 1}})), 3U);
}

TEST(Quorum, ThreeVotersElectWithTwoVotes) {
  const JointConfig voters = {{1, 2, 3}, {}};
  EXPECT_EQ(voters.voteResult(in(Votes{{1, true}, {2, true}})), VoteWon);
}
