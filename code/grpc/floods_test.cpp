// Clients that send too many requests or never read use bounded resources, and the server
// keeps serving other clients.
#include <gtest/gtest.h>

#include "grpc/served_test.hpp"

namespace grpc {
namespace {

using namespace test;

void expectToBeServed(const Served& served) {
  EXPECT_EQ(served.client()->call("/echo", "still there?").status, Status());
}

// Sends `next(i)` up to 100,000 times. Returns whether the server closed the connection.
template <class Next>
bool isHungUpOn(const ByHand& client, Next next) {
  for (std::uint32_t i = 0; i < 100'000; ++i) {
    if (!client.send(next(i))) return true;
  }
  return false;
}

std::string manyCalls(std::uint32_t count, const char* method) {
  std::string bytes = ByHand::preface();
  for (std::uint32_t i = 0; i < count; ++i) bytes += ByHand::call(2 * i + 1, method);
  return bytes;
}

TEST(Naive, WithoutALimitUnreadResponsesAreAllBuffered) {
  const Served served({.unread = SIZE_MAX});
  const ByHand client(served);
  client.send(manyCalls(50, "/large"));
  EXPECT_TRUE(eventually([&] { return served.totals->bytes > 50U << 20U; }));
}

// INV-API-3
TEST(Floods, CallsOfAClientThatNeverReadsWait) {
  const Served served;
  const ByHand client(served);
  client.send(manyCalls(1000, "/large"));
  EXPECT_TRUE(eventually([&] { return served.large >= 4; }));
  expectToBeServed(served);
  EXPECT_EQ(served.large, 4)
      << "the server must not start more calls for a client that reads no responses";
  EXPECT_LT(served.totals->bytes, 6U << 20U);
}

TEST(Floods, DelayedCallsResumeWhenTheClientReads) {
  const Served served;
  const auto client = served.client();
  int answered = 0;
  for (int i = 0; i < 30; ++i) {
    client->ask("/large", "",
                [&](const Reply& r) { answered += r.messages.size() == 1; });
  }
  for (pollfd one{}; answered < 30 && client->write(); client->read()) {
    ASSERT_EQ(::poll(&(one = client->waited()), 1, 60'000), 1);
  }
  EXPECT_EQ(answered, 30);
}

// INV-API-3
TEST(Floods, StartedCallIsPostponedWhileResponsesAreUnread) {
  Served served({.unread = 1000});
  const ByHand client(served);
  client.send(manyCalls(2, "/kept"));
  ASSERT_TRUE(eventually([&] { return served.kept.size() == 2; }));
  const auto next = [&] { return *served.kept.recv(); };
  const CallPtr first = next();
  EXPECT_FALSE(first->postpone());
  first->answer(std::string(150'000, 'x'));
  EXPECT_TRUE(next()->postpone());

  client.send(ByHand::frame(ByHand::Reset, 0, 1, {"\0\0\0\x08", 4}));
  EXPECT_TRUE(eventually([&] { return served.kept.size() == 1; }))
      << "the postponed call must start";
}

// INV-API-3
TEST(Floods, StalledConnectionsAreClosedWhenMemoryIsFull) {
  const Served served({.all = 10U << 20U, .stall = 50ms});
  std::list<ByHand> clients;
  for (int i = 0; i < 10; ++i)
    clients.emplace_back(served).send(manyCalls(100, "/large"));
  EXPECT_TRUE(eventually([&] { return served.large >= 10 && !served.totals->isFull(); }));
  EXPECT_LT(served.large, 45);
  EXPECT_TRUE(
      eventually([&] { return served.client()->call("/echo", "").status == Status(); }));
}

TEST(Floods, ClientsThatNeverReadOrNeverSendAreDisconnected) {
  const Served served({.patience = 200ms});
  const auto idle = served.client();
  EXPECT_EQ(idle->call("/echo", "").status, Status());
  const ByHand deaf(served), mute(served);
  deaf.send(manyCalls(1, "/large"));
  EXPECT_EQ(mute.readUntil(), "");
  EXPECT_LT(deaf.readUntil().size(), 100'000U);
  EXPECT_EQ(idle->call("/echo", "").status, Status())
      << "an idle client without pending calls stays connected";
}

// INV-API-3
TEST(Floods, StreamsOverTheLimitAreRejected) {
  const Served served({.streams = 10, .calls = 15});
  const ByHand one(served), two(served);
  for (const ByHand* client : {&one, &two}) {
    client->send(manyCalls(500, "/kept") + ByHand::frame(ByHand::Ping, 0, 0, "the end."));
    client->readUntil("the end.");
  }
  EXPECT_EQ(served.kept.size(), 15U);
}

// INV-API-3
TEST(Floods, TooManyResetsCloseTheConnection) {
  const Served served({.resets = 100});
  const ByHand client(served);
  client.send(ByHand::preface());
  EXPECT_TRUE(isHungUpOn(client, [](std::uint32_t i) {
    return ByHand::call(2 * i + 1, "/kept") +
           ByHand::frame(ByHand::Reset, 0, 2 * i + 1, {"\0\0\0\x08", 4});
  }));
  EXPECT_LE(served.kept.size(), 200U);
  expectToBeServed(served);
}

// INV-API-3
TEST(Floods, OversizedHeadersCloseTheConnection) {
  const Served served;
  const ByHand client(served);
  client.send(ByHand::preface() + ByHand::headers(1, "/echo", 0));
  std::string fields;
  for (int i = 0; i < 100; ++i) fields += ByHand::field("x", std::string(100, 'y'));
  EXPECT_TRUE(isHungUpOn(
      client, [&](auto) { return ByHand::frame(ByHand::More, 0, 1, fields); }));
  expectToBeServed(served);
}

// INV-API-3
TEST(Floods, UnreadPingAcknowledgementsCloseTheConnection) {
  const Served served({.patience = 200ms});
  const ByHand client(served);
  client.send(ByHand::preface());
  std::string pings;
  for (int i = 0; i < 500; ++i) pings += ByHand::frame(ByHand::Ping, 0, 0, "12345678");
  EXPECT_TRUE(isHungUpOn(client, [&](auto) { return pings; }));
  expectToBeServed(served);
}

}  // namespace
}  // namespace grpc
