
// Checks that split returns the two parts that were passed to merge.
void expectRoundTrip(const std::string& members, const std::string& state) {
  const std::string data = merge({.members = members, .state = state});
  EXPECT_EQ(split(data).members, members);
  EXPECT_EQ(split(data).state, state);
}

TEST(Snapshot, MayLackEitherHalf) {
  expectRoundTrip("one, two", "");
  expectRoundTrip("", "a database");
}

TEST(Snapshot, DatabaseMayBeginWithAnyBytes) {
  expectRoundTrip("", std::string(20, '\0'));
  expectRoundTrip("", std::string(20, '\xff'));
}

}  // namespace
