// Tests that the client port serves over HTTP/2 what it serves over HTTP/1.1.
#include <gmock/gmock.h>

#include <sstream>

#include "etcdserver/encoding/json.hpp"
#include "etcdserver/encoding/sha256.hpp"
#include "etcdserver/testing/raw_http_test.hpp"
#include "etcdserver/testing/talk_test.hpp"
#include "grpc/http_client_test.hpp"
#include "rafthttp/certificates_test.hpp"

namespace etcdserver {
namespace {

using namespace test;
using grpc::test::Http2Client;
using grpc::test::HttpReply;
using testing::HasSubstr;
using testing::StartsWith;

constexpr const char* kWatchOfA = R"({"create_request":{"key":"YQ=="}})";

TEST(Http2Routes, RespondAsOverHttp1) {
  Etcds etcds(1);
  etcds.put(1, "a", "1");
  Http2Client client(etcds.port(1));
  const std::string key = R"({"key":"YQ=="})";
  const std::string oversized = key + std::string(3'000'000, ' ');
  const std::pair<std::string, std::string> requests[] = {
      {"GET /health", ""},
      {"GET /livez", ""},
      {"GET /readyz?verbose&exclude=non%5flearner", ""},
      {"HEAD /version", ""},
      {"GET /members", ""},
      {"POST /metrics", ""},
      {"GET /nosuch", ""},
      {"OPTIONS /v3/kv/put", key},
      {"POST /v3/kv/range", key},
      {"POST /v3beta/kv/range", key},
      {"POST /v3/kv/range", "nonsense"},
      {"POST /v3/watch", "nonsense"},
      {"POST /v3/election/leader", R"({"name":"eA=="})"},
      {"POST /v3/kv/put", oversized},
      {"POST /members", oversized}};
  for (const auto& [line, body] : requests) {
    const std::string old = RawHttp(etcds, line + " HTTP/1.1", body).readUntil();
    HttpReply& reply = client.fetch(line, body);
    EXPECT_EQ(reply.statusAndBody(),
              old.substr(9, 4) + old.substr(old.find("\r\n\r\n") + 4))
        << line;
    EXPECT_THAT(old, HasSubstr("Content-Type: " + reply.headers["content-type"] + "\r"));
    EXPECT_EQ(reply.headers["access-control-allow-origin"], "*") << line;
  }
  EXPECT_THAT(client.fetch("GET /metrics").body, HasSubstr("etcd_server_has_leader 1"));
}

TEST(Http2Routes, CheckTheOriginAndWithoutTlsTheHost) {
  const rafthttp::Authority authority("ca");
  rafthttp::TlsInfo tls = authority.sign("member", "IP:127.0.0.1");
  tls.trustedCaFile.clear();
  for (const bool hasTls : {false, true}) {
    Etcds etcds(1, {.clientTls = hasTls ? tls : rafthttp::TlsInfo(),
                    .cors = {"http://a"},
                    .hostWhitelist = {"good"}});
    Http2Client client(etcds.port(1), hasTls ? &tls : nullptr);
    if (hasTls) {
      EXPECT_EQ(client.protocol(), "h2");
    }
    EXPECT_EQ(client.fetch("GET /version", "", {{"host", "good"}}).headers[":status"],
              hasTls ? "200" : "421");
    client.authority = "good:2379";
    for (const std::string origin : {"http://a", "http://b"}) {
      HttpReply& reply = client.fetch("GET /version", "", {{"origin", origin}});
      EXPECT_EQ(reply.headers[":status"], "200");
      EXPECT_EQ(reply.headers["access-control-allow-origin"],
                origin == "http://a" ? origin : "");
    }
  }
}

// A connection may have only 1,000 short calls in progress.
TEST(Http2Streams, WatchersShareAConnectionWithPutsAndEndWhenCancelled) {
  Etcds etcds(1);
  Http2Client client(etcds.port(1));
  std::vector<HttpReply*> watchers;
  while (watchers.size() < 1100) {
    watchers.push_back(&client.start("POST /v3/watch", kWatchOfA));
    ASSERT_TRUE(client.untilBodyHas(*watchers.back(), R"("created":true)"));
  }
  client.fetch("POST /v3/kv/put", R"({"key":"YQ==","value":"MQ=="})");
  for (const HttpReply* each : watchers) {
    ASSERT_TRUE(client.untilBodyHas(*each, R"("value":"MQ==")"));
    client.cancel(*each);
  }
  EXPECT_TRUE(eventually([&] {
    return etcds.store(1).withWatchers([](auto& all, auto&) {
      const auto [streams, count, unsynced] = all.census();
      return streams == 0;
    });
  }));
}

TEST(Http2Streams, AnswerEachKeepAliveOfABody) {
  Etcds etcds(1);
  grant(etcds, 1, 11, 600);
  Http2Client client(etcds.port(1));
  for (const std::size_t count : {0U, 1U, 5000U}) {
    std::string body;
    for (std::size_t i = 0; i < count; ++i) body += R"({"ID":11})";
    HttpReply& reply = client.fetch("POST /v3/lease/keepalive", body);
    EXPECT_EQ(reply.headers[":status"], "200");
    EXPECT_EQ(countOf(R"("ID":"11","TTL":"600")", reply.body), count);
  }
}

TEST(Http2Streams, SendASnapshotWithItsChecksum) {
  Etcds etcds(1);
  etcds.put(1, "a", std::string(1'000'000, 'x'));
  Http2Client client(etcds.port(1));
  std::istringstream lines(client.fetch("POST /v3/maintenance/snapshot").body);
  std::string file;
  for (std::string line; std::getline(lines, line);) {
    file += *fromBase64(Json::parse(line).at("result").at("blob"));
  }
  ASSERT_GT(file.size(), 1'000'000U);
  Sha256 sum;
  sum.add(file.substr(0, file.size() - 32));
  EXPECT_EQ(file.substr(file.size() - 32), sum.take());
}

TEST(Http2Streams, ALockWaitsForTheUnlockOnItsOwnConnection) {
  Etcds etcds(1);
  Http2Client client(etcds.port(1));
  const std::string lock = R"({"name":"eA=="})";
  const Json held = Json::parse(client.fetch("POST /v3/lock/lock", lock).body);
  HttpReply& waiting = client.start("POST /v3/lock/lock", lock);
  client.fetch("POST /v3/kv/put", R"({"key":"YQ=="})");
  EXPECT_FALSE(waiting.hasEnded);
  client.fetch("POST /v3/lock/unlock", Json{{"key", held.at("key")}}.dump());
  EXPECT_TRUE(client.untilBodyHas(waiting, R"("key":)"));
}

TEST(Http2Streams, AWatchEndsWithAnErrorLineAtAShutdown) {
  Etcds etcds(1);
  std::optional<Http2Client> client(etcds.port(1));
  HttpReply& watch = client->start("POST /v3/watch", kWatchOfA);
  ASSERT_TRUE(client->untilBodyHas(watch, "created"));
  csp::Thread stopper([&] { etcds.stop(1); });
  EXPECT_TRUE(client->until([&] { return watch.hasEnded; }));
  EXPECT_THAT(watch.body,
              HasSubstr(R"("code":14,"message":"etcdserver: server stopped)"));
  client.reset();
  stopper.join();
}

// The server does not offer WebSocket over HTTP/2, so clients open an HTTP/1.1
// connection.
TEST(Http2Streams, CannotBeUpgradedToWebSocket) {
  Etcds etcds(1);
  Http2Client client(etcds.port(1));
  HttpReply& reply = client.fetch("GET /v3/watch", "",
                                  {{"upgrade", "websocket"},
                                   {"connection", "upgrade"},
                                   {"sec-websocket-version", "13"},
                                   {"sec-websocket-key", "a2V5"}});
  EXPECT_THAT(reply.statusAndBody(), StartsWith("501 "));
}

}  // namespace
}  // namespace etcdserver
