// The story of the chapter "The commit index". The expectations are the claims of its
// text.
#include "cluster.hpp"

namespace story {
namespace {

const Line kRule{.name = "rule",
                 .file = "code/raft/raft_commit.cpp",
                 .text = "return raftLog_.maybeCommit",
                 .show =
                     "candidate = {candidate}, term(candidate) = "
                     "{*raftLog_.term(candidate)}, term_ = {term_}",
                 .before = true};
const Line kBump{.name = "bump",
                 .file = "code/raft/tracker/progress.cpp",
                 .text = "return commit > sentCommit_",
                 .show = "{commit} > {sentCommit_} && {sentCommit_} < {next_} - 1",
                 .before = true};

Row explained(const Message& m) {
  Row row = messageRow(m);
  if (m.type == MsgAppResp) return row.with({fact("acknowledges", m.index)});
  EXPECT_TRUE(m.entries.empty());
  row.cells.clear();
  return row.with({{"no entries"}, fact("commit", m.commit)});
}

struct WhatIsCommitted : testing::Test, Cluster<> {
  Story story{1, 9};

  const raft::tracker::Progress& of(NodeId id) {
    return (*this)[1].tracker().progress.at(id);
  }
  std::string matches() {
    return text(of(1).match(), " ", of(2).match(), " ", of(3).match());
  }
  Index committed(NodeId id) { return (*this)[id].raftLog().committed(); }

  Row node(NodeId id) {
    Row result = row(id);
    result.note = {fact("commit", committed(id))};
    return result;
  }

  // Returns node 1's log, with its match indexes and the index that a majority has.
  Row leader() {
    Row result = node(1);
    const auto match = [this](NodeId id) { return of(id).match(); };
    for (const NodeId id : {1, 2, 3}) {
      result.note.push_back(fact(text("match[", id, "]"), match(id)));
    }
    result.above = {
        pointer("majority", (*this)[1].tracker().config.voters.committedIndex(match))};
    return result;
  }

  // Node 1 wins term 4 while node 3 is partitioned, and finds the end of node 2's log.
  void elect(raft::Term oldTerm = 2) {
    nodes.clear();
    network.clear();
    raft::Config config{.id = 1};
    config.maxSizePerMsg = 1;
    config.maxInflightMsgs = 1;
    const raft::HardState saved{.term = 3, .commit = 6};
    add(config, {1, 2, 3}, {1, 1, 1, 1, 1, 1, oldTerm}, saved);
    add({.id = 2}, {1, 2, 3}, {1, 1, 1, 1, 1, 1}, saved);
    add({.id = 3}, {1, 2, 3}, {1, 1, 1, 1, 1, 1, 3}, saved);
    local(1, MsgHup);
    take(1, 3);
    roundTrip(1, 2);
    take(1, 3);
    EXPECT_TRUE(roundTrip(1, 2).reject);
  }

  void commitTheOldEntry() {
    story.startFrom({leader(), node(2)});
    const Row rival = node(3).with({{"partitioned"}});
    const Message old = roundTrip(1, 2);
    values(kRule, "node 1");
    EXPECT_EQ(matches(), "8 7 0");
    EXPECT_EQ(committed(1), 6);
    story.draw("old", {leader(), node(2), explained(old), rival},
               {.guides = {{.from = old.index,
                            .to = old.index,
                            .text = "earlier term",
                            .rows = {1, 2}}}});

    const Message own = roundTrip(1, 2);
    EXPECT_EQ(committed(1), 8);
    EXPECT_FALSE((*this)[2].raftLog().isUpToDate((*this)[3].raftLog().lastEntryId()));
    story.draw("no-op", {leader(), node(2), explained(own), rival},
               {.guides = {{.from = own.index,
                            .to = own.index,
                            .text = "leader's term",
                            .look = "good",
                            .rows = {1, 2}}}});

    local(1, MsgBeat);
    EXPECT_EQ(deliver(1, 3).commit, 0);
    settle();
    EXPECT_EQ(matches(), "8 8 8");
  }

  // The leader sends entry 9 while its own disk is still writing. Returns node 2's
  // acknowledgement.
  Message proposeWithSlowDisk() {
    propose(1);
    network = std::exchange((*this)[1].msgs(), {});
    deliver(1, 2);
    const Message response = take(2, 1);
    step(response);
    return response;
  }

  void waitForTheDisk() {
    story.startFrom({leader(), node(2), node(3)});
    const Message response = proposeWithSlowDisk();
    EXPECT_EQ(values(kBump, "node 2, in step 3"), "8 > 8 && 8 < 10 - 1");
    EXPECT_TRUE((*this)[1].msgs().empty());
    EXPECT_EQ(matches(), "8 9 8");
    EXPECT_EQ(committed(1), 8);
    const Row own = explained((*this)[1].msgsAfterAppend().at(0));
    story.draw("unsaved",
               {leader(), own.with({{"waits for the disk"}}), node(2),
                explained(response), node(3)},
               {.legend = {{.text = "not yet on disk", .look = "waiting"}}});
  }

  void notifyTheFollowers() {
    write(1);
    EXPECT_EQ(matches(), "9 9 8");
    EXPECT_TRUE(of(3).isPaused());
    story.draw("broadcast", {leader(), explained(deliver(1, 2)), node(2), node(3)});
    EXPECT_EQ(committed(2), 9);

    EXPECT_EQ(deliver(1, 3).commit, 8);
    EXPECT_THROW(take(1, 3), std::logic_error) << "the broadcast must skip node 3";
    const Message late = deliver(3, 1);
    EXPECT_EQ(values(kBump, "node 3"), "9 > 8 && 8 < 10 - 1");
    story.draw("late", {leader(), explained(late), explained(deliver(1, 3)), node(3)});
    EXPECT_EQ(committed(3), 9);
  }
};

TEST_F(WhatIsCommitted, Story) {
  elect();
  commitTheOldEntry();
  waitForTheDisk();
  notifyTheFollowers();
}

struct Example : WhatIsCommitted {
  std::string entry(NodeId id, Index index) {
    const auto term = (*this)[id].raftLog().term(index);
    return term ? entryId(index, *term) : text("entry ", index);
  }

  // Prints and returns whether a node has committed its entry at `index`.
  bool hasCommitted(NodeId id, Index index) {
    const bool result = committed(id) >= index;
    say("node ", id, result ? " has" : " has not", " committed ", entry(id, index));
    return result;
  }

  void report(std::string event) {
    event.resize(26, ' ');
    say(event, "match ", matches(), "   commit ", committed(1));
  }

  void catchUp() {
    local(1, MsgBeat);
    settle();
  }

  // A node that has missed a term needs a second election.
  void electWithout(NodeId absent, NodeId candidate) {
    for (int i = 0; i < 2 && roleOf((*this)[candidate]) != "leader"; ++i) {
      local(candidate, MsgHup);
      settle({absent});
    }
    say("without node ", absent, ", node ", candidate, " becomes ",
        roleOf((*this)[candidate]), " in term ", (*this)[candidate].term());
  }
};

TEST_F(Example, OldEntry) {
  elect();
  roundTrip(1, 2);
  const bool early = hasCommitted(1, 7);
  EXPECT_FALSE(early) << "Counting replicas must not commit an entry of an earlier term.";
  electWithout(1, 3);
  EXPECT_TRUE(hasCommitted(3, 7) && entry(2, 7) == "7/t3")
      << "The next leader must commit its own entry 7, and replace node 2's.";
  if (!early) return;
  Row failed = node(1);
  failed.state = "down";
  failed.cells.at(6).look = "bad";
  story.draw("overwritten", {failed, node(2), node(3)});
}

TEST_F(Example, PowerCut) {
  elect();
  catchUp();
  proposeWithSlowDisk();
  const bool early = hasCommitted(1, 9);
  EXPECT_FALSE(early) << "The leader's copy must not count before it is on disk.";
  if (early) {
    drawLanes(
        "race",
        {{.label = "node 1's commit index",
          .bars = {{.from = 0, .to = 4, .text = text(committed(2))},
                   {.from = 4, .to = 8, .text = text(committed(1)), .look = "bad"}}},
         {.label = "node 2's disk",
          .bars = {{.from = 1, .to = 4, .text = text("writes ", entry(2, 9))}}},
         {.label = "node 1's disk",
          .bars = {{.from = 0.5,
                    .to = 8,
                    .text = text("still writes ", entry(1, 9)),
                    .look = "waiting"}}}},
        {.guides = {{.at = 8, .text = "power cut"}},
         .arrows = {{.from = 4, .to = 4, .text = "acknowledgement", .rows = {2, 1}}}});
  }
  const auto disk = nodes.at(1).storage;
  nodes.erase(1);
  network.clear();
  nodes.try_emplace(1, raft::Config{.id = 1}, disk);
  say("node 1 restarts, and its log ends at ", (*this)[1].raftLog().lastIndex());
  electWithout(2, 3);
  EXPECT_TRUE(hasCommitted(3, 9) && entry(1, 9) == "9/t5")
      << "Nodes 1 and 3 are a majority, so they must commit the next leader's entry 9.";
}

TEST_F(Example, LateFollower) {
  elect();
  catchUp();
  proposeWithSlowDisk();
  write(1);
  settle();
  report("all messages delivered");
  EXPECT_TRUE(hasCommitted(3, 9))
      << "A follower that missed the broadcast must be notified.";
  EXPECT_EQ(committed(2), 9) << "The broadcast must notify node 2 of the commit.";
}

TEST_F(Example, Whole) {
  elect();
  roundTrip(1, 2);
  report("node 2 stores " + entry(2, 7));
  EXPECT_EQ(committed(1), 6) << "An entry of an earlier term must not be committed yet.";
  roundTrip(1, 2);
  report("node 2 stores " + entry(2, 8));
  EXPECT_EQ(committed(1), 8) << "The no-op entry is on a majority, so it is committed.";
  catchUp();
  report("node 3 catches up");
  proposeWithSlowDisk();
  report("node 2 stores " + entry(2, 9));
  EXPECT_EQ(committed(1), 8) << "The leader's copy must not count before it is on disk.";
  write(1);
  report("node 1 stores " + entry(1, 9));
  EXPECT_EQ(committed(1), 9) << "The leader's copy must count once it is on disk.";
  settle({1});
  EXPECT_FALSE(hasCommitted(2, 9)) << "No message has told node 2 of the commit.";
  electWithout(1, 2);
  EXPECT_TRUE(hasCommitted(2, 9) && hasCommitted(3, 9) && entry(3, 9) == "9/t4")
      << "A committed entry must outlive its leader.";
}

// What "Repair it" requires besides the runs.
using Repair = Example;

TEST_F(Repair, CommitsAnEntryOfTheLeadersTerm) {
  elect(3);
  roundTrip(1, 2);
  EXPECT_EQ(committed(1), 6) << "Entry 7/t3 is not from term 4, so it must not count.";
  propose(1);
  write(1);
  roundTrip(1, 2);
  ASSERT_EQ(committed(1), 8)
      << "A majority has entry 8/t4, but not entry 9, so the commit index must be 8.";
}

TEST_F(Repair, AnnouncesOnlyANewCommitIndex) {
  elect();
  catchUp();
  proposeWithSlowDisk();
  ASSERT_EQ((*this)[1].msgs().size(), 0)
      << "Node 2's acknowledgement commits nothing, so there is nothing to announce.";
  write(1);
  settle({3});
  EXPECT_EQ(committed(2), 9) << "The leader must commit entry 9, and notify node 2.";
}

TEST_F(Repair, CountsTheLeadersCopyAfterTheWrite) {
  elect();
  catchUp();
  step({.type = MsgProp, .to = 1, .from = 1, .entries = raftpb::Entries(2)});
  EXPECT_EQ(entry(1, 10), "10/t4") << "The two proposed entries must be appended.";
  for (const Message& m : std::exchange((*this)[1].msgs(), {})) step(m);
  EXPECT_EQ(of(1).match(), 8) << "The leader's copy must not count before the write.";
  write(1);
  ASSERT_EQ(of(1).match(), 10) << "After the write, the leader must count both entries.";
  write(2);
  deliver(2, 1);
  EXPECT_EQ(committed(1), 9) << "The leader and node 2 are a majority for entry 9.";
}

TEST_F(Repair, NotifiesOnlyTheLateFollower) {
  elect();
  catchUp();
  proposeWithSlowDisk();
  write(1);
  deliver(1, 2);
  roundTrip(1, 3);
  for (const Message& m : network) {
    EXPECT_NE(m.to, 2) << "Node 2 knows the commit index, so it needs no second message.";
  }
}

}  // namespace
}  // namespace story
