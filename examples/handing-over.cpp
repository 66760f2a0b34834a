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

  Row leader() {
    Row result = tail(1);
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
    deliver(kRequest);
    EXPECT_EQ(values(kBehind, "for node 3"), "match = 11, lastIndex = 13");
    Row behind = tail(3);
    behind.below = {
        {.from = match() + 1, .to = (*this)[1].raftLog().lastIndex(), .text = "missing"}};
    story.draw("start", {leader(), tail(2), behind});
    EXPECT_FALSE(acceptsAProposal());

    EXPECT_TRUE(deliver(1, 3).entries.empty());
    EXPECT_TRUE(deliver(3, 1).reject);
    roundTrip(1, 3);
    EXPECT_EQ(match(), 13);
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
    deliver(order);
    EXPECT_EQ(standing(1), "leader in term 1");
    EXPECT_EQ(standing(3), "candidate in term 2");
    const Message request = take(3, 2);
    EXPECT_EQ(elapsedOf((*this)[2]), 0) << "node 2's lease must have 10 ticks left";
    deliver(request);
    deliver(3, 1);
    deliver(2, 3);
    EXPECT_EQ(standing(3), "leader in term 2");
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

struct Example : Transfer {
  std::set<NodeId> stopped;

  void SetUp() override { fallBehind(); }
  Index last(NodeId id) { return (*this)[id].raftLog().lastIndex(); }
  bool leads(NodeId id) { return roleOf((*this)[id]) == "leader"; }

  // Delivers a message, and prints what it means for the transfer.
  void narrate(const Message& m) {
    const bool hadLed = leads(m.to);
    const Index oldLast = last(m.to);
    const std::size_t oldSize = network.size();
    deliver(m);
    if (hadLed && !leads(m.to)) {
      say("node ", m.to, " sees term ", m.term, " in a ", name(m.type),
          ", and steps down");
    }
    if (m.type == MsgTimeoutNow) {
      say("node 3 (last index ", last(3), ") becomes ", standing(3));
    } else if (m.type == MsgVote || m.type == MsgPreVote) {
      const bool hasResponded = network.size() > oldSize;
      say("  node ", m.to, " (last index ", last(m.to), ") ",
          !hasResponded           ? "ignores"
          : network.back().reject ? "rejects"
                                  : "grants",
          " the ", name(m.type));
    } else if (m.type == MsgApp && m.term == 1 && last(m.to) > oldLast) {
      say("node ", m.to, " receives entries up to ", last(m.to));
    }
  }

  void deliverNext() {
    const Message m = take(network.front().from, network.front().to);
    if (!stopped.contains(m.to)) narrate(m);
  }

  void deliverAll() {
    for (base::LoopLimit limit(raft::test::kMessagesEnd); !network.empty(); ++limit) {
      deliverNext();
    }
  }

  void deliverUntilMsgTimeoutNowIsSent() {
    for (base::LoopLimit limit(raft::test::kMessagesEnd); !network.empty(); ++limit) {
      if (std::ranges::count(network, MsgTimeoutNow, &Message::type) > 0) {
        say("node 1 sends MsgTimeoutNow");
        return;
      }
      deliverNext();
    }
  }

  void requestTransfer() {
    say("node 1 is asked to hand over to node 3");
    deliver(kRequest);
  }

  void put(NodeId id) {
    const auto error = (*this)[id].step(
        {.type = MsgProp, .to = id, .from = id, .entries = {{.data = "x"}}});
    write(id);
    say("a write arrives at node ", id, ": ",
        error ? "rejected" : text("appended as entry ", last(id)));
  }

  void stop(NodeId id) {
    stopped.insert(id);
    say("node ", id, " stops");
  }

  NodeId writableLeader() {
    for (const NodeId id : {1, 2, 3}) {
      const bool isFrozen = (*this)[id].leadTransferee() != raft::kNone;
      if (!stopped.contains(id) && leads(id) && !isFrozen) return id;
    }
    return raft::kNone;
  }

  // Returns the number of ticks until a leader accepts writes.
  int awaitLeader() {
    deliverAll();
    int ticks = 0;
    for (; writableLeader() == raft::kNone && ticks < 100; ++ticks) {
      for (const NodeId id : {1, 2, 3}) {
        if (!stopped.contains(id)) tick(id);
      }
      if (ticks == 0) deliverAll();  // later elections are not part of the transfer
      settle(stopped);
    }
    const NodeId id = writableLeader();
    say(ticks > 0 ? "no writes for " : "after ", ticks, " ticks, ",
        ticks > 0 ? "then " : "",
        id == raft::kNone ? "still none" : text("node ", id, " is ", standing(id)));
    return ticks;
  }

  void expectHandover() {
    EXPECT_EQ(awaitLeader(), 0) << "A transfer must wait for no timer.";
    EXPECT_EQ(writableLeader(), 3) << "The transferee must win its election.";
    EXPECT_EQ(standing(1), "follower in term 2") << "One election must be enough.";
    EXPECT_EQ(last(3), 14) << "Node 3 must have entries 12 and 13, and its no-op entry.";
  }
};

TEST_F(Example, JustStop) {  // shows harm
  stop(1);
  const double gap = awaitLeader();
  EXPECT_EQ(gap, 17) << "Node 2 must wait for its randomized election timeout.";
  drawLanes("stop",
            {{.label = "node 1",
              .bars = {{.from = -4, .to = 0, .text = "leads"},
                       {.from = 0, .to = gap + 4, .text = "stopped", .look = "absent"}}},
             {.label = text("node ", writableLeader()),
              .bars = {{.from = 0, .to = gap, .text = "waits", .look = "waiting"},
                       {.from = gap, .to = gap + 4, .text = "leads"}}},
             {.label = "clients",
              .bars = {{.from = 0, .to = gap, .text = "cannot write", .look = "bad"}}}},
            {}, "ticks", {0, gap});
}

TEST_F(Example, Behind) {
  requestTransfer();
  deliverUntilMsgTimeoutNowIsSent();
  expectHandover();
}

TEST_F(Example, LastWrite) {
  deliver(kRequest);
  deliverUntilMsgTimeoutNowIsSent();
  put(1);
  const bool hasGrown = last(1) > last(3);
  Lane old{.label = "node 1", .above = {{.at = 3, .text = "a write arrives"}}};
  if (hasGrown) {
    old.bars = {
        {.from = 0, .to = 3, .text = text("ends at ", last(3))},
        {.from = 3, .to = 9, .text = text("log ends at ", last(1)), .look = "bad"}};
  } else {
    old.bars = {{.from = 0, .to = 9, .text = text("log stays frozen at ", last(1))}};
  }
  old.bars.push_back({.from = 9, .to = 12, .text = hasGrown ? "votes no" : "votes yes"});
  drawLanes("race",
            {old,
             {.label = "node 3",
              .bars = {{.from = 0, .to = 5, .text = "caught up"},
                       {.from = 5, .to = 12, .text = text("campaigns with ", last(3))}}}},
            {.arrows = {{.from = 1, .to = 5, .text = "MsgTimeoutNow", .rows = {1, 2}},
                        {.from = 6, .to = 9, .text = "MsgVote", .rows = {2, 1}}}});
  expectHandover();
}

TEST_F(Example, Election) {
  local(1, MsgBeat);  // node 3 catches up first
  settle();
  deliver(kRequest);
  expectHandover();
}

TEST_F(Example, Whole) {
  requestTransfer();
  deliverUntilMsgTimeoutNowIsSent();
  put(1);
  expectHandover();
  stop(1);
  put(3);  // the client retries
  deliverAll();
  const Index committed = (*this)[3].raftLog().committed();
  say("node 3 commits entry ", committed);
  EXPECT_EQ(committed, 15) << "The cluster must commit writes without node 1.";
}

struct Repair : Example {
  void SetUp() override {
    fallBehind();
    local(1, MsgBeat);  // node 3 catches up
    settle();
  }
  auto sent(raftpb::MessageType type) {
    return std::ranges::count(network, type, &Message::type);
  }
  void request() {
    deliver(kRequest);
    EXPECT_EQ((*this)[1].leadTransferee(), 3) << "The leader must record the transferee.";
    EXPECT_EQ(elapsedOf((*this)[1]), 0) << "The transfer must get its full ten ticks.";
  }
};

TEST_F(Repair, WaitsEvenForOneUncommittedEntry) {
  acceptsAProposal();
  network.clear();
  request();
  EXPECT_EQ(sent(MsgTimeoutNow), 0)
      << "Node 3 has not acknowledged the last entry, so it must not campaign yet.";
  EXPECT_GT(sent(MsgApp), 0) << "The leader must start to send what node 3 lacks.";
}

TEST_F(Repair, SendsMsgTimeoutNowAtOnceToANodeWithTheWholeLog) {
  request();
  EXPECT_EQ(sent(MsgTimeoutNow), 1)
      << "Node 3 has the whole log, so it must get MsgTimeoutNow at once.";
}

TEST_F(Repair, StartsARealElectionAtOnce) {
  deliver({.type = MsgTimeoutNow, .to = 3, .from = 1, .term = 1});
  EXPECT_EQ(standing(3), "candidate in term 2")
      << "Node 3 must start a real election at once, without a pre-election.";
  EXPECT_EQ(sent(MsgVote), 2) << "Node 3 must request the votes of both other nodes.";
}

TEST_F(Repair, SkipsThePreElectionWithoutCheckQuorum) {
  nodes.erase(3);
  add({.id = 3, .preVote = true}, {1, 2, 3}, std::vector<raft::Term>(10, 1));
  deliver({.type = MsgTimeoutNow, .to = 3, .from = 1, .term = 1});
  EXPECT_EQ(standing(3), "candidate in term 2")
      << "Node 3 must skip the pre-election in any case, even if CheckQuorum is off.";
}

TEST_F(Repair, BypassesTheLeaseWithoutPreVote) {
  elect(/*preVote=*/false);
  deliver(kRequest);
  settle();
  EXPECT_EQ(standing(3), "leader in term 2")
      << "Node 3 must also win if PreVote is off, because CheckQuorum causes the lease.";
}

}  // namespace
}  // namespace story
