// Three wrong compactions: your tests go here.
#include <gtest/gtest.h>

#include "mvcc/store.hpp"

TEST(Compaction, RemovesOldRecordsAndRejectsOldReads) {
  mvcc::Store store;
  for (const char* value : {"blue", "red", "green"}) store.put("colour", value);
  ASSERT_FALSE(store.compact(4));
  EXPECT_EQ(store.size(), 1);
  EXPECT_EQ(store.range({.key = "colour"}, 3).error(), mvcc::Errc::Compacted);
}

TEST(Compaction, RejectsAFutureRevision) {
  mvcc::Store store;
  store.put("colour", "blue");
  EXPECT_EQ(store.compact(3), mvcc::Errc::FutureRev);
}
