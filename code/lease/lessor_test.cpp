// Tests the expiry of leases with a simulated clock.
#include "lease/lessor.hpp"

#include <gtest/gtest.h>

#include "base/random.hpp"
#include "base/rounds_test.hpp"
#include "lease/leader_test.hpp"

namespace lease {
namespace {

using test::Leader;

// INV-LEASE-1, INV-LEASE-2
TEST(Lessor, RevokesALeaseOneTtlAfterItsLastKeepAlive) {
  Leader leader;
  leader.grant(7, 10, 0);
  leader.grant(8, 10, 0);
  EXPECT_EQ(leader.keepAlive(7, 6'000), "");
  EXPECT_EQ(leader.at(10'000), "")
      << "a lease must not be revoked before its TTL has passed";
  EXPECT_EQ(leader.at(10'001), "revoke 8 ")
      << "after one TTL, lease 8 must expire, but the renewed lease 7 must not";
  EXPECT_EQ(leader.at(16'000), "") << "a keep-alive must restart the lease's whole TTL";
  EXPECT_EQ(leader.at(16'001), "revoke 7 ");
  EXPECT_EQ(leader.keepAlive(7, 17'000), "");
  EXPECT_EQ(leader.at(99'000), "");
}

// INV-LEASE-2: etcd#9935.
TEST(Lessor, RetriesALostRevocation) {
  Leader leader;
  leader.grant(7, 10, 0);
  EXPECT_EQ(leader.round({.began = 11'000}, true), "revoke 7 ");
  EXPECT_EQ(leader.at(11'100), "revoke 7 ")
      << "the leader must propose a lost revocation again";
  EXPECT_EQ(leader.at(11'200), "");
}

// INV-LEASE-1
TEST(Lessor, ANewLeaderRestartsEveryTtl) {
  Leader leader;
  leader.grant(7, 10, 0);
  leader.elect(9'000);
  EXPECT_EQ(leader.at(19'000), "")
      << "a new leader cannot know the last keep-alive, so it must restart the TTL";
  leader.elect(19'000);
  EXPECT_EQ(leader.at(29'000), "");
  EXPECT_EQ(leader.at(29'001), "revoke 7 ");
}

// INV-LEASE-1
TEST(Lessor, DoesNotRevokeALeaseThatExpiresDuringASlowRound) {
  Leader leader;
  leader.grant(7, 10, 0);
  leader.commit(pb::LeaseGrantRequest{.ttl = 2, .id = 8});
  EXPECT_EQ(leader.round({.began = 9'000, .now = 12'000}), "")
      << "a lease that expires during a round may have a keep-alive waiting, so it must "
         "not be revoked yet";
  EXPECT_EQ(leader.keepAlive(7, 12'000), "");
  EXPECT_EQ(leader.at(14'001), "revoke 8 ");
}

TEST(Lessor, RestartsTheTtlOfAnIdThatIsGrantedAgain) {
  Leader leader;
  leader.grant(-7, 10, 0);
  leader.grant(-7, 99, 5'000);  // rejected: the ID exists
  EXPECT_EQ(leader.at(10'001), "revoke -7 ");
  leader.grant(-7, 20, 11'000);
  leader.commit(pb::LeaseRevokeRequest{-7});
  leader.grant(-7, 30, 12'000);
  EXPECT_EQ(leader.at(42'000), "");
  EXPECT_EQ(leader.at(42'001), "revoke -7 ");
}

// INV-LEASE-2
TEST(Checkpoints, GiveTheNextLeaderTheRemainingTtl) {
  Leader leader;
  leader.grant(7, 3600, 0);
  leader.grant(8, 3600, 0);
  EXPECT_EQ(leader.keepAlive(8, 200'000), "");
  EXPECT_EQ(leader.at(300'500), "7 has 3300 ")
      << "after five minutes without a keep-alive, the leader must checkpoint the "
         "remaining TTL";
  leader.elect(400'000);
  EXPECT_EQ(leader.lessor.timeToLive(leader.state.leases, {7}, 400'500).ttl, 3299)
      << "a new leader must continue from the checkpointed TTL";
  EXPECT_EQ(leader.lessor.timeToLive(leader.state.leases, {8}, 400'500).ttl, 3599);
}

TEST(Checkpoints, AreWrittenOncePerInterval) {
  Leader leader;
  leader.grant(7, 3600, 0);
  EXPECT_EQ(leader.at(299'999), "");
  EXPECT_EQ(leader.at(300'000), "7 has 3300 ");
  EXPECT_EQ(leader.at(300'100), "");
  EXPECT_EQ(leader.at(599'999), "");
  EXPECT_EQ(leader.at(600'000), "7 has 3000 ");
  leader.elect(800'000);
  EXPECT_EQ(leader.at(1'099'999), "");
  EXPECT_EQ(leader.at(1'100'000), "7 has 2700 ");
}

// A remaining TTL of 0 would give the lease its whole TTL at the next leader.
TEST(Checkpoints, SkipALeaseWithNoTimeLeft) {
  Leader leader;
  leader.grant(7, 300, 0);
  EXPECT_EQ(leader.at(300'000), "");
}

TEST(Checkpoints, AreSplitIntoEntriesOfAThousand) {
  Leader leader;
  for (Id id = 1; id <= 2001; ++id) leader.commit(pb::LeaseGrantRequest{3600, id});
  leader.at(0);
  std::vector<std::size_t> sizes;
  for (const auto& r : leader.lessor.decide(leader.state.leases, {.began = 300'000})) {
    sizes.push_back(std::get<pb::LeaseCheckpointRequest>(r).checkpoints.size());
  }
  EXPECT_EQ(sizes, (std::vector<std::size_t>{1000, 1000, 1}));
}

// INV-LEASE-1
TEST(Checkpoints, AreClearedByAKeepAlive) {
  Leader leader;
  leader.grant(7, 3600, 0);
  EXPECT_EQ(leader.at(3'000'000), "7 has 600 ");
  EXPECT_EQ(leader.keepAlive(7, 3'001'000), "7 has 0 ")
      << "a keep-alive must clear the checkpoint, or the next leader expires the lease "
         "early";
  EXPECT_EQ(leader.keepAlive(7, 3'002'000), "");
  leader.elect(3'003'000);
  EXPECT_EQ(leader.lessor.timeToLive(leader.state.leases, {7}, 3'003'500).ttl, 3599);
}

// INV-LEASE-1: one second is the smallest remaining TTL that a checkpoint can store.
TEST(Checkpoints, OfOneSecondAreUsedByTheNextLeaderUnlessTheLeaseIsRenewed) {
  Leader leader;
  leader.grant(7, 301, 0);
  leader.grant(8, 301, 0);
  EXPECT_EQ(leader.at(300'000), "7 has 1 8 has 1 ");
  EXPECT_EQ(leader.keepAlive(7, 300'500), "7 has 0 ");
  leader.elect(301'000);
  EXPECT_EQ(leader.at(302'001), "revoke 8 ");
}

TEST(Lessor, TimeToLiveReturnsTheRemainingTtlAndTheKeys) {
  Leader leader;
  leader.grant(7, 10, 0);
  leader.commit(pb::PutRequest{.key = "a", .lease = 7});
  const auto told = leader.lessor.timeToLive(leader.state.leases, {7, true}, 2'500);
  EXPECT_EQ(told.ttl, 7);
  EXPECT_EQ(told.grantedTtl, 10);
  EXPECT_EQ(told.keys, std::vector<std::string>{"a"});
  EXPECT_EQ(leader.lessor.timeToLive(leader.state.leases, {8}, 0).ttl, -1);
}

TEST(Lessor, RevokesAtMostAThousandLeasesPerRound) {
  Leader leader;
  for (Id id = 1; id <= 2500; ++id) leader.commit(pb::LeaseGrantRequest{1, id});
  leader.at(0);
  for (const std::size_t left : {1500U, 500U, 0U}) {
    leader.at(2'000);
    EXPECT_EQ(leader.state.leases.size(), left);
  }
}

// INV-LEASE-1
TEST(Lessor, NeverRevokesEarlyDespiteLostProposalsAndElections) {
  for (std::uint64_t seed = 1; seed <= base::rounds(100U); ++seed) {
    base::Random dice(seed);
    Leader leader;
    std::map<Id, Millis> promised;
    for (Millis now = 0; now < 9'000'000; now += dice.below(100'000)) {
      const Id id = 1 + dice.below(5);
      const bool isLost = dice.below(10) == 0;
      const bool renews = dice.below(3) == 0;
      leader.commit(pb::LeaseGrantRequest{100 * id * id, id});
      leader.round({renews ? std::vector{id} : std::vector<Id>(), now}, isLost);
      if (isLost) leader.elect(now);
      if (renews && !isLost) promised[id] = now + 100'000 * id * id;
      for (const auto& [each, until] : promised) {
        ASSERT_TRUE(until < now || leader.state.leases.contains(each))
            << "a lease was revoked less than one TTL after a keep-alive: seed " << seed;
      }
    }
  }
}

}  // namespace
}  // namespace lease
