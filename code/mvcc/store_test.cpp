// Tests the multi-version store through the operations that a client uses.
#include "mvcc/store.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "mvcc/copies.hpp"

namespace mvcc {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

const KeyRange kAll{.key = "", .end = std::string(1, '\0')};

// Returns the keys and values at a revision, as strings such as "colour=blue".
std::vector<std::string> pairs(const Store& store, const KeyRange& keys,
                               std::int64_t atRev = 0) {
  std::vector<std::string> found;
  for (const KeyValue& kv : *store.range(keys, atRev)) {
    found.push_back(kv.key + "=" + std::string(kv.value));
  }
  return found;
}

// INV-MVCC-1
TEST(Store, ReadsAKeyAtAnEarlierRevision) {
  Store store;
  EXPECT_EQ(store.put("colour", "blue"), 2)
      << "each put must raise the store's revision by one";
  EXPECT_EQ(store.put("colour", "red"), 3);
  EXPECT_EQ(store.deleteRange({.key = "colour"}), 1);

  EXPECT_THAT(pairs(store, kAll), IsEmpty())
      << "a deleted key must not be readable at the current revision";
  EXPECT_THAT(pairs(store, kAll, 3), ElementsAre("colour=red"))
      << "a read at a past revision must return the value of that time";
  EXPECT_THAT(pairs(store, kAll, 2), ElementsAre("colour=blue"));
  EXPECT_THAT(pairs(store, kAll, 1), IsEmpty());
}

TEST(Store, TracksCreateRevisionAndVersion) {
  Store store;
  store.put("colour", "blue");
  store.put("size", "small");
  store.put("colour", "red", 7);
  EXPECT_THAT(*store.range({.key = "colour"}), ElementsAre(KeyValue{.key = "colour",
                                                                    .createRevision = 2,
                                                                    .modRevision = 4,
                                                                    .version = 2,
                                                                    .value = "red",
                                                                    .lease = 7}))
      << "a put must keep the key's create revision, and increment its version";
  store.deleteRange({.key = "colour"});
  store.put("colour", "green");
  EXPECT_THAT(*store.range({.key = "colour"}), ElementsAre(KeyValue{.key = "colour",
                                                                    .createRevision = 6,
                                                                    .modRevision = 6,
                                                                    .version = 1,
                                                                    .value = "green"}))
      << "a recreated key starts again at version 1";
}

TEST(Store, FindsTheKeysOfARange) {
  Store store;
  for (const char* key : {"a", "b", "ba", "c"}) store.put(key, "1");
  EXPECT_THAT(pairs(store, {.key = "b"}), ElementsAre("b=1"));
  EXPECT_THAT(pairs(store, {.key = "b", .end = "c"}), ElementsAre("b=1", "ba=1"))
      << "a range includes its start, and excludes its end";
  EXPECT_THAT(pairs(store, {.key = "b", .end = std::string(1, '\0')}),
              ElementsAre("b=1", "ba=1", "c=1"));
  EXPECT_THAT(pairs(store, {.key = "aa"}), IsEmpty());
  EXPECT_THAT(pairs(store, {.key = "c", .end = "a"}), IsEmpty());
}

// INV-MVCC-3
TEST(Store, DeleteRangeUsesOneRevision) {
  Store store;
  for (const char* key : {"a", "b", "c"}) store.put(key, "1");
  EXPECT_EQ(store.deleteRange({.key = "a", .end = "c"}), 2);
  EXPECT_EQ(store.currentRev(), 5)
      << "all deletions of one request must share one revision";
  EXPECT_EQ(store.deleteRange({.key = "a", .end = "c"}), 0);
  EXPECT_EQ(store.currentRev(), 5)
      << "a deletion that finds no key must not raise the revision";
}

TEST(Store, RejectsCompactedAndFutureRevisions) {
  Store store;
  for (const char* value : {"1", "2", "3"}) store.put("a", value);
  EXPECT_EQ(store.compact(5).message(), "mvcc: required revision is a future revision")
      << "a compaction at a future revision must be rejected";
  EXPECT_FALSE(store.compact(3));
  EXPECT_EQ(store.compact(3), Errc::Compacted) << "revision 3 is already compacted";
  EXPECT_EQ(store.range(kAll, 2).error().message(),
            "mvcc: required revision has been compacted")
      << "a read below the compaction revision must be rejected";
  EXPECT_EQ(store.range(kAll, 5).error(), Errc::FutureRev)
      << "a read at a future revision must be rejected";
  EXPECT_THAT(pairs(store, kAll, 3), ElementsAre("a=2"))
      << "the compaction revision itself stays readable";
}

// INV-MVCC-3
TEST(Store, RevisionKeepsRisingAfterAllKeysAreCompacted) {
  Store store;
  store.put("a", "1");
  store.put("b", "1");
  store.deleteRange(kAll);
  ASSERT_FALSE(store.compact(4));
  EXPECT_EQ(store.put("a", "2"), 5) << "revision 4 must not be reused";
}

TEST(Store, StoresOneRecordPerChange) {
  Store store;
  Copies copies;
  for (int i = 0; i < 1000; ++i) {
    store.put("key" + std::to_string(i), "1");
    copies.put("key" + std::to_string(i), "1");
  }
  EXPECT_EQ(store.size(), 1000);
  EXPECT_EQ(copies.size(), 500'500);
}

#if STAGE >= PLANTED_BUGS
TEST(RangeOfKeys, ExcludesTheKeysBeforeItsStart) {
  for (const std::string& end : {std::string("d"), std::string(1, '\0')}) {
    EXPECT_FALSE((KeyRange{"b", end}.has("a")));
    EXPECT_TRUE((KeyRange{"b", end}.has("b")));
  }
}
#endif

}  // namespace
}  // namespace mvcc
