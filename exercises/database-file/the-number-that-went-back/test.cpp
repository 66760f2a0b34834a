// The number that went back: a was put at 2, b at 3, and b was deleted at 4.
#include <gtest/gtest.h>

#include "mvcc/store.hpp"

namespace {

mvcc::Bucket onlyA() {
  mvcc::Store store;
  store.put("a", "1");
  return store.bucket();
}

TEST(Restore, KeepsTheRevisionIfTheLatestRecordsWereCompacted) {
  mvcc::Store store(onlyA(), 4);
  EXPECT_EQ(store.put("c", "1"), 5)
      << "clients have seen revision 4, so the next put must get revision 5";
  EXPECT_FALSE(store.range({.key = "b"}, 3)) << "revision 3 was compacted";
}

TEST(Restore, KeepsTheRevisionOfARecordAfterTheCompaction) {
  mvcc::Store store(onlyA(), 1);
  EXPECT_EQ(store.currentRev(), 2) << "the newest record has revision 2";
}

}  // namespace
