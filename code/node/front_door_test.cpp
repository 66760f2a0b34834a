// The front door, with the test as the loop: it holds the other side of every door.
//
// Nothing here sleeps. To know that a thread waits, the tests look for the note it has
// left in a channel. A deadline is the one thing that takes real time.
//
// The book's page runs these tests under the explorer, so a test may start at most seven
// threads.
#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <tuple>
#include <utility>
#include <vector>

#include "csp/observe.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "csp/wait_until.hpp"
#include "node/doors_test.hpp"
#include "node/node.hpp"
#include "raft/util.hpp"

namespace {

using base::Errc;
using base::Error;
using csp::waitUntil;
using node::Node;
using node::Proposal;
using node::test::Answer;
using node::test::AtTheDoors;
using node::test::proposal;
using raftpb::Message;
using raftpb::MessageType;
using std::chrono::milliseconds;

constexpr std::chrono::seconds kLong{30};

class FrontDoor : public testing::Test, protected AtTheDoors {
 protected:
  void untilParkedOnPropc() {
    waitUntil([&] { return doors.propc.waitingSenders() == 1; });
  }
  void untilParkedOnRecvc() {
    waitUntil([&] { return doors.recvc.waitingSenders() == 1; });
  }
  // Nobody waits for ever for a proposal that does not come: that would be no failure.
  Proposal takeProposal() {
    untilParkedOnPropc();
    return *doors.propc.recv();
  }
  // Past the hand-off and asleep again, so in the third select.
  void untilParkedOnResult(const Proposal& taken) {
    waitUntil([&] { return taken.result.waitingReceivers() == 1; });
  }

  // Proposes with ever longer deadlines until the loop gets the proposal before the
  // deadline does its work, however slow this machine is today.
  std::pair<Proposal, Answer> takenWithADeadline() {
    for (milliseconds patience{10}; patience < kLong; patience *= 2) {
      const auto [ctx, cancel] = csp::withTimeout(csp::background(), patience);
      const Answer verdict = propose(ctx);
      Proposal taken = csp::select(csp::recv(doors.propc, [](Proposal p) { return p; }),
                                   csp::recv(ctx.done(), [] { return Proposal(); }));
      if (taken.result) return {std::move(taken), verdict};
      std::ignore = verdict.get();
    }
    ADD_FAILURE() << "nobody has proposed";
    return {Proposal(), Answer([] { return Error(); })};
  }
};

// ---- which door a message takes ----

TEST_F(FrontDoor, ProposalsGoToPropcAndEverythingElseToRecvc) {
  std::vector<MessageType> types;
  for (int number = 0; number < 24; ++number) {
    const auto type = static_cast<MessageType>(number);
    if (!raft::isLocalMsg(type)) types.push_back(type);
  }
  const Answer answer = call([ctx = forever, types](Node& n) {
    for (const MessageType type : types) {
      if (const Error error = n.step(ctx, {.type = type})) return error;
    }
    return Error();
  });

  for (const MessageType type : types) {
    waitUntil(
        [&] { return doors.propc.waitingSenders() + doors.recvc.waitingSenders() == 1; });
    const bool byPropc = csp::select(csp::recv(doors.propc, [] { return true; }),
                                     csp::recv(doors.recvc, [] { return false; }));
    EXPECT_EQ(byPropc, type == MessageType::MsgProp)
        << "only proposals may use propc, and all other messages recvc: "
        << raftpb::name(type) << " went to " << (byPropc ? "propc" : "recvc");
  }
  EXPECT_EQ(answer.get(), Error());
}

// Whoever they claim to be from: anybody can write the number of a storage thread.
TEST_F(FrontDoor, LocalMessagesFromTheNetworkAreIgnoredWithANilError) {
  // No thread receives on any channel, so a call that tried to send would never return.
  const Answer answer = call([ctx = forever](Node& n) {
    for (int number = 0; number < 24; ++number) {
      const auto type = static_cast<MessageType>(number);
      if (!raft::isLocalMsg(type)) continue;
      for (const auto from :
           {raft::NodeId{2}, raft::kLocalAppendThread, raft::kLocalApplyThread}) {
        EXPECT_EQ(n.step(ctx, {.type = type, .from = from}), Error())
            << raftpb::name(type);
      }
    }
    return Error();
  });
  std::ignore = answer.get();
}

TEST_F(FrontDoor, ACampaignIsAMsgHupToOneself) {
  const Answer answer = call([ctx = forever](Node& n) { return n.campaign(ctx); });
  untilParkedOnRecvc();
  EXPECT_EQ(doors.recvc.recv(), Message{.type = MessageType::MsgHup});
  EXPECT_EQ(answer.get(), Error());
}

TEST_F(FrontDoor, AProposalCarriesItsDataAsOneEntry) {
  const Answer verdict = propose(forever, "color=blue");
  const Proposal taken = takeProposal();
  EXPECT_EQ(taken.message, proposal("color=blue"));
  taken.result.send({});
  EXPECT_EQ(verdict.get(), Error());
}

// ---- first select: a message that is not a proposal ----

// INV-FRONT_DOOR-1
TEST_F(FrontDoor, AMessageThatNobodyTakesIsReleasedByCancel) {
  const auto [ctx, cancel] = csp::withCancel(csp::background());
  const Answer answer = step(ctx, {.type = MessageType::MsgApp});
  untilParkedOnRecvc();
  cancel();
  EXPECT_EQ(answer.get(), Errc::Canceled);
}

// INV-FRONT_DOOR-1
TEST_F(FrontDoor, AMessageThatNobodyTakesIsReleasedByItsDeadline) {
  const auto [ctx, cancel] = csp::withTimeout(csp::background(), milliseconds(5));
  EXPECT_EQ(step(ctx, {.type = MessageType::MsgApp}).get(), Errc::DeadlineExceeded);
}

// INV-FRONT_DOOR-1
TEST_F(FrontDoor, AMessageThatNobodyTakesIsReleasedByTheStop) {
  const Answer answer = step(forever, {.type = MessageType::MsgApp});
  untilParkedOnRecvc();
  doors.done.close();
  EXPECT_EQ(answer.get(), Errc::Stopped);
}

// ---- second select: a proposal on its way in ----

// INV-FRONT_DOOR-1
TEST_F(FrontDoor, AProposalThatNobodyTakesIsReleasedByCancel) {
  const auto [ctx, cancel] = csp::withCancel(csp::background());
  const Answer verdict = propose(ctx);
  untilParkedOnPropc();
  cancel();
  EXPECT_EQ(verdict.get(), Errc::Canceled);
}

// INV-FRONT_DOOR-1
TEST_F(FrontDoor, AProposalThatNobodyTakesIsReleasedByItsDeadline) {
  const auto [ctx, cancel] = csp::withTimeout(csp::background(), milliseconds(5));
  EXPECT_EQ(propose(ctx).get(), Errc::DeadlineExceeded);
}

// INV-FRONT_DOOR-1
TEST_F(FrontDoor, AProposalThatNobodyTakesIsReleasedByTheStop) {
  const Answer verdict = propose(forever);
  untilParkedOnPropc();
  doors.done.close();
  EXPECT_EQ(verdict.get(), Errc::Stopped);
}

// ---- third select: a proposal that was taken, and not answered ----

// INV-FRONT_DOOR-1
TEST_F(FrontDoor, AProposalThatNobodyAnswersIsReleasedByCancel) {
  const auto [ctx, cancel] = csp::withCancel(csp::background());
  const Answer verdict = propose(ctx);
  const Proposal taken = takeProposal();
  untilParkedOnResult(taken);
  cancel();
  EXPECT_EQ(verdict.get(), Errc::Canceled);
}

// INV-FRONT_DOOR-1
TEST_F(FrontDoor, AProposalThatNobodyAnswersIsReleasedByItsDeadline) {
  auto [taken, verdict] = takenWithADeadline();
  EXPECT_EQ(verdict.get(), Errc::DeadlineExceeded);
}

// INV-FRONT_DOOR-1
TEST_F(FrontDoor, AProposalThatNobodyAnswersIsReleasedByTheStop) {
  const Answer verdict = propose(forever);
  const Proposal taken = takeProposal();
  untilParkedOnResult(taken);
  doors.done.close();
  EXPECT_EQ(verdict.get(), Errc::Stopped);
}

// INV-FRONT_DOOR-1
TEST_F(FrontDoor, AProposalIsReleasedByItsVerdict) {
  for (const Error said : {Error(), Error(Errc::ProposalDropped)}) {
    const Answer verdict = propose(forever);
    const Proposal taken = takeProposal();
    untilParkedOnResult(taken);
    taken.result.send(said);
    EXPECT_EQ(verdict.get(), said);
  }
}

// ---- the buffer of one ----

// INV-FRONT_DOOR-2
TEST_F(FrontDoor, AnswersAProposerThatHasWalkedAwayWithoutWaiting) {
  // The threads' names label the diagram of a failure.
  const auto [ctx, cancel] = csp::withCancel(csp::background());
  const Answer verdict = call([ctx = ctx](Node& n) {
    csp::nameThread("proposer");
    return n.propose(ctx, "color=blue");
  });
  csp::nameThread("event loop");
  const Proposal taken = takeProposal();
  csp::nameThread("client");
  cancel();
  EXPECT_EQ(verdict.get(), Errc::Canceled);  // gone: nobody will ever receive the verdict

  const auto hasSent = std::make_shared<csp::Atomic<bool>>(false);
  const Answer loop([result = taken.result, hasSent] {
    csp::nameThread("event loop");
    result.send({});
    hasSent->store(true);
    return Error();
  });
  waitUntil([&] { return hasSent->load() || taken.result.waitingSenders() == 1; });
  EXPECT_TRUE(hasSent->load()) << "the event loop blocks forever: the proposer has left";
}

// INV-FRONT_DOOR-2
TEST_F(FrontDoor, TheResultChannelHasRoomForOneVerdict) {
  const Answer verdict = propose(forever);
  const Proposal taken = takeProposal();
  ASSERT_EQ(taken.result.capacity(), 1u)
      << "a proposal needs a result channel that can buffer its verdict";
  taken.result.send({});
  EXPECT_EQ(verdict.get(), Error());
}

// INV-FRONT_DOOR-2
TEST_F(FrontDoor, AProposalSteppedWithoutWaitingHasNoResultChannel) {
  const Answer answer = step(forever, proposal("color=blue"));
  EXPECT_FALSE(takeProposal().result);
  EXPECT_EQ(answer.get(), Error());  // with no verdict given
}

// ---- at most once ----

// INV-FRONT_DOOR-3
TEST_F(FrontDoor, AProposalRefusedAtTheDoorWasNeverHandedOver) {
  const auto [ctx, cancel] = csp::withCancel(csp::background());
  const Answer verdict = propose(ctx);
  untilParkedOnPropc();
  cancel();
  EXPECT_EQ(verdict.get(), Errc::Canceled);

  const bool leftBehind = csp::select(csp::recv(doors.propc, [] { return true; }),
                                      csp::otherwise([] { return false; }));
  EXPECT_FALSE(leftBehind);
}

// INV-FRONT_DOOR-3
TEST_F(FrontDoor, AProposalIsHandedOverOnce) {
  const Answer verdict = propose(forever);
  const Proposal taken = takeProposal();
  taken.result.send({});
  EXPECT_EQ(verdict.get(), Error());
  EXPECT_EQ(doors.propc.waitingSenders(), 0u);
}

// INV-FRONT_DOOR-3
TEST_F(FrontDoor, GivingUpAfterTheHandOffDoesNotTakeTheProposalBack) {
  const auto [ctx, cancel] = csp::withCancel(csp::background());
  const Answer verdict = propose(ctx, "color=blue");
  const Proposal taken = takeProposal();
  cancel();
  EXPECT_EQ(verdict.get(), Errc::Canceled);
  EXPECT_EQ(taken.message, proposal("color=blue"));  // the loop's, to append as it likes
}

// A call whose context ended before it came may still be served. When the loop is there
// and the context is over, two cases are ready, and select owes neither of them anything.
// But what the call says is what happened. INV-FRONT_DOOR-3
TEST_F(FrontDoor, AnEndedContextIsEitherRefusedOrServedAndTheCallSaysWhich) {
  const auto [ctx, cancel] = csp::withCancel(csp::background());
  cancel();
  const auto late = csp::after(kLong);
  constexpr int kCalls = 200;
  const auto over = csp::Channel<Error>::make();
  const Answer answer = call([ctx = ctx, over](Node& n) {
    for (int i = 0; i < kCalls; ++i) over.send(n.step(ctx, proposal("late")));
    return Error();
  });
  for (int i = 0; i < kCalls; ++i) {
    csp::select(csp::recv(doors.propc, [&] { EXPECT_EQ(over.recv(), Error()); }),
                csp::recv(over, [](Error said) { EXPECT_EQ(said, Errc::Canceled); }),
                csp::recv(late, [] { FAIL() << "neither"; }));
  }
  EXPECT_EQ(answer.get(), Error());
}

// ---- what nil means ----

// INV-FRONT_DOOR-4
TEST_F(FrontDoor, WithWaitNilComesFromTheVerdictNotFromTheHandOff) {
  const Answer verdict = propose(forever);
  const Proposal taken = takeProposal();
  untilParkedOnResult(taken);  // the hand-off alone does not release it
  taken.result.send({});
  EXPECT_EQ(verdict.get(), Error());
}

// INV-FRONT_DOOR-4
TEST_F(FrontDoor, WithoutWaitNilSaysOnlyThatTheLoopHasIt) {
  const Answer answer = step(forever, proposal("color=blue"));
  const Proposal taken = takeProposal();
  ASSERT_TRUE(returned(answer)) << "without `wait`, the call must return after the "
                                   "hand-off, and not wait for a verdict";
  EXPECT_EQ(answer.get(), Error());
}

// A verdict may be ready and the node stopped at the same time. Then either is the
// answer.
TEST_F(FrontDoor, AStopMayOvertakeAVerdict) {
  const Answer verdict = propose(forever);
  const Proposal taken = takeProposal();
  taken.result.send({});
  doors.done.close();
  const Error said = verdict.get();
  EXPECT_TRUE(said == Error() || said == Errc::Stopped) << said.message();
}

}  // namespace
