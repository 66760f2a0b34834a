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

// Tests added in release 1.5.0.
#include <functional>
#include <optional>
#include <tuple>

#include "csp/observe.hpp"

namespace {

EXPLORE(TheEnd, ReachesAWholeSubtreeAndNothingElse) {
  const auto root = csp::withCancel(csp::background());
  const auto sibling = csp::withCancel(root.context);
  const auto middle = csp::withCancel(root.context);
  const auto first = csp::withCancel(middle.context);
  const auto second = csp::withCancel(middle.context);
  const auto deep = csp::withCancel(csp::withCancel(second.context).context);
  middle.cancel();
  for (const auto* ended : {&middle, &first, &second, &deep}) {
    ASSERT_TRUE(ended->context.err() == Errc::Canceled && closed(ended->context))
        << "every descendant needs the error and a closed done channel";
    ASSERT_EQ(ended->context.childCount(), 0U) << "an ended context still has children";
  }
  ASSERT_FALSE(root.context.err() || sibling.context.err())
      << "the parent and the sibling must not end";
  ASSERT_EQ(root.context.childCount(), 1U)
      << "the parent must forget only the ended child";
  root.cancel();
  EXPECT_EQ(sibling.context.err(), Errc::Canceled)
      << "the sibling must end with its parent";
}

EXPLORE(TheEnd, StopsTheTimersOfDescendants) {
  const auto root = csp::withCancel(csp::background());
  const auto child = csp::withTimeout(root.context, 2h);
  const auto grandchild = csp::withTimeout(child.context, 1h);
  root.cancel();
  // In some schedules a deadline comes first, and the timer thread is still at work.
  if (child.context.err() != Errc::Canceled || grandchild.context.err() != Errc::Canceled)
    return;
  EXPECT_EQ(csp::pendingTimers(), 0U)
      << "a context must stop its timer, even if it has a parent or children";
}

EXPLORE(TheEnd, ByADeadlineIsForgottenByTheParentToo) {
  const auto root = csp::withCancel(csp::background());
  const auto expired = csp::withTimeout(root.context, 0s);
  const auto child = csp::withTimeout(root.context, 1s);
  child.context.done().recv();
  ASSERT_TRUE(csp::soon([&] { return root.context.childCount() == 0; }))
      << "the parent still has a child whose deadline has passed";
  root.cancel();
  EXPECT_EQ(child.context.err(), Errc::DeadlineExceeded)
      << "the child must keep its first error";
}

EXPLORE(TheEnd, WorksAfterTheParentIsDestroyed) {
  const auto orphan = csp::withCancel(csp::withCancel(csp::background()).context);
  const auto child = csp::withCancel(orphan.context);
  orphan.cancel();
  EXPECT_EQ(child.context.err(), Errc::Canceled)
      << "a context must end its children, even if its parent no longer exists";
}

EXPLORE(TheEnd, HappensOnceIfAParentAndItsChildEndTogether) {
  const auto root = csp::withCancel(csp::background());
  const auto child = csp::withCancel(root.context);
  const auto grandchild = csp::withCancel(child.context);
  {
    const explore::Thread other("other", [&] { child.cancel(); });
    root.cancel();
  }
  EXPECT_EQ(grandchild.context.err(), Errc::Canceled)
      << "neither thread ended the grandchild";
}

EXPLORE(TheEnd, ReachesAChildThatIsCreatedAtTheSameTime) {
  const auto root = csp::withCancel(csp::background());
  csp::Context child;
  {
    const explore::Thread other(
        "other", [&] { child = csp::withTimeout(root.context, 1h).context; });
    root.cancel();
  }
  ASSERT_TRUE(child.err())
      << "a child that was added during the cancellation has not ended";
  EXPECT_EQ(csp::pendingTimers(), 0U)
      << "a timer that was set during the cancellation is still running";
}

// Runs `action` inside the next close of a channel, while the closing thread has its
// locks.
struct DuringClose : csp::Observer {
  explicit DuringClose(std::function<void()> f) : action(std::move(f)) {
    csp::observe(this);
  }
  ~DuringClose() override { csp::observe(nullptr); }
  void on(const csp::Event& event) override {
    if (event.kind != csp::Event::Kind::Closed) return;
    csp::observe(nullptr);
    action();
  }
  std::function<void()> action;
};

// Pauses the cancellation of `paused` where it closes its channel. A second thread then
// cancels `other`, and a third thread reads the error of `read`, which needs its mutex.
// Returns whether the second and the third thread finished during the pause.
std::pair<bool, bool> finishDuringPause(const csp::Cancellable& paused,
                                        const csp::Cancellable& other,
                                        const csp::Context& read) {
  csp::Atomic<bool> hasCancelled = false, hasRead = false;
  std::pair<bool, bool> finished = {true, true};
  std::optional<explore::Thread> canceller, reader;
  const DuringClose pause([&] {
    canceller.emplace("canceller", [&] {
      other.cancel();
      hasCancelled.store(true);
    });
    finished.first = csp::soon([&] { return hasCancelled.load(); });
    reader.emplace("reader", [&] {
      std::ignore = read.err();
      hasRead.store(true);
    });
    finished.second = csp::soon([&] { return hasRead.load(); });
  });
  paused.cancel();
  return finished;
}

EXPLORE(TheEnd, NeverLocksTheChildAndThenTheParent) {
  const auto root = csp::withCancel(csp::background());
  const auto child = csp::withCancel(root.context);
  EXPECT_TRUE(finishDuringPause(root, child, child.context).second)
      << "a thread holds the child's mutex while it takes the parent's mutex";
}

EXPLORE(TheEnd, NeverLocksTheParentAndThenTheChild) {
  const auto root = csp::withCancel(csp::background());
  const auto child = csp::withCancel(root.context);
  EXPECT_TRUE(finishDuringPause(child, root, root.context).second)
      << "a thread holds the parent's mutex while it takes the child's mutex";
}

EXPLORE(TheEnd, LocksTheParentToLeaveItsChildren) {
  const auto root = csp::withCancel(csp::background());
  const auto child = csp::withCancel(root.context);
  const auto [hasLeft, wasUnlocked] = finishDuringPause(root, child, root.context);
  EXPECT_TRUE(wasUnlocked || !hasLeft)
      << "the child must take its parent's mutex to leave the parent's set of children";
}

}  // namespace
