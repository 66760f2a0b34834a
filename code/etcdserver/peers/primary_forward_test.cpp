// Tests both ends of the route on which a follower passes lease requests to the leader.
#include <gmock/gmock.h>

#include <mutex>
#include <set>

#include "etcdserver/testing/solo_member_test.hpp"

namespace etcdserver::test {
namespace {

constexpr const char* kQuestionsPath = "/leader/questions";

std::string postQuestions(httplib::Client& peer, const char* cluster,
                          const std::string& body) {
  return statusAndBody(
      peer.Post(kQuestionsPath, {{"X-Etcd-Cluster-ID", cluster}}, body, "text/plain"));
}

TEST(PrimaryRoute, AnswersOnlyValidRequestsOfItsOwnCluster) {
  SoloMember member({.flags = {.electionTimeout = 20'000}});
  member.write(pb::LeaseGrantRequest{600, 7});
  const auto peer = member.listenForPeers();
  const std::string renewal = pb::marshal(Questions{.keepAlives = {{7}}});
  EXPECT_EQ(postQuestions(*peer, "7", renewal),
            "200 " + pb::marshal(Answers{.keepAlives = {{.id = 7, .ttl = 600}}}));
  const std::string invalid = "400 invalid lease request, or cluster ID mismatch\n";
  EXPECT_EQ(postQuestions(*peer, "8", renewal), invalid);
  EXPECT_EQ(postQuestions(*peer, "7", kUndecodable), invalid);
  EXPECT_EQ(postQuestions(*peer, "7", std::string((4U << 20U) + 1, 'x')), invalid);
}

TEST(PrimaryRoute, OfAFollowerDoesNotForwardAgain) {
  SoloWithoutLeader member;
  member.follow();
  EXPECT_EQ(postQuestions(*member.listenForPeers(), "7", ""),
            "503 this member is not the leader\n");
}

TEST(PrimaryForwarding, RetriesUntilTheLeaderAnswersEveryKeepAlive) {
  const auto withTtl = [](std::int64_t ttl) {
    return pb::marshal(Answers{.keepAlives = {{.id = 7, .ttl = ttl}}});
  };
  const std::vector<std::pair<int, std::string>> responses = {
      {503, withTtl(1)}, {200, kUndecodable}, {200, ""}, {200, withTtl(4)}};
  const Questions questions{.keepAlives = {{7}}};
  csp::Atomic<std::size_t> requests = 0;
  const auto respond = [&](const httplib::Request& request, httplib::Response& response) {
    EXPECT_EQ(request.body, pb::marshal(questions));
    EXPECT_EQ(request.get_header_value("X-Etcd-Cluster-ID"), "7");
    const auto& [status, body] = responses.at(std::min<std::size_t>(requests++, 3));
    response.status = status;
    response.set_content(body, "application/protobuf");
  };
  const server::test::FakePeer withoutTheRoute("3.6.0");
  const server::test::FakePeer leader("3.6.0", [&](httplib::Server& routes) {
    routes.Post(kQuestionsPath, httplib::Server::Handler(respond));
  });
  SoloMember member({.flags = {.electionTimeout = 20'000},
                     .urlsOfVoter9 = {withoutTheRoute.url(), leader.url()}});
  member.follow();
  const Result<Answers> answers =
      member.primary.ask(raftnet::Deadline(csp::Clock::now()).ctx, questions);
  ASSERT_TRUE(answers);
  EXPECT_EQ(answers->keepAlives.at(0).ttl, 4);
  EXPECT_EQ(requests.load(), 4U);
}

// The version surveys share the connections, and may be using one of them.
TEST(PrimaryForwarding, ReusesItsConnectionsToTheLeader) {
  for (const bool isEtcd : {false, true}) {
    csp::Mutex lock;
    std::set<int> clientPorts;
    const auto respond = [&](const httplib::Request& in, httplib::Response& out) {
      const std::lock_guard held(lock);
      clientPorts.insert(in.remote_port);
      out.set_content("", "application/protobuf");
    };
    const server::test::FakePeer leader("3.6.17", [&](httplib::Server& routes) {
      routes.Post(isEtcd ? "/leases/internal" : kQuestionsPath,
                  httplib::Server::Handler(respond));
    });
    SoloMember member(
        {.flags = {.electionTimeout = 20'000, .limits = {.isEtcdMember = isEtcd}},
         .urlsOfVoter9 = {leader.url()}});
    member.follow();
    for (int i = 0; i < 60; ++i) {
      EXPECT_TRUE(member.primary.ask({}, {.timeToLive = pb::LeaseTimeToLiveRequest{7}}));
    }
    const std::lock_guard held(lock);
    EXPECT_LT(clientPorts.size(), 15U);
  }
}

TEST(PrimaryForwarding, ReportsWhyItHasGivenUp) {
  SoloWithoutLeader member;
  const csp::Cancellable cancelled = csp::withCancel({});
  cancelled.cancel();
  EXPECT_EQ(member.primary.ask(cancelled.context, {}).error(), pb::Errc::NoLeader);
  member.follow();
  EXPECT_EQ(member.primary.ask(cancelled.context, {}).error(), base::Errc::Canceled);
  member.server.stop();
  EXPECT_EQ(member.primary.ask({}, {}).error(), base::Errc::Stopped);
}

// The leader responds only after the follower has retried, and so has stopped waiting.
TEST(PrimaryForwarding, WaitsForTheLeaderNoLongerThanAnElectionTimeout) {
  for (const bool isEtcd : {false, true}) {
    csp::Atomic<int> requests = 0;
    const auto respond = [&](const httplib::Request&, httplib::Response& response) {
      ++requests;
      EXPECT_TRUE(eventually([&] { return requests > 1; }));
      response.set_content("", "application/protobuf");
    };
    const server::test::FakePeer leader("3.6.17", [&](httplib::Server& routes) {
      routes.Post(isEtcd ? "/leases/internal" : kQuestionsPath,
                  httplib::Server::Handler(respond));
    });
    SoloMember member(
        {.flags = {.electionTimeout = 100, .limits = {.isEtcdMember = isEtcd}},
         .urlsOfVoter9 = {leader.url()}});
    member.follow();
    const auto [ctx, cancel] = csp::withTimeout({}, rafthttp::kConnTimeout);
    EXPECT_TRUE(member.primary.ask(ctx, {.timeToLive = pb::LeaseTimeToLiveRequest{7}}));
    cancel();
    ++requests;
  }
}

}  // namespace
}  // namespace etcdserver::test
