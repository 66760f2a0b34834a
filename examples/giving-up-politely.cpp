// A hundred Puts succeed, time out, or lose their client. The contexts and timers are the
// chapter's. The story replaces two functions of the C library, to control the clock and
// to pause a thread in the middle of a race.
#include <dlfcn.h>
#include <gtest/gtest.h>

#include <atomic>
#include <map>
#include <mutex>

#include "csp/context.hpp"
#include "csp/select.hpp"
#include "story.hpp"
#include "threads.hpp"

namespace {

// Far ahead of the kernel's clock, so that no timed wait ends by itself.
std::atomic<time_t> clockSeconds = 2'000'000'000;
// If set, the thread receives from this channel after it next releases a mutex.
thread_local const csp::Channel<csp::Unit>* pauseAfterUnlock = nullptr;

}  // namespace

extern "C" int clock_gettime(clockid_t clock, timespec* now) noexcept {
  if (clock != CLOCK_MONOTONIC) return syscall(SYS_clock_gettime, clock, now);
  *now = {.tv_sec = clockSeconds};
  return 0;
}

extern "C" int pthread_mutex_unlock(pthread_mutex_t* mutex) noexcept {
  static void* const real = dlsym(RTLD_NEXT, "pthread_mutex_unlock");
  const int result = reinterpret_cast<int (*)(pthread_mutex_t*)>(real)(mutex);
  if (pauseAfterUnlock) std::exchange(pauseAfterUnlock, nullptr)->recv();
  return result;
}

namespace story {
namespace {

using namespace std::chrono_literals;
using base::Errc, base::Error;
using csp::after, csp::background, csp::recv, csp::select, csp::send;
using csp::Channel, csp::Context, csp::Unit;

Channel<std::string> propc;
Channel<Unit> applied;
const std::string proposal = "x=1";
const auto ok = [] { return Error(); };

Error checkThenSend(const Context& ctx) {  // a first attempt
  if (ctx.err()) return ctx.err();
  propc.send(proposal);
  return Error();
}

Error propose(const Context& ctx) {
  return select(send(propc, proposal, [] { return Error(); }),
                recv(ctx.done(), [&] { return ctx.err(); }));
}

Error putWithTimeouts() {  // a first attempt
  const auto late = [] { return Error(Errc::DeadlineExceeded); };
  if (Error e = select(send(propc, proposal, ok), recv(after(7s), late))) return e;
  return select(recv(applied, ok), recv(after(7s), late));
}

Error waitUntilApplied(const Context& ctx) {
  return select(recv(applied, ok), recv(ctx.done(), [&] { return ctx.err(); }));
}

Error put(const Context& ctx) {
  const auto [cctx, cancel] = withTimeout(ctx, 7s);
  Error result = propose(cctx);
  if (!result) result = waitUntilApplied(cctx);  // also a select with cctx.done()
  cancel();                                      // we no longer need cctx
  return result;
}

Mark bar(double from, double to, const std::string& words, const std::string& look = "") {
  return {.from = from, .to = to, .text = words, .look = look};
}

struct Example : testing::Test {
  csp::Cancellable client = withCancel(background());
  std::mutex mutex;
  std::map<std::string, int> outcomes;  // the number of Puts with each outcome
  int now = 0, lastReturn = 0;          // in seconds since start()

  void start(int count, std::function<Error(const Context&)> function) {
    propc = Channel<std::string>::make();
    applied = Channel<Unit>::make();
    outcomes = {{"STILL BLOCKED", count}};
    now = 0;
    for (int i = 0; i < count; ++i) {
      std::thread([this, function, ctx = client.context] {
        const Error result = function(ctx);
        const std::lock_guard lock(mutex);
        --outcomes["STILL BLOCKED"];
        ++outcomes[result ? result.message() : "ok"];
        lastReturn = now;
      }).detach();
    }
    settle();
  }

  void runUntil(int second) {
    while (now < second) {
      {
        const std::lock_guard lock(mutex);
        ++now;
      }
      ++clockSeconds;
      csp::Timer({}, [] {});  // makes the timer thread read the clock
      settle();
    }
  }

  int takeProposals() {
    int taken = 0;
    for (; propc.waitingSenders() > 0; ++taken) propc.recv();
    settle();
    return taken;
  }

  void report(const std::string& expected) {
    settle();
    const std::lock_guard lock(mutex);
    for (const auto& [outcome, count] : outcomes) {
      if (count == 0) continue;
      say("  at ", now, " s, ", count, count == 1 ? " Put: " : " Puts: ", outcome);
      EXPECT_EQ(outcome, expected) << "Every Put must report: " << expected << ".";
    }
  }

  void reportLeftovers() {
    const auto children = client.context.childCount(), timers = csp::pendingTimers();
    say("  left behind: ", children, children == 1 ? " child, " : " children, ", timers,
        " timers");
    EXPECT_EQ(children + timers, 0U) << "A finished Put must leave nothing behind.";
  }

  void clientLeaves(Error (*function)(const Context&)) {
    say("No leader, and the client leaves after 2 s");
    start(100, function);
    runUntil(2);
    Thread("canceller", client.cancel);
  }

  void allSucceed() {
    say("A healthy leader, and the client stays connected");
    start(100, put);
    takeProposals();
    applied.close();
    report("ok");
    reportLeftovers();
  }
};

TEST_F(Example, CheckFirst) {  // shows harm
  clientLeaves(checkThenSend);
  runUntil(10);
  report("STILL BLOCKED");
  drawLanes(
      "abandoned",
      {{.label = "client",
        .bars = {bar(0, 2, "waits", "waiting"), bar(2, now, "has left", "absent")}},
       {.label = "thread 1", .bars = {bar(0, now, "waits for a leader", "waiting")}},
       {.label = "thread 2", .bars = {bar(0, now, "waits for a leader", "waiting")}},
       {.label = "thread 100", .bars = {bar(0, now, "waits for a leader", "waiting")}}},
      {}, "seconds", {0, 2, 10});
}

TEST_F(Example, ClientLeaves) {
  clientLeaves(propose);
  report("context canceled");
  EXPECT_EQ(takeProposals(), 0) << "A cancelled Put must withdraw its proposal.";
}

TEST_F(Example, SlowCluster) {
  const auto play = [this](const char* label, auto function, int expected) {
    start(1, function);
    runUntil(6);
    takeProposals();
    runUntil(14);
    const std::lock_guard lock(mutex);
    say("With ", label, ", the Put gives up at ", lastReturn, " s");
    EXPECT_EQ(lastReturn, expected) << "The Put must give up at " << expected << " s.";
    Lane lane{.label = label,
              .bars = {bar(0, 6, "first wait", "waiting"), bar(6, 7, "", "waiting")}};
    if (lastReturn > 7) lane.bars[1] = bar(6, lastReturn, "second wait", "bad");
    return lane;
  };
  drawLanes("timeouts",
            {play(
                 "two timeouts", [](auto) { return putWithTimeouts(); }, 13),
             play("one deadline", put, 7)},
            {.guides = {{.at = 7, .text = "the limit"}}}, "seconds", {0, 6, 7, 13});
}

TEST_F(Example, Success) {
  allSucceed();
}

TEST_F(Example, Timeout) {
  say("No leader, and the client keeps waiting");
  start(1, put);
  runUntil(7);
  report("context deadline exceeded");
  reportLeftovers();
  drawLanes("twice",
            {{.label = "timer thread", .bars = {bar(1, 5, "ends cctx", "focus")}},
             {.label = "proposer",
              .bars = {bar(0, 5, "waits", "waiting"), bar(5, 8, "wakes"),
                       bar(8, 12, "cancel() ends cctx", "focus")}}},
            {.arrows = {{.from = 5, .to = 5, .rows = {1, 2}}}});
}

TEST_F(Example, Race) {
  say("The client allows 5 s, but leaves just as a Put starts");
  client = withTimeout(background(), 5s);
  const auto resume = Channel<Unit>::make();
  start(1, [resume](const Context& ctx) {
    pauseAfterUnlock = &resume;
    return put(ctx);
  });
  Thread("canceller", client.cancel);
  resume.close();
  settle();
  if (propc.waitingSenders() > 0) runUntil(60);
  report("context canceled");
  reportLeftovers();
  if (propc.waitingSenders() > 0) {
    drawLanes(
        "race",
        {{.label = "proposer",
          .bars = {bar(0, 4, "checks: no error"), bar(8, 12, "inserts cctx", "bad")}},
         {.label = "canceller", .bars = {bar(4, 8, "sets err, takes the set")}}});
    return;
  }
  EXPECT_TRUE(withCancel(client.context).context.err()) << "A late child must end too.";
  drawLanes(
      "race",
      {{.title = "The proposer locks first",
        .label = "proposer",
        .bars = {bar(0, 4, "checks and inserts")}},
       {.label = "canceller",
        .bars = {bar(4, 8, "sets err, takes the set"), bar(8, 12, "ends cctx", "good")}},
       {.title = "The canceller locks first",
        .label = "proposer",
        .bars = {bar(4, 8, "checks: Canceled"), bar(8, 12, "ends cctx", "good")}},
       {.label = "canceller", .bars = {bar(0, 4, "sets err, takes the set")}}});
}

TEST_F(Example, EarlierTimer) {
  const auto zero = csp::Clock::now();
  const auto first = after(7s);
  runUntil(2);
  const auto second = after(3s);
  runUntil(7);
  const int a = (*first.recv() - zero) / 1s, b = (*second.recv() - zero) / 1s;
  say("Timer B fires at ", b, " s, and timer A at ", a, " s");
  EXPECT_EQ(std::pair(b, a), std::pair(5, 7)) << "Each timer must fire when it is due.";
  drawLanes(
      "timers",
      {{.label = "timer A", .bars = {bar(0, a, "pending")}},
       {.label = "timer B", .bars = {bar(2, b, "pending")}},
       {.label = "timer thread",
        .bars = {bar(0, 2, "waits for A", "waiting"), bar(2, b, "waits for B", "waiting"),
                 bar(b, a, "waits for A", "waiting")}}},
      {.arrows = {{.from = 2, .to = 2, .rows = {2, 3}}}}, "seconds", {0, 2, 5, 7});
}

TEST_F(Example, ThreeEndings) {
  allSucceed();
  say("A leader whose disk has stalled");
  start(100, put);
  const int taken = takeProposals();
  say("  the event loop takes ", taken, " proposals");
  EXPECT_EQ(taken, 100) << "Every Put must offer its proposal once.";
  runUntil(7);
  report("context deadline exceeded");
  reportLeftovers();
  clientLeaves(put);
  report("context canceled");
  reportLeftovers();
}

}  // namespace
}  // namespace story
