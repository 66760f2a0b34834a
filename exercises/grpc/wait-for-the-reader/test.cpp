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
