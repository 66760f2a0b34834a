// Tests how failures print values. The build must include printers_test.hpp by itself.
#include <gtest/gtest.h>

#include <vector>

#include "base/result.hpp"

namespace base {
namespace {

using testing::PrintToString;

enum class Role { Follower, Candidate };

TEST(Printers, NameAnEnumerator) {
  EXPECT_EQ(PrintToString(Role::Candidate), "Candidate");
  EXPECT_EQ(PrintToString(std::vector{Role::Follower, Role{7}, Role{99}, Role{-1}}),
            "{ Follower, 7, 99, -1 }");
}

TEST(Printers, QuoteTheMessageOfAnError) {
  const char* const canceled = "the error \"context canceled\"";
  EXPECT_EQ(PrintToString(Error()), "no error");
  EXPECT_EQ(PrintToString(Errc::Canceled), canceled);
  EXPECT_EQ(PrintToString(Result<int>(Errc::Canceled)), canceled);
  EXPECT_EQ(PrintToString(Result<int>(5)), "5");
}

}  // namespace
}  // namespace base
