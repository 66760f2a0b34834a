// Tests the lessor in a cluster in which an etcd may lead.
#include <gtest/gtest.h>

#include "lease/leader_test.hpp"

namespace lease {
namespace {

// INV-JOIN_ETCD-3
TEST(LessorBesideEtcd, WritesNoCheckpoint) {
  test::Leader leader;
  leader.lessor.setPolicy({.writesCheckpoints = false});
  leader.grant(7, 1000, 0);
  EXPECT_EQ(leader.at(2 * kCheckpointInterval), "");
  leader.lessor.setPolicy({});
  EXPECT_EQ(leader.at(2 * kCheckpointInterval), "7 has 400 ");
}

// INV-JOIN_ETCD-3
TEST(LessorBesideEtcd, ClearsExistingCheckpointsEachTimeAnEtcdArrives) {
  test::Leader leader;
  leader.grant(7, 1000, 0);
  for (const Millis now : {kCheckpointInterval, 2 * kCheckpointInterval}) {
    leader.lessor.setPolicy({});
    EXPECT_NE(leader.at(now), "");
    leader.lessor.setPolicy({.writesCheckpoints = false});
    EXPECT_EQ(leader.round({.began = now}, true), "7 has 0 ")
        << "the leader must clear a lease's checkpoint when an etcd joins";
    EXPECT_EQ(leader.at(now), "7 has 0 ");
    EXPECT_EQ(leader.at(now), "");
  }
  EXPECT_EQ(leader.at(1'000'001), "revoke 7 ") << "this leader still knows the expiry";
}

// INV-JOIN_ETCD-3
TEST(LessorBesideEtcd, RaisesAShortTtlAsEtcdDoes) {
  test::Leader leader;
  leader.lessor.setPolicy({.minTtl = 2});
  leader.grant(7, 1, 0);
  EXPECT_EQ(leader.lessor.timeToLive(leader.state.leases, {7}, 0).grantedTtl, 2);
  EXPECT_EQ(leader.at(2'000), "");
  leader.keepAlive(7, 2'000);
  EXPECT_EQ(leader.at(4'000), "");
  leader.elect(4'000);
  EXPECT_EQ(leader.at(6'000), "");
  EXPECT_EQ(leader.at(6'001), "revoke 7 ");
}

}  // namespace
}  // namespace lease
