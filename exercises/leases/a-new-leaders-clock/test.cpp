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

// Tests added in release 1.5.0.
namespace {

// INV-LEASE-1
TEST(Promote, GivesEachOfSeveralLeasesItsOwnExpiry) {
  Leader leader;
  leader.state.leases[-3] = {.ttl = 30, .remainingTtl = 1};
  leader.state.leases[7] = {.ttl = 10};
  leader.state.leases[8] = {.ttl = 50, .remainingTtl = 20};
  leader.state.leases[9] = {.ttl = 3'000'000};
  const lease::Millis from = 5'000'000'123;
  leader.lessor.promote(leader.state.leases, 9, from);
  ASSERT_EQ(leader.lessor.term(), 9U) << "promote must record the term that it is given";
  for (const auto& [id, seconds] : {std::pair(-3, 1), {7, 10}, {8, 20}, {9, 3'000'000}}) {
    const lease::Millis expiry = from + lease::Millis{1000} * seconds;
    ASSERT_EQ(leader.at(expiry), "")
        << "lease " << id << " must last for " << seconds << " s after the election";
    ASSERT_EQ(leader.at(expiry + 1), base::text("revoke ", id, " "))
        << "lease " << id << " must expire " << seconds << " s after the election";
  }
}

// INV-LEASE-2
TEST(Promote, KeepsNothingOfAnEarlierTerm) {
  Leader leader;
  ASSERT_EQ(leader.lessor.term(), 1U) << "promote must record the term";
  leader.grant(6, 1, 0);
  leader.grant(7, 100, 0);
  leader.commit(etcdserverpb::LeaseGrantRequest{.ttl = 100, .id = 8});
  leader.state.leases.erase(6);
  for (auto& each : leader.state.leases) each.second.remainingTtl = 5;
  leader.elect(10'000);
  EXPECT_EQ(leader.at(15'001), "revoke 7 revoke 8 ")
      << "only the checkpoints count, not the expiries or noted grants of an earlier "
         "term";
}

TEST(Promote, StartsTheCheckpointIntervalWithoutLeases) {
  Leader leader;
  leader.elect(100'000);
  ASSERT_EQ(leader.lessor.term(), 2U) << "promote must record the term";
  leader.grant(7, 1000, 100'000);
  leader.at(399'999);
  EXPECT_EQ(leader.at(400'000), "7 has 700 ")
      << "the interval starts at the election, even if no lease exists then";
}

}  // namespace
