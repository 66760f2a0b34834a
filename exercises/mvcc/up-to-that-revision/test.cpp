// Up to that revision: a key was put at 2 and 4, deleted at 5, and put again at 7.
#include <gtest/gtest.h>

#include "mvcc/key_index.hpp"

namespace {

std::int64_t foundAt(std::int64_t revision) {
  mvcc::KeyIndex index;
  index.add({.revision = {.main = 2}});
  index.add({.revision = {.main = 4}});
  index.add({.revision = {.main = 5}, .isTombstone = true});
  index.add({.revision = {.main = 7}});
  const auto found = index.get(revision);
  return found ? found->revision.main : 0;
}

// INV-MVCC-1
TEST(KeyIndexGet, FindsTheLastPut) {
  EXPECT_EQ(foundAt(2), 2) << "at 2 the key has the value that was put at 2";
  EXPECT_EQ(foundAt(3), 2) << "at 3 the key has the value that was put at 2";
  EXPECT_EQ(foundAt(4), 4) << "at 4 the key has the value that was put at 4";
  EXPECT_EQ(foundAt(9), 7) << "at 9 the key has the value that was put at 7";
}

// INV-MVCC-1
TEST(KeyIndexGet, FindsNothingIfTheKeyDidNotExist) {
  EXPECT_EQ(foundAt(1), 0) << "the key did not exist at revision 1";
  EXPECT_EQ(foundAt(5), 0) << "at 5 the key was deleted";
  EXPECT_EQ(foundAt(6), 0) << "at 6 the key was still deleted";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

TEST(KeyIndexGet, FindsNothingInAnEmptyIndex) {
  EXPECT_FALSE(mvcc::KeyIndex().get(3)) << "a key without changes never existed";
}

TEST(KeyIndexGet, TreatsNoRevisionSpecially) {
  EXPECT_EQ(foundAt(0), 0) << "the key did not exist at revision 0";
  EXPECT_EQ(foundAt(-1), 0) << "the key did not exist at revision -1";
  EXPECT_EQ(foundAt(7), 7) << "the newest put is visible at its own revision";
  const std::int64_t largest = INT64_MAX;
  EXPECT_EQ(foundAt(largest), 7) << "the newest put is visible at all later revisions";
}

// INV-MVCC-1
TEST(KeyIndexGet, FindsThePastValueOfADeletedKey) {
  const mvcc::BucketKey put{.revision = {.main = 10, .sub = 3}};
  mvcc::KeyIndex index;
  index.add(put);
  EXPECT_FALSE(index.get(9)) << "the key's only put is at 10, so it did not exist at 9";
  EXPECT_TRUE(index.get(10) == put)
      << "the put at 10 must be returned, with its sub-revision 3";
  index.add({.revision = {.main = 20, .sub = 1}, .isTombstone = true});
  EXPECT_TRUE(index.get(19) == put) << "a deletion at 20 must not change a read at 19";
  EXPECT_FALSE(index.get(20)) << "the key was deleted at 20";
  EXPECT_FALSE(index.get(25)) << "the key's last change is a deletion at 20";
  (void)index.compact(20);
  EXPECT_FALSE(index.get(20)) << "the only change that is left is a deletion";
}

}  // namespace
