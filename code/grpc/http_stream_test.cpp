// Tests HTTP/2 requests that are not gRPC: what their handler sees, and their limits.
#include "grpc/http_stream.hpp"

#include <gtest/gtest.h>

#include "grpc/http_client_test.hpp"

namespace grpc {
namespace {

using namespace test;

// A server that echoes gRPC calls, and passes other HTTP/2 requests to the test.
struct ServedHttp {
  explicit ServedHttp(const Limits& limits = {}) : totals(totalsOf(limits)) {}

  raftnet::HttpCall next() const { return *calls.recv(); }

  // The server has processed all earlier requests when it answers a later one.
  void waitForEarlierRequests() {
    client.fetch("POST /keepalive", framed(""), {{"content-type", "application/grpc"}});
  }

  const std::shared_ptr<Totals> totals;
  const csp::Channel<raftnet::HttpCall> calls =
      csp::Channel<raftnet::HttpCall>::make(100);
  std::unique_ptr<Server> server = *Server::open(
      "http://127.0.0.1:0",
      {.call = [](CallPtr call) { call->answer(call->request().message); },
       .http = [](int socket) { ::close(socket); },
       .http2 = [this](raftnet::HttpCall call) { calls.send(std::move(call)); }},
      totals);
  Http2Client client{server->port()};
};

TEST(HttpOverHttp2, AHandlerSeesTheParametersHeadersAndBody) {
  ServedHttp served;
  served.client.start("PUT /a%20b?x=1&y&x=%32+3", "body", {{"x-name", "value"}});
  const raftnet::HttpCall call = served.next();
  const raftnet::HttpRequest& request = call.request();
  std::string seen = request.method + " " + request.path + " " + request.body;
  for (const auto& [name, value] : request.parameters) seen += " " + name + "=" + value;
  EXPECT_EQ(seen, "PUT /a b body x=1 y= x=2 3");
  EXPECT_EQ(call.header("X-Name"), "value");
  EXPECT_EQ(call.header("Host"), "localhost");
  EXPECT_FALSE(HttpStream::of(call)->hasTls() || call.rejection());

  served.client.start("GET /");
  EXPECT_EQ(served.next().header("X-Name"), "") << "that was another request's header";
}

TEST(HttpOverHttp2, ARequestThatExpectsContinueGets100BeforeItsResponse) {
  ServedHttp served;
  HttpReply& reply = served.client.start("PUT /", "body", {{"expect", "100-Continue"}});
  served.waitForEarlierRequests();
  EXPECT_EQ(std::exchange(reply.headers, {})[":status"], "100");
  raftnet::HttpCall call = served.next();
  call.answer({.status = 201, .body = call.request().body});
  ASSERT_TRUE(served.client.until([&] { return reply.hasEnded; }));
  EXPECT_EQ(reply.statusAndBody(), "201 body");
}

TEST(HttpOverHttp2, AResponseHasNeitherAPrefixNorTrailers) {
  ServedHttp served;
  for (const std::string method : {"GET", "HEAD"}) {
    HttpReply& reply = served.client.start(method + " /");
    raftnet::HttpCall call = served.next();
    EXPECT_EQ(call.request().method, "GET");
    call.responseHeaders().emplace_back("X-Name", "value");
    call.answer({.status = 201, .body = "text", .type = "text/x-test"});
    ASSERT_TRUE(served.client.until([&] { return reply.hasEnded; }));
    const std::map<std::string, std::string> expected = {{":status", "201"},
                                                         {"content-type", "text/x-test"},
                                                         {"content-length", "4"},
                                                         {"x-name", "value"}};
    EXPECT_EQ(reply.headers, expected);
    EXPECT_EQ(reply.body, method == "GET" ? "text" : "");
  }
  EXPECT_TRUE(eventually([&] { return served.totals->bytes == 0; }));
}

TEST(HttpOverHttp2, ADroppedCallGets503AndACancelledCallIsOver) {
  ServedHttp served;
  HttpReply& dropped = served.client.start("GET /");
  served.next();
  ASSERT_TRUE(served.client.until([&] { return dropped.hasEnded; }));
  EXPECT_EQ(dropped.headers[":status"], "503");

  const HttpReply& cancelled = served.client.start("GET /");
  raftnet::HttpCall call = served.next();
  EXPECT_FALSE(HttpStream::of(call)->body().isOver());
  served.client.cancel(cancelled);
  EXPECT_TRUE(eventually([&] { return HttpStream::of(call)->body().isOver(); }));
  served.server.reset();
  call.answer({});
  EXPECT_EQ(served.totals->calls + served.totals->bytes, 0U);
}

TEST(HttpOverHttp2, AnOversizedBodyReachesTheHandlerOnlyAsARejection) {
  ServedHttp served({.message = 30});
  served.client.start("PUT /", std::string(40, 'x'));
  EXPECT_FALSE(served.next().rejection());
  served.client.start("PUT /", std::string(41, 'x'));
  const raftnet::HttpCall call = served.next();
  EXPECT_EQ(call.rejection().value_or(raftnet::HttpResponse()).status, 413);
  EXPECT_EQ(call.request().body, "");
}

// INV-API-3
TEST(HttpOverHttp2, OnlySmallBodiesAreAcceptedWhileRequestsFillTheMemory) {
  ServedHttp served({.all = 400'000});
  const std::shared_ptr<Account> other(new Account{served.totals, 0});
  Charge full(other, &Account::requests, 400'001);
  served.client.start("PUT /", std::string(kMaxSmallRequestBytes + 1, 'x'));
  EXPECT_EQ(served.next().rejection().value_or(raftnet::HttpResponse()).status, 429);
  served.client.start("PUT /", std::string(kMaxSmallRequestBytes, 'x'));
  EXPECT_FALSE(served.next().rejection());
  full.add(100'000);
  EXPECT_EQ(served.client.fetch("GET /").statusAndBody(), "429 ");
}

TEST(HttpOverHttp2, LongLivedRequestsLeaveSlotsForShortOnes) {
  ServedHttp served({.calls = 10, .maxShortCallsPerConnection = 1});
  std::vector<raftnet::HttpCall> open;
  for (int i = 0; i < 9; ++i) {
    served.client.start("POST /%6cong?x");
    open.push_back(served.next());
    EXPECT_EQ(open.back().rejection().has_value(), i == 8);
  }
  open.pop_back();
  served.client.start("GET /short");
  EXPECT_FALSE(served.next().rejection());
}

// INV-API-3
TEST(HttpOverHttp2, RequestsWaitWhileResponsesAreUnread) {
  ServedHttp served({.unread = 1000});
  const HttpReply& first = served.client.start("GET /first");
  served.next().answer({.body = std::string(4'000'000, 'x')});
  served.client.start("GET /second");
  served.waitForEarlierRequests();
  EXPECT_EQ(served.calls.size(), 0U);
  ASSERT_TRUE(served.client.until([&] { return first.hasEnded; }));
  EXPECT_EQ(served.next().request().path, "/second");
}

TEST(HttpOverHttp2, AResponseKeepsItsReservationUntilItIsSent) {
  ServedHttp served;
  const HttpReply& reply = served.client.start("GET /");
  const auto memory = std::make_shared<int>();
  served.next().answer({.body = std::string(200'000, 'x'), .held = memory});
  EXPECT_EQ(memory.use_count(), 2);
  ASSERT_TRUE(served.client.until([&] { return reply.hasEnded; }));
  EXPECT_TRUE(eventually([&] { return memory.use_count() == 1; }));
}

TEST(HttpOverHttp2, AServerWithoutAHandlerRespondsWith415) {
  const Served served;
  EXPECT_EQ(Http2Client(served.server->port()).fetch("GET /").statusAndBody(), "415 ");
}

}  // namespace
}  // namespace grpc
