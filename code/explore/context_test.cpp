// The guarantees of contexts and timers in every schedule: each waiting thread is woken,
// and can read the reason.
#include "csp/context.hpp"

#include <chrono>

#include "csp/select.hpp"
#include "explore/test.hpp"

namespace {

using base::Errc;
using explore::Thread;
using explore::test::nothing;
using std::chrono::seconds;

// INV-CONTEXT-1
EXPLORE(ContextInEveryOrder, HasItsErrorAsSoonAsItIsDone) {
  const auto [context, cancel] = csp::withCancel(csp::background());
  const Thread worker("worker", [&context = context] {
    context.done().recv();
    EXPECT_EQ(context.err(), Errc::Canceled);
  });
  cancel();
}

// INV-CONTEXT-1
EXPLORE(ContextInEveryOrder, HasEndedWhenACancelReturns) {
  const auto [context, cancel] = csp::withCancel(csp::background());
  const Thread other("other", [&cancel = cancel] { cancel(); });
  cancel();
  EXPECT_EQ(context.err(), Errc::Canceled);
}

// INV-CONTEXT-2
EXPLORE(ContextInEveryOrder, AChildCreatedDuringACancelEndsToo) {
  const auto [parent, cancel] = csp::withCancel(csp::background());
  Thread worker("worker", [&parent = parent] {
    const auto child = csp::withCancel(parent);
    child.context.done().recv();
    EXPECT_EQ(child.context.err(), Errc::Canceled);
  });
  cancel();
  worker.join();
  EXPECT_EQ(parent.childCount(), 0u) << "an ended parent must have no children";
}

// INV-CONTEXT-4
EXPLORE(ContextInEveryOrder, ParentAndChildMayEndAtOnce) {
  const auto [parent, cancel] = csp::withCancel(csp::background());
  const auto child = csp::withCancel(parent);
  Thread worker("worker", [&child] { child.cancel(); });
  cancel();
  worker.join();
  EXPECT_EQ(child.context.err(), Errc::Canceled);
  EXPECT_EQ(parent.childCount(), 0u) << "an ended parent must have no children";
}

// INV-CONTEXT-2
EXPLORE(ContextInEveryOrder, CancellingAChildDoesNotEndItsParent) {
  const auto parent = csp::withCancel(csp::background());
  const auto first = csp::withCancel(parent.context);
  const auto second = csp::withCancel(parent.context);
  Thread worker("worker", [&] { first.cancel(); });
  second.cancel();
  worker.join();
  EXPECT_EQ(parent.context.childCount(), 0u) << "an ended child must be unregistered";
  EXPECT_FALSE(parent.context.err());
}

// INV-CONTEXT-1
EXPLORE(ContextInEveryOrder, KeepsItsFirstError) {
  const auto [context, cancel] = csp::withTimeout(csp::background(), seconds(1));
  Thread canceller("canceller", [&cancel = cancel] { cancel(); });
  context.done().recv();
  const base::Error why = context.err();
  canceller.join();
  EXPECT_TRUE(why == Errc::Canceled || why == Errc::DeadlineExceeded);
  EXPECT_EQ(context.err(), why);
  EXPECT_EQ(csp::pendingTimers(), 0u) << "the context's timer must be stopped";
}

// INV-CONTEXT-4
// A deadline is set while the parent ends.
EXPLORE(ContextInEveryOrder, AnEndedContextLeavesNoTimer) {
  const auto [parent, cancel] = csp::withCancel(csp::background());
  Thread worker("worker", [&parent = parent] {
    const auto child = csp::withTimeout(parent, seconds(1));
    child.context.done().recv();
  });
  cancel();
  worker.join();
  EXPECT_EQ(csp::pendingTimers(), 0u);
}

EXPLORE(TimerInEveryOrder, IsEitherStoppedOrFiresOnce) {
  csp::Atomic<int> runs = 0;
  const auto channel = csp::Channel<int>::make(1, "runs");
  const csp::Timer timer(csp::fromNow(seconds(1)), [&] {
    runs.fetch_add(1);
    channel.send(1);
  });
  if (timer.stop()) {
    EXPECT_EQ(runs.load(), 0);
  } else {
    channel.recv();
    EXPECT_EQ(runs.load(), 1);
  }
}

// The second timer is due before the time until which the timer thread sleeps.
EXPLORE(TimerInEveryOrder, AnEarlierTimerWakesTheTimerThread) {
  const auto start = csp::Clock::now();
  const auto never = csp::after(csp::Duration::max());
  const auto soon = csp::after(seconds(1));
  EXPECT_GE((*soon.recv() - start).count(), csp::Duration(seconds(1)).count());
}

// INV-CONTEXT-3
EXPLORE(TimerInEveryOrder, ATimeoutUndoesNothing) {
  const auto channel = csp::Channel<int>::make(0, "values");
  bool sent = false;
  bool got = false;
  Thread sender("sender", [&] {
    csp::select(csp::send(channel, 1, [&] { sent = true; }),
                csp::recv(csp::after(seconds(1)), nothing));
  });
  csp::select(csp::recv(channel, [&] { got = true; }),
              csp::recv(csp::after(seconds(1)), nothing));
  sender.join();
  EXPECT_EQ(sent, got);
}

}  // namespace
