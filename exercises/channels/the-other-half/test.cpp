// The other half: what Core::tryRecv must do.
#include "explore/test.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <optional>

#include "csp/channel_core.hpp"

namespace {

using csp::Core;
using csp::Parking;
using csp::Waiter;

// A sender that is parked with a value, as Channel::send would have left it.
struct ParkedSender {
  ParkedSender(Core<int>& core, int value) : offered(value) { core.senders.push(note); }

  int offered;
  Parking parking;
  Waiter note{.parking = &parking, .slot = &offered};
};

// If no thread wakes it, the test continues without it.
bool isAwake(ParkedSender& sender) {
  bool woke = false;
  csp::Thread([&] {
    sender.parking.wait();
    woke = true;
  }).detach();
  return csp::soon([&] { return woke; });
}

void put(Core<int>& core, int value) {
  ASSERT_TRUE(core.trySend(value)) << "the buffer had capacity for " << value;
}

std::optional<int> take(Core<int>& core) {
  std::optional<int> value;
  EXPECT_TRUE(core.tryRecv(value))
      << "a result was available, but tryRecv reported that the caller must wait";
  return value;
}

TEST(TheOtherHalf, BufferedValuesComeInTheirOrder) {
  Core<int> core(2, "");
  put(core, 1);
  put(core, 2);
  EXPECT_EQ(take(core), 1);
  EXPECT_EQ(take(core), 2);
}

TEST(TheOtherHalf, SaysNoWhenOneMustWait) {
  Core<int> core(1, "");
  std::optional<int> value;
  EXPECT_FALSE(core.tryRecv(value)) << "the channel is open and empty";
  EXPECT_EQ(value, std::nullopt);
}

// INV-CHANNEL-1
EXPLORE(TheOtherHalf, TakesTheValueOfAParkedSender) {
  Core<int> core(0, "");
  ParkedSender sender(core, 7);
  EXPECT_EQ(take(core), 7);
  EXPECT_EQ(core.senders.size(), 0U) << "its note is still in the queue";
  EXPECT_TRUE(sender.note.delivered)
      << "the sender will not learn that its value was taken";
  EXPECT_TRUE(isAwake(sender)) << "the sender was not woken";
}

// INV-CHANNEL-2
EXPLORE(TheOtherHalf, TheBufferIsOlderThanTheParkedSender) {
  Core<int> core(1, "");
  put(core, 1);
  ParkedSender sender(core, 2);
  EXPECT_EQ(take(core), 1);
  EXPECT_EQ(take(core), 2);
}

// INV-CHANNEL-3
EXPLORE(TheOtherHalf, AParkedSenderMovesUpIntoTheFreePlace) {
  Core<int> core(1, "");
  put(core, 1);
  ParkedSender sender(core, 2);
  take(core);
  EXPECT_EQ(core.buffer.size(), 1U) << "a sender waits despite a free slot";
  EXPECT_EQ(core.senders.size(), 0U) << "the sender is still parked beside a free place";
  EXPECT_TRUE(sender.note.delivered)
      << "the sender will not learn that its value was buffered";
  EXPECT_TRUE(isAwake(sender)) << "the sender was not woken";
}

// INV-CHANNEL-4
TEST(TheOtherHalf, AClosedChannelFirstGivesWhatItHolds) {
  Core<int> core(2, "");
  put(core, 1);
  put(core, 2);
  core.close();
  EXPECT_EQ(take(core), 1);
  EXPECT_EQ(take(core), 2);
}

// INV-CHANNEL-4
TEST(TheOtherHalf, AClosedAndDrainedChannelAnswersForEver) {
  Core<int> core(1, "");
  core.close();
  EXPECT_EQ(take(core), std::nullopt);
  EXPECT_EQ(take(core), std::nullopt);
}

EXPLORE(TheOtherHalf, MovesTheValueOfAParkedSender) {
  for (const std::size_t capacity : {0U, 1U}) {
    Core<std::shared_ptr<int>> core(capacity, "");
    if (capacity > 0) core.buffer.push(std::make_shared<int>(1));
    auto offered = std::make_shared<int>(2);
    Parking parking;
    Waiter note{.parking = &parking, .slot = &offered};
    core.senders.push(note);
    std::optional<std::shared_ptr<int>> value;
    core.tryRecv(value);
    EXPECT_FALSE(offered) << "move the sender's value: some types cannot be copied";
  }
}

}  // namespace

// Tests added in release 1.5.0.
#include <deque>

namespace {

TEST(TheOtherHalf, EachCallTakesOneValueAndReleasesOneSender) {
  for (int capacity = 0; capacity <= 3; ++capacity) {
    Core<int> core(static_cast<std::size_t>(capacity), "");
    for (int count = 1; count <= capacity + 3; ++count) {
      std::deque<ParkedSender> senders;
      for (int n = 0; n < count; ++n) {
        if (int value = n; !core.trySend(value)) senders.emplace_back(core, n);
      }
      for (int n = 0; n < count; ++n) {
        const auto when = testing::Message() << "receive " << n + 1 << " of " << count
                                             << " with capacity " << capacity << ": ";
        ASSERT_EQ(take(core), n)
            << when << "values must arrive in the order of the sends";
        for (const ParkedSender& sender : senders) {
          const bool isDone = sender.offered <= n + capacity;
          ASSERT_TRUE(sender.note.delivered == isDone && sender.note.queued != isDone)
              << when
              << "the first parked sender must finish, and the others stay queued";
        }
      }
      std::optional<int> value;
      ASSERT_FALSE(core.tryRecv(value) || value) << "the channel is open and empty again";
    }
    core.close();
    ASSERT_EQ(take(core), std::nullopt)
        << "the channel of capacity " << capacity << " is closed and empty";
  }
}

TEST(TheOtherHalf, LeavesAParkedReceiverAlone) {
  for (const std::size_t capacity : {0U, 1U}) {
    Core<int> core(capacity, "");
    Parking parking;
    std::optional<int> slot, value;
    Waiter note{.parking = &parking, .slot = &slot};
    core.receivers.push(note);
    EXPECT_FALSE(core.tryRecv(value)) << "a parked receiver has no value to offer";
    EXPECT_TRUE(note.queued) << "the other receiver must stay parked";
  }
}

struct CopyDetector {
  CopyDetector() = default;
  CopyDetector(const CopyDetector&) : isCopy(true) {}
  CopyDetector(CopyDetector&&) = default;
  CopyDetector& operator=(CopyDetector other) noexcept {
    isCopy = other.isCopy;
    return *this;
  }
  bool isCopy = false;
};

TEST(TheOtherHalf, NeverCopiesAValue) {
  for (const std::size_t capacity : {0U, 1U}) {
    Core<CopyDetector> core(capacity, "");
    if (capacity > 0) core.buffer.push({});
    CopyDetector offered;
    Parking parking;
    Waiter note{.parking = &parking, .slot = &offered};
    core.senders.push(note);
    for (std::size_t n = 0; n <= capacity; ++n) {
      std::optional<CopyDetector> value;
      ASSERT_TRUE(core.tryRecv(value) && value) << "a value is available";
      ASSERT_FALSE(value->isCopy) << "move the value: some types cannot be copied";
    }
  }
}

}  // namespace
