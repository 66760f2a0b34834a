// INV-PREVOTE-1
TEST(Voter, KeepsItsTermAndItsVote) {
  Machine voter = machineOf(1, {1, 2, 3}, {1, 1}, {.term = 1});
  const HardState before = voter.raft.hardState();
  EXPECT_FALSE(ask(voter, 2, {.term = 1, .index = 2}).reject);
  EXPECT_EQ(voter.raft.hardState(), before);
}

// INV-PREVOTE-1
TEST(Voter, DoesNotResetItsElectionTimer) {
  Machine voter = machineOf(1, {1, 2, 3}, {1, 1}, {.term = 1});
  voter.raft.setRandomizedElectionTimeout(10);
  for (int tick = 0; tick < 9; ++tick) voter.raft.tick();
  EXPECT_FALSE(ask(voter, 2, {.term = 1, .index = 2}).reject);
  voter.raft.tick();
  EXPECT_NE(voter.raft.state(), StateType::StateFollower);
}

TEST(Voter, GrantsAPreVoteForTheNextTermAfterVoting) {
  Machine voter = machineOf(1, {1, 2, 3}, {1, 1}, {.term = 1, .vote = 3});
  EXPECT_FALSE(ask(voter, 2, {.term = 1, .index = 2}).reject);
}

TEST(Voter, RejectsAnOutdatedRequestWithItsOwnTerm) {
  Machine voter = machineOf(1, {1, 2, 3}, {1, 1}, {.term = 5});
  const Message answer = ask(voter, 3, {.term = 1, .index = 2});
  EXPECT_TRUE(answer.reject);
  EXPECT_EQ(answer.term, 5u);
}

}  // namespace
