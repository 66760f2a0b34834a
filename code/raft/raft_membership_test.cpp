// Tests of when a membership change is accepted and how it affects the leader.
#include <gtest/gtest.h>

#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "raft/confchange/entry.hpp"
#include "raft/members_test.hpp"

namespace raft::test {
namespace {

using base::Errc;
using confchange::entryOf;
using raftpb::ConfChangeType;
using raftpb::ConfChangeV2;
using enum raftpb::ConfChangeType;
using enum raftpb::MessageType;

ConfChangeV2 change(ConfChangeType type, NodeId id) {
  return {.changes = {{type, id}}};
}
ConfChangeV2 add(NodeId id) {
  return change(ConfChangeAddNode, id);
}
ConfChangeV2 addLearner(NodeId id) {
  return change(ConfChangeAddLearnerNode, id);
}
ConfChangeV2 removeNode(NodeId id) {
  return change(ConfChangeRemoveNode, id);
}

// ---- one at a time ----

// etcd: TestStepConfig, TestStepIgnoreConfig.
// INV-MEMBERSHIP-2
TEST(Membership, ASecondChangeWaitsUntilTheFirstIsApplied) {
  Application app = leaderOf({1, 2, 3});
  EXPECT_EQ(app.node->proposeConfChange(add(4)), Error());
  EXPECT_EQ(app.node->proposeConfChange(add(5)), Error())
      << "the second change is replaced by an empty entry";
  app.settle();
  EXPECT_EQ(kinds(app, 3), (std::vector<std::string>{"change", "empty"}));
  EXPECT_EQ(members(app), "voters=(1 2 3)") << "a change counts when it is applied";

  agree(app, {2});
  EXPECT_EQ(members(app), "voters=(1 2 3 4)");
  EXPECT_EQ(app.node->proposeConfChange(add(5)), Error());
  agree(app, {2});
  EXPECT_EQ(members(app), "voters=(1 2 3 4)") << "two of four are no majority";
  agree(app, {3});
  EXPECT_EQ(members(app), "voters=(1 2 3 4 5)");
}

// A proposal may have several entries. The pending index must be that of the change, not
// that of the proposal's first entry.
TEST(Membership, PendingIndexIsTheChangesOwnIndexInABatch) {
  Application app = leaderOf({1, 2, 3});
  Message m{.type = MsgProp};
  m.entries = {{.data = "a"}, entryOf(add(4)), {.data = "b"}, entryOf(add(5))};
  EXPECT_EQ(app.node->step(std::move(m)), Error());
  app.settle();
  EXPECT_EQ(kinds(app, 3), (std::vector<std::string>{"a", "change", "b", "empty"}));

  std::ignore = app.node->step(acknowledges(2, 3));
  app.settle();
  ASSERT_EQ(app.applied.back().data, "a");
  EXPECT_EQ(app.node->proposeConfChange(add(5)), Error());
  app.settle();
  EXPECT_EQ(kinds(app, 7), (std::vector<std::string>{"empty"}))
      << "a second membership change must be dropped until the first is applied";
}

// The new leader's log may contain a change that another node has already applied.
// Accepting a second change now would put two changes in flight.
// etcd: TestNewLeaderPendingConfig.
// INV-MEMBERSHIP-2
TEST(Membership, NewLeaderAcceptsNoChangeUntilItsLogIsApplied) {
  for (const std::vector<Term>& found : {std::vector<Term>{}, std::vector<Term>{1, 1}}) {
    Application app({.id = 1}, disk({1, 2, 3}, logOf(found)));
    std::ignore = app.node->step(heartbeat(2, 1, 1));
    app.settle();
    std::ignore = app.node->campaign();
    app.settle();
    std::ignore = app.node->step(voteAnswer(2, 1, 2, true));
    EXPECT_EQ(app.node->proposeConfChange(add(4)), Error());
    app.settle();
    const bool mayAtOnce = found.empty();
    EXPECT_EQ(kinds(app, found.size() + 2),
              (std::vector<std::string>{mayAtOnce ? "change" : "empty"}));

    agree(app, {2});
    EXPECT_EQ(members(app), mayAtOnce ? "voters=(1 2 3 4)" : "voters=(1 2 3)");
    EXPECT_EQ(app.node->proposeConfChange(addLearner(5)), Error());
    app.settle();
    EXPECT_EQ(kinds(app, found.size() + 3), (std::vector<std::string>{"change"}));
  }
}

// The second change arrives with a commit index that covers the first. A node therefore
// never campaigns with a configuration that is two changes old.
// INV-MEMBERSHIP-3
TEST(Membership, NodeDoesNotCampaignWithAnUnappliedChange) {
  const auto append = [](EntryId before, Entry entry, Index commit) {
    entry.term = 1;
    entry.index = before.index + 1;
    return Message{.type = MsgApp,
                   .to = 2,
                   .from = 1,
                   .term = 1,
                   .logTerm = before.term,
                   .index = before.index,
                   .entries = {entry},
                   .commit = commit};
  };
  Application app({.id = 2}, disk({1, 2, 3}));
  std::ignore = app.node->step(append({}, entryOf(add(4)), 0));
  app.settle();
  std::ignore = app.node->step(append({.term = 1, .index = 1}, entryOf(add(5)), 1));
  std::ignore = app.node->campaign();
  EXPECT_EQ(app.node->term(), 1U)
      << "a node must not campaign while a committed membership change is unapplied";

  app.settle();
  EXPECT_EQ(members(app), "voters=(1 2 3 4)");
  std::ignore = app.node->campaign();
  EXPECT_EQ(app.node->term(), 2U);
}

// The storage must persist a Ready atomically. Node 3 received the second change with a
// commit index that covers the first. Its disk kept the entry but lost the commit index,
// so node 3 counts three voters while the others count five.
TEST(Membership, LostCommitIndexAllowsTwoLeadersInOneTerm) {
  std::vector<Entry> changes{entryOf(add(4)), entryOf(add(5))};
  changes[0].term = changes[1].term = 1;
  changes[0].index = 1;
  changes[1].index = 2;
  Application behind({.id = 3}, disk({1, 2, 3}, changes, {.term = 1}));
  Application ahead({.id = 4}, disk({1, 2, 3, 4, 5}, logOf({1, 1}), {.term = 1}));
  for (Application* const candidate : {&behind, &ahead}) {
    std::ignore = candidate->node->campaign();
    candidate->settle();
  }
  std::ignore = behind.node->step(voteAnswer(2, 3, 2, true));
  std::ignore = ahead.node->step(voteAnswer(1, 4, 2, true));
  std::ignore = ahead.node->step(voteAnswer(5, 4, 2, true));
  EXPECT_EQ(behind.node->lead(), 3U);
  EXPECT_EQ(ahead.node->lead(), 4U);
  EXPECT_EQ(behind.node->term(), ahead.node->term());
}

TEST(Membership, WithoutValidationEveryChangeIsAccepted) {
  Application app = leaderOf({1, 2, 3}, {}, {.disableConfChangeValidation = true});
  EXPECT_EQ(app.node->proposeConfChange(add(4)), Error());
  EXPECT_EQ(app.node->proposeConfChange(add(5)), Error());
  agree(app, {2});
  EXPECT_EQ(members(app), "voters=(1 2 3 4 5)");
}

TEST(Membership, IgnoredChangeIsLoggedWithItsReason) {
  std::string lines;
  const auto logger = [&](Level, const std::string& line) { lines += line + "\n"; };
  Application app = leaderOf({1, 2, 3}, {}, {.logger = logger});
  std::ignore = app.node->proposeConfChange(add(4));
  lines.clear();
  std::ignore = app.node->proposeConfChange(addLearner(5));
  EXPECT_EQ(lines,
            "1 ignoring conf change transition:ConfChangeTransitionAuto "
            "changes:{type:ConfChangeAddLearnerNode node_id:5} at config voters=(1 2 3): "
            "possible unapplied conf change at index 3 (applied to 2)\n");
}

// ---- what a change does ----

// etcd: TestAddNode, TestAddLearner, TestRemoveNode, TestRemoveLearner.
TEST(Membership, EachChangeTypeYieldsTheExpectedConfig) {
  const std::vector<std::pair<ConfChangeV2, std::string>> kChanges = {
      {add(4), "voters=(1 2 3 4) learners=(9)"},
      {add(9), "voters=(1 2 3 9)"},
      {add(2), "voters=(1 2 3) learners=(9)"},
      {addLearner(4), "voters=(1 2 3) learners=(4 9)"},
      {addLearner(3), "voters=(1 2) learners=(3 9)"},
      {removeNode(3), "voters=(1 2) learners=(9)"},
      {removeNode(9), "voters=(1 2 3)"},
      {removeNode(7), "voters=(1 2 3) learners=(9)"},
      {add(kNone), "voters=(1 2 3) learners=(9)"},
      {change(ConfChangeUpdateNode, 2), "voters=(1 2 3) learners=(9)"},
  };
  for (const auto& [wanted, after] : kChanges) {
    Application app = leaderOf({1, 2, 3}, {9});
    EXPECT_EQ(app.node->proposeConfChange(wanted), Error());
    agree(app, {2});
    EXPECT_EQ(members(app), after) << confchange::describe(wanted);
  }
}

TEST(MembershipDeathTest, RemovingTheLastVoterAborts) {
  Application app = leaderOf({1}, {2});
  EXPECT_DEATH(std::ignore = app.node->applyConfChange(removeNode(1)),
               "removed all voters");
}

// etcd's server cancels an already committed change by setting its node ID to 0.
TEST(Membership, ChangeWithNodeIdZeroHasNoEffect) {
  Application app = leaderOf({1, 2, 3});
  std::ignore = app.node->applyConfChange(removeNode(kNone));
  EXPECT_EQ(members(app), "voters=(1 2 3)");
}

// etcd: TestRawNodeProposeAddDuplicateNode.
TEST(Membership, TheSameNodeMayBeAddedTwice) {
  Application app = leaderOf({1});
  for (const NodeId id : {1U, 1U, 2U}) {
    const raftpb::ConfChange v1{.type = ConfChangeAddNode, .nodeId = id};
    EXPECT_EQ(app.node->proposeConfChange(v1), Error());
    app.settle();
  }
  EXPECT_EQ(members(app), "voters=(1 2)");
  EXPECT_EQ(kinds(app, 3), (std::vector<std::string>{"change", "change", "change"}));
}

// Otherwise the new member would wait for up to one heartbeat interval.
TEST(Membership, NewMemberIsProbedImmediately) {
  Application app = leaderOf({1, 2, 3});
  EXPECT_EQ(app.node->proposeConfChange(addLearner(4)), Error());
  app.settle();
  std::ignore = app.node->step(acknowledges(2, app.storage->lastIndex()));
  std::vector<Message> sent;
  for (const Ready& rd : app.settle()) {
    for (const Message& m : rd.messages) {
      if (m.to == 4) sent.push_back(m);
    }
  }
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_EQ(sent[0].type, MsgApp);
}

// A new member has had no time to respond yet. etcd: TestAddNodeCheckQuorum.
TEST(Membership, NewMemberHasAnElectionTimeoutToRespond) {
  Application app = leaderOf({1}, {}, {.checkQuorum = true});
  const int timeout = static_cast<int>(Config().electionTick);
  for (int i = 0; i < timeout - 1; ++i) app.node->tick();
  EXPECT_EQ(app.node->proposeConfChange(add(2)), Error());
  app.settle();
  ASSERT_EQ(members(app), "voters=(1 2)");
  app.node->tick();
  EXPECT_EQ(app.node->lead(), 1U);
  for (int i = 0; i < timeout; ++i) app.node->tick();
  EXPECT_EQ(app.node->lead(), kNone) << "the new member never responded";
}

// ---- learners ----

// etcd: TestLearnerPromotion.
// INV-MEMBERSHIP-4
TEST(Membership, LearnerDoesNotCountTowardsTheQuorum) {
  Application app = leaderOf({1, 2}, {3});
  std::ignore = app.node->propose("a");
  agree(app, {3});
  EXPECT_EQ(app.applied.size(), 1U) << "only one of the two voters has the entry";
  agree(app, {2});
  EXPECT_EQ(app.applied.back().data, "a");

  std::ignore = app.node->proposeConfChange(add(3));
  agree(app, {3});
  EXPECT_EQ(members(app), "voters=(1 2) learners=(3)")
      << "a learner cannot commit its own promotion";
  agree(app, {2});
  std::ignore = app.node->propose("b");
  agree(app, {3});
  EXPECT_EQ(app.applied.back().data, "b") << "two of the three voters have the entry";
}

TEST(Membership, LearnerCampaignsOnlyAfterApplyingItsPromotion) {
  Application app({.id = 3}, diskOf({1, 2}, {3}));
  std::ignore = app.node->campaign();
  EXPECT_EQ(app.node->term(), 0U);
  std::ignore = app.node->applyConfChange(add(3));
  std::ignore = app.node->campaign();
  EXPECT_EQ(app.node->term(), 1U);
}

// ---- removed members ----

// etcd: TestCommitAfterRemoveNode.
TEST(Membership, RemovingAVoterCanCommitPendingEntries) {
  Application app = leaderOf({1, 2});
  std::ignore = app.node->proposeConfChange(removeNode(2));
  app.settle();
  const Index removal = app.storage->lastIndex();
  std::ignore = app.node->propose("hello");
  app.settle();
  EXPECT_EQ(app.applied.size(), 1U);
  std::ignore = app.node->step(acknowledges(2, removal));
  app.settle();
  EXPECT_EQ(members(app), "voters=(1)");
  EXPECT_EQ(app.applied.back().data, "hello")
      << "removing node 2 shrinks the quorum, so the pending entry must commit";
}

// The removed leader commits its pending entries, but does not count towards the quorum.
// INV-MEMBERSHIP-4
TEST(Membership, RemovedLeaderRemainsButIsNotInTheQuorum) {
  Application app = leaderOf({1, 2, 3});
  std::ignore = app.node->proposeConfChange(removeNode(1));
  app.settle();
  const Index removal = app.storage->lastIndex();
  std::ignore = app.node->propose("before");
  app.settle();
  std::ignore = app.node->step(acknowledges(2, removal));
  app.settle();
  EXPECT_EQ(members(app), "voters=(2 3)");
  EXPECT_EQ(app.node->lead(), 1U);
  EXPECT_EQ(app.node->propose("after"), make_error_code(Errc::ProposalDropped));

  agree(app, {2});
  EXPECT_NE(app.applied.back().data, "before")
      << "the removed leader does not count, and one voter of two is no quorum";
  agree(app, {3});
  EXPECT_EQ(app.applied.back().data, "before");
}

TEST(Membership, LeaderStepsDownOnRemovalIfConfigured) {
  for (const ConfChangeV2& leaves : {removeNode(1), addLearner(1)}) {
    for (const bool stepsDown : {false, true}) {
      Application app = leaderOf({1, 2, 3}, {}, {.stepDownOnRemoval = stepsDown});
      std::ignore = app.node->proposeConfChange(leaves);
      agree(app, {2});
      EXPECT_EQ(app.node->lead(), stepsDown ? kNone : 1U);
      EXPECT_EQ(app.node->term(), 1U);
    }
  }
}

// etcd: TestLeaderTransferRemoveNode, TestLeaderTransferDemoteNode.
TEST(Membership, RemovingOrDemotingTheTransfereeAbortsTheTransfer) {
  for (const ConfChangeV2& leaves : {removeNode(3), addLearner(3)}) {
    Application app = leaderOf({1, 2, 3});
    app.node->transferLeader(3);
    EXPECT_EQ(app.node->propose("a"), make_error_code(Errc::ProposalDropped));
    std::ignore = app.node->applyConfChange(leaves);
    EXPECT_EQ(app.node->propose("a"), Error());
  }
}

}  // namespace
}  // namespace raft::test
