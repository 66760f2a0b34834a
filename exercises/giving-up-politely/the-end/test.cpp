// What an end owes to the context itself, to those below it, and to those above.
#include "explore/test.hpp"

#include <gtest/gtest.h>

#include <chrono>

#include "csp/context.hpp"
#include "csp/select.hpp"

namespace {

using namespace std::chrono_literals;
using base::Errc;

bool closed(const csp::Context& context) {
  return csp::select(recv(context.done(), [] { return true; }),
                     csp::otherwise([] { return false; }));
}

// INV-CONTEXT-1
EXPLORE(TheEnd, HasOneReasonForEver) {
  const auto [context, cancel] = csp::withCancel(csp::background());
  EXPECT_FALSE(context.err()) << "it has not ended yet";
  cancel();
  cancel();
  EXPECT_EQ(context.err(), Errc::Canceled);
  EXPECT_TRUE(closed(context)) << "done() should be closed";
}

// INV-CONTEXT-1
EXPLORE(TheEnd, TheFirstReasonStands) {
  const auto [context, cancel] = csp::withTimeout(csp::background(), 1s);
  ASSERT_TRUE(csp::soon([&context = context] { return closed(context); }))
      << "the deadline has passed";
  cancel();
  EXPECT_EQ(context.err(), Errc::DeadlineExceeded)
      << "a cancel after the deadline changes nothing";
}

// INV-CONTEXT-1
EXPLORE(TheEnd, WhoeverIsWokenFindsTheReason) {
  const auto [context, cancel] = csp::withCancel(csp::background());
  const explore::Thread sleeper("sleeper", [&context = context] {
    context.done().recv();
    EXPECT_EQ(context.err(), Errc::Canceled) << "done() was closed before err() was set";
  });
  cancel();
}

// INV-CONTEXT-2
EXPLORE(TheEnd, TravelsDown) {
  const auto [server, stop] = csp::withCancel(csp::background());
  const auto [request, cancelRequest] = csp::withCancel(server);
  const auto [helper, cancelHelper] = csp::withCancel(request);
  stop();
  EXPECT_EQ(request.err(), Errc::Canceled) << "a child lives on after its parent's end";
  EXPECT_EQ(helper.err(), Errc::Canceled) << "a grandchild lives on after the end";
}

// INV-CONTEXT-2
EXPLORE(TheEnd, GivesItsReasonToThoseBelow) {
  const auto [request, cancelRequest] = csp::withTimeout(csp::background(), 1s);
  const auto [helper, cancelHelper] = csp::withCancel(request);
  ASSERT_TRUE(csp::soon([&helper = helper] { return closed(helper); }))
      << "the parent's deadline has passed, and the child lives on";
  EXPECT_EQ(helper.err(), Errc::DeadlineExceeded)
      << "the child should get the same error";
}

// INV-CONTEXT-2
EXPLORE(TheEnd, NeverTravelsUp) {
  const auto [server, stop] = csp::withCancel(csp::background());
  const auto [request, cancelRequest] = csp::withCancel(server);
  cancelRequest();
  EXPECT_FALSE(server.err()) << "a child's end must not end its parent";
}

// INV-CONTEXT-4
EXPLORE(TheEnd, IsForgottenByTheParent) {
  const auto [server, stop] = csp::withCancel(csp::background());
  for (int i = 0; i < 3; ++i) {
    const auto [request, cancelRequest] = csp::withCancel(server);
    cancelRequest();
  }
  EXPECT_EQ(server.childCount(), 0U) << "the server still keeps requests that are over";
}

// INV-CONTEXT-4
EXPLORE(TheEnd, CallsItsTimerOff) {
  const auto [context, cancel] = csp::withTimeout(csp::background(), 1h);
  cancel();
  EXPECT_EQ(csp::pendingTimers(), 0U) << "the timer would keep the context for an hour";
}

}  // namespace
