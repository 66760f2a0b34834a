// The story of the chapter "Leadership transfer". The expectations are the claims of its
// text.
#include "leased_cluster.hpp"

namespace story {
namespace {

const Line kBehind{.name = "behind",
                   .file = "code/raft/raft_transfer.cpp",
                   .text = "if (pr.match() != raftLog_.lastIndex()) {",
                   .show = "match = {pr.match()}, lastIndex = {raftLog_.lastIndex()}",
                   .before = true};

const Message kRequest{.type = MsgTransferLeader, .to = 1, .from = 3};

struct Transfer : testing::Test, LeasedCluster {
  Story story{kFirstShown, 14};

  Index match() { return (*this)[1].tracker().progress.at(3).match(); }
  Fact transferee() { return nodeFact("leadTransferee", (*this)[1].leadTransferee()); }
  Row timed() {
    return tail(1).with({transferee(), fact("elapsed", elapsedOf((*this)[1]))});
  }
  Row voter(NodeId id) { return tail(id).with({nodeFact("vote", (*this)[id].vote())}); }

  Row leader() {
    Row result = timed();
    result.above = {pointer("node 3's match", match())};
    return result;
  }

  bool acceptsAProposal() {
    const auto error = (*this)[1].step(
        {.type = MsgProp, .to = 1, .from = 1, .entries = {{.data = "x"}}});
    write(1);
    return !error;
  }

  // Node 3 misses entries 12 and 13, and node 2's acknowledgements of them are lost.
  void fallBehind() {
    elect();
    pass(9);
    for (int i = 0; i < 2; ++i) {
      EXPECT_TRUE(acceptsAProposal());
      deliver(1, 2);
    }
    network.clear();
    EXPECT_EQ((*this)[1].raftLog().committed(), 11);
    EXPECT_EQ(elapsedOf((*this)[1]), 9);
  }

  void catchUp() {
    story.startFrom({leader()});
    deliver(kRequest);
    EXPECT_EQ(values(kBehind, "for node 3"), "match = 11, lastIndex = 13");
    Row behind = tail(3);
    behind.below = {
        {.from = match() + 1, .to = (*this)[1].raftLog().lastIndex(), .text = "missing"}};
    story.draw("start", {leader(), tail(2), behind});
    EXPECT_FALSE(acceptsAProposal());

    EXPECT_TRUE(deliver(1, 3).entries.empty());
    EXPECT_TRUE(deliver(3, 1).reject);
    const Message append = deliver(1, 3), response = deliver(3, 1);
    EXPECT_EQ(match(), 13);
    story.draw("caught-up",
               {leader(), messageRow(append), tail(3),
                messageRow(response).with({fact("acknowledges", response.index)}),
                messageRow(network.back())},
               {.legend = {{.text = "the entry that a MsgApp names, but does not carry",
                            .look = "absent"}}});
  }

  // Delivers the new commit index, and takes the MsgTimeoutNow that follows it.
  Message takeTimeoutNow() {
    roundTrip(1, 2);
    EXPECT_EQ(roundTrip(1, 3).index, 13);
    const Message order = take(1, 3);
    EXPECT_EQ(order.type, MsgTimeoutNow);
    EXPECT_TRUE(network.empty()) << "a duplicate acknowledgement must repeat nothing";
    return order;
  }

  void holdTheElection() {
    const Message order = takeTimeoutNow();
    story.startFrom({voter(1).with({transferee()}), voter(2), voter(3)});
    deliver(order);
    EXPECT_EQ(standing(1), "leader in term 1");
    EXPECT_EQ(standing(3), "candidate in term 2");
    const Message request = take(3, 2);
    story.draw("campaign",
               {messageRow(order), voter(3),
                messageRow(request).with(
                    {fact("term", request.term), fact("context", request.context)})});

    EXPECT_EQ(elapsedOf((*this)[2]), 0) << "node 2's lease must have 10 ticks left";
    deliver(request);
    deliver(3, 1);
    deliver(2, 3);
    EXPECT_EQ(standing(3), "leader in term 2");
    story.draw("votes", {voter(1).with({transferee()}), voter(2), voter(3)});
  }

  // Branches from the state before step 5.
  void loseTimeoutNow() {
    fallBehind();
    deliver(kRequest);
    for (int i = 0; i < 2; ++i) roundTrip(1, 3);
    takeTimeoutNow();
    story.startFrom({timed()});
    pass(9);
    EXPECT_FALSE(acceptsAProposal());
    const Row waiting = timed().under("After 9 ticks: a proposal is rejected");
    pass(1);
    EXPECT_TRUE(acceptsAProposal());
    EXPECT_EQ(standing(1), "leader in term 1");
    story.draw("timeout",
               {waiting, timed().under("After 10 ticks: a proposal is appended")});
    settle();
  }

  void askAFollower() {
    deliver({.type = MsgTransferLeader, .to = 2, .from = 3});
    EXPECT_EQ(deliver(3, 1).term, 1) << "node 2 must forward with from = 3 and its term";
    settle();
    EXPECT_EQ(standing(3), "leader in term 2");
  }
};

TEST_F(Transfer, Story) {
  fallBehind();
  catchUp();
  holdTheElection();
  loseTimeoutNow();
  askAFollower();
}

}  // namespace
}  // namespace story
