// What WaitQueue::pop owes to a channel once threads can leave several notes.
#include "explore/test.hpp"

#include <gtest/gtest.h>

#include "csp/channel.hpp"
#include "csp/select.hpp"
#include "csp/wait_queue.hpp"

namespace {

using csp::Channel;
using csp::Parking;
using csp::Waiter;
using csp::WaitQueue;

// INV-SELECT-1
TEST(StaleNotes, AFreshNoteIsClaimedAndReturned) {
  Parking sleeper;
  Waiter note{.parking = &sleeper};
  WaitQueue queue;
  queue.push(note);

  ASSERT_EQ(queue.pop(), &note) << "the only note is fresh: it should come back";
  EXPECT_EQ(sleeper.claimed(), &note)
      << "the note was returned, but its thread was not claimed";
  EXPECT_EQ(queue.size(), 0U) << "the note that was won should have left the queue";
}

// INV-SELECT-1
TEST(StaleNotes, AStaleNoteIsNotReturned) {
  Parking sleeper;
  Waiter here{.parking = &sleeper};
  Waiter elsewhere{.parking = &sleeper};
  WaitQueue queue;
  queue.push(here);
  ASSERT_TRUE(sleeper.claim(elsewhere));  // won on another channel

  EXPECT_EQ(queue.pop(), nullptr)
      << "its thread was won on another channel: it is not yours";
  EXPECT_EQ(queue.size(), 0U)
      << "a stale note should be dropped, not found again and again";
  EXPECT_EQ(sleeper.claimed(), &elsewhere) << "the first claim must stand";
}

// INV-SELECT-2
TEST(StaleNotes, BehindAStaleNoteStandsAFreshOne) {
  Parking busy;
  Parking idle;
  Waiter stale{.parking = &busy};
  Waiter alsoStale{.parking = &busy};
  Waiter other{.parking = &busy};
  Waiter fresh{.parking = &idle};
  WaitQueue queue;
  queue.push(stale);
  queue.push(alsoStale);
  queue.push(fresh);
  ASSERT_TRUE(busy.claim(other));

  EXPECT_EQ(queue.pop(), &fresh)
      << "a thread that can be woken is queued behind two stale waiters";
}

// INV-SELECT-1
TEST(StaleNotes, FirstComeFirstServed) {
  Parking one;
  Parking two;
  Waiter first{.parking = &one};
  Waiter second{.parking = &two};
  WaitQueue queue;
  queue.push(first);
  queue.push(second);

  EXPECT_EQ(queue.pop(), &first) << "both are fresh: the one that waits longer is first";
  EXPECT_EQ(queue.pop(), &second) << "and then the other";
  EXPECT_EQ(queue.pop(), nullptr) << "the queue is empty";
}

// INV-SELECT-1, in every order of the three threads.
EXPLORE(StaleNotes, TwoHandsOneSleeper) {
  const auto left = Channel<int>::make(0, "left");
  const auto right = Channel<int>::make(0, "right");
  const explore::Thread one("one hand", [&] { left.send(1); });
  const explore::Thread other("the other", [&] { right.send(2); });
  int sum = 0;
  const auto add = [&](int value) { sum += value; };
  csp::select(recv(left, add), recv(right, add));
  csp::select(recv(left, add), recv(right, add));
  EXPECT_EQ(sum, 3) << "every value should arrive exactly once";
}

}  // namespace
