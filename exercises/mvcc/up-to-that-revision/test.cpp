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
