TEST(Voter, GrantsAPreVoteForAnEqualLog) {
  Machine voter = machineOf(1, {1, 2, 3}, {1, 1}, {.term = 1});
  EXPECT_FALSE(ask(voter, 2, {.term = 1, .index = 2}).reject);
}

// Your turn.

}  // namespace
