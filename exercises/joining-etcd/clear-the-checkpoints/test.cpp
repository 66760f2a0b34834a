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
