// Tests the gateway's streams, over HTTP and over WebSocket.
#include "etcdserver/gateway/json_stream.hpp"

#include <gmock/gmock.h>

#include <sstream>

#include "etcdserver/encoding/sha256.hpp"
#include "etcdserver/gateway/websocket.hpp"
#include "etcdserver/testing/raw_http_test.hpp"
#include "etcdserver/testing/talk_test.hpp"

namespace etcdserver {
namespace {

using namespace test;
using namespace std::string_literals;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

constexpr const char* kPostKeepAlive = "POST /v3/lease/keepalive HTTP/1.1";

struct RawWebSocket : RawHttp {
  RawWebSocket(Etcds& etcds, const char* path, int version = 13) : RawHttp(etcds) {
    send(base::text("GET ", path, " HTTP/1.1\r\nHost: x\r\nUpgrade: WebSocket\r\n",
                    "Connection: keep-alive, Upgrade\r\nSec-WebSocket-Version: ", version,
                    "\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"));
    handshake = readUntil("\r\n\r\n");
  }
  // Sends a short frame whose mask is zero. The default is a whole text message.
  void say(const std::string& payload, char first = '\x81') const {
    send(std::string{first, static_cast<char>(0x80U | payload.size()), 0, 0, 0, 0} +
         payload);
  }

  std::string handshake;
};

TEST(JsonStream, AnswersEachKeepAliveOfABody) {
  Etcds etcds(1);
  grant(etcds, 1, 11, 600);
  const auto renewals = [&](const std::string& body) {
    const std::string response = RawHttp(etcds, kPostKeepAlive, body).readUntil();
    EXPECT_THAT(response, StartsWith("HTTP/1.1 200 "));
    EXPECT_THAT(response, HasSubstr("Access-Control-Allow-Origin: *\r\n"));
    EXPECT_THAT(response, EndsWith("\r\n0\r\n\r\n"));
    return countOf(R"("ID":"11","TTL":"600")", response);
  };
  EXPECT_EQ(renewals("{\"ID\":11}\n{\"ID\":12}{\"x\":\"}\\\"\",\"ID\":11} \r\n"), 2U);
  EXPECT_EQ(renewals(R"({"ID":11} nonsense {"ID":11})"), 1U);
  EXPECT_EQ(renewals(" \n"), 0U);
  std::string many;  // their responses do not fit into the socket's buffer
  for (int i = 0; i < 3000; ++i) many += R"({"ID":11})";
  EXPECT_EQ(renewals(many), 3000U);
  EXPECT_THAT(RawHttp(etcds, kPostKeepAlive, "nonsense").readUntil(),
              StartsWith("HTTP/1.1 400 "));
}

TEST(JsonStream, IsNotChunkedForHttp10) {
  Etcds etcds(1);
  const std::string response =
      RawHttp(etcds, "POST /v3/lease/keepalive HTTP/1.0", R"({"ID":5})").readUntil();
  EXPECT_THAT(response, Not(HasSubstr("chunked")));
  EXPECT_THAT(response, HasSubstr("\r\n\r\n{\"result\":"));
  EXPECT_THAT(response, EndsWith("\"ID\":\"5\"}}\n"));
}

TEST(JsonStream, SendsASnapshotWithItsChecksum) {
  Etcds etcds(1);
  etcds.put(1, "a", std::string(400'000, 'x'));
  std::istringstream lines(post(etcds, "/v3/maintenance/snapshot", ""));
  std::string file;
  for (std::string line; std::getline(lines, line);) {
    file += *fromBase64(Json::parse(line).at("result").at("blob"));
  }
  ASSERT_GT(file.size(), 400'000U);
  Sha256 sum;
  sum.add(file.substr(0, file.size() - 32));
  EXPECT_EQ(file.substr(file.size() - 32), sum.take());
}

// The key and its digest are the example of RFC 6455.
TEST(WebSocket, ServesKeepAlivesAndPingsUntilTheClientCloses) {
  Etcds etcds(1);
  const RawWebSocket client(etcds, "/v3/lease/keepalive");
  EXPECT_THAT(client.handshake, StartsWith("HTTP/1.1 101 "));
  EXPECT_THAT(client.handshake, HasSubstr("Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n"));
  client.say(R"({"ID":1})");
  EXPECT_THAT(client.readUntil(R"("ID":"1"}})"), StartsWith("\x81"));
  client.say(R"({"ID")", '\x01');  // a message in two fragments, with a ping between
  client.say("ping", '\x89');
  EXPECT_EQ(client.readUntil("ping"), "\x8a\x04ping");
  client.say(":2}", '\x80');
  EXPECT_THAT(client.readUntil(R"("ID":"2"}})"), EndsWith(R"("ID":"2"}})"));
  client.say("\x03\xe8", '\x88');
  EXPECT_EQ(client.readUntil(), "\x88\x02\x03\xe8");
}

TEST(WebSocket, ClosesAfterAnInvalidOrOversizedMessage) {
  Etcds etcds(1);
  const RawWebSocket invalid(etcds, "/v3/lease/keepalive");
  invalid.say("nonsense");
  EXPECT_THAT(invalid.readUntil(),
              EndsWith("not a valid JSON request\"}}\x88\x02\x03\xe8"));
  const RawWebSocket oversized(etcds, "/v3/lease/keepalive");
  static_assert(kMaxWebSocketMessageBytes < 0x010001);
  oversized.send("\x81\xff\0\0\0\0\0\x01\0\x01\0\0\0\0x"s);
  EXPECT_EQ(oversized.readUntil(), "\x88\x02\x03\xf1");  // the code 1009
  EXPECT_THAT(RawWebSocket(etcds, "/v3/lease/keepalive", 8).handshake,
              StartsWith("HTTP/1.1 400 "));
  EXPECT_THAT(RawWebSocket(etcds, "/v3/kv/put").handshake, StartsWith("HTTP/1.1 501 "));
}

// The client's last frame is HEADERS or an empty DATA frame.
TEST(EmptyStream, KeepAliveEndsWithoutAnError) {
  Etcds etcds(1);
  for (const bool hasData : {false, true}) {
    const RawHttp client(etcds);
    client.send(RawHttp::preface() +
                RawHttp::headers(1, kLeaseKeepAlive, hasData ? 4 : 5) +
                (hasData ? RawHttp::frame(RawHttp::Data, 1, 1, "") : ""));
    EXPECT_EQ(client.responseHeaders()["grpc-status"], "0");
  }
  const RawHttp client(etcds);
  client.send(RawHttp::preface() + RawHttp::headers(1, kSnapshot, 5));
  EXPECT_EQ(client.responseHeaders()["grpc-status"], "13");
}
#if STAGE >= WATCH

TEST(EmptyStream, WatchStaysOpen) {
  Etcds etcds(1);
  const RawHttp client(etcds);
  client.send(RawHttp::preface() + RawHttp::headers(1, kWatch, 5));
  EXPECT_TRUE(eventually([&] {
    return etcds.store(1).withWatchers([](auto& all, auto&) {
      const auto [streams, watchers, unsynced] = all.census();
      return streams == 1;
    });
  }));
}

TEST(JsonStream, CreatesSeveralWatchersFromOneBody) {
  Etcds etcds(1);
  const RawHttp client(
      etcds, "POST /v3/watch HTTP/1.1",
      R"({"create_request":{"key":"YQ=="}} {"create_request":{"key":"Yg=="}})");
  EXPECT_EQ(countOf(R"("created":true)", client.readUntil(R"("watch_id":"1")")), 2U);
  etcds.put(1, "b", "2");
  EXPECT_THAT(client.readUntil("Mg=="), HasSubstr(R"("watch_id":"1","events")"));
}

TEST(WebSocket, CreatesAndCancelsWatchers) {
  Etcds etcds(1);
  const RawWebSocket client(etcds, "/v3/watch");
  client.say(R"({"create_request":{"key":"YQ=="}})");
  EXPECT_THAT(client.readUntil("true}}"), HasSubstr("created"));
  etcds.put(1, "a", "1");
  EXPECT_THAT(client.readUntil("}]}}"), HasSubstr(R"("value":"MQ==")"));
  client.say(R"({"cancel_request":{}})");
  EXPECT_THAT(client.readUntil("true}}"), HasSubstr("canceled"));
}
#endif

}  // namespace
}  // namespace etcdserver
