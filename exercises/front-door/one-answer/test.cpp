// One answer: the tests play the loop, at the other side of the doors, and run in every
// order of the threads.
//
// A call that never returns must fail its test, not hold it: calls run on threads of
// their own that is never joined.
#include "explore/test.hpp"

#include <gtest/gtest.h>

#include <chrono>

#include "csp/select.hpp"
#include "node/doors_test.hpp"

namespace {

using base::Errc;
using base::Error;
using node::Proposal;
using node::test::words;
using raftpb::Message;
using raftpb::MessageType;

struct OneAnswer : node::test::AtTheDoors {
  // A proposal by step, which does not wait for a verdict.
  node::test::Answer stepProposal() {
    Message m{.type = MessageType::MsgProp};
    m.entries.push_back({.data = "color=blue"});
    return step(forever, m);
  }
};

// INV-FRONT_DOOR-1
EXPLORE_F(OneAnswer, AWaitingProposerReturnsWithTheVerdict) {
  for (const Error said : {Error(), Error(Errc::ProposalDropped)}) {
    const auto answer = propose(forever);
    const Proposal taken = *doors.propc.recv();
    ASSERT_TRUE(taken.result)
        << "propose waits for a verdict, but the loop has nowhere to send the verdict";
    ASSERT_GE(taken.result.capacity(), 1u) << "the channel must buffer one verdict";
    taken.result.send(said);
    ASSERT_TRUE(returned(answer)) << "the verdict was given, and propose still waits";
    EXPECT_EQ(words(answer.get()), words(said))
        << "propose returned something else than the verdict";
  }
}

// INV-FRONT_DOOR-4
EXPLORE_F(OneAnswer, AWaitingProposerDoesNotReturnAtTheHandOff) {
  const auto answer = propose(forever);
  const Proposal taken = *doors.propc.recv();
  EXPECT_FALSE(returned(answer))
      << "the loop has taken the proposal and said nothing yet, but propose returned";
  doors.done.close();
}

// INV-FRONT_DOOR-2
EXPLORE_F(OneAnswer, TheLoopDoesNotWaitForAProposerThatHasLeft) {
  const auto [ctx, cancel] = csp::withCancel(csp::background());
  const auto answer = propose(ctx);
  const Proposal taken = *doors.propc.recv();
  cancel();
  ASSERT_TRUE(returned(answer)) << "its context has ended, and propose still waits";
  ASSERT_TRUE(taken.result) << "the loop has nowhere to send the verdict";
  const bool landed = csp::select(csp::send(taken.result, Error(), [] { return true; }),
                                  csp::otherwise([] { return false; }));
  EXPECT_TRUE(landed)
      << "the proposer has left, and the loop's send of the verdict blocks";
}

// INV-FRONT_DOOR-1
EXPLORE_F(OneAnswer, TheContextEndsTheWaitForTheVerdict) {
  const auto [ctx, cancel] = csp::withCancel(csp::background());
  const auto answer = propose(ctx);
  const Proposal taken = *doors.propc.recv();
  cancel();
  ASSERT_TRUE(returned(answer)) << "its context has ended, and propose still waits";
  EXPECT_EQ(words(answer.get()), "context canceled");
}

// INV-FRONT_DOOR-1
EXPLORE_F(OneAnswer, TheStopEndsTheWaitForTheVerdict) {
  const auto answer = propose(forever);
  const Proposal taken = *doors.propc.recv();
  doors.done.close();
  ASSERT_TRUE(returned(answer)) << "the node has stopped, and propose still waits";
  EXPECT_EQ(words(answer.get()), "raft: stopped");
}

// INV-FRONT_DOOR-3
EXPLORE_F(OneAnswer, ARefusalAtTheDoorIsTheAnswer) {
  const auto [ctx, cancel] = csp::withCancel(csp::background());
  cancel();
  const auto answer = propose(ctx);  // the loop is not receiving
  ASSERT_TRUE(returned(answer)) << "its context has ended, and propose still waits";
  EXPECT_EQ(words(answer.get()), "context canceled")
      << "the proposal was never handed over, and propose does not say so";
}

// INV-FRONT_DOOR-4
EXPLORE_F(OneAnswer, WithoutWaitThereIsNoResultChannelAndNoWait) {
  const auto answer = stepProposal();
  const Proposal taken = *doors.propc.recv();
  EXPECT_FALSE(taken.result) << "step does not wait, so it needs no result channel";
  ASSERT_TRUE(returned(answer)) << "step should return at the hand-off, and still waits";
  EXPECT_EQ(words(answer.get()), "nil");
}

// INV-FRONT_DOOR-1
EXPLORE_F(OneAnswer, TheStopEndsTheWaitForTheEventLoop) {
  const auto answer = propose(forever);  // the loop is not receiving
  doors.done.close();
  ASSERT_TRUE(returned(answer)) << "the node has stopped, and propose still waits";
  EXPECT_EQ(words(answer.get()), "raft: stopped");
}

EXPLORE_F(OneAnswer, ADeadlineIsNotReportedAsACancellation) {
  const auto [ctx, cancel] = csp::withTimeout(forever, std::chrono::seconds(1));
  const auto answer = propose(ctx);
  csp::select(recv(doors.propc, [] {}), recv(ctx.done(), [] {}));
  ASSERT_TRUE(returned(answer)) << "its deadline has passed, and propose still waits";
  EXPECT_EQ(words(answer.get()), "context deadline exceeded")
      << "propose must return the context's own error";
}

}  // namespace
