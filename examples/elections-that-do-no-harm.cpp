// The story of the chapter "PreVote and CheckQuorum". The expectations are the claims of
// its text.
#include "leased_cluster.hpp"

namespace story {
namespace {

const Line kLeft{.name = "left",
                 .file = "code/raft/raft_check_quorum.cpp",
                 .text = "const std::int64_t left",
                 .show = "left = {config_.electionTick} - {electionElapsed_} = {left}"};

Row explained(const Message& m) {
  const Row row = messageRow(m).with({fact("term", m.term)});
  if (m.type == MsgPreVoteResp) return row.with({{m.reject ? "rejects" : "grants"}});
  return row.with({fact("last entry", entryId(m.index, m.logTerm))});
}

struct PreVote : testing::Test, LeasedCluster {
  Story story{kFirstShown, 12};

  Row node(NodeId id) {
    const raft::Raft& raft = (*this)[id];
    return tail(id).with({nodeFact("vote", raft.vote()), nodeFact("lead", raft.lead())});
  }
  Row voter(NodeId id) {
    return node(id).with({fact("elapsed", elapsedOf((*this)[id]))});
  }

  void partitionAFollower() {
    (*this)[3].setRandomizedElectionTimeout(12);
    story.startFrom({node(3)});
    pass(11, {3});
    for (const NodeId id : {1, 2, 3}) tick(id);
    EXPECT_EQ(standing(3), "pre-candidate in term 1");
    story.draw("request", {node(3), explained(take(3, 1)).with({{"lost"}}),
                           explained(take(3, 2)).with({{"lost"}})});
    settle({3});
    pass(23, {3});
  }

  // The partition heals at node 3's third timeout, just before a heartbeat.
  void heal() {
    tick(2);
    tick(3);
    deliver(3, 1);
    const Message request = deliver(3, 2);
    EXPECT_EQ(request.term, 2);
    EXPECT_EQ(values(kLeft, "node 2, in step 4"), "left = 10 - 1 = 9");
    EXPECT_TRUE(network.empty()) << "neither node may respond";
    story.draw("lease", {node(3), explained(request).with({{"ignored"}}), voter(2)});
    tick(1);
    settle();
    EXPECT_EQ(standing(1), "leader in term 1");
    EXPECT_EQ(standing(3), "follower in term 1");
  }

  void crashTheLeader() {
    (*this)[2].setRandomizedElectionTimeout(19);
    (*this)[3].setRandomizedElectionTimeout(10);
    story.startFrom({node(3), voter(2)});
    tick(2, 10);
    tick(3, 10);
    const Message request = deliver(3, 2), grant = take(2, 3);
    EXPECT_EQ(values(kLeft, "node 2, after the crash"), "left = 10 - 10 = 0");
    EXPECT_EQ(standing(2), "follower in term 1");
    EXPECT_EQ((*this)[2].vote(), 1);
    EXPECT_EQ(grant.term, 2);
    story.draw("grant", {node(3), explained(request), voter(2), explained(grant)});

    deliver(grant);
    deliver(3, 2);
    EXPECT_EQ(standing(3), "candidate in term 2");
    deliver(2, 3);
    EXPECT_EQ(standing(3), "leader in term 2");
  }

  // Step 8 continues from step 3, with a partition between the two survivors.
  void requestAPastTerm() {
    tick(3, 10);
    nodes.at(2).restart(configOf(2, false));
    for (int i = 0; i < 3; ++i) local(2, MsgHup);
    nodes.at(2).restart(configOf(2));
    network.clear();

    local(3, MsgHup);
    EXPECT_EQ(standing(3), "pre-candidate in term 2");
    story.startFrom({tail(3)});
    const Message request = deliver(3, 2), rejection = deliver(2, 3);
    EXPECT_EQ(standing(3), "follower in term 5");
    story.draw("past", {tail(3), explained(request), tail(2), explained(rejection)});
    local(3, MsgHup);
    settle({1});
    EXPECT_EQ(standing(3), "leader in term 6");
  }
};

TEST_F(PreVote, Story) {
  elect();
  partitionAFollower();
  heal();
  crashTheLeader();
  requestAPastTerm();
}

struct Example : PreVote {
  int now = 0;
  bool saysRoles = true, saysRequests = true;
  std::set<std::pair<NodeId, NodeId>> broken;  // the links that lose every message
  // Node 1 ticks last, so that a request can arrive just before a heartbeat.
  std::vector<NodeId> running = {2, 3, 1};

  // Node 1 is elected without PreVote, so that every attempt starts from the same state.
  Example() {
    elect(false);
    for (const NodeId id : running) (*this)[id].config_.preVote = true;
  }

  void sayNow(const auto&... parts) { say("tick ", now, ": ", parts...); }
  void cut(NodeId a, NodeId b) { broken.insert({{a, b}, {b, a}}); }
  void isolate(NodeId id) {
    for (const NodeId other : {1, 2, 3}) cut(id, other);
  }
  void reconnect() { broken.clear(); }

  // Runs an action of a node and then its write, and prints each change of role or term.
  void observe(NodeId id, const auto& action) {
    std::string last = standing(id);
    const auto sayChange = [&] {
      if (saysRoles && standing(id) != last)
        sayNow("node ", id, " becomes ", standing(id));
      last = standing(id);
    };
    action();
    sayChange();
    write(id);
    sayChange();
  }

  void deliverNext() {
    const Message m = take(network.front().from, network.front().to);
    if (broken.contains({m.from, m.to})) return;
    const auto inFlight = network.size();
    observe(m.to, [&] { step(m); });
    if (m.type != MsgPreVote || !saysRequests) return;
    std::string verb = " ignores";
    if (network.size() > inFlight) verb = network.back().reject ? " rejects" : " grants";
    sayNow("node ", m.to, verb, " node ", m.from, "'s pre-vote request");
  }

  void runUntil(int end) {
    while (now < end) {
      ++now;
      for (const NodeId id : running) {
        observe(id, [&] { (*this)[id].tick(); });
        for (base::LoopLimit limit(raft::test::kMessagesEnd); !network.empty(); ++limit)
          deliverNext();
      }
    }
  }

  NodeId leader() {
    for (const NodeId id : running) {
      if (roleOf((*this)[id]) == "leader") return id;
    }
    return raft::kNone;
  }
  std::string leadership() {
    return leader() == raft::kNone ? "no leader"
                                   : text("node ", leader(), " is ", standing(leader()));
  }
};

TEST_F(Example, Crash) {
  (*this)[2].setRandomizedElectionTimeout(19);
  (*this)[3].setRandomizedElectionTimeout(10);
  sayNow("node 1 crashes");
  running = {2, 3};
  isolate(1);
  runUntil(19);
  EXPECT_EQ(standing(3), "leader in term 2")
      << "The first node to time out must replace a dead leader.";
  EXPECT_EQ(standing(2), "follower in term 2") << "Node 2 must follow the new leader.";
  saysRoles = saysRequests = false;
  runUntil(100);
  if (leader() == raft::kNone)
    sayNow("no leader, and node 3 has reached term ", (*this)[3].term());
}

TEST_F(Example, Rejoin) {
  (*this)[3].setRandomizedElectionTimeout(12);
  isolate(3);
  runUntil(35);
  reconnect();
  sayNow("the partition heals");
  runUntil(50);
  EXPECT_EQ(standing(1), "leader in term 1") << "A healthy leader must stay leader.";
  EXPECT_EQ(standing(3), "follower in term 1") << "Node 3 must rejoin in its old term.";
}

// The ticks are those of the picture prevote_quorum_flags.
TEST_F(Example, OneWay) {
  pass(10, {3});  // ends with a quorum check
  saysRequests = false;
  cut(1, 3);
  runUntil(3);
  sayNow("node 1 receives its last response");
  broken.insert({2, 1});
  runUntil(19);
  EXPECT_EQ(leader(), 1) << "The check at tick 10 must count node 2's response.";
  runUntil(99);
  const NodeId id = leader();
  ASSERT_NE(id, raft::kNone) << "Nodes 2 and 3 must elect a leader.";
  propose(id);
  runUntil(100);
  const auto& log = (*this)[id].raftLog();
  const bool isCommitted = log.committed() == log.lastIndex();
  sayNow("node ", id, " leads; a write is ", isCommitted ? "committed" : "not committed");
  EXPECT_TRUE(isCommitted) << "A leader without a quorum must make way for another.";
  EXPECT_NE(roleOf((*this)[1]), "leader") << "Node 1 must have stepped down.";
}

TEST_F(Example, Options) {
  say("PreVote  CheckQuorum  node 1 afterwards");
  for (const bool preVote : {false, true}) {
    for (const bool checkQuorum : {false, true}) {
      nodes.clear();
      for (const NodeId id : running) {
        add({.id = id, .checkQuorum = checkQuorum, .preVote = preVote}, {1, 2, 3});
      }
      local(1, MsgHup);
      settle();
      for (int i = 0; i < 2; ++i) local(3, MsgHup);
      settle({3});
      local(3, MsgHup);
      settle();
      pass(1);
      say(preVote ? "on " : "off", "      ", checkQuorum ? "on " : "off", "          ",
          standing(1));
      EXPECT_EQ(leader() == 1, preVote && checkQuorum) << "Node 1 needs both options.";
    }
  }
}

TEST_F(Example, Whole) {
  saysRequests = false;
  cut(1, 3);  // as at Cloudflare
  runUntil(100);
  reconnect();
  runUntil(200);
  isolate(1);  // now an election is needed
  runUntil(300);
  reconnect();
  runUntil(400);
  sayNow(leadership());
  EXPECT_EQ(standing(1), "follower in term 2") << "One election must be enough.";
  EXPECT_NE(leader(), raft::kNone) << "Node 2 or node 3 must lead in the end.";
}

struct Repair : Example {
  // Node 2 gets a message of node 3, `ticks` after the last message of its leader.
  void receive(raftpb::MessageType type, int ticks) {
    (*this)[2].setRandomizedElectionTimeout(19);
    tick(2, ticks);
    deliver({.type = type, .to = 2, .from = 3, .term = 2, .logTerm = 1, .index = 11});
  }
  bool grants() { return !network.empty() && !network.back().reject; }
};

TEST_F(Repair, GrantsAPreVoteWithoutChangingItsTerm) {
  receive(MsgPreVote, 10);
  EXPECT_EQ(standing(2), "follower in term 1")
      << "A pre-vote request must change no term.";
  EXPECT_TRUE(grants()) << "After 10 ticks without a leader, node 2 must grant it.";
}

TEST_F(Repair, AdoptsTheTermOfARejection) {
  local(3, MsgHup);
  deliver({.type = MsgPreVoteResp, .to = 3, .from = 2, .term = 5, .reject = true});
  EXPECT_EQ(standing(3), "follower in term 5")
      << "A rejection carries the voter's real term, which the pre-candidate must adopt.";
  EXPECT_EQ((*this)[3].lead(), raft::kNone)
      << "A rejection must not make its sender the leader.";
}

TEST_F(Repair, AdoptsTheTermOfOtherMessages) {
  for (const auto type : {MsgApp, MsgHeartbeat}) {
    elect(false);
    receive(type, 1);
    EXPECT_EQ(standing(2), "follower in term 2")
        << "A node must adopt a new leader's term, even while its old leader is alive.";
    EXPECT_EQ((*this)[2].lead(), 3)
        << "The sender of an append or a heartbeat must be recorded as the leader.";
  }
  deliver({.type = MsgAppResp, .to = 1, .from = 2, .term = 2});
  EXPECT_EQ(standing(1), "follower in term 2")
      << "A response with a higher term must still make the leader step down.";
  elect(false);
  receive(MsgVote, 10);
  EXPECT_EQ(standing(2), "follower in term 2")
      << "After 10 ticks without a leader, a real vote request must raise the term.";
  EXPECT_TRUE(grants()) << "Node 2 must then grant its vote.";
  EXPECT_EQ((*this)[2].lead(), raft::kNone)
      << "A candidate must not be recorded as the leader.";
}

TEST_F(Repair, IgnoresCandidatesDuringTheLease) {
  for (const auto type : {MsgPreVote, MsgVote}) {
    elect(false);
    receive(type, 9);
    EXPECT_TRUE(network.empty())
        << "9 ticks after its leader's message, node 2 must ignore a " << name(type)
        << ".";
    EXPECT_EQ(standing(2), "follower in term 1")
        << "An ignored request must change no term.";
  }
}

TEST_F(Repair, HasNoLeaseWithoutALeaderOrCheckQuorum) {
  nodes.at(2).restart(configOf(2));
  receive(MsgPreVote, 1);
  EXPECT_TRUE(grants()) << "A node that knows no leader must not ignore a candidate.";
  elect(false);
  (*this)[2].config_.checkQuorum = false;
  receive(MsgPreVote, 1);
  EXPECT_TRUE(grants()) << "With CheckQuorum off, a node must not ignore a candidate.";
}

TEST_F(Repair, KeepsLeadingUntilACheckFindsNoQuorum) {
  pass(33, {3});
  ASSERT_EQ(standing(1), "leader in term 1")
      << "Node 1 must keep leading, because it forms a quorum with node 2, which "
         "responds.";
  tick(1, 16);
  ASSERT_EQ(standing(1), "leader in term 1")
      << "Node 2 responded at tick 33, so the check at tick 40 must count it.";
  tick(1);
  EXPECT_EQ(standing(1), "follower in term 1")
      << "No follower has responded since the last check, so the leader must step down.";
  EXPECT_EQ((*this)[1].lead(), raft::kNone)
      << "After stepping down, node 1 must name no leader.";
}

}  // namespace
}  // namespace story
