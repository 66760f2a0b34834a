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

// Tests added in release 1.5.0.
namespace {

// Makes a call that the event loop never receives, and ends it in each of three ways.
void checkErrorsBeforeTheHandOff(MessageType type, bool wait) {
  for (const Errc why : {Errc::Canceled, Errc::DeadlineExceeded, Errc::Stopped}) {
    node::test::AtTheDoors at;
    const auto [ctx, cancel] = why == Errc::DeadlineExceeded
                                   ? csp::withTimeout(at.forever, std::chrono::seconds(1))
                                   : csp::withCancel(at.forever);
    Message m = node::test::proposal("a");
    m.type = type;
    const auto answer = wait ? at.propose(ctx) : at.step(ctx, m);
    csp::soon([&, &ctx = ctx] {
      return at.doors.propc.waitingSenders() + at.doors.recvc.waitingSenders() > 0 ||
             ctx.err();
    });
    if (why == Errc::Canceled) cancel();
    if (why == Errc::Stopped) at.doors.done.close();
    ASSERT_TRUE(answer.hasCome())
        << "the call still waits for the event loop, but must return: " << words(why);
    ASSERT_EQ(words(answer.get()), words(why))
        << "the event loop never received the message, and the call must say why";
  }
}

EXPLORE(BeforeTheHandOff, AProposalWithWaitReturnsEachError) {
  checkErrorsBeforeTheHandOff(MessageType::MsgProp, true);
}

EXPLORE(BeforeTheHandOff, AProposalWithoutWaitReturnsEachError) {
  checkErrorsBeforeTheHandOff(MessageType::MsgProp, false);
}

EXPLORE(BeforeTheHandOff, AnotherMessageReturnsEachError) {
  checkErrorsBeforeTheHandOff(MessageType::MsgApp, false);
}

EXPLORE_F(OneAnswer, AnotherMessageStillGoesToRecvc) {
  const auto answer = step(forever, {.type = MessageType::MsgApp});
  ASSERT_TRUE(csp::select(recv(doors.recvc, [] { return true; }),
                          recv(doors.propc, [] { return false; })))
      << "only proposals go to propc";
  ASSERT_TRUE(returned(answer)) << "a message that is not a proposal has no verdict";
  EXPECT_EQ(words(answer.get()), "nil") << "the event loop has received the message";
}

EXPLORE_F(OneAnswer, WithoutWaitTheHandOffDecidesTheResult) {
  const auto [ctx, cancel] = csp::withCancel(forever);
  const auto answer = step(ctx, node::test::proposal("a"));
  const Proposal taken = *doors.propc.recv();
  ASSERT_TRUE(taken.message.entries.size() == 1 && taken.message.entries[0].data == "a")
      << "the proposal has lost its entry";
  cancel();
  doors.done.close();
  ASSERT_TRUE(returned(answer)) << "step must return at the hand-off";
  EXPECT_EQ(words(answer.get()), "nil")
      << "the event loop received the proposal before the context ended";
}

EXPLORE_F(OneAnswer, EachProposerGetsItsOwnVerdict) {
  const auto first = propose(forever, "a");
  const Proposal a = *doors.propc.recv();
  ASSERT_TRUE(a.message.entries.size() == 1 && a.message.entries[0].data == "a")
      << "the proposal has lost its entry";
  const auto second = propose(forever, "b");
  const Proposal b = *doors.propc.recv();
  ASSERT_TRUE(a.result && b.result && a.result != b.result)
      << "each proposal needs its own result channel";
  b.result.send(Errc::Canceled);
  ASSERT_TRUE(returned(second)) << "the second proposer has a verdict, and still waits";
  EXPECT_EQ(words(second.get()), words(Errc::Canceled))
      << "return the verdict unchanged, whichever error it is";
  a.result.send(Error());
  ASSERT_TRUE(returned(first)) << "the first proposer has a verdict, and still waits";
  EXPECT_EQ(words(first.get()), "nil") << "the first proposal was accepted";
}

}  // namespace
