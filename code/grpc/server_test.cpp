// Tests of calls over a real socket: responses, errors, deadlines and disconnects.
#include "grpc/server.hpp"

#include <gtest/gtest.h>

#include "grpc/served_test.hpp"

namespace grpc {
namespace {

using namespace test;
using Messages = std::vector<std::string>;

// Runs a client on its own thread while `serve` handles the client's call.
Reply whileServing(Served& served, const std::function<void(CallPtr)>& serve,
                   const Client::Headers& headers = {}) {
  Reply reply;
  csp::Thread client([&] { reply = served.client()->call("/kept", "hi", headers); });
  serve(*served.kept.recv());
  client.join();
  return reply;
}

TEST(Grpc, ACallIsAnsweredHoweverManyFramesItTakes) {
  const Served served;
  const auto client = served.client();
  for (const std::size_t size : {0U, 1U, 16'380U, 2U << 20U, 5U}) {
    const std::string message(size, 'm');
    const Reply reply = client->call("/echo", message);
    EXPECT_EQ(reply.status, Status());
    EXPECT_EQ(reply.messages, Messages{message});
  }
}

TEST(Grpc, RequestMayArriveOneByteAtATime) {
  const Served served;
  const ByHand client(served);
  std::string bytes = ByHand::preface() + ByHand::headers(1, "/echo");
  for (const char c : framed("slowly"))
    bytes += ByHand::frame(ByHand::Data, 0, 1, {&c, 1});
  for (const char c : bytes) {
    client.send({&c, 1});
    csp::yield();
  }
  EXPECT_TRUE(client.readUntil("slowly").find(framed("slowly")) != std::string::npos);
}

TEST(Grpc, ResponsesArriveInCompletionOrder) {
  Served served;
  const auto client = served.client();
  Messages told;
  client->ask("/kept", "first",
              [&](Reply reply) { told.push_back(reply.messages.at(0)); });
  told.push_back(client->call("/echo", "second").messages.at(0));
  (*served.kept.recv())->answer("late");
  EXPECT_TRUE(eventually([&] { return client->read() && told.size() == 2; }));
  EXPECT_EQ(told, (Messages{"second", "late"}));
}

// INV-API-1
TEST(Grpc, ACallEndsOnceAndEndsEvenIfItIsDropped) {
  Served served;
  const Reply refused = whileServing(served,
                                     [](CallPtr call) {
                                       EXPECT_TRUE(call->request().needsLeader);
                                       call->end({Code::NotFound, "100%"});
                                       call->answer("too late");
                                     },
                                     {{"hasleader", "true"}});
  EXPECT_EQ(refused.status, (Status{Code::NotFound, "100%25"}));
  EXPECT_EQ(refused.messages, Messages());
  EXPECT_EQ(whileServing(served, [](CallPtr) {}).status.code, Code::Unavailable);
  EXPECT_TRUE(
      eventually([&] { return served.totals->bytes + served.totals->calls == 0; }));
}

TEST(Grpc, DeadlineEndsTheCallForClientAndHandler) {
  Served served;
  const Reply reply =
      whileServing(served,
                   [](CallPtr call) {
                     EXPECT_TRUE(eventually([&] { return call->isOver(); }));
                     call->answer("too late");
                   },
                   {{"grpc-timeout", "20m"}});
  EXPECT_EQ(reply.status.code, Code::DeadlineExceeded);
}

// INV-API-3
TEST(Grpc, SendBlocksUntilTheClientReads) {
  Served served({.unread = 1000});
  const Reply reply = whileServing(served, [&](CallPtr call) {
    for (int i = 0; i < 50; ++i) {
      ASSERT_TRUE(call->send(std::string(100'000, 'x')));
      ASSERT_LT(served.totals->bytes, 110'000U);
    }
    call->answer("the end");
  });
  EXPECT_EQ(reply.status, Status());
  EXPECT_EQ(reply.messages.size(), 51U);
}

TEST(Grpc, SendFailsAfterTheClientDisconnects) {
  Served served({.unread = 1000});
  std::optional<ByHand> client(served);
  client->send(ByHand::preface() + ByHand::call(1, "/kept"));
  const CallPtr call = *served.kept.recv();
  ASSERT_TRUE(call->send(std::string(100'000, 'x')));
  client.reset();
  EXPECT_FALSE(call->send("more"));
}

TEST(Grpc, OversizedMessageIsRejectedAndConnectionStaysOpen) {
  const Served served({.message = 100});
  const auto client = served.client();
  EXPECT_EQ(client->call("/echo", std::string(1U << 23U, 'x')).status,
            (Status{Code::ResourceExhausted,
                    "grpc: received message larger than max (8388608 vs. 100)"}));
  EXPECT_EQ(client->call("/echo", std::string(100, 'x')).status, Status());
}

TEST(Grpc, Http1IsForwardedAndMayHalfCloseBeforeTheResponse) {
  Served served;
  for (const char* request : {"GET / HTTP/1.0\r\n\r\n", "PRIVATE"}) {
    const ByHand client(served);
    client.send(request);
    ::shutdown(client.socket.get(), SHUT_WR);
    {
      Socket inner(*served.sockets.recv());
      std::string came;
      EXPECT_TRUE(eventually([&] {
        const auto more = inner.read();
        came += more.value_or("");
        return !more;
      }));
      inner.out = "you said " + came;
      inner.flush();
    }
    EXPECT_EQ(client.readUntil(), base::text("you said ", request));
  }
}

TEST(Grpc, CallsMayOutliveTheirServer) {
  Served served;
  const Reply reply = whileServing(served, [&](CallPtr call) {
    served.server.reset();
    EXPECT_TRUE(call->isOver());
    call->answer("to nobody");
  });
  EXPECT_EQ(reply.status.code, Code::Unavailable);
}

}  // namespace
}  // namespace grpc
