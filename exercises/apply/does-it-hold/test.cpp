// Does it hold? The key a was put once, the key b twice, and the key c does not exist.
#include <gtest/gtest.h>

#include "apply/compare.hpp"

namespace {

using etcdserverpb::Compare;
using etcdserverpb::CompareResult;
using etcdserverpb::CompareTarget;

bool holds(const Compare& c) {
  mvcc::Store kv;
  kv.put("a", "1");
  kv.put("b", "1");
  kv.put("b", "2");
  return apply::holds(kv, c);
}

// INV-APPLY-1
TEST(Holds, ForOneKey) {
  EXPECT_TRUE(holds({.key = "b", .version = 2}))
      << "the compare must be true, because b has version 2";
  EXPECT_FALSE(holds({.key = "b", .version = 1})) << "b has version 2, not 1";
}

// INV-APPLY-1
TEST(Holds, ForEveryKeyInARange) {
  EXPECT_TRUE(
      holds({.result = CompareResult::Less, .key = "a", .version = 3, .rangeEnd = "z"}))
      << "every key in the range has a version below 3";
  EXPECT_FALSE(holds({.key = "a", .version = 1, .rangeEnd = "z"}))
      << "a has version 1 but b does not, and every key must satisfy the compare";
}

// INV-APPLY-1
TEST(Holds, ForAMissingKey) {
  EXPECT_TRUE(holds({.target = CompareTarget::Create, .key = "c"}))
      << "a missing key has the create revision 0";
  EXPECT_FALSE(holds({.key = "c", .version = 1})) << "a missing key has version 0";
  EXPECT_FALSE(holds({.target = CompareTarget::Value, .key = "c"}))
      << "a value compare of a missing key is false, even with an empty value";
  EXPECT_FALSE(holds({.result = CompareResult::NotEqual,
                      .target = CompareTarget::Value,
                      .key = "c",
                      .value = "1"}))
      << "a value compare of a missing key is false, even for NotEqual";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

TEST(Holds, ComparesZeroIfNoKeyIsFound) {
  using Target = CompareTarget;
  for (const char* end : {"", "z"}) {
    for (const auto& [target, field] :
         {std::pair(Target::Version, &Compare::version),
          std::pair(Target::Create, &Compare::createRevision),
          std::pair(Target::Mod, &Compare::modRevision),
          std::pair(Target::Lease, &Compare::lease)}) {
      for (const int n : {-1, 0, 1}) {
        for (const auto& [result, expected] :
             {std::pair(CompareResult::Equal, 0 == n),
              std::pair(CompareResult::NotEqual, 0 != n),
              std::pair(CompareResult::Less, 0 < n),
              std::pair(CompareResult::Greater, 0 > n)}) {
          Compare c{.result = result, .target = target, .key = "c", .rangeEnd = end};
          c.*field = n;
          ASSERT_EQ(holds(c), expected)
              << (*end ? "the range is empty" : "the key is missing")
              << ", so 0 must be compared with " << n << " (CompareTarget "
              << static_cast<int>(target) << ", CompareResult "
              << static_cast<int>(result) << ")";
        }
      }
    }
  }
}

TEST(Holds, NeverForTheValueIfNoKeyIsFound) {
  for (const auto result : {CompareResult::Equal, CompareResult::NotEqual,
                            CompareResult::Less, CompareResult::Greater}) {
    for (const char* end : {"", "z"}) {
      for (const char* value : {"", "1"}) {
        ASSERT_FALSE(holds({.result = result,
                            .target = CompareTarget::Value,
                            .key = "c",
                            .value = value,
                            .rangeEnd = end}))
            << "every value compare of a missing key or an empty range is false";
      }
    }
  }
}

// INV-APPLY-1
TEST(Holds, NotIfAnyOneKeyOfTheRangeFails) {
  for (const std::string changed : {"a", "b", "c", "d"}) {
    mvcc::Store kv;
    for (const char* key : {"a", "b", "c", "d"}) kv.put(key, key == changed ? "x" : "");
    Compare c{.target = CompareTarget::Value, .key = "a", .rangeEnd = "d"};
    EXPECT_EQ(apply::holds(kv, c), changed == "d")
        << "a, b and c must all equal the empty value, and only " << changed
        << " differs";
    c.result = CompareResult::NotEqual;
    EXPECT_FALSE(apply::holds(kv, c)) << "NotEqual must hold for every key too";
  }
}

TEST(Holds, ReadsExactlyTheNamedKeys) {
  EXPECT_TRUE(holds({.key = "a", .version = 1})) << "without a rangeEnd, only a counts";
  EXPECT_TRUE(holds({.target = CompareTarget::Value, .key = "b", .value = "2"}))
      << "the current value of b is 2";
  EXPECT_TRUE(holds({.key = "aa", .version = 2, .rangeEnd = std::string(1, '\0')}))
      << "b is the only key from aa on, and has version 2";
}

// INV-APPLY-1
TEST(Holds, ForARangeExactlyIfForEachOfItsKeys) {
  using Target = CompareTarget;
  for (unsigned bits = 0; bits < 16; ++bits) {
    mvcc::Store kv;
    for (const char* key : {"a", "b", "c", "d"}) kv.put(key, "");
    std::string changed;
    for (unsigned i = 0; i < 4; ++i) {
      if (bits >> i & 1U) changed += "abcd"[i];
    }
    for (const char key : changed) kv.put({key}, "x", 7);
    for (const auto target :
         {Target::Version, Target::Create, Target::Mod, Target::Value, Target::Lease}) {
      for (const auto result : {CompareResult::Equal, CompareResult::NotEqual,
                                CompareResult::Less, CompareResult::Greater}) {
        for (int n = 0; n < 8; ++n) {
          Compare c{.result = result, .target = target, .value = n == 0 ? "" : "x"};
          c.version = c.createRevision = c.modRevision = c.lease = n;
          std::string failing;
          for (const char* key : {"a", "b", "c"}) {
            c.key = key;
            if (!apply::holds(kv, c)) failing += key;
          }
          c.key = "a";
          c.rangeEnd = "d";
          ASSERT_EQ(apply::holds(kv, c), failing.empty())
              << "a range needs all its keys, and the compare is false for {" << failing
              << "} of a, b and c (CompareTarget " << static_cast<int>(target)
              << ", CompareResult " << static_cast<int>(result) << ", operand " << n
              << ", keys put twice {" << changed << "})";
        }
      }
    }
  }
}

}  // namespace
