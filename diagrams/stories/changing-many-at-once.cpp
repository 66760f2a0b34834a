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
    logs.draw("accept", {leader(1, kFirst)});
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
    const Row proposed = leader(1, kFirst).under("Entry 12 is applied: propose");
    EXPECT_EQ(values(kLeave, "first call"), "applied() = 12, pendingConfIndex = 12");
    copy(1, 2, 14);
    write(1);
    EXPECT_EQ(values(kLeave, "second call"), "applied() = 14, pendingConfIndex = 15");
    EXPECT_EQ((*this)[1].raftLog().lastIndex(), 15);
    logs.draw(
        "once",
        {proposed, leader(1, kFirst).under("The writes are applied: propose nothing")});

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

  // A branch: only node 4 learns that entry 12 is committed.
  void splitTheNetwork() {
    proposeTheChange();
    for (const NodeId id : {2, 3}) copy(1, id, 12);
    write(1);
    settle({2, 3});
    for (const NodeId id : {3, 4}) local(id, MsgHup);
    EXPECT_FALSE(roundTrip(4, 1).reject);
    roundTrip(3, 2);
    EXPECT_EQ(node(3).state, "leader");
    EXPECT_EQ(node(4).state, "candidate");
    for (const NodeId id : {3, 4}) EXPECT_EQ((*this)[id].term(), 2);
    const auto voter = [this](NodeId id) {
      return node(id).with(
          {fact("", node(id).state), fact("voted for", (*this)[id].vote())});
    };
    logs.startFrom({});
    logs.draw("split", {voter(1).under("The side with the joint configuration"), voter(4),
                        voter(2).under("The side with the old configuration"), voter(3)});
    settle();
    EXPECT_EQ(toString(config(3)), "voters=(1 2 4)");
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
  splitTheNetwork();
  demote();
}

}  // namespace
}  // namespace story
