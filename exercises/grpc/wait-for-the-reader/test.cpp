// Wait for the reader: tests of Session::handOut.
#include <gtest/gtest.h>

#include "grpc/session_test.hpp"

namespace grpc::test {
namespace {

// Makes a call whose response exceeds the stream's window, and so stays unread. Returns
// the ID of the stream.
std::uint32_t leaveUnread(ScriptedSession& client, bool isReserved) {
  const CallPtr call = client.start();
  EXPECT_TRUE(call) << "a call on an idle connection must start";
  if (!call) return 0;
  if (isReserved) call->holdUntilSent(std::make_shared<int>());
  call->answer(std::string(200'000, 'x'));
  client.flush();
  return client.lastId;
}

// INV-API-3
TEST(HandOut, ShortCallsWaitUntilTheClientHasRead) {
  ScriptedSession client(totalsOf({.unread = 1000}));
  const std::uint32_t unread = leaveUnread(client, false);
  ASSERT_FALSE(client.start()) << "a short call must wait while the client is behind";
  ASSERT_FALSE(client.start()) << "a second short call must wait too";
  EXPECT_TRUE(client.start("/long")) << "a long-lived call never waits";
  client.read(unread);
  const CallPtr first = client.next();
  EXPECT_TRUE(first && client.next()) << "both calls start when the client has read";
}

// INV-API-3
TEST(HandOut, ABurstWaitsForTheCallsInProgress) {
  ScriptedSession client(totalsOf({.maxShortCallsPerConnection = 2}));
  const CallPtr first = client.start();
  const CallPtr second = client.start();
  ASSERT_TRUE(first && second) << "two calls may be in progress";
  ASSERT_FALSE(client.start()) << "the third call must wait, although nothing is unread";
  ASSERT_FALSE(client.start()) << "the fourth call must wait too";
  first->answer("done");
  const CallPtr third = client.next();
  EXPECT_TRUE(third) << "the third call starts when the first has ended";
  EXPECT_FALSE(client.next()) << "the fourth call must wait for another call to end";
}

TEST(HandOut, OnlyPostponedCallsWaitForAReservedResponse) {
  ScriptedSession client(totalsOf({.unread = 1000}));
  const std::uint32_t unread = leaveUnread(client, true);
  const CallPtr large = client.start();
  ASSERT_TRUE(large && large->postpone()) << "a reserved response delays no new call";
  EXPECT_FALSE(client.next()) << "a postponed call must wait while there is a backlog";
  client.read(unread);
  EXPECT_TRUE(client.next()) << "the postponed call starts when the client has read";
}

TEST(HandOut, APostponedCallIsAShortCall) {
  ScriptedSession client(totalsOf({.unread = 1000, .maxShortCallsPerConnection = 1}));
  const std::uint32_t unread = leaveUnread(client, true);
  const CallPtr large = client.start();
  ASSERT_TRUE(large && large->postpone()) << "a reserved response delays no new call";
  const CallPtr small = client.start();
  client.read(unread);
  EXPECT_FALSE(client.next()) << "a postponed call must wait for the call in progress";
  ASSERT_TRUE(small) << "a postponed call that waits must not delay a short call";
  ASSERT_FALSE(client.start("/short", 1)) << "only one short call may be in progress";
  small->answer("done");
  const CallPtr next = client.next();
  EXPECT_TRUE(next && next->request().message.empty())
      << "the postponed call must start before the short call that arrived later";
}

}  // namespace
}  // namespace grpc::test

// Tests added in release 1.5.0.
namespace grpc::test {
namespace {

// Returns the frames of a new call, so that several calls can arrive together.
std::string framesOfCall(ScriptedSession& client, const char* method) {
  client.lastId += 2;
  return ByHand::headers(client.lastId, method) +
         ByHand::frame(ByHand::Data, 0, client.lastId, framed(method));
}

// Gives the client a backlog, and postpones `count` calls.
void postponeCalls(ScriptedSession& client, int count) {
  client.account->reserved = client.account->totals->limits.unread + 1;
  for (int i = 0; i < count; ++i) {
    const CallPtr call = client.start();
    ASSERT_TRUE(call && call->postpone()) << "a backlog delays no new short call";
    client.flush();
  }
}

TEST(HandOut, ALongLivedCallIgnoresTheLimitOnShortCalls) {
  ScriptedSession client(totalsOf({.maxShortCallsPerConnection = 1}));
  const CallPtr inProgress = client.start();
  EXPECT_TRUE(client.start("/long")) << "a long-lived call never waits for a short call";
}

TEST(HandOut, StartsAllCallsThatArriveTogether) {
  for (const char* method : {"/long", "/short"}) {
    ScriptedSession client(totalsOf({.maxShortCallsPerConnection = 20}));
    std::string frames;
    for (int i = 0; i < 20; ++i) frames += framesOfCall(client, method);
    client.send(frames);
    EXPECT_EQ(client.account->totals->calls.load(), 20U)
        << "all 20 calls of " << method << " must start at once";
  }
}

TEST(HandOut, StartsPostponedCallsUpToTheLimit) {
  ScriptedSession client(totalsOf({.maxShortCallsPerConnection = 10}));
  postponeCalls(client, 12);
  client.account->reserved = 0;
  client.flush();
  EXPECT_EQ(client.account->totals->calls.load(), 10U)
      << "the limit is 10, so exactly 10 of the 12 postponed calls must start";
}

TEST(HandOut, ServesTheThreeQueuesInOrder) {
  ScriptedSession client(totalsOf({}));
  postponeCalls(client, 2);
  client.account->reserved = 0;
  const std::string shortCall = framesOfCall(client, "/short");
  client.send(shortCall + framesOfCall(client, "/long"));
  for (const char* message : {"/long", "", "", "/short"}) {
    const CallPtr call = client.next();
    ASSERT_TRUE(call && call->request().message == message)
        << "long-lived calls start first, then postponed calls, then short calls";
  }
}

// While the server's buffers are full, one unread byte puts a client behind.
TEST(HandOut, APostponedCallWaitsForAClientThatIsBehind) {
  ScriptedSession client(totalsOf({}));
  postponeCalls(client, 1);
  Account& account = *client.account;
  account.reserved = 0;
  account.answers = 1;
  account.totals->bytes += account.totals->limits.all + 1;
  EXPECT_FALSE(client.next())
      << "a postponed call must wait while isBehind(), even without a backlog";
  account.answers = 0;
  EXPECT_TRUE(client.next()) << "the postponed call starts when the client has read";
}

// Queues two calls, and returns how many start if the handler responds at once. An unread
// reserved response causes only a backlog; any other only puts the client behind.
int startedWithInstantResponses(bool arePostponed, bool isReserved) {
  const Limits limits = isReserved ? Limits{.unread = 1000} : Limits{.all = 100'000};
  const std::shared_ptr<Account> account(
      new Account{.totals = totalsOf(limits), .connection = 1});
  const auto mailbox = std::make_shared<Mailbox>();
  int started = 0;
  const Handle handle = [&](CallPtr call) {
    if (arePostponed && call->postpone()) return;
    ++started;
    if (isReserved) call->holdUntilSent(std::make_shared<int>());
    call->answer(std::string(200'000, 'x'));
  };
  Session session(account, mailbox, handle);
  std::string frames = ByHand::preface();
  for (const std::uint32_t id : {1U, 3U}) {
    frames += ByHand::headers(id, "/short");
    frames += ByHand::frame(ByHand::Data, 0, id, framed(""));
  }
  std::string output;
  account->reserved += limits.unread + 1;
  EXPECT_TRUE(session.take(frames) && session.give(output)) << "the connection closed";
  for (Letter& letter : mailbox->take()) session.deliver(std::move(letter));
  account->reserved -= limits.unread + 1;
  arePostponed = false;
  EXPECT_TRUE(session.give(output)) << "the connection closed";
  return started;
}

TEST(HandOut, ChecksTheAccountBeforeEveryCall) {
  EXPECT_EQ(startedWithInstantResponses(/*arePostponed=*/true, /*isReserved=*/true), 1)
      << "the first response causes a backlog, so the second postponed call must wait";
  for (const bool arePostponed : {true, false}) {
    EXPECT_EQ(startedWithInstantResponses(arePostponed, /*isReserved=*/false), 1)
        << "the first response puts the client behind, so the second "
        << (arePostponed ? "postponed" : "short") << " call must wait";
  }
}

}  // namespace
}  // namespace grpc::test

// Tests added in release 1.6.0.
namespace grpc::test {
namespace {

// A cancelled call stays in its queue, and startFirst discards it.
TEST(HandOut, ACancelledCallTakesNoSlot) {
  for (const bool arePostponed : {false, true}) {
    ScriptedSession client(totalsOf({.maxShortCallsPerConnection = 1}));
    if (arePostponed) postponeCalls(client, 21);
    const CallPtr inProgress = client.start();
    ASSERT_TRUE(inProgress) << "one short call may be in progress";
    for (int i = 0; i < 21 && !arePostponed; ++i) {
      ASSERT_FALSE(client.start()) << "only one short call may be in progress";
    }
    const std::uint32_t first = arePostponed ? 1 : 3;
    for (std::uint32_t i = 0; i < 20; ++i) client.cancel(first + 2 * i);
    client.account->reserved = 0;
    inProgress->answer("done");
    EXPECT_TRUE(client.next())
        << "the client cancelled 20 of 21 " << (arePostponed ? "postponed" : "short")
        << " calls that waited, so the last one must start as soon as a slot is free";
  }
}

}  // namespace
}  // namespace grpc::test
