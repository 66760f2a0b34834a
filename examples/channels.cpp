// Writes travel to an event loop over a channel: with a reply, through a full buffer,
// with an early wake-up, and at shutdown.
#include <gtest/gtest.h>

#include "csp/channel.hpp"
#include "story.hpp"
#include "threads.hpp"

namespace story {
namespace {

using csp::Channel;
using csp::Unit;

Mark bar(double from, double to, const std::string& words, const std::string& look = "") {
  return {.from = from, .to = to, .text = words, .look = look};
}

void report(const Thread<void>& thread) {
  say("  ", thread.name(), thread.isBlocked() ? ": BLOCKED FOREVER" : ": returns");
  EXPECT_FALSE(thread.isBlocked()) << "The " << thread.name() << " must return.";
}

std::string receive(const Channel<std::string>& channel) {
  const Thread loop("loop", [=] { return channel.recv().value_or("nothing"); });
  const std::string value = loop.result().value_or("nothing");
  say("The event loop receives ", value);
  return value;
}

TEST(Example, Reply) {
  const auto writes = Channel<std::string>::make();
  const Thread sender("sender of x=1", [=] { writes.send("x=1"); });
  Thread("loop", [=] {
    const std::string write = writes.recv().value_or("nothing");
    say("The event loop takes ", write, " and replies");
    EXPECT_EQ(write, "x=1") << "The event loop must receive the sender's value.";
    writes.send("x=1 is done");
  });
  report(sender);
}

TEST(Example, Backlog) {
  const auto writes = Channel<std::string>::make(1);
  for (const char* write : {"x=1", "x=2"}) {
    const Thread sender("sender", [=] { writes.send(write); });
    say("send(", write, sender.isBlocked() ? ") parks" : ") returns");
    EXPECT_EQ(sender.isBlocked(), write == std::string("x=2"))
        << "A send must park if the buffer is full, and only then.";
  }
  const std::string first = receive(writes), last = receive(writes);
  say("Final state: ", last);
  EXPECT_EQ(text(first, " ", last), "x=1 x=2") << "The writes must arrive in order.";
}

// Performs the second half of `send` by hand, to stop between the unlock and the wait.
TEST(Example, QuickReceiver) {
  const auto writes = Channel<std::string>::make();
  auto& parking = neverDestroyed<csp::Parking>();
  std::string value = "x=1";
  csp::Waiter note{.parking = &parking, .slot = &value};
  writes.core()->senders.push(note);
  say("The sender has queued its waiter and unlocked");
  EXPECT_EQ(receive(writes), "x=1") << "The receiver must find the waiter.";
  say("The sender calls wait, and awake_ is ", parking.awake_.load());
  const Thread sender("sender", [&parking] { parking.wait(); });
  report(sender);
  drawLanes("early-wake",
            {{.label = "sender",
              .bars = {bar(0, 2.5, "unlocks"), bar(2.5, 7, "suspended", "waiting"),
                       sender.isBlocked() ? bar(7, 12, "reads 1, sleeps", "bad")
                                          : bar(7, 12, "reads 1, returns", "good")}},
             {.label = "awake_", .bars = {bar(0, 6, "0"), bar(6, 12, "1")}},
             {.label = "event loop", .bars = {bar(2.5, 6, "takes x=1")}}},
            {.arrows = {{.from = 6, .to = 6, .rows = {3, 2}}}});
}

TEST(Example, Shutdown) {
  const auto done = Channel<Unit>::make();
  const Thread early("thread that came before the close", [=] { done.recv(); });
  say("The event loop closes done");
  done.close();
  report(early);
  report({"thread that came after the close", [=] { done.recv(); }});
}

std::string handled;

void handle(const std::string& write) {
  say("The event loop receives ", write);
  handled += write + " ";
}

TEST(Example, ThreeWrites) {
  const auto writes = Channel<std::string>::make(1);
  const auto done = Channel<Unit>::make();
  for (const char* write : {"x=1", "x=2", "x=3"}) {
    Thread("sender", [=] { writes.send(write); });
  }
  Thread("event loop", [=] {
    while (const auto write = writes.recv()) handle(*write);
    say("The event loop exits");
    done.close();
  });
  const Thread owner("thread that waits for done", [=] { done.recv(); });
  writes.close();
  report(owner);
  EXPECT_EQ(writes.size(), 0U) << "The event loop must take every write.";
  EXPECT_EQ(handled, "x=1 x=2 x=3 ") << "Each write must arrive once, and in order.";
}

}  // namespace
}  // namespace story
