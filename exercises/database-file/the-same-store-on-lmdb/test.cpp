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
