// Tests the range check with examples, and against an oracle that tries every key.
#include "auth/range_set.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/random.hpp"
#include "base/rounds_test.hpp"

namespace auth {
namespace {

using Range = std::pair<std::string, std::string>;  // a key and a range end
using Ranges = std::vector<Range>;

const std::string kOpenEnd(1, '\0');

bool rolesCover(const std::vector<Ranges>& roles, const Range& wanted) {
  std::vector<RangeSet> sets;
  for (const Ranges& role : roles) {
    std::vector<Interval> intervals;
    for (const auto& [key, end] : role) intervals.push_back(intervalOf(key, end));
    sets.emplace_back(std::move(intervals));
  }
  std::vector<const RangeSet*> pointers;
  pointers.reserve(sets.size());
  for (const RangeSet& set : sets) pointers.push_back(&set);
  return covers(pointers, intervalOf(wanted.first, wanted.second));
}

TEST(RangeSet, AdjacentRangesOfDifferentRolesCoverTheirUnion) {
  EXPECT_TRUE(rolesCover({{{"c", "e"}}, {{"a", "c"}}}, {"a", "e"}));
  EXPECT_FALSE(rolesCover({{{"d", "e"}}, {{"a", "c"}}}, {"a", "e"}));
}

TEST(RangeSet, FollowsTheRangeConventionsOfTheApi) {
  struct Case {
    Range granted, wanted;
    bool isCovered;
  };
  const std::vector<Case> table = {
      {{"a", ""}, {"a", ""}, true},         {{"a", ""}, {"a", "a" + kOpenEnd}, true},
      {{"a", ""}, {"a", "b"}, false},       {{"a", "c"}, {"c", ""}, false},
      {{"a", "c"}, {"b", kOpenEnd}, false}, {{"a", kOpenEnd}, {"\xff", kOpenEnd}, true},
      {{"a", "c"}, {"b", "a"}, true},  // a reversed range counts as its first key
      {{"a", "c"}, {"d", "a"}, false},      {{kOpenEnd, kOpenEnd}, {"", ""}, false}};
  for (const auto& [granted, wanted, isCovered] : table) {
    EXPECT_EQ(rolesCover({{granted}}, wanted), isCovered)
        << testing::PrintToString(std::pair(granted, wanted));
  }
}

// Returns all keys of one to `maxLength` bytes from a small alphabet.
std::vector<std::string> allKeys(std::size_t maxLength) {
  std::vector<std::string> keys = {""};
  for (std::size_t next = 0; keys[next].size() < maxLength; ++next) {
    for (const char byte : {'\0', 'a', '\xff'}) keys.push_back(keys[next] + byte);
  }
  keys.erase(keys.begin());
  return keys;
}

bool isIn(const std::string& key, const Range& range) {
  const auto& [begin, end] = range;
  if (end.empty()) return key == begin;
  return key >= begin && (end == kOpenEnd || key < end);
}

// The bounds have at most two bytes. Every gap therefore starts at a key of at most three
// bytes, so the oracle finds it.
// INV-AUTH-2
TEST(RangeSet, AgreesWithAnOracleThatTriesEveryKey) {
  const std::vector<std::string> bounds = allKeys(2), keys = allKeys(3);
  for (std::uint64_t seed = 1; seed <= base::rounds(2000U); ++seed) {
    base::Random random(seed);
    const auto anyRange = [&] {
      const auto bound = [&] { return bounds[random.below(12)]; };
      Range range;
      while (!isValidPermissionRange(range.first, range.second)) {
        range = {bound(), random.below(4) == 0 ? "" : bound()};
      }
      return range;
    };
    std::vector<Ranges> roles(1 + random.below(3));
    Ranges granted;
    for (Ranges& role : roles) {
      for (std::uint32_t n = random.below(4); n > 0; --n) role.push_back(anyRange());
      granted.insert(granted.end(), role.begin(), role.end());
    }
    const Range wanted = anyRange();
    const bool expected = std::ranges::all_of(keys, [&](const std::string& key) {
      const auto has = [&key](const Range& range) { return isIn(key, range); };
      return !has(wanted) || std::ranges::any_of(granted, has);
    });
    ASSERT_EQ(rolesCover(roles, wanted), expected) << "seed " << seed;
  }
}

}  // namespace
}  // namespace auth
