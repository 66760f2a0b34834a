// The same store on LMDB: it is saved again and again, until there is no more room.
#include <gtest/gtest.h>

#include "backend/on_lmdb.hpp"
#include "backend/schema.hpp"
#include "fs/folder_test.hpp"

namespace {

class Saved : public testing::Test {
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
TEST_F(Saved, HasWhatIsNew) {
  for (const char* key : {"a", "b", "a"}) {
    put(key);
    ASSERT_FALSE(save()) << "there is room for it";
    EXPECT_EQ(state().kv.hashByRev(), now_.state.kv.hashByRev())
        << "what is read is what was saved";
    EXPECT_EQ(state().consistentIndex, now_.state.consistentIndex)
        << "and so is its index";
  }
}

// INV-DATABASE_FILE-1
TEST_F(Saved, LosesWhatIsGone) {
  now_.state.leases[7] = {};
  for (const char* key : {"a", "b", "a", "c"}) put(key);
  ASSERT_FALSE(save());
  now_.state.leases.clear();
  now_.state.kv.deleteRange({.key = "c"});
  put("b");
  ASSERT_FALSE(now_.state.kv.compact(7));
  ASSERT_FALSE(save());
  EXPECT_EQ(found().keys.size(), 2U)
      << "a compaction has left one record of a, and one of b";
  EXPECT_TRUE(state().leases.empty()) << "the lease was revoked";
}

// INV-DATABASE_FILE-1
TEST_F(Saved, StaysAsItWasIfThereIsNoRoom) {
  put("a");
  ASSERT_FALSE(save());
  put("b");
  put("too large", 2U << 20U);
  EXPECT_TRUE(save()) << "two megabytes don't fit into one";
  EXPECT_EQ(found().keys.size(), 1U) << "b would be put again at the next start";
  EXPECT_EQ(state().consistentIndex, 1U) << "entries would be skipped that are not in it";
}

}  // namespace
