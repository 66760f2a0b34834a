// Tests how a running cluster learns its members' programs and records its version.
#include "etcdserver/testing/members_test.hpp"
#include "server/testing/fake_peer_test.hpp"

namespace etcdserver::test {
namespace {

const raftdaemon::Flags kKeepsVersion{.limits = {.isEtcdMember = true}};

TEST(RecordedVersion, LetsARestartedMemberTrustAPeerThatIsDown) {
  Etcds etcds(3, kKeepsVersion);
  ASSERT_TRUE(eventually([&] { return etcds.server(1).versions().isRecorded(); }));
  etcds.kill(3);
  etcds.kill(1);
  etcds.start(1);
  etcds.elect();
  EXPECT_TRUE(eventually([&] { return etcds.server(1).versions().isRecorded(); }));
  EXPECT_TRUE(etcds.server(1).allMembersAreUpdated());
}

TEST(RecordedVersion, DoesNotHideAMemberOfTheFirstRelease) {
  const server::test::FakePeer old("3.6.0+raftetcd");
  Etcds etcds(1, kKeepsVersion);
  server::Server& server = etcds.server(1);
  ASSERT_TRUE(eventually([&] { return server.versions().isRecorded(); }));
  ASSERT_FALSE(server.changeMembers({}, raftpb::ConfChangeType::ConfChangeAddLearnerNode,
                                    {.id = 9, .peerUrls = {old.url()}}));
  EXPECT_TRUE(eventually([&] { return !server.confirmAllMembersAreUpdated(); }));
  ASSERT_FALSE(
      server.changeMembers({}, raftpb::ConfChangeType::ConfChangeRemoveNode, {.id = 9}));
  EXPECT_TRUE(server.allMembersAreUpdated());
}

}  // namespace
}  // namespace etcdserver::test
