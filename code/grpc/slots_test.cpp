// Tests that the limits on streams, calls, connections and cancellations apply, leave
// capacity for short calls, and recover.
#include "grpc/slots.hpp"

#include <gtest/gtest.h>

#include <list>
#include <vector>

#include "grpc/session_test.hpp"

namespace grpc {
namespace {

using namespace test;

// Starts calls until the session accepts no more.
std::vector<CallPtr> fill(ScriptedSession& client, const char* method) {
  std::vector<CallPtr> calls;
  while (calls.size() < 100) {
    CallPtr call = client.start(method);
    if (!call) break;
    calls.push_back(std::move(call));
  }
  return calls;
}

TEST(Slots, LongLivedCallsLeaveSlotsForKeepAlivesAndShortCalls) {
  for (const Limits& limits : {Limits{.streams = 20}, Limits{.calls = 20}}) {
    ScriptedSession client(totalsOf(limits));
    for (int round = 0; round < 2; ++round) {
      {
        const auto watches = fill(client, "/long");
        const auto keepAlives = fill(client, "/keepalive");
        EXPECT_EQ(watches.size(), 16U);
        EXPECT_EQ(keepAlives.size(), 2U);
        EXPECT_EQ(fill(client, "/short").size(), 2U);
      }
      client.flush();
    }
  }
}

TEST(Slots, AStreamCountsBeforeItsFirstMessage) {
  ScriptedSession client(totalsOf({.streams = 10}));
  for (int i = 0; i < 30; ++i) client.open("/long");
  EXPECT_NE(client.start("/short"), nullptr);
}

TEST(Slots, LongLivedCallsLeaveConnectionsForShortCalls) {
  const auto totals = totalsOf({.maxConnections = 5});
  std::list<ScriptedSession> clients;
  std::vector<CallPtr> watches;
  for (int i = 0; i < 8; ++i) {
    if (i % 2 == 0) clients.emplace_back(totals);
    watches.push_back(clients.back().start("/long"));
    EXPECT_NE(watches.back(), nullptr);
  }
  ScriptedSession last(totals);
  EXPECT_EQ(last.start("/long"), nullptr);
  EXPECT_NE(last.start("/short"), nullptr);
  clients.front().cancel(1);
  EXPECT_EQ(last.start("/long"), nullptr) << "the first connection has a second watch";
  clients.front().cancel(3);
  EXPECT_NE(last.start("/long"), nullptr);
}

TEST(Slots, AConnectionsShortCallsWaitForItsEarlierOnesHoweverThoseEnd) {
  ScriptedSession client(totalsOf({.maxShortCallsPerConnection = 1}));
  CallPtr current = client.start();
  for (int round = 0; round < 6; ++round) {
    const std::uint32_t id = client.lastId;
    ASSERT_EQ(client.start(), nullptr);
    EXPECT_NE(client.start("/long"), nullptr);
    if (round % 2 == 0) {
      current->answer("");
    } else {
      client.cancel(id - 2);
    }
    current = client.next();
    ASSERT_NE(current, nullptr);
  }
}

bool startAndCancel(ScriptedSession& client, int count) {
  for (int i = 0; i < count; ++i) {
    const CallPtr call = client.start();
    if (!client.cancel(client.lastId)) return false;
  }
  return true;
}

TEST(Slots, CancellationsAreCountedPerSecond) {
  ScriptedSession client(totalsOf({.resets = 10}));
  for (int second = 0; second < 3; ++second) {
    client.advance(1s);
    ASSERT_TRUE(startAndCancel(client, 10));
  }
  client.advance(999ms);
  EXPECT_FALSE(startAndCancel(client, 1));
}

// nghttp2 would close the connection after about 1,000 cancellations.
TEST(Slots, TheDefaultLimitOnCancellationsIsTheOnlyOne) {
  ScriptedSession client(totalsOf({}));
  ASSERT_TRUE(startAndCancel(client, 4999));
  EXPECT_NE(client.start(), nullptr);
}

TEST(Slots, OldStreamsMayAllBeCancelledTogether) {
  ScriptedSession client(totalsOf({.resets = 10}));
  const auto watches = fill(client, "/long");
  client.advance(1s);
  for (std::uint32_t id = 1; id <= client.lastId; id += 2) ASSERT_TRUE(client.cancel(id));
  EXPECT_TRUE(startAndCancel(client, 10));
}

// Without eviction the new client would wait for `patience`, and so miss the deadline.
TEST(Slots, SilentAndIdleConnectionsAreEvictedButBusyOnesStay) {
  Served served({.patience = 1h, .maxConnections = 3});
  const ByHand busy(served);
  busy.send(ByHand::preface() + ByHand::call(1, "/kept"));
  const CallPtr inProgress = *served.kept.recv();
  for (const std::string& greeting : {std::string(), ByHand::preface()}) {
    std::list<ByHand> quiet;
    for (int i = 0; i < 3; ++i) quiet.emplace_back(served).send(greeting);
    const ByHand client(served);
    client.send(ByHand::preface() + ByHand::call(1, "/kept"));
    ASSERT_TRUE(eventually([&] { return served.kept.size() == 1; }));
    (void)served.kept.recv();
    const std::string goAway("\0\0\x08\x07", 4);
    const std::string farewell = quiet.front().readUntil();
    EXPECT_EQ(farewell.find(goAway) != std::string::npos, !greeting.empty());
  }
  EXPECT_FALSE(inProgress->isOver());
}

}  // namespace
}  // namespace grpc
