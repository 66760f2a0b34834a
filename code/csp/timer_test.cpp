#include "csp/timer.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "csp/select.hpp"
#include "csp/wait_until.hpp"

namespace {

using csp::after;
using csp::Channel;
using csp::Clock;
using csp::Duration;
using csp::fromNow;
using csp::pendingTimers;
using csp::Timer;
using csp::Unit;
using std::chrono::hours;
using std::chrono::milliseconds;

TEST(Timer, RunsItsActionNotBeforeItsTime) {
  const auto fired = Channel<csp::TimePoint>::make(1);
  const auto when = Clock::now() + milliseconds(5);
  const Timer timer(when, [&] { fired.send(Clock::now()); });
  EXPECT_GE(fired.recv().value(), when);
  EXPECT_FALSE(timer.stop());
}

TEST(Timer, AStoppedTimerDoesNothingAndKeepsNothing) {
  const auto held = std::make_shared<int>(7);
  const auto before = pendingTimers();
  const Timer timer(Clock::now() + hours(1), [held] {});
  EXPECT_EQ(pendingTimers(), before + 1);
  EXPECT_EQ(held.use_count(), 2);
  EXPECT_TRUE(timer.stop());
  EXPECT_FALSE(timer.stop());
  EXPECT_EQ(pendingTimers(), before);
  EXPECT_EQ(held.use_count(), 1);
}

TEST(Timer, TheEarlierAppointmentGoesFirstEvenIfItWasMadeLater) {
  const auto fired = Channel<int>::make(3);
  const auto now = Clock::now();
  const Timer far(now + hours(1), [&] { fired.send(3); });
  const Timer second(now + milliseconds(10), [&] { fired.send(2); });
  const Timer first(now + milliseconds(5), [&] { fired.send(1); });
  EXPECT_EQ(fired.recv(), 1);
  EXPECT_EQ(fired.recv(), 2);
  EXPECT_TRUE(far.stop());
}

TEST(Timer, ManyAtOnePointInTimeAllRun) {
  const auto fired = Channel<int>::make(10);
  const auto when = Clock::now() + milliseconds(5);
  for (int i = 0; i < 10; ++i) Timer(when, [&, i] { fired.send(i); });
  for (int i = 0; i < 10; ++i) EXPECT_EQ(fired.recv(), i);
}

TEST(Timer, NoDurationIsTooLong) {
  EXPECT_EQ(fromNow(Duration::max()), csp::TimePoint::max());
  const auto before = Clock::now();
  EXPECT_GE(fromNow(hours(1)), before + hours(1));
  EXPECT_LT(fromNow(Duration::min()), Clock::now());

  const auto fired = Channel<int>::make(2);
  const Timer never(fromNow(Duration::max()), [&] { fired.send(1); });
  const Timer soon(fromNow(milliseconds(1)), [&] { fired.send(2); });
  EXPECT_EQ(fired.recv(), 2);
  EXPECT_TRUE(never.stop());
}

// A C++ library that waits by the wall clock overflows when it converts this deadline,
// and returns at once. CMakeLists.txt prevents such waits.
TEST(Timer, WaitsDoNotUseTheWallClock) {
  csp::Mutex mutex;
  csp::Condition changed;
  bool hasFired = false;
  std::unique_lock lock(mutex);
  const Timer timer(fromNow(milliseconds(20)), [&] {
    const std::lock_guard held(mutex);
    hasFired = true;
    changed.notify_one();
  });
  int wakeUps = 0;
  while (!hasFired) {
    changed.wait_until(lock, csp::TimePoint::max());
    ++wakeUps;
  }
  EXPECT_LT(wakeUps, 10);
}

TEST(Timer, TheDefaultOneIsNothing) {
  EXPECT_FALSE(Timer().stop());
}

TEST(Timer, AnActionMayStartAnotherTimer) {
  const auto fired = Channel<Unit>::make(1);
  Timer(Clock::now(), [fired] { Timer(Clock::now(), [fired] { fired.send({}); }); });
  fired.recv();
}

// Calls a timer off when it goes.
struct StopsATimer {
  ~StopsATimer() { stopped += timer.stop() ? 1 : 100; }

  const Timer timer{Clock::now() + hours(1), [] {}};
  static inline std::atomic<int> stopped = 0;
};

// Like the last handle of a context that has a deadline. Whoever holds the lock of all
// timers meanwhile waits for himself, and everybody who waits for time waits with him.
TEST(Timer, WhatAnActionHoldsMayCallOffAnotherTimerWhenItGoes) {
  StopsATimer::stopped = 0;  // --gtest_repeat runs the test again in the same process
  Timer(Clock::now(), [held = std::make_shared<StopsATimer>()] {});
  EXPECT_TRUE(csp::soon([] { return StopsATimer::stopped == 1; })) << "it has run";
  const Timer never(Clock::now() + hours(1), [held = std::make_shared<StopsATimer>()] {});
  std::thread([never] { never.stop(); }).detach();
  EXPECT_TRUE(csp::soon([] { return StopsATimer::stopped == 2; })) << "it was stopped";
}

TEST(After, GivesTheTimeOnce) {
  const auto start = Clock::now();
  const auto timeout = after(milliseconds(5));
  EXPECT_GE(timeout.recv().value(), start + milliseconds(5));
  EXPECT_EQ(timeout.size(), 0U);
}

TEST(After, IsATimeoutForASelect) {
  const Channel<int> nil;
  const auto waitOver =
      csp::select(csp::recv(nil, [] { return false; }),
                  csp::recv(after(milliseconds(1)), [] { return true; }));
  EXPECT_TRUE(waitOver);
}

TEST(After, TheLongestTimeNeverPasses) {
  const auto never = after(Duration::max());
  after(milliseconds(1)).recv();
  EXPECT_EQ(never.size(), 0U);
}

TEST(After, NeedsNobodyToTakeTheValue) {
  after(milliseconds(1));
  const auto next = after(milliseconds(2));
  EXPECT_TRUE(csp::soon([&] { return next.size() == 1; }))
      << "a value that no thread receives must not block the timer thread";
}

}  // namespace
