// Two threads that stand still: two selects list the same channels in opposite orders.
// Each test runs in many thread schedules.
#include "explore/test.hpp"

#include <gtest/gtest.h>

#include "csp/channel.hpp"
#include "csp/select.hpp"

namespace {

using csp::Channel;
using explore::Thread;
using explore::test::nothing;

// INV-SELECT-4
EXPLORE(TwoOrders, DoNotDeadlock) {
  const auto left = Channel<int>::make(0, "left");
  const auto right = Channel<int>::make(0, "right");
  // A select with an `otherwise` case locks all of its channels at once.
  const Thread other("other", [&] {
    csp::select(recv(left, nothing), recv(right, nothing), csp::otherwise(nothing));
  });
  csp::select(recv(right, nothing), recv(left, nothing), csp::otherwise(nothing));
}

// INV-SELECT-4
EXPLORE(TwoOrders, AChannelInTwoCasesIsLockedOnce) {
  const auto left = Channel<int>::make(1, "left");
  const auto right = Channel<int>::make(1, "right");
  const auto received = [] { return true; };
  const bool any =
      csp::select(recv(left, received), recv(right, received), recv(left, received),
                  csp::otherwise([] { return false; }));
  EXPECT_FALSE(any) << "no value has been sent";
}

// INV-SELECT-4. Names are optional, so they cannot define the lock order.
EXPLORE(TwoOrders, OfThreeUnnamedChannelsDoNotDeadlock) {
  const auto a = Channel<int>::make();
  const auto b = Channel<int>::make();
  const auto c = Channel<int>::make();
  const auto poll = [](const auto&... channels) {
    csp::select(recv(channels, nothing)..., csp::otherwise(nothing));
  };
  const Thread other("other", [&] { poll(a, b, c); });
  poll(c, b, a);
  poll(a, c, b);
}

}  // namespace
