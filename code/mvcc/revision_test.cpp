// Tests the order and the encoding of revisions.
#include "mvcc/revision.hpp"

#include <gtest/gtest.h>

namespace mvcc {
namespace {

using namespace std::string_literals;

TEST(Revision, EncodingMatchesEtcd) {
  EXPECT_EQ((BucketKey{.revision = {.main = 258, .sub = 3}}.encode()),
            "\0\0\0\0\0\0\1\2_\0\0\0\0\0\0\0\3"s);
  EXPECT_EQ((BucketKey{.revision = {.main = 2}, .isTombstone = true}.encode()),
            "\0\0\0\0\0\0\0\2_\0\0\0\0\0\0\0\0t"s);
}

TEST(Revision, EncodedKeysSortInRevisionOrder) {
  const BucketKey inOrder[] = {{.revision = {.main = 2}},
                               {.revision = {.main = 3}, .isTombstone = true},
                               {.revision = {.main = 3, .sub = 1}},
                               {.revision = {.main = 255, .sub = 300}},
                               {.revision = {.main = 256}}};
  for (const BucketKey& one : inOrder) {
    for (const BucketKey& other : inOrder) {
      EXPECT_EQ(one < other, one.encode() < other.encode());
    }
  }
}

}  // namespace
}  // namespace mvcc
