// The story of the chapter "Membership changes and learners". The expectations are the
// claims of its text.
#include "members.hpp"

namespace story {
namespace {

const Line kPending{.name = "pending",
                    .file = "code/raft/raft_membership.cpp",
                    .text = "const Index pending =",
                    .show = "pending = {pending}, applied() = {raftLog_.applied()}"};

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
  Row proposeABatch() {
    start({});
    submit(1, {{.data = "x"},
               change({{ConfChangeAddLearnerNode, 4}}),
               change({{ConfChangeAddLearnerNode, 5}})});
    EXPECT_EQ(values(kPending, "adding node 5"), "pending = 13, applied() = 11");
    Row result = leader(1, kFirst);
    EXPECT_EQ(result.cells.back().text, "empty");
    result.below = {{.from = 14, .to = 14, .text = "blanked"}};
    result.isEvent = true;
    return result.under("Instead: one proposal with a write, +L4 and +L5");
  }

  void addALearner() {
    const Row batch = proposeABatch();
    start({});
    submit(1, {change({{ConfChangeAddLearnerNode, 4}})});
    EXPECT_EQ(pending(1), 12);
    story.draw("accept", {leader(1, kFirst).under("Our run: one change"), batch});

    const auto rows = [this] {
      return std::vector{withLearners(1), withLearners(2), withLearners(3)};
    };
    story.startFrom(rows());
    copy(1, 2, 12);
    EXPECT_EQ(committed(1), 12);
    EXPECT_TRUE(config(1).learners.empty());
    story.draw("commit", rows());
    write(1);
    roundTrip(1, 2);
    copy(1, 3, 12);
    EXPECT_EQ(toString(config(2)), "voters=(1 2 3) learners=(4)");
    EXPECT_EQ(toString(config(3)), "voters=(1 2 3)");
    story.draw("switch", rows());
  }

  void promote() {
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

  // Starts again, and follows the scene one_apart.
  void electDuringAChange() {
    start({4, 5});
    submit(1, {change({{ConfChangeAddNode, 4}})});
    for (const NodeId id : {2, 3, 4, 5}) copy(1, id, 12);
    write(1);
    settle({2, 3});
    submit(1, {change({{ConfChangeAddNode, 5}})});
    step(take(1, 2));
    local(2, MsgHup);
    EXPECT_EQ(node(2).state, "follower") << "entry 12 was committed but not applied";
    for (const NodeId id : {4, 5}) copy(1, id, 13);
    deliver(2, 1);
    network.clear();
    EXPECT_EQ(committed(1), 13);
    for (const NodeId id : {1, 2, 3}) EXPECT_EQ(config(id).voters.ids().size(), 6 - id);
    story.startFrom({});
    story.draw("apart", {node(1), node(2), node(3), node(4), node(5)});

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
  addALearner();
  promote();
  electDuringAChange();
  removeTwoVoters();
}

}  // namespace
}  // namespace story
