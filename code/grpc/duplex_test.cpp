// Calls in which both sides go on talking.
#include "grpc/duplex.hpp"

#include <gtest/gtest.h>

#include "grpc/served_test.hpp"

namespace grpc {
namespace {

struct Talking {
  explicit Talking(Limits limits = {}) : served(limits) {
    stream = client->begin(
        "/talk", "first", [this](std::string_view message) { heard += message.size(); },
        [this](const Reply& reply) { ended = reply.status; });
    EXPECT_TRUE(until([&] { return served.kept.size() > 0; }));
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

TEST(Duplex, BringsMessagesInTheirOrderAndThenTheEnd) {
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

TEST(Duplex, HasNoRoomUntilItsClientReadsTwice) {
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

TEST(Duplex, GetsAWordInBetweenLargeAnswers) {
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
  EXPECT_FALSE(talk.call->hasRoom()) << "nor is more kept for one who may never read";
}

TEST(Duplex, EndsWhenItsClientSaysMoreThanIsTaken) {
  Talking talk({.unheard = 10'000});
  for (int i = 0; i < 200; ++i) talk.client->say(talk.stream, "");
  ASSERT_TRUE(talk.until([&] { return talk.ended.has_value(); }));
  EXPECT_EQ(talk.ended->code, Code::ResourceExhausted);
  talk.call.reset();
  EXPECT_TRUE(talk.until([&] { return talk.served.totals->bytes == 0; }));
}

}  // namespace
}  // namespace grpc
