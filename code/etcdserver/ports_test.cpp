// Tests the routes and limits of the client ports, the metrics ports and the probes.
#include "etcdserver/ports.hpp"

#include <gmock/gmock.h>

#include "etcdserver/monitoring/metrics_ports.hpp"
#include "etcdserver/testing/solo_member_test.hpp"

namespace etcdserver::test {
namespace {

constexpr const char* kAnyClientPort = "http://127.0.0.1:0";

void echoRequestPath(raftnet::HttpCall call) {
  call.answer({.body = "passed on: " + call.request().path});
}

struct PortsOfSolo : SoloPart<Ports> {
  explicit PortsOfSolo(SoloMember& member)
      : SoloPart(member, raftnet::HttpServer::Handle(echoRequestPath)) {
    curl.set_read_timeout(60s);
  }

  httplib::Client curl{"127.0.0.1", port()};
};

struct ReadinessLines {
  raft::Logger logger() {
    return [this](raft::Level, const std::string& line) {
      if (line == "ready to serve client requests") ++count;
    };
  }

  csp::Atomic<int> count = 0;
};

TEST(PortRoutes, OfMonitoringAcceptOnlyGetAndSaySo) {
  SoloMember member({.flags = {.listenClientUrl = kAnyClientPort}});
  PortsOfSolo ports(member);
  for (const char* path :
       {"/version", "/health", "/metrics", "/debug/vars", "/livez", "/readyz"}) {
    const httplib::Result result = ports.curl.Post(path, "", "text/plain");
    ASSERT_EQ(statusAndBody(result), "405 Method Not Allowed\n") << path;
    EXPECT_EQ(result->get_header_value("Allow"), "GET") << path;
  }
  EXPECT_EQ(ports.curl.Get("/metrics")->get_header_value("Content-Type"),
            "text/plain; version=0.0.4");
  for (const std::string path : {"/health", "/members", "/status"}) {
    EXPECT_EQ(statusAndBody(ports.curl.Get(path)), "200 passed on: " + path);
  }
}

TEST(PortRoutes, OfTheGatewayAreUnknownIfItIsOff) {
  SoloMember member(
      {.flags = {.listenClientUrl = kAnyClientPort, .enableGrpcGateway = false}});
  PortsOfSolo ports(member);
  EXPECT_EQ(statusAndBody(ports.curl.Post("/v3/kv/range", "{}", "text/plain")),
            "404 " + raftnet::notFound().body);
}

TEST(PortLimits, AllowHalfAMebibyteAboveTheRequestLimitAndAThirdMoreForJson) {
  SoloMember member(
      {.flags = {.listenClientUrl = kAnyClientPort, .maxRequestBytes = 1000}});
  PortsOfSolo ports(member);
  constexpr std::size_t kMaxMessageBytes = 1000 + (512U << 10U);
  const auto grpcCode = [&](std::size_t bytes) {
    const auto client =
        *grpc::Client::open(base::text("http://127.0.0.1:", ports.port()));
    return client->call(kStatus, std::string(bytes, 'x')).status.code;
  };
  EXPECT_EQ(grpcCode(kMaxMessageBytes), Code::Ok);
  EXPECT_EQ(grpcCode(kMaxMessageBytes + 1), Code::ResourceExhausted);
  const auto post = [&](const char* path, std::size_t bytes) {
    return statusAndBody(ports.curl.Post(path, std::string(bytes, ' '), "text/plain"));
  };
  EXPECT_EQ(post("/members", kMaxMessageBytes / 3 * 4), "200 passed on: /members");
  EXPECT_THAT(post("/v3/kv/put", kMaxMessageBytes / 3 * 4 + 1),
              testing::HasSubstr(R"({"error":"grpc: received message larger than max)"));
}

TEST(PortReadiness, IsLoggedOnceTheMemberHasALeaderAndHasPublishedItsUrls) {
  ReadinessLines lines;
  SoloMember member(
      {.flags = {.listenClientUrl = kAnyClientPort}, .logger = lines.logger()});
  const PortsOfSolo ports(member);
  EXPECT_TRUE(eventually([&] { return lines.count == 1; }));
}

TEST(PortReadiness, IsNotLoggedBeforeTheMemberHasPublishedItsUrls) {
  for (const bool hasLeader : {false, true}) {
    ReadinessLines lines;
    SoloWithoutLeader member({.listenClientUrl = kAnyClientPort}, lines.logger());
    if (hasLeader) member.follow();
    { const PortsOfSolo ports(member); }  // waits for the thread that would log the line
    EXPECT_EQ(lines.count.load(), 0);
  }
}

TEST(PortDrain, WithoutOpenCallsEndsWithoutAWarning) {
  csp::Atomic<bool> hasWarned = false;
  const auto logger = [&](raft::Level, const std::string& line) {
    if (line.ends_with("stopping anyway")) hasWarned = true;
  };
  SoloMember member({.flags = {.listenClientUrl = kAnyClientPort}, .logger = logger});
  PortsOfSolo ports(member);
  ports.drain();
  EXPECT_TRUE(member.service.isDraining->load());
  EXPECT_FALSE(hasWarned.load());
}

TEST(MetricsPortRoutes, IncludeTheProbesAndTheirSingleChecks) {
  const fs::TestFolder folder;
  const raftdaemon::Flags flags{.listenMetricsUrl = "unix://" + folder.path() + "/m"};
  const auto ports = openMetricsPorts(flags, echoRequestPath);
  const auto curl = rafthttp::newClient(flags.listenMetricsUrl, {});
  for (const std::string path :
       {"/metrics", "/health", "/livez", "/readyz", "/livez/a", "/readyz/a"}) {
    EXPECT_EQ(statusAndBody(curl->Get(path)), "200 passed on: " + path);
  }
  for (const char* path : {"/livezz", "/readyzz", "/metrics/a", "/health/a"}) {
    EXPECT_EQ(statusAndBody(curl->Get(path)),
              "404 this port serves only GET /metrics, /health, /livez and /readyz\n");
  }
}

TEST(ProbePaths, AreTheTwoRootsAndWhatIsBelowThem) {
  for (const char* path : {"/livez", "/readyz", "/livez/", "/readyz/a/b"}) {
    EXPECT_TRUE(isProbePath(path)) << path;
  }
  for (const char* path : {"", "/", "/livezz", "/a/livez", "/health"}) {
    EXPECT_FALSE(isProbePath(path)) << path;
  }
}

TEST(ProbePaths, OnlyTheParameterExcludeExcludesACheck) {
  raftnet::HttpRequest request;
  request.parameters = {{"include", "a"}, {"exclude", "b"}};
  EXPECT_FALSE(isExcluded(request, "a"));
  EXPECT_TRUE(isExcluded(request, "b"));
}

TEST(ProbeOfALearner, FailsOnlyAtTheLearnerItself) {
  const server::test::FakePeer leader("3.6.0");
  const server::test::FakePeer learner("3.6.0");
  for (const bool isLearner : {false, true}) {
    SoloMember member({.flags = {.listenClientUrl = kAnyClientPort},
                       .urlsOfVoter9 = {leader.url()},
                       .isLearner = isLearner});
    if (!isLearner) {
      member.receiveMembers(3,
                            {{.id = 8, .peerUrls = {learner.url()}, .isLearner = true}});
      ASSERT_TRUE(eventually([&] { return member.server.members().size() == 3; }));
    }
    PortsOfSolo ports(member);
    EXPECT_EQ(statusAndBody(ports.curl.Get("/readyz?exclude=linearizable_read")),
              isLearner ? "503 [+]data_corruption ok\n[+]serializable_read ok\n"
                          "[-]non_learner failed: not supported for learner\n\n"
                        : "200 ok\n");
  }
}

}  // namespace
}  // namespace etcdserver::test
