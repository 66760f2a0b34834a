// Tests the translation between HTTP statuses and results, on both sides of etcd's peer
// routes.
#include <gmock/gmock.h>

#include "etcdserver/peers/peer_routes.hpp"
#include "etcdserver/testing/solo_member_test.hpp"
#include "etcdserverpb/cluster.hpp"
#include "etcdserverpb/maintenance.hpp"

namespace etcdserver::test {
namespace {

// An etcd that gives the same response on the routes for leases and promotions.
class ScriptedEtcd {
 public:
  void respondWith(int status, std::string body) {
    const csp::MutexLock locked(lock_);
    response_ = {status, std::move(body)};
    requests = connections = 0;
  }
  std::optional<Answers> ask(const Questions& questions, const csp::Context& ctx = {}) {
    Renewals renewed;
    return askEtcd(ctx, connect, questions, renewed);
  }

  csp::Atomic<int> requests = 0;
  csp::Atomic<int> connections = 0;
  csp::Atomic<int> requestsToClose = 0;
  csp::Atomic<int> requestsWithAToken = 0;
  const ConnectToEtcd connect = [this] {
    ++connections;
    return rafthttp::newClient(peer.url(), {});
  };

 private:
  void respond(const httplib::Request& request, httplib::Response& response) {
    ++requests;
    if (request.get_header_value("Connection") == "close") ++requestsToClose;
    if (request.has_header("Authorization")) ++requestsWithAToken;
    const csp::MutexLock locked(lock_);
    response.status = response_.first;
    response.set_content(response_.second, "text/plain");
  }

  csp::AnnotatedMutex lock_;
  std::pair<int, std::string> response_ RAFT_GUARDED_BY(lock_);

 public:
  const server::test::FakePeer peer{
      "3.6.17", [this](httplib::Server& routes) {
        routes.Post("/leases.*|/members/promote/8",
                    [this](const httplib::Request& request, httplib::Response& response) {
                      respond(request, response);
                    });
      }};
};

TEST(PeerCalls, AKeepAliveIsRetriedUnlessEtcdRenewsOrReportsTheLeaseAsGone) {
  ScriptedEtcd etcd;
  const auto resultOf = [&](int status, const std::string& body) -> std::string {
    etcd.respondWith(status, body);
    const auto answers = etcd.ask({.keepAlives = {{7}}});
    if (!answers) return "retry";
    return base::text(answers->keepAlives.at(0).id, ":", answers->keepAlives.at(0).ttl);
  };
  const std::string renewed = pb::marshal(pb::LeaseKeepAliveResponse{.id = 7, .ttl = 5});
  EXPECT_EQ(resultOf(200, renewed), "7:5");
  EXPECT_EQ(resultOf(404, "lease not found\n"), "7:0");
  EXPECT_EQ(resultOf(500, "lease not found\n"), "retry");
  EXPECT_EQ(resultOf(500, renewed), "retry");
  EXPECT_EQ(resultOf(200, kUndecodable), "retry");
  EXPECT_EQ(etcd.requestsToClose.load(), 0) << "a batch reuses its connections";
}

TEST(PeerCalls, ATtlOfCenturiesMeansThatTheEtcdNoLongerLeads) {
  ScriptedEtcd etcd;
  const Questions questions{.timeToLive = pb::LeaseTimeToLiveRequest{7}};
  const auto ask = [&](std::int64_t ttl, int status = 200) {
    etcd.respondWith(
        status, pb::marshal(LeaseInternal<pb::LeaseTimeToLiveResponse>{{.ttl = ttl}}));
    const auto answers = etcd.ask(questions);
    return answers ? answers->timeToLive.ttl : 0;
  };
  EXPECT_EQ(ask(9'200'000'000), 9'200'000'000);
  EXPECT_EQ(etcd.connections.load(), 1) << "there were no keep-alives to send";
  EXPECT_EQ(ask(9'200'000'001), 0);
  EXPECT_EQ(ask(5, 503), 0);

  etcd.respondWith(200, "");
  const csp::Cancellable cancelled = csp::withCancel({});
  cancelled.cancel();
  EXPECT_FALSE(etcd.ask(questions, cancelled.context));
  EXPECT_FALSE(etcd.ask({.learner = 8}));
  EXPECT_EQ(etcd.requests.load(), 0);
}

TEST(PeerCalls, OpenOneConnectionPerSixteenKeepAlivesAndStopEachAtItsFirstFailure) {
  ScriptedEtcd etcd;
  for (const auto& [missing, connections] :
       {std::pair(1U, 1), {31U, 1}, {32U, 2}, {48U, 3}, {400U, 16}}) {
    etcd.respondWith(500, "");
    Questions questions;
    questions.keepAlives.resize(100 + missing);
    Renewals renewed(100, pb::LeaseKeepAliveResponse());
    EXPECT_FALSE(askEtcd({}, etcd.connect, questions, renewed));
    EXPECT_EQ(etcd.connections.load(), connections) << missing;
    EXPECT_LE(etcd.requests.load(), connections) << missing;
  }
}

TEST(PeerCalls, TranslateEachResponseOfEtcdToAPromotion) {
  ScriptedEtcd etcd;
  SoloMember member({.urlsOfVoter9 = {etcd.peer.url()}});
  const std::string behind =
      "etcdserver: can only promote a learner member which is in sync with leader";
  const std::tuple<int, std::string, Status> cases[] = {
      {200, "[]", {}},
      {404, "", {Code::NotFound, "etcdserver: member not found"}},
      {408, "", kTimedOutStatus},
      {412, behind + "\n", {Code::FailedPrecondition, behind}},
      {412,
       "membership: can only promote a learner member\n",
       {Code::FailedPrecondition, "etcdserver: can only promote a learner member"}},
      {500,
       "first line\nsecond line",
       {Code::Unknown,
        "send the promotion to the leader, an etcd, which has rejected the forwarded "
        "request: first line"}}};
  for (const auto& [status, body, expected] : cases) {
    etcd.respondWith(status, body);
    EXPECT_EQ(promoteAtEtcd(member.server, 9, 8, ""), expected) << status;
  }
  EXPECT_EQ(etcd.requestsWithAToken.load(), 0);
  EXPECT_EQ(promoteAtEtcd(member.server, 5, 8, ""), kTimedOutStatus) << "unknown leader";
}

TEST(PeerCalls, OnlyThePeerThatReportedAnEtcdCountsAsOne) {
  const server::test::FakePeer etcd("3.6.17");
  SoloMember member(
      {.flags = {.limits = {.isEtcdMember = true}}, .urlsOfVoter9 = {etcd.url()}});
  ASSERT_TRUE(eventually([&] { return isEtcd(member.server, 9); }));
  EXPECT_FALSE(isEtcd(member.server, 1));
}

TEST(PeerLeaseRoutes, ReportALeaseAsGoneOnlyIfItIs) {
  SoloMember member;
  csp::Atomic<std::int64_t> ttl = 0;
  const server::test::FakePeer leader("3.6.0", [&](httplib::Server& routes) {
    handleEtcdRoutes(routes, member.service, [&](const Questions&) {
      return Answers{.keepAlives = {{.ttl = ttl}}, .timeToLive = {.ttl = ttl}};
    });
  });
  const auto post = [&](const char* path, std::int64_t itsTtl, const std::string& body) {
    ttl = itsTtl;
    return statusAndBody(
        rafthttp::newClient(leader.url(), {})->Post(path, body, "text/plain"));
  };
  EXPECT_EQ(post(kRenewPath, 1, ""),
            "200 " + pb::marshal(pb::LeaseKeepAliveResponse{.ttl = 1}));
  EXPECT_EQ(post(kRenewPath, 0, ""), "404 lease not found\n");
  EXPECT_EQ(post(kTimeToLivePath, 0, ""),
            "200 " + pb::marshal(LeaseInternal<pb::LeaseTimeToLiveResponse>()))
      << "a lease in its last second still exists";
  EXPECT_EQ(post(kTimeToLivePath, -1, ""), "404 lease not found\n");
  for (const char* path : {kRenewPath, kTimeToLivePath}) {
    EXPECT_EQ(post(path, 1, kUndecodable), "400 error unmarshalling request\n");
    EXPECT_EQ(post(path, 1, std::string(65'537, 'x')), "413 request body too large\n");
  }
}

TEST(PeerPromotionRoute, TranslatesEachResultAsEtcdExpects) {
  SoloMember member;
  const std::string behind = "which is in sync with leader";
  const std::pair<Status, std::string> cases[] = {
      {{}, "200 " + toJson(member.server.members())},
      {{Code::NotFound, "unknown"}, "404 membership: ID not found\n"},
      {{Code::FailedPrecondition, "etcdserver: can only promote a learner member"},
       "412 membership: can only promote a learner member\n"},
      {{Code::FailedPrecondition, behind}, "412 " + behind + "\n"},
      {kTimedOutStatus, "408 etcdserver: request timed out\n"},
      {kNoLeaderStatus, "500 etcdserver: no leader\n"}};
  const LocalCalls::Attachment services(member.service.localCalls, [&](auto call) {
    EXPECT_EQ(call->request().method, kMemberPromote);
    EXPECT_EQ(call->request().credentials.token, "secret");
    call->end(cases[pb::unmarshal<pb::MemberRequest>(call->request().message)->id].first);
  });
  const auto peer = member.listenForPeers();
  for (std::size_t id = 0; id < std::size(cases); ++id) {
    EXPECT_EQ(statusAndBody(peer->Post(base::text(kPromotePath, id),
                                       {{"Authorization", "Bearer secret"}}, "", "")),
              cases[id].second);
  }
}

TEST(PeerHashRoute, AcceptsARequestWithoutAClusterIdOrARevision) {
  SoloMember member;
  const auto peer = member.listenForPeers();
  const auto post = [&](const char* body) {
    return peer->Post(rafthttp::kHashPath, body, "application/json");
  };
  EXPECT_EQ(statusAndBody(post("{}")), "503 the member is starting, stopping or busy\n");
  const LocalCalls::Attachment services(member.service.localCalls, [](auto call) {
    EXPECT_EQ(call->request().message, "") << "the revision is 0";
    call->answer(pb::marshal(pb::HashKVResponse{{.revision = 4}, 3, 1, 2}));
  });
  const httplib::Result hash = post("{}");
  ASSERT_EQ(statusAndBody(hash),
            R"(200 {"compact_revision":1,"hash":3,"hash_revision":2,)"
            R"("header":{"revision":4}})");
  EXPECT_EQ(hash->get_header_value("X-Etcd-Cluster-ID"), "7");
  for (const char* body : {"", "[]", "2", R"({"revision":1.5})"}) {
    EXPECT_EQ(statusAndBody(post(body)), "400 error unmarshalling request\n") << body;
  }
}

}  // namespace
}  // namespace etcdserver::test
