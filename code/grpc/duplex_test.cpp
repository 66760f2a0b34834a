// Tests of bidirectional streaming calls.
#include "grpc/duplex.hpp"

#include <gtest/gtest.h>

#include "grpc/session_test.hpp"

namespace grpc {
namespace {

struct Talking {
  explicit Talking(Limits limits = {}) : served(limits) {
    stream = client->begin(
        "/talk", "first", [this](std::string_view message) { heard += message.size(); },
        [this](const Reply& reply) { ended = reply.status; });
    RAFT_CHECK(until([&] { return served.kept.size() > 0; }),
               "the first message arrives");
    call = *served.kept.recv();
    call->wakeWith([count = wakes] { ++*count; });
  }
  template <class Condition>
  bool until(Condition condition) {
    return test::eventually([&] { return client->work(0) && condition(); });
  }

  test::Served served;
  const std::unique_ptr<Client> client = served.client();
  const std::shared_ptr<csp::Atomic<int>> wakes = std::make_shared<csp::Atomic<int>>(0);
  std::int32_t stream = 0;
  std::size_t heard = 0;
  std::optional<Status> ended;
  CallPtr call;
};

TEST(Duplex, DeliversMessagesInOrderAndThenTheHalfClose) {
  Talking talk;
  EXPECT_EQ(talk.call->request().message, "first");
  for (const std::string& message : {std::string(), std::string(100'000, 'x')}) {
    const int before = *talk.wakes;
    talk.client->say(talk.stream, message);
    ASSERT_TRUE(talk.until([&] { return *talk.wakes > before; }));
    EXPECT_EQ(talk.call->receive(), message);
    EXPECT_EQ(talk.call->receive(), std::nullopt);
  }
  EXPECT_FALSE(talk.call->hasSaidAll());
  talk.client->finish(talk.stream);
  ASSERT_TRUE(talk.until([&] { return talk.call->hasSaidAll(); }));
  talk.call->push("last");
  talk.call->end({});
  ASSERT_TRUE(talk.until([&] { return talk.ended.has_value(); }));
  EXPECT_EQ(talk.heard, 4U);
  EXPECT_EQ(talk.ended, Status());
}

TEST(Duplex, PausesAfterEachLargePushUntilTheClientReads) {
  Talking talk({.unread = 64U << 20U});
  const std::string large(2 * kWindow, 'x');
  for (std::size_t round = 1; round <= 2; ++round) {
    const int before = *talk.wakes;
    talk.call->push(large);
    EXPECT_FALSE(talk.call->hasRoom());
    ASSERT_TRUE(talk.until([&] { return talk.heard == round * large.size(); }));
    EXPECT_GT(*talk.wakes, before);
    EXPECT_TRUE(talk.call->hasRoom());
  }
}

TEST(Duplex, MayPushBesideUnreadResponsesUpToALimit) {
  Talking talk({.unread = kWindow, .lost = 16 * kWindow});
  const auto answerAnother = [&](std::size_t bytes) {
    talk.client->begin(
        "/talk", "", [](std::string_view) {}, [](const Reply&) {});
    ASSERT_TRUE(talk.until([&] { return talk.served.kept.size() > 0; }));
    (*talk.served.kept.recv())->answer(std::string(bytes, 'x'));
  };
  answerAnother(4 * kWindow);
  EXPECT_TRUE(talk.call->hasRoom());
  answerAnother(16 * kWindow);
  EXPECT_FALSE(talk.call->hasRoom()) << "unread responses have exceeded the limit";
}

TEST(Duplex, EndsWhenUnprocessedMessagesExceedTheLimit) {
  const auto totals = test::totalsOf({.unheard = 10'000});
  test::ScriptedSession client(totals);
  CallPtr call = client.start();
  ASSERT_NE(call, nullptr);
  for (int i = 0; i < 100; ++i) client.say(1, framed(""));
  EXPECT_FALSE(call->isOver());
  for (int i = 0; i < 10; ++i) client.say(1, framed(""));
  EXPECT_TRUE(call->isOver());
  call.reset();
  client.flush();
  EXPECT_EQ(totals->bytes, 0U);
}

Duplex newDuplex(const Limits& limits) {
  return Duplex(std::shared_ptr<Account>(new Account{test::totalsOf(limits), 1}));
}

TEST(Duplex, MessagesThatWereTakenNoLongerCount) {
  Duplex duplex = newDuplex({.unheard = 1000});
  for (int i = 0; i < 2000; ++i) {
    ASSERT_EQ(duplex.add(framed("renew")), std::nullopt);
    ASSERT_EQ(duplex.take(), "renew");
  }
  EXPECT_EQ(duplex.bufferedBytes(), 0U);
  std::optional<Status> error;
  for (int i = 0; i < 20 && !error; ++i) error = duplex.add(framed("renew"));
  EXPECT_EQ(error.value_or(Status()).code, Code::ResourceExhausted);
}

TEST(Duplex, MessagesFreedCapacityAndCloseWakeTheOwner) {
  Duplex duplex = newDuplex({.pushed = 100});
  int wakes = 0;
  duplex.wakeWith([&] { ++wakes; });
  for (int round = 0; round < 2; ++round) {
    ASSERT_EQ(duplex.add(framed("renew")), std::nullopt);
    EXPECT_EQ(std::exchange(wakes, 0), 1);
    duplex.take();
    duplex.pushed(100);
    EXPECT_FALSE(duplex.hasRoom());
    duplex.sent(100);
    EXPECT_EQ(std::exchange(wakes, 0), 1);
  }
  duplex.close();
  EXPECT_EQ(wakes, 1);
  EXPECT_TRUE(duplex.hasSaidAll());
}

TEST(Duplex, AnOpenStreamGoesOnWhileRequestsAndResponsesFillTheMemory) {
  const auto totals = test::totalsOf({.all = 100'000});
  test::ScriptedSession client(totals);
  const CallPtr keepAlive = client.start("/keepalive");
  const CallPtr watch = client.start("/long");
  watch->push(std::string(200'000, 'x'));
  const Charge requests(client.account, &Account::requests, 1'000'000);
  client.say(1, framed("renew"));
  EXPECT_EQ(keepAlive->receive(), "renew");
  EXPECT_TRUE(keepAlive->hasRoom());
  EXPECT_FALSE(watch->hasRoom());
  client.say(3, framed(std::string(20'000, 'q')));
  EXPECT_TRUE(watch->isOver()) << "only small messages are exempt";
}

TEST(Duplex, AReservedResponseDoesNotPauseOtherStreams) {
  test::ScriptedSession client(test::totalsOf({.unread = 1000, .lost = 1000}));
  const CallPtr watch = client.start("/long");
  const CallPtr range = client.start();
  range->holdUntilSent(std::make_shared<int>());
  range->answer(std::string(200'000, 'x'));
  EXPECT_TRUE(watch->hasRoom());
}

TEST(Duplex, AnUnreadStreamIsResetOnlyWhenTheServerIsFull) {
  const auto totals = test::totalsOf({.all = 300'000});
  test::ScriptedSession client(totals);
  const CallPtr idle = client.start("/long");
  const CallPtr unread = client.start("/long");
  for (const bool isFull : {false, true}) {
    unread->push(std::string(200'000, 'x'));
    for (int i = 0; i < 3; ++i) client.advance(totals->limits.patience);
    EXPECT_EQ(unread->isOver(), isFull);
  }
  EXPECT_FALSE(idle->isOver() || totals->isFull());
}

}  // namespace
}  // namespace grpc
