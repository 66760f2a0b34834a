
// Returns the name of the newest key that is older than `own`, or "" if there is none.
[[maybe_unused]] std::string predecessorOf(Store& store, const pb::KeyValue& own) {
  // Your turn.
  static_cast<void>(store);
  static_cast<void>(own);
  return "";
}

// Puts the key "page" only if `own` still exists with its create revision.
[[maybe_unused]] bool printIfHolder(Store& store, const pb::KeyValue& own) {
  // Your turn.
  static_cast<void>(store);
  static_cast<void>(own);
  return false;
}

TEST(Lock, PassesToTheNextClientWhenALeaseExpires) {
  Store store;
  store.join(1);
  store.join(2);
  EXPECT_EQ(holder(store), "printer/1") << "client 1 joined first";
  store.expire(1);
  EXPECT_EQ(holder(store), "printer/2") << "the key of client 1 is deleted";
}

// Your turn: test the three guarantees.

}  // namespace
