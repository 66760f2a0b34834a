#include "kv/api.hpp"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

#include "kv/api_test.hpp"
#include "raftnet/responses.hpp"
#include "raftnet/sockets.hpp"

namespace kv {
namespace {

// A member that accepts any membership change, even one that loses the quorum.
struct LenientApi : Api {
  LenientApi() : Api({.strictReconfigCheck = false}) {}
};

TEST_F(Api, PutsGetsAndDeletesAKey) {
  EXPECT_EQ(client().Put("/kv/color", "blue", "text/plain")->status, 204);
  EXPECT_EQ(get("/kv/color"), "blue");
  EXPECT_EQ(get("/kv/color?serializable"), "blue");
  EXPECT_EQ(client().Delete("/kv/color")->status, 204);
  EXPECT_EQ(client().Get("/kv/color")->status, 404);
}

// Without a quorum, only a local read can succeed.
TEST_F(LenientApi, SerializableFalseAsksForALinearizableRead) {
  ASSERT_EQ(put("color", "blue"), 204);
  const std::string second = R"({"peerURLs": ["http://127.0.0.1:2"]})";  // never starts
  ASSERT_EQ(client().Post("/members", second, "")->status, 201);
  EXPECT_EQ(get("/kv/color?serializable=true"), "blue");
  client().set_read_timeout(std::chrono::milliseconds(300));
  const auto response = client().Get("/kv/color?serializable=false");
  EXPECT_FALSE(response && response->status == 200);
}

TEST_F(Api, StatusReportsTheStateHash) {
  const auto state = [this] {
    get("/kv/color");  // waits until earlier writes have been applied
    return nlohmann::json::parse(get("/status"))["stateHash"];
  };
  const auto before = state();
  ASSERT_EQ(client().Put("/kv/color", "blue", "text/plain")->status, 204);
  const auto blue = state();
  EXPECT_NE(blue["hash"], before["hash"]);
  EXPECT_GT(blue["applied"], before["applied"]);
  ASSERT_EQ(client().Delete("/kv/color")->status, 204);
  EXPECT_EQ(state()["hash"], before["hash"]);
}

TEST_F(Api, AcceptsBinaryAndEmptyData) {
  const std::string value("a\0b\r\n", 5);
  EXPECT_EQ(client().Put("/kv/a%2Fb%0A%C3%A9", value, "application/octet-stream")->status,
            204);
  EXPECT_EQ(get("/kv/a/b%0A%C3%A9"), value);
  EXPECT_EQ(client().Put("/kv/empty", "", "text/plain")->status, 204);
  EXPECT_EQ(client().Get("/kv/empty")->status, 200);
}

TEST_F(Api, ServesManyClientsAtOnce) {
  std::vector<csp::Thread> clients;
  for (int i = 0; i < 50; ++i) {
    clients.emplace_back([this, key = "/kv/" + std::to_string(i)] {
      httplib::Client client("127.0.0.1", port());
      EXPECT_EQ(client.Put(key, key, "text/plain")->status, 204);
      EXPECT_EQ(client.Get(key)->body, key);
    });
  }
  for (csp::Thread& client : clients) client.join();
}

TEST_F(Api, HeadReturnsOnlyTheHeaders) {
  ASSERT_EQ(client().Put("/kv/color", "blue", "text/plain")->status, 204);
  const auto answer = client().Head("/kv/color");
  EXPECT_EQ(answer->status, 200);
  EXPECT_EQ(answer->get_header_value("Content-Length"), "4");
}

TEST_F(Api, KeepsAZeroInAKey) {
  ASSERT_EQ(client().Put("/kv/a%00b", "blue", "text/plain")->status, 204);
  EXPECT_EQ(client().Get("/kv/a")->status, 404);
  EXPECT_EQ(get("/kv/a%00b"), "blue");
}

TEST_F(Api, Returns404ForUnknownRoutes) {
  for (const char* path : {"/kv", "/members/abc", "/nothing"}) {
    EXPECT_EQ(client().Get(path)->status, 404) << path;
    EXPECT_EQ(client().Patch(path, "", "")->status, 404) << path;
  }
  EXPECT_EQ(client().Delete("/members/abc/promote")->status, 404);
  EXPECT_EQ(client().Post("/members/promote")->status, 404)
      << "the path has no member ID";
}

TEST_F(Api, RootListsTheRoutes) {
  const std::string all = get("/");
  for (const char* path : {"/kv/KEY", "/keys", "/snapshot", "/members/ID", "/health"}) {
    EXPECT_NE(all.find(path), std::string::npos) << path;
  }
  EXPECT_NE(get("/nothing").find("GET / lists the routes"), std::string::npos);
}

TEST_F(Api, TakesKeysOfThirtyThousandBytes) {
  const std::string longest(30'000, 'k');
  ASSERT_EQ(client().Put("/kv/" + longest, "blue", "text/plain")->status, 204);
  EXPECT_EQ(get("/kv/" + longest), "blue");
  EXPECT_EQ(client().Get("/kv/" + longest + longest)->status, 414);
}

TEST_F(Api, PendingRequestsFailWhenTheMemberStops) {
  // The second member never responds, so no entry can be committed from now on.
  ASSERT_EQ(
      client().Post("/members", R"({"peerURLs": ["http://127.0.0.1:2"]})", "")->status,
      201);
  csp::Thread late([this] {
    httplib::Client waits("127.0.0.1", port());
    EXPECT_EQ(waits.Put("/kv/color", "blue", "text/plain")->status, 503);
  });
  (void)csp::after(std::chrono::milliseconds(100)).recv();  // lets the put arrive
  server().stop();
  late.join();
}

// The membership changes block, because the second member never responds.
TEST_F(LenientApi, ServesStatusWhileMembershipChangesBlock) {
  std::vector<csp::Thread> clients;
  for (int i = 2; i < 12; ++i) {
    clients.emplace_back([this, port = std::to_string(i)] {
      httplib::Client client("127.0.0.1", this->port());
      client.Post("/members", R"({"peerURLs": ["http://127.0.0.1:)" + port + "\"]}", "");
    });
  }
  while (server().members().size() != 2) csp::yield();
  (void)csp::after(std::chrono::milliseconds(100)).recv();  // lets the others block too
  client().set_read_timeout(raftnet::kRequestTimeout / 2);
  EXPECT_TRUE(client().Get("/status"));
  server().stop();
  for (csp::Thread& client : clients) client.join();
}

TEST_F(Api, RejectsAnOversizedBody) {
  EXPECT_EQ(client().Put("/kv/large", std::string(2'000'000, 'x'), "text/plain")->status,
            413);
  const auto inChunks = [sent = 0](std::size_t, httplib::DataSink& sink) mutable {
    const std::string much(1'000'000, 'x');
    if (sent++ < 2) return sink.write(much.data(), much.size());
    sink.done();
    return true;
  };
  EXPECT_EQ(client().Put("/kv/large", inChunks, "text/plain")->status, 413);
  EXPECT_EQ(client().Get("/kv/large")->status, 404);
}

TEST_F(Api, AcceptsAValueOfExactlyTheSizeLimit) {
  const std::string large(raftnet::kMaxRequestBytes, 'x');
  ASSERT_EQ(client().Put("/kv/large", large, "text/plain")->status, 204);
  EXPECT_EQ(get("/kv/large").size(), large.size());
  EXPECT_EQ(client().Put("/kv/large", large + 'x', "text/plain")->status, 413);
}

TEST_F(Api, StatusReportsTheLeaderAndTheMembers) {
  ASSERT_EQ(client().Put("/kv/color", "blue", "text/plain")->status, 204);
  const std::string status = get("/status");
  for (const char* part :
       {R"("name":"one")", R"("lead":"abc")", R"("raftState":"StateLeader")",
        R"("members":[{"id":2748,"name":"one",)"}) {
    EXPECT_NE(status.find(part), std::string::npos) << part << " in " << status;
  }
  EXPECT_NE(get("/metrics").find("\netcd_server_is_leader 1\n"), std::string::npos);
}

TEST_F(Api, AddsAMemberAndRemovesIt) {
  ASSERT_EQ(client().Put("/kv/color", "blue", "text/plain")->status, 204);
  const auto added = client().Post(
      "/members", R"({"peerURLs": ["http://127.0.0.1:2"], "isLearner": true})", "");
  ASSERT_EQ(added->status, 201) << added->body;
  ASSERT_EQ(server().members().size(), 2U);
  const auto second = client().Post(
      "/members", R"({"peerURLs": ["http://127.0.0.1:3"], "isLearner": true})", "");
  EXPECT_EQ(second->status, 409) << "only one learner is allowed";
  const raft::NodeId id = server::membersIn("[" + added->body + "]")->front().id;
  EXPECT_EQ(client().Post("/members/" + raft::hex(id) + "/promote")->status, 412)
      << "the learner has not caught up";
  EXPECT_EQ(client().Delete("/members/" + raft::hex(id))->status, 204);
  EXPECT_EQ(server().members().size(), 1U);
  EXPECT_EQ(client().Delete("/members/" + raft::hex(id))->status, 404);
  EXPECT_EQ(client().Delete("/members/abc")->status, 409)
      << "the last member cannot be removed";
}

// INV-THREE_PROCESSES-4
TEST_F(Api, RejectsAThirdMemberBeforeTheSecondRuns) {
  const auto add = [this](const std::string& port) {
    return client().Post("/members",
                         R"({"peerURLs": ["http://127.0.0.1:)" + port + "\"]}", "");
  };
  EXPECT_EQ(add("2")->status, 201);
  const auto third = add("3");
  EXPECT_EQ(third->status, 412) << third->body;
}

TEST_F(Api, RejectsMalformedPeerUrls) {
  for (const char* body :
       {"", "{}", R"({"peerURLs": []})", R"({"peerURLs": ["ftp://a"]})",
        R"({"peerURLs": ["http://a b:1"]})", R"({"peerURLs": ["http://a\n:1"]})"}) {
    const auto answer = client().Post("/members", body, "");
    EXPECT_EQ(answer->status, 400) << body;
    EXPECT_EQ(answer->body, "expected {\"peerURLs\": [\"http://host:port\"]}\n");
  }
}

TEST_F(Api, RejectsAPeerUrlThatIsInUse) {
  ASSERT_EQ(client().Put("/kv/color", "blue", "text/plain")->status, 204);
  const auto add = [&](const std::string& urls) {
    const std::string body = R"({"isLearner": true, "peerURLs": [)" + urls + "]}";
    const auto answer = client().Post("/members", body, "");
    return std::to_string(answer->status) + ' ' + answer->body;
  };
  EXPECT_EQ(add(R"("http://127.0.0.1:9", "http://127.0.0.1:1")"),
            "409 another member already uses this peer URL: choose another URL, or "
            "remove that member\n");
  EXPECT_TRUE(add(R"("http://127.0.0.1:9", "ftp://a")").starts_with("400 "));
  EXPECT_EQ(client().Post("/members", R"({"peerURLs": ["http://a:1"]}, {})", "")->status,
            400);
  EXPECT_EQ(server().members().size(), 1U);
}

TEST_F(Api, KeepsTheLastVoterEvenIfALearnerExists) {
  ASSERT_EQ(client().Put("/kv/color", "blue", "text/plain")->status, 204);
  const auto added = client().Post(
      "/members", R"({"peerURLs": ["http://127.0.0.1:2"], "isLearner": true})", "");
  ASSERT_EQ(added->status, 201);
  EXPECT_EQ(client().Delete("/members/abc")->status, 409);
  const raft::NodeId id = server::membersIn("[" + added->body + "]")->front().id;
  EXPECT_EQ(client().Delete("/members/" + raft::hex(id))->status, 204);
}

TEST_F(Api, EventsReturnsOnlyThoseAfterSince) {
  ASSERT_EQ(client().Put("/kv/color", "blue", "text/plain")->status, 204);
  const std::string all = get("/events");
  EXPECT_NE(all.find(R"({"number":1,)"), std::string::npos) << all;
  const std::string later = get("/events?since=1");
  EXPECT_EQ(later.find(R"({"number":1,)"), std::string::npos) << later;
  EXPECT_NE(later.find(R"({"number":2,)"), std::string::npos) << later;
}

// A client sends many requests on one keep-alive connection.
TEST_F(Api, AnswersEachRequestOfAConnection) {
  client().set_keep_alive(true);
  for (int i = 0; i < 20; ++i) {
    const std::string value(static_cast<std::size_t>(i % 3 * 1000), 'x');
    ASSERT_EQ(client().Put("/kv/color", value, "text/plain")->status, 204);
    ASSERT_EQ(get("/kv/color"), value);
    ASSERT_EQ(client().Get("/kv/colour")->status, 404);
  }
}

// Each attempt opens a socket, which must not leak if the attempt is repeated.
TEST(ListenAt, ClosesItsSocketIfThePortIsInUse) {
  const int first = *raftnet::listenAt("http://127.0.0.1:0");
  sockaddr_in address{};
  socklen_t size = sizeof(address);
  getsockname(first, reinterpret_cast<sockaddr*>(&address), &size);
  const std::string url = "http://127.0.0.1:" + std::to_string(ntohs(address.sin_port));
  const auto lowestFree = [&] {
    const int number = ::dup(first);
    ::close(number);
    return number;
  };
  const int before = lowestFree();
  EXPECT_EQ(raftnet::listenAt(url).error(), std::errc::address_in_use);
  EXPECT_EQ(lowestFree(), before);
  ::close(first);
}

TEST(Sockets, RecognizeTheSameAddressUnderDifferentNames) {
  EXPECT_TRUE(raftnet::isSameAddress("http://127.0.0.1:1", "http://localhost:1"));
  EXPECT_TRUE(raftnet::isSameAddress("http://0.0.0.0:1", "http://10.0.0.1:1"));
  EXPECT_FALSE(raftnet::isSameAddress("http://127.0.0.1:1", "http://127.0.0.1:2"));
  EXPECT_FALSE(raftnet::isSameAddress("http://127.0.0.1:1", "http://127.0.0.2:1"));
}

// A worker that responds wakes the server's thread, so that thread must outlive the
// handler's workers.
TEST(HttpServer, StopsAfterItsHandlerIsDestroyed) {
  std::string url = "http://127.0.0.1:";
  bool isThere = false;
  const auto look = [&](void*) {
    const auto socket = raftnet::connectTo(url);
    if (socket) isThere = ::close(*socket) == 0;
  };
  auto http = *raftnet::HttpServer::open(
      url + "0",
      [last = std::shared_ptr<void>(nullptr, look)](const raftnet::HttpCall&) {});
  url += std::to_string(http->port());
  http.reset();
  EXPECT_TRUE(isThere);
}

// A Batcher needs the size, and a request's deadline counts from its arrival.
TEST(HttpCall, ReportsItsSizeAndArrivalTime) {
  std::size_t size = 0;
  raftnet::HttpRequest request;
  const auto http = *raftnet::HttpServer::open("http://127.0.0.1:0",
                                               [&](const raftnet::HttpCall& call) {
                                                 size = call.size();
                                                 request = call.request();
                                               });
  const auto before = csp::Clock::now();
  httplib::Client client("127.0.0.1", http->port());
  EXPECT_EQ(client.Put("/kv/color", "blue", "text/plain")->status, 503)
      << "the handler sent no response";
  EXPECT_EQ(size, std::string("/kv/colorblue").size());
  EXPECT_GE(request.came, before);
  EXPECT_FALSE(raftnet::Deadline(request).ctx.err());
  request.came -= raftnet::kRequestTimeout;
  EXPECT_TRUE(raftnet::Deadline(request).ctx.err());
}

}  // namespace
}  // namespace kv
