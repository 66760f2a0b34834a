// Four wrong checkers: tests of findContradiction.
#include <gtest/gtest.h>

#include "rafttest/histories_test.hpp"

using namespace rafttest::test;

TEST(Checker, DetectsALostWrite) {
  EXPECT_TRUE(isLinearizable({put("blue", 1, 2), get("blue", 3, 4)}));
  EXPECT_FALSE(isLinearizable({put("blue", 1, 2), get(kAbsent, 3, 4)}));
}
