// Puts reach a node during a leadership transfer, a shutdown, a cancellation and an
// election. The node is the chapter's; its event loop and its Raft are stand-ins.
#include <gtest/gtest.h>

#include <atomic>
#include <mutex>

#include "csp/select.hpp"
#include "node/node.hpp"
#include "story.hpp"
#include "threads.hpp"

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
  report(putAndCancel("red"), Errc::Canceled);
  settle();  // red's append must finish before the transfer starts
  say("The leader is handing over, and green's client cancels");
  raft.isTransferring = true;
  report(putAndCancel("green"), Errc::Canceled);
  say("The node has stopped");
  stop.close();
  report(put("white"), Errc::Stopped);
  reportLog("color=blue, color=red");
}

}  // namespace
}  // namespace story
