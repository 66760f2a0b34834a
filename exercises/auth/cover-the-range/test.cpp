// Cover the range: the roles of a user count together.
#include <gtest/gtest.h>

#include <array>

#include "auth/range_set.hpp"

namespace {

using auth::Interval;

// One role permits a to c and e to g. The other permits c to e, and every key from x on.
bool isCovered(const Interval& wanted) {
  const auth::RangeSet first({Interval{"a", "c"}, Interval{"e", "g"}});
  const auth::RangeSet second({Interval{"c", "e"}, Interval{"x"}});
  return auth::covers(std::array{&first, &second}, wanted);
}

// INV-AUTH-2
TEST(Covers, ASingleKey) {
  EXPECT_TRUE(isCovered(auth::intervalOf("b", ""))) << "the role permits this key";
  EXPECT_FALSE(isCovered(auth::intervalOf("g", ""))) << "an interval excludes its end";
  EXPECT_FALSE(auth::covers({}, {"a", "b"})) << "a user without roles has no permission";
}

TEST(Covers, ARangeThatAlternatesBetweenRoles) {
  EXPECT_TRUE(isCovered({"b", "e"})) << "a to c and c to e leave no gap";
  EXPECT_TRUE(isCovered({"a", "g"})) << "the first role is needed twice";
}

// INV-AUTH-2
TEST(Covers, NoRangeWithAGap) {
  EXPECT_FALSE(isCovered({"a", "h"})) << "no role permits the key g";
  EXPECT_FALSE(isCovered({"f", "y"})) << "both ends are permitted, but the key m is not";
}

TEST(Covers, ARangeWithoutAnUpperBound) {
  EXPECT_TRUE(isCovered({"y"})) << "every key from x on is permitted";
  EXPECT_TRUE(isCovered({"y", "z"})) << "the keys from x on include those from y to z";
  EXPECT_FALSE(isCovered({"a"})) << "the keys from g to x are not permitted";
}

}  // namespace
