// Nineteen hours overdue: the first revocation is lost.
#include <gtest/gtest.h>

#include "lease/leader_test.hpp"

namespace {

// INV-LEASE-2
TEST(Lease, IsRevokedAlthoughAProposalIsLost) {
  lease::test::Leader leader;
  leader.grant(7, 60, 0);
  EXPECT_EQ(leader.round({.began = 61'000}, true), "revoke 7 ");
  EXPECT_EQ(leader.at(62'000), "revoke 7 ") << "a lost revocation must be proposed again";
  EXPECT_EQ(leader.at(63'000), "") << "an applied revocation must not be proposed again";
}

}  // namespace
