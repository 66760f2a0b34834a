// Large and unread responses delay other large responses, and nothing else.
#include <gtest/gtest.h>

#include "grpc/session_test.hpp"

namespace grpc {
namespace {

using namespace test;

constexpr std::size_t kLargeBytes = 200'000;  // more than the window of a stream

// Responds like a handler that limits response memory itself. The returned pointer
// expires when the server releases that memory.
std::weak_ptr<void> answerReserved(ScriptedSession& client) {
  const auto memory = std::make_shared<int>();
  const CallPtr call = client.start();
  call->holdUntilSent(memory);
  call->answer(std::string(kLargeBytes, 'x'));
  client.flush();
  return memory;
}

// INV-API-1
TEST(Backpressure, AResponseIsNeverDroppedBecauseOthersAreUnread) {
  ScriptedSession client(totalsOf({.unread = 1000, .lost = 1000, .all = 100'000}));
  const CallPtr large = client.start();
  const CallPtr write = client.start();
  large->answer(std::string(kLargeBytes, 'x'));
  write->answer("applied");
  client.flush();
  EXPECT_NE(client.output.find(framed("applied")), std::string::npos);
}

TEST(Backpressure, OnlyLargeResponsesWaitForAnUnreadReservedResponse) {
  const auto totals = totalsOf({.unread = 1000, .all = 100'000});
  ScriptedSession client(totals);
  for (int round = 0; round < 2; ++round) {
    const std::weak_ptr<void> memory = answerReserved(client);
    const std::uint32_t unread = client.lastId;
    EXPECT_FALSE(totals->isFull());
    CallPtr call = client.start();
    ASSERT_NE(call, nullptr);
    EXPECT_EQ(call->maxResponseBytes(), totals->limits.message);
    EXPECT_TRUE(call->postpone());
    EXPECT_EQ(client.next(), nullptr);
    EXPECT_NE(client.start(), nullptr) << "a later call overtakes the postponed call";
    client.read(unread);
    call = client.next();
    ASSERT_NE(call, nullptr);
    EXPECT_EQ(call->maxResponseBytes(), SIZE_MAX);
    EXPECT_FALSE(call->postpone());
    EXPECT_TRUE(memory.expired());
  }
}

// INV-API-3
TEST(Backpressure, AConnectionWithManyUnreadReservedResponsesGetsNoMore) {
  ScriptedSession client(totalsOf({.unread = 1000}));
  for (int i = 0; i < 7; ++i) answerReserved(client);
  EXPECT_GT(client.start()->maxResponseBytes(), 0U);
  answerReserved(client);
  EXPECT_EQ(client.start()->maxResponseBytes(), 0U);
  client.read(1);
  EXPECT_GT(client.start()->maxResponseBytes(), 0U);
}

TEST(Backpressure, TheTimeoutOfAHeldCallStartsWhenTheCallIsReleased) {
  ScriptedSession client(totalsOf({.unread = 1000}));
  const CallPtr postponed = client.start();
  client.start()->answer(std::string(kLargeBytes, 'x'));
  ASSERT_TRUE(postponed->postpone());
  ASSERT_EQ(client.start(), nullptr);
  const csp::TimePoint released = csp::Clock::now();
  client.read(3);
  for (int i = 0; i < 2; ++i) {
    const CallPtr call = client.next();
    ASSERT_NE(call, nullptr);
    EXPECT_GE(call->request().came, released);
    const csp::TimePoint restarted = csp::Clock::now();
    call->restartTimeout();
    EXPECT_GE(call->request().came, restarted);
  }
}

TEST(Backpressure, UnreadResponsesNeverCauseARequestToBeRejected) {
  const auto totals = totalsOf({.all = 100'000});
  ScriptedSession reader(totals), other(totals);
  reader.start()->answer(std::string(kLargeBytes, 'x'));
  ASSERT_TRUE(totals->isFull());
  EXPECT_NE(other.start("/short", 50'000), nullptr);
}

// INV-API-3
TEST(Backpressure, LargeRequestsAreRejectedBeforeSmallOnesUntilMemoryIsFree) {
  const auto totals = totalsOf({.all = 100'000});
  ScriptedSession client(totals);
  for (int round = 0; round < 2; ++round) {
    std::vector<CallPtr> calls;
    calls.push_back(client.start("/short", 105'000));
    ASSERT_NE(calls.back(), nullptr);
    EXPECT_EQ(client.start("/short", 17'000), nullptr);
    while (calls.back() && calls.size() < 100) calls.push_back(client.start());
    EXPECT_GT(calls.size(), 10U);
    EXPECT_LT(totals->bytes, 127'000U);
    calls.clear();
    client.flush();
    EXPECT_EQ(totals->bytes + totals->requestBytes, 0U);
  }
}

TEST(Backpressure, AnIncompleteRequestIsDroppedOnlyIfItStallsAndMemoryIsShort) {
  const auto totals = totalsOf({.all = 100'000});
  ScriptedSession client(totals), other(totals);
  client.say(client.open("/short"), framed(std::string(90'000, 'q')).substr(0, 80'000));
  for (int i = 0; i < 3; ++i) client.advance(totals->limits.stall);
  EXPECT_GT(client.account->requests, 80'000U);
  client.say(1, "q");
  const CallPtr complete = other.start("/short", 30'000);
  client.advance(totals->limits.stall);
  EXPECT_GT(client.account->requests, 80'000U);
  for (int i = 0; i < 2; ++i) other.advance(totals->limits.stall);
  EXPECT_FALSE(complete->isOver());
  client.advance(totals->limits.stall);
  EXPECT_EQ(client.account->requests, 0U);
}

TEST(Backpressure, OnlyAStreamThatIsNotReadLosesItsMemoryToAWaitingCall) {
  const auto totals = totalsOf({});
  bool isNeeded = false;
  totals->isReservedMemoryNeeded = [&] { return isNeeded; };
  ScriptedSession client(totals);
  const std::weak_ptr<void> unread = answerReserved(client);
  const std::weak_ptr<void> slow = answerReserved(client);
  for (int round = 0; round < 5; ++round) {
    isNeeded = round >= 3;
    client.read(3, 100);
    client.advance(totals->limits.stall);
    EXPECT_EQ(unread.expired(), isNeeded);
    EXPECT_FALSE(slow.expired());
  }
  const std::string reset = ByHand::frame(ByHand::Reset, 0, 1, {"\0\0\0\x02", 4});
  EXPECT_NE(client.output.find(reset), std::string::npos);
  client.advance(totals->limits.stall - 1ms);
  EXPECT_FALSE(slow.expired());
  client.advance(1ms);
  EXPECT_TRUE(slow.expired());
  EXPECT_NE(client.start(), nullptr) << "the connection stays open";
}

// The server closes a connection that reads nothing. A reset would start its next call.
TEST(Backpressure, AFullServerStartsNoFurtherCallForAClientThatReadsNothing) {
  const auto totals = totalsOf({.all = 100'000});
  ScriptedSession client(totals);
  const CallPtr unread = client.start();
  const CallPtr other = client.start();
  unread->answer(std::string(kLargeBytes, 'x'));
  EXPECT_EQ(client.start(), nullptr);
  client.advance(0s);
  client.advance(3 * totals->limits.stall);
  EXPECT_EQ(client.next(), nullptr);
  other->answer("is read");
  client.flush();
  client.advance(1ms);
  EXPECT_FALSE(totals->isFull());
  EXPECT_NE(client.next(), nullptr);
}

TEST(Backpressure, AnUnreadStreamReleasesItsMemoryAndItsThreadInTheEnd) {
  const auto totals = totalsOf({});
  ScriptedSession client(totals);
  const std::weak_ptr<void> memory = answerReserved(client);
  const CallPtr backup = client.start();
  backup->send(std::string(kLargeBytes, 'x'));
  client.flush();
  client.advance(0s);
  client.advance(totals->limits.patience - 1ms);
  EXPECT_FALSE(memory.expired() || backup->isOver());
  client.advance(1ms);
  EXPECT_TRUE(memory.expired() && backup->isOver());
}

TEST(Backpressure, AnUnreadStreamDelaysNeitherAnotherStreamNorAShortCall) {
  ScriptedSession client(totalsOf({.unread = 1000}));
  const CallPtr unread = client.start();
  unread->send(std::string(kLargeBytes, 'x'));
  const CallPtr other = client.start();
  ASSERT_NE(other, nullptr);
  csp::Thread sender([&] { other->send("first piece"); });
  EXPECT_TRUE(eventually([&] {
    return client.flush() && client.output.find("first piece") != std::string::npos;
  }));
  client.cancel(3);
  sender.join();
}

TEST(Backpressure, AnIdleConnectionSurvivesWhenStalledOnesAreClosed) {
  const Served served({.all = 500'000, .stall = 1ms});
  const auto idle = served.client();
  idle->ask("/kept", "", [](const Reply&) {});
  idle->write();
  const CallPtr watcher = *served.kept.recv();
  {
    // Closing connections cannot free this memory, so the server stays full.
    const Charge elsewhere(std::shared_ptr<Account>(new Account{served.totals, 0}),
                           &Account::answers, 600'000);
    for (int i = 0; i < 2; ++i) {
      const ByHand silent(served);
      silent.send(ByHand::preface() + ByHand::call(1, "/kept"));
      const CallPtr call = *served.kept.recv();
      call->answer(std::string(kLargeBytes, 'x'));
      EXPECT_TRUE(eventually([&] { return call->isOver(); }));
    }
  }
  EXPECT_FALSE(watcher->isOver());
}

TEST(Backpressure, RequestsArriveWhileTheSocketIsFull) {
  Served served;
  const ByHand client(served);
  client.send(ByHand::preface() + ByHand::window(0, 1U << 30U) +
              ByHand::call(1, "/kept") + ByHand::window(1, 1U << 30U));
  const CallPtr large = *served.kept.recv();
  large->holdUntilSent(std::make_shared<int>());
  large->answer(std::string(40U << 20U, 'x'));
  client.readUntil("xxxx");
  client.send(ByHand::call(3, "/kept"));
  EXPECT_TRUE(eventually([&] { return served.kept.size() == 1; }));
}

#if STAGE >= PLANTED_BUGS
TEST(Backpressure, AFullServerResetsAnUnreadResponseAfterTwiceTheStallTime) {
  const auto totals = totalsOf({.all = 100'000});
  ScriptedSession client(totals);
  client.start()->answer(std::string(kLargeBytes, 'x'));
  client.flush();
  client.advance(0s);
  client.advance(2 * totals->limits.stall - 1ms);
  EXPECT_TRUE(totals->isFull());
  client.advance(1ms);
  EXPECT_FALSE(totals->isFull());
}

TEST(Backpressure, AnUnreadResponseSurvivesWhileNoOtherCallNeedsItsMemory) {
  const auto totals = totalsOf({});
  ScriptedSession client(totals);
  client.start()->answer(std::string(kLargeBytes, 'x'));
  client.flush();
  for (int round = 0; round < 3; ++round) client.advance(totals->limits.patience);
  client.read(1);
  EXPECT_GT(client.output.size(), kLargeBytes);
}

// Both streams have a large window, but the connection's window takes only one byte in
// each period. A stream that gets no turn is not at fault.
TEST(Backpressure, AStreamThatWaitsForItsTurnKeepsItsMemoryWhileTheClientReads) {
  const auto totals = totalsOf({});
  totals->isReservedMemoryNeeded = [] { return true; };
  ScriptedSession client(totals, 1);
  const std::weak_ptr<void> first = answerReserved(client);
  const std::weak_ptr<void> second = answerReserved(client);
  for (const std::uint32_t stream : {1U, 3U}) client.read(stream);
  for (int round = 0; round < 4; ++round) {
    client.read(0, 1);
    client.advance(totals->limits.stall);
  }
  EXPECT_FALSE(first.expired() || second.expired());
  client.advance(totals->limits.stall);
  EXPECT_TRUE(first.expired() && second.expired()) << "the client has stopped reading";
}
#endif

}  // namespace
}  // namespace grpc
