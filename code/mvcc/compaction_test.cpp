// A compaction in slices is indistinguishable from a compaction in one step.
#include <gtest/gtest.h>

#include <algorithm>
#include <tuple>
#include <vector>

#include "base/loop_limit_test.hpp"
#include "base/random.hpp"
#include "mvcc/copies.hpp"
#include "mvcc/store.hpp"

namespace mvcc {
namespace {

const KeyRange kAllKeys{.key = "", .end = std::string(1, '\0')};

Store deferringStoreWith(int versions, const std::string& value = "v") {
  Store store;
  store.deferRemoval(true);
  for (int i = 0; i < versions; ++i) store.put("a", value);
  return store;
}

TEST(Slices, CompactedReadsFailBeforeTheRecordsAreRemoved) {
  Store store = deferringStoreWith(10);
  ASSERT_FALSE(store.compact(11));
  EXPECT_EQ(store.range({.key = "a"}, 10).error(), Errc::Compacted)
      << "a compacted revision must be unreadable before its records are removed";
  EXPECT_EQ(store.size(), 10U);
  EXPECT_TRUE(store.compactSlice(4));
  EXPECT_EQ(store.size(), 6U)
      << "a slice must remove as many old records as its limit allows";
  EXPECT_EQ(store.finishedCompactRev(), -1);
  EXPECT_FALSE(store.compactSlice(6));
  EXPECT_EQ(store.size(), 1U) << "compaction must leave only the key's latest version";
  EXPECT_EQ(store.finishedCompactRev(), 11);
  EXPECT_FALSE(store.compactSlice(1));
}

TEST(Slices, HaveFewerRecordsIfTheRecordsAreLarge) {
  Store store = deferringStoreWith(10, std::string(600'000, 'v'));
  ASSERT_FALSE(store.compact(11));
  EXPECT_TRUE(store.compactSlice());
  EXPECT_EQ(store.size(), 8U);
}

TEST(Slices, ASecondCompactionDoesNotRestartThePass) {
  Store store = deferringStoreWith(0);
  for (const char* key : {"a", "b", "c", "d", "e", "f"}) store.put(key, "stays");
  for (int i = 0; i < 3; ++i) {
    ASSERT_FALSE(store.compact(store.put("z", "goes")));
    EXPECT_TRUE(store.compactSlice(3));
  }
  EXPECT_EQ(store.finishedCompactRev(), 8);
  for (base::LoopLimit limit("each slice must advance the compaction");
       store.compactSlice(3); ++limit) {
  }
  EXPECT_EQ(store.finishedCompactRev(), 10);
  EXPECT_EQ(store.size(), 7U);
}

TEST(Slices, ACompactionAtRevisionZeroSurvivesARestart) {
  Store store;
  ASSERT_FALSE(store.compact(0));
  Store restored(store.bucket(), store.compactRev());
  EXPECT_EQ(restored.compactRev(), 0);
  EXPECT_EQ(restored.compact(0), Errc::Compacted);
}

TEST(Slices, RemoveASingleRecordAtEitherEndOfAChunk) {
  for (const int overwritten : {0, 255, 256, 511, 512}) {
    Store store;
    for (int i = 0; i < 513; ++i) store.put(std::to_string(i), "old");
    ASSERT_FALSE(store.compact(store.put(std::to_string(overwritten), "new")));
    EXPECT_EQ(store.size(), 513U) << overwritten;
    EXPECT_EQ(store.range(kAllKeys)->size(), 513U) << overwritten;
  }
}

TEST(Slices, LeaveFewChunksAndNoDeletedKeyInTheIndex) {
  Store store;
  for (int i = 0; i < 5000; ++i) store.put(std::to_string(i % 50 == 0 ? i : 1), "v");
  store.deleteRange({.key = "1"});
  store.deferRemoval(true);
  ASSERT_FALSE(store.compact(store.put("0", "v")));
  for (base::LoopLimit limit("each slice must advance the compaction");
       store.compactSlice(300); ++limit) {
  }
  EXPECT_EQ(store.size(), 100U);
  EXPECT_EQ(store.countIndexed(kAllKeys, 1000), 100U)
      << "compaction must remove deleted keys from the index, and no others";
  EXPECT_EQ(store.bucket().end().chunk, 1U);
}

// Applies one history to a store that compacts in slices, to a store that compacts in one
// step, and to the naive model.
struct ThreeStores {
  void write(base::Random& random) {
    const std::string key(1, static_cast<char>('a' + random.below(8)));
    const std::string end(
        1, static_cast<char>(key[0] + 1 + static_cast<int>(random.below(8))));
    const std::string value = std::to_string(random.below(1000));
    const bool deletes = random.below(4) == 0;
    for (Store* store : {&sliced, &whole}) {
      std::ignore = deletes ? store->deleteRange({key, end}) : store->put(key, value);
    }
    if (deletes) return copies.deleteRange(key, end);
    copies.put(key, value);
  }

  void expectReadsOfModel(const Store& store, std::int64_t revision) const {
    const auto found = store.range(kAllKeys, revision);
    Copies::Values values;
    for (const KeyValue& kv : *found) values[kv.key] = std::string(kv.value);
    ASSERT_EQ(values, copies.at(revision))
        << "compaction must not change what a later revision contains";
  }

  void expectSame(std::int64_t revision) const {
    ASSERT_EQ(sliced.range(kAllKeys, revision), whole.range(kAllKeys, revision));
    ASSERT_EQ(sliced.hashByRev(revision), whole.hashByRev(revision));
    if (revision >= whole.compactRev()) expectReadsOfModel(sliced, revision);
    const Store restarted(sliced.bucket(), sliced.compactRev());
    ASSERT_EQ(restarted.currentRev(), whole.currentRev())
        << "a restart must restore the store's revision";
    const Store& finished = sliced.isCompacting() ? restarted : sliced;
    ASSERT_EQ(finished.bucket().sum(), whole.bucket().sum());
    ASSERT_EQ(finished.bucket().bytes(), whole.bucket().bytes());
  }

  Store sliced = deferringStoreWith(0);
  Store whole;
  Copies copies;
};

TEST(Slices, ChangeNoReadNoHashAndNoRestartInRandomHistories) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    base::Random random(seed);
    ThreeStores stores;
    std::vector<Store> views;
    for (int step = 0; step < 150; ++step) {
      stores.write(random);
      const std::int64_t recent =
          std::max<std::int64_t>(1, stores.whole.currentRev() - random.below(6));
      if (random.below(10) == 0) {
        ASSERT_EQ(stores.sliced.compact(recent), stores.whole.compact(recent));
      }
      if (random.below(2) == 0) stores.sliced.compactSlice(1 + random.below(10));
      if (random.below(20) == 0) views.push_back(stores.sliced);
      ASSERT_NO_FATAL_FAILURE(stores.expectSame(recent));
    }
    for (const Store& view : views) stores.expectReadsOfModel(view, view.currentRev());
  }
}

}  // namespace
}  // namespace mvcc
