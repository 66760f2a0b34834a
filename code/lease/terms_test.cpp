// Tests a leader whose disk hangs while its clock keeps running: etcd#15247.
#include <gtest/gtest.h>

#include "apply/requests_test.hpp"
#include "lease/trio_test.hpp"

namespace lease {
namespace {

// The client has renewed its lease at the new leader. The old leader knows about neither
// the election nor the renewal.
struct StuckLeader : Trio {
  StuckLeader() {
    elect(1, 0);
    propose(1, {pb::LeaseGrantRequest{10, 7}, apply::test::putOf("lock", "Ada", 7)});
    EXPECT_TRUE(decide(1, {}).empty());
    stuck = 1;
    elect(2, 2'000);
    EXPECT_TRUE(decide(2, {.keepAlives = {7}, .began = 9'000}).empty());
    revocations = decide(1, {.began = 11'000});
    EXPECT_EQ(revocations.size(), 1U);
    stuck = raft::kNone;
  }
  std::string keys() { return apply::test::keysOf(members.at(2).state); }

  std::vector<pb::Request> revocations;
};

TEST(Naive, AnOldLeaderRevokesARenewedLease) {
  StuckLeader trio;
  trio.work();
  trio.propose(1, trio.revocations);
  EXPECT_EQ(trio.keys(), "");  // deleted at 11 s, but the lease was valid until 19 s
}

// INV-LEASE-1
TEST(Terms, ARevocationOfAnOldLeaderIsNotForwarded) {
  StuckLeader trio;
  trio.work();
  trio.propose(1, trio.revocations, trio.members.at(1).lessor.term());
  EXPECT_EQ(trio.keys(), "lock=Ada ")
      << "a deposed leader's revocation must not delete the key of a renewed lease";
}

// INV-LEASE-1
TEST(Terms, ARevocationAppendedByAStaleLeaderIsNotCommitted) {
  StuckLeader trio;
  trio.stuck = 1;
  trio.propose(1, trio.revocations, trio.members.at(1).lessor.term());
  EXPECT_TRUE(trio.members.at(1).node->hasReady());  // it has appended the entry
  trio.stuck = raft::kNone;
  trio.work();
  EXPECT_EQ(trio.keys(), "lock=Ada ");
  EXPECT_EQ(trio.members.at(1).state.leases.size(), 1U);
}

// INV-LEASE-2, INV-LEASE-3
TEST(Terms, TheNewLeaderRevokesTheLeaseOnAllMembers) {
  StuckLeader trio;
  trio.propose(2, trio.decide(2, {.began = 19'001}), trio.members.at(2).lessor.term());
  for (const auto& [id, its] : trio.members) {
    EXPECT_EQ(apply::test::keysOf(its.state), "");
    EXPECT_EQ(its.state.kv.currentRev(), 3);
  }
}

}  // namespace
}  // namespace lease
