// The story of the chapter "Joint consensus". The expectations are the claims of its
// text.
#include "members.hpp"

namespace story {
namespace {

const Line kLeave{.name = "leave",
                  .file = "code/raft/raft_joint.cpp",
                  .text = "const Leader* const leader",
                  .show =
                      "applied() = {raftLog_.applied()}, pendingConfIndex = {leader ? "
                      "leader->pendingConfIndex : 0}"};

// Returns a row with one cell for each node, which is dashed if the set lacks the node.
Row setRow(const std::string& label, const auto& set) {
  Row row{.label = label};
  for (const NodeId id : {1, 2, 3, 4}) {
    row.cells.push_back(set.contains(id) ? Cell{.text = text(id)}
                                         : Cell{.look = "absent"});
  }
  return row;
}

struct ChangingManyAtOnce : testing::Test, Members {
  static constexpr Index kFirst = 12;
  Story logs{kFirst, 16}, sets{1, 4, "node"};

  Row node(NodeId id) { return member(id, kFirst); }

  // Returns node 1's configuration.
  std::vector<Row> tracker() {
    const auto& now = config(1);
    return {
        setRow("incoming", now.voters.incoming),
        setRow("outgoing", now.voters.outgoing).with({fact("autoLeave", now.autoLeave)}),
        setRow("learners", now.learners),
        setRow("has a Progress", (*this)[1].tracker().progress)};
  }

  void proposeTheChange(raftpb::ConfChangeType forNode3 = ConfChangeRemoveNode) {
    start({4});
    submit(1, {change({{ConfChangeAddNode, 4}, {forNode3, 3}})});
    for (int i = 0; i < 2; ++i) submit(1, {{.data = "x"}});
  }

  void enter() {
    proposeTheChange();
    EXPECT_EQ(pending(1), 12);
    sets.startFrom(tracker());
    copy(1, 3, 12);
    EXPECT_EQ(committed(1), 12);
    write(1);
    EXPECT_EQ(toString(config(1)), "voters=(1 2 4)&&(1 2 3) autoleave");
    sets.draw("enter", tracker());
  }

  // Returns node 1's match indexes for one set of voters, and what its majority stores.
  Row majority(const std::string& label, const raft::quorum::MajorityConfig& voters) {
    const auto match = [this](NodeId id) {
      return (*this)[1].tracker().progress.at(id).match();
    };
    Row row = setRow(label, voters);
    for (const NodeId id : voters) row.cells.at(id - 1).text = text(match(id));
    return row.with({fact("a majority has", voters.committedIndex(match))});
  }

  void leave() {
    EXPECT_EQ(values(kLeave, "first call"), "applied() = 12, pendingConfIndex = 12");
    copy(1, 2, 14);
    write(1);
    EXPECT_EQ(values(kLeave, "second call"), "applied() = 14, pendingConfIndex = 15");
    EXPECT_EQ((*this)[1].raftLog().lastIndex(), 15);

    std::vector<Row> rows;
    for (const NodeId id : {4, 2}) {
      copy(1, id, 15);
      EXPECT_EQ(committed(1), id == 4 ? 14 : 15);
      rows.push_back(
          majority("incoming", config(1).voters.incoming)
              .under(text("Node ", id, " acknowledges 15: the commit index is ",
                          committed(1))));
      rows.push_back(majority("outgoing", config(1).voters.outgoing));
    }
    Story(1, 4, "node").draw("majorities", rows);
    write(1);
    EXPECT_EQ(toString(config(1)), "voters=(1 2 4)");
    EXPECT_FALSE(nodes.at(1).raw.hasProgress(3));
    sets.draw("leave", tracker());

    settleAmong({1, 4});
    EXPECT_EQ(voters(2), "(1 2 4)&&(1 2 3)");
    EXPECT_EQ(voters(3), "(1 2 3)");
    logs.startFrom({});
    logs.draw("behind",
              {node(1).under("New configuration"), node(4),
               node(2).under("Joint configuration"), node(3).under("Old configuration")});
    local(3, MsgHup);
    for (const NodeId id : {1, 2}) EXPECT_TRUE(roundTrip(3, id).reject);
  }

  // A branch: node 1 announces that 14 is committed, and crashes before it applies 12.
  void crashTheLeader() {
    proposeTheChange();
    for (const NodeId id : {2, 3, 4}) copy(1, id, 14);
    const Ready last = nodes.at(1).raw.ready();
    nodes.at(1).save(last);
    for (const Message& m : last.messages) deliver(m);
    local(2, MsgHup);
    for (const NodeId id : {3, 4}) roundTrip(2, id);
    EXPECT_EQ(pending(2), 14);
    const Row elected = leader(2, kFirst).under("Node 2 is elected");
    for (const NodeId id : {3, 4}) copy(2, id, 15);
    write(2);
    logs.startFrom({});
    logs.draw("successor",
              {elected, leader(2, kFirst).under("Entry 15 is applied: propose")});
    settle({1});
    EXPECT_EQ(toString(config(2)), "voters=(1 2 4)");
  }

  // A branch: the change demotes node 3.
  void demote() {
    proposeTheChange(ConfChangeAddLearnerNode);
    roundTrip(1, 3);
    EXPECT_TRUE(config(1).learnersNext.contains(3));
    settle();
    EXPECT_EQ(toString(config(1)), "voters=(1 2 4) learners=(3)");
  }
};

TEST_F(ChangingManyAtOnce, Story) {
  enter();
  leave();
  crashTheLeader();
  demote();
}

struct Example : ChangingManyAtOnce {
  using enum raftpb::ConfChangeTransition;

  // Makes node 1 print each change that it applies. If a change would abort the process,
  // the nodes skip it, and the run fails.
  void watchChanges() {
    for (auto& [id, member] : nodes) {
      member.apply = [this, id = id](const Ready& rd) {
        for (const auto& entry : rd.committedEntries) applyOrReport(id, entry);
      };
    }
  }

  void applyOrReport(NodeId id, const raftpb::Entry& entry) {
    const auto decoded = raft::confchange::changeIn(entry);
    if (!decoded) return;
    const raft::confchange::Changer changer{(*this)[id].tracker(), lastIndex(id),
                                            raft::tracker::Inflights(1, 0)};
    const auto result = (*this)[id].changed(changer, *decoded);
    if (result) nodes.at(id).raw.applyConfChange(*decoded);
    if (id != 1) return;
    say("apply ", entry.index, ": ",
        result ? toString(config(1)) : "would abort: " + result.error().message());
    EXPECT_TRUE(result) << "every committed change must be valid";
  }

  void proposeExplicitly() {
    submit(1, {raft::confchange::entryOf(raftpb::ConfChangeV2{
                  .transition = ConfChangeTransitionJointExplicit,
                  .changes = {{ConfChangeAddNode, 4}, {ConfChangeRemoveNode, 3}}})});
  }

  void sayLog() {
    std::string line = "log:";
    for (Index i = kFirst; i <= lastIndex(1); ++i)
      line += text(i == kFirst ? " " : ", ", i, " ", content(1, i));
    say(line);
  }
};

TEST_F(Example, Partition) {
  proposeTheChange();
  for (const NodeId id : {2, 3}) copy(1, id, 12);
  write(1);
  say("node 1 commits entry ", committed(1), "; the network splits: 1 4 | 2 3");
  settleAmong({1, 4});
  campaign(4, {1, 4});
  local(3, MsgHup);
  roundTrip(3, 2);
  ASSERT_TRUE(leads(3)) << "two of the three old voters must be able to elect a leader";
  say("node 3, voters ", voters(3), ": wins term ", (*this)[3].term());
  const auto ballot = [this](NodeId id, const std::string& label, const auto& set) {
    Row row = setRow(label, set);
    for (const NodeId voter : set)
      row.cells.at(voter - 1).text = (*this)[voter].vote() == id ? "yes" : "–";
    const auto yes = std::ranges::count(row.cells, "yes", &Cell::text);
    row.isEvent = true;
    return row.with({fact("votes", text(yes, "/", set.size()))});
  };
  const auto& own = config(4).voters;
  std::vector rows = {
      ballot(3, "old voters", config(3).voters.incoming).under("Votes for node 3"),
      ballot(4, "new voters", own.incoming).under("Votes for node 4")};
  if (own.isJoint()) rows.push_back(ballot(4, "old voters", own.outgoing));
  if (leads(4)) rows.back().below = {{.at = 4, .text = "a second leader", .look = "bad"}};
  sets.draw("split", rows);
  ASSERT_FALSE(leads(4)) << "a term must not have two leaders";
  settle();
  EXPECT_EQ(voters(3), "(1 2 4)") << "the new leader must finish the change";
}

TEST_F(Example, BusyLeader) {
  proposeTheChange();
  watchChanges();
  copy(1, 3, 12);
  write(1);
  sayLog();
  const Row first = leader(1, kFirst).under("Entry 12 is applied");
  copy(1, 2, 14);
  write(1);
  say("apply the writes, up to ", (*this)[1].raftLog().applied());
  sayLog();
  Row second = leader(1, kFirst).under("The writes are applied");
  if (lastIndex(1) > 15) second.cells.back().look = "bad";
  logs.draw("once", {first, second});
  EXPECT_EQ(lastIndex(1), 15) << "the leader must append one leave-joint entry";
  settle();
  EXPECT_EQ(voters(1), "(1 2 4)") << "that entry must end the joint configuration";
}

TEST_F(Example, SecondChange) {
  start({4});
  watchChanges();
  proposeExplicitly();
  settle();
  say("propose v3 r4; pendingConfIndex ", pending(1), ", applied ",
      (*this)[1].raftLog().applied());
  submit(1, {change({{ConfChangeAddNode, 3}, {ConfChangeRemoveNode, 4}})});
  sayLog();
  settle();
  EXPECT_EQ(content(1, 13), "empty") << "a second change must wait for the first to end";
  EXPECT_EQ(voters(1), "(1 2 4)&&(1 2 3)") << "the first change must stay in effect";
}

TEST_F(Example, Whole) {
  start({4});  // the voters 1 to 3, and the learner 4
  watchChanges();
  submit(1, {change({{ConfChangeAddNode, 4}, {ConfChangeRemoveNode, 3}})});
  submit(1, {{.data = "x"}});
  submit(1, {{.data = "y"}});
  settleAmong({1, 2});  // the third room, with nodes 3 and 4, has no power
  sayLog();
  for (const NodeId id : {1, 2}) {
    say("node ", id, ", voters ", voters(id), ": committed up to ", committed(id));
    EXPECT_EQ(committed(id), 15) << "two rooms must be enough to finish the change";
    EXPECT_EQ(voters(id), "(1 2 4)") << "both nodes must use the new voters";
  }
}

struct Repair : Example {
  using Operations = std::vector<raftpb::ConfChangeSingle>;
  const Operations none, one = {{ConfChangeAddNode, 4}},
                         two = {one[0], {ConfChangeRemoveNode, 3}};

  void SetUp() override { start({4}); }
  // Returns the configuration that a change would give node 1.
  std::string after(raftpb::ConfChangeTransition transition,
                    const Operations& operations) {
    const auto result =
        (*this)[1].changed({(*this)[1].tracker(), 11, raft::tracker::Inflights(1, 0)},
                           {.transition = transition, .changes = operations});
    return result ? toString(result->config) : result.error().message();
  }
  bool accepts(const Operations& operations) {
    return (*this)[1].objectionTo({.changes = operations}).empty();
  }
};

TEST_F(Repair, FollowsTheTableOfTransitions) {
  EXPECT_EQ(after(ConfChangeTransitionAuto, one), "voters=(1 2 3 4)")
      << "With the auto transition, one operation must be a single-server change.";
  EXPECT_EQ(after(ConfChangeTransitionAuto, two), "voters=(1 2 4)&&(1 2 3) autoleave")
      << "Several operations must enter a joint configuration that the leader ends.";
  const std::pair<Operations, std::string> cases[] = {
      {none, "voters=(1 2 3)&&(1 2 3) learners=(4)"},
      {one, "voters=(1 2 3 4)&&(1 2 3)"},
      {two, "voters=(1 2 4)&&(1 2 3)"}};
  for (const auto& [operations, joint] : cases) {
    EXPECT_EQ(after(ConfChangeTransitionJointImplicit, operations), joint + " autoleave")
        << "The implicit transition must enter a joint configuration, with autoLeave.";
    EXPECT_EQ(after(ConfChangeTransitionJointExplicit, operations), joint)
        << "The explicit transition must enter a joint configuration, without "
           "autoLeave.";
  }
  proposeExplicitly();
  settle();
  EXPECT_EQ(after(ConfChangeTransitionAuto, none), "voters=(1 2 4)")
      << "With the auto transition, an empty change must leave the joint configuration.";
}

TEST_F(Repair, ProposesToLeaveAsSoonAsTheChangeIsApplied) {
  for (const Index last : {12, 14}) {  // entry 12 is applied alone, or with the writes
    proposeTheChange();
    copy(1, 2, last);
    write(1);
    ASSERT_EQ(lastIndex(1), 15) << "Having applied up to " << last
                                << ", the leader must append one leave-joint entry.";
    EXPECT_EQ(content(1, 15), "leave")
        << "The entry must be a change without operations.";
    EXPECT_EQ(pending(1), 15) << "pendingConfIndex must cover the leave-joint entry.";
    EXPECT_TRUE(std::ranges::any_of(network, [](const Message& m) {
      return !m.entries.empty() && m.entries.back().index == 15;
    })) << "The leader must send the entry to its followers.";
  }
}

TEST_F(Repair, LeavesAnExplicitTransitionToTheApplication) {
  proposeExplicitly();
  settle();
  EXPECT_EQ(lastIndex(1), 12) << "Without autoLeave, the leader must propose nothing.";
}

TEST_F(Repair, AcceptsOnlyLeavingWhileJoint) {
  ASSERT_TRUE(accepts(one) && accepts(two))
      << "Outside a joint configuration, the leader must accept a change.";
  EXPECT_FALSE(accepts(none))
      << "Outside a joint configuration, the leader must object to a leave-joint entry.";
  proposeExplicitly();
  copy(1, 2, 12);
  EXPECT_FALSE(accepts(one)) << "A change must wait until the previous one is applied.";
  write(1);
  EXPECT_FALSE(accepts(one) || accepts(two))
      << "In a joint configuration, even a change with one operation must wait.";
  for (const auto transition :
       {ConfChangeTransitionJointImplicit, ConfChangeTransitionJointExplicit}) {
    EXPECT_NE((*this)[1].objectionTo({.transition = transition}), "")
        << "An empty change that would enter a joint configuration again must wait too.";
  }
  ASSERT_TRUE(accepts(none))
      << "The leave-joint entry must be accepted, or the change could never end.";
  submit(1, {change({})});
  EXPECT_FALSE(accepts(none)) << "A second leave-joint entry must not follow the first.";
  settle();
  EXPECT_TRUE(accepts(two)) << "Once the change has ended, the next must be accepted.";
}

}  // namespace
}  // namespace story
