// The story of the chapter "Asynchronous storage writes". The expectations are the claims
// of its text.
#include <deque>

#include "raw_node.hpp"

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

struct AsyncWrites : testing::Test {
  Story story{11, 13};
  Cluster<AsyncNode> cluster;

  AsyncNode& node1() { return cluster.nodes.at(1); }
  const raft::RaftLog& log() { return cluster[1].raftLog(); }

  // Starts a cluster as the scenes do: every node has applied entry 11/t1.
  void start(const std::vector<NodeId>& voters, NodeId leader) {
    cluster.nodes.clear();
    cluster.network.clear();
    for (const NodeId id : voters) {
      const auto storage = raft::test::disk(voters);
      auto snapshot = *storage->snapshot();
      snapshot.metadata.index = 10;
      snapshot.metadata.term = 1;
      EXPECT_FALSE(storage->applySnapshot(snapshot));
      raft::Config config{.id = id};
      config.asyncStorageWrites = true;
      cluster.nodes.try_emplace(id, config, storage);
    }
    cluster.local(leader, MsgHup);
    cluster.settle();
    EXPECT_EQ(log().applied(), 11);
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
    story.draw("apply", {memory(), disk(1), entriesRow("apply queue", entries)},
               {.guides = {{.at = log().unstable().offset() - 0.5,
                            .text = "applying stops here"}}});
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
    const Message first = node1().reports.at(0);
    const Row report{.label = "report of write 1",
                     .from = first.index,
                     .cells = {{.term = first.logTerm}},
                     .note = {fact("stamped with term", first.term)}};
    auto state = rows();
    state.front().note = {fact("current term", cluster[1].term())};
    state.insert(state.begin(), report);
    state.back().below = {{.at = first.index, .text = "overwritten by write 2"}};
    story.startFrom({});
    story.draw("stale", state,
               {.arrows = {{.from = first.index,
                            .to = first.index,
                            .text = "same entry",
                            .rows = {1, 2}}},
                .legend = {kUnstable}});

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

}  // namespace
}  // namespace story
