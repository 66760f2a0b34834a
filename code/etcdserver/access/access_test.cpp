// Tests every route against every kind of user.
#include "etcdserver/access/access.hpp"

#include <atomic>
#include <csignal>
#include <set>
#include <thread>

#include "etcdserver/gateway/json_routes.hpp"
#include "etcdserver/testing/users_test.hpp"
#include "grpc/http_client_test.hpp"
#include "rafthttp/certificates_test.hpp"
#if STAGE >= PLANTED_BUGS
#include "etcdserver/gateway/http_access.hpp"
#include "etcdserver/testing/solo_member_test.hpp"
#endif

namespace etcdserver {
namespace {

using namespace test;

// A verdict has one letter for each kind of user:
//
//   no token, invalid token, guest, reader, writer, both, root
//
// e: the user name is empty, i: the token is invalid, d: denied, +: allowed.
constexpr const char* kForAll = "+++++++";
constexpr const char* kForUsers = "ei+++++";
constexpr const char* kForReaders = "eid+d++";
constexpr const char* kForWriters = "eidd+++";
constexpr const char* kForBoth = "eiddd++";
constexpr const char* kForRoot = "eidddd+";

struct AccessCase {
  const char* target;  // a gRPC method, or the start of an HTTP request
  const char* verdict;
  const char* json = "{}";
};

// In base64, "aw==" is k, and "ay8x" is k/1, which is attached to lease 1.
constexpr const char* kKeyJson = R"({"key":"ay8x"})";
constexpr const char* kQueueJson = R"({"name":"aw==","lease":1})";
constexpr const char* kLeaderJson = R"({"leader":{"key":"ay8x","rev":1,"lease":1}})";

constexpr AccessCase kMethodCases[] = {
    {kRange, kForReaders, kKeyJson},
    {kRange, kForReaders, R"({"key":"ay8x","serializable":true})"},
    {kRange, kForRoot, R"({"key":"aw==","range_end":"AA=="})"},
    {kRangeStream, kForReaders, kKeyJson},
    {kPut, kForWriters, kKeyJson},
    {kPut, kForBoth, R"({"key":"ay8x","prev_kv":true})"},
    {kDeleteRange, kForWriters, kKeyJson},
    {kTxn, kForReaders, R"({"failure":[{"request_range":{"key":"ay8x"}}]})"},
    {kTxn, kForWriters, R"({"failure":[{"request_put":{"key":"ay8x"}}]})"},
    {kCompact, kForRoot, R"({"revision":1})"},
    {kWatch, kForReaders, R"({"create_request":{"key":"ay8x"}})"},
    {kWatch, kForRoot, R"({"create_request":{"key":"aw==","range_end":"AA=="}})"},
    {kLeaseGrant, kForUsers, R"({"ID":1,"TTL":600})"},
    {kLeaseRevoke, kForWriters, R"({"ID":1})"},
    {kLeaseKeepAlive, kForWriters, R"({"ID":1})"},
    {kLeaseTimeToLive, kForUsers, R"({"ID":1})"},
    {kLeaseTimeToLive, kForReaders, R"({"ID":1,"keys":true})"},
    {kLeaseLeases, kForReaders},
    {kLock, kForBoth, kQueueJson},
    {kUnlock, kForWriters, kKeyJson},
    {kCampaign, kForBoth, kQueueJson},
    {kProclaim, kForBoth, kLeaderJson},
    {kResign, kForBoth, kLeaderJson},
    {kLeader, kForReaders, kQueueJson},
    {kObserve, kForReaders, kQueueJson},
    {kMemberList, kForUsers},
    {kMemberAdd, kForRoot},
    {kMemberRemove, kForRoot},
    {kMemberUpdate, kForRoot},
    {kMemberPromote, kForRoot},
    {kStatus, kForUsers},
    {kAlarm, kForUsers},
    {kAlarm, kForRoot, R"({"action":"DEACTIVATE","alarm":"NOSPACE"})"},
    {kDefragment, kForRoot},
    {kHash, kForRoot},
    {kHashKV, kForRoot},
    {kSnapshot, kForRoot},
    {kMoveLeader, kForRoot},
    {kDowngrade, kForRoot},
    {kAuthenticate, kForAll, R"({"name":"guest","password":"secret of guest"})"},
    {kAuthStatus, "+i+++++"},
    {kAuthEnable, kForRoot},
    {kAuthDisable, kForRoot},
    {kUserAdd, kForRoot, R"({"name":"guest"})"},
    {kUserGet, "eid+dd+", R"({"name":"reader"})"},
    {kUserList, kForRoot},
    {kUserDelete, kForRoot, R"({"name":"absent"})"},
    {kUserChangePassword, kForRoot, R"({"name":"absent","password":"x"})"},
    {kUserGrantRole, kForRoot, R"({"user":"guest","role":"guest"})"},
    {kUserRevokeRole, kForRoot, R"({"name":"guest","role":"absent"})"},
    {kRoleAdd, kForRoot, R"({"name":"guest"})"},
    {kRoleGet, "eidd+d+", R"({"role":"writer"})"},
    {kRoleList, kForRoot},
    {kRoleDelete, kForRoot, R"({"role":"absent"})"},
    {kRoleGrantPermission, kForRoot, R"({"name":"absent","perm":{"key":"aw=="}})"},
    {kRoleRevokePermission, kForRoot, R"({"role":"guest","key":"aw=="})"},
    {kHealthCheck, kForAll},
    {kHealthList, kForAll},
    {kHealthWatch, kForAll},
};

constexpr AccessCase kRouteCases[] = {
    {"GET /", kForAll},
    {"GET /health", kForAll},
    {"GET /livez", kForAll},
    {"GET /readyz", kForAll},
    {"GET /readyz/linearizable_read", kForAll},
    {"GET /metrics", kForAll},
    {"GET /version", kForAll},
    {"GET /debug/vars", kForAll},
    {"GET /members", kForUsers},
    {"POST /members", kForRoot},
    {"PUT /members/1", kForRoot},
    {"DELETE /members/1", kForRoot},
    {"POST /members/1/promote", kForRoot},
    {"GET /status", kForRoot},
    {"GET /events", kForRoot},
};

const JsonRoute* jsonRouteOf(std::string_view method) {
  for (const JsonRoute& route : jsonRoutes()) {
    if (route.method == method) return &route;
  }
  return nullptr;
}

class AccessTable : public testing::Test {
 protected:
  // `send` makes a request with a token, and returns the response or the error.
  template <class Send>
  std::string verdictOf(const Send& send) {
    std::string verdict;
    for (std::size_t user = 0; user < 7; ++user) {
      restoreState();
      const std::string response = send(tokens_[user]);
      const auto has = [&](const char* text) {
        return response.find(text) != std::string::npos;
      };
      char letter = '+';
      if (has(kNoUser)) letter = 'e';
      if (has(kBadToken)) letter = 'i';
      if (has(kDenied)) letter = 'd';
      if (response.empty() || has("raftetcd does not serve") ||
          has("request timed out")) {
        letter = '?';
      }
      verdict += letter;
    }
    return verdict;
  }

  // Returns the first message or the status of a call.
  std::string overGrpc(const AccessCase& row, const std::string& token) {
    const std::string_view method = row.target;
    std::string message;
    if (const JsonRoute* route = jsonRouteOf(method == kRangeStream ? kRange : method)) {
      std::string_view json = row.json;
      message = std::get<std::string>(takeRequest(*route, json));
    }
    std::string first;
    const auto client = etcds_.client(1);
    client->begin(
        row.target, message,
        [&](std::string_view bytes) { (first += "message") += bytes; },
        [&](const grpc::Reply& reply) { first += "status" + reply.status.message; },
        Secured::headersWith(token));
    EXPECT_TRUE(eventually([&] { return !client->work(10) || !first.empty(); }));
    return first;
  }

  std::string overHttp(const std::string& start, const char* json,
                       const std::string& token, std::string_view until) {
    const std::string header = token.empty() ? "" : "Authorization: " + token + "\r\n";
    return RawHttp(etcds_, start + " HTTP/1.1", json, "Host: x\r\n" + header)
        .readUntil(until);
  }

  // Returns the status and the body, or its first line if the response is a stream.
  std::string overHttp2(const std::string& start, const char* json,
                        const std::string& token) {
    raftnet::HttpHeaders headers;
    if (!token.empty()) headers.emplace_back("authorization", token);
    grpc::test::Http2Client client(etcds_.port(1));
    grpc::test::HttpReply& reply = client.start(start, json, headers);
    client.untilBodyHas(reply, "}\n");
    return reply.headers.empty() ? "" : reply.statusAndBody();
  }

  Secured etcds_;

 private:
  // Undoes the effects of the previous request.
  void restoreState() {
    if (!etcds_.store(1).authStore()->isEnabled()) {
      etcds_.enable();
      tokens_.clear();
    }
    if (tokens_.empty()) {
      tokens_ = {"", "AAAAAAAAAAAAAAAA.1"};
      for (const char* name : {"guest", "reader", "writer", "both", "root"}) {
        tokens_.push_back(etcds_.logIn(name));
      }
    }
    etcds_.as(etcds_.root, kLeaseGrant, pb::LeaseGrantRequest{600, 1});
    etcds_.manage(kPut, pb::PutRequest{.key = "k/1", .lease = 1});
  }

  std::vector<std::string> tokens_;
};

// INV-AUTH-3
TEST(AccessRules, EveryMethodAndRouteHasACase) {
  std::set<std::string_view> tested;
  for (const AccessCase& row : kMethodCases) tested.insert(row.target);
  for (const AccessCase& row : kRouteCases) {
    const std::string_view start = row.target;
    tested.insert(start.substr(start.find(' ') + 1));
  }
  for (const auto& row : methodRules())
    EXPECT_THAT(tested, testing::Contains(row.method));
  for (const auto& row : jsonRoutes()) EXPECT_THAT(tested, testing::Contains(row.method));
  for (const auto& row : routeRules()) EXPECT_THAT(tested, testing::Contains(row.path));
}

// INV-AUTH-3
TEST_F(AccessTable, HoldsOverGrpc) {
  for (const AccessCase& row : kMethodCases) {
    const auto send = [&](const std::string& token) { return overGrpc(row, token); };
    EXPECT_EQ(verdictOf(send), row.verdict)
        << "each method must require the same credentials as in etcd: " << row.target
        << " " << row.json;
  }
}

// INV-AUTH-3
TEST_F(AccessTable, HoldsOverJson) {
  for (const AccessCase& row : kMethodCases) {
    const JsonRoute* route = jsonRouteOf(row.target);
    if (route == nullptr) continue;
    const auto send = [&](const std::string& token) {
      return overHttp(base::text("POST /v3", route->path), row.json, token, "}\n");
    };
    EXPECT_EQ(verdictOf(send), row.verdict) << route->path << " " << row.json;
  }
}

// INV-AUTH-3
TEST_F(AccessTable, HoldsForTheOtherHttpRoutes) {
  for (const AccessCase& row : kRouteCases) {
    const auto send = [&](const std::string& token) {
      const std::string response = overHttp(row.target, "", token, "until it closes");
      EXPECT_THAT(response, testing::Not(testing::HasSubstr("unknown path")));
      return response;
    };
    EXPECT_EQ(verdictOf(send), row.verdict) << row.target;
  }
}

// INV-AUTH-3
TEST_F(AccessTable, HoldsOverHttp2) {
  const auto check = [&](const std::string& start, const char* json,
                         const char* verdict) {
    const auto send = [&](const std::string& token) {
      const std::string response = overHttp2(start, json, token);
      EXPECT_THAT(response, testing::Not(testing::HasSubstr("unknown path")));
      return response;
    };
    EXPECT_EQ(verdictOf(send), verdict) << start << " " << json;
  };
  for (const AccessCase& row : kRouteCases) check(row.target, "", row.verdict);
  for (const AccessCase& row : kMethodCases) {
    const JsonRoute* route = jsonRouteOf(row.target);
    if (route) check(base::text("POST /v3", route->path), row.json, row.verdict);
  }
}

TEST_F(AccessTable, HttpStatusShowsWhetherToLogIn) {
  const std::string guest = "Bearer " + etcds_.logIn("guest");
  for (const char* start : {"GET /status", "POST /v3/maintenance/hash"}) {
    EXPECT_THAT(overHttp(start, "", "x", "\r\n"), testing::StartsWith("HTTP/1.1 401"));
    EXPECT_THAT(overHttp(start, "", guest, "\r\n"), testing::StartsWith("HTTP/1.1 403"));
  }
}

TEST_F(AccessTable, AWebSocketCarriesItsTokenAsASubprotocol) {
  const auto watchAs = [&](const char* user) {
    const RawHttp client(etcds_);
    client.send(base::text("GET /v3/watch HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\n",
                           "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\n",
                           "Sec-WebSocket-Key: a2V5\r\nSec-WebSocket-Protocol: Bearer, ",
                           etcds_.logIn(user), "\r\n\r\n"));
    client.readUntil("\r\n\r\n");
    const std::string json = R"({"create_request":{"key":"ay8x"}})";
    client.send(std::string{'\x81', static_cast<char>(0x80U | json.size()), 0, 0, 0, 0} +
                json);
    return client.readUntil("}}");
  };
  EXPECT_THAT(watchAs("reader"), testing::EndsWith(R"("created":true}})"));
  EXPECT_THAT(watchAs("writer"), testing::HasSubstr(kDenied));
}

// Makes one gRPC call over TLS, and returns whether it has a response message.
bool succeedsOverTls(int port, const rafthttp::TlsInfo& own, const char* method,
                     const std::string& message) {
  using grpc::test::ByHand;
  const ByHand plain(base::text("http://127.0.0.1:", port));
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context(
      SSL_CTX_new(TLS_client_method()), &SSL_CTX_free);
  const std::unique_ptr<SSL, decltype(&SSL_free)> ssl(SSL_new(context.get()), &SSL_free);
  SSL_use_certificate_chain_file(ssl.get(), own.certFile.c_str());
  SSL_use_PrivateKey_file(ssl.get(), own.keyFile.c_str(), SSL_FILETYPE_PEM);
  SSL_set_fd(ssl.get(), plain.socket.get());
  EXPECT_EQ(SSL_connect(ssl.get()), 1);
  const std::string call = ByHand::preface() + ByHand::call(1, method, message);
  SSL_write(ssl.get(), call.data(), static_cast<int>(call.size()));
  const auto read = [&](std::size_t size) {
    std::string bytes;
    for (char c = 0; bytes.size() < size && SSL_read(ssl.get(), &c, 1) == 1;) bytes += c;
    return bytes;
  };
  for (std::string head; (head = read(9)).size() == 9;) {
    if (head[3] == ByHand::Data) return true;
    if (head[3] == ByHand::Headers && head[4] % 2 == 1) return false;  // END_STREAM
    read(static_cast<unsigned char>(head[2]));  // these frames have under 256 bytes
  }
  ADD_FAILURE() << "the connection has closed";
  return false;
}

// INV-AUTH-4
TEST(ClientCertificates, NameTheUserOnlyWithTheFlagAndOnlyOverGrpc) {
  std::signal(SIGPIPE, SIG_IGN);
  const rafthttp::Authority authority("ca");
  const rafthttp::TlsInfo root = authority.sign("root", "IP:127.0.0.1");
  const rafthttp::TlsInfo guest = authority.sign("guest", "IP:127.0.0.1");
  for (const bool usesCommonName : {true, false}) {
    raftdaemon::Flags flags = withCheapHashes({.clientTls = root});
    flags.auth.usesCommonName = usesCommonName;
    Etcds etcds(1, flags);
    const auto succeeds = [&](const auto& own, const char* method, const auto& request) {
      return succeedsOverTls(etcds.port(1), own, method, pb::marshal(request));
    };
    ASSERT_TRUE(succeeds(guest, kUserAdd, pb::AuthUserAddRequest{.name = "root"}));
    ASSERT_TRUE(
        succeeds(guest, kUserGrantRole, pb::AuthUserGrantRoleRequest{"root", "root"}));
    ASSERT_TRUE(succeeds(guest, kAuthEnable, pb::AuthEnableRequest()));
    EXPECT_EQ(succeeds(root, kPut, pb::PutRequest{.key = "a"}), usesCommonName);
    EXPECT_FALSE(succeeds(guest, kPut, pb::PutRequest{.key = "a"}));
    const auto curl =
        rafthttp::newClient(base::text("https://127.0.0.1:", etcds.port(1)), root);
    const httplib::Result result = curl->Post("/v3/kv/put", kKeyJson, "text/plain");
    ASSERT_TRUE(result);
    EXPECT_THAT(result->body, testing::HasSubstr(kNoUser));
    grpc::test::Http2Client http2(etcds.port(1), &root);
    for (const char* start : {"POST /v3/kv/put", "POST /members"}) {
      EXPECT_THAT(http2.fetch(start, kKeyJson).body, testing::HasSubstr(kNoUser));
    }
  }
}

#if STAGE >= PLANTED_BUGS
// A RouteGuard of a member whose store has authentication off until a test enables it.
class GuardedRoutes : public testing::Test {
 protected:
  // Passes one request to the guard on this thread, and returns the response's status.
  int statusOfGet(const char* path, const httplib::Headers& headers = {}) {
    int status = 0;
    csp::Thread client([&] {
      const std::string url = base::text("http://127.0.0.1:", http_->port());
      if (const auto response = rafthttp::newClient(url, {})->Get(path, headers))
        status = response->status;
    });
    guard_.take(*arrived_.recv());
    client.join();
    return status;
  }

  SoloMember member_;
  UnreplicatedStore store_;
  const Service service_{member_.flags, member_.server, store_.backend};
  std::atomic<std::thread::id> servedOn_;
  const csp::Channel<raftnet::HttpCall> arrived_ =
      csp::Channel<raftnet::HttpCall>::make(1);
  const std::unique_ptr<raftnet::HttpServer> http_ = *raftnet::HttpServer::open(
      "http://127.0.0.1:0",
      [this](raftnet::HttpCall call) { arrived_.send(std::move(call)); });
  RouteGuard guard_{service_, [this](raftnet::HttpCall call) {
                      servedOn_ = std::this_thread::get_id();
                      call.answer(raftnet::textResponse(200, "served"));
                    }};
};

TEST_F(GuardedRoutes, ARequestWithoutATokenIsNotQueued) {
  EXPECT_EQ(statusOfGet("/members"), 200);
  EXPECT_EQ(servedOn_.load(), std::this_thread::get_id());
}

TEST_F(GuardedRoutes, ATokenFromALaterEntryWaitsUnlessTheRouteIsOpen) {
  store_.run({.auth = pb::AuthUserAddRequest{.name = "root", .options = {{true}}}});
  store_.run({.auth = pb::AuthUserGrantRoleRequest{"root", "root"}});
  ASSERT_FALSE(store_.run({.auth = pb::AuthEnableRequest()}).refusal);
  member_.server.stop();  // so that the wait fails at once
  const httplib::Headers token = {{"Authorization", "abc.1000"}};
  EXPECT_EQ(statusOfGet("/members", token), 503);
  EXPECT_EQ(statusOfGet("/version", token), 200);
}
#endif

}  // namespace
}  // namespace etcdserver
