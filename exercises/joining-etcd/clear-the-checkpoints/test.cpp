// Clear the checkpoints: tests of the lessor in a cluster that has an etcd member.
#include <gtest/gtest.h>

#include "lease/leader_test.hpp"

namespace {

// Lease 7 has a checkpoint, and lease 8 has none.
class EtcdArrives : public testing::Test {
 protected:
  EtcdArrives() {
    leader_.grant(7, 1000, 0);
    leader_.grant(8, 1000, 0);
    leader_.state.leases.at(7).remainingTtl = 700;
    leader_.lessor.setPolicy({.writesCheckpoints = false});
  }

  lease::test::Leader leader_;
};

TEST_F(EtcdArrives, OnlyExistingCheckpointsAreCleared) {
  EXPECT_EQ(leader_.at(100), "7 has 0 ")
      << "only the checkpoint of lease 7 must be cleared";
  EXPECT_EQ(leader_.at(200), "") << "no checkpoint is left";
}

TEST_F(EtcdArrives, ALostProposalIsRepeated) {
  leader_.round({.began = 100}, true);
  EXPECT_EQ(leader_.at(200), "7 has 0 ") << "a lost proposal must be repeated";
}

// The test changes the state directly, which only another scan could notice.
TEST_F(EtcdArrives, TheScansEndWhenOneHasFoundNothing) {
  leader_.at(100);
  leader_.at(200);
  leader_.state.leases.at(8).remainingTtl = 1;
  EXPECT_EQ(leader_.at(300), "") << "later rounds must not scan all leases again";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

TEST_F(EtcdArrives, OneRoundClearsAllCheckpoints) {
  leader_.state.leases[-1] = {.ttl = 1000, .remainingTtl = 1};
  for (lease::Id id = 9; id < 1100; ++id) {
    leader_.state.leases[id] = {.ttl = 1000, .remainingTtl = 1000};
  }
  leader_.at(100);
  for (const auto& [id, lease] : leader_.state.leases) {
    ASSERT_EQ(lease.remainingTtl, 0)
        << "the checkpoint of lease " << id << " must be cleared in the first round";
  }
}

TEST_F(EtcdArrives, AProposalIsRepeatedInEveryRoundUntilItIsApplied) {
  leader_.grant(6, 1000, 0);
  leader_.elect(0);
  leader_.lessor.setPolicy({.writesCheckpoints = false});
  leader_.state.leases.at(7).remainingTtl = 700;
  for (int lost = 0; lost < 20; ++lost) {
    ASSERT_EQ(leader_.round({.began = 100 * lost}, true), "7 has 0 ")
        << "the checkpoint must be cleared after " << lost << " lost proposals";
  }
}

TEST_F(EtcdArrives, EarlierProposalsOfTheRoundStay) {
  leader_.state.leases.at(8).remainingTtl = 700;
  EXPECT_TRUE(leader_.keepAlive(8, 100).starts_with("8 has 0 "))
      << "a keep-alive has put lease 8 into `checkpoints`, so only append to the vector";
  EXPECT_EQ(leader_.state.leases.at(7).remainingTtl, 0)
      << "the checkpoint of lease 7 must be cleared in the same round";
}

TEST_F(EtcdArrives, TheScansEndWithoutLeasesAndCanResume) {
  leader_.state.leases.clear();
  leader_.at(100);
  leader_.state.leases[8] = {.ttl = 1000, .remainingTtl = 1};
  EXPECT_EQ(leader_.at(200), "") << "a scan that finds no lease must end the scans too";
  leader_.lessor.setPolicy({.writesCheckpoints = true});
  leader_.at(300);
  leader_.lessor.setPolicy({.writesCheckpoints = false});
  EXPECT_EQ(leader_.at(400), "8 has 0 ") << "the scans resume after checkpoints were on";
}

// Bits 0 to 2 give the leases 1 to 3 a checkpoint, and bits 3 to 5 a keep-alive.
TEST(Checkpoints, AreProposedUntilTheyAreGoneWithAnyKeepAlives) {
  for (unsigned bits = 0; bits < 64; ++bits) {
    lease::test::Leader leader;
    std::vector<lease::Id> left, renewed;
    for (const int id : {1, 2, 3}) {
      leader.grant(id, 1000, 0);
      if (bits >> (id - 1) & 1U) left.push_back(id);
      if (bits >> (id + 2) & 1U) renewed.push_back(id);
    }
    SCOPED_TRACE("checkpoints of " + testing::PrintToString(left) +
                 ", and a lost round with keep-alives of " +
                 testing::PrintToString(renewed));
    for (const lease::Id id : left) leader.state.leases.at(id).remainingTtl = 700;
    leader.lessor.setPolicy({.writesCheckpoints = false});
    leader.round({{renewed.begin(), renewed.end()}, 100}, true);
    for (; !left.empty(); left.pop_back()) {
      const std::string proposed = leader.round({.began = 200}, true);
      for (const auto& [id, lease] : leader.state.leases) {
        ASSERT_EQ(proposed.find(base::text(id, " has 0")) != proposed.npos,
                  lease.remainingTtl != 0)
            << "exactly " << testing::PrintToString(left)
            << " must be cleared now, but the round proposes: " << proposed;
      }
      leader.state.leases.at(left.back()).remainingTtl = 0;
    }
    ASSERT_EQ(leader.at(300), "") << "no checkpoint is left";
    leader.state.leases.at(2).remainingTtl = 1;
    ASSERT_EQ(leader.at(400), "") << "the scans must end when one has found nothing";
  }
}

}  // namespace
