// Does it hold? The key a was put once, b twice, and there is no c.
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
TEST(Holds, OfOneKey) {
  EXPECT_TRUE(holds({.key = "b", .version = 2}))
      << "b's version is what the compare says";
  EXPECT_FALSE(holds({.key = "b", .version = 1})) << "b was put twice";
}

// INV-APPLY-1
TEST(Holds, OfEveryKeyInARange) {
  EXPECT_TRUE(
      holds({.result = CompareResult::Less, .key = "a", .version = 3, .rangeEnd = "z"}))
      << "no key was put three times";
  EXPECT_FALSE(holds({.key = "a", .version = 1, .rangeEnd = "z"}))
      << "it is true of a, but not of b";
}

// INV-APPLY-1
TEST(Holds, OfAKeyThatIsNotThere) {
  EXPECT_TRUE(holds({.target = CompareTarget::Create, .key = "c"}))
      << "a key that is not there was created at 0";
  EXPECT_FALSE(holds({.key = "c", .version = 1})) << "its version is 0";
  EXPECT_FALSE(holds({.target = CompareTarget::Value, .key = "c"}))
      << "it has no value, not even an empty one";
}

}  // namespace
