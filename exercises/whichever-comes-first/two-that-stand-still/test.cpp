// Two threads that stand still: the same two channels, named in two orders. Each test
// runs in every order of its threads.
#include "explore/test.hpp"

#include <gtest/gtest.h>

#include "csp/channel.hpp"
#include "csp/select.hpp"

namespace {

using csp::Channel;
using explore::Thread;
using explore::test::nothing;

// INV-SELECT-4
EXPLORE(TwoOrders, MakeNoDeadlock) {
  const auto left = Channel<int>::make(0, "left");
  const auto right = Channel<int>::make(0, "right");
  // With an otherwise a select takes all of its locks at once.
  const Thread other("other", [&] {
    csp::select(recv(left, nothing), recv(right, nothing), csp::otherwise(nothing));
  });
  csp::select(recv(right, nothing), recv(left, nothing), csp::otherwise(nothing));
}

// INV-SELECT-4
EXPLORE(TwoOrders, AChannelThatIsNamedTwiceIsLockedOnce) {
  const auto left = Channel<int>::make(1, "left");
  const auto right = Channel<int>::make(1, "right");
  const auto came = [] { return true; };
  const bool any = csp::select(recv(left, came), recv(right, came), recv(left, came),
                               csp::otherwise([] { return false; }));
  EXPECT_FALSE(any) << "no value has been sent";
}

}  // namespace
