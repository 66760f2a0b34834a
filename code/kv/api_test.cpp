#include "kv/api.hpp"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <ctime>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "csp/eventually_test.hpp"
#include "kv/api_test.hpp"
#include "raftnet/responses.hpp"
#include "raftnet/sockets.hpp"
#if STAGE >= PLANTED_BUGS
#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "kv/routes_test.hpp"
#include "kv/store_metrics.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/members_api.hpp"
#include "raftdaemon/metrics.hpp"
#include "rafthttp/http.hpp"
#endif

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
  EXPECT_TRUE(csp::eventually([&] { return server().metrics().proposalsPending > 0; }));
  server().stop();
  late.join();
}

// The membership changes block, because the second member never responds.
TEST_F(LenientApi, ServesStatusWhileMembershipChangesBlock) {
  isPatient_ = true;
  std::vector<csp::Thread> clients;
  for (int i = 2; i < 12; ++i) {
    clients.emplace_back([this, port = std::to_string(i)] {
      httplib::Client client("127.0.0.1", this->port());
      client.Post("/members", R"({"peerURLs": ["http://127.0.0.1:)" + port + "\"]}", "");
    });
  }
  EXPECT_TRUE(
      csp::eventually([&] { return queued_ == 10 && server().members().size() == 2; }));
  client().set_read_timeout(std::chrono::seconds(30));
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
TEST(Responses, AFullApplyQueueIsReportedAsADroppedProposal) {
  const auto full = raftnet::responseFor(make_error_code(std::errc::no_buffer_space));
  EXPECT_EQ(full.status, 503);
  EXPECT_EQ(full.body, raftnet::responseFor(base::Errc::ProposalDropped).body);
}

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

#if STAGE >= PLANTED_BUGS
// The complete responses of the routes, on members with and without a leader.

using raftdaemon::test::expectLike;

TEST_F(Routes, WithoutALeaderOnlyLocalRequestsSucceed) {
  start(2);
  store_.apply({.data = Request{.changes = {{"a", "1"}}}.encode()});
  const char* const cases[][3] = {
      {"GET", "/kv/a?late", "503 *"},
      {"GET", "/kv/a?late&serializable=no", "503 *"},
      {"GET", "/kv/a?late&serializable", "200 1"},
      {"GET", "/kv/b?late&serializable", "404 key not found\n"},
      {"GET", "/keys?late", "503 *"},
      {"GET", "/keys?late&limit=1x", "400 the limit parameter *"},
      {"GET", "/keys?late&limit=99999999999999999999", "400 the limit parameter *"},
      {"GET", "/snapshot?late", "503 *"},
      {"GET", "/health?late&serializable=false", "503 *RAFT NO LEADER*"},
      {"GET", "/members?late", "200 ?{\"id\":1,*\"raftID\":\"2\"}?\n"},
      {"DELETE", "/members/9?late", "404 member not found\n"},
      {"POST", "/members/1", "404 unknown path or method*"},
      {"DELETE", "/members1", "404 unknown path or method*"},
      {"POST", "/status", "404 unknown path or method*"},
      {"POST", "/keys", "404 unknown path or method*"},
      {"POST", "/snapshot", "404 unknown path or method*"},
      {"POST", "/kv/a?late", "404 unknown path or method*"}};
  for (const auto& [method, path, response] : cases) {
    SCOPED_TRACE(path);
    expectLike(send(method, path), response);
  }
}

TEST_F(Routes, AMemberThatKnowsNoMembersYetDoesNotDenyThatTheyExist) {
  start(0);
  expectLike(send("DELETE", "/members/2?late"), "503 *");
  EXPECT_EQ(send("GET", "/members?late"), "200 []\n");
}

TEST_F(Routes, AMemberWhoseLeaderDoesNotRespondIsUnhealthy) {
  start(2);
  receive({.type = raftpb::MessageType::MsgHeartbeat});
  while (server_->status().softState.lead == raft::kNone) csp::yield();
  expectLike(send("GET", "/health?late"),
             "503 {\"health\":\"false\",\"reason\":\"RANGE ERROR:?*\"}\n");
  EXPECT_EQ(metric("etcd_server_is_leader"), 0);
}

TEST_F(Routes, TheQuotaAdmitsAPutThatFitsExactlyAndEveryDeletion) {
  flags_.quotaBytes = 10;
  start(1);
  EXPECT_EQ(send("PUT", "/kv/a", "12345"), "204 ");
  expectLike(send("PUT", "/kv/b", ""), "507 storage quota exceeded*");
  EXPECT_EQ(send("DELETE", "/kv/a"), "204 ");
  expectLike(send("PUT", "/kv/a", "123456"), "507 *");
  expectLike(metricsOf(flags_, store_), "*\netcd_server_quota_backend_bytes 10\n");
}

TEST_F(Routes, ALimitAboveOneBatchOfKeysIsExact) {
  start(1);
  Request request;
  for (int key = 100; key < 400; ++key) request.changes.push_back({base::text(key), ""});
  store_.apply({.data = request.encode()});
  expectLike(send("GET", "/keys?limit=150"), "200 100\n*\n199\n200\n*\n249\n");
}

TEST_F(Routes, ALearnerThatHasCaughtUpIsPromotedOnlyIfItIsReachable) {
  start(1);
  ASSERT_EQ(send("PUT", "/kv/a", "1"), "204 ");
  expectLike(send("POST", "/members", R"({"peerURLs": ["unix:2"], "isLearner": true})"),
             "201 *");
  const raft::NodeId learner = server_->members().at(1).id;
  const std::string path = "/members/" + raft::hex(learner) + "/promote";
  std::string response = send("POST", path);
  expectLike(response, "412 cannot promote the learner*");
  while (response.starts_with("412 cannot promote the learner")) {
    const raft::Status status = server_->status();
    EXPECT_FALSE(server_->process({}, {.type = raftpb::MessageType::MsgAppResp,
                                       .to = 1,
                                       .from = learner,
                                       .term = status.hardState.term,
                                       .index = status.hardState.commit}));
    response = send("POST", path);
  }
  // The learner has no connection, so it would not count towards the new quorum.
  expectLike(response, "412 the change would leave too few reachable voters*");
  EXPECT_EQ(metric("etcd_server_is_learner"), 0);
}

TEST(PeerUrls, ConsistOfVisibleAsciiCharacters) {
  using raftdaemon::PeerUrls;
  const auto check = [](const char* url) {
    return raftdaemon::checkPeerUrls({.peerUrls = {url}}, {});
  };
  EXPECT_EQ(check("unix:!~"), PeerUrls::Valid);
  EXPECT_EQ(check("unix:a b"), PeerUrls::Malformed);
  EXPECT_EQ(check("unix:a\x7F"), PeerUrls::Malformed);
}

TEST_F(Routes, MetricsReportTheServersCountersUnderTheirTypes) {
  start(2);
  server::Metrics& counted = server_->metrics();
  counted.snapshotSync.add(std::chrono::seconds(1));
  counted.answered(server::RequestType::Txn, false, std::chrono::seconds(2));
  counted.answered(server::RequestType::Alarm, true, std::chrono::seconds(3));
  counted.with(2, [](server::Metrics::OfPeer& peer) { peer.sendFailures = 40; });
  const std::string all = raftdaemon::metricsOf(flags_, *server_);
  for (const char* lines :
       {"etcd_server_is_learner 0", "etcd_server_proposals_committed_total 2",
        "etcd_server_proposals_applied_total 2",
        "# TYPE etcd_snap_fsync_duration_seconds histogram\n*seconds_sum 1",
        "# TYPE etcd_server_request_duration_seconds histogram",
        "*_sum{success=\"false\",type=\"Txn\"} 2",
        "*_sum{success=\"true\",type=\"Alarm\"} 3",
        "# TYPE etcd_network_active_peers gauge\n*{Local=\"1\",Remote=\"2\"} 0",
        "etcd_network_peer_sent_failures_total{To=\"2\"} 4?",
        "etcd_network_peer_sent_bytes_total{To=\"2\"} 0",
        "etcd_network_peer_received_bytes_total{From=\"2\"} 0",
        "etcd_network_peer_round_trip_time_seconds_count{To=\"2\"} 0"}) {
    expectLike(all, base::text("*\n", lines, "\n*"));
  }
  EXPECT_EQ(all.find("To=\"1\""), std::string::npos) << "a member is not its own peer";
  EXPECT_EQ(raftdaemon::metricLines("gauge", "other", 1),
            "# TYPE other gauge\nother 1\n");
}

TEST_F(Routes, MetricsReportTheDirectoryAndTheProcess) {
  start(2);
  EXPECT_EQ(metric("raftkv_disk_used_bytes"), -1) << "the directory does not exist";
  raftdaemon::test::writeFile("d/a", "123");
  raftdaemon::test::writeFile("d/b", "45");
  raftdaemon::test::writeFile("d/folder/c", "6");
  EXPECT_EQ(metric("raftkv_disk_used_bytes"), 5);

  EXPECT_GT(metric("process_virtual_memory_bytes"),
            metric("process_resident_memory_bytes"));
  rlimit limit{};
  ::getrlimit(RLIMIT_AS, &limit);
  EXPECT_EQ(metric("process_virtual_memory_max_bytes"),
            static_cast<double>(limit.rlim_cur));

  const auto cpuSeconds = [] {
    return static_cast<double>(std::clock()) / CLOCKS_PER_SEC;
  };
  while (cpuSeconds() < 0.05) continue;
  const double before = cpuSeconds();
  const double reported = metric("process_cpu_seconds_total");
  EXPECT_GE(reported, before - 0.02) << "the value is rounded down to 0.01";
  EXPECT_LE(reported, cpuSeconds() + 0.01);
}

TEST(StoreContents, TheSizeFollowsOverwritesDeletionsAndRestores) {
  Store store;
  const auto size = [&store] {
    return base::text(store.size().keys, " ", store.size().bytes);
  };
  store.apply({.data = Request{.changes = {{"ab", "123"}, {"c", "4"}}}.encode()});
  const std::string saved = store.save();
  EXPECT_EQ(size(), "2 7");
  store.apply({.data = Request{.changes = {{"ab", "1"}, {"b"}, {"c"}}}.encode()});
  EXPECT_EQ(size(), "1 3");
  store.restore(saved);
  EXPECT_EQ(size(), "2 7");
}

TEST(StoreContents, AListingStartsAtThePrefixOrAfterTheGivenKey) {
  Store store;
  store.apply(
      {.data =
           Request{.changes = {{"", ""}, {"a", ""}, {"aa", ""}, {"b", ""}, {"bb", ""}}}
               .encode()});
  const auto keys = [&store](const char* prefix, const char* after) {
    return raftdaemon::test::linesOf(store.keys(prefix, after, 2));
  };
  EXPECT_EQ(keys("", ""), "\na\n");
  EXPECT_EQ(keys("b", "a"), "b\nbb\n");
  EXPECT_EQ(keys("b", "b"), "bb\n");
}

TEST(StoreContents, AChangeOfAnUnknownKindIsNotARequest) {
  std::string data = Request{.changes = {{"a", "1"}}}.encode();
  data[8] = 2;  // the byte after the request's ID
  EXPECT_FALSE(Request::decode(data));
  data[8] = 0;
  EXPECT_FALSE(Request::decode(data.substr(0, 10))) << "the key is truncated";
}
#endif

}  // namespace
}  // namespace kv
