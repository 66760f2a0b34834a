
TEST(Stream, DeliversEveryMessageUnchanged) {
  Stream stream;
  const Message all[] = {
      append(1, 4, 1, {{.term = 1, .index = 5}, {.term = 1, .index = 6}}),
      append(1, 6, 1, {{.term = 1, .index = 7}}, 5),
      append(1, 7, 1, {{.term = 1, .index = 8}}, 6),
      append(2, 8, 1, {{.term = 2, .index = 9}}, 8),
  };
  for (const Message& m : all) EXPECT_EQ(stream.sent(m), m);
}

}  // namespace
