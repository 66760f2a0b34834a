// The child of an ended context must end at once, because nothing cancels it later.
#include "explore/test.hpp"

#include <gtest/gtest.h>

#include <chrono>

#include "csp/context.hpp"

namespace {

using namespace std::chrono_literals;
using base::Errc;

// INV-CONTEXT-2
EXPLORE(ChildOfTheEnded, EndsAtBirth) {
  const auto [server, stop] = csp::withCancel(csp::background());
  stop();
  const auto [request, cancel] = csp::withCancel(server);
  EXPECT_EQ(request.err(), Errc::Canceled)
      << "the server's context had ended when this one was made, and it lives";
}

// INV-CONTEXT-2
EXPLORE(ChildOfTheEnded, TakesOverTheReason) {
  const auto [server, stop] =
      csp::withDeadline(csp::background(), csp::Clock::now() - 1s);
  const auto [request, cancel] = csp::withCancel(server);
  EXPECT_EQ(request.err(), Errc::DeadlineExceeded) << "the parent ended by its deadline";
}

// INV-CONTEXT-4
EXPLORE(ChildOfTheEnded, IsNotKept) {
  const auto [server, stop] = csp::withCancel(csp::background());
  stop();
  const auto [request, cancel] = csp::withCancel(server);
  EXPECT_EQ(server.childCount(), 0U) << "an ended parent has no use for children";
}

// INV-CONTEXT-2
EXPLORE(ChildOfTheEnded, AChildOfTheLivingIsKeptAndEnded) {
  const auto [server, stop] = csp::withCancel(csp::background());
  const auto [request, cancel] = csp::withCancel(server);
  EXPECT_FALSE(request.err()) << "nothing has ended yet";
  EXPECT_EQ(server.childCount(), 1U);
  stop();
  EXPECT_EQ(request.err(), Errc::Canceled);
}

// INV-CONTEXT-2, in every order of the two threads.
EXPLORE(ChildOfTheEnded, NoneIsLostAtTheMomentOfTheEnd) {
  const auto [server, stop] = csp::withCancel(csp::background());
  const explore::Thread births("births", [&server = server] {
    const auto [request, cancel] = csp::withCancel(server);
    const bool heard = csp::soon([&request = request] { return bool(request.err()); });
    EXPECT_TRUE(heard) << "a request that was made during the shutdown was not cancelled";
  });
  stop();
}

}  // namespace
