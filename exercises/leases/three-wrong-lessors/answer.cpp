// Three wrong lessors: your tests go here.
#include <gtest/gtest.h>

#include "lease/leader_test.hpp"

using lease::test::Leader;

TEST(Lease, Expires) {
  Leader leader;
  leader.grant(7, 10, 0);
  EXPECT_EQ(leader.at(60'000), "revoke 7 ");
}

// Your turn.
