// Tests the chunked storage of records, and that copies of a bucket are independent.
#include "mvcc/bucket.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <map>

#include "base/random.hpp"
#include "mvcc/store.hpp"

namespace mvcc {
namespace {

std::map<BucketKey, KeyValue> recordsOf(const Bucket& bucket) {
  std::map<BucketKey, KeyValue> records;
  for (const auto& [at, kv] : bucket) {
    EXPECT_TRUE(records.empty() || records.rbegin()->first < at);
    EXPECT_EQ(bucket.at(at), kv);
    records.emplace(at, kv);
  }
  EXPECT_EQ(records.size(), bucket.size());
  return records;
}

// INV-DATABASE_FILE-2
TEST(Bucket, ACopyIsUnaffectedByLaterWritesAndCompactions) {
  Store store;
  for (int i = 0; i < 1000; ++i) store.put("k" + std::to_string(i % 10), "old");
  const auto hash = store.hashByRev();
  const Bucket copy = store.bucket();
  for (int i = 0; i < 1000; ++i) store.put("k" + std::to_string(i % 10), "new");
  ASSERT_FALSE(store.compact(store.currentRev()));
  EXPECT_EQ(store.size(), 10U);
  EXPECT_EQ(copy.size(), 1000U);
  EXPECT_EQ(Store(copy, -1).hashByRev(), hash);
}

TEST(Bucket, MatchesAMapUnderRandomAppendsAndErases) {
  base::Random dice(1);
  Bucket bucket;
  std::map<BucketKey, KeyValue> model;
  std::int64_t revision = 1;
  for (int round = 0; round < 30; ++round) {
    for (auto more = dice.below(3) * 256 + dice.below(2) * 100; more > 0; --more) {
      const BucketKey at{.revision = {.main = ++revision}};
      bucket.emplace(at, model[at] = {.key = "k", .modRevision = revision});
    }
    std::vector<BucketKey> gone;
    const std::uint32_t share = dice.below(5);  // erase 0 to 4 quarters of the records
    for (const auto& [at, kv] : model) {
      if (dice.below(4) < share) gone.insert(gone.begin(), at);
    }
    for (const BucketKey& at : gone) model.erase(at);
    bucket.erase(gone);
    ASSERT_EQ(recordsOf(bucket), model);

    Bucket direct;
    for (const auto& [at, kv] : model) direct.emplace(at, kv);
    ASSERT_EQ(bucket.bytes(), direct.bytes());
    ASSERT_EQ(bucket.sum(), direct.sum());
  }
}

TEST(Bucket, LowerBoundMatchesAMapIfRevisionsHaveNoOneOrSeveralRecords) {
  base::Random dice(1);
  Bucket bucket;
  std::map<BucketKey, KeyValue> model;
  EXPECT_TRUE(bucket.lowerBound({{1, 0}}) == bucket.end());
  for (std::int64_t main = 2; main < 1000; ++main) {
    const std::int64_t records = dice.below(10) > 0 ? 1 : dice.below(4);
    for (std::int64_t sub = 0; sub < records; ++sub) {
      const BucketKey at{{main, sub}, dice.below(10) == 0};
      bucket.emplace(at, model[at] = {.key = "k"});
    }
  }
  for (std::int64_t main = -1; main < 1003; ++main) {
    for (const BucketKey key : {BucketKey{{main, 0}}, BucketKey{{main, 1}, true}}) {
      const auto expected = model.lower_bound(key);
      const auto found = bucket.lowerBound(key);
      ASSERT_EQ(found == bucket.end(), expected == model.end());
      ASSERT_TRUE(found == bucket.end() || (*found).first == expected->first) << main;
    }
  }
}

TEST(Bucket, RestoredRevisionIsAtLeastTheCompactionRevision) {
  Bucket bucket;
  bucket.emplace({.revision = {.main = 2}}, {.key = "a"});
  EXPECT_EQ(Store(bucket, 9).currentRev(), 9);
  EXPECT_EQ(Store(Bucket(), -1).currentRev(), 1);
}

TEST(Bucket, RestoredStoreFinishesAnInterruptedCompaction) {
  Store whole;
  for (const char* value : {"1", "2", "3"}) whole.put("a", value);
  const Store restored(whole.bucket(), 3);
  EXPECT_EQ(restored.size(), 2U);
  EXPECT_EQ(restored.range({.key = "a"}, 2).error(), Errc::Compacted);
}

#if STAGE >= PLANTED_BUGS
// The size that a bucket reports for the quota, and its checksum for the state hash.

TEST(BucketSize, CountsTheElementHeaderTheKeyAndTheValueOfEachRecord) {
  constexpr std::uint64_t kHeaderBytes = 16;
  constexpr std::uint64_t kRevisionBytes = 17;  // a tombstone has one more
  const KeyValue put{.key = "a", .modRevision = 2, .value = "value"};
  const KeyValue tombstone{.key = "a"};
  const std::uint64_t ofPut = kHeaderBytes + kRevisionBytes + put.encode().size();
  const std::uint64_t ofTombstone =
      kHeaderBytes + kRevisionBytes + 1 + tombstone.encode().size();
  Bucket bucket;
  bucket.emplace({{2, 0}}, put);
  EXPECT_EQ(bucket.bytes(), ofPut);
  bucket.emplace({{3, 0}, true}, tombstone);
  EXPECT_EQ(bucket.bytes(), ofPut + ofTombstone);
  bucket.erase({{{2, 0}}});
  EXPECT_EQ(bucket.bytes(), ofTombstone);
}

TEST(BucketChecksum, DependsOnTheRevisionAndTheValueButNotOnErasedRecords) {
  const auto sumOf = [](std::int64_t revision, const char* value) {
    Bucket bucket;
    bucket.emplace({{revision, 0}}, {.key = "a", .value = value});
    return bucket.sum();
  };
  EXPECT_NE(sumOf(3, "1"), sumOf(4, "1"));
  EXPECT_NE(sumOf(3, "1"), sumOf(3, "2"));
  Bucket bucket;
  bucket.emplace({{2, 0}}, {.key = "a", .value = "0"});
  bucket.emplace({{3, 0}}, {.key = "a", .value = "1"});
  bucket.erase({{{2, 0}}});
  EXPECT_EQ(bucket.sum(), sumOf(3, "1"));
}
#endif

}  // namespace
}  // namespace mvcc
