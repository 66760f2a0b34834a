// The story of the chapter "Asynchronous storage writes". The expectations are the claims
// of its text.
#include <deque>

#include "raw_node.hpp"

#ifndef __wasm__
#include "csp/select.hpp"
#include "node/locked_storage.hpp"
#include "node/start.hpp"
#include "node/storage_threads.hpp"
#include "threads.hpp"
#endif

namespace story {
namespace {

const Cell kUnstable{.text = "in the unstable log", .look = "waiting"};

// A RawNode with two queues in place of the storage threads.
struct AsyncNode : Node {
  using Node::Node;

  // Routes all Readies, and empties both queues unless the node is slow. Returns the
  // messages for other nodes.
  std::vector<Message> write() {
    for (base::LoopLimit limit(raft::test::kReadiesEnd); raw.hasReady(); ++limit) {
      const Ready rd = raw.ready();
      for (const Message& m : rd.messages) route(m);
      while (!isSlow && !appends.empty()) finishWrite();
      while (!isSlow && !applies.empty()) respond(applies);
    }
    return std::exchange(outbox, {});
  }

  void route(Message m) {
    if (m.type == MsgStorageAppend) return appends.push_back(m);
    if (m.type == MsgStorageApply) return applies.push_back(m);
    if (m.to != raft.id()) return outbox.push_back(m);
    if (m.type == MsgStorageAppendResp && delaysReports) return reports.push_back(m);
    EXPECT_FALSE(raw.step(std::move(m)));
  }

  void finishWrite() {
    const Message& m = appends.at(0);
    storage->append(m.entries);
    if (m.term != 0)
      storage->setHardState({.term = m.term, .vote = m.vote, .commit = m.commit});
    ++finishedWrites;
    respond(appends);
  }

  // Removes a queue's first message, and delivers its responses.
  void respond(std::deque<Message>& queue) {
    for (const Message& m : queue.at(0).responses) route(m);
    queue.pop_front();
  }

  std::deque<Message> appends, applies;
  std::vector<Message> outbox, reports;
  bool isSlow = false, delaysReports = false;
  int finishedWrites = 0;
};

Row writeRow(int number, const Message& m) {
  Row row = entriesRow(text("queued write ", number), m.entries);
  row.isEvent = true;
  if (m.term != 0) row.note.push_back({"hard state"});
  std::string responses;
  for (const Message& response : m.responses) {
    EXPECT_TRUE(response.type == MsgAppResp || response.type == MsgStorageAppendResp);
    responses += text(responses.empty() ? "" : ", ",
                      response.type == MsgAppResp ? "ack" : "report");
  }
  return row.with({fact("responses:", responses)});
}

raft::Config asyncConfig(NodeId id) {
  return {.id = id, .asyncStorageWrites = true};
}

std::shared_ptr<raft::MemoryStorage> diskUpTo10(const std::vector<NodeId>& voters) {
  const auto storage = raft::test::disk(voters);
  auto snapshot = *storage->snapshot();
  snapshot.metadata.index = 10;
  snapshot.metadata.term = 1;
  EXPECT_FALSE(storage->applySnapshot(snapshot));
  return storage;
}

struct AsyncWrites : testing::Test {
  Story story{11, 13};
  Cluster<AsyncNode> cluster;

  AsyncNode& node1() { return cluster.nodes.at(1); }
  const raft::RaftLog& log() { return cluster[1].raftLog(); }
  raft::Storage& diskOf(NodeId id) { return *cluster.nodes.at(id).storage; }

  // Starts a cluster as the scenes do: every node has applied entry 11/t1.
  void start(const std::vector<NodeId>& voters, NodeId leader) {
    cluster.nodes.clear();
    cluster.network.clear();
    for (const NodeId id : voters) {
      cluster.nodes.try_emplace(id, asyncConfig(id), diskUpTo10(voters));
    }
    cluster.local(leader, MsgHup);
    cluster.settle();
    EXPECT_EQ(log().applied(), 11) << "Node 1 must write, report and apply entry 11.";
    node1().finishedWrites = 0;
  }

  Row memory() {
    Row row = logRow(cluster[1]);
    row.label = "node 1: log";
    row.note = {fact("commit index", log().committed())};
    return row;
  }

  Row disk(NodeId id) {
    Row row = diskRow(text("node ", id, ": disk"), *cluster.nodes.at(id).storage);
    row.commit.reset();
    return row;
  }

  // Returns node 1's log, queued writes and disk, followed by `more`.
  std::vector<Row> rows(const std::vector<Row>& more = {}) {
    std::vector<Row> result = {memory()};
    int number = node1().finishedWrites;
    for (const Message& m : node1().appends) result.push_back(writeRow(++number, m));
    result.push_back(disk(1));
    result.insert(result.end(), more.begin(), more.end());
    return result;
  }

  Row followers() {
    Row row = disk(2);
    EXPECT_EQ(row.cells, disk(3).cells);
    row.label = "followers' disks";
    return row;
  }

  void handOutAndCommit() {
    start({1, 2, 3}, 1);
    node1().isSlow = true;
    story.startFrom(rows({followers()}));
    for (const char* data : {"blue", "green"}) {
      cluster.propose(1, data);
      cluster.write(1);
    }
    EXPECT_EQ(node1().appends.size(), 2);
    EXPECT_EQ(cluster.network.size(), 4);
    story.draw("queue", rows({followers()}), {.legend = {kUnstable}});

    for (const NodeId id : {2, 2, 3, 3}) cluster.deliver(1, id);
    for (const NodeId id : {2, 2, 3, 3}) cluster.step(cluster.take(id, 1));
    cluster.write(1);
    EXPECT_EQ(log().committed(), 13);
    EXPECT_EQ(node1().appends.at(2).commit, 13);
    EXPECT_EQ(node1().storage->lastIndex(), 11);
    EXPECT_TRUE(node1().applies.empty());
    story.draw("commit", rows({followers()}));
  }

  void reportAndApply() {
    node1().finishWrite();
    EXPECT_EQ(log().unstable().offset(), 13);
    story.draw("report", rows());

    cluster.write(1);
    const auto entries = node1().applies.at(0).entries;
    EXPECT_EQ(entries.size(), 1);
    node1().respond(node1().applies);
    EXPECT_EQ(log().applied(), 12);
  }

  // Nodes 4 and 5 elect `id`. The vote request for node 1 is lost.
  void elect(NodeId id) {
    cluster.network.clear();
    cluster.local(id, MsgHup);
    cluster.take(id, 1);
    for (const NodeId voter : {4, 5}) cluster.roundTrip(id, voter);
    EXPECT_EQ(roleOf(cluster[id]), "leader");
  }

  // Plays the scene late_report up to the arrival of the reports.
  void replaceAndRestore() {
    start({1, 2, 3, 4, 5}, 2);
    node1().delaysReports = true;
    cluster.propose(2);
    cluster.write(2);
    cluster.deliver(2, 1);
    elect(3);
    cluster.deliver(3, 2);  // the vote request, from which node 2 learns of term 2
    cluster.deliver(3, 1);
    elect(2);
    cluster.roundTrip(2, 1);
    node1().isSlow = true;
    cluster.deliver(2, 1);
  }

  void ignoreStaleReports() {
    auto state = rows();
    state.front().note = {fact("current term", cluster[1].term())};
    story.startFrom({});
    story.draw("stale", state, {.legend = {kUnstable}});

    EXPECT_EQ(*node1().storage->term(12), 2);
    EXPECT_EQ(deliverReport(0), "12/t1 in term 1");
    EXPECT_EQ(deliverReport(1), "12/t2 in term 2");
    EXPECT_EQ(deliverReport(2), "12/t2 in term 3");
    EXPECT_EQ(log().unstable().offset(), 12);
    EXPECT_EQ(*log().term(12), 1);
    node1().finishWrite();
    EXPECT_EQ(deliverReport(3), "13/t3 in term 3");
    EXPECT_EQ(log().unstable().offset(), 14);
  }

  // Delivers a delayed report, and returns its entry and its stamp.
  std::string deliverReport(std::size_t position) {
    const Message m = node1().reports.at(position);
    EXPECT_FALSE(node1().raw.step(Message(m)));
    return text(entryId(m.index, m.logTerm), " in term ", m.term);
  }
};

TEST_F(AsyncWrites, Story) {
  handOutAndCommit();
  reportAndApply();
  replaceAndRestore();
  ignoreStaleReports();
}

// The opening picture is schematic, so this test checks only the order of its events.
TEST(SynchronousWrites, HoldBackTheSecondEntry) {
  Cluster<Node> cluster;
  for (const NodeId id : {1, 2, 3}) {
    cluster.nodes.try_emplace(id, raft::Config{.id = id}, diskUpTo10({1, 2, 3}));
  }
  cluster.local(1, MsgHup);
  cluster.settle();
  Node& leader = cluster.nodes.at(1);
  cluster.propose(1, "blue");
  const Ready first = leader.raw.ready();
  cluster.propose(1, "green");
  leader.save(first);
  leader.raw.advance(first);
  const auto writes = [](const Ready& rd, double from, double duration) {
    return Mark{.from = from,
                .to = from + duration,
                .text = text("write ", rd.messages.at(0).entries.back().index)};
  };
  const Ready second = leader.process();
  EXPECT_EQ(second.entries.at(0).index, 13);
  const Lane slow{.label = "leader's disk",
                  .bars = {writes(first, 0, 6), writes(second, 6, 6)}};
  std::vector<Lane> lanes = {
      slow,
      {.label = "followers' disks",
       .bars = {writes(first, 0.5, 2.2),
                {.from = 2.7, .to = 6.5, .text = "idle", .look = "bad"},
                writes(second, 6.5, 2.2)}},
      slow,
      {.label = "followers' disks",
       .bars = {writes(first, 0.5, 2.2), writes(second, 2.7, 2.2)}}};
  lanes[0].title = "One Ready at a time";
  lanes[2].title = "Asynchronous writes";
  drawLanes("waiting", lanes);
}

#ifndef __wasm__
// Node 1 with its real event loop and storage threads. Each write waits for a permit.
struct ThreadedNode {
  explicit ThreadedNode(const std::shared_ptr<node::LockedStorage>& disk)
      : loop(node::restartNode({.id = 1, .storage = disk, .asyncStorageWrites = true})),
        threads(*loop, {.write =
                            [this, disk](const Message& m) {
                              if (permits.recv()) disk->saveWork(m);
                            },
                        .apply = [](const raftpb::Entries&) {},
                        .send = [this](const Message& m) { outbox.send(m); }}) {}

  // Cuts the power: queued writes and their responses are lost.
  ~ThreadedNode() {
    loop->stop();
    permits.close();
  }

  // Runs the Ready loop until all threads are idle, and returns the messages sent.
  std::vector<Message> run() {
    std::vector<Message> sent;
    for (bool isIdle = false; !isIdle;) {
      settle();
      csp::select(csp::recv(loop->ready(),
                            [&](const raft::ReadyPtr& rd) { threads.carryOut(*rd); }),
                  csp::recv(outbox, [&](const Message& m) { sent.push_back(m); }),
                  csp::otherwise([&] { isIdle = true; }));
    }
    return sent;
  }

  // Lets one write finish. Returns false if none is waiting.
  bool permit() {
    settle();
    if (permits.waitingReceivers() == 0) return false;
    permits.send({});
    return true;
  }

  csp::Channel<csp::Unit> permits = csp::Channel<csp::Unit>::make();
  csp::Channel<Message> outbox = csp::Channel<Message>::make(1000);
  std::unique_ptr<node::Node> loop;
  node::StorageThreads threads;
};

struct Example : AsyncWrites {
  const std::shared_ptr<node::LockedStorage> ownDisk =
      std::make_shared<node::LockedStorage>(std::move(*diskUpTo10({1, 2, 3})));
  std::optional<ThreadedNode> threaded;
  std::function<bool(const Message&)> isLost = [](const Message&) { return false; };

  raft::Status status() { return threaded->loop->status(); }

  // Starts or restarts node 1 with real threads, and makes it a candidate.
  void campaign() {
    for (const NodeId id : {2, 3})
      cluster.nodes.try_emplace(id, asyncConfig(id), diskUpTo10({1, 2, 3}));
    threaded.emplace(ownDisk);
    EXPECT_FALSE(threaded->loop->campaign(csp::background()));
    exchange();
  }

  // Carries messages between the threaded node and its followers until none is left.
  void exchange() {
    for (auto sent = threaded->run(); !sent.empty(); sent = threaded->run()) {
      for (const Message& m : sent) {
        if (isLost(m)) continue;
        if (m.type == MsgVote)
          say("  asks node ", m.to, " for a vote in term ", m.term,
              "; term on disk: ", ownDisk->initialState().hardState.term);
        cluster.deliver(m);
      }
      for (const Message& m : std::exchange(cluster.network, {})) {
        EXPECT_FALSE(threaded->loop->step(csp::background(), m));
      }
    }
  }

  void finishAllWrites() {
    while (threaded->permit()) exchange();
  }

  void propose(const std::string& data) {
    ASSERT_EQ(status().softState.lead, 1) << "Node 1 must win the election.";
    EXPECT_FALSE(threaded->loop->propose(csp::background(), data));
    exchange();
  }

  void proposeIfLeader(const std::string& data) {
    if (status().softState.lead != 1) return say("  remains a candidate");
    say("  leads term ", status().hardState.term, ", and appends ", data);
    propose(data);
  }

  std::string entry12(NodeId id) {
    if (diskOf(id).lastIndex() < 12) return "no entry 12";
    const auto entry = diskOf(id).entries(12, 13, raft::kNoLimit)->at(0);
    return text(entryId(entry.index, entry.term), " ", entry.data.view());
  }

  void sayRow(std::string event) {
    event.resize(24, ' ');
    say(event, std::min(diskOf(2).lastIndex(), diskOf(3).lastIndex()), "         ",
        status().hardState.commit, "      ", ownDisk->lastIndex(), "        ",
        status().applied);
  }
};
#else
using Example = AsyncWrites;
#endif

TEST_F(Example, LostAck) {
  start({1, 2, 3}, 1);
  cluster.propose(1, "blue");
  cluster.write(1);
  cluster.deliver(1, 2);
  say("node 2 acknowledges ", cluster.take(2, 1).index, "; the message is lost");
  for (int retry = 0; retry < 3 && log().committed() < 12; ++retry) {
    cluster.local(1, MsgBeat);
    cluster.roundTrip(1, 2);
    EXPECT_EQ(cluster.deliver(1, 2).type, MsgApp);
    const Message last = cluster.network.back();
    say("node 1 sends another MsgApp; node 2 ",
        last.from == 2 ? text("acknowledges ", last.index) : "sends nothing");
    cluster.settle({3});
  }
  say("the disks end at ", diskOf(1).lastIndex(), " and ", diskOf(2).lastIndex(),
      "; commit index ", log().committed());
  EXPECT_EQ(log().committed(), 12) << "A retry must replace a lost acknowledgement.";
}

TEST_F(Example, PowerCut) {
  start({1, 2, 3}, 1);
  node1().isSlow = true;
  for (const char* data : {"blue", "green"}) {
    cluster.propose(1, data);
    cluster.write(1);
  }
  cluster.settle();
  node1().finishWrite();
  cluster.write(1);
  say("node 1 has committed up to ", log().committed());
  while (!node1().applies.empty()) {
    for (const auto& e : node1().applies.front().entries)
      say("apply thread: applies ", e.index, " (", e.data.view(), ")");
    node1().respond(node1().applies);
  }
  const Index written = diskOf(1).lastIndex();
  say("power cut: log on disk up to ", written, ", state machine at ", log().applied());
  EXPECT_LE(log().applied(), written) << "Only written entries may be applied.";
  EXPECT_GE(log().applied(), 12) << "Entry 12 is written, so it must be applied.";
  if (log().applied() <= written) return;
  Row applied{.label = "node 1: state machine", .from = 11};
  for (Index i = applied.from; i <= log().applied(); ++i) {
    applied.cells.push_back(
        {.text = text(*log().term(i)), .look = i > written ? "bad" : ""});
  }
  story.draw("ahead", {memory(), disk(1), applied}, {.legend = {kUnstable}});
}

TEST_F(Example, TwoCampaigns) {
  say("node 1 campaigns while its disk hangs");
  isLost = [](const Message& m) { return m.to == 3 && m.type == MsgApp; };
  campaign();
  proposeIfLeader("blue");
  const raft::Term savedTerm = ownDisk->initialState().hardState.term;
  say("node 1 restarts in term ", savedTerm, ", and campaigns");
  isLost = [](const Message& m) { return m.to == 2; };
  campaign();
  finishAllWrites();
  proposeIfLeader("green");
  say("node 2 has ", entry12(2), "; node 3 has ", entry12(3));
  EXPECT_EQ(entry12(2), "no entry 12") << "A node must not lead one term twice.";
  EXPECT_EQ(entry12(3), "12/t1 green") << "The second campaign must succeed.";
  if (diskOf(2).lastIndex() < 12) return;
  const std::string term = text("term ", status().hardState.term);
  drawLanes(
      "twice",
      {{.label = "node 1",
        .bars = {{.from = 1, .to = 5, .text = text("leads term ", *diskOf(2).term(12))},
                 {.from = 7, .to = 12, .text = "leads " + term}}},
       {.label = "node 1's disk",
        .bars = {{.from = 0, .to = 6.5, .text = text("term ", savedTerm)},
                 {.from = 6.5, .to = 12, .text = term}}},
       {.label = "node 2",
        .bars = {{.from = 3, .to = 12, .text = entry12(2), .look = "bad"}}},
       {.label = "node 3",
        .bars = {{.from = 8, .to = 12, .text = entry12(3), .look = "bad"}}}},
      {.guides = {{.at = 5, .text = "node 1 crashes"}}});
}

TEST_F(Example, LateReport) {
  replaceAndRestore();
  const auto read = [&](Index i) { return entryId(i, *log().term(i)); };
  const auto sayLog = [&] {
    say("log [", read(12), " ", read(13), "], unstable from ", log().unstable().offset());
  };
  const std::string original = read(12), onDisk = entryId(12, *diskOf(1).term(12));
  const Message& report = node1().reports.at(0);
  say("disk [", onDisk, "]");
  sayLog();
  say("report: ", entryId(report.index, report.logTerm), " is written");
  deliverReport(0);
  sayLog();
  EXPECT_EQ(read(12), original) << "A report must not change what the log contains.";
  drawLanes("race",
            {{.label = "entry 12 in the log",
              .bars = {{.from = 0, .to = 3, .text = original},
                       {.from = 3, .to = 6, .text = onDisk},
                       {.from = 6, .to = 9, .text = original},
                       {.from = 9,
                        .to = 12,
                        .text = read(12),
                        .look = read(12) == original ? "good" : "bad"}}},
             {.label = "first report",
              .bars = {{.from = 1, .to = 9, .text = text(original, " is written")}}},
             {.label = "entry 12 on disk",
              .bars = {{.from = 1, .to = 4, .text = original},
                       {.from = 4, .to = 12, .text = onDisk}}}},
            {.arrows = {{.from = 9, .to = 9, .text = "arrives", .rows = {2, 1}}}});
}

TEST_F(Example, NewTerm) {
  start({1, 2, 3}, 1);
  node1().isSlow = true;
  node1().delaysReports = true;
  cluster.propose(1, "blue");
  cluster.write(1);
  say("node 1 queues the write of entry ", node1().appends.at(0).entries.at(0).index);
  cluster.local(3, MsgHup);
  cluster.deliver(3, 1);
  say("node 1 receives MsgVote, and enters term ", cluster[1].term());
  while (!node1().appends.empty()) {
    node1().reports.clear();
    node1().finishWrite();
    say("write ", node1().finishedWrites, " ends; ",
        node1().reports.empty() ? "no report" : "report of " + deliverReport(0));
  }
  const bool isReleased = log().unstable().offset() == 13;
  say("disk ends at ", diskOf(1).lastIndex(), "; entry 12 ",
      isReleased ? "is released" : "is still unstable");
  EXPECT_TRUE(isReleased) << "A written entry must be released.";
}

TEST_F(Example, Whole) {
  say("node 1 campaigns");
  campaign();
  finishAllWrites();
  say("                        followers  commit  own disk  applied");
  sayRow("elected");
  for (const char* data : {"blue", "green"}) {
    propose(data);
    sayRow(text("proposed ", data));
  }
  for (Index written = ownDisk->lastIndex(); threaded->permit();) {
    exchange();
    const bool hasEntry =
        std::exchange(written, ownDisk->lastIndex()) < ownDisk->lastIndex();
    sayRow(hasEntry
               ? text("wrote entry ", written)
               : text("wrote commit index ", ownDisk->initialState().hardState.commit));
  }
  EXPECT_EQ(status().applied, 13) << "Node 1 must apply both entries in the end.";
  EXPECT_EQ(ownDisk->lastIndex(), 13) << "Node 1 must have written both entries.";
}

using Repair = AsyncWrites;

TEST_F(Repair, QueuesAPromiseBehindEarlierWrites) {
  start({1, 2, 3}, 2);
  node1().isSlow = true;
  cluster.propose(2);
  cluster.write(2);
  cluster.deliver(cluster.deliver(2, 1));  // the same MsgApp arrives twice
  const auto acks = [&] {
    cluster.write(1);
    return std::ranges::count(cluster.network, MsgAppResp, &Message::type);
  };
  EXPECT_EQ(acks(), 0) << "No acknowledgement may leave before entry 12 is on disk.";
  while (!node1().appends.empty()) node1().finishWrite();
  EXPECT_EQ(acks(), 2) << "The repeated MsgApp must be acknowledged as well.";
}

TEST_F(Repair, WritesOnlyIfThereIsDataOrAPromise) {
  start({1, 2, 3}, 1);
  EXPECT_EQ(diskOf(1).initialState().hardState.commit, 11)
      << "A new hard state must be written even if no promise waits for it.";
  cluster.local(1, MsgBeat);
  EXPECT_EQ(node1().finishedWrites, 0) << "A Ready with only heartbeats needs no write.";
}

TEST_F(Repair, StillAppliesUnstableEntriesWithSynchronousWrites) {
  EXPECT_TRUE(RawNode({.id = 1, .storage = diskUpTo10({1})}).applyUnstableEntries())
      << "The synchronous loop writes before it applies, so it need not wait for a "
         "report.";
}

TEST_F(Repair, AcceptsOnlyTheReportsOfTheCurrentTerm) {
  replaceAndRestore();
  EXPECT_EQ(deliverReport(2), "12/t2 in term 3")
      << "A report must name the log's last entry, and carry the node's own term.";
  node1().finishWrite();
  deliverReport(3);
  EXPECT_EQ(log().unstable().offset(), 14)
      << "The report of the last write must release the entries 12 and 13.";
}

TEST_F(Repair, StampsTheReportOfASnapshotAlone) {
  start({1, 2, 3}, 2);
  node1().delaysReports = true;
  const auto snapshot = std::make_shared<raftpb::Snapshot>(*diskOf(2).snapshot());
  snapshot->metadata.index = 20;
  cluster.deliver({.type = MsgSnap, .to = 1, .from = 2, .term = 2, .snapshot = snapshot});
  ASSERT_EQ(node1().reports.size(), 1)
      << "A snapshot without entries needs a report too.";
  EXPECT_TRUE(node1().reports[0].snapshot)
      << "The report must name the written snapshot.";
  EXPECT_EQ(node1().reports[0].term, 2)
      << "Each report must carry the node's term, even a report of a snapshot alone.";
}

}  // namespace
}  // namespace story
