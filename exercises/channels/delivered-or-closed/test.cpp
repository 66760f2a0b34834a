// Delivered, or closed? Three ways in which a send and a close can meet, each in every
// order of the threads.
#include "explore/test.hpp"

#include <gtest/gtest.h>

#include "csp/channel.hpp"
#include "explore/explore.hpp"

namespace {

using csp::Channel;
using csp::waitUntil;
using explore::Thread;

EXPLORE(DeliveredOrClosed, ACloseDoesNotUndoADelivery) {
  const auto channel = Channel<int>::make(0, "values");
  const Thread sender("sender", [&] { channel.send(7); });
  EXPECT_EQ(channel.recv(), 7);
  channel.close();  // the value has been delivered; the sender may not be awake yet
}

TEST(DeliveredOrClosed, ASenderThatWasClosedOutStopsTheProcess) {
  const auto verdict = explore::explore([] {
    const auto channel = Channel<int>::make(0, "values");
    const Thread sender("sender", [&] { channel.send(7); });
    waitUntil([&] { return channel.waitingSenders() == 1; });
    channel.close();
  });
  EXPECT_EQ(verdict.failure, "send on closed channel")
      << "no receiver took the value, but the send returned as if it had succeeded";
}

TEST(DeliveredOrClosed, ALateSendStopsTheProcess) {
  const auto verdict = explore::explore([] {
    const auto channel = Channel<int>::make(1, "values");
    channel.close();
    channel.send(7);
  });
  EXPECT_EQ(verdict.failure, "send on closed channel")
      << "the channel was closed, and a send on it went through";
}

}  // namespace
