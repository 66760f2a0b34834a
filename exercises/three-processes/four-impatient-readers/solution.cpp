
TEST(Reads, WaitUntilTheReadIndexIsApplied) {
  server::Reads reads(1);
  const Client client(reads);
  reads.confirm({.index = 7, .requestCtx = *reads.ask()});
  reads.apply(6);
  EXPECT_FALSE(client.has);
  reads.apply(7);
  EXPECT_TRUE(client.has);
}

TEST(Reads, NeedARequestThatWasSentAfterTheyBegan) {
  server::Reads reads(1);
  const Client first(reads);
  const auto requestId = *reads.ask();
  const Client second(reads);
  reads.confirm({.index = 7, .requestCtx = requestId});
  reads.apply(9);
  EXPECT_TRUE(first.has);
  EXPECT_FALSE(second.has);
}

TEST(Reads, IgnoreALateResponseToAnEarlierRequest) {
  server::Reads reads(1);
  const Client first(reads);
  const auto slow = *reads.ask();
  reads.confirm({.index = 3, .requestCtx = *reads.askAgain()});
  const Client second(reads);
  ASSERT_TRUE(reads.ask());
  reads.confirm({.index = 3, .requestCtx = slow});
  reads.apply(9);
  EXPECT_TRUE(first.has);
  EXPECT_FALSE(second.has);
}

}  // namespace
