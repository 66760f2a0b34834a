// Tests the JSON gateway and the other HTTP routes on the client port.
#include "etcdserver/gateway/gateway.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <ctime>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/rounds_test.hpp"
#include "etcdserver/encoding/json.hpp"
#include "etcdserver/testing/raw_http_test.hpp"
#include "rafthttp/http.hpp"
#if STAGE >= PLANTED_BUGS
#include "etcdserver/gateway/access_control.hpp"
#include "etcdserver/gateway/http_access.hpp"
#include "etcdserver/testing/members_test.hpp"
#include "etcdserverpb/concurrency.hpp"
#endif

namespace etcdserver {
namespace {

using namespace test;

std::string said(const httplib::Result& answer) {
  return answer ? base::text(answer->status, " ", answer->body) : "nothing";
}

std::string translated(const char* path, std::string body) {
  const auto asked =
      translate({.method = "POST", .path = path, .query = {}, .body = std::move(body)});
  const auto* call = std::get_if<grpc::Request>(&asked);
  return call ? call->message : std::get<Status>(asked).message;
}

TEST(Gateway, ServesPutsRangesAndErrorsInJson) {
  Etcds etcds(1);
  httplib::Client curl("127.0.0.1", etcds.port(1));
  curl.set_keep_alive(true);
  curl.set_read_timeout(60s);
  const auto post = [&](const char* path, const std::string& body) {
    return said(curl.Post(path, body, "text/plain"));
  };
  const std::string header = R"(200 {"header":{"cluster_id":"7","member_id":"1",)"
                             R"("revision":"2","raft_term":"2"})";
  EXPECT_EQ(post("/v3/kv/put", R"({"key": "YQ==", "value": "MQ=="})"), header + "}\n");
  EXPECT_EQ(post("/v3beta/kv/range", R"({"key": "YQ=="})"),
            header + R"(,"kvs":[{"key":"YQ==","create_revision":"2","mod_revision":"2",)"
                     R"("version":"1","value":"MQ=="}],"count":"1"})"
                     "\n");
  EXPECT_EQ(post("/v3/kv/put", ""),
            R"(400 {"error":"etcdserver: key is not provided","code":3,)"
            R"("message":"etcdserver: key is not provided"})"
            "\n");
#if STAGE >= AUTH
  EXPECT_TRUE(post("/v3/auth/enable", "{}").ends_with("user does not exist\"}\n"));
#else
  EXPECT_TRUE(post("/v3/auth/enable", "{}").starts_with("501 "));
#endif
  // Under a sanitizer, the largest request would exceed the request timeout.
  const std::size_t most = 1'570'000;
  const auto largest = toBase64(std::string(std::min(most, base::rounds(most)), 'x'));
  const auto result = post("/v3/kv/put", R"({"key":"YQ","value":")" + largest + "\"}");
  // Only a request that passed the size checks can time out, as on a busy machine.
  const bool hasTimedOut = result.find("request timed out") != std::string::npos;
  EXPECT_TRUE(result.starts_with("200 ") || hasTimedOut) << result;
}

TEST(Gateway, HealthVersionAndMetricsAreAtTheSamePort) {
  Etcds etcds(1);
  httplib::Client curl("127.0.0.1", etcds.port(1));
  EXPECT_TRUE(said(curl.Get("/version"))
                  .starts_with(R"(200 {"etcdserver":"3.6.0","etcdcluster":"3.6.0")"));
#if STAGE >= JOIN_ETCD
  EXPECT_TRUE(said(curl.Get("/version")).ends_with(",\"storage\":\"3.6.0\"}\n"));
#endif
  EXPECT_NE(said(curl.Get("/metrics")).find("\netcd_debugging_mvcc_current_revision 1\n"),
            std::string::npos);
  EXPECT_EQ(curl.Get("/health")->status, 200);
  etcds.status(1, kAlarm,
               pb::AlarmRequest{pb::AlarmAction::Activate, 1, pb::AlarmType::NoSpace});
  EXPECT_EQ(said(curl.Get("/health")),
            R"(503 {"health":"false","reason":"ALARM NOSPACE"})"
            "\n");
  EXPECT_EQ(curl.Get("/health?exclude=NOSPACE")->status, 200);
}

TEST(Gateway, AcceptsAlternativeJsonSpellings) {
  const std::string wanted =
      pb::marshal(pb::RangeRequest{.key = "\xfb\xff",
                                   .rangeEnd = "b",
                                   .limit = -1,
                                   .sortOrder = pb::SortOrder::Descend});
  for (const char* body :
       {R"({"key":"+/8=","range_end":"Yg==","limit":"-1","sort_order":"DESCEND"})",
        R"({"key":"-_8","rangeEnd":"Yg\n==","limit":-1,)"
        R"("sortOrder":2,"revision":null,"x":[]})"}) {
    EXPECT_EQ(translated("/v3/kv/range", body), wanted) << body;
  }
}

TEST(Gateway, AcceptsIntegersWithAFractionOrExponentExactly) {
  const std::map<std::string, std::int64_t> numbers = {
      {"30.0", 30},
      {"3e1", 30},
      {"300E-1", 30},
      {"-0.15e+2", -15},
      {"-0.0", 0},
      {"9007199254740993.0", 9'007'199'254'740'993},
      {"9.223372036854775807e18", INT64_MAX}};
  for (const auto& [text, number] : numbers) {
    for (const std::string& json : {text, '"' + text + '"'}) {
      EXPECT_EQ(translated("/v3/kv/range", R"({"limit":)" + json + "}"),
                pb::marshal(pb::RangeRequest{.limit = number}))
          << json;
    }
  }
}

TEST(Gateway, IgnoresBytesAfterTheRequest) {
  for (const char* rest : {" x", "}", R"({"key":"Yg=="})"}) {
    EXPECT_EQ(translated("/v3/kv/range", base::text(R"( {"x":"}","key":"YQ=="})", rest)),
              pb::marshal(pb::RangeRequest{"a"}));
  }
}

TEST(Gateway, RejectsRepeatedFieldsAndSeveralAlternatives) {
  for (const char* body : {R"({"compare":[{"version":0,"value":"YQ=="}]})",
                           R"({"success":[{"request_put":{},"request_range":{}}]})",
                           R"({"success":[],"success":[{}]})",
                           R"({"compare":[{"range_end":"YQ==","rangeEnd":"YQ=="}]})"}) {
    EXPECT_TRUE(translated("/v3/kv/txn", body).ends_with("only one of alternatives"))
        << body;
  }
  EXPECT_EQ(translated("/v3/kv/txn", R"({"compare":[{"version":1,"value":null}]})"),
            pb::marshal(pb::TxnRequest{{{.version = 1}}, {}, {}}));
}

TEST(Gateway, ReportsThatAuthenticationIsOff) {
  Etcds etcds(1);
  EXPECT_EQ(
      etcds.status(1, kAuthenticate, pb::EmptyRequest()),
      (Status{Code::FailedPrecondition, "etcdserver: authentication is not enabled"}));
  httplib::Client curl("127.0.0.1", etcds.port(1));
  const auto post = [&](const char* path) { return said(curl.Post(path, "{}", "")); };
  EXPECT_TRUE(post("/v3/auth/authenticate").ends_with("is not enabled\"}\n"));
  EXPECT_TRUE(post("/v3/auth/status").ends_with("},\"authRevision\":\"1\"}\n"));
  EXPECT_TRUE(post("/v3/nosuch").starts_with("404 "));
}

TEST(Gateway, HashCoversKeysAndAlarmsButNotTheLog) {
  Etcds one(1);
  const auto hash = [&] {
    return one.ask<pb::HashKVResponse>(1, kHash, pb::EmptyRequest()).hash;
  };
  const std::uint32_t empty = hash();
  EXPECT_NE(empty, 0U);  // JSON would omit the field
  one.status(1, kDeleteRange, pb::DeleteRangeRequest{"nosuch"});
  EXPECT_EQ(hash(), empty);
  one.put(1, "a", "1");
  const std::uint32_t withKey = hash();
  EXPECT_NE(withKey, empty);
  one.status(1, kAlarm,
             pb::AlarmRequest{pb::AlarmAction::Activate, 1, pb::AlarmType::NoSpace});
  EXPECT_NE(hash(), withKey);
}

TEST(Gateway, DebugVarsShowTheRaftStatus) {
  Etcds etcds(1);
  httplib::Client curl("127.0.0.1", etcds.port(1));
  const Json variables = Json::parse(curl.Get("/debug/vars")->body);
  EXPECT_EQ(variables.at("raft.status").at("raftState"), "StateLeader");
  EXPECT_FALSE(variables.at("cmdline").empty());
  EXPECT_EQ(curl.Post("/debug/vars")->status, 405);
}

TEST(Gateway, CompressedGrpcMessageLearnsTheSupportedEncoding) {
  Etcds etcds(1);
  const RawHttp client(etcds);
  client.send(
      RawHttp::preface() + RawHttp::headers(1, kRange, 0) +
      RawHttp::frame(RawHttp::More, 4, 1, RawHttp::field("grpc-encoding", "lz4")) +
      RawHttp::frame(RawHttp::Data, 1, 1, {"\1\0\0\0\1x", 6}));
  auto headers = client.responseHeaders();
  EXPECT_EQ(headers["grpc-status"], "12");
#if STAGE >= LEASE
  EXPECT_EQ(headers["grpc-accept-encoding"], "gzip");
#else
  EXPECT_EQ(headers["grpc-accept-encoding"], "identity");
#endif
}

TEST(Gateway, ErrorNamesTheInvalidFieldOrBody) {
  EXPECT_EQ(translated("/v3/kv/put", R"({"key":"hello"})"),
            "invalid value for key; keys and values are base64");
  for (const char* limit : {"1.5", "15e-1", "1e19", R"("9223372036854775808")", R"("")",
                            R"("030")", R"("+3")", R"("3.")", R"("3e")", R"("3 ")",
                            "1.00000000000000000001", R"("1e9999999999")", "true"}) {
    EXPECT_EQ(translated("/v3/kv/range", base::text(R"({"limit":)", limit, "}")),
              "invalid value for limit; expected an integer that fits the field")
        << limit;
  }
  EXPECT_EQ(translated("/v3/kv/txn", R"({"compare":[{"target":"SIZE"}]})"),
            "invalid value for target; expected one of the names in etcd's API");
  std::string manyNames = "{";
  for (int i = 0; i < 100; ++i) manyNames += base::text("\"", i, "\":1,");
  for (const std::string& body :
       {std::string("key=a"), std::string("[]"), manyNames + "\"\":1}",
        "{\"x\":" + std::string(10'000, '[') + std::string(10'000, ']') + "}"}) {
    EXPECT_EQ(translated("/v3/kv/txn", body), "the body is not a valid JSON request");
  }
}

std::string repeated(const std::string& text, std::size_t count) {
  std::string all;
  for (std::size_t i = 0; i < count; ++i) all += text;
  return all;
}

TEST(Gateway, AcceptsJsonUpToEachLimit) {
  const auto nested = [](std::size_t depth) {
    return std::string(depth, '[') + std::string(depth, ']');
  };
  const auto object = [](std::size_t fields) {
    return "{" + repeated(R"("a":[],)", fields - 1) + R"("b":{"c":1}})";
  };
  const auto list = [](std::size_t size) {
    return "[" + repeated("0,", size - 1) + "0]";
  };
  EXPECT_FALSE(parseRequest(nested(527)).is_null());
  EXPECT_TRUE(parseRequest(nested(528)).is_null());
  EXPECT_FALSE(parseRequest(object(64)).is_null());
  EXPECT_TRUE(parseRequest(object(65)).is_null());
  EXPECT_FALSE(parseRequest(list(399'998)).is_null());
  EXPECT_TRUE(parseRequest(list(399'999)).is_null());
}

// Each body is compared with a flat list of numbers that has at least as many tokens. The
// times are CPU times, so other processes do not affect them.
TEST(Gateway, ParsesEveryShapeOfJsonInLinearTime) {
  const auto timeOf = [](const std::string& value) {
    const std::clock_t start = std::clock();
    EXPECT_NE(translated("/v3/kv/txn", R"({"success":)" + value + "}"),
              "the body is not a valid JSON request");
    return std::clock() - start;
  };
  const std::string objects = "[" + repeated("{},", 6000) + "{}]";
  std::string fields;
  for (int i = 0; i < 8; ++i) fields += base::text(",\"", i, "\":0");
  const std::clock_t flat = timeOf("[" + repeated("0,", 30'000) + "0]");
  for (const std::string& value :
       {objects, "[" + repeated(R"({"a":0,"a":{}},)", 3000) + "{}]",
        repeated(R"({"a":)", 500) + objects + repeated(fields + "}", 500)}) {
    ASSERT_LT(timeOf(value), 10 * flat) << value.substr(0, 20);
  }
}

#if STAGE >= PLANTED_BUGS
// Tests the calls that the gateway creates, without a member. The test plays the service.

class GatewayCalls : public testing::Test {
 protected:
  GatewayCalls() { http_->passRejections(); }

  // Sends a request on a new connection, and returns the server's side of it.
  raftnet::HttpCall request(const std::string& start, const std::string& headers,
                            const std::string& body = "") {
    client.emplace(base::text("http://127.0.0.1:", http_->port()));
    client->send(base::text(start, " HTTP/1.1\r\n", headers,
                            "Content-Length: ", body.size(), "\r\n\r\n", body));
    return *arrived_.recv();
  }

  // Passes a request to the gateway, and returns whether the gateway has set `call`.
  bool pass(raftnet::HttpCall http) {
    call = nullptr;
    const int bytes = 4096;  // so that a few messages fill the connection
    ::setsockopt(http.socket(), SOL_SOCKET, SO_SNDBUF, &bytes, sizeof(bytes));
    passOn(
        std::move(http), [this](grpc::CallPtr its) { call = std::move(its); },
        [this] { return slots.take(grpc::CallKind::LongLived); });
    return call != nullptr;
  }
  bool post(const std::string& path, const std::string& body = "{}") {
    return pass(request("POST /v3" + path, kPlain, body));
  }
  bool upgrade(const std::string& path, const char* version = "13") {
    return pass(request(
        "GET /v3" + path,
        base::text("Host: x\r\nUpgrade: websocket\r\nConnection: Upgrade, close\r\n",
                   "Sec-WebSocket-Key: a2V5\r\nSec-WebSocket-Version: ", version,
                   "\r\n")));
  }

  // Destroys `call`, reads until the connection closes, and returns the status and body.
  std::string response() {
    call = nullptr;
    head = client->readUntil();
    const std::size_t end = head.find("\r\n\r\n");
    if (end == std::string::npos) return head;
    return head.substr(9, 4) + head.substr(end + 4);
  }
  bool hasHeader(const std::string& line) const {
    return head.find("\r\n" + line + "\r\n") != std::string::npos;
  }

  // Pushes messages that the client does not read, until the call has no room.
  bool fillConnection() {
    const std::string large =
        pb::marshal(pb::WatchResponse{.cancelReason = std::string(50'000, 'x')});
    for (int i = 0; i < 400; ++i) {
      call->push(large);
      if (!call->hasRoom()) return true;
    }
    return false;
  }

  static std::string chunk(const std::string& line) {
    return raft::hex(line.size() + 1) + "\r\n" + line + "\n\r\n";
  }
  static std::string frame(const std::string& text) {
    return std::string{'\x81', static_cast<char>(text.size())} + text;
  }
  static std::string errorBody(int code, const std::string& message) {
    return base::text(R"({"error":")", message, R"(","code":)", code, R"(,"message":")",
                      message, "\"}\n");
  }

  static constexpr const char* kPlain = "Host: x\r\nConnection: close\r\n";
  static constexpr const char* kLastChunk = "0\r\n\r\n";
  const std::string created = pb::marshal(pb::WatchResponse{.created = true});
  const std::string createdLine = R"({"result":{"header":{},"created":true}})";
  const std::string stoppedLine =
      R"({"error":{"grpc_code":14,"code":14,"message":"the server has stopped"}})";
  const std::string tooMany = "429 " + errorBody(8, "etcdserver: too many requests");
  const std::string undecodable =
      "the request was executed, but its response cannot be converted to JSON; use gRPC";

 private:
  const csp::Channel<raftnet::HttpCall> arrived_ =
      csp::Channel<raftnet::HttpCall>::make(1);
  const std::unique_ptr<raftnet::HttpServer> http_ = *raftnet::HttpServer::open(
      "http://127.0.0.1:0",
      [this](raftnet::HttpCall http) { arrived_.send(std::move(http)); });

 protected:
  grpc::SlotCounter slots{2};  // one of them is for calls that stay open
  std::optional<grpc::test::ByHand> client;
  std::string head;  // the whole text of the last response
  grpc::CallPtr call;
};

TEST_F(GatewayCalls, AShortCallHasOneResponseAndKeepsItsMemoryUntilThen) {
  ASSERT_TRUE(post("/kv/put"));
  const csp::TimePoint now = csp::Clock::now();
  call->restartTimeout();
  EXPECT_TRUE(call->request().came >= now);
  EXPECT_FALSE(call->send(""));
  EXPECT_FALSE(call->isOver());
  const auto memory = std::make_shared<int>();
  call->holdUntilSent(memory);
  EXPECT_EQ(memory.use_count(), 2);
  call->answer(pb::marshal(pb::PutResponse{{.revision = 5}}));
  EXPECT_TRUE(call->isOver());
  EXPECT_EQ(response(), "200 {\"header\":{\"revision\":\"5\"}}\n");
  EXPECT_TRUE(eventually([&] { return memory.use_count() == 1; }));
}

TEST_F(GatewayCalls, AShortCallThatMustWaitTakesOneSlotOrIsRejected) {
  ASSERT_TRUE(post("/kv/range"));
  for (int round = 0; round < 2; ++round) {
    EXPECT_FALSE(call->postpone());
    EXPECT_EQ(slots.used(), 1U);
  }
  call->end({Code::NotFound, "missing"});
  EXPECT_EQ(slots.used(), 0U);
  EXPECT_EQ(response(), "404 " + errorBody(5, "missing"));

  const grpc::Slot occupied = slots.take(grpc::CallKind::LongLived);
  ASSERT_TRUE(post("/kv/range"));
  EXPECT_TRUE(call->postpone());
  EXPECT_EQ(response(), tooMany);

  passOn(request("POST /v3/kv/range", kPlain),
         [&](grpc::CallPtr its) { call = std::move(its); });
  EXPECT_FALSE(call->postpone()) << "this overload has no limit";
}

TEST_F(GatewayCalls, AResponseThatCannotBeConvertedIsAnInternalError) {
  for (const char* path : {"/kv/put", "/lock/lock"}) {
    ASSERT_TRUE(post(path));
    call->answer("\x08\x01");
    EXPECT_EQ(response(), "500 " + errorBody(13, undecodable)) << path;
  }
  ASSERT_TRUE(post("/watch"));
  EXPECT_FALSE(call->send("\x08\x01"));
  EXPECT_EQ(response(), R"(500 {"error":{"grpc_code":13,"code":13,"message":")" +
                            undecodable + "\"}}\n");
}

TEST_F(GatewayCalls, ALockOrCampaignHasAPlainResponseAndEndsWithItsConnection) {
  ASSERT_TRUE(post("/lock/lock"));
  EXPECT_FALSE(call->postpone());
  const auto slot = std::make_shared<int>();
  call->holdUntilSent(slot);
  EXPECT_EQ(slot.use_count(), 2);
  call->answer(pb::marshal(pb::LockResponse{.key = "a"}));
  EXPECT_TRUE(call->isOver());
  EXPECT_EQ(response(), "200 {\"header\":{},\"key\":\"YQ==\"}\n");

  for (const char* path : {"/lock/lock", "/election/campaign"}) {
    ASSERT_TRUE(post(path));
    EXPECT_EQ(response(), "503 " + errorBody(14, "the server has stopped")) << path;
    ASSERT_TRUE(post(path));
    EXPECT_FALSE(call->isOver());
    client.reset();
    EXPECT_TRUE(eventually([&] { return call->isOver(); }));
  }
}

TEST_F(GatewayCalls, AStreamReportsAnErrorInItsStatusOrElseInItsLastLine) {
  for (const char* path : {"/watch", "/election/observe", "/maintenance/snapshot"}) {
    ASSERT_TRUE(post(path));
    EXPECT_EQ(response(), "503 " + stoppedLine + "\n") << path;
  }
  ASSERT_TRUE(post("/watch"));
  EXPECT_TRUE(call->send(created));
  EXPECT_EQ(response(), "200 " + chunk(createdLine) + chunk(stoppedLine) + kLastChunk);
}

TEST_F(GatewayCalls, AStreamThatSucceedsEndsWithoutAnErrorLine) {
  ASSERT_TRUE(post("/watch"));
  call->end({});
  EXPECT_EQ(response(), base::text("200 ", kLastChunk));

  ASSERT_TRUE(post("/watch", "{} {}"));
  call->answer(created);
  EXPECT_TRUE(call->isOver());
  EXPECT_FALSE(call->send(created));
  EXPECT_FALSE(call->receive());
  EXPECT_EQ(response(), "200 " + chunk(createdLine) + kLastChunk);
}

TEST_F(GatewayCalls, OnlyAStreamOfRequestsReadsTheRestOfTheBodyUpToAnInvalidOne) {
  ASSERT_TRUE(post("/lease/keepalive", R"({"ID":1} {"ID":2} {"ID":"x"} {"ID":4})"));
  EXPECT_EQ(call->request().message, "\x08\x01");
  EXPECT_EQ(call->receive().value_or(""), "\x08\x02");
  EXPECT_FALSE(call->hasSaidAll());
  EXPECT_FALSE(call->receive());
  EXPECT_TRUE(call->hasSaidAll());
  EXPECT_FALSE(call->receive());

  ASSERT_TRUE(post("/election/observe", "{} {}"));
  EXPECT_TRUE(call->hasSaidAll());
  EXPECT_FALSE(call->receive());
}

TEST_F(GatewayCalls, AStreamIsFullWhileItsClientDoesNotRead) {
  ASSERT_TRUE(post("/watch"));
  EXPECT_TRUE(call->hasRoom());
  ASSERT_TRUE(fillConnection());
  EXPECT_FALSE(call->isOver());
  client.reset();
  EXPECT_TRUE(eventually([&] { return !call->send(created); }));

  ASSERT_TRUE(upgrade("/watch"));
  call->wakeWith([] {});
  EXPECT_TRUE(call->hasRoom());
  EXPECT_TRUE(fillConnection());
}

TEST_F(GatewayCalls, OnlyAStreamOfSeveralKeepAlivesTakesASlotInTheGateway) {
  ASSERT_TRUE(post("/lease/keepalive", "{} {}"));
  EXPECT_EQ(slots.used(), 1U);
  call = nullptr;
  const grpc::Slot occupied = slots.take(grpc::CallKind::LongLived);
  ASSERT_TRUE(occupied);
  EXPECT_TRUE(post("/lease/keepalive", "{}"));
  EXPECT_TRUE(post("/watch", "{} {}"));
  EXPECT_TRUE(upgrade("/watch"));
  ASSERT_FALSE(post("/lease/keepalive", "{} {}"));
  EXPECT_EQ(response(), tooMany);
  ASSERT_FALSE(upgrade("/lease/keepalive"));
  EXPECT_EQ(response(), tooMany);
}

TEST_F(GatewayCalls, AWebSocketIsRejectedInHttpUntilAServiceAcceptsIt) {
  ASSERT_TRUE(upgrade("/watch"));
  EXPECT_FALSE(call->request().hasMessage);
  EXPECT_FALSE(call->isOver());
  EXPECT_TRUE(call->hasRoom());
  EXPECT_FALSE(call->receive());
  call->end({Code::Unavailable, "the server has stopped"});
  call->wakeWith([] {});
  EXPECT_TRUE(call->isOver());
  EXPECT_EQ(response(), "503 " + stoppedLine + "\n");

  ASSERT_FALSE(upgrade("/watch", "8"));
  EXPECT_EQ(response(),
            "400 " + errorBody(3, "invalid WebSocket handshake; use version 13"));
  EXPECT_TRUE(hasHeader("Sec-WebSocket-Version: 13"));
  ASSERT_FALSE(upgrade("/nosuch"));
  EXPECT_EQ(response().substr(0, 3), "501");
}

TEST_F(GatewayCalls, AWebSocketThatIsDroppedSendsAnErrorAndACloseFrame) {
  ASSERT_TRUE(upgrade("/watch"));
  for (int round = 0; round < 2; ++round) call->wakeWith([] {});
  EXPECT_TRUE(call->send(created));
  EXPECT_EQ(response(),
            "101 " + frame(createdLine) + frame(stoppedLine) + "\x88\x02\x03\xe8");
}

TEST_F(GatewayCalls, AWebSocketWakesItsOwnerWhileRequestsAreUnread) {
  ASSERT_TRUE(upgrade("/lease/keepalive"));
  bool isWoken = false;
  call->wakeWith([&] { isWoken = true; });
  EXPECT_FALSE(call->isOver());
  EXPECT_FALSE(isWoken);
  const std::string json = R"({"ID":1} {"ID":2})";
  client->send(std::string{'\x81', static_cast<char>(0x80U | json.size()), 0, 0, 0, 0} +
               json);
  ASSERT_TRUE(eventually([&] { return call->isOver() || isWoken; }));
  EXPECT_EQ(call->receive().value_or(""), "\x08\x01");
  EXPECT_EQ(call->receive().value_or(""), "\x08\x02");
  EXPECT_FALSE(call->receive());
  EXPECT_FALSE(call->hasSaidAll());

  client->send(std::string{'\x81', '\x82', 0, 0, 0, 0} + "{}");
  EXPECT_TRUE(eventually([&] { return call->receive().has_value(); }));
  client.reset();
  EXPECT_TRUE(eventually([&] { return call->isOver(); }));
  EXPECT_FALSE(call->send(""));
}

TEST_F(GatewayCalls, TheTokenComesFromTheFirstHeaderThatHasOne) {
  const std::vector<std::pair<std::string, const char*>> cases = {
      {"", ""},
      {"Authorization: Bearer one\r\n", "one"},
      {"Authorization: one\r\nGrpc-Metadata-Token: two\r\n", "two"},
      {"Grpc-Metadata-Authorization: Bearer four\r\n", "four"},
      {"Cookie: token=five\r\n", ""},
      {"Sec-WebSocket-Protocol: Bearer, three\r\n", "three"},
      {"Sec-WebSocket-Protocol: Bearer,three\r\n", "three"},
      {"Sec-WebSocket-Protocol: Bearer, three\r\nAuthorization: one\r\n", "one"},
      {"Sec-WebSocket-Protocol: another, three\r\n", ""}};
  for (const auto& [headers, token] : cases) {
    EXPECT_EQ(credentialsOf(request("GET /", kPlain + headers)).token, token) << headers;
  }
}

TEST_F(GatewayCalls, OnlyAResponseThatDependsOnTheOriginVariesByIt) {
  for (const std::string allowed : {"*", "http://a", "http://b"}) {
    const raftdaemon::Flags flags{.cors = {allowed}};
    auto preflight = request("OPTIONS /", base::text(kPlain, "Origin: http://a\r\n"));
    ASSERT_FALSE(AccessControl(flags).admit(preflight));
    EXPECT_EQ(response(), "200 ");
    EXPECT_EQ(hasHeader("Vary: Origin"), allowed != "*");
    EXPECT_EQ(hasHeader("Access-Control-Allow-Methods: POST, GET, OPTIONS, PUT, DELETE"),
              allowed != "http://b");
  }
}

TEST_F(GatewayCalls, AHostMustBeListedUnlessItsSocketIsKnownToUseTls) {
  const raftdaemon::Flags flags{.hostWhitelist = {"good"}};
  AccessControl control(flags);
  for (const char* host : {"[goodx", "xgood]", "bad"}) {
    auto http = request("GET /", base::text("Host: ", host, "\r\n"));
    EXPECT_FALSE(control.admit(http)) << host;
  }
  for (const bool hasTls : {true, false}) {
    auto http = request("GET /", kPlain);
    control.describe(http.socket(), hasTls);
    EXPECT_EQ(control.admit(http), hasTls);
  }
  const raftdaemon::Flags unrestricted{.hostWhitelist = {}};
  auto http = request("GET /", kPlain);
  EXPECT_TRUE(AccessControl(unrestricted).admit(http));
}

TEST_F(GatewayCalls, AnOversizedBodyGetsAPlainErrorIfTheGatewayIsDisabled) {
  const raftdaemon::Flags flags{.enableGrpcGateway = false};
  auto http =
      request("POST /v3/kv/put", kPlain, std::string(raftnet::kMaxRequestBytes + 1, ' '));
  ASSERT_FALSE(AccessControl(flags).admit(http));
  EXPECT_EQ(response(), "413 the request is too large\n");
}
#endif

}  // namespace
}  // namespace etcdserver
