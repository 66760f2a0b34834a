// The silent door: who comes home when the node stops, and who when its context ends?
//
// The test plays the loop, and runs in every order of the threads. Calls run on threads
// that is never joined, so that a call that never returns fails its test.
#include "explore/test.hpp"

#include <gtest/gtest.h>

#include "csp/wait_until.hpp"
#include "node/doors_test.hpp"

namespace {

using base::Errc;
using csp::Context;
using csp::waitUntil;
using node::Proposal;
using node::test::Answer;
using node::test::words;
using raftpb::MessageType;

struct SilentDoor : node::test::AtTheDoors {
  // Three callers, each asleep in another place.
  void sendThemIn(Context ctx) {
    answered = propose(ctx, "taken");
    taken = *doors.propc.recv();
    waitUntil([&] { return taken.result.waitingReceivers() == 1; });

    offered = propose(ctx, "offered");
    waitUntil([&] { return doors.propc.waitingSenders() == 1; });

    message = step(ctx, {.type = MessageType::MsgHeartbeat, .from = 2});
    waitUntil([&] { return doors.recvc.waitingSenders() == 1; });
  }
  void expectHome(const char* reason, const char* after) {
    const auto check = [&](const Answer& caller, const char* who) {
      ASSERT_TRUE(returned(caller)) << after << ", and this caller still waits: " << who;
      EXPECT_EQ(words(caller.get()), reason) << who << " came home with the wrong reason";
    };
    check(message, "the one that offered a heartbeat");
    check(offered, "the caller whose proposal was not received");
    check(answered, "the caller whose proposal was received but has no result");
  }

  Proposal taken;
  Answer message, offered, answered;
};

// INV-FRONT_DOOR-1
EXPLORE_F(SilentDoor, EverybodyComesHomeWhenTheNodeStops) {
  sendThemIn(forever);
  doors.done.close();
  expectHome("raft: stopped", "the node has stopped");
}

// INV-FRONT_DOOR-1
EXPLORE_F(SilentDoor, EverybodyComesHomeWhenTheContextEnds) {
  const auto [ctx, cancel] = csp::withCancel(csp::background());
  sendThemIn(ctx);
  cancel();
  expectHome("context canceled", "the context has ended");
}

// INV-FRONT_DOOR-1
EXPLORE_F(SilentDoor, AVerdictStillArrives) {
  const auto answer = propose(forever);
  doors.propc.recv()->result.send(Errc::ProposalDropped);
  ASSERT_TRUE(returned(answer)) << "the verdict was given, and the proposer still waits";
  EXPECT_EQ(words(answer.get()), "raft proposal dropped");
}

}  // namespace
