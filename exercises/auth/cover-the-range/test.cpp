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

// Tests added in release 1.5.0.
namespace {

// Five keys divide all keys into five pieces, numbered from 0.
Interval piecesFrom(unsigned first, unsigned last) {
  const std::array<std::string, 5> keys = {"", "a", std::string("a\0", 2), "ab",
                                           "\xff\xff"};
  return last == 4 ? Interval{keys[first]} : Interval{keys[first], keys[last + 1]};
}

// Each bit of `pieces` permits one piece.
auth::RangeSet roleWith(unsigned pieces) {
  std::vector<Interval> intervals;
  for (unsigned i = 0; i < 5; ++i) {
    if (pieces >> i & 1U) intervals.push_back(piecesFrom(i, i));
  }
  return auth::RangeSet(intervals);
}

// INV-AUTH-2
TEST(Covers, ExactlyTheRangesWhosePiecesAreAllPermitted) {
  for (unsigned bits = 0; bits < 32 * 32; ++bits) {
    const auth::RangeSet one = roleWith(bits % 32), none, other = roleWith(bits / 32);
    std::string permitted;
    for (unsigned i = 0; i < 5; ++i)
      permitted += (bits | bits / 32) >> i & 1U ? 'y' : 'n';
    for (unsigned first = 0; first < 5; ++first) {
      for (unsigned last = first; last < 5; ++last) {
        ASSERT_EQ(auth::covers(std::array{&one, &none, &other}, piecesFrom(first, last)),
                  permitted.find('n', first) > last)
            << "pieces " << first << " to " << last
            << " are wanted (see piecesFrom), and the roles together permit those marked "
               "y: "
            << permitted;
      }
    }
  }
}

// INV-AUTH-2
TEST(Covers, AnyEmptyOrReversedIntervalLikeItsFirstKey) {
  for (unsigned bits = 0; bits < 32; ++bits) {
    const auth::RangeSet none, role = roleWith(bits);
    for (unsigned begin = 0; begin < 5; ++begin) {
      for (unsigned end = 0; end <= begin; ++end) {
        const Interval wanted{piecesFrom(begin, 4).begin, piecesFrom(end, 4).begin};
        ASSERT_EQ(auth::covers(std::array{&none, &role, &none}, wanted),
                  (bits >> begin & 1U) != 0)
            << "the interval "
            << testing::PrintToString(std::pair(wanted.begin, *wanted.end))
            << " counts as its first key; the second of three roles is roleWith(" << bits
            << ")";
      }
    }
  }
}

}  // namespace

// Tests added in release 1.6.0.
#include <string>
#include <vector>

namespace {

// Cuts the keys from "1000" on into `count` adjacent intervals, and deals them to the
// roles in turn. No role gets the interval with the number `missing`.
bool isChainCovered(int count, int roles, bool isReversed, int missing = -1) {
  const auto key = [](int number) { return std::to_string(1000 + number); };
  std::vector<auth::RangeSet> sets;
  for (int role = 0; role < roles; ++role) {
    std::vector<Interval> intervals;
    for (int i = isReversed ? roles - 1 - role : role; i < count; i += roles) {
      if (i != missing) intervals.push_back({key(i), key(i + 1)});
    }
    sets.emplace_back(intervals);
  }
  std::vector<const auth::RangeSet*> pointers;
  for (const auth::RangeSet& set : sets) pointers.push_back(&set);
  return auth::covers(pointers, {key(0), key(count)});
}

// INV-AUTH-2
TEST(Covers, ARangeThatReturnsToEachRoleManyTimes) {
  for (const int count : {5, 12, 2000}) {
    for (const int roles : {2, 3, 5}) {
      for (const bool isReversed : {false, true}) {
        ASSERT_TRUE(isChainCovered(count, roles, isReversed))
            << roles << " roles take turns to permit " << count
            << " adjacent intervals, so together they permit the whole range";
        ASSERT_FALSE(isChainCovered(count, roles, isReversed, count - 1))
            << roles << " roles take turns to permit " << count - 1
            << " adjacent intervals, but no role permits the rest of the range";
      }
    }
  }
}

}  // namespace
