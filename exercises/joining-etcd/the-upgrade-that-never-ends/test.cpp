// The upgrade that never ends: tests of the cluster version with etcd members.
#include <gtest/gtest.h>

#include <vector>

#include "server/testing/known_peers_test.hpp"

namespace {

using server::KnownPeer;
using server::PeerProgram;
using server::test::etcd;

// Returns the minor cluster version after a few rounds. The leader and a second raftetcd
// have the same view, so each receives the report that it would send itself.
int minorVersionBeside(const std::vector<KnownPeer>& others) {
  server::Versions known{.cluster = {3, 4}, .peers = others};
  known.peers.push_back(server::test::running(PeerProgram::Raftetcd, 4));
  for (int round = 0; round < 5; ++round) {
    known.peers.back().reported->release.version =
        *rafthttp::versionOf(known.serverVersionForPeers());
    known.cluster = known.nextClusterVersion().value_or(known.cluster);
  }
  return known.cluster.minor;
}

TEST(Upgrade, EndsWhenTheOnlyEtcdIsUpgraded) {
  EXPECT_EQ(minorVersionBeside({etcd(5)}), 5)
      << "the cluster version must follow the upgraded etcd";
}

TEST(Upgrade, WaitsForTheOldestEtcd) {
  EXPECT_EQ(minorVersionBeside({etcd(5), etcd(4)}), 4)
      << "the version must stay 3.4 while an etcd 3.4 is a member";
}

TEST(Upgrade, NeedsAnEtcd) {
  EXPECT_EQ(minorVersionBeside({}), 4)
      << "the version must stay 3.4, so that an etcd 3.4 can rejoin";
}

TEST(Upgrade, DoesNotWaitForAWitness) {
  const KnownPeer witness = server::test::running(PeerProgram::Witness, 4);
  EXPECT_EQ(minorVersionBeside({etcd(5), witness}), 5)
      << "a witness is not an etcd, so its version must not count";
}

}  // namespace
