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

// Tests added in release 1.5.0.
namespace {

TEST(StaleNotes, AnyMixOfWaitersLeavesTheQueueIntact) {
  constexpr unsigned kCount = 5;
  for (unsigned stale = 0; stale < 1U << kCount; ++stale) {
    Parking sleepers[kCount], lateSleeper;
    Waiter notes[kCount], elsewhere, late{.parking = &lateSleeper};
    WaitQueue queue;
    std::string mix = "in the queue";
    const auto isStale = [stale](unsigned n) { return (stale >> n & 1U) != 0; };
    for (unsigned n = 0; n < kCount; ++n) {
      notes[n].parking = &sleepers[n];
      queue.push(notes[n]);
      if (isStale(n)) sleepers[n].claim(elsewhere);
      mix += isStale(n) ? " stale" : " fresh";
    }
    for (unsigned n = 0; n < kCount; ++n) {
      if (isStale(n)) continue;
      ASSERT_TRUE(notes[n].queued && !sleepers[n].claimed())
          << mix << ", waiter " << n + 1 << " was removed or claimed before its turn";
      ASSERT_TRUE(queue.pop() == &notes[n] && sleepers[n].claimed() == &notes[n])
          << mix << ", waiter " << n + 1 << " must be claimed and returned next";
      ASSERT_LT(queue.size(), kCount - n)
          << mix << ", pop must remove the waiters up to number " << n + 1;
      for (const Waiter& note : notes) {
        ASSERT_FALSE(note.queued && note.previous && !note.previous->queued)
            << mix << ", a waiter still points to a removed waiter; use unlink";
      }
    }
    ASSERT_TRUE(queue.pop() == nullptr && queue.size() == 0)
        << mix << ", the last pop must return nullptr and leave no waiter";
    for (const Waiter& note : notes) {
      ASSERT_FALSE(note.queued)
          << "a removed waiter is still marked as queued; use unlink";
      ASSERT_FALSE(note.delivered)
          << "pop transfers no value, so it must not set delivered";
    }
    queue.push(late);
    ASSERT_TRUE(queue.pop() == &late) << "the emptied queue must accept a new waiter";
  }
}

EXPLORE(StaleNotes, TheLoserOfAClaimTakesTheNextWaiter) {
  Parking shared, own[2];
  Waiter contested[2] = {{.parking = &shared}, {.parking = &shared}};
  Waiter behind[2] = {{.parking = &own[0]}, {.parking = &own[1]}};
  Waiter* popped[2] = {};
  const auto pop = [&](int n) {
    WaitQueue queue;
    queue.push(contested[n]);
    queue.push(behind[n]);
    popped[n] = queue.pop();
  };
  {
    const explore::Thread other("other", [&] { pop(1); });
    pop(0);
  }
  const int winner = shared.claimed() == &contested[0] ? 0 : 1;
  ASSERT_TRUE(popped[winner] == &contested[winner] &&
              popped[1 - winner] == &behind[1 - winner])
      << "two channels compete for one select: one must win, and the other must return "
         "its next waiter";
  EXPECT_FALSE(contested[1 - winner].queued) << "the loser must remove the stale waiter";
}

EXPLORE(StaleNotes, PopWakesNoThread) {
  for (const bool isStale : {false, true}) {
    Parking sleeper;
    Waiter note{.parking = &sleeper}, elsewhere;
    WaitQueue queue;
    queue.push(note);
    if (isStale) sleeper.claim(elsewhere);
    queue.pop();
    csp::Atomic<bool> isTransferred = false;
    const explore::Thread thread("sleeper", [&] {
      sleeper.wait();
      EXPECT_TRUE(isTransferred.load())
          << "pop woke a thread before its value was transferred";
    });
    isTransferred.store(true);
    sleeper.wake();
  }
}

}  // namespace
