
// Returns the name of the newest key that is older than `own`, or "" if there is none.
std::string predecessorOf(Store& store, const pb::KeyValue& own) {
  const auto found = store.read({.key = "printer/",
                                 .rangeEnd = "printer0",
                                 .limit = 1,
                                 .sortOrder = pb::SortOrder::Descend,
                                 .sortTarget = pb::SortTarget::Create,
                                 .maxCreateRevision = own.createRevision - 1});
  return found.kvs.empty() ? "" : found.kvs.front().key;
}

// Puts the key "page" only if `own` still exists with its create revision.
bool printIfHolder(Store& store, const pb::KeyValue& own) {
  const pb::Compare isUnchanged{.target = pb::CompareTarget::Create,
                                .key = own.key,
                                .createRevision = own.createRevision};
  const pb::RequestOp print{pb::PutRequest{.key = "page"}};
  return store.commit({.compare = {isUnchanged}, .success = {print}, .failure = {}});
}

TEST(Lock, QueueIsInArrivalOrder) {
  Store store;
  const pb::KeyValue first = store.join(3);
  store.join(2);
  const pb::KeyValue last = store.join(1);
  EXPECT_EQ(holder(store), "printer/3") << "the names of the keys must not matter";
  EXPECT_EQ(predecessorOf(store, first), "") << "the holder has no predecessor";
  EXPECT_EQ(predecessorOf(store, last), "printer/2") << "client 2 joined just before 1";
}

TEST(Lock, HolderKeepsItsPositionWhenItRetries) {
  Store store;
  store.join(1);
  const pb::KeyValue waiter = store.join(2);
  store.join(1);
  EXPECT_EQ(holder(store), "printer/1") << "a retry must not release the lock";
  EXPECT_EQ(predecessorOf(store, waiter), "printer/1") << "client 2 must keep waiting";
}

TEST(Lock, FormerHolderCannotWrite) {
  Store store;
  const pb::KeyValue former = store.join(1);
  const pb::KeyValue next = store.join(2);
  EXPECT_TRUE(printIfHolder(store, former)) << "client 1 holds the lock";
  store.expire(1);
  EXPECT_FALSE(printIfHolder(store, former)) << "the lease of client 1 has expired";
  EXPECT_TRUE(printIfHolder(store, next)) << "client 2 holds the lock";
}

}  // namespace
