// A new leader's clock: promote computes expiry times from the replicated state alone.
#include <gtest/gtest.h>

#include "lease/leader_test.hpp"

namespace {

using lease::test::Leader;

// INV-LEASE-1
TEST(Promote, GivesEachLeaseItsFullTtl) {
  Leader leader;
  ASSERT_EQ(leader.lessor.term(), 1U) << "promote must record the term";
  leader.grant(7, 10, 0);
  leader.elect(9'000);
  EXPECT_EQ(leader.lessor.term(), 2U) << "promote must record the term that it is given";
  EXPECT_EQ(leader.at(19'000), "")
      << "the full TTL must count from the election, because a keep-alive may precede it";
  EXPECT_EQ(leader.at(19'001), "revoke 7 ")
      << "the TTL of 10 seconds has passed since the election";
}

// INV-LEASE-2
TEST(Promote, UsesTheRemainingTtlOfACheckpoint) {
  Leader leader;
  ASSERT_EQ(leader.lessor.term(), 1U) << "promote must record the term";
  leader.state.leases[7] = {.ttl = 3600, .remainingTtl = 60};
  leader.elect(0);
  EXPECT_EQ(leader.at(60'001), "revoke 7 ")
      << "the checkpoint records a remaining TTL of 60 seconds";
}

TEST(Promote, StartsTheCheckpointIntervalAtTheElection) {
  Leader leader;
  ASSERT_EQ(leader.lessor.term(), 1U) << "promote must record the term";
  leader.state.leases[7] = {.ttl = 3600, .remainingTtl = 600};
  leader.elect(1'000'000);
  EXPECT_EQ(leader.at(1'299'999), "")
      << "no checkpoint is due until 300 seconds after the election";
  EXPECT_EQ(leader.at(1'300'000), "7 has 300 ")
      << "the first checkpoint is due 300 seconds after the election";
}

TEST(Promote, DiscardsTheExpiryTimesOfAnEarlierTerm) {
  Leader leader;
  ASSERT_EQ(leader.lessor.term(), 1U) << "promote must record the term";
  leader.grant(7, 10, 0);
  leader.state.leases.clear();  // as after a snapshot from another leader
  leader.elect(20'000);
  EXPECT_EQ(leader.at(21'000), "")
      << "a lease that was deleted under another leader must not be revoked again";
}

}  // namespace
