// Tests the calls that the peer port makes to the member's own services.
#include "etcdserver/rpc/local_calls.hpp"

#include <gtest/gtest.h>

#include "etcdserver/testing/solo_member_test.hpp"

namespace etcdserver::test {
namespace {

const Status kLocalCallsBusy{Code::Unavailable,
                             "the member is starting, stopping or busy"};

LocalCalls::Reply localReplyOf(grpc::Handle handle) {
  const auto calls = std::make_shared<LocalCalls>();
  const LocalCalls::Attachment attachment(calls, std::move(handle));
  return calls->call("/method", "request", {.token = "secret"});
}

TEST(LocalCalls, PassTheRequestAndReturnOnlyTheFirstResponse) {
  const csp::TimePoint before = csp::Clock::now();
  const LocalCalls::Reply reply = localReplyOf([&](grpc::CallPtr call) {
    EXPECT_EQ(call->request().method, "/method");
    EXPECT_EQ(call->request().message, "request");
    EXPECT_EQ(call->request().credentials.token, "secret");
    EXPECT_GE(call->request().came, before);
    EXPECT_FALSE(call->send("a local call cannot stream"));
    EXPECT_FALSE(call->postpone());
    EXPECT_FALSE(call->isOver());
    call->answer("first");
    EXPECT_TRUE(call->isOver());
    call->answer("second");
  });
  EXPECT_EQ(reply.status, Status());
  EXPECT_EQ(reply.message, "first");
}

TEST(LocalCalls, ReturnTheErrorOfAFailedOrDroppedCall) {
  EXPECT_EQ(localReplyOf([](grpc::CallPtr call) { call->end(kNoLeaderStatus); }).status,
            kNoLeaderStatus);
  EXPECT_EQ(localReplyOf([](grpc::CallPtr) {}).status, kStoppedStatus);
}

TEST(LocalCalls, AreUnavailableBeforeAndAfterEachAttachment) {
  const auto calls = std::make_shared<LocalCalls>();
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(calls->call("", "", {}).status, kLocalCallsBusy);
    const LocalCalls::Attachment attachment(calls, [](auto call) { call->answer(""); });
    EXPECT_EQ(calls->call("", "", {}).status, Status());
  }
}

TEST(LocalCalls, AtMostSixteenWaitAtOnce) {
  const auto calls = std::make_shared<LocalCalls>();
  const auto waiting = csp::Channel<grpc::CallPtr>::make(16);
  const LocalCalls::Attachment attachment(calls, [&](grpc::CallPtr call) {
    if (call->request().method == "/quick") return call->answer("");
    waiting.send(std::move(call));
  });
  std::vector<csp::Thread> callers;
  std::vector<grpc::CallPtr> held;
  while (held.size() < 16) {
    EXPECT_EQ(calls->call("/quick", "", {}).status, Status());
    callers.emplace_back([&] { calls->call("/slow", "", {}); });
    held.push_back(*waiting.recv());
  }
  EXPECT_EQ(calls->call("/quick", "", {}).status, kLocalCallsBusy);
  held.clear();
  for (csp::Thread& caller : callers) caller.join();
  EXPECT_EQ(calls->call("/quick", "", {}).status, Status());
}

}  // namespace
}  // namespace etcdserver::test
