
TEST(Stream, DeliversAMessage) {
  Stream stream;
  const Message first = append(1, 4, 1, {{.term = 1, .index = 5, .data = "tea"}});
  EXPECT_EQ(stream.sent(first), first);
}

// Your turn.

}  // namespace
