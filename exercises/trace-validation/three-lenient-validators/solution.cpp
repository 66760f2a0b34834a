TEST(Validator, RejectsASecondCopy) {
  EXPECT_EQ(firstRejectedLine({append(10, 2), ack(12), ack(12)}), 3U);
}

TEST(Validator, RejectsALowerIndex) {
  EXPECT_EQ(firstRejectedLine({append(10, 2), ack(11)}), 2U);
}

TEST(Validator, RequiresTheCommitIndexForAnOutdatedMessage) {
  EXPECT_EQ(firstRejectedLine({append(10, 1, 12), ack(12)}), 0U);
  EXPECT_EQ(firstRejectedLine({append(10, 1, 12), ack(11)}), 2U);
}
