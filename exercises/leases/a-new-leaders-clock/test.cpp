// A new leader's clock: it knows what the log says, and no more.
#include <gtest/gtest.h>

#include "lease/leader_test.hpp"

namespace {

using lease::test::Leader;

// INV-LEASE-1
TEST(Promote, GivesEachLeaseItsWholeTime) {
  Leader leader;
  ASSERT_EQ(leader.lessor.term(), 1U) << "the lessor knows its term";
  leader.grant(7, 10, 0);
  leader.elect(9'000);
  EXPECT_EQ(leader.at(19'000), "")
      << "a keep-alive may have come just before the election";
  EXPECT_EQ(leader.at(19'001), "revoke 7 ") << "ten seconds have passed since";
}

// INV-LEASE-2
TEST(Promote, BelievesACheckpoint) {
  Leader leader;
  ASSERT_EQ(leader.lessor.term(), 1U) << "the lessor knows its term";
  leader.state.leases[7] = {.ttl = 3600, .remainingTtl = 60};
  leader.elect(0);
  EXPECT_EQ(leader.at(60'001), "revoke 7 ") << "the log says that a minute was left";
}

TEST(Promote, ForgetsAnEarlierTerm) {
  Leader leader;
  ASSERT_EQ(leader.lessor.term(), 1U) << "the lessor knows its term";
  leader.grant(7, 10, 0);
  leader.state.leases.clear();  // by another leader's snapshot
  leader.elect(20'000);
  EXPECT_EQ(leader.at(21'000), "") << "that lease has gone while another member led";
}

}  // namespace
