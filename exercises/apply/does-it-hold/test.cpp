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
