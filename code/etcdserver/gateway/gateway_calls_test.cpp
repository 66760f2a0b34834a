// Tests the calls that the gateway creates, without a member. The test plays the service.
#include <gtest/gtest.h>
#include <sys/socket.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "etcdserver/gateway/access_control.hpp"
#include "etcdserver/gateway/gateway.hpp"
#include "etcdserver/gateway/http_access.hpp"
#include "etcdserver/testing/members_test.hpp"
#include "etcdserverpb/concurrency.hpp"

namespace etcdserver::test {
namespace {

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

TEST_F(GatewayCalls, AStreamHasNoRoomWhileItsClientDoesNotRead) {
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

}  // namespace
}  // namespace etcdserver::test
