// Calls the routes of the peer port as etcd does, and with the code that calls etcd's.
#include "etcdserver/peers/peer_routes.hpp"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "etcdserver/testing/users_test.hpp"
#include "server/testing/fake_peer_test.hpp"

namespace etcdserver::test {
namespace {

std::unique_ptr<httplib::Client> peerPortOf(Etcds& etcds, NodeId id) {
  return rafthttp::newClient(etcds.server(id).peer().urls.front(), {});
}

std::optional<Answers> askOnce(const std::string& url, const Questions& questions) {
  Renewals renewed;
  return askEtcd(
      {}, [&] { return rafthttp::newClient(url, {}); }, questions, renewed);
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
    return eventually([&] {
      return answers = askOnce(etcds.server(1).peer().urls.front(), questions);
    });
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
TEST(PeerRoutes, AFollowerNeverReportsALeaseAsMissing) {
  Etcds etcds(3);
  const NodeId follower = etcds.leader() % 3 + 1;
  for (const char* path : {kRenewPath, kTimeToLivePath}) {
    EXPECT_EQ(peerPortOf(etcds, follower)->Post(path, "", "text/plain")->status, 503);
  }
}

// INV-JOIN_ETCD-3
TEST(PeerRoutes, AnUnknownRouteDoesNotMeanThatALeaseIsGone) {
  const server::test::FakePeer witness("3.6.0");
  EXPECT_FALSE(askOnce(witness.url(), {.keepAlives = {{7}}}));
}

// A member that follows a fake etcd, to which it forwards 400 keep-alives.
class FollowerOfEtcd : public testing::Test {
 protected:
  FollowerOfEtcd() {
    for (std::int64_t id = 0; id < 400; ++id) batch_.keepAlives.push_back({id});
    server::Server& member = etcds_.server(1);
    EXPECT_TRUE(eventually([&] { return member.versions().isRecorded(); }));
    EXPECT_FALSE(member.changeMembers({},
                                      raftpb::ConfChangeType::ConfChangeAddLearnerNode,
                                      {.id = 9, .peerUrls = {etcd_.url()}}));
    EXPECT_TRUE(eventually([&] { return isEtcd(member, 9); }));
    EXPECT_TRUE(eventually([&] {
      sendHeartbeat();
      return member.lead() == 9;
    }));
  }

  void sendHeartbeat() {
    std::ignore = etcds_.server(1).process(
        {}, {.type = raftpb::MessageType::MsgHeartbeat, .to = 1, .from = 9, .term = 99});
  }
  void renew(const httplib::Request& request, httplib::Response& response) {
    sendHeartbeat();
    const std::int64_t id = pb::unmarshal<pb::LeaseKeepAliveRequest>(request.body)->id;
    ++requests_;
    response.status = statusFor_(id);
    response.set_content(pb::marshal(pb::LeaseKeepAliveResponse{.id = id, .ttl = 5}),
                         "application/protobuf");
  }

  Questions batch_;
  std::function<int(std::int64_t id)> statusFor_;
  csp::Atomic<int> requests_ = 0;
  Etcds etcds_{1, {.limits = {.isEtcdMember = true}}, false, 2000ms};
  const server::test::FakePeer etcd_{
      "3.6.17", [this](httplib::Server& routes) {
        routes.Post(kRenewPath,
                    [this](const httplib::Request& request, httplib::Response& response) {
                      renew(request, response);
                    });
      }};
};

TEST_F(FollowerOfEtcd, ForwardsKeepAlivesOnALimitedNumberOfConnections) {
  csp::Atomic<int> inFlight = 0;
  csp::Atomic<bool> hasOverlapped = false;
  statusFor_ = [&](std::int64_t) {
    const int count = ++inFlight;
    EXPECT_LE(count, 16);
    if (count > 1) hasOverlapped = true;
    (void)csp::after(2ms).recv();
    --inFlight;
    return 200;
  };
  const Result<Answers> answers = etcds_.primary(1).ask({}, batch_);
  ASSERT_TRUE(answers);
  for (std::size_t i = 0; i < 400; ++i) {
    EXPECT_EQ(answers->keepAlives.at(i).id, batch_.keepAlives[i].id);
  }
  EXPECT_TRUE(hasOverlapped.load());
}

TEST_F(FollowerOfEtcd, RetriesOnlyTheKeepAliveThatFailed) {
  csp::Atomic<int> attempts = 0;
  statusFor_ = [&](std::int64_t id) { return id == 300 && ++attempts <= 2 ? 500 : 200; };
  const Result<Answers> answers = etcds_.primary(1).ask({}, batch_);
  ASSERT_TRUE(answers);
  EXPECT_EQ(answers->keepAlives.at(300).ttl, 5);
  EXPECT_EQ(requests_.load(), 402);
}

TEST_F(FollowerOfEtcd, StopsForwardingWhenTheContextEnds) {
  const auto cancellable = csp::withCancel({});
  statusFor_ = [&](std::int64_t) {
    cancellable.cancel();
    return 200;
  };
  EXPECT_FALSE(etcds_.primary(1).ask(cancellable.context, batch_));
  EXPECT_LE(requests_.load(), 16);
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
