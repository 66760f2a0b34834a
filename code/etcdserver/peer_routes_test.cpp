// Calls the routes of the peer port as etcd does, and with the code that calls etcd's.
#include "etcdserver/peer_routes.hpp"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "etcdserver/users_test.hpp"
#include "server/fake_peer_test.hpp"

namespace etcdserver::test {
namespace {

std::unique_ptr<httplib::Client> peerPortOf(Etcds& etcds, NodeId id) {
  return rafthttp::newClient(etcds.server(id).peer().urls.front(), {});
}

httplib::Result getHashAsEtcd(Etcds& etcds, const char* body, const char* cluster = "7") {
  httplib::Request request;
  request.method = "GET";
  request.path = rafthttp::kHashPath;
  request.set_header("X-Etcd-Cluster-ID", cluster);
  request.body = body;
  return peerPortOf(etcds, 1)->send(request);
}

TEST(PeerRoutes, TheLeaderRenewsLeasesAndReportsTheirTtl) {
  Etcds etcds(1);
  etcds.ask<pb::LeaseGrantResponse>(1, kLeaseGrant, pb::LeaseGrantRequest{600, 7});
  etcds.ask<pb::PutResponse>(1, kPut, putOf("k", "1", 7));
  std::optional<Answers> answers;
  const auto ask = [&](const Questions& questions) {
    return eventually(
        [&] { return answers = askEtcd(*peerPortOf(etcds, 1), questions); });
  };
  ASSERT_TRUE(ask({{{7}, {8}}, pb::LeaseTimeToLiveRequest{7, true}}));
  EXPECT_EQ(answers->keepAlives.at(0).ttl, 600);
  EXPECT_EQ(answers->keepAlives.at(1).ttl, 0);
  EXPECT_EQ(answers->timeToLive.keys, std::vector<std::string>{"k"});
  ASSERT_TRUE(ask({.timeToLive = pb::LeaseTimeToLiveRequest{8}}));
  EXPECT_EQ(answers->timeToLive.ttl, -1);
  EXPECT_EQ(peerPortOf(etcds, 1)->Post(kRenewPath, "\xff", "text/plain")->status, 400);
}

// INV-JOIN_ETCD-3
TEST(PeerRoutes, AFollowerNeverSaysThatALeaseIsGone) {
  Etcds etcds(3, {}, false, 2000ms);
  const NodeId follower = etcds.leader() % 3 + 1;
  for (const char* path : {kRenewPath, kTimeToLivePath}) {
    EXPECT_EQ(peerPortOf(etcds, follower)->Post(path, "", "text/plain")->status, 503);
  }
}

// INV-JOIN_ETCD-3
TEST(PeerRoutes, AnUnknownRouteDoesNotMeanThatALeaseIsGone) {
  const server::test::FakePeer witness("3.6.0");
  EXPECT_FALSE(askEtcd(*rafthttp::newClient(witness.url(), {}), {.keepAlives = {{7}}}));
}

TEST(PeerRoutes, TheHashNeedsNoTokenAndReadsTheBodyOfAGet) {
  Secured etcds;
  etcds.manage(kPut, putOf("k", "1"));
  const std::uint32_t hash = *etcds.store(1).view().hashByRev(2);
  etcds.manage(kPut, putOf("k", "2"));
  const nlohmann::json expected = {{"header", {{"revision", 3}}},
                                   {"hash", hash},
                                   {"compact_revision", -1},
                                   {"hash_revision", 2}};
  EXPECT_EQ(getHashAsEtcd(etcds, R"({"revision":2})")->body, expected.dump());
  const httplib::Result future = getHashAsEtcd(etcds, R"({"revision":9})");
  EXPECT_EQ(future->status, 400);
  EXPECT_THAT(future->body, testing::HasSubstr("mvcc: required revision is a future"));
  EXPECT_EQ(getHashAsEtcd(etcds, R"({"revision":"2"})")->status, 400);
  EXPECT_EQ(getHashAsEtcd(etcds, "{}", "8")->status, 412);
}

TEST(PeerRoutes, APromotionNeedsTheTokenOfRootAndALearnerInSync) {
  const server::test::FakePeer learner("3.6.17");
  Secured etcds;
  server::Server& server = etcds.server(1);
  ASSERT_FALSE(server.changeMembers({}, raftpb::ConfChangeType::ConfChangeAddLearnerNode,
                                    {.id = 9, .peerUrls = {learner.url()}}));
  EXPECT_THAT(promoteAtEtcd(server, 1, 9, "").message, testing::EndsWith(kNoUser));
  EXPECT_THAT(promoteAtEtcd(server, 1, 9, etcds.logIn("both")).message,
              testing::EndsWith(kDenied));
  EXPECT_EQ(promoteAtEtcd(server, 1, 8, etcds.root).code, Code::NotFound);
  EXPECT_EQ(promoteAtEtcd(server, 1, 1, etcds.root).message,
            "etcdserver: can only promote a learner member");
  EXPECT_EQ(promoteAtEtcd(server, 1, 9, etcds.root).message,
            "etcdserver: can only promote a learner member which is in sync with leader");
}

TEST(PeerRoutes, ReportWhetherADowngradeIsRunning) {
  Etcds etcds(1, {.limits = {.isEtcdMember = true}});
  const auto says = [&](const char* word) {
    return eventually(
        [&] { return peerPortOf(etcds, 1)->Get("/downgrade/enabled")->body == word; });
  };
  EXPECT_TRUE(says("false"));
  ASSERT_TRUE(eventually([&] { return etcds.server(1).versions().isRecorded(); }));
  const server::test::FakePeer etcd("3.6.17");
  ASSERT_FALSE(
      etcds.server(1).changeMembers({}, raftpb::ConfChangeType::ConfChangeAddLearnerNode,
                                    {.id = 9, .peerUrls = {etcd.url()}}));
  ASSERT_FALSE(
      etcds.server(1).propose({}, std::string("\xb2\x51\x09\x08\x01\x12\x05") + "3.5.0"));
  EXPECT_TRUE(says("true"));
  EXPECT_TRUE(
      eventually([&] { return etcds.server(1).versions().cluster == server::kEtcd35; }));
}

}  // namespace
}  // namespace etcdserver::test
