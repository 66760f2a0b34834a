// A channel's guarantees in every schedule: each value is delivered exactly once and in
// order, and no waiting thread is left blocked.
#include "csp/channel.hpp"

#include <memory>
#include <optional>

#include "explore/test.hpp"

namespace {

using csp::Channel;
using csp::waitUntil;
using explore::Thread;

void threeValues(std::size_t capacity) {
  const auto channel = Channel<int>::make(capacity, "values");
  const Thread sender("sender", [&] {
    for (int i = 1; i <= 3; ++i) channel.send(i);
    channel.close();
  });
  for (int i = 1; i <= 3; ++i) EXPECT_EQ(channel.recv(), i);
  EXPECT_EQ(channel.recv(), std::nullopt);
}

// INV-CHANNEL-2
EXPLORE(ChannelInEveryOrder, DeliversInOrderAndThenReportsTheClose) {
  threeValues(0);
}

// INV-CHANNEL-2
EXPLORE(ChannelInEveryOrder, FirstInFirstOutThroughABufferOfOne) {
  threeValues(1);
}

// One thread sends two values, and another thread sends one.
void twoSenders(std::size_t capacity) {
  const auto channel = Channel<int>::make(capacity, "values");
  const Thread first("first", [&] {
    channel.send(1);
    channel.send(2);
  });
  const Thread second("second", [&] { channel.send(4); });
  int sum = 0;
  bool sawOne = false;
  for (int i = 0; i < 3; ++i) {
    const int value = *channel.recv();
    sum += value;
    sawOne = sawOne || value == 1;
    EXPECT_TRUE(value != 2 || sawOne) << "the values of one sender must stay in order";
  }
  EXPECT_EQ(sum, 7) << "each value must be received exactly once";
}

// INV-CHANNEL-1
EXPLORE(ChannelInEveryOrder, TakesEachValueOfTwoSendersOnce) {
  twoSenders(0);
}

// INV-CHANNEL-1
EXPLORE(ChannelInEveryOrder, TakesEachValueOfTwoSendersOnceThroughABuffer) {
  twoSenders(1);
}

// INV-CHANNEL-1
EXPLORE(ChannelInEveryOrder, GivesEachValueToOneReceiver) {
  const auto channel = Channel<int>::make(0, "values");
  int left = 0;
  int right = 0;
  {
    const Thread first("first", [&] { left = *channel.recv(); });
    const Thread second("second", [&] { right = *channel.recv(); });
    channel.send(1);
    channel.send(2);
  }
  EXPECT_TRUE(left + right == 3 && left != 0 && right != 0) << left << " and " << right;
}

// INV-CHANNEL-4
EXPLORE(ChannelInEveryOrder, ACloseEndsEveryWait) {
  const auto channel = Channel<int>::make(0, "values");
  const auto receive = [&] { EXPECT_EQ(channel.recv(), std::nullopt); };
  const Thread first("first", receive);
  const Thread second("second", receive);
  channel.close();
}

// INV-CHANNEL-4
EXPLORE(ChannelInEveryOrder, ACloseLosesNothingThatWasBuffered) {
  const auto channel = Channel<int>::make(1, "values");
  std::optional<int> other;
  Thread receiver("receiver", [&] { other = channel.recv(); });
  channel.send(1);
  channel.close();
  const std::optional<int> own = channel.recv();
  receiver.join();
  EXPECT_NE(own.has_value(), other.has_value())
      << "exactly one receiver must get the value";
}

// INV-CHANNEL-4
// The receiver closes as soon as it has the value, before the sender is awake.
EXPLORE(ChannelInEveryOrder, ACloseUndoesNoDelivery) {
  const auto channel = Channel<int>::make(0, "values");
  const Thread sender("sender", [&] { channel.send(1); });
  EXPECT_EQ(channel.recv(), 1);
  channel.close();
}

// INV-CHANNEL-3
// The second send blocks on the full buffer, and one receive unblocks it.
EXPLORE(ChannelInEveryOrder, AReceiveUnblocksTheNextSender) {
  const auto channel = Channel<int>::make(1, "values");
  Thread sender("sender", [&] {
    channel.send(1);
    channel.send(2);
  });
  channel.recv();
  sender.join();
  EXPECT_EQ(channel.size(), 1u) << "the second value must be in the buffer";
}

// INV-CHANNEL-2
EXPLORE(ChannelInEveryOrder, WaitingSendersAreServedInOrder) {
  const auto channel = Channel<int>::make(0, "values");
  const Thread first("first", [&] { channel.send(1); });
  waitUntil([&] { return channel.waitingSenders() == 1; });
  const Thread second("second", [&] { channel.send(2); });
  waitUntil([&] { return channel.waitingSenders() == 2; });
  EXPECT_EQ(channel.recv(), 1);
  EXPECT_EQ(channel.recv(), 2);
}

// A thread whose operation has completed may destroy the last handle of the channel,
// although the other thread may still be using the channel's lock.
struct LastHandle {
  std::unique_ptr<Channel<int>> channel =
      std::make_unique<Channel<int>>(Channel<int>::make(0, "values"));
  const Channel<int>* borrowed = channel.get();
};

EXPLORE_F(LastHandle, MayGoAfterAReceive) {
  const Thread sender("sender", [this] { borrowed->send(1); });
  channel->recv();
  *channel = nullptr;
}

EXPLORE_F(LastHandle, MayGoAfterASend) {
  const Thread receiver("receiver", [this] { borrowed->recv(); });
  channel->send(1);
  *channel = nullptr;
}

EXPLORE_F(LastHandle, MayGoAfterAClose) {
  const Thread closer("closer", [this] { borrowed->close(); });
  channel->recv();
  *channel = nullptr;
}

}  // namespace
