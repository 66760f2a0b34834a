// Tests how a member recognizes the program and the version of a peer.
#include "server/membership/peer_version.hpp"

#include <gtest/gtest.h>

#if STAGE >= JOIN_ETCD
#include "server/version/cluster_version.hpp"
#endif
#include "server/testing/fake_peer_test.hpp"

namespace server::test {
namespace {

TEST(PeerVersion, TellsTheProgramsApart) {
  EXPECT_EQ(peerVersionIn(R"({"etcdserver":"3.5.37","etcdcluster":"3.5.0"})"),
            (PeerVersion{PeerProgram::Etcd, {{3, 5}, 37}}));
  EXPECT_EQ(peerVersionIn(R"({"etcdserver":"3.6.0+raftetcd","etcdcluster":"3.6.0"})"),
            (PeerVersion{PeerProgram::FirstRaftetcd, {{3, 6}, 0}}));
  EXPECT_EQ(peerVersionIn(versionResponse("3.4.0+raftetcd", "3.4.0")),
            (PeerVersion{PeerProgram::Raftetcd, {{3, 4}, 0}}));
  for (const char* other : {"", "[]", R"({"etcdserver":3})", R"({"etcdserver":"3.6"})",
                            R"({"etcdserver":"3.6.0+raftkv"})"}) {
    EXPECT_FALSE(peerVersionIn(other)) << other;
  }
}

TEST(PeerVersion, RecognizesAWitnessByItsTerm) {
  const FakePeer real("3.6.0");
  const FakePeer witness("3.6.0", [](httplib::Server& server) {
    server.Get("/members", [](const auto&, httplib::Response& response) {
      response.set_header(kTermHeader, "2");
    });
  });
  EXPECT_EQ(askPeerVersion({.peerUrls = {real.url()}}, {}),
            (PeerVersion{PeerProgram::Etcd, {{3, 6}, 0}}));
  EXPECT_EQ(askPeerVersion({.peerUrls = {witness.url()}}, {}),
            (PeerVersion{PeerProgram::Witness, {{3, 6}, 0}}));
}
#if STAGE >= JOIN_ETCD

TEST(PeerVersion, RaftetcdJoinsEtcdButNotRaftkv) {
  const FakePeer real("3.5.37");
  const FakePeer raftkv("3.6.0-reads.2+raftkv");
  const MemberInfo first{.peerUrls = {real.url()}};
  EXPECT_FALSE(haveOtherData({first}, {}, kRaftetcdSuffix));
  EXPECT_TRUE(haveOtherData({first, {.peerUrls = {raftkv.url()}}}, {}, kRaftetcdSuffix));
}
#endif

}  // namespace
}  // namespace server::test
