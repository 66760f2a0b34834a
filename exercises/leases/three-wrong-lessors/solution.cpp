// Three wrong lessors: each one revokes a lease too early.
#include <gtest/gtest.h>

#include "lease/leader_test.hpp"

using lease::test::Leader;

TEST(Lease, Expires) {
  Leader leader;
  leader.grant(7, 10, 0);
  EXPECT_EQ(leader.at(60'000), "revoke 7 ");
}

TEST(Lease, IsRenewed) {
  Leader leader;
  leader.grant(7, 10, 0);
  leader.keepAlive(7, 9'000);
  EXPECT_EQ(leader.at(11'000), "");
}

TEST(Lease, RenewalSurvivesAChangeOfLeader) {
  Leader leader;
  leader.grant(7, 310, 0);
  leader.at(300'000);
  leader.keepAlive(7, 301'000);
  leader.elect(302'000);
  EXPECT_EQ(leader.at(400'000), "");
}

TEST(Lease, CheckpointDoesNotShortenTheTtl) {
  Leader leader;
  leader.grant(7, 310, 0);
  leader.at(300'500);
  leader.elect(300'500);
  EXPECT_EQ(leader.at(310'000), "");
}
