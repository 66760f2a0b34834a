// Tests what a member concludes from the versions that its peers report.
#include "server/version/versions.hpp"

#include <gtest/gtest.h>

#include "server/testing/known_peers_test.hpp"
#if STAGE >= JOIN_ETCD
#include "server/version/naive_versions.hpp"
#endif

namespace server::test {
namespace {

using rafthttp::Version;

TEST(Versions, AreUpdatedWhenEveryStartedPeerHasReportedItsUpdate) {
  EXPECT_TRUE((Versions{{}, {}}.allAreUpdated()));
  EXPECT_TRUE((Versions{{}, {kUpdated, etcd(5), kNeverStarted}}.allAreUpdated()));
  EXPECT_FALSE((Versions{{}, {kUpdated, kFirstRelease}}.allAreUpdated()));
  EXPECT_FALSE((Versions{{}, {kUpdated, kDown}}.allAreUpdated()));
}

TEST(Versions, ARecordedVersionVouchesOnlyForPeersThatAreDown) {
  EXPECT_TRUE((Versions{{3, 6}, {kUpdated, kDown}}.allAreUpdated()));
  EXPECT_FALSE((Versions{{3, 6}, {kUpdated, kFirstRelease}}.allAreUpdated()));
}

TEST(Versions, AreRecordedOnceAllPeersHaveRespondedAsUpdated) {
  EXPECT_EQ((Versions{{}, {kUpdated, kUpdated}}.nextClusterVersion()), kOwnVersion);
  EXPECT_FALSE((Versions{kOwnVersion, {kUpdated}}.nextClusterVersion()));
  for (const KnownPeer& other : {kFirstRelease, kDown, kNeverStarted}) {
    EXPECT_FALSE((Versions{{}, {kUpdated, other}}.nextClusterVersion()));
  }
}
#if STAGE >= JOIN_ETCD

// INV-JOIN_ETCD-1
TEST(Versions, RiseOnlyToTheOldestEtcd) {
  EXPECT_EQ((Versions{{}, {etcd(5), etcd(4)}}.nextClusterVersion()), (Version{3, 4}));
  EXPECT_FALSE((Versions{{3, 4}, {etcd(5), etcd(4)}}.nextClusterVersion()));
  EXPECT_FALSE((Versions{{3, 4}, {etcd(5), kDown}}.nextClusterVersion()));
  const KnownPeer follower = running(PeerProgram::Raftetcd, 4);
  const KnownPeer witness = running(PeerProgram::Witness, 4);
  EXPECT_EQ((Versions{{3, 4}, {etcd(5), follower, witness}}.nextClusterVersion()),
            (Version{3, 5}));
  EXPECT_EQ((Versions{{3, 6}, {etcd(8)}}.nextClusterVersion()), kNewestEtcd);
}

// INV-JOIN_ETCD-1
TEST(Versions, StayWhenTheLastEtcdHasLeft) {
  const Versions known{{3, 5}, {kUpdated, kUpdated}};
  EXPECT_EQ(naiveClusterVersion(known), (Version{3, 6})) << "etcd 3.5 is locked out";
  EXPECT_FALSE(known.nextClusterVersion());
  EXPECT_EQ(known.serverVersionForPeers(), "3.5.0+raftetcd")
      << "a member must keep reporting the cluster's version, so that etcd 3.5 can "
         "rejoin";
  EXPECT_EQ(known.clusterVersionForPeers(), "3.5.0");
}

TEST(Versions, FollowADowngradeToItsEnd) {
  Versions known{{3, 6}, {etcd(6), kUpdated}, {3, 5}};
  EXPECT_EQ(known.nextClusterVersion(), (Version{3, 5}));
  known.cluster = {3, 5};
  EXPECT_FALSE(known.nextClusterVersion()) << "the etcd must not raise it again";
  EXPECT_FALSE(known.isDowngradeFinished());
  known.peers.front() = etcd(5);
  EXPECT_TRUE(known.isDowngradeFinished());
  EXPECT_EQ(known.serverVersionForPeers(), "3.5.0+raftetcd");
}

TEST(Versions, ReportTheOldestEtcdButNeverLessThanTheCluster) {
  const auto reported = [](const Versions& known) {
    return known.serverVersionForPeers();
  };
  EXPECT_EQ(reported({{3, 4}, {etcd(5), etcd(6)}}), "3.5.0+raftetcd");
  EXPECT_EQ(reported({{3, 7}, {kDown}}), "3.7.0+raftetcd");
  EXPECT_EQ(reported({{3, 7}, {etcd(8)}}), "3.7.0+raftetcd");
  EXPECT_EQ(reported({{3, 4}, {kDown}}), "3.6.0+raftetcd") << "3.4 may be out of date";
}

TEST(Versions, KeepEtcdOutWhileTheFirstReleaseIsAMember) {
  EXPECT_EQ((Versions{{}, {kFirstRelease}}.clusterVersionForPeers()), "0.0.0");
  EXPECT_EQ((Versions{{}, {kUpdated, kNeverStarted}}.clusterVersionForPeers()), "3.6.0");
  EXPECT_EQ((Versions{{}, {etcd(4)}}.clusterVersionForPeers()), "not_decided");
}

TEST(Versions, CountAnUnidentifiedPeerAsTheOldestPossibleEtcd) {
  EXPECT_EQ((Versions{{3, 5}, {etcd(6, 2), kDown}}.etcds()),
            (std::vector<Release>{{{3, 5}, 0}, {{3, 6}, 2}}));
  const KnownPeer raftetcdThatIsDown{.isRaftetcd = true};
  const KnownPeer witness = running(PeerProgram::Witness);
  EXPECT_FALSE((Versions{{3, 6}, {raftetcdThatIsDown, witness}}.mayHaveEtcd()));
  EXPECT_FALSE((Versions{{}, {kDown}}.mayHaveEtcd()))
      << "an etcd would have set a version";
  const Versions growing{{3, 6}, {kNeverStarted}};
  EXPECT_TRUE(growing.mayHaveEtcd());
  EXPECT_TRUE(growing.etcds().empty());
}
#endif

}  // namespace
}  // namespace server::test
