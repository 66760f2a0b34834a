// The story of the chapter "Snapshots and log compaction". The expectations are the
// claims of its text.
#ifndef __wasm__
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#endif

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

  std::string stateOf(NodeId id) {
    return text(node(id).storage->snapshot()->data.view());
  }

  void apply(NodeId id, const Ready& rd) {
    for (const auto& e : rd.committedEntries) {
      if (e.index <= node(id).storage->snapshot()->metadata.index) continue;
      states[e.index] = *node(id).storage->createSnapshot(
          e.index, raftpb::ConfState{.voters = {1, 2, 3}},
          text(stateOf(id), e.data.view()));
    }
  }

  void commitWithoutNode3() {
    nodes.clear();
    network.clear();
    for (const NodeId id : {1, 2, 3}) add({.id = id}, {1, 2, 3});
    for (const NodeId id : {1, 3})
      node(id).apply = [this, id](const Ready& rd) { apply(id, rd); };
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

  // Cuts the power between the two writes of node 3's Ready, in either order.
  void interruptTheWrite() {
    step(branch());
    node(3).storage->setHardState(*node(3).raw.ready().hardState);
    Row wrong = disk().under("Hard state first: the node cannot start");
    wrong.cells.push_back({.text = "missing",
                           .look = "bad",
                           .span = *wrong.commit - node(3).storage->lastIndex()});
    EXPECT_DEATH(node(3).restart(), "the commit index that was saved lies in the log");

    step(branch());
    EXPECT_FALSE(node(3).storage->applySnapshot(*node(3).raw.ready().snapshot));
    Row right = disk().under("Snapshot first: nothing is missing");
    EXPECT_EQ(right.commit, 11);
    right.commit.reset();
    wrong.isEvent = right.isEvent = true;
    story.draw("power-cut", {wrong, right});
    node(3).storage->setHardState({.term = 1, .vote = 1, .commit = 13});
    node(3).restart();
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
  interruptTheWrite();
  report();
}

struct Example : Snapshots {
  using enum raft::SnapshotStatus;

  std::vector<Message> transfers;  // the snapshots that the transport is carrying
  bool hasAborted = false;

  void SetUp() override { commitWithoutNode3(); }

#ifndef __wasm__
  // Tries a message in a child process, because an attempt may fail a RAFT_CHECK.
  bool aborts(const Message& m) {
    const pid_t child = fork();
    if (child == 0) {
      close(STDERR_FILENO);
      std::signal(SIGABRT, _exit);
      std::ignore = node(m.to).raft.step(m);
      _exit(0);
    }
    int status = 0;
    EXPECT_EQ(waitpid(child, &status, 0), child);
    return status != 0;
  }
#else
  bool aborts(const Message&) { return false; }
#endif

  void receive(const Message& m) {
    if (m.to != 3 || !aborts(m)) return void(deliver(m));
    hasAborted = true;
    say("  node 3 aborts");
    ADD_FAILURE() << "A message from the leader must not stop a follower.";
  }

  // Delivers all messages except snapshots, which stay in `transfers`.
  void exchange() {
    write(1);
    for (base::LoopLimit limit(raft::test::kMessagesEnd); !network.empty() && !hasAborted;
         ++limit) {
      const Message m = take(network.front().from, network.front().to);
      if (m.type == MsgSnap) {
        say("  node 1 sends a snapshot up to ", m.snapshot->metadata.index);
        transfers.push_back(m);
      } else {
        receive(m);
      }
    }
  }

  void heartbeat() {
    local(1, MsgBeat);
    for (const Message& m : network) {
      if (m.to == 3 && m.type == MsgHeartbeat)
        say("heartbeat to node 3, with commit index ", m.commit);
    }
    exchange();
  }

  void put(const std::string& data) {
    propose(1, data);
    say("a client writes ", data, " as entry ", log(1).lastIndex());
    exchange();
  }

  void arrive(const Message& m) {
    say("the snapshot up to ", m.snapshot->metadata.index, " reaches node 3");
    receive(m);
    exchange();
  }

  void reportSnapshot(raft::SnapshotStatus status) {
    say("the transport reports ", status == SnapshotFinish ? "success" : "failure");
    node(1).raw.reportSnapshot(3, status);
    say("  Progress: ", toString(progress()));
  }

  void sayState(NodeId id) {
    say("node ", id, ": commit index ", log(id).committed(), ", state ", stateOf(id));
  }
};

TEST_F(Example, SlowTransfer) {
  for (int beat = 0; beat < 3; ++beat) heartbeat();
  say("snapshots in flight: ", transfers.size());
  EXPECT_EQ(transfers.size(), 1) << "One snapshot at a time is enough.";
  EXPECT_EQ(progress().match(), 11) << "Node 3 has not acknowledged the snapshot yet.";
}

TEST_F(Example, Duplicate) {
  heal();
  const Message snapshot = take(1, 3);
  arrive(snapshot);
  put("green");
  put("black");
  ASSERT_EQ(log(3).applied(), 15) << "Node 3 must restore the snapshot, and catch up.";
  EXPECT_FALSE(node(3).storage->compact(14));
  say("node 3 compacts its log up to ", log(3).firstIndex() - 1);
  sayState(3);
  EXPECT_FALSE(log(3).matchTerm({.term = 1, .index = 13}));
  Row ahead = tail(row(3), {.text = "compacted", .look = "absent"});
  ahead.note = {fact("commit", log(3).committed())};
  Story(kFirstShown, 15)
      .draw("ahead", {snapshotRow("late MsgSnap", *snapshot.snapshot), ahead});
  arrive(snapshot);
  if (!hasAborted) sayState(3);
  EXPECT_EQ(log(3).committed(), 15) << "A late snapshot must change nothing.";
  EXPECT_EQ(stateOf(3), "redbluegreenblack") << "Node 3 must keep its newer state.";
}

TEST_F(Example, CrashAfterDelivery) {
  heal();
  step(take(1, 3));
  reportSnapshot(SnapshotFinish);
  node(3).restart();
  say("node 3 restarts; its log ends at ", log(3).lastIndex());
  if (progress().match() > log(3).lastIndex()) {
    Row behind = disk();
    behind.cells.push_back({.text = "never written",
                            .look = "bad",
                            .span = progress().match() - log(3).lastIndex()});
    story.draw("unwritten", {leader(), behind});
  }
  heartbeat();
  ASSERT_EQ(transfers.size(), 1) << "Node 3 needs the snapshot again.";
  arrive(transfers.at(0));
  sayState(3);
  EXPECT_EQ(stateOf(3), "redblue") << "Node 3 must restore the second snapshot.";
  EXPECT_EQ(progress().match(), 13) << "Node 3's acknowledgement must raise match.";
}

TEST_F(Example, Whole) {
  heartbeat();  // starts the first transfer, which stalls
  put("green");
  reportSnapshot(SnapshotFailure);
  heartbeat();  // starts the second transfer
  put("black");
  arrive(transfers.at(1));
  reportSnapshot(SnapshotFinish);  // later than the acknowledgement
  arrive(transfers.at(0));         // the first snapshot, after all
  sayState(1);
  sayState(3);
  EXPECT_EQ(stateOf(3), "redbluegreenblack") << "Node 3 must reach the leader's state.";
}

struct Repair : Example {
  // Offers a snapshot to a node 3 that has the entries 11/t1 to 20/t1, and commit
  // index 12.
  bool restores(Index index, raft::Term term) {
    nodes.erase(3);
    add({.id = 3}, {1, 2, 3}, std::vector<raft::Term>(20, 1), {.term = 2, .commit = 12});
    write(3);
    EXPECT_FALSE(node(3).storage->compact(10));
    return node(3).raft.restore(std::make_shared<const raftpb::Snapshot>(
        raftpb::Snapshot{.metadata = {{.voters = {1, 2, 3, 4}}, index, term}}));
  }
};

TEST_F(Repair, RecordsTheIndexOfTheSnapshotThatItSends) {
  node(1).apply = nullptr;  // the snapshot stays at 13, while entry 14 is committed
  propose(1, "green");
  write(1);
  settle({3});
  EXPECT_TRUE(node(1).raft.maybeSendSnapshot(3, node(1).raft.trk_.progress.at(3)))
      << "The function must report that it has sent a snapshot.";
  EXPECT_EQ(toString(progress()), kPaused)
      << "The leader must pause, and remember the snapshot's own index, 13.";
}

TEST_F(Repair, IgnoresASnapshotThatItHasPassed) {
  EXPECT_FALSE(restores(9, 1)) << "A snapshot below the commit index replaces nothing.";
  EXPECT_EQ(log(3).lastIndex(), 20) << "The follower must keep its log.";
  EXPECT_EQ(log(3).committed(), 12) << "An old snapshot must not move the commit index.";
}

TEST_F(Repair, KeepsALogThatHasTheSnapshotsLastEntry) {
  EXPECT_FALSE(restores(13, 1)) << "The log has 13/t1, so it must not be replaced.";
  EXPECT_EQ(log(3).lastIndex(), 20) << "The entries after the snapshot must stay.";
  EXPECT_EQ(log(3).committed(), 13) << "The snapshot shows that entry 13 is committed.";
}

TEST_F(Repair, ReplacesALogThatIsTooShortOrConflicts) {
  for (const Index end : {22, 13}) {
    EXPECT_TRUE(restores(end, 2)) << "The log lacks the snapshot's last entry, " << end
                                  << "/t2, and must be replaced.";
    EXPECT_EQ(log(3).lastIndex(), end) << "The log must now end with the snapshot.";
    EXPECT_TRUE(node(3).raft.tracker().isMember(4))
        << "The node must adopt the snapshot's member list.";
  }
}

TEST_F(Repair, ProbesAndPausesAfterEitherReport) {
  for (const auto status : {SnapshotFinish, SnapshotFailure}) {
    branch();
    node(1).raw.reportSnapshot(3, status);
    EXPECT_EQ(progress().match(), 11) << "Only node 3's acknowledgement may raise match.";
    EXPECT_EQ(name(progress().state()), "StateProbe")
        << "After either report, the leader must probe.";
    EXPECT_EQ(progress().next(), status == SnapshotFinish ? 14 : 12)
        << "The probe must start at 14 after a success, and at 12 after a failure.";
    EXPECT_TRUE(progress().isPaused())
        << "After either report, the leader must pause until node 3 responds.";
  }
}

TEST_F(Repair, IgnoresAReportAfterTheAcknowledgement) {
  for (const auto status : {SnapshotFinish, SnapshotFailure}) {
    deliver(branch());
    deliver(3, 1);
    node(1).raw.reportSnapshot(3, status);
    EXPECT_EQ(toString(progress()), "StateReplicate match=13 next=14")
        << "A report that follows node 3's acknowledgement must change nothing.";
  }
}

}  // namespace
}  // namespace story
