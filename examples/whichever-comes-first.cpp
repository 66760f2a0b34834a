// A proposer and a peer thread send to an event loop, and all three threads use select.
#include <gtest/gtest.h>
#include <pthread.h>

#include <atomic>
#include <csignal>

#include "csp/select.hpp"
#include "story.hpp"
#include "threads.hpp"

namespace story {
namespace {

using csp::Channel;
using csp::otherwise;
using csp::recv;
using csp::select;
using csp::send;
using csp::Unit;
using Call = Thread<std::string>;

// Keeps a blocked thread from running even if it is woken, as a busy scheduler could.
class Delay {
 public:
  explicit Delay(pthread_t thread) {
    isDelayed_ = true;
    std::signal(SIGUSR1, [](int) { isDelayed_.wait(true); });
    pthread_kill(thread, SIGUSR1);
    settle();
  }
  ~Delay() {
    isDelayed_ = false;
    isDelayed_.notify_all();
    settle();
  }

 private:
  static inline std::atomic<int> isDelayed_;
};

Mark bar(double from, double to, const std::string& words, const std::string& look = "") {
  return {.from = from, .to = to, .text = words, .look = look};
}

void report(const Call& call, const std::string& expected) {
  const std::string result = call.result().value_or("BLOCKED FOREVER");
  say("  ", call.name(), ": ", result);
  EXPECT_EQ(result, expected) << "The " << call.name() << " must get " << expected << ".";
}

struct Example : testing::Test {
  const Channel<std::string> propc = Channel<std::string>::make(),
                             recvc = Channel<std::string>::make();
  const Channel<Unit> stop = Channel<Unit>::make(), done = Channel<Unit>::make();
  Channel<std::string> inputs =
      Channel<std::string>::make(8);  // what the loop has handled
  std::atomic<pthread_t> newestThread;

  void handle(const std::string& input) {
    say("The event loop handles ", input);
    inputs.send(input);
  }

  void expectHandled(const std::string& expected) {
    settle();
    std::string all;
    while (inputs.size() > 0) all += text(all.empty() ? "" : " ", *inputs.recv());
    EXPECT_EQ(all, expected) << "The event loop must handle each sent value once.";
  }

  void eventLoop() {
    for (bool running = true; running;) {
      select(recv(propc, [&](std::string proposal) { handle(proposal); }),
             recv(recvc, [&](std::string message) { handle(message); }),
             recv(stop, [&] { running = false; }));
    }
    done.close();
  }

  std::string deliver(Channel<std::string> channel, std::string value) {
    return select(send(channel, value, [] { return "sent"; }),
                  recv(done, [] { return "stopped"; }));
  }

  void startLoop() {
    Thread("loop", [this] {
      newestThread = pthread_self();
      eventLoop();
    });
  }

  Call start(const char* name, Channel<std::string> channel, std::string value) {
    return {name, [=, this] {
              newestThread = pthread_self();
              return deliver(channel, value);
            }};
  }

  void reportWaiters(const std::string& when, std::size_t expected = 1) {
    settle();
    say(when, ": propc ", propc.waitingReceivers(), ", recvc ", recvc.waitingReceivers(),
        ", stop ", stop.waitingReceivers());
    for (const auto count :
         {propc.waitingReceivers(), recvc.waitingReceivers(), stop.waitingReceivers()}) {
      EXPECT_EQ(count, expected)
          << "A select must have one waiter on each of its channels, until it returns.";
    }
  }
};

TEST(Opening, APlainReceiveIgnoresTheOtherChannel) {
  const auto propc = Channel<int>::make(), recvc = Channel<int>::make();
  EXPECT_TRUE(Thread("loop", [=] { propc.recv(); }).isBlocked());
  EXPECT_TRUE(Thread("peer", [=] { recvc.send(1); }).isBlocked());
  drawLanes("wrong-channel", {{.label = "event loop",
                               .bars = {bar(0, 12, "waits in propc.recv()", "waiting")}},
                              {.label = "peer thread",
                               .bars = {bar(0, 4, "gets a message"),
                                        bar(4, 12, "stuck in recvc.send()", "bad")}}});
}

// A select with a default case does what one round of the polling select does.
TEST_F(Example, Polling) {  // shows harm
  int rounds = 0, sent = 0, received = 0;
  for (; rounds < 10000; ++rounds) {
    select(send(recvc, "MsgApp", [&] { ++sent; }), otherwise([] {}));
    select(recv(recvc, [&] { ++received; }), otherwise([] {}));
  }
  say("peer thread: ", rounds, " tries, ", sent, " sent");
  say("event loop:  ", rounds, " tries, ", received, " received");
  say("Waiters on recvc: ", recvc.waitingSenders() + recvc.waitingReceivers());
  EXPECT_EQ(sent + received, 0) << "A select with a default case must queue no waiter.";
}

TEST_F(Example, Meeting) {
  startLoop();
  reportWaiters("Waiters");
  report(start("peer thread", recvc, "MsgApp"), "sent");
  expectHandled("MsgApp");
}

TEST_F(Example, TwoSenders) {
  startLoop();
  std::optional<Delay> delay(newestThread.load());
  say("x=1 and MsgApp arrive before the event loop runs");
  const Call proposer = start("proposer", propc, "x=1");
  const Call peer = start("peer thread", recvc, "MsgApp");
  const bool peerWaits = peer.isBlocked();
  delay.reset();
  report(proposer, "sent");
  report(peer, "sent");
  say((proposer.result() == "sent") + (peer.result() == "sent"), " sent, ", inputs.size(),
      " handled");
  expectHandled("x=1 MsgApp");

  const Mark first = bar(2, peerWaits ? 12 : 5, "propc");
  Lane claim{.label = "claimed_", .bars = {bar(0, 2, "null"), first}};
  if (!peerWaits) claim.bars.push_back(bar(5, 12, "recvc", "bad"));
  drawLanes("race",
            {{.label = "proposer", .bars = {bar(2, 6, "delivers x=1")}},
             claim,
             {.label = "peer thread",
              .bars = {peerWaits ? bar(5, 12, "claim fails: parks", "waiting")
                                 : bar(5, 10, "delivers MsgApp")}},
             {.label = "event loop",
              .bars = {bar(0, 8, "not yet running", "waiting"),
                       peerWaits ? bar(8, 12, "handles x=1", "good")
                                 : bar(8, 12, "loses x=1", "bad")}}},
            {.arrows = {{.from = 2, .to = 2, .rows = {1, 2}},
                        {.from = 5, .to = 5, .rows = {3, 2}}}});
}

TEST_F(Example, Shutdown) {
  const Call proposer = start("proposer", propc, "x=1");
  ASSERT_TRUE(proposer.isBlocked()) << "The proposer must wait for the event loop.";
  std::optional<Delay> delay(newestThread.load());
  const Call peer = start("peer thread", recvc, "MsgApp");
  Thread("loop", [this] { handle(*propc.recv()); });
  say("The event loop closes done, which has ", done.waitingReceivers(), " waiters");
  done.close();
  delay.reset();
  report(proposer, "sent");
  report(peer, "stopped");
  expectHandled("x=1");
}

TEST_F(Example, Tie) {
  const int selects = 1000;
  int proposals = 0, messages = 0;
  propc.close();  // a closed channel is always ready
  recvc.close();
  for (int i = 0; i < selects; ++i) {
    select(recv(propc, [&] { ++proposals; }), recv(recvc, [&] { ++messages; }));
  }
  say(selects, " ties: propc wins ", proposals, ", recvc wins ", messages);
  EXPECT_NEAR(proposals, selects / 2, 100) << "Each case must win about half the ties.";
}

TEST_F(Example, Lifetime) {
  startLoop();
  report(start("peer thread", recvc, "MsgApp"), "sent");
  report(start("proposer", propc, "x=1"), "sent");
  reportWaiters("Waiters while idle");
  stop.close();
  reportWaiters("Waiters after the stop", 0);
  report(start("late proposer", propc, "x=2"), "stopped");
  expectHandled("MsgApp x=1");
}

}  // namespace
}  // namespace story
