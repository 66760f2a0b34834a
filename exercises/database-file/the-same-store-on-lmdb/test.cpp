// The same store on LMDB: tests of OnLmdb::save, with a database of at most 1 MiB.
#include <gtest/gtest.h>

#include "backend/on_lmdb.hpp"
#include "backend/schema.hpp"
#include "fs/folder_test.hpp"

namespace {

class Save : public testing::Test {
 protected:
  void put(const char* key, std::size_t bytes = 1) {
    now_.state.kv.put(key, std::string(bytes, 'x'));
    ++now_.state.consistentIndex;
  }
  base::Error save() { return lmdb_.save(backend::databaseOf(now_)); }
  backend::Database found() { return *lmdb_.load(); }
  apply::State state() { return backend::contentsOf(found())->state; }

  const fs::TestFolder folder_;
  backend::OnLmdb lmdb_ = *backend::OnLmdb::open(folder_.path(), 1U << 20U);
  backend::Contents now_;
};

// INV-DATABASE_FILE-1
TEST_F(Save, WritesNewRecordsAndTheConsistentIndex) {
  for (const char* key : {"a", "b", "a"}) {
    put(key);
    ASSERT_FALSE(save()) << "the database has enough space, so save must succeed";
    EXPECT_EQ(state().kv.hashByRev(), now_.state.kv.hashByRev())
        << "the loaded records must equal the saved records";
    EXPECT_EQ(state().consistentIndex, now_.state.consistentIndex)
        << "the loaded consistent index must equal the saved index";
  }
}

// INV-DATABASE_FILE-1
TEST_F(Save, RemovesCompactedRecordsAndDeletedRows) {
  now_.state.leases[7] = {};
  for (const char* key : {"a", "b", "a", "c"}) put(key);
  ASSERT_FALSE(save());
  now_.state.leases.clear();
  now_.state.kv.deleteRange({.key = "c"});
  put("b");
  ASSERT_FALSE(now_.state.kv.compact(7));
  ASSERT_FALSE(save());
  EXPECT_EQ(found().keys.size(), 2U)
      << "the compaction leaves one record of a and one record of b";
  EXPECT_TRUE(state().leases.empty()) << "the revoked lease must be removed";
}

// INV-DATABASE_FILE-1
TEST_F(Save, ChangesNothingIfTheDatabaseIsFull) {
  put("a");
  ASSERT_FALSE(save());
  put("b");
  put("too large", 2U << 20U);
  EXPECT_TRUE(save()) << "save must fail, because 2 MiB do not fit into 1 MiB";
  EXPECT_EQ(found().keys.size(), 1U)
      << "a failed save must not write b, or a restart applies its put twice";
  EXPECT_EQ(state().consistentIndex, 1U)
      << "a failed save must not advance the index, or a restart skips entries";
}

// LMDB keeps a record's old pages until the commit, so a rewrite needs twice the space.
TEST_F(Save, DoesNotRewriteStoredRecords) {
  put("large", 600U << 10U);
  ASSERT_FALSE(save()) << "600 KiB fit into 1 MiB, so save must succeed";
  put("small");
  EXPECT_FALSE(save())
      << "save must not write a stored record again: two copies of 600 KiB do not fit";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

backend::Rows recordsOf(const backend::Database& database) {
  backend::Rows records;
  for (const auto& [at, kv] : database.keys) records[at.encode()] = kv.encode();
  return records;
}

// INV-DATABASE_FILE-1
TEST(Reopened, HoldsExactlyTheRecordsOfEachSave) {
  const fs::TestFolder folder;
  mvcc::Store kv;
  const auto isSaved = [&] {
    backend::OnLmdb lmdb = *backend::OnLmdb::open(folder.path(), 1U << 20U);
    const backend::Database now{.keys = kv.bucket()};
    return !lmdb.save(now) && recordsOf(*lmdb.load()) == recordsOf(now);
  };
  for (const char* key : {"a", "b", "c", "b"}) kv.put(key, "x");
  ASSERT_TRUE(isSaved()) << "all four records must be saved";
  ASSERT_TRUE(isSaved()) << "a second save of the same state must change nothing";
  (void)kv.compact(5);
  ASSERT_TRUE(isSaved())
      << "revision 3 must be erased, although the older revision 2 stays";
  kv.put("b", "y");
  (void)kv.compact(6);
  ASSERT_TRUE(isSaved()) << "revision 6 must replace 5, the newest stored record";
  kv.deleteRange({"a", "z"});
  ASSERT_TRUE(isSaved()) << "all three tombstones of revision 7 must be saved";
}

TEST_F(Save, UpdatesEveryBucketWithoutANewRecord) {
  for (const backend::Rows& rows :
       {backend::Rows{{"a", "1"}, {"b", "1"}}, backend::Rows{{"b", "2"}, {"c", ""}},
        backend::Rows()}) {
    ASSERT_FALSE(lmdb_.save({.buckets = {{"alarm", rows}, {"members", rows}}}))
        << "a state without records must be saved too";
    for (const char* name : {"alarm", "members"}) {
      ASSERT_TRUE(found().buckets[name] == rows)
          << "the bucket " << name << " must have exactly the saved rows";
    }
  }
}

// INV-DATABASE_FILE-1
TEST_F(Save, KeepsTheOldRecordsIfARowDoesNotFit) {
  put("a");
  ASSERT_FALSE(save()) << "one record fits, so save must succeed";
  const backend::Rows before = recordsOf(found());
  put("a");
  (void)now_.state.kv.compact(3);
  backend::Database large = backend::databaseOf(now_);
  large.buckets["meta"]["large"] = std::string(2U << 20U, 'x');
  EXPECT_TRUE(lmdb_.save(large)) << "save must fail, because 2 MiB do not fit into 1 MiB";
  EXPECT_TRUE(recordsOf(found()) == before)
      << "a failed save must neither add nor erase a record";
  EXPECT_TRUE(!save() && recordsOf(found()) == recordsOf(large))
      << "the next save must make the changes that the failed save did not make";
}

TEST_F(Save, DoesNotRewriteRecordsAfterACompaction) {
  put("a");
  put("large", 600U << 10U);
  put("a");
  ASSERT_FALSE(save()) << "600 KiB fit into 1 MiB, so save must succeed";
  (void)now_.state.kv.compact(4);
  EXPECT_FALSE(save()) << "the large record stays, and must not be written again";
}

// Each round saves four new records, and then erases a different subset of them.
TEST_F(Save, ErasesAnySubsetOfTheRecords) {
  for (unsigned kept = 0; kept < 16; ++kept) {
    backend::Database all, some;
    std::string words;
    for (unsigned i = 0; i < 4; ++i) {
      const mvcc::BucketKey at{{240 + 2 * kept + i / 3, i % 3}, i == 2};
      all.keys.emplace(at, {});
      if (kept >> i & 1U) some.keys.emplace(at, {});
      words += kept >> i & 1U ? " kept" : " erased";
    }
    ASSERT_TRUE(!lmdb_.save(all) && recordsOf(found()) == recordsOf(all))
        << "four new records must replace all stored records in round " << kept;
    ASSERT_TRUE(!lmdb_.save(some) && recordsOf(found()) == recordsOf(some))
        << "three records of one revision and one of the next must be:" << words;
  }
}

}  // namespace
