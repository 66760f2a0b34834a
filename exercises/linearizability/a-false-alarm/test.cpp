// The checker that blames a correct store: valid histories must be accepted.
#include <gtest/gtest.h>

#include "rafttest/histories_test.hpp"

namespace rafttest::test {
namespace {

TEST(Checker, AcceptsOneClient) {
  EXPECT_TRUE(isLinearizable({put("blue", 1, 2), put("red", 3, 4), get("red", 5, 6)}))
      << "the read returns the latest value";
}

TEST(Checker, AcceptsOverlappingWrites) {
  for (const char* value : {"blue", "red"}) {
    EXPECT_TRUE(isLinearizable({put("blue", 1, 4), put("red", 2, 3), get(value, 5, 6)}))
        << "either of two overlapping writes may be the last, here " << value;
  }
}

TEST(Checker, RejectsReadsThatDisagreeAboutTheLastWrite) {
  EXPECT_FALSE(isLinearizable(
      {put("blue", 1, 4), put("red", 2, 3), get("blue", 5, 6), get("red", 7, 8)}))
      << "both writes have returned, so the value cannot change between the reads";
}

// The writes have billions of orders, so a search that repeats states does not finish.
TEST(Checker, StillSkipsVisitedStates) {
  EXPECT_FALSE(isLinearizable(writesAndAWrongRead(50, 3)))
      << "the read returns a value that was never written";
}

}  // namespace
}  // namespace rafttest::test
