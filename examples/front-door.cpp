// Puts reach a node during a leadership transfer, a shutdown, a cancellation and an
// election. The node is the chapter's; its event loop and its Raft are stand-ins.
#include <gtest/gtest.h>

#include <atomic>
#include <mutex>

#include "calls.hpp"
#include "csp/select.hpp"
#include "node/node.hpp"
#include "story.hpp"

#ifndef __wasm__
#include "threads.hpp"
#endif

namespace story {
namespace {

using base::Errc;
using base::Error;
using csp::Channel;
using csp::recv;
using csp::select;
using csp::Unit;
using node::Proposal;
using raftpb::Message;
using raftpb::MessageType;

#ifndef __wasm__
using Call = Thread<Error>;

// Appends or drops a proposal, and wins an election with one vote.
struct ToyRaft {
  std::atomic<bool> hasLeader = true, isTransferring = false;
  std::mutex logMutex;  // a run holds it to pause the event loop before a verdict
  std::string log;

  Error step(const Message& m) {
    if (m.type == MessageType::MsgVoteResp) hasLeader = true;
    if (m.type != MessageType::MsgProp) return {};
    const std::lock_guard lock(logMutex);
    if (isTransferring) return Errc::ProposalDropped;
    for (const auto& entry : m.entries) log += text(log.empty() ? "" : ", ", entry.data);
    return {};
  }
};

void eventLoop(node::Doors doors, ToyRaft& raft, Channel<Unit> stop) {
  const auto onProposal = [&](Proposal p) {
    const Error verdict = raft.step(p.message);
    if (p.result) p.result.send(verdict);
  };
  for (bool running = true; running;) {
    const auto propc = raft.hasLeader ? doors.propc : Channel<Proposal>();
    select(recv(propc, onProposal),  // a nil channel is never chosen
           recv(doors.recvc, [&](Message m) { raft.step(m); }),
           recv(stop, [&] { running = false; }));
  }
  doors.done.close();
}

// Prints one row of the output.
void sayRow(std::string label, const std::string& value) {
  label.resize(7, ' ');
  say("  ", label, value);
}

std::string describe(const std::optional<Error>& result) {
  if (!result) return "BLOCKED FOREVER";
  return *result ? result->message() : "nil";
}

// Checks the exact error, but does not print it: the Predict exercise asks for it.
void report(const Call& call, Error expected = {}) {
  const std::optional<Error> result = call.result();
  sayRow(call.name(), !result ? describe(result) : *result ? "fails" : "succeeds");
  EXPECT_EQ(describe(result), describe(expected))
      << "The call for " << call.name() << " must return " << describe(expected) << ".";
}

Mark bar(double from, double to, const std::string& words, const std::string& look = "") {
  return {.from = from, .to = to, .text = words, .look = look};
}

struct Example : testing::Test {
  node::Doors doors;
  node::Node& node = neverDestroyed<node::Node>(doors);
  ToyRaft& raft = neverDestroyed<ToyRaft>();
  Channel<Unit> stop = Channel<Unit>::make();

  void start(bool hasLeader = true) {
    raft.hasLeader = hasLeader;
    Thread("loop", [this] { eventLoop(doors, raft, stop); });
  }

  Call put(const char* color, csp::Context ctx = csp::background()) {
    return {color, [=, this] { return node.propose(ctx, text("color=", color)); }};
  }

  Call vote() {
    const Message m{.type = MessageType::MsgVoteResp, .from = 2};
    return {"vote", [=, this] { return node.step(csp::background(), m); }};
  }

  // Lets a Put get as far as it can without a verdict, and then cancels it.
  Call putAndCancel(const char* color) {
    const std::lock_guard pause(raft.logMutex);
    const auto request = csp::withCancel(csp::background());
    const Call call = put(color, request.context);
    request.cancel();
    settle();
    return call;
  }

  void reportLog(const std::string& expected) {
    settle();
    const std::lock_guard lock(raft.logMutex);
    say("Log: [", raft.log, "]");
    EXPECT_EQ(raft.log, expected) << "The log must be [" << expected << "].";
  }
};

TEST_F(Example, Healthy) {
  start();
  say("A healthy leader");
  report(put("blue"));
  reportLog("color=blue");
  drawLanes(
      "hand-off",
      {{.label = "proposer", .bars = {bar(0, 4, "has color=blue")}},
       {.label = "event loop",
        .bars = {bar(0, 4, "waits", "waiting"), bar(4, 12, "appends it to the log")}}},
      {.arrows = {{.from = 4, .to = 4, .rows = {1, 2}}}});
}

TEST_F(Example, Transfer) {
  start();
  say("The leader is handing over");
  raft.isTransferring = true;
  report(put("blue"), Errc::ProposalDropped);
  reportLog("");
}

TEST_F(Example, Shutdown) {
  start();
  say("The node has stopped");
  stop.close();
  report(put("blue"), Errc::Stopped);
}

TEST_F(Example, Impatient) {
  start();
  say("Blue is cancelled during its append; then red arrives");
  report(putAndCancel("blue"), Errc::Canceled);
  const Call red = put("red");
  report(red);
  reportLog("color=blue, color=red");

  Lane loop{.label = "event loop", .bars = {bar(0, 4, "appends blue")}};
  Lane second{.label = "red"};
  if (red.isBlocked()) {
    loop.bars.push_back(bar(4, 12, "blocked, sending blue's verdict", "bad"));
    second.bars = {bar(8, 12, "blocked on propc", "bad")};
  } else {
    loop.bars.push_back(bar(4, 8, "buffers the verdict", "focus"));
    loop.bars.push_back(bar(8, 12, "appends red"));
    second.bars = {bar(8, 12, "gets its verdict", "good")};
  }
  const Lane first{
      .label = "blue",
      .bars = {bar(0, 3, "waits", "waiting"), bar(3, 12, "has returned", "absent")}};
  drawLanes("cancel", {first, loop, second},
            {.guides = {{.at = 3, .text = "the client cancels", .rows = {1, 1}}}});
}

TEST_F(Example, Election) {
  start(false);
  say("No leader: blue arrives, and then the deciding vote");
  const Call blue = put("blue");
  const Call deciding = vote();
  report(deciding);
  report(blue);
  reportLog("color=blue");
  if (!deciding.isBlocked()) return;
  drawLanes("election",
            {{.label = "blue", .bars = {bar(1, 12, "waits on propc", "waiting")}},
             {.label = "event loop", .bars = {bar(0, 12, "no leader: ignores propc")}},
             {.label = "vote", .bars = {bar(5, 12, "blocked on propc", "bad")}}});
}

TEST_F(Example, WholeLife) {
  start(false);
  say("Blue waits for the election");
  const Call blue = put("blue");
  report(vote());
  report(blue);
  say("The node leads, and red's client cancels");
  const Call red = putAndCancel("red");
  report(red, Errc::Canceled);
  settle();  // red's append must finish before the transfer starts
  say("The leader is handing over, and green's client cancels");
  raft.isTransferring = true;
  const Call green = putAndCancel("green");
  report(green, Errc::Canceled);
  const bool areEqual = red.result() == green.result();
  say("  red's error == green's error: ", areEqual ? "true" : "false");
  say("The node has stopped");
  stop.close();
  report(put("white"), Errc::Stopped);
  reportLog("color=blue, color=red");
}
#endif

// What "Repair it" requires. The test's thread plays the event loop.
struct Repair : testing::Test {
  node::Doors doors;
  const std::shared_ptr<node::Node> node = std::make_shared<node::Node>(doors);
  const csp::Cancellable request = csp::withCancel(csp::background());

  Caller propose(csp::Context ctx = csp::background()) {
    return Caller([ctx, n = node] { return n->propose(ctx, "color=blue"); });
  }
  Caller step(MessageType type, csp::Context ctx = csp::background()) {
    return Caller([=, n = node] { return n->step(ctx, {.type = type, .from = 2}); });
  }

  static bool hasSender(const auto& channel) {
    return eventually([&] { return channel.waitingSenders() == 1; });
  }
  // Takes a proposal, and returns its result channel once the proposer waits there.
  Channel<Error> take() {
    const bool isSent = hasSender(doors.propc);
    EXPECT_TRUE(isSent) << "The proposal must be sent on propc.";
    if (!isSent) return {};
    const Proposal p = *doors.propc.recv();
    EXPECT_EQ(p.message.entries.size(), 1) << "The proposal must carry its entry.";
    const bool waits =
        p.result && eventually([&] { return p.result.waitingReceivers() == 1; });
    EXPECT_TRUE(waits)
        << "The proposer must wait for the verdict on a channel of its own.";
    return waits ? p.result : Channel<Error>();
  }
};

TEST_F(Repair, ReturnsEachProposerItsOwnVerdict) {
  const Caller blue = propose();
  const Channel<Error> first = take();
  if (!first) return;
  const Caller red = propose();
  const Channel<Error> second = take();
  if (!second) return;
  second.send(Errc::ProposalDropped);
  ASSERT_EQ(red.outcome(), "raft proposal dropped")
      << "A dropped proposal must fail with its own verdict.";
  first.send({});
  EXPECT_EQ(blue.outcome(), "nil") << "An appended proposal must return nil.";
}

TEST_F(Repair, LeavesEitherWaitWhenTheContextEnds) {
  const Caller taken = propose(request.context);
  if (!take()) return;
  const Caller offered = propose(request.context);
  hasSender(doors.propc);
  request.cancel();
  EXPECT_EQ(offered.outcome(), "context canceled")
      << "The wait on propc must end with the context's error.";
  EXPECT_EQ(taken.outcome(), "context canceled")
      << "The wait for the verdict must end with the context's error.";
}

TEST_F(Repair, ExpectsNoVerdictWithoutWait) {
  const Caller forwarded = step(MessageType::MsgProp);
  ASSERT_TRUE(hasSender(doors.propc)) << "A proposal must take propc, even without wait.";
  const Channel<Error> result = doors.propc.recv()->result;
  EXPECT_EQ(forwarded.outcome(), "nil")
      << "Without wait, the call must return once the event loop has the message.";
  EXPECT_TRUE(!result || result.capacity() > 0)
      << "Without wait, the event loop must not be left to wait for a receiver.";
}

TEST_F(Repair, LeavesEitherWaitWhenTheNodeStops) {
  const Caller taken = propose();
  if (!take()) return;
  const Caller offered = propose();
  hasSender(doors.propc);
  doors.done.close();
  EXPECT_EQ(offered.outcome(), "raft: stopped")
      << "The wait on propc must end with Stopped when the node stops.";
  EXPECT_EQ(taken.outcome(), "raft: stopped")
      << "The wait for the verdict must end with Stopped when the node stops.";
}

TEST_F(Repair, LetsTheEventLoopAnswerAProposerThatHasLeft) {
  const Caller blue = propose(request.context);
  const Channel<Error> result = take();
  if (!result) return;
  request.cancel();
  ASSERT_EQ(blue.outcome(), "context canceled") << "The proposer must be free to leave.";
  const Caller loop([result] { return result.send(Errc::ProposalDropped), Error(); });
  ASSERT_EQ(loop.outcome(), "nil")
      << "The event loop must not block on the verdict of a proposer that has left.";
}

TEST_F(Repair, SendsEveryOtherMessageOnRecvc) {
  using enum MessageType;
  for (const MessageType type : {MsgVoteResp, MsgVote, MsgApp, MsgHeartbeat}) {
    const Caller peer = step(type);
    ASSERT_TRUE(hasSender(doors.recvc))
        << "A " << name(type) << " is not a proposal, so it must take recvc.";
    EXPECT_EQ(doors.recvc.recv()->type, type) << "The message must arrive unchanged.";
    ASSERT_EQ(peer.outcome(), "nil")
        << "The call must return once the event loop has the message.";
  }
  const Caller local([n = node] { return n->campaign(csp::background()); });
  ASSERT_TRUE(hasSender(doors.recvc))
      << "The MsgHup of campaign is not a proposal either, so it must take recvc.";
  doors.recvc.recv();
  EXPECT_EQ(local.outcome(), "nil")
      << "campaign must return once the event loop has the message.";
}

TEST_F(Repair, GivesTheWaitOnRecvcBothExits) {
  const Caller impatient = step(MessageType::MsgVoteResp, request.context);
  ASSERT_TRUE(hasSender(doors.recvc)) << "A vote must wait on recvc for the event loop.";
  request.cancel();
  ASSERT_EQ(impatient.outcome(), "context canceled")
      << "The wait on recvc must end with the context's error.";
  const Caller patient = step(MessageType::MsgVoteResp);
  hasSender(doors.recvc);
  doors.done.close();
  EXPECT_EQ(patient.outcome(), "raft: stopped")
      << "The wait on recvc must end with Stopped when the node stops.";
}

}  // namespace
}  // namespace story
