// Tests changes that share a revision, and reads with a limit.
#include <gtest/gtest.h>

#include "mvcc/store.hpp"

namespace mvcc {
namespace {

// INV-APPLY-2
TEST(Together, ChangesHaveOneRevisionAndSeeEachOther) {
  Store store;
  store.put("old", "1");
  store.together([&] {
    EXPECT_EQ(store.put("a", "1"), 3);
    EXPECT_EQ(store.range({.key = "a"})->size(), 1U);
    EXPECT_EQ(store.deleteRange({.key = "old"}), 1);
    EXPECT_EQ(store.put("b", "2"), 3);
  });
  EXPECT_EQ(store.currentRev(), 3);
  EXPECT_EQ(store.range({.key = "a", .end = "z"}, 2)->front().key, "old");
  EXPECT_EQ(store.put("c", "3"), 4)
      << "a change after the transaction gets its own revision";
}

TEST(Together, UsesNoRevisionIfNothingChanges) {
  Store store;
  store.together([&] { store.deleteRange({.key = "nobody"}); });
  EXPECT_EQ(store.currentRev(), 1);
  EXPECT_EQ(store.put("a", "1"), 2);
}

TEST(Together, TheLastChangeOfAKeyWins) {
  Store store;
  store.put("a", "1");
  store.together([&] {
    store.deleteRange({.key = "a"});
    store.put("a", "2");
  });
  ASSERT_FALSE(store.compact(3));
  const KeyValue expected{
      .key = "a", .createRevision = 3, .modRevision = 3, .version = 1, .value = "2"};
  EXPECT_EQ(*store.range({.key = "a"}), std::vector{expected});
}

TEST(RangeKeys, CountsAllAndFetchesTheFirst) {
  Store store;
  for (const char* key : {"a", "b", "c", "d"}) store.put(key, "1");
  store.deleteRange({.key = "a"});
  const auto found = store.rangeKeys({.key = "a", .end = "z"}, 0, 2);
  EXPECT_EQ(found->count, 3);
  ASSERT_EQ(found->kvs.size(), 2U);
  EXPECT_EQ(found->kvs.back().key, "c");
  EXPECT_EQ(store.rangeKeys({.key = "a", .end = "z"}, 3, 0)->count, 2);
  EXPECT_EQ(store.rangeKeys({.key = "a"}, 9, 1).error(), Errc::FutureRev);
}

}  // namespace
}  // namespace mvcc
