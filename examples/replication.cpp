// The story of the chapter "Log replication". The expectations are the claims of its
// text.
#include "cluster.hpp"
#include "raftpb/size.hpp"

namespace story {
namespace {

const Line kHint{
    .name = "hint",
    .file = "code/raft/raft_append.cpp",
    .text = "const EntryId hint",
    .show = "findConflictByTerm({highest}, {m.logTerm}) = {hint.index}/t{hint.term}"};
const Line kSearch{
    .name = "search",
    .file = "code/raft/raft_replicate.cpp",
    .text = "nextProbe = raftLog_",
    .show = "findConflictByTerm({m.rejectHint}, {m.logTerm}).index = {nextProbe}"};
const Line kBounds{
    .name = "bounds",
    .file = "code/raft/tracker/progress.cpp",
    .text = "std::min(rejected",
    .show = "max(min({rejected}, {matchHint} + 1), {match_} + 1) = {next_}"};
const Line kCap{.name = "cap",
                .file = "code/raft/raft_leader.cpp",
                .text = "m.commit =",
                .show = "min({pr.match()}, {raftLog_.committed()}) = {m.commit}"};

// Returns a MsgApp or its response, with a note that says what the message means.
Row explained(const Message& m, bool withHint = false) {
  const Row row = messageRow(m);
  if (m.type == MsgApp) {
    const Row named = row.with({fact("names", entryId(m.index, m.logTerm))});
    return m.entries.empty() ? named.with({{"no entries"}}) : named;
  }
  if (!m.reject) return row.with({fact("acknowledges", m.index)});
  const Row rejection = row.with({fact("rejects", m.index)});
  if (!withHint) return rejection;
  return rejection.with({fact("hint", entryId(m.rejectHint, m.logTerm))});
}

Row lost(const Message& m) {
  Row row = explained(m).with({{"lost"}});
  if (!row.cells.empty()) row.cells.back().look = "bad";
  return row;
}

struct Replication : testing::Test, Cluster<> {
  Story story{1, 12};
  int window = 3;

  const raft::tracker::Progress& of(NodeId id) {
    return (*this)[1].tracker().progress.at(id);
  }

  // Returns the leader's log, with the leader's Progress for one follower.
  Row leader(NodeId follower) {
    const auto& pr = of(follower);
    Row result = row(1);
    result.label = text("node 1, tracking node ", follower);
    result.above = {pointer("match", pr.match()), pointer("next", pr.next())};
    result.note = {fact("", name(pr.state())), fact("in window", pr.inflights().count()),
                   fact("paused", pr.isPaused())};
    return result;
  }

  // Elects node 1 while node 2 is partitioned. This stage's leader cannot commit, so the
  // commit indexes come from the disks.
  void elect(Index conflicts = 5, std::uint64_t maxSizePerMsg = raft::kNoLimit) {
    nodes.clear();
    std::vector<raft::Term> log(5, 1);
    log.resize(3 + conflicts, 3);
    raft::Config config{.id = 1};
    config.maxInflightMsgs = window;
    config.maxSizePerMsg = maxSizePerMsg;
    add(config, {1, 2, 3}, log, {.term = 3, .commit = 8});
    add({.id = 2}, {1, 2, 3}, {1, 1, 1}, {.term = 1, .commit = 3});
    add({.id = 3}, {1, 2, 3}, log, {.term = 3, .commit = 8});
    local(2, MsgHup);
    step({.type = MsgVoteResp, .to = 2, .from = 1, .term = 2});  // before the partition
    step({.type = MsgProp, .to = 2, .from = 2, .entries = raftpb::Entries(conflicts)});
    write(2);
    network.clear();
    local(1, MsgHup);
    take(1, 2);
    roundTrip(1, 3);
    take(1, 2);
  }

  // Starts again, and proposes the writes once node 3 has accepted the first probe.
  void electAndPropose(int writes) {
    elect();
    roundTrip(1, 3);
    story.startFrom({leader(2), leader(3), row(2), row(3)});
    for (int i = 0; i < writes; ++i) propose(1);
    write(1);
  }

  // Removes all messages of a link.
  std::vector<Message> takeAll(NodeId from, NodeId to) {
    std::vector<Message> taken;
    for (const Message& m : std::exchange(network, {})) {
      (m.from == from && m.to == to ? taken : network).push_back(m);
    }
    return taken;
  }

  void probe() {
    elect();
    story.draw("start", {row(1), row(2).with({{"partitioned"}}), row(3)});
    const auto indexesOnly = [this] {
      Row result = leader(3);
      result.note.clear();
      return result;
    };
    story.startFrom({indexesOnly()});
    const Message probe = deliver(1, 3), confirmation = deliver(3, 1);
    EXPECT_EQ(toString(of(2)), "StateProbe match=0 next=9 inactive");
    EXPECT_EQ(toString(of(3)), "StateReplicate match=8 next=9");
    story.draw("probe",
               {indexesOnly(), explained(probe), row(3), explained(confirmation)},
               {.legend = {{.text = "the entry that a MsgApp names, but does not carry",
                            .look = "absent"}}});
  }

  void copyTheWrites() {
    electAndPropose(4);
    const std::vector<Message> sent = takeAll(1, 3);
    EXPECT_EQ(toString(of(2)), "StateProbe match=0 next=9 paused inactive");
    EXPECT_EQ(toString(of(3)), "StateReplicate match=8 next=12 paused inflight=3[full]");
    Row sender = leader(3).under("Pipelining: next advances until the window is full");
    sender.below = {
        {.from = of(3).match() + 1, .to = of(3).next() - 1, .text = "window"}};
    story.draw("send", {sender, explained(sent.at(0)), explained(sent.at(1)),
                        explained(sent.at(2)),
                        leader(2).under("Probing: next stays, and the leader pauses"),
                        lost(take(1, 2))});

    step(sent[0]);
    EXPECT_TRUE((*this)[3].msgs().empty()) << "the response must wait for the disk";
    story.draw("check", {explained(sent[0]), row(3)},
               {.guides = {{.from = 8, .to = 8, .text = "same term", .look = "good"}},
                .legend = {{.text = "not yet on disk", .look = "waiting"}}});
    deliver(sent[1]);
    deliver(sent[2]);

    const std::vector<Message> responses = takeAll(3, 1);
    const Message first = deliver(responses.at(1)), more = deliver(1, 3);
    const Message late = deliver(responses.at(0));
    EXPECT_EQ(toString(of(3)), "StateReplicate match=10 next=13 inflight=2");
    story.draw("acknowledge", {leader(3), explained(first), explained(more),
                               explained(late).with({{"ignored"}})});
    settle();
  }

  void healThePartition() {
    local(1, MsgBeat);
    values(kCap, "for node 2", 1);
    values(kCap, "for node 3");
    roundTrip(1, 3);
    roundTrip(1, 2);
    story.startFrom({leader(2), row(2)});
  }

  // Delivers a probe that node 2 rejects, and draws what the two searches skip.
  void reject(const std::string& picture, const std::string& label) {
    const Message probe = deliver(1, 2), rejection = deliver(2, 1);
    for (const Line& line : {kHint, kSearch, kBounds}) values(line, label);
    Row sender = leader(2), follower = row(2);
    const Index hint = rejection.rejectHint;
    if (hint < probe.index) {
      follower.below = {{.from = hint + 1,
                         .to = probe.index,
                         .text = text("skipped: terms above ", probe.logTerm)}};
    }
    if (of(2).next() <= hint) {
      sender.below = {{.from = of(2).next(),
                       .to = hint,
                       .text = text("skipped: terms above ", rejection.logTerm)}};
    }
    story.draw(picture, {sender, explained(probe), follower, explained(rejection, true)},
               {.arrows = {{.from = probe.index,
                            .to = probe.index,
                            .text = "the terms differ",
                            .rows = {2, 3}}}});
  }

  void repair() {
    reject("leader-skips", "first rejection");
    EXPECT_EQ(of(2).next(), 6);
    reject("follower-skips", "second rejection");
    EXPECT_EQ(of(2).next(), 4);
    const Message probe = deliver(1, 2), response = deliver(2, 1);
    EXPECT_EQ(raft::test::terms((*this)[2]), raft::test::terms((*this)[1]));
    story.draw(
        "repair", {leader(2), explained(probe), row(2), explained(response)},
        {.guides = {
             {.from = 3, .to = 3, .text = "same term", .look = "good", .rows = {2, 3}}}});
  }

  void loseAMessage() {
    electAndPropose(4);
    story.startFrom({leader(3)});
    story.draw("gap", {leader(3), lost(take(1, 3)), explained(deliver(1, 3)),
                       explained(deliver(1, 3)), row(3)});
    const Message first = deliver(3, 1), probe = take(1, 3), second = deliver(3, 1);
    EXPECT_EQ(toString(of(3)), "StateProbe match=8 next=9 paused");
    EXPECT_THROW(take(1, 3), std::logic_error) << "the leader must resend only once";
    story.draw("resend", {leader(3), explained(first), explained(probe),
                          explained(second).with({{"stale"}})});
    deliver(probe);
    settle({2});
    step({.type = MsgUnreachable, .to = 1, .from = 3});
    EXPECT_EQ(toString(of(3)), "StateProbe match=12 next=13");
    local(1, MsgBeat);
    settle({2});
    EXPECT_EQ(toString(of(3)), "StateReplicate match=12 next=13");
  }

  void loseTheAcknowledgements() {
    electAndPropose(4);
    story.startFrom({leader(3)});
    for (const Message& m : takeAll(1, 3)) deliver(m);
    takeAll(3, 1);
    local(1, MsgBeat);
    const Message alive = roundTrip(1, 3);
    const Message empty = deliver(1, 3), response = deliver(3, 1);
    EXPECT_TRUE(empty.entries.empty());
    EXPECT_EQ(toString(of(3)), "StateReplicate match=11 next=13 inflight=1");
    story.draw("restart",
               {leader(3), messageRow(alive).with({{"lifts the pause for one message"}}),
                explained(empty), explained(response), explained(take(1, 3))});
  }
};

TEST_F(Replication, Story) {
  probe();
  copyTheWrites();
  healThePartition();
  repair();
  loseAMessage();
  loseTheAcknowledgements();

  // Step 9's example of a delayed rejection, which the run does not contain.
  raft::tracker::Progress progress(6, raft::tracker::Inflights(2), false);
  progress.maybeUpdate(5);
  EXPECT_TRUE(progress.maybeDecrTo(5, 2));
  EXPECT_EQ(progress.next(), 6);
}

std::string described(const Message& m) {
  const std::string head =
      text("to node ", m.to, ": after ", entryId(m.index, m.logTerm));
  if (m.entries.empty()) return head + ", no entries";
  if (m.entries.size() == 1) return text(head, ", entry ", m.index + 1);
  return text(head, ", entries ", m.index + 1, "-", m.entries.back().index);
}

struct Example : Replication {
  void lose(NodeId follower) { say(described(take(1, follower)), ": lost"); }

  // Delivers the messages between the leader and one follower until none is left.
  // Returns the number of rejections.
  int exchange(NodeId follower, bool prints = true) {
    int rejections = 0;
    for (int round = 0; round < 2000; ++round) {
      const std::vector<Message> requests = takeAll(1, follower);
      if (requests.empty()) return rejections;
      for (const Message& m : requests) {
        deliver(m);
        const Message response = take(follower, 1);
        rejections += response.reject;
        if (prints && m.type == MsgApp)
          say(described(m), response.reject ? ": rejected" : ": accepted");
        deliver(response);
      }
    }
    ADD_FAILURE() << "The exchange has not ended after 2000 round trips.";
    return rejections;
  }

  void heartbeat() { local(1, MsgBeat); }

  void printLogs() {
    for (const NodeId id : {1, 2, 3}) {
      std::string terms;
      for (const auto term : raft::test::terms((*this)[id])) terms += text(" ", term);
      say("node ", id, ": terms", terms, ", commit ", (*this)[id].raftLog().committed());
    }
  }
};

TEST_F(Example, Burst) {
  window = 512;  // the first step has no flow control
  electAndPropose(4);
  for (const Message& m : takeAll(1, 3)) say(described(m));
  electAndPropose(100);
  std::size_t sent = 0;
  for (const Message& m : takeAll(1, 3)) sent += deliver(m).entries.size();
  say("with 100 writes: ", sent, " entries sent");
  EXPECT_LE(sent, 100) << "The leader must not resend entries that are still in flight.";
  EXPECT_EQ((*this)[3].raftLog().lastIndex(), 108)
      << "Every write must reach node 3 without waiting for a response.";
}

TEST_F(Example, NoResponse) {
  electAndPropose(100);
  const std::size_t waiting = takeAll(1, 3).size();
  say("messages waiting for node 3: ", waiting);
  const std::vector<Message> probes = takeAll(1, 2);
  for (const Message& m : probes) deliver(m);
  int rejected = 0;
  for (const Message& m : takeAll(2, 1)) rejected += m.reject;
  say("messages waiting for node 2: ", probes.size(), ", of which it rejects ", rejected);
  EXPECT_EQ(probes.size(), 1) << "The leader must send node 2 one probe, and then pause.";
  EXPECT_EQ(waiting, 3) << "The leader must fill node 3's window, and then pause.";
}

TEST_F(Example, Backlog) {
  constexpr std::uint64_t kMebibyte = 1 << 20;
  elect(5, kMebibyte);
  roundTrip(1, 3);
  for (int i = 0; i < 100; ++i) propose(1, std::string(100'000, 'x'));
  write(1);
  for (const Message& m : takeAll(1, 3)) deliver(m);
  say("node 3 acknowledges entry ", deliver(takeAll(3, 1).at(2)).index);
  const std::vector<Message> sent = takeAll(1, 3);
  for (const Message& m : sent) {
    const std::uint64_t bytes = raftpb::payloadsSize(m.entries);
    say(described(m), ", ", bytes / 1000, " kB");
    EXPECT_LE(bytes, kMebibyte) << "A message must respect the size limit.";
  }
  EXPECT_EQ(sent.size(), 3) << "The leader must fill the window again.";
}

TEST_F(Example, LostAcknowledgements) {
  electAndPropose(4);
  for (const Message& m : takeAll(1, 3)) deliver(m);
  say("acknowledgements lost: ", takeAll(3, 1).size());
  heartbeat();
  say("node 3 responds to a heartbeat");
  exchange(3);
  EXPECT_EQ(of(3).match(), 12) << "A heartbeat response must restart the replication.";
}

TEST_F(Example, IdleProbe) {
  electAndPropose(4);
  settle({2});
  step({.type = MsgUnreachable, .to = 1, .from = 3});
  say("node 3 is reported unreachable: ", name(of(3).state()), ", match ", of(3).match());
  for (int i = 0; i < 3; ++i) {
    heartbeat();
    exchange(3);
  }
  say("after 3 heartbeats: ", name(of(3).state()));
  EXPECT_EQ(of(3).state(), raft::tracker::StateType::StateReplicate)
      << "An accepted probe must end the probing, even if match does not rise.";
}

TEST_F(Example, Heartbeat) {
  electAndPropose(4);
  settle({2});
  story.startFrom({});
  heartbeat();
  const Message beat = deliver(1, 2);
  say("to node 2: heartbeat with commit index ", beat.commit);
  for (const NodeId id : {1, 2}) {
    const auto& log = (*this)[id].raftLog();
    say("node ", id, " has committed up to ",
        entryId(log.committed(), *log.term(log.committed())));
  }
  const Index committed = (*this)[2].raftLog().committed();
  EXPECT_EQ(committed, 3) << "A heartbeat must not commit entries that the leader lacks.";
  if (committed == 3) return;
  Row follower = row(2);
  follower.below = {
      {.from = 4, .to = committed, .text = "wrongly committed", .look = "bad"}};
  story.draw("heartbeat",
             {leader(2), messageRow(beat).with({fact("commit", beat.commit)}), follower});
}

TEST_F(Example, Search) {
  electAndPropose(4);
  settle({2});
  heartbeat();
  exchange(2);
  EXPECT_EQ(raft::test::terms((*this)[2]), raft::test::terms((*this)[1]))
      << "The search must end with the leader's log on node 2.";
  elect(1000, 1);  // one entry per message keeps a slow search cheap
  heartbeat();
  const int rejections = exchange(2, false);
  say("with 1000 conflicting entries: ", rejections, " rejections");
  EXPECT_LE(rejections, 2) << "The search must need at most one rejection per term.";
}

TEST_F(Example, Compacted) {
  electAndPropose(4);
  settle({2});
  ASSERT_FALSE(nodes.at(1).storage->compact(5));
  say("node 1 compacts its log up to entry 5");
  heartbeat();
  exchange(2);
  say("next is ", of(2).next(), ", and node 1 sends node 2 no further MsgApp");
  EXPECT_EQ(of(2).next(), 4) << "The search must stop in the compacted part of the log.";
}

TEST_F(Example, Whole) {
  electAndPropose(4);
  lose(2);  // node 2 is partitioned
  lose(3);
  exchange(3);
  heartbeat();  // the partition has healed
  exchange(2);
  printLogs();
  for (const NodeId follower : {2, 3}) {
    EXPECT_EQ(raft::test::terms((*this)[follower]), raft::test::terms((*this)[1]))
        << "Each follower must end with the leader's log.";
  }
}

// What "Repair it" requires besides the runs.
struct Repair : Example {
  using Progress = raft::tracker::Progress;

  Message heartbeatTo(NodeId follower) {
    network.clear();
    (*this)[1].sendHeartbeat(follower, "read 7");
    write(1);
    return take(1, follower);
  }
};

TEST_F(Repair, SendsEachEntryOnce) {
  electAndPropose(0);
  step({.type = MsgProp, .to = 1, .from = 1, .entries = raftpb::Entries(3)});
  propose(1);
  write(1);
  const std::vector<Message> sent = takeAll(1, 3);
  ASSERT_EQ(sent.size(), 2) << "Each of the two proposals must be sent at once.";
  EXPECT_EQ(described(sent[0]), "to node 3: after 8/t3, entries 9-11")
      << "A message must name the entry just before its first entry.";
  EXPECT_EQ(described(sent[1]), "to node 3: after 11/t4, entry 12")
      << "The next message must continue after all three entries.";
  EXPECT_EQ(sent[1].commit, 8) << "A message must still carry the commit index.";
  EXPECT_EQ(of(3).match(), 8) << "Sending must not raise match, which is a fact.";
}

TEST_F(Repair, PausesAfterAProbeWithEntries) {
  Progress pr(9, raft::tracker::Inflights(3), false);
  pr.sentEntries(0, 0);
  EXPECT_FALSE(pr.isPaused()) << "A probe without entries must not pause the leader.";
  pr.sentEntries(2, 20);
  EXPECT_TRUE(pr.isPaused()) << "A probe with entries must pause the leader.";
  EXPECT_EQ(pr.next(), 9) << "A probe only tests a guess, so next must stay.";
}

TEST_F(Repair, PipelinesUntilTheWindowIsFull) {
  Progress pr(9, raft::tracker::Inflights(2), false);
  pr.maybeUpdate(8);
  pr.becomeReplicate();
  pr.sentEntries(0, 0);
  ASSERT_EQ(pr.inflights().count(), 0)
      << "An empty message must take no place in the window.";
  pr.sentEntries(3, 30);
  EXPECT_EQ(pr.next(), 12) << "After entries 9 to 11 are sent, next must be 12.";
  EXPECT_FALSE(pr.isPaused()) << "The window has room, so the leader must not pause.";
  pr.sentEntries(2, 20);
  EXPECT_TRUE(pr.isPaused())
      << "The message that fills the window must pause the leader.";
  pr.freeInflights(10);
  EXPECT_EQ(pr.inflights().count(), 2)
      << "The window must hold each message's last index.";
  pr.freeInflights(11);
  EXPECT_EQ(pr.inflights().count(), 1) << "Acknowledging 11 must free the first message.";
  Progress small(9, raft::tracker::Inflights(2, 30), false);
  small.becomeReplicate();
  small.sentEntries(1, 30);
  EXPECT_TRUE(small.inflights().full()) << "The window must record each message's bytes.";
}

TEST_F(Repair, AnnouncesWhatIsCommittedAndMatches) {
  electAndPropose(4);
  settle({2});
  const Message beat = heartbeatTo(3);
  EXPECT_EQ(beat.commit, 8)
      << "Node 3 matches up to 12, so it must learn the commit index, 8.";
  EXPECT_EQ(beat.context.view(), "read 7") << "A heartbeat must still carry its context.";
  EXPECT_EQ(heartbeatTo(2).commit, 0)
      << "Nothing in node 2's log is known to match, so it must commit nothing.";
  deliver({.type = MsgAppResp, .to = 1, .from = 2, .term = 4, .index = 5});
  ASSERT_EQ(heartbeatTo(2).commit, 5)
      << "A follower that has acknowledged 5 must commit up to 5, whatever is in flight.";
}

TEST_F(Repair, ProbesTheLastEntryThatCanStillMatch) {
  electAndPropose(1);
  for (const Index probe : {5, 3}) {
    const Message rejection = roundTrip(1, 2);
    ASSERT_EQ(of(2).next() - 1, probe)
        << "After the hint " << entryId(rejection.rejectHint, rejection.logTerm)
        << ", the last entry that can still match is entry " << probe << ".";
    deliver(rejection);
    const std::vector<Message> sent = takeAll(1, 2);
    ASSERT_TRUE(sent.size() == 1 && sent[0].index == probe)
        << "A rejection must cause one new probe, and a stale rejection none.";
    network = sent;
  }
}

TEST_F(Repair, ProbesAgainAfterALostMessage) {
  electAndPropose(3);
  take(1, 3);
  const Message rejection = roundTrip(1, 3);
  EXPECT_EQ(toString(of(3)), "StateProbe match=8 next=9 paused")
      << "A rejection must end the pipelining, and cause a probe at match.";
  exchange(3, false);
  deliver(rejection);
  EXPECT_EQ(toString(of(3)), "StateReplicate match=11 next=12")
      << "A stale rejection must not interrupt the pipelining.";
}

}  // namespace
}  // namespace story
