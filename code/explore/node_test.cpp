// A node's guarantees in many schedules: a caller is released by its result, by its
// context or by a stop, and the event loop never blocks on a caller.
#include "node/node.hpp"

#include <tuple>

#include "csp/select.hpp"
#include "explore/pct.hpp"
#include "explore/test.hpp"
#include "node/alone_test.hpp"

namespace {

using base::Errc;
using base::Error;
using explore::Thread;
using node::Doors;
using node::Node;
using node::Proposal;

// The test takes the role of the event loop, so no Raft core is needed.
struct DoorsInEveryOrder {
  Doors doors;
  Node node{doors};
  Error answer;
};

// INV-FRONT_DOOR-1
EXPLORE_F(DoorsInEveryOrder, AProposerIsReleasedByTheVerdictOrByItsContext) {
  const auto [context, cancel] = csp::withCancel(csp::background());
  Thread caller("caller",
                [this, &context = context] { answer = node.propose(context, "x"); });
  Thread canceller("canceller", [&cancel = cancel] { cancel(); });
  bool taken = false;
  csp::select(csp::recv(doors.propc,
                        [&](const Proposal& p) {
                          taken = true;
                          p.result.send(Errc::ProposalDropped);
                        }),
              csp::recv(context.done(), [] {}));
  caller.join();
  canceller.join();
  EXPECT_TRUE(answer == Errc::Canceled || (taken && answer == Errc::ProposalDropped));
}

// INV-FRONT_DOOR-1
EXPLORE_F(DoorsInEveryOrder, AProposerIsReleasedByTheStop) {
  Thread caller("caller", [this] { answer = node.propose(csp::background(), "x"); });
  csp::select(csp::recv(doors.propc, [](const Proposal&) {}), csp::otherwise([] {}));
  doors.done.close();
  caller.join();
  EXPECT_EQ(answer, Errc::Stopped);
}

// INV-FRONT_DOOR-1
EXPLORE_F(DoorsInEveryOrder, AProposerWhoseProposalWasTakenCanGiveUp) {
  const auto [context, cancel] = csp::withCancel(csp::background());
  Thread caller("caller",
                [this, &context = context] { answer = node.propose(context, "x"); });
  const Proposal taken = *doors.propc.recv();  // the test never sends a result
  cancel();
  caller.join();
  EXPECT_EQ(answer, Errc::Canceled);
}

// INV-FRONT_DOOR-3
EXPLORE_F(DoorsInEveryOrder, AMessageIsTakenOrItsSenderKnowsThatItWasNot) {
  Thread caller("caller", [this] {
    answer = node.step(csp::background(), {.type = raftpb::MessageType::MsgHeartbeat});
  });
  const bool taken = csp::select(csp::recv(doors.recvc, [] { return true; }),
                                 csp::otherwise([] { return false; }));
  doors.done.close();
  caller.join();
  EXPECT_EQ(taken, !answer);
}

// The following programs run a real event loop with a Raft core, and have too many
// schedules for a complete search. Some thousands are tried depth-first, and 300 at
// random.
void stopTwice() {
  node::test::Alone alone;
  alone.start();
  const Thread other("other", [&] { alone.node->stop(); });
  alone.node->stop();
  EXPECT_TRUE(csp::select(csp::recv(alone.doors.done, [] { return true; }),
                          csp::otherwise([] { return false; })));
}

void askAndStop() {
  node::test::Alone alone;
  alone.start();
  const Thread asking("asking", [&] {
    const raft::NodeId id = alone.node->status().id;
    EXPECT_TRUE(id == 1 || id == raft::kNone) << id;
  });
  alone.node->stop();
}

void campaignAndStop() {
  node::test::Alone alone;
  alone.start();
  const Thread application("application", [&] {
    csp::select(csp::recv(alone.node->ready(),
                          [&](const raft::ReadyPtr&) { alone.node->advance(); }),
                csp::recv(alone.doors.done, [] {}));
  });
  std::ignore = alone.node->campaign(csp::background());
  alone.node->stop();
}

EXPLORE(LoopInManyOrders, HasEndedWhenAStopReturns) {
  stopTwice();
}

EXPLORE(LoopInManyOrders, GivesItsStatusOrNoneAfterAStop) {
  askAndStop();
}

EXPLORE(LoopInManyOrders, AStopReleasesTheApplication) {
  campaignAndStop();
}

TEST(LoopInRandomOrders, AllStopProgramsPass) {
  for (const auto program : {&stopTwice, &askAndStop, &campaignAndStop}) {
    explore::test::checkSchedulesWith(
        program, [](void (*again)()) { return explore::sample(again, 1, 300); });
  }
}

}  // namespace
