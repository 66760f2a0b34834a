// Saves a store to LMDB repeatedly, and loads it after each save.
#include "backend/on_lmdb.hpp"

#include <gtest/gtest.h>

#include <tuple>

#include "backend/schema.hpp"
#include "fs/folder_test.hpp"

namespace backend {
namespace {

TEST(Lmdb, KeepsTheLastSavedStateIfTheMapIsFull) {
  const fs::TestFolder folder;
  Contents now;
  const auto saveAndOpenAgain = [&](std::size_t bytes) {
    now.state.kv.put("a", std::string(bytes, 'x'));
    now.state.kv.put("a", "2");
    now.state.consistentIndex += 2;
    std::ignore = now.state.kv.compact(now.state.kv.currentRev() - 1);
    std::ignore = OnLmdb::open(folder.path(), 1U << 20U)->save(databaseOf(now));
    const Database found = *OnLmdb::open(folder.path(), 1U << 20U)->load();
    EXPECT_EQ(found.keys.size(), 2U);
    return contentsOf(found)->state;
  };
  EXPECT_EQ(saveAndOpenAgain(1).consistentIndex, 2U);
  const apply::State second = saveAndOpenAgain(1);
  EXPECT_EQ(second.kv.hashByRev(), now.state.kv.hashByRev());
  const apply::State third = saveAndOpenAgain(2U << 20U);
  EXPECT_EQ(third.consistentIndex, 4U);
  EXPECT_EQ(third.kv.hashByRev(), second.kv.hashByRev());
}

}  // namespace
}  // namespace backend
