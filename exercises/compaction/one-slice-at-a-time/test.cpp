// Compact one slice at a time: tests of Store::compactSlice.
#include <gtest/gtest.h>

#include <string>

#include "mvcc/store.hpp"

namespace mvcc {
namespace {

// Returns a store with one put for each letter of `keys`, from revision 2 on. A put's
// value is its revision.
Store storeWith(std::string_view keys) {
  Store store;
  store.deferRemoval(true);
  for (const char key : keys) store.put({key}, std::to_string(store.currentRev() + 1));
  return store;
}

// Runs slices until none is needed, but at most 100.
void finish(Store& store, std::size_t maxRecords) {
  for (int i = 0; i < 100 && store.compactSlice(maxRecords); ++i) continue;
}

TEST(Slice, RemovesAtMostMaxRecords) {
  Store store = storeWith("aaaaaaaaaa");
  ASSERT_FALSE(store.compact(11));
  const bool needsMore = store.compactSlice(4);
  ASSERT_EQ(store.size(), 6) << "a slice must remove 4 of the 9 obsolete records";
  EXPECT_TRUE(needsMore) << "5 obsolete records remain";
  EXPECT_EQ(store.finishedCompactRev(), -1) << "the pass has not ended";
  EXPECT_TRUE(store.compactSlice(4)) << "1 obsolete record remains";
  EXPECT_FALSE(store.compactSlice(4)) << "the third slice visits the last record";
  EXPECT_EQ(store.size(), 1) << "only the record of revision 11 is needed";
  EXPECT_EQ(store.finishedCompactRev(), 11) << "the pass has ended";
  EXPECT_FALSE(store.compactSlice(4)) << "a slice without a compaction does nothing";
}

TEST(Slice, ContinuesAfterTheRecordsThatStay) {
  Store store = storeWith("abcdzzz");
  ASSERT_FALSE(store.compact(8));
  store.compactSlice(4);
  EXPECT_EQ(store.size(), 7) << "the first slice visits only a to d, which all stay";
  finish(store, 4);
  EXPECT_EQ(store.size(), 5) << "the second slice must start after d, and reach z";
}

// INV-MVCC-2
TEST(Slice, ChangesNoRead) {
  Store store = storeWith("ababab");
  ASSERT_FALSE(store.compact(5));
  for (int slice = 0; slice < 6; ++slice) {
    store.compactSlice(1);
    const auto found = store.range({.key = "a"}, 5);
    ASSERT_TRUE(found && found->size() == 1) << "a must stay readable at revision 5";
    EXPECT_EQ(found->front().value, "4") << "the put of revision 4 must stay";
  }
  EXPECT_EQ(store.size(), 4) << "only the records of revisions 2 and 3 are obsolete";
}

TEST(Slice, ANewCompactionWaitsForTheNextPass) {
  Store store = storeWith("abcdabcd");
  ASSERT_FALSE(store.compact(5));
  store.compactSlice(2);
  ASSERT_FALSE(store.compact(9));
  EXPECT_TRUE(store.compactSlice(2)) << "the compaction at 9 needs a second pass";
  EXPECT_EQ(store.finishedCompactRev(), 5) << "two slices complete the pass up to 5";
  EXPECT_EQ(store.size(), 8) << "no record is obsolete at the pass's own revision, 5";
  finish(store, 2);
  EXPECT_EQ(store.size(), 4) << "the second pass must start at the oldest record";
}

TEST(Slice, StartsNoPassWithoutACompaction) {
  Store store = storeWith("abcda");
  ASSERT_FALSE(store.compact(5));
  finish(store, 100);
  store.compactSlice(1);
  ASSERT_FALSE(store.compact(6));
  store.compactSlice(100);
  EXPECT_EQ(store.finishedCompactRev(), 6)
      << "one slice must finish this compaction, because no earlier pass is running";
}

}  // namespace
}  // namespace mvcc

// Tests added in release 1.5.0.
#include <random>

namespace mvcc {
namespace {

TEST(Slice, EndsThePassExactlyAtItsLastRecord) {
  for (std::size_t maxRecords = 1; maxRecords <= 7; ++maxRecords) {
    for (const char* keys : {"abcabc", "abcabcaa"}) {
      Store store = storeWith(keys);
      (void)store.compact(7);
      std::size_t slices = 1;
      while (slices < 100 && store.compactSlice(maxRecords)) ++slices;
      ASSERT_EQ(slices, (6 + maxRecords - 1) / maxRecords)
          << "wrong number of slices for 6 records, with " << maxRecords << " per slice";
      ASSERT_EQ(store.finishedCompactRev(), 7) << "the pass up to 7 has ended";
    }
  }
}

TEST(Slice, ContinuesInTheMiddleOfARevision) {
  Store store = storeWith("");
  store.together([&] {
    for (const char* key : {"a", "b", "c", "d", "e"}) store.put(key, "1");
  });
  store.put("d", "2");
  (void)store.compact(3);
  for (int slice = 0; slice < 3; ++slice) store.compactSlice(2);
  EXPECT_EQ(store.size(), 5) << "the pass must reach d, the fourth record of revision 2";
  EXPECT_FALSE(store.isCompacting()) << "three slices of 2 visit all 6 records";
}

TEST(Slice, KeepsTombstonesOnlyAtTheRevisionOfThePass) {
  Store store = storeWith("abc");
  store.deleteRange({"a", "z"});
  store.put("d", "6");
  (void)store.compact(5);
  for (int slice = 0; slice < 5; ++slice) {
    ASSERT_TRUE(store.compactSlice(1)) << "the pass must visit 3 puts and 3 tombstones";
  }
  finish(store, 1);
  EXPECT_EQ(store.size(), 4) << "d and the three tombstones of revision 5 must stay";
  (void)store.compact(6);
  finish(store, 1);
  EXPECT_EQ(store.size(), 1) << "a pass up to 6 must remove the tombstones of revision 5";
}

TEST(Slice, EndsAPassWithoutRecords) {
  for (const char* keys : {"", "aa"}) {
    Store store = storeWith(keys);
    (void)store.compact(1);
    EXPECT_FALSE(store.compactSlice(1)) << "no record has a revision up to 1";
    EXPECT_EQ(store.finishedCompactRev(), 1) << "a pass without records must end too";
  }
}

// `goal` is the store as the running pass must leave it, and `unvisited` counts the
// records that the pass has yet to visit.
TEST(Slice, FollowsTheRulesInRandomHistories) {
  std::mt19937 random(1);
  for (int round = 0; round < 100; ++round) {
    Store store = storeWith(""), goal = storeWith("");
    std::int64_t pass = -1, finished = -1, unvisited = 0;
    std::string calls;
    for (int step = 0; step < 30; ++step) {
      const std::string key(1, "abc"[random() % 3]);
      const int n = static_cast<int>(random() % 4);
      if (const auto action = random() % 6; action < 3) {
        for (Store* each : {&store, &goal}) {
          if (n == 0) each->deleteRange({key, "z"});
          if (n != 0) each->put(key, "");
        }
        calls += (n == 0 ? "delete from " : "put ") + key + "; ";
        continue;
      } else if (action == 3 && store.currentRev() >= n &&
                 !store.compact(store.currentRev() - n)) {
        calls += "compact " + std::to_string(store.compactRev()) + "; ";
      }
      if (pass == finished && store.isCompacting()) {
        pass = store.compactRev();
        unvisited = 0;
        for (const auto& [at, kv] : store.bucket()) unvisited += at.revision.main <= pass;
        (void)goal.compact(pass);
        finish(goal, 100);
      }
      const std::size_t maxRecords = 1 + random() % 3;
      calls += "slice of " + std::to_string(maxRecords) + "; ";
      const bool needsMore = store.compactSlice(maxRecords);
      unvisited -= static_cast<std::int64_t>(maxRecords);
      if (unvisited <= 0) finished = pass;
      ASSERT_EQ(store.finishedCompactRev(), finished)
          << calls << "a pass must end with the slice that visits its last record";
      ASSERT_EQ(needsMore, store.isCompacting()) << calls << "return isCompacting()";
      ASSERT_TRUE(pass == finished ? store.size() == goal.size()
                                   : store.size() >= goal.size())
          << calls << "the pass must remove only, and all, records obsolete at " << pass;
    }
  }
}

}  // namespace
}  // namespace mvcc
