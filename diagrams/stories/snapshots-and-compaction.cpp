// The story of the chapter "Snapshots and log compaction". The expectations are the
// claims of its text.
#include "raw_node.hpp"

namespace story {
namespace {

const Line kPause{.name = "pause",
                  .file = "code/raft/raft_snapshot.cpp",
                  .text = "pr.becomeSnapshot(",
                  .show = "{toString(pr)}",
                  .before = true};
const Line kConnects{
    .name = "connects",
    .file = "code/raft/raft_snapshot.cpp",
    .text = "if (pr.match() + 1 <",
    .show = "match + 1 = {pr.match() + 1}, firstIndex = {raftLog_.firstIndex()}",
    .before = true};
const Line kKnown{.name = "known",
                  .file = "code/raft/tracker/progress.cpp",
                  .text = "const Index known",
                  .show = "max({match_}, {pendingSnapshot_}) = {known}"};

constexpr Index kFirstShown = 9;
const std::string kPaused = "StateSnapshot match=11 next=14 paused pendingSnap=13";

// Starts a row at the first index shown. `prefix` stands for the entries that it lacks.
Row tail(Row row, Cell prefix) {
  if (row.from > kFirstShown) {
    prefix.span = row.from - kFirstShown;
    row.cells.insert(row.cells.begin(), prefix);
  } else {
    row.cells.erase(row.cells.begin(), row.cells.begin() + (kFirstShown - row.from));
  }
  row.from = kFirstShown;
  return row;
}

Row snapshotRow(const std::string& label, const raftpb::Snapshot& snapshot) {
  const auto& at = snapshot.metadata;
  return tail({.label = label, .from = at.index + 1, .isEvent = true},
              {.text = "snapshot"})
      .with({fact("ends at", entryId(at.index, at.term)),
             fact("data", snapshot.data.view())});
}

Row response(const Message& m) {
  if (!m.reject) return messageRow(m).with({fact("acknowledges", m.index)});
  return messageRow(m).with({{"rejection"}, fact("log ends at", m.rejectHint)});
}

struct Snapshots : testing::Test, Cluster<Node> {
  Story story{kFirstShown, 14};
  std::map<Index, raftpb::Snapshot> states;  // the application's state after each entry

  Node& node(NodeId id) { return nodes.at(id); }
  const raft::RaftLog& log(NodeId id) { return node(id).raft.raftLog(); }
  const raft::tracker::Progress& progress() {
    return node(1).raft.tracker().progress.at(3);
  }

  Row leaderLog() {
    Row result = tail(row(1), {.text = "compacted", .look = "absent"});
    result.below = {pointer("firstIndex", log(1).firstIndex())};
    result.note.clear();
    return result;
  }

  Row leader() {
    Row result = leaderLog();
    result.label = "node 1, tracking node 3";
    result.above = {pointer("match", progress().match()),
                    pointer("next", progress().next())};
    return result.with({fact("", name(progress().state())),
                        fact("pendingSnapshot", progress().pendingSnapshot())});
  }

  Row follower() {
    Row result = row(3);
    result.from = log(3).firstIndex();
    result.note = {fact("commit", log(3).committed()), fact("applied", log(3).applied())};
    return tail(result, {.text = "snapshot",
                         .look = log(3).hasNextOrInProgressSnapshot() ? "waiting" : ""});
  }

  Row disk() {
    Row result = tail(diskRow("node 3's disk", *node(3).storage), {.text = "snapshot"});
    result.commit = node(3).storage->initialState().hardState.commit;
    return result.with({fact("commit", *result.commit)});
  }

  void commitWithoutNode3() {
    nodes.clear();
    network.clear();
    for (const NodeId id : {1, 2, 3}) add({.id = id}, {1, 2, 3});
    node(1).apply = [this](const Ready& rd) {
      for (const auto& e : rd.committedEntries) {
        const std::string data = text(states[e.index - 1].data.view(), e.data.view());
        states[e.index] = *node(1).storage->createSnapshot(
            e.index, raftpb::ConfState{.voters = {1, 2, 3}}, data);
      }
    };
    local(1, MsgHup);
    settle();
    while (log(1).lastIndex() < 11) propose(1, "");
    write(1);
    settle();
    propose(1, "red");
    propose(1, "blue");
    write(1);
    settle({3});
    EXPECT_FALSE(node(1).storage->compact(12));
  }

  // Heals the partition, and returns node 3's rejection.
  Message heal() {
    local(1, MsgBeat);
    roundTrip(1, 2);
    roundTrip(1, 3);
    return roundTrip(1, 3);
  }

  // Returns to the moment at which the snapshot is in flight, and returns its message.
  Message branch() {
    commitWithoutNode3();
    heal();
    story.startFrom({leader()});
    return take(1, 3);
  }

  void catchUp() {
    commitWithoutNode3();
    EXPECT_EQ(states.at(13).data.view(), "redblue");
    Row behind = follower();
    behind.below = {pointer("needs", log(3).lastIndex() + 1)};
    story.draw("compact",
               {snapshotRow("node 1's snapshot", states.at(13)), leaderLog(), behind});

    story.startFrom({leader(), follower(), disk()});
    const Message rejection = heal(), snapshot = take(1, 3);
    EXPECT_EQ(values(kPause, "before the call"), "StateProbe match=11 next=12");
    EXPECT_EQ(toString(progress()), kPaused);
    const Row sent = snapshotRow(messageRow(snapshot).label, *snapshot.snapshot);
    story.draw("send", {leader(), response(rejection), sent});

    step(snapshot);
    EXPECT_FALSE(node(3).raft.promotable());
    EXPECT_EQ(log(3).applied(), 11);
    story.draw("restore", {sent, follower(), disk()},
               {.legend = {{.text = "not yet on disk", .look = "waiting"}}});

    write(3);
    EXPECT_EQ(log(3).applied(), 13);
    const Message acknowledgement = deliver(3, 1);
    story.draw("write", {follower(), disk(), response(acknowledgement)});
    values(kConnects, "acknowledgement of 13");
    EXPECT_EQ(toString(progress()), "StateReplicate match=13 next=14");
    story.draw("resume", {leader(), response(acknowledgement)});
  }

  void deliverAnOlderSnapshot() {
    Message older = branch();
    older.snapshot = std::make_shared<const raftpb::Snapshot>(states.at(12));
    deliver(older);
    EXPECT_EQ(deliver(3, 1).index, 12);
    values(kConnects, "acknowledgement of 12");
    EXPECT_EQ(take(1, 3).entries.front().index, 13);
  }

  void changeTheTermDuringTheWrite() {
    step(branch());
    const Ready rd = node(3).raw.ready();
    local(2, MsgHup);
    step(take(2, 3));
    node(3).save(rd);
    node(3).raw.advance(rd);
    EXPECT_EQ(node(3).raw.term(), 2);
    EXPECT_EQ(log(3).applied(), 13);
  }

  void report() {
    branch();
    node(1).raw.reportSnapshot(3, raft::SnapshotStatus::SnapshotFinish);
    values(kKnown, "success");
    EXPECT_EQ(toString(progress()), "StateProbe match=11 next=14 paused");

    branch();
    node(3).restart();
    local(1, MsgBeat);
    propose(1, "green");
    write(1);
    settle();
    EXPECT_EQ(toString(progress()), kPaused);
    node(1).raw.reportSnapshot(3, raft::SnapshotStatus::SnapshotFailure);
    values(kKnown, "failure");
    EXPECT_EQ(toString(progress()), "StateProbe match=11 next=12 paused");
    local(1, MsgBeat);
    settle();
    EXPECT_EQ(node(3).storage->snapshot()->data.view(), "redbluegreen");
  }

  // Checks step 4's picture of a follower that has reached entry 20.
  void compareThreeSnapshots() {
    Message m = branch();
    for (const Index end : {12, 13, 22}) {
      nodes.erase(3);
      add({.id = 3}, {1, 2, 3}, std::vector<raft::Term>(20, 1),
          {.term = 1, .commit = 12});
      raftpb::Snapshot snapshot = *m.snapshot;
      snapshot.metadata.index = end;
      m.snapshot = std::make_shared<const raftpb::Snapshot>(snapshot);
      deliver(m);
      EXPECT_EQ(log(3).committed(), end);
      EXPECT_EQ(take(3, 1).index, end);
      EXPECT_EQ(log(3).allEntries().size(), end == 22 ? 0 : 20);
    }
  }
};

TEST_F(Snapshots, Story) {
  catchUp();
  compareThreeSnapshots();
  changeTheTermDuringTheWrite();
  deliverAnOlderSnapshot();
  report();
}

}  // namespace
}  // namespace story
