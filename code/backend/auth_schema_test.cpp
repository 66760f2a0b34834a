// Tests the bytes of the auth buckets, and that damaged rows are rejected.
#include "backend/auth_schema.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "apply/users_test.hpp"
#include "backend/schema.hpp"
#include "bolt/error.hpp"

namespace backend {
namespace {

using namespace std::string_literals;

TEST(AuthBuckets, HaveTheBytesThatEtcdWrites) {
  auto buckets = databaseOf({apply::test::stateWithUsers()}).buckets;
  EXPECT_EQ(buckets["auth"],
            (Rows{{"authEnabled", "\1"}, {"authRevision", "\0\0\0\0\0\0\0\11"s}}));
  // The escapes are octal. The user ends with its options, although they are empty.
  EXPECT_EQ(buckets["authUsers"]["ada"], "\12\3ada\22\4hash\32\3dev\42\0"s);
  EXPECT_EQ(buckets["authRoles"]["dev"],
            "\12\3dev"
            "\22\10\10\2\22\1a\32\1c"
            "\22\3\22\1r"
            "\22\5\10\1\22\1w");
}

// INV-AUTH-1
TEST(AuthBuckets, AFreshStateAndADatabaseWithoutThemHaveRevisionOne) {
  const Rows fresh = {{"authRevision", "\0\0\0\0\0\0\0\1"s}};
  EXPECT_EQ(databaseOf({}).buckets["auth"], fresh);
  EXPECT_EQ(databaseOf(*contentsOf({})).buckets["auth"], fresh);
}

TEST(AuthBuckets, KeepTheDisabledFlagAndAUserWithoutOptions) {
  const std::map<std::string, Rows> old = {
      {"auth", {{"authEnabled", "\0"s}, {"authRevision", "\1\2\3\4\5\6\7\377"}}},
      {"authUsers", {{"ada", "\12\3ada"}}}};
  auto again = databaseOf(*contentsOf({.buckets = old})).buckets;
  for (const auto& [name, rows] : old) EXPECT_EQ(again[name], rows);
}

TEST(AuthBuckets, RejectDamagedRows) {
  std::vector<std::map<std::string, Rows>> table = {
      {{"auth", {{"authEnabled", "\3"}}}},
      {{"auth", {{"authRevision", "\1"}}}},
      {{"authUsers", {{"ada", "\12\3bob"}}}},
      {{"authUsers", {{"ada", "\12\3ada\32\1b\32\1a"}}}},
      {{"authRoles", {{"dev", "\12\3dev\22\7"}}}},
      {{"authRoles", {{"dev", "\12\3dev\22\3\22\1b\22\3\22\1a"}}}}};
  for (auto& buckets : table) {
    SCOPED_TRACE(testing::PrintToString(buckets));
    EXPECT_EQ(takeAuthStore(buckets).error(), bolt::Errc::Damaged);
  }
}

}  // namespace
}  // namespace backend
