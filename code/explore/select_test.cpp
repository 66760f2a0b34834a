// A select's guarantees in every schedule: exactly one case runs, no wake-up is lost, and
// the other cases leave no waiter behind.
#include "csp/select.hpp"

#include "explore/test.hpp"

namespace {

using csp::Atomic;
using csp::Channel;
using csp::Parking;
using csp::recv;
using csp::select;
using csp::send;
using csp::Waiter;
using explore::Thread;
using explore::test::nothing;

// INV-SELECT-1
EXPLORE(ClaimInEveryOrder, OneOfTwoSucceeds) {
  Parking parking;
  Waiter left{.parking = &parking};
  Waiter right{.parking = &parking};
  Atomic<int> claims = 0;
  const auto claim = [&](const Waiter& note) {
    if (parking.claim(note)) claims.fetch_add(1);
  };
  Thread other("other", [&] { claim(left); });
  claim(right);
  other.join();
  EXPECT_EQ(claims.load(), 1) << "exactly one of two threads may claim a parked thread";
}

// INV-SELECT-1
EXPLORE(SelectInEveryOrder, TakesEachValueOnce) {
  const auto left = Channel<int>::make(0, "left");
  const auto right = Channel<int>::make(0, "right");
  const Thread first("first", [&] { left.send(1); });
  const Thread second("second", [&] { right.send(2); });
  const auto value = [](int x) { return x; };
  const int one = select(recv(left, value), recv(right, value));
  const int other = select(recv(left, value), recv(right, value));
  EXPECT_TRUE(one + other == 3 && one != 0 && other != 0) << one << " and " << other;
}

// INV-SELECT-1
// Each thread could send to the other. One value is transferred, and both threads agree
// on which.
EXPLORE(SelectInEveryOrder, TwoSelectsAgreeOnOneTransfer) {
  const auto there = Channel<int>::make(0, "there");
  const auto back = Channel<int>::make(0, "back");
  int sentThere = 0;
  int gotThere = 0;
  Thread other("other", [&] {
    select(recv(there, [&](int) { ++gotThere; }), send(back, 2, nothing));
  });
  select(send(there, 1, [&] { ++sentThere; }), recv(back, nothing));
  other.join();
  EXPECT_EQ(sentThere, gotThere);
}

// INV-SELECT-4
// Two selects that must park list the same two channels in opposite orders.
EXPLORE(SelectInEveryOrder, OppositeCaseOrdersDoNotDeadlock) {
  const auto x = Channel<int>::make(0, "x");
  const auto y = Channel<int>::make(0, "y");
  const Thread other("other", [&] { select(recv(x, nothing), recv(y, nothing)); });
  const Thread sender("sender", [&] {
    x.send(1);
    y.send(2);
  });
  select(recv(y, nothing), recv(x, nothing));
}

// INV-SELECT-3
// The select must remove its unused waiter from `left`, and keep the waiters behind it in
// the queue.
EXPLORE(SelectInEveryOrder, RemovesTheWaitersOfTheOtherCases) {
  const auto left = Channel<int>::make(0, "left");
  const auto right = Channel<int>::make(0, "right");
  const Thread receiver("receiver", [&] { left.recv(); });
  const Thread selector("selector", [&] {
    select(recv(left, nothing), recv(right, nothing));
    select(recv(left, nothing), recv(right, nothing));
  });
  right.send(1);
  left.send(2);
  left.send(3);
}

// INV-SELECT-2
// A blocked sender is released when the receiver closes `done`.
EXPLORE(SelectInEveryOrder, AReleasedSenderKnowsWhetherItSent) {
  const auto requests = Channel<int>::make(0, "requests");
  const auto done = Channel<int>::make(0, "done");
  bool taken = false;
  bool sent = false;
  Thread caller("caller", [&] {
    select(send(requests, 1, [&] { sent = true; }), recv(done, nothing));
  });
  select(recv(requests, [&] { taken = true; }), csp::otherwise(nothing));
  done.close();
  caller.join();
  EXPECT_EQ(taken, sent);
}

// INV-SELECT-1
// Two senders, each holding a different channel's lock, find the same parked select.
EXPLORE(SelectInEveryOrder, OnlyOneOfTwoSendersSucceeds) {
  const auto left = Channel<int>::make(0, "left");
  const auto right = Channel<int>::make(0, "right");
  const auto late = Channel<int>::make(2, "late");
  int got = 0;
  {
    const Thread first("first",
                       [&] { select(send(left, 1, nothing), recv(late, nothing)); });
    const Thread second("second",
                        [&] { select(send(right, 2, nothing), recv(late, nothing)); });
    select(recv(left, [&](int x) { got = x; }), recv(right, [&](int x) { got = x; }));
    late.send(0);
    EXPECT_TRUE(got == 1 || got == 2) << got;
  }
  EXPECT_EQ(late.size(), 0u) << "the losing sender must receive from `late`";
}

// One select has both a send case and a receive case on the same channel.
EXPLORE(SelectInEveryOrder, NeverReceivesItsOwnSend) {
  const auto channel = Channel<int>::make(0, "both ways");
  int sum = 0;
  Thread other("other", [&] { channel.send(1); });
  select(recv(channel, [&](int x) { sum += x; }), send(channel, 2, [&] { sum = 100; }));
  other.join();
  EXPECT_EQ(sum, 1);
}

}  // namespace
