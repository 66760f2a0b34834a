// The story of the chapter "Leader election". The expectations are the claims of its
// text.
#include "cluster.hpp"

namespace story {
namespace {

const Line kEnter{.name = "enter",
                  .file = "code/raft/raft.cpp",
                  .text = "becomeFollower(m.term, lead);",
                  .show = "term_ = {term_}, vote_ = {vote_}, lead = {lead}"};
const Line kAvailable{
    .name = "available",
    .file = "code/raft/raft_election.cpp",
    .text = "return vote_ == candidate",
    .show = "candidate = {candidate}, vote_ = {vote_}, lead() = {lead()}",
    .before = true};

// With this seed, nodes 1 and 2 draw the same first timeout.
raft::Config configOf(NodeId id) {
  return {.id = id, .seed = 1858173};
}

Fact nodeFact(const std::string& name, NodeId id) {
  return fact(name, id == raft::kNone ? "none" : text(id));
}

Row explained(const Message& m) {
  const Row row = messageRow(m).with({fact("term", m.term)});
  if (m.type == MsgVote)
    return row.with({fact("last entry", entryId(m.index, m.logTerm))});
  if (m.type == MsgVoteResp) return row.with({{m.reject ? "rejected" : "granted"}});
  return row;
}

struct Elections : testing::Test, Cluster<> {
  Story story{1, 3};

  Row node(NodeId id) {
    Row result = row(id);
    result.commit.reset();
    return result.with({nodeFact("voted for", (*this)[id].vote()),
                        nodeFact("known leader", (*this)[id].lead())});
  }

  Row disk(NodeId id) {
    const auto saved = nodes.at(id).storage->initialState().hardState;
    return {.label = text("disk of node ", id),
            .note = {fact("term", saved.term), nodeFact("voted for", saved.vote)}};
  }

  Index timeout(NodeId id) { return (*this)[id].randomizedElectionTimeout(); }
  std::string timeouts() { return text(timeout(1), " ", timeout(2), " ", timeout(3)); }

  void tickAll(Index ticks) {
    for (auto& [id, machine] : nodes) {
      for (Index i = 0; i < ticks; ++i) machine.raft.tick();
      write(id);
    }
  }

  // Node 3 has sent its last heartbeat as the leader of term 4, and has restarted.
  void start() {
    nodes.clear();
    for (const NodeId id : {1, 2, 3}) {
      add(configOf(id), {1, 2, 3}, {1, 1, 4}, {.term = 4, .vote = 3, .commit = 3});
      if (id != 3) deliver({.type = MsgHeartbeat, .to = id, .from = 3, .term = 4});
    }
    network.clear();
  }

  void timeOut() {
    story.startFrom({node(1), node(2), node(3)});
    EXPECT_EQ(timeouts(), "12 12 17");
    const Index first = 8, elapsed = 11;
    tickAll(elapsed);
    EXPECT_TRUE(network.empty());
    std::vector<Row> timers;
    for (const NodeId id : {1, 2, 3}) {
      timers.push_back({.label = text("node ", id),
                        .state = roleOf((*this)[id]),
                        .from = first,
                        .above = {pointer("timeout", timeout(id))}});
      for (Index tick = first; tick <= timeout(id); ++tick) {
        timers.back().cells.push_back({.look = tick <= elapsed ? "filled" : "absent"});
      }
    }
    Story(first, 19, "tick")
        .draw("timers", timers, {.legend = {{.text = "elapsed", .look = "filled"}}});
    tickAll(1);
  }

  // Returns node 3's vote for node 1, which the network does not deliver.
  Message vote() {
    const Message first = take(1, 3), second = take(2, 3);
    story.draw("campaign",
               {node(1), explained(first), node(2), explained(second), node(3)});
    deliver(first);
    EXPECT_EQ(values(kEnter, "node 3"), "term_ = 5, vote_ = 0, lead = 0");
    values(kAvailable, "opening scene, node 1 asks");
    deliver(second);
    values(kAvailable, "then node 2 asks");
    const Message granted = take(3, 1), rejected = network.back();
    EXPECT_FALSE(granted.reject);
    EXPECT_TRUE(rejected.reject);
    return granted;
  }

  // Delivers a response, and returns the candidate's tally. The votes are copied first,
  // because a decision destroys them.
  Row count(NodeId voter, NodeId candidate) {
    const raft::Raft& raft = (*this)[candidate];
    auto votes = std::get<raft::Candidate>(raft.role()).votes;
    votes.record(voter, !deliver(voter, candidate).reject);
    Row result{.label = text("node ", candidate), .state = roleOf(raft), .isEvent = true};
    result.cells.assign(3, {.text = "?", .look = "absent"});
    for (const auto& [id, granted] : votes.answers()) {
      result.cells[id - 1] = {.text = granted ? "yes" : "no",
                              .look = granted ? "filled" : ""};
    }
    return result.with({fact("", toString(raft.tracker().tally(votes).result)),
                        fact("", result.state), nodeFact("voted for", raft.vote())});
  }

  void decide(const Message& delayed) {
    deliver(2, 1);
    deliver(1, 2);
    deliver(3, 2);
    const Row pending = count(2, 1), lost = count(1, 2);
    EXPECT_EQ(pending.state, "candidate");
    EXPECT_EQ(lost.state, "follower");
    EXPECT_EQ((*this)[2].vote(), 2);
    EXPECT_EQ(timeouts(), "14 18 16");
    tickAll(14);
    deliver(delayed);
    EXPECT_EQ(roleOf((*this)[1]), "candidate") << "a vote from term 5 must not count";
    deliver(1, 2);
    deliver(1, 3);
    const Row won = count(2, 1);
    EXPECT_EQ(won.state, "leader");
    EXPECT_EQ((*this)[1].term(), 6);
    Story(1, 3, "voter")
        .draw("count", {pending.under("Term 5"), lost, won.under("Term 6")});
  }

  void lead() {
    story.startFrom({node(1), node(2), node(3)});
    story.draw("heartbeat", {node(1), explained(deliver(1, 2)), node(2),
                             explained(deliver(1, 3)), node(3)});
    for (int i = 0; i < 20; ++i) {
      tickAll(1);
      settle();
    }
    EXPECT_EQ((*this)[3].term(), 6);
  }

  // Branches from the moment at which node 1's first request reaches node 3.
  void crashTheVoter() {
    start();
    tickAll(12);
    roundTrip(1, 3);
    story.startFrom({});
    EXPECT_EQ(roleOf((*this)[1]), "leader");

    nodes.at(3).restart(configOf(3));
    const Message request = deliver(2, 3), rejection = take(3, 2);
    EXPECT_TRUE(rejection.reject);
    story.draw("restart", {node(1), explained(request), node(3).with({{"restarted"}}),
                           disk(3), explained(rejection)});
  }
};

TEST_F(Elections, Story) {
  start();
  timeOut();
  decide(vote());
  lead();
  crashTheVoter();
}

struct Example : Elections {
  int now = 0;
  std::set<NodeId> down;
  std::string lastRoles;

  Example() { start(); }

  bool leads(NodeId id) { return !down.contains(id) && roleOf((*this)[id]) == "leader"; }
  int leaderCount() { return leads(1) + leads(2) + leads(3); }

  // Prints a row of the table of roles and terms, if it differs from the last row.
  void sayRoles() {
    std::string roles;
    for (const NodeId id : {1, 2, 3}) {
      roles.resize(15 * (id - 1), ' ');
      roles += down.contains(id) ? "down"
                                 : text(roleOf((*this)[id]), " t", (*this)[id].term());
    }
    if (lastRoles.empty()) say("tick   node 1         node 2         node 3");
    if (roles != lastRoles)
      say(std::string(4 - text(now).size(), ' '), now, "   ", roles);
    lastRoles = roles;
  }

  void runUntil(int end) {
    sayRoles();
    while (now < end) {
      ++now;
      for (auto& [id, machine] : nodes) {
        if (down.contains(id)) continue;
        machine.raft.tick();
        write(id);
      }
      sayRoles();
      settle(down);
      sayRoles();
    }
  }

  void crash(NodeId id) { down.insert(id); }
  void restart(NodeId id) {
    down.erase(id);
    nodes.at(id).restart(configOf(id));
  }

  void sayLeaders() {
    std::string leaders;
    for (const NodeId id : {1, 2, 3}) {
      if (!leads(id)) continue;
      leaders += text(leaders.empty() ? "" : ", and ", "node ", id, " leads term ",
                      (*this)[id].term());
    }
    say("result: ", leaders.empty() ? "no leader" : leaders);
  }

  void campaignTogether() {
    network.clear();
    for (const NodeId id : {1, 2}) local(id, MsgHup);
    say("nodes 1 and 2 campaign in term ", (*this)[1].term());
  }

  // Delivers a candidate's request to node 3, and takes the response from the network.
  Message askNode3(NodeId candidate) {
    deliver(candidate, 3);
    const Message response = take(3, candidate);
    say("node 3 ", response.reject ? "rejects" : "votes for", " node ", candidate,
        " in term ", response.term);
    return response;
  }
};

TEST_F(Example, Silence) {
  runUntil(40);
  sayLeaders();
  EXPECT_EQ(leaderCount(), 1) << "Three connected nodes must elect a leader.";
  EXPECT_EQ((*this)[3].term(), 5) << "The first election must already have a winner.";
}

TEST_F(Example, LateVote) {
  campaignTogether();
  const Message delayed = askNode3(1);
  campaignTogether();
  const Message timely = deliver(askNode3(2));
  say("node 1 receives the delayed vote of term ", deliver(delayed).term);
  sayLeaders();
  EXPECT_EQ(leaderCount(), 1) << "A vote must count only in its own term.";
  EXPECT_TRUE(leads(2)) << "Node 2 has two votes of term 6, so it must lead.";
  if (!leads(1)) return;

  const auto lane = [&](NodeId id, double won, const std::string& look) {
    return Lane{
        .label = text("node ", id),
        .bars = {{.from = 0, .to = 3.5, .text = text("candidate t", delayed.term)},
                 {.from = 3.5, .to = won, .text = text("candidate t", timely.term)},
                 {.from = won,
                  .to = 12,
                  .text = text(roleOf((*this)[id]), " t", (*this)[id].term()),
                  .look = look}}};
  };
  drawLanes(
      "late",
      {lane(1, 8.5, "bad"),
       {.label = "node 3",
        .bars = {{.from = 1, .to = 5.5, .text = text("voted for ", delayed.to)},
                 {.from = 5.5, .to = 12, .text = text("voted for ", timely.to)}}},
       lane(2, 7, "")},
      {.arrows = {
           {.from = 1, .to = 8.5, .text = text("vote t", delayed.term), .rows = {2, 1}},
           {.from = 5.5, .to = 7, .text = text("vote t", timely.term), .rows = {2, 3}}}});
}

TEST_F(Example, MissingEntry) {
  nodes.erase(2);
  add(configOf(2), {1, 2, 3}, {1, 1}, {.term = 4, .vote = 3, .commit = 2});
  say("entry ", (*this)[3].raftLog().committed(),
      " is committed, but node 2's log ends at entry ", (*this)[2].raftLog().lastIndex());
  campaignTogether();
  deliver(askNode3(2));
  deliver(askNode3(1));
  sayLeaders();
  EXPECT_TRUE(leads(1)) << "Only a node that has every committed entry may lead.";
  if (!leads(2)) return;

  Row winner = row(2);
  winner.cells.push_back({.look = "bad"});
  story.draw("missing", {row(1), winner, row(3)});
}

TEST_F(Example, Crash) {
  campaignTogether();
  step(take(1, 3));
  // This application sends `msgs` at once, and the other queue after the write.
  for (const Message& m : std::exchange((*this)[3].msgs(), {})) network.push_back(m);
  if (!(*this)[3].msgsAfterAppend().empty()) {
    write(3);
    say("node 3 waits for its disk");
  }
  say("node 3 votes for node 1 in term ", deliver(3, 1).term, ", and crashes");
  restart(3);
  say("node 3 restarts from its disk: term ", (*this)[3].term(), ", voted for ",
      (*this)[3].vote());
  deliver(askNode3(2));
  sayLeaders();
  EXPECT_EQ(leaderCount(), 1) << "A vote must be on the disk before it is sent.";
  EXPECT_TRUE(leads(1)) << "Node 1 has received node 3's vote, so it must lead.";
}

TEST_F(Example, Whole) {
  runUntil(100);
  crash(1);
  runUntil(200);
  restart(1);
  runUntil(1000);
  sayLeaders();
  EXPECT_EQ(leaderCount(), 1) << "The survivors must replace a crashed leader.";
  EXPECT_EQ((*this)[1].term(), 6) << "Heartbeats must prevent further elections.";
}

// What "Repair it" requires besides the runs. Each log ends with 3/t4.
struct Repair : Example {
  // Returns whether node 3 grants a request of term 6.
  bool grants(NodeId candidate, raft::EntryId last) {
    network.clear();
    deliver({.type = MsgVote,
             .to = 3,
             .from = candidate,
             .term = 6,
             .logTerm = last.term,
             .index = last.index});
    const bool isAnswered = network.size() == 1 && network[0].type == MsgVoteResp &&
                            network[0].to == candidate && network[0].term == 6;
    EXPECT_TRUE(isAnswered) << "A vote request must get one response, in its own term.";
    return isAnswered && !network[0].reject;
  }
};

TEST_F(Repair, CampaignsWhenTheTimerReachesTheDrawnTimeout) {
  for (const int ticks : {10, 19, 13}) {
    const raft::Term term = (*this)[1].term();
    (*this)[1].setRandomizedElectionTimeout(ticks);
    for (int i = 1; i < ticks; ++i) (*this)[1].tick();
    ASSERT_EQ((*this)[1].term(), term)
        << "A node that has drawn " << ticks << " ticks must not campaign earlier.";
    (*this)[1].tick();
    ASSERT_EQ((*this)[1].term(), term + 1)
        << "A node must campaign when its timer reaches the " << ticks
        << " ticks that it drew.";
  }
}

TEST_F(Repair, HandlesAMessageWithoutATerm) {
  local(1, MsgHup);
  EXPECT_EQ(roleOf((*this)[1]), "candidate")
      << "MsgHup has term 0, which means no term, so it must be handled.";
}

TEST_F(Repair, AdoptsAHigherTermAndHandlesTheMessage) {
  EXPECT_TRUE(grants(1, {.term = 4, .index = 3}))
      << "A voter must enter the request's term, without a known leader, and then vote.";
  EXPECT_FALSE(grants(2, {.term = 4, .index = 3}))
      << "A message of the current term must not erase the vote.";
  local(1, MsgHup);
  deliver({.type = MsgVoteResp, .to = 1, .from = 2, .term = 5});
  EXPECT_TRUE(leads(1)) << "A vote of the current term must count.";
  deliver({.type = MsgHeartbeatResp, .to = 1, .from = 3, .term = 6});
  EXPECT_EQ(text(roleOf((*this)[1]), " t", (*this)[1].term()), "follower t6")
      << "Any message of a higher term must make even a leader a follower.";
}

TEST_F(Repair, IgnoresEveryMessageOfALowerTerm) {
  local(1, MsgHup);
  deliver({.type = MsgHeartbeat, .to = 1, .from = 3, .term = 4});
  EXPECT_EQ(text(roleOf((*this)[1]), " t", (*this)[1].term()), "candidate t5")
      << "A heartbeat of an earlier term must not end a campaign.";
  deliver({.type = MsgHeartbeat, .to = 2, .from = 1, .term = 3});
  EXPECT_EQ((*this)[2].lead(), 3)
      << "A follower must ignore the leader of an earlier term.";
}

TEST_F(Repair, VotesOnlyForALogThatIsUpToDate) {
  const std::pair<raft::EntryId, bool> cases[] = {{{.term = 4, .index = 3}, true},
                                                  {{.term = 4, .index = 4}, true},
                                                  {{.term = 5, .index = 2}, true},
                                                  {{.term = 4, .index = 2}, false},
                                                  {{.term = 3, .index = 9}, false}};
  for (const auto& [last, isUpToDate] : cases) {
    start();
    EXPECT_EQ(grants(1, last), isUpToDate)
        << "A voter whose log ends with 3/t4 must "
        << (isUpToDate ? "vote for" : "reject") << " a candidate whose log ends with "
        << entryId(last.index, last.term) << ".";
    EXPECT_EQ((*this)[3].vote(), isUpToDate ? 1 : raft::kNone)
        << "The voter must record a vote if it grants the request, and only then.";
  }
}

TEST_F(Repair, VotesOncePerTerm) {
  grants(1, {.term = 4, .index = 3});
  EXPECT_FALSE(grants(2, {.term = 5, .index = 9}))
      << "A second candidate must be rejected, however good its log is.";
  EXPECT_EQ((*this)[3].vote(), 1) << "A rejection must not change the recorded vote.";
}

TEST_F(Repair, HoldsBackPromisesAndNothingElse) {
  raft::Raft& node = (*this)[1];
  const std::pair<Message, bool> cases[] = {
      {{.type = MsgVoteResp, .to = 2, .term = 4}, true},
      {{.type = MsgVoteResp, .to = 1, .term = 4}, true},
      {{.type = MsgVoteResp, .to = 2, .term = 4, .reject = true}, true},
      {{.type = MsgAppResp, .to = 2}, true},
      {{.type = MsgVote, .to = 2, .term = 4}, false},
      {{.type = MsgHeartbeat, .to = 2}, false},
      {{.type = MsgProp, .to = 2}, false}};
  for (const auto& [m, waits] : cases) {
    node.send(m);
    const auto now = std::exchange(node.msgs(), {});
    const auto later = std::exchange(node.msgsAfterAppend(), {});
    ASSERT_TRUE(later.size() == waits && now.size() == !waits)
        << "Every " << name(m.type) << " must be queued once, and "
        << (waits ? "wait for the disk, because it is a promise."
                  : "need not wait for the disk.");
    const Message& sent = waits ? later[0] : now[0];
    EXPECT_EQ(sent.from, 1) << "A message in either queue must name its sender.";
    EXPECT_EQ(sent.term, m.type == MsgProp ? 0 : 4)
        << "Every message but a proposal must carry the term.";
  }
}

}  // namespace
}  // namespace story
