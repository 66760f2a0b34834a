// INV-SELECT-4: a single select proves nothing, but each case must win one of many.
TEST(Select, EitherMayWinATie) {
  int wins[2] = {0, 0};
  for (int i = 0; i < 100; ++i) {
    const auto left = Channel<int>::make(1);
    const auto right = Channel<int>::make(1);
    left.send(1);
    right.send(1);
    csp::select(recv(left, [&] { ++wins[0]; }), recv(right, [&] { ++wins[1]; }));
  }
  EXPECT_GT(wins[0], 0);
  EXPECT_GT(wins[1], 0);
}

// INV-SELECT-3
EXPLORE(Select, LeavesNoNoteBehind) {
  const auto left = Channel<int>::make(0);
  const auto right = Channel<int>::make(0);
  Thread sleeper("sleeper", [&] { csp::select(recv(left, [] {}), recv(right, [] {})); });
  csp::waitUntil(
      [&] { return right.waitingReceivers() == 1; });  // it sleeps, with two notes
  left.send(1);
  sleeper.join();
  EXPECT_EQ(right.waitingReceivers(), 0U);
}

// INV-SELECT-2
EXPLORE(Select, OtherwiseOnlyWhenNothingIsReady) {
  const auto ready = Channel<int>::make(1);
  ready.send(7);
  const auto take = [&] {
    return csp::select(recv(ready, [](int v) { return v; }), otherwise([] { return 0; }));
  };
  EXPECT_EQ(take(), 7);
  EXPECT_EQ(take(), 0);
}

// INV-SELECT-4
EXPLORE(Select, MayNameAChannelTwice) {
  const auto twice = Channel<int>::make(1);
  twice.send(7);
  // With an otherwise the select takes all locks at once.
  csp::select(recv(twice, [] {}), recv(twice, [] {}), otherwise([] {}));
  EXPECT_EQ(twice.size(), 0U);
}

}  // namespace
