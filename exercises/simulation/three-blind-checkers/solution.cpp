TEST(Checker, ReportsARestartWithTheTermButWithoutTheVote) {
  sim::Judge judge(3);
  judge.sent(vote(3, 1, 2));
  raft::MemoryStorage disk;
  disk.setHardState({.term = 2});
  judge.restarted({.id = 3, .disk = &disk});
  EXPECT_EQ(judge.complaint().substr(0, 2), "VO");
}

TEST(Checker, ReportsASecondVoteInAnEarlierTerm) {
  sim::Judge judge(3);
  judge.sent(vote(3, 1, 2));
  judge.sent(vote(3, 1, 3));
  judge.sent(vote(3, 2, 2));
  EXPECT_EQ(judge.complaint().substr(0, 2), "VO");
}

TEST(Checker, ReportsEmptyEntriesOfDifferentTermsAtOneIndex) {
  sim::Judge judge(3);
  judge.applied({.id = 1}, {.term = 1, .index = 5});
  judge.applied({.id = 2}, {.term = 2, .index = 5});
  EXPECT_EQ(judge.complaint().substr(0, 2), "SM");
}
