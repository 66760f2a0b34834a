// The story of the chapter "Membership changes and learners". The expectations are the
// claims of its text.
#include "members.hpp"

namespace story {
namespace {

struct ChangingTheMembers : testing::Test, Members {
  static constexpr Index kFirst = 11;
  Story story{kFirst, 14};

  Row node(NodeId id) { return member(id, kFirst); }
  Row withLearners(NodeId id) {
    const auto& ids = config(id).learners;
    const raft::quorum::MajorityConfig list(std::vector<NodeId>(ids.begin(), ids.end()));
    return node(id).with({fact("learners", toString(list))});
  }

  // A branch, in which one proposal holds a write and two changes.
  void proposeABatch() {
    start({});
    submit(1, {{.data = "x"},
               change({{ConfChangeAddLearnerNode, 4}}),
               change({{ConfChangeAddLearnerNode, 5}})});
    EXPECT_EQ(pending(1), 13);
    Row result = leader(1, kFirst);
    EXPECT_EQ(result.cells.back().text, "empty");
    result.below = {{.from = 14, .to = 14, .text = "blanked"}};
    Story(kFirst, 14).draw("accept", {result});
  }

  // Three nodes are at three different points of the same change.
  void spreadAChange() {
    start({4});
    submit(1, {change({{ConfChangeAddNode, 4}})});
    for (const NodeId id : {2, 3}) copy(1, id, 12);
    write(1);
    step(take(1, 2));
    EXPECT_EQ(committed(2), 12);
    Story(kFirst, 12)
        .draw("stages", {node(3).under("Stores the change"),
                         node(2).under("Knows that it is committed (underlined)"),
                         node(1).under("Has applied it (grey)")});
  }

  void promote() {
    start({});
    submit(1, {change({{ConfChangeAddLearnerNode, 4}})});
    copy(1, 2, 12);
    write(1);
    EXPECT_TRUE(nodes.at(1).storage->createSnapshot(12, confStateFrom(config(1)), {}));
    join(4);
    settle();
    submit(1, {{.data = "x"}});
    copy(1, 4, 13);
    EXPECT_EQ(committed(1), 12);
    settle();

    story.startFrom({node(1), node(2), node(3), node(4)});
    submit(1, {change({{ConfChangeAddNode, 4}})});
    settle({4});
    Row learner = withLearners(4);
    learner.below = {{.from = kFirst, .to = learner.from - 1, .text = "in its snapshot"}};
    story.draw("promote", {node(1), node(2), node(3), learner});
    local(2, MsgHup);
    roundTrip(2, 3);
    EXPECT_EQ(node(2).state, "candidate");
    roundTrip(2, 4);
    EXPECT_EQ(node(2).state, "leader");
    EXPECT_TRUE(config(4).learners.contains(4));
  }

  // Returns which of the voters that node `id` counts store entry 13.
  Row holders(NodeId id) {
    Row row{.label = voters(id)};
    for (const NodeId voter : config(id).voters.ids()) {
      row.cells.push_back(lastIndex(voter) >= 13
                              ? Cell{.text = "has 13"}
                              : Cell{.text = "lacks 13", .look = "absent"});
    }
    return row.with({fact("quorum", row.cells.size() / 2 + 1)});
  }

  // Starts again, and follows the scene one_apart.
  void electDuringAChange() {
    start({4, 5});
    submit(1, {change({{ConfChangeAddNode, 4}})});
    for (const NodeId id : {2, 3, 4, 5}) copy(1, id, 12);
    write(1);
    settle({2, 3});
    submit(1, {change({{ConfChangeAddNode, 5}})});
    const Row before = node(2).under("Before");
    const Message append = take(1, 2);
    step(append);
    EXPECT_EQ(append.commit, 12);
    const Row message{.label = "1→2 MsgApp",
                      .from = append.entries.at(0).index,
                      .cells = {{.text = contentOf(append.entries.at(0))}},
                      .note = {fact("commit", append.commit)},
                      .isEvent = true};
    Story(kFirst, 14).draw("news", {before, message, node(2).under("After")});
    local(2, MsgHup);
    EXPECT_EQ(node(2).state, "follower") << "entry 12 was committed but not applied";
    for (const NodeId id : {4, 5}) copy(1, id, 13);
    deliver(2, 1);
    network.clear();
    EXPECT_EQ(committed(1), 13);
    for (const NodeId id : {1, 2, 3}) EXPECT_EQ(config(id).voters.ids().size(), 6 - id);
    story.startFrom({});
    story.draw("apart", {node(1), node(2), node(3), node(4), node(5)});
    Story(1, 4, "node")
        .draw("overlap", {holders(2).under("The voters when entry 13 was committed"),
                          holders(3).under("The voters that node 3 counts")});

    local(3, MsgHup);
    EXPECT_TRUE(roundTrip(3, 2).reject);
    local(2, MsgHup);
    for (const NodeId id : {3, 4}) roundTrip(2, id);
    EXPECT_EQ(pending(2), 13);
    story.draw("inherit", {leader(2, kFirst)});
    settle({1});
  }

  void removeTwoVoters() {
    submit(2, {change({{ConfChangeRemoveNode, 1}})});
    settle({1});
    submit(2, {change({{ConfChangeRemoveNode, 5}})});
    submit(2, {{.data = "x"}});
    copy(2, 3, 17);
    copy(2, 4, 16);
    EXPECT_EQ(committed(2), 16);
    const auto tail = [this](NodeId id) {
      return id == 2 ? member(id, 14).with({fact("commit", committed(id))})
                     : member(id, 14);
    };
    std::vector rows = {tail(2).under("Two of four voters store entry 17"), tail(3),
                        tail(4), tail(5)};
    nodes.at(2).process();
    EXPECT_EQ(committed(2), 17);
    rows.push_back(tail(2).under("Node 2 applies entry 16: two of three voters"));
    Story(14, 17).draw("remove", rows);
  }
};

TEST_F(ChangingTheMembers, Story) {
  spreadAChange();
  proposeABatch();
  promote();
  electDuringAChange();
  removeTwoVoters();
}

struct Example : ChangingTheMembers {
  void sayEntry(NodeId id, Index index) {
    say("node ", id, ", voters ", voters(id), ": ",
        committed(id) >= index ? "commits " : "cannot commit ", index, " (",
        content(id, index), ")");
  }

  void reconfigure(NodeId id, raftpb::ConfChangeSingle operation,
                   const std::set<NodeId>& reachable) {
    submit(id, {change({operation})});
    settleAmong(reachable);
    say("entry ", lastIndex(id),
        committed(id) == lastIndex(id) ? " applied: " : " NOT committed: ",
        toString(config(id)));
  }

  void pay(const std::set<NodeId>& reachable) {
    submit(1, {{.data = "paid"}});
    settleAmong(reachable);
    sayEntry(1, lastIndex(1));
  }

  void startAndCatchUp(NodeId id) {
    EXPECT_TRUE(
        nodes.at(1).storage->createSnapshot(committed(1), confStateFrom(config(1)), {}));
    join(id);
    local(1, MsgBeat);
    settle();
  }

  void mistype(raftpb::ConfChangeType type) {
    start({});
    reconfigure(1, {type, 4}, {1, 2, 3});
    say("node 3 crashes; propose to remove node 4");
    reconfigure(1, {ConfChangeRemoveNode, 4}, {1, 2});
  }

  // Returns both sides of the partition, and marks conflicting commits.
  std::vector<Row> sides(NodeId rival) {
    const bool conflict = committed(1) >= 14 && committed(rival) >= 14;
    EXPECT_FALSE(conflict) << "two nodes must not commit different entries at index 14";
    std::vector rows = {node(1).under("One side of the partition"), node(4), node(5),
                        node(2).under("The other side"), node(3)};
    if (conflict) {
      say("conflict at index 14: ", content(1, 14), " and ", content(rival, 14));
      rows.at(rival + 1).cells.back().look = "bad";
    }
    return rows;
  }
};

TEST_F(Example, MistypedVoter) {  // shows harm
  mistype(ConfChangeAddNode);
  EXPECT_EQ(committed(1), 12) << "two of four voters must not commit an entry";
  EXPECT_EQ(voters(1), "(1 2 3 4)") << "node 4 must remain a voter";
}

TEST_F(Example, MistypedLearner) {
  mistype(ConfChangeAddLearnerNode);
  EXPECT_EQ(committed(1), 13) << "a learner must not raise the quorum";
  EXPECT_EQ(toString(config(1)), "voters=(1 2 3)") << "node 4 must be removed";
}

TEST_F(Example, TwoPromotions) {
  start({4, 5});
  for (const NodeId id : {4, 5}) submit(1, {change({{ConfChangeAddNode, id}})});
  say("node 1 appends 12 (", content(1, 12), ") and 13 (", content(1, 13), ")");
  for (const NodeId id : {2, 3, 4, 5}) copy(1, id, 13);
  write(1);
  say("the network splits: 1 4 5 | 2 3");
  pay({1, 4, 5});
  local(3, MsgHup);
  roundTrip(3, 2);
  ASSERT_TRUE(leads(3)) << "two of three voters must be able to elect a leader";
  say("node 3, voters ", voters(3), ": wins term ", (*this)[3].term());
  copy(3, 2, 14);
  sayEntry(3, 14);
  story.draw("split", sides(3));
  EXPECT_EQ(voters(1), "(1 2 3 4)") << "only the first promotion may take effect";
}

TEST_F(Example, SlowCandidate) {
  start({4, 5}, 1);
  submit(1, {change({{ConfChangeAddNode, 4}})});
  for (const NodeId id : {2, 3}) copy(1, id, 12);
  write(1);
  settleAmong({1, 4, 5});
  submit(1, {change({{ConfChangeAddNode, 5}})});
  for (const NodeId id : {2, 4}) copy(1, id, 13);
  write(1);
  say("the network splits: 1 4 5 | 2 3");
  pay({1, 4, 5});

  Member& slow = nodes.at(2);
  slow.config.maxCommittedSizePerReady = 1;
  slow.isSlow = true;
  slow.restart();
  say("node 2 restarts: committed ", committed(2), ", applied ",
      slow.raft.raftLog().applied());
  Story(kFirst, 14).draw("slow", sides(2));
  campaign(2, {2, 3});
  if (leads(2)) {
    sayEntry(2, 14);
  } else {
    slow.isSlow = false;
    write(2);
    say("node 2 applies up to ", slow.raft.raftLog().applied());
    campaign(2, {2, 3});
  }
  EXPECT_FALSE(leads(2)) << "node 2 lacks a committed write, so it must not win";
  EXPECT_EQ(committed(1), 14) << "three of five voters must commit the write";
  EXPECT_EQ((*this)[2].term(), 2) << "node 2 must campaign once it has applied entry 12";
}

TEST_F(Example, Whole) {
  start({});  // the voters 1 to 3, and no learners
  reconfigure(1, {ConfChangeAddLearnerNode, 4}, {1, 2, 3});
  startAndCatchUp(4);
  reconfigure(1, {ConfChangeAddLearnerNode, 5}, {1, 2, 3, 4});
  startAndCatchUp(5);
  reconfigure(1, {ConfChangeAddNode, 4}, {1, 2, 4, 5});  // node 3 misses both
  reconfigure(1, {ConfChangeAddNode, 5}, {1, 2, 4, 5});
  pay({1, 4, 5});  // the network splits
  campaign(3, {2, 3});
  campaign(4, {2, 3, 4, 5});  // it recovers, but node 1 fails
  reconfigure(4, {ConfChangeRemoveNode, 1}, {2, 3, 4, 5});
  for (const NodeId id : {2, 3, 4, 5}) {
    sayEntry(id, 16);
    EXPECT_EQ(content(id, 16), "paid") << "a committed write must survive";
    EXPECT_EQ(voters(id), "(2 3 4 5)") << "every node must apply every change";
  }
}

struct Repair : Example {
  void SetUp() override { start({4, 5}); }
  bool accepts(const std::vector<raftpb::ConfChangeSingle>& operations = {
                   {ConfChangeAddNode, 5}}) {
    return (*this)[1].objectionTo({.changes = operations}).empty();
  }
  bool campaigns(NodeId id) {
    step({.type = MsgHup, .to = id, .from = id});
    return (*this)[id].term() > 1;
  }
};

TEST_F(Repair, AcceptsAChangeOnceThePreviousOneIsApplied) {
  ASSERT_TRUE(accepts()) << "No change is pending, so the leader must accept one.";
  submit(1, {change({{ConfChangeAddNode, 4}})});
  EXPECT_FALSE(accepts()) << "The change in entry 12 is pending, so the next must wait.";
  copy(1, 2, 12);
  EXPECT_FALSE(accepts())
      << "Entry 12 is committed but not applied, so the next change must still wait.";
  write(1);
  EXPECT_TRUE(accepts()) << "Entry 12 is applied, so the next change must be accepted.";
  submit(1, {{.data = "x"}});
  for (const NodeId id : {2, 3}) copy(1, id, 13);
  EXPECT_TRUE(accepts()) << "An unapplied ordinary write must not delay a change.";
}

TEST_F(Repair, AllowsOneOperationInAChange) {
  EXPECT_FALSE(accepts({{ConfChangeAddNode, 4}, {ConfChangeAddNode, 5}}))
      << "A change with two operations must still get an objection.";
}

TEST_F(Repair, WaitsOnlyForACommittedChange) {
  submit(1, {{.data = "x"}});
  for (const NodeId id : {2, 3}) copy(1, id, 12);
  write(1);
  step(take(1, 2));  // node 2 learns of the commit, but applies nothing
  EXPECT_TRUE(campaigns(2)) << "An unapplied ordinary write must not delay a campaign.";
  submit(1, {change({{ConfChangeAddNode, 4}})});
  copy(1, 3, 13);
  EXPECT_TRUE(campaigns(3))
      << "A change that is not known to be committed must not delay a campaign.";
}

TEST_F(Repair, NeitherALeaderNorALearnerCampaigns) {
  EXPECT_FALSE(campaigns(4)) << "A learner must not campaign.";
  EXPECT_FALSE(campaigns(1)) << "A leader must not campaign.";
}

}  // namespace
}  // namespace story
