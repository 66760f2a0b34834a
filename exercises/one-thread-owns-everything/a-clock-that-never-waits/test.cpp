// A clock that never waits: the tests hold the real loop still and tick. Each runs in
// many orders of the threads.
//
// The ticks run on a thread that is never joined: a tick that waits must fail its
// test, not hold it.
#include "explore/test.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "node/doors_test.hpp"

namespace {

using csp::Channel;
using csp::Unit;

struct Clock {
  void start(int electionTick) {
    node =
        node::startNode({.id = 0x1a,
                         .electionTick = electionTick,
                         .logger = [this](raft::Level level,
                                          const std::string& line) { log(level, line); }},
                        doors);
  }
  // The loop stops at the line that says it campaigns, and goes on when told.
  void log(raft::Level level, const std::string& line) {
    if (level == raft::Level::Warning) warnings.push_back(line);
    if (line.find("became candidate") == std::string::npos) return;
    campaigned = true;
    goOn.recv();
  }
  void holdTheLoop() {
    ASSERT_EQ(node->campaign(csp::background()), base::Error());
    csp::waitUntil([this] { return campaigned; });
  }
  // Says whether all the ticks returned.
  bool ticked(int times) {
    const node::test::Answer over([this, times] {
      for (int i = 0; i < times; ++i) node->tick();
      return base::Error();
    });
    return over.hasCome();
  }

  std::vector<std::string> warnings;
  bool campaigned = false;
  Channel<Unit> goOn = Channel<Unit>::make(1, "goOn");
  node::Doors doors;
  std::unique_ptr<node::Node> node;
};

// INV-RUN_LOOP-4
EXPLORE_F(Clock, TicksWaitInTheChannelWhileTheLoopIsBusy) {
  start(1000);
  holdTheLoop();
  ASSERT_TRUE(ticked(5)) << "the loop is busy, and tick waits for it";
  EXPECT_EQ(doors.tickc.size(), 5u)
      << "five ticks, and the loop is busy: a tick was lost "
         "though there was room for it, or one counted "
         "twice";
  EXPECT_EQ(warnings.size(), 0u) << "the buffer was not full: do not warn";
  goOn.send({});
}

// INV-RUN_LOOP-4
EXPLORE_F(Clock, ATickWithoutRoomIsDroppedAndTheLogSaysSo) {
  start(1000);
  holdTheLoop();
  ASSERT_TRUE(ticked(128 + 3)) << "128 ticks wait already, and the next one waits too";
  EXPECT_EQ(doors.tickc.size(), 128u) << "128 ticks can wait";
  ASSERT_EQ(warnings.size(), 3u) << "three ticks were dropped: a line for each of them";
  EXPECT_EQ(warnings[0].rfind("1a", 0), 0u)
      << "the line does not begin with the node's id: " << warnings[0];
  goOn.send({});
}

EXPLORE_F(Clock, TheNodeCampaignsWhenEnoughTimeHasPassed) {
  start(3);
  ASSERT_TRUE(ticked(3)) << "tick waits";
  EXPECT_TRUE(csp::soon([this] { return campaigned; }))
      << "three ticks are this node's election timeout: a tick was lost though there was "
         "room for it";
  goOn.send({});
}

// INV-RUN_LOOP-4
EXPLORE_F(Clock, AStoppedNodeNeitherWaitsNorWarns) {
  start(1000);
  node->stop();
  ASSERT_TRUE(ticked(200)) << "the node has stopped, and tick waits for it";
  EXPECT_EQ(warnings.size(), 0u) << "the node has stopped and needs no ticks";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

// Fills the buffer directly, because each send would be a step for the explorer.
void queueTicks(const node::Doors& doors, int count) {
  const std::lock_guard lock(doors.tickc.core()->lock);
  for (int n = 0; n < count; ++n) doors.tickc.core()->buffer.push({});
}

EXPLORE_F(Clock, TwoCallersCompeteForTheLastSlot) {
  node = std::make_unique<node::Node>(doors);  // without an event loop
  queueTicks(doors, 127);
  const node::test::Answer other([this] {
    node->tick();
    return base::Error();
  });
  ASSERT_TRUE(ticked(1) && other.hasCome()) << "tick blocks if another thread takes the "
                                               "last slot between its check and its send";
  EXPECT_EQ(doors.tickc.size(), 128u) << "one of the two ticks fits into the buffer";
}

EXPLORE_F(Clock, ATickDoesNotWaitEvenBriefly) {
  node = std::make_unique<node::Node>(doors);
  queueTicks(doors, 128);
  const explore::Thread timer("timer", [this] { node->tick(); });
  EXPECT_EQ(doors.tickc.waitingSenders(), 0u) << "tick waits for space in the buffer";
  doors.tickc.recv();
}

EXPLORE_F(Clock, ATickLeavesAStopRequestToTheLoop) {
  node = std::make_unique<node::Node>(doors);
  queueTicks(doors, 127);
  const explore::Thread stopper("stopper", [this] { doors.stop.send({}); });
  csp::waitUntil([this] { return doors.stop.waitingSenders() == 1; });
  ASSERT_TRUE(ticked(2)) << "tick must not block";
  ASSERT_EQ(doors.stop.waitingSenders(), 1u)
      << "tick received the request on doors_.stop, so the event loop will never stop";
  doors.stop.recv();
}

EXPLORE_F(Clock, TicksAreQueuedAgainAfterADrop) {
  start(1000);
  holdTheLoop();
  queueTicks(doors, 128);
  EXPECT_TRUE(ticked(1)) << "tick must not block";
  doors.tickc.recv();
  doors.tickc.recv();
  EXPECT_TRUE(ticked(1)) << "tick must not block";
  EXPECT_EQ(doors.tickc.size(), 127u)
      << "the buffer has space again, so queue exactly one tick";
  EXPECT_EQ(warnings.size(), 1u) << "exactly one tick was dropped";
  goOn.send({});
}

EXPLORE_F(Clock, TheCallerThatLosesTheLastSlotWarns) {
  start(1000);
  holdTheLoop();
  csp::waitUntil([this] { return goOn.waitingReceivers() == 1; });
  queueTicks(doors, 127);
  {
    const explore::Thread timer("timer", [this] { node->tick(); });
    node->tick();
  }
  EXPECT_EQ(warnings.size(), 1u)
      << "two threads ticked with one slot free, so exactly one must log a dropped tick";
  {
    // Otherwise the explorer spends its steps on the loop's handling of these ticks.
    const std::lock_guard lock(doors.tickc.core()->lock);
    while (doors.tickc.core()->buffer.size() > 0) doors.tickc.core()->buffer.pop();
  }
  goOn.send({});
}

}  // namespace
