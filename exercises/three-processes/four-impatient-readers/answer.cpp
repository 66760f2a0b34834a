
TEST(Reads, ProceedWhenTheyAreConfirmedAndApplied) {
  server::Reads reads(1);
  const Client client(reads);
  reads.confirm({.index = 7, .requestCtx = *reads.ask()});
  reads.apply(7);
  EXPECT_TRUE(client.has);
}

// Your turn.

}  // namespace
