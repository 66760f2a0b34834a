TEST(Checker, AcceptsVotesInDifferentTerms) {
  sim::Judge judge(3);
  judge.sent(vote(3, 1, 2));
  judge.sent(vote(3, 2, 3));
  EXPECT_EQ(judge.complaint(), "");
}
// Your turn.
