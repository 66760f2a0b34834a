// Tests of entering and leaving a joint configuration. For its quorums, see
// raft/raft_joint_quorum_test.cpp.
#include <gtest/gtest.h>

#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "raft/joint_members_test.hpp"

namespace raft::test {
namespace {

using base::Errc;
using enum raftpb::MessageType;

using Kinds = std::vector<std::string>;

// ---- simple or joint change ----

// etcd: TestRawNodeProposeAndConfChange.
TEST(Joint, OneChangeIsSimpleAndSeveralUseJointConsensus) {
  struct Row {
    ConfChangeTransition transition;
    std::vector<ConfChangeSingle> changes;
    std::string entered;
    std::string left;
  };
  const std::vector<Row> rows = {
      {kAuto, {voter(4)}, "voters=(1 2 3 4)", "voters=(1 2 3 4)"},
      {kAuto, {learner(4)}, "voters=(1 2 3) learners=(4)", "voters=(1 2 3) learners=(4)"},
      {kAuto, {voter(4), gone(3)}, "voters=(1 2 4)&&(1 2 3) autoleave", "voters=(1 2 4)"},
      {kAuto,
       {learner(4), learner(5)},
       "voters=(1 2 3)&&(1 2 3) learners=(4 5) autoleave",
       "voters=(1 2 3) learners=(4 5)"},
      {kImplicit, {voter(4)}, "voters=(1 2 3 4)&&(1 2 3) autoleave", "voters=(1 2 3 4)"},
      {kExplicit, {voter(4)}, "voters=(1 2 3 4)&&(1 2 3)", "voters=(1 2 3 4)"},
      {kAuto,
       {voter(4), learner(1), learner(5)},
       "voters=(2 3 4)&&(1 2 3) learners=(5) learners_next=(1) autoleave",
       "voters=(2 3 4) learners=(1 5)"},
  };
  for (const Row& row : rows) {
    Application app = leaderOf({1, 2, 3});
    propose(app, row.changes, row.transition);
    agree(app, {2});
    EXPECT_EQ(members(app), row.entered);
    agree(app, {2, 3, 4});
    if (row.transition == kExplicit) {
      EXPECT_EQ(members(app), row.entered)
          << "an explicit transition does not leave automatically";
      proposeWayOut(app);
      agree(app, {2, 3, 4});
    }
    EXPECT_EQ(members(app), row.left);
  }
}

// ---- no other change while joint ----

// INV-JOINT-2
TEST(Joint, OnlyLeavingIsAcceptedWhileJoint) {
  Application app = leaderInBetween();
  const Index first = app.storage->lastIndex() + 1;
  propose(app, {voter(6)});
  propose(app, {voter(6)}, kExplicit);
  propose(app, {voter(6), gone(4)});
  agree(app, {2, 4});
  EXPECT_EQ(kinds(app, first), (Kinds{"empty", "empty", "empty"}));
  proposeWayOut(app);
  agree(app, {2, 4});
  EXPECT_EQ(kinds(app, first + 3), (Kinds{"change"}));
  EXPECT_EQ(members(app), "voters=(1 4 5)");
}

// Such a change would enter a joint configuration a second time.
// etcd: TestLeaveJoint.
// INV-JOINT-2
TEST(Joint, EmptyChangeWithATransitionDoesNotLeave) {
  for (const ConfChangeTransition transition : {kImplicit, kExplicit}) {
    Application app = leaderInBetween();
    const Index first = app.storage->lastIndex() + 1;
    propose(app, {}, transition);
    agree(app, {2, 4});
    EXPECT_EQ(kinds(app, first), (Kinds{"empty"}))
        << "in a joint configuration, an empty change with a transition must be dropped";
    EXPECT_EQ(members(app), "voters=(1 4 5)&&(1 2 3)");
  }
}

TEST(JointDeathTest, EnteringAJointConfigTwiceAborts) {
  Application app = leaderInBetween();
  EXPECT_DEATH(std::ignore = app.node->applyConfChange({.transition = kImplicit}),
               "config is already joint");
}

// A later version may add a fourth transition. A node that guessed its meaning could
// compute different quorums.
TEST(JointDeathTest, UnknownTransitionAborts) {
  Application app = leaderOf({1, 2, 3});
  const auto unknown = static_cast<ConfChangeTransition>(7);
  EXPECT_DEATH(std::ignore = app.node->applyConfChange(
                   {.transition = unknown, .changes = {voter(4)}}),
               "unexpected conf type");
}

TEST(Joint, EmptyChangeIsIgnoredWhenNotJoint) {
  Application app = leaderOf({1, 2, 3});
  const Index first = app.storage->lastIndex() + 1;
  proposeWayOut(app);
  propose(app, {}, kImplicit);
  agree(app, {2});
  EXPECT_EQ(kinds(app, first), (Kinds{"empty", "empty"}));
}

// ---- leaving the joint configuration ----

// INV-JOINT-3
TEST(Joint, LeaveEntryIsProposedOnceAndSentImmediately) {
  Application app = leaderOf({1, 2, 3});
  const Index first = app.storage->lastIndex() + 1;
  propose(app, {voter(4), gone(3)});
  std::ignore = app.node->propose("a");
  std::ignore = app.node->propose("b");
  app.settle();
  std::vector<NodeId> told;
  for (Index index = first; index < first + 3; ++index) {
    std::ignore = app.node->step(acknowledges(2, index));
    for (const Ready& rd : app.settle()) {
      for (const Message& m : rd.messages) {
        const bool hasIt = !m.entries.empty() && m.entries.back().index == first + 3;
        if (hasIt) told.push_back(m.to);
      }
    }
  }
  EXPECT_EQ(kinds(app, first), (Kinds{"change", "a", "b", "change"}));
  EXPECT_EQ(told, (std::vector<NodeId>{2, 3}));
  agree(app, {2, 4});
  EXPECT_EQ(members(app), "voters=(1 2 4)");
  EXPECT_EQ(app.storage->lastIndex(), first + 3);
}

// The leader is replaced before it can propose leaving, and every node applies the change
// before the next election. etcd used to get stuck in this case (etcd#12136).
// etcd: TestRawNodeJointAutoLeave.
// INV-JOINT-3
TEST(Joint, NextLeaderLeavesTheJointConfig) {
  Application app = leaderOf({1, 2, 3});
  propose(app, {voter(4), gone(3)});
  app.settle();
  std::ignore = app.node->step(acknowledges(2, app.storage->lastIndex()));
  const Ready rd = app.node->ready();
  app.write(rd);
  std::ignore = app.node->step(heartbeat(2, 1, 2));
  app.apply(rd.committedEntries);
  app.node->advance(rd);
  app.settle();
  const Index last = app.storage->lastIndex();
  EXPECT_EQ(members(app), "voters=(1 2 4)&&(1 2 3) autoleave");
  EXPECT_EQ(kinds(app, last), (Kinds{"change"})) << "a follower proposes nothing";

  std::ignore = app.node->campaign();
  app.settle();
  std::ignore = app.node->step(voteAnswer(2, 1, 3, true));
  agree(app, {2});
  EXPECT_EQ(kinds(app, last + 1), (Kinds{"empty", "change"}));
  agree(app, {2});
  EXPECT_EQ(members(app), "voters=(1 2 4)");
}

// INV-JOINT-3
TEST(Joint, JointConfigSurvivesARestart) {
  Application app = leaderOf({1, 2, 3});
  propose(app, {voter(4), learner(3)});
  agree(app, {2});
  const std::string inBetween = members(app);
  EXPECT_EQ(inBetween, "voters=(1 2 4)&&(1 2 3) learners_next=(3) autoleave");
  app.storage->setConfState(confStateFrom(app.node->members()));
  app.restartWith(app.applied.back().index);
  EXPECT_EQ(members(app), inBetween);
}

// During a leadership transfer the leader drops all proposals, including its own.
TEST(Joint, AutoLeaveWaitsDuringALeadershipTransfer) {
  Application app = leaderOf({1, 2, 3});
  const Index first = app.storage->lastIndex() + 1;
  propose(app, {voter(4), gone(3)});
  app.settle();
  app.node->transferLeader(3);
  agree(app, {2});
  EXPECT_EQ(members(app), "voters=(1 2 4)&&(1 2 3) autoleave");
  EXPECT_EQ(kinds(app, first), (Kinds{"change"}));

  for (int i = 0; i < Config().electionTick; ++i) app.node->tick();
  std::ignore = app.node->propose("a");
  agree(app, {2});
  EXPECT_EQ(kinds(app, first), (Kinds{"change", "a", "change"}))
      << "after the failed transfer, the next applied entry triggers the auto-leave";
}

// ---- removed and demoted voters ----

// INV-JOINT-4
TEST(Joint, DemotedVoterCountsUntilTheJointConfigIsLeft) {
  Application app = leaderOf({1, 2, 3});
  propose(app, {voter(4), learner(3)}, kExplicit);
  agree(app, {2});
  std::ignore = app.node->propose("a");
  agree(app, {3, 4});
  EXPECT_TRUE(isApplied(app, "a"))
      << "the demoted node 3 must still count toward the outgoing majority";

  proposeWayOut(app);
  agree(app, {3, 4});
  EXPECT_EQ(members(app), "voters=(1 2 4) learners=(3)");
  std::ignore = app.node->propose("b");
  agree(app, {3});
  EXPECT_FALSE(isApplied(app, "b"));
}

// INV-JOINT-4
TEST(Joint, RemovedLeaderLeadsUntilTheJointConfigIsLeft) {
  Application app = leaderOf({1, 2, 3});
  propose(app, {voter(4), gone(1)}, kExplicit);
  agree(app, {2});
  EXPECT_EQ(members(app), "voters=(2 3 4)&&(1 2 3)");
  EXPECT_EQ(app.node->propose("a"), Error());
  proposeWayOut(app);
  agree(app, {2, 4});
  EXPECT_EQ(members(app), "voters=(2 3 4)");
  EXPECT_EQ(app.node->propose("b"), make_error_code(Errc::ProposalDropped));
}

// The transfer must happen in the joint configuration: afterwards the old leader accepts
// no proposals, and beforehand the next leader is not a voter.
TEST(Joint, RemovedLeaderCanTransferToAnIncomingVoter) {
  Application app = leaderOf({1, 2, 3}, {4});
  propose(app, {voter(4), gone(1)}, kExplicit);
  agree(app, {2, 4});
  app.node->transferLeader(4);
  std::vector<NodeId> told;
  for (const Ready& rd : app.settle()) {
    for (const Message& m : rd.messages) {
      if (m.type == MsgTimeoutNow) told.push_back(m.to);
    }
  }
  EXPECT_EQ(told, (std::vector<NodeId>{4}));
}

}  // namespace
}  // namespace raft::test
