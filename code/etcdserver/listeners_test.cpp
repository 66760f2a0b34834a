// Tests the metrics ports, the HTTP ports, and the limit on streams.
#include <gtest/gtest.h>

#include <string>

#include "etcdserver/client_listeners.hpp"
#include "etcdserver/testing/members_test.hpp"
#include "grpc/http_client_test.hpp"
#include "rafthttp/certificates_test.hpp"
#include "rafthttp/http.hpp"

namespace etcdserver {
namespace {

using namespace test;

int statusOfResponse(const httplib::Result& response) {
  return response ? response->status : 0;
}

constexpr const char* kJsonPut = R"({"key": "YQ==", "value": "MQ=="})";

TEST(Listeners, AMetricsPortServesMonitoringAndNothingElse) {
  const fs::TestFolder folder;
  const std::string url = "unix://" + folder.path() + "/metrics";
  Etcds etcds(1, {.listenMetricsUrl = url});
  const auto curl = rafthttp::newClient(url, {});
  EXPECT_EQ(statusOfResponse(curl->Get("/metrics")), 200);
  EXPECT_EQ(statusOfResponse(curl->Get("/health?serializable=true")), 200);
  for (const char* path : {"/", "/members", "/status", "/version", "/readyz/../status"}) {
    EXPECT_EQ(statusOfResponse(curl->Get(path)), 404) << path;
  }
  for (const char* path : {"/v3/kv/put", "/members", "/health"}) {
    EXPECT_EQ(statusOfResponse(curl->Post(path, kJsonPut, "text/plain")), 404) << path;
  }
  const std::string put = pb::marshal(pb::PutRequest{.key = "a"});
  EXPECT_NE((*grpc::Client::open(url))->call(kPut, put).status.code, Code::Ok);
  EXPECT_EQ(etcds.get(1), "");
}

TEST(Listeners, HttpUrlsTakeHttpAwayFromTheClientUrls) {
  const fs::TestFolder folder;
  const std::string url = "unix://" + folder.path() + "/http";
  Etcds etcds(1, {.listenClientHttpUrl = url});
  const auto curl = rafthttp::newClient(url, {});
  EXPECT_EQ(statusOfResponse(curl->Post("/v3/kv/put", kJsonPut, "text/plain")), 200);
  EXPECT_NE(etcds.get(1), "");
  EXPECT_FALSE(httplib::Client("127.0.0.1", etcds.port(1)).Get("/version"));
  grpc::test::Http2Client http2(etcds.port(1));
  EXPECT_EQ(http2.fetch("GET /version").headers[":status"], "415");
  EXPECT_EQ((*grpc::Client::open(url))->call(kRange, "").status.code,
            Code::Unimplemented);
}

TEST(Listeners, AnAddressServesPlainTextBesideTlsOnlyIfItIsListedWithBoth) {
  const fs::TestFolder folder;
  const rafthttp::Authority authority("ca");
  const rafthttp::TlsInfo tls = authority.sign("member", "DNS:both,DNS:only");
  const std::string both = "://" + folder.path() + "/both";
  const std::string only = "://" + folder.path() + "/only";
  const std::string urls = "unix" + both + ",unixs" + both + ",unixs" + only;
  const Etcds etcds(1, {.clientTls = tls, .listenClientHttpUrl = urls});
  const auto statusAt = [&](const std::string& url) {
    return statusOfResponse(rafthttp::newClient(url, tls)->Get("/version"));
  };
  EXPECT_EQ(statusAt("unix" + both), 200);
  EXPECT_EQ(statusAt("unixs" + both), 200);
  EXPECT_EQ(statusAt("unixs" + only), 200);
  EXPECT_EQ(statusAt("unix" + only), 0);
}

TEST(Listeners, MaxConcurrentStreamsLimitsEachConnectionSeparately) {
  grpc::test::Served served(withStreamLimit({}, {.maxConcurrentStreams = 2}));
  const auto full = served.client();
  ASSERT_EQ(full->call("/echo", "").status.code, Code::Ok);  // receives the limit
  for (int i = 0; i < 3; ++i) full->ask("/long", "", [](grpc::Reply) {});
  const auto hasCalls = [&](std::size_t count) {
    return eventually(
        [&] { return full->write() && full->read() && served.kept.size() == count; });
  };
  ASSERT_TRUE(hasCalls(2));
  EXPECT_EQ(served.client()->call("/echo", "").status.code, Code::Ok);
  EXPECT_EQ(served.kept.size(), 2U);
  (*served.kept.recv())->answer("");
  EXPECT_TRUE(hasCalls(2)) << "the third call starts when a stream is free";
}

TEST(Listeners, EtcdsDefaultForMaxConcurrentStreamsKeepsTheDefaultLimits) {
  const grpc::Limits limits =
      withStreamLimit({}, {.maxConcurrentStreams = 4'294'967'295});
  EXPECT_EQ(limits.streams, grpc::Limits().streams);
  EXPECT_TRUE(limits.reservesStreams);
}

#if STAGE >= PLANTED_BUGS
TEST(ClientStreamLimit, ReplacesTheDefaultAndItsReserveOnlyIfItIsLower) {
  for (const std::uint32_t flag : {0U, 99U, 100U, 101U}) {
    const grpc::Limits limits =
        withStreamLimit({.streams = 100}, {.maxConcurrentStreams = flag});
    EXPECT_EQ(limits.streams, flag == 99 ? 99U : 100U);
    EXPECT_EQ(limits.reservesStreams, flag != 99);
  }
}
#endif

}  // namespace
}  // namespace etcdserver
