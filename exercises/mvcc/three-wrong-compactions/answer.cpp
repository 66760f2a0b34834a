// Three wrong compactions: your tests go here.
#include <gtest/gtest.h>

#include "mvcc/store.hpp"

TEST(Compaction, KeepsTheLatestValue) {
  mvcc::Store store;
  store.put("colour", "blue");
  store.put("colour", "red");
  ASSERT_FALSE(store.compact(3));
  EXPECT_EQ(store.range({.key = "colour"})->front().value, "red");
}

// Your turn.
