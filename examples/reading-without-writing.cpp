// The story of the chapter "ReadIndex". The expectations are the claims of its text.
#include "raw_node.hpp"

namespace story {

using raft::ReadOnly;

// A copy of ReadOnly's private fields. raw_node.hpp explains how a story can read them.
struct Queue {
  std::deque<raft::ReadIndexRequest> waiting;
  std::uint64_t confirmed;
  std::map<NodeId, std::uint64_t> acks;
};
Queue fieldsOf(const ReadOnly& reads);

template <auto... field>
struct ReadOnlyFields {
  friend Queue fieldsOf(const ReadOnly& reads) { return {(reads.*field)...}; }
};
template struct ReadOnlyFields<&ReadOnly::unconfirmedReads_, &ReadOnly::confirmedReads_,
                               &ReadOnly::acks_>;

namespace {

const Line kDequeue{.name = "dequeue",
                    .file = "code/raft/read_only.cpp",
                    .text = "const auto end =",
                    .show = "begin + ({confirmed} - {confirmedReads_})"};
const Line kOwnTerm{.name = "own-term",
                    .file = "code/raft/raft_read.cpp",
                    .text = "return raftLog_.zeroTermOnOutOfBounds",
                    .show =
                        "term({raftLog_.committed()}) = "
                        "{*raftLog_.term(raftLog_.committed())}, term_ = {term_}",
                    .before = true};

// Returns a heartbeat or its response, drawn at the read number that it carries.
Row numbered(const Message& m) {
  Row row = messageRow(m);
  row.from = raft::readsIn(m.context);
  row.cells = {{.text = text(row.from)}};
  return row;
}

struct Reads : testing::Test, Cluster<Node> {
  Story numbers{1, 4, "read"};
  std::map<NodeId, std::vector<raft::ReadState>> states;

  const raft::RaftLog& log(NodeId id) { return (*this)[id].raftLog(); }
  Queue queue() { return fieldsOf(std::get<raft::Leader>((*this)[1].role()).readOnly); }

  void read(NodeId id, const std::string& context) {
    nodes.at(id).raw.readIndex(context);
    write(id);
  }

  // Returns and forgets the read states that a node's application has received.
  std::string answers(NodeId id) {
    std::string out;
    for (const auto& state : std::exchange(states[id], {})) {
      out += text(out.empty() ? "" : " ", state.requestCtx.view(), "@", state.index);
    }
    return out;
  }

  // Returns node 1's queue, and the highest number that it has received from each node.
  std::vector<Row> leader() {
    Queue q = queue();
    Row reads{.title = "Stored on node 1", .label = "queue"};
    if (q.confirmed > 0) {
      reads.cells = {{.text = "confirmed", .look = "absent", .span = q.confirmed}};
    }
    for (const auto& one : q.waiting) {
      reads.cells.push_back({.text = text(one.request.entries.front().data.view())});
    }
    std::vector<Row> rows = {reads.with({fact("recorded index", q.waiting.at(0).index)})};
    for (const NodeId id : {1, 2, 3}) {
      rows.push_back({.label = text("acks from node ", id),
                      .cells = std::vector<Cell>(q.acks[id], {.look = "filled"}),
                      .note = {fact("highest", q.acks[id])}});
    }
    return rows;
  }

  void drawResponse(const std::string& name, const Message& response) {
    std::vector<Row> rows = leader();
    rows.push_back(numbered(response).under("Received"));
    numbers.draw(name, rows,
                 {.guides = {{.at = queue().confirmed + 0.5,
                              .text = "quorum",
                              .look = "focus",
                              .rows = {1, 4}}}});
  }

  void writeRed() {
    nodes.clear();
    network.clear();
    for (const NodeId id : {1, 2, 3}) {
      add({.id = id}, {1, 2, 3});
      nodes.at(id).apply = [this, id](const Ready& rd) {
        for (const auto& state : rd.readStates) states[id].push_back(state);
      };
    }
    local(1, MsgHup);
    settle();
    while (log(1).lastIndex() < 11) propose(1, "red");
    write(1);
    settle();
  }

  // Commits entry 12 without node 3. Node 2 has not yet received the new commit index.
  void writeBlue() {
    propose(1, "blue");
    write(1);
    roundTrip(1, 2);
    EXPECT_EQ(log(1).committed(), 12);
  }

  void readOnTheLeader() {
    for (const char* context : {"a", "b", "c"}) read(1, context);
    take(1, 2);
    const Message second = take(1, 2);
    network.clear();
    numbers.startFrom(leader());
    EXPECT_EQ(answers(1), "");

    deliver(second);
    drawResponse("confirm", deliver(2, 1));
    values(kDequeue, "reads a and b");
    EXPECT_EQ(answers(1), "a@11 b@11");

    local(1, MsgBeat);
    EXPECT_EQ(raft::readsIn(roundTrip(1, 2).context), 3);
    values(kDequeue, "later, read c");
    EXPECT_EQ(answers(1), "c@11");
    settle();
  }

  // Branches from the commit of entry 12.
  void readOnANewLeader() {
    writeRed();
    writeBlue();
    network.clear();
    local(2, MsgHup);
    roundTrip(2, 3);
    read(2, "f");
    EXPECT_EQ(values(kOwnTerm, "just elected"), "term(11) = 1, term_ = 2");
    EXPECT_EQ(answers(2), "");
    settle({1});
    values(kOwnTerm, "after the first commit");
    EXPECT_EQ(answers(2), "f@13");
  }
};

TEST_F(Reads, Story) {
  writeRed();
  readOnTheLeader();
  readOnANewLeader();
}

// An application whose store holds one value.
struct Store {
  Index applied = 0;
  std::string color;
  std::vector<raft::ReadState> waiting;
  std::function<void(const raft::ReadState&)> reply;

  void apply(const raftpb::Entry& entry) {
    applied = entry.index;
    if (!entry.data.empty()) color = entry.data.view();
  }

  void applyThenReply(const Ready& rd) {
    for (const auto& entry : rd.committedEntries) apply(entry);
    for (const auto& read : rd.readStates) reply(read);
  }

  void replyWhenApplied(const Ready& rd) {
    for (const auto& entry : rd.committedEntries) apply(entry);
    for (const auto& read : rd.readStates) waiting.push_back(read);
    const auto isDue = [&](const auto& read) { return read.index <= applied; };
    for (const auto& read : waiting) {
      if (isDue(read)) reply(read);
    }
    std::erase_if(waiting, isDue);
  }
};  // Store

struct Example : Reads {
  Story logs{11, 13};
  std::map<NodeId, Store> stores;
  void (Store::*serve)(const Ready&) = &Store::replyWhenApplied;
  std::set<NodeId> unreachable;
  std::string latest = "red";  // the last write that has completed
  std::map<std::string, std::string> replies;
  int diskWrites = 0;
  bool isQuiet = false;

  void SetUp() override {
    writeRed();
    for (const NodeId id : {1, 2, 3}) {
      for (const auto& entry : log(id).allEntries()) stores[id].apply(entry);
      stores[id].reply = [this, id](const auto& read) { reply(id, read); };
      nodes.at(id).apply = [this, id](const Ready& rd) { process(id, rd); };
    }
  }

  void process(NodeId id, const Ready& rd) {
    if (rd.hardState || !rd.entries.empty()) ++diskWrites;
    for (const auto& read : rd.readStates) {
      states[id].push_back(read);
      if (!isQuiet) say("  node ", id, " gets read index ", read.index);
    }
    (stores[id].*serve)(rd);
  }

  void reply(NodeId id, const raft::ReadState& read) {
    const Store& store = stores[id];
    replies[text(read.requestCtx.view())] = store.color;
    if (isQuiet) return;
    say("  node ", id, " has applied ", store.applied, ", and replies ", store.color,
        store.color == latest ? "" : ": STALE");
  }

  void ask(NodeId id, const std::string& context) {
    say("read ", context, " arrives at node ", id, " (", roleOf((*this)[id]),
        ", commit index ", log(id).committed(), ")");
    read(id, context);
  }

  void get(NodeId id, const std::string& context) {
    ask(id, context);
    settle(unreachable);
  }

  void completeWrite(NodeId id) {
    latest = stores[id].color;
    say("node ", id, " commits ", latest, " as entry ", log(id).committed(),
        "; the write completes");
  }

  void replaceLeaderAndWriteBlue() {
    unreachable = {1};
    local(2, MsgHup);
    settle(unreachable);
    say("node 1 is partitioned; node 2 wins term ", (*this)[2].term());
    propose(2, "blue");
    write(2);
    settle(unreachable);
    completeWrite(2);
  }

  // Reads on node 1, and returns node 3's heartbeat response instead of delivering it.
  Message getWithDelayedResponse(const std::string& context) {
    ask(1, context);
    if (network.empty()) local(1, MsgBeat);  // the first attempt sends no heartbeats
    deliver(1, 3);
    const Message delayed = take(3, 1);
    say("  node 2 responds; node 3's response is delayed");
    settle();
    return delayed;
  }

  void deliverLate(const Message& response) {
    step(response);
    say("  node 3's late response arrives: acks_[3] = ", queue().acks[3]);
    write(1);
  }

  void expectNoReply(const std::string& context) {
    if (!replies.contains(context)) say("  no reply to read ", context);
    EXPECT_FALSE(replies.contains(context)) << "A replaced leader must answer no read.";
  }

  void healPartition() {
    unreachable.clear();
    local(2, MsgBeat);
    deliver(2, 1);
    say("the partition ends; node 1 becomes a ", roleOf((*this)[1]));
  }

  void getOnAllNodes(int count) {
    isQuiet = true;
    diskWrites = 0;
    int fresh = 0;
    for (int i = 0; i < count; ++i) {
      read(1 + i % 3, text(i));
      settle();
      fresh += replies[text(i)] == latest;
    }
    say(count, " more reads: ", fresh, " ", latest, ", ", diskWrites, " disk writes");
    EXPECT_EQ(fresh, count) << "Every read must return the completed write.";
  }

  // Returns a node's log from index 11 on, with each entry's value.
  Row colors(NodeId id) {
    Row result = row(id);
    for (const auto& entry : log(id).allEntries()) {
      result.cells[entry.index - 1].text =
          entry.data.empty() ? "no-op" : entry.data.view();
    }
    result.cells.erase(result.cells.begin(), result.cells.begin() + 10);
    result.from = 11;
    return result;
  }

  void writeBlueWithoutNode3() {
    writeBlue();
    settle({3});
    completeWrite(1);
  }

  void drawLateResponse() {
    const bool isStale = replies.contains("b");
    drawLanes(
        "late",
        {{.label = "node 1",
          .bars = {{.from = 0, .to = 3, .text = "read a"},
                   {.from = 8,
                    .to = 12,
                    .text = isStale ? "read b: red" : "read b waits",
                    .look = isStale ? "bad" : "waiting"}}},
         {.label = "node 3",
          .bars = {{.from = 0, .to = 3.5, .text = "follows node 1"},
                   {.from = 3.5, .to = 12, .text = "follows node 2"}},
          .below = {{.at = 6.5, .text = "blue is committed"}}}},
        {.arrows = {{.from = 0.3, .to = 1, .rows = {1, 2}},
                    {.from = 1.5,
                     .to = 10,
                     .text = isStale ? "response" : text("number ", queue().acks[3]),
                     .rows = {2, 1}}}});
  }
};

TEST_F(Example, Partition) {
  replaceLeaderAndWriteBlue();
  get(1, "a");
  expectNoReply("a");
  if (states[1].empty()) return;
  Row old = colors(1);
  old.above = {{.at = states[1][0].index, .text = "read index", .look = "bad"}};
  logs.draw("replaced", {old, colors(2), colors(3)},
            {.legend = {{.text = "term 1", .term = 1}, {.text = "term 2", .term = 2}}});
}

TEST_F(Example, NewLeader) {
  writeBlue();
  completeWrite(1);
  network.clear();
  local(2, MsgHup);
  roundTrip(2, 3);
  say("node 1 crashes; node 2 wins term ", (*this)[2].term());
  unreachable = {1};
  get(2, "a");
  ASSERT_FALSE(states[2].empty()) << "The new leader must answer the read in the end.";
  EXPECT_GE(states[2][0].index, 12) << "A read must include the old leader's writes.";
  EXPECT_EQ(states[2].size(), 1) << "A read must get only one read index.";
  EXPECT_EQ(replies["a"], "blue") << "The client must read the completed write.";
}

TEST_F(Example, LateResponse) {
  const Message late = getWithDelayedResponse("a");
  EXPECT_EQ(replies["a"], "red") << "Node 2's response must confirm read a.";
  replaceLeaderAndWriteBlue();
  get(1, "b");
  if (!queue().waiting.empty()) numbers.draw("queue", leader());
  deliverLate(late);
  expectNoReply("b");
  drawLateResponse();
}

TEST_F(Example, HastyFollower) {  // shows harm
  serve = &Store::applyThenReply;
  writeBlueWithoutNode3();
  ask(3, "a");
  Row behind = colors(3);
  behind.below = {{.at = stores[3].applied, .text = "applied, and read", .look = "bad"}};
  settle();
  EXPECT_EQ(replies["a"], "red") << "The read index must arrive before its entry.";
  behind.above = {pointer("read index", states[3].at(0).index)};
  logs.draw("wait", {colors(1), behind});
}

TEST_F(Example, Follower) {
  writeBlueWithoutNode3();
  get(3, "a");
  EXPECT_EQ(replies["a"], "blue") << "A follower must return the completed write.";
}

TEST_F(Example, Whole) {
  const Message late = getWithDelayedResponse("a");
  replaceLeaderAndWriteBlue();
  get(1, "b");
  deliverLate(late);
  healPartition();
  expectNoReply("b");
  get(1, "c");  // the retry
  getOnAllNodes(300);
  EXPECT_EQ(replies["c"], "blue") << "The retry must return the completed write.";
  EXPECT_EQ(diskWrites, 0) << "A read must write nothing.";
}

using Repair = Example;

TEST_F(Repair, ReturnsTheCommitIndexOnceAQuorumResponds) {
  propose(1, "blue");
  write(1);
  deliver(1, 2);
  step(take(2, 1));  // commits entry 12, which is not applied yet
  propose(1, "green");
  read(1, "a");
  EXPECT_EQ(answers(1), "") << "The leader must not answer before a follower responds.";
  ASSERT_GT(std::ranges::count(network, MsgHeartbeat, &Message::type), 0)
      << "The leader must send heartbeats at once, and not wait for its timer.";
  settle({3});
  ASSERT_FALSE(states[1].empty())
      << "The leader and node 2 are a quorum, so both must count for the queued read.";
  EXPECT_EQ(answers(1), "a@12")
      << "The read must get the commit index at its arrival, 12, exactly once.";
}

TEST_F(Repair, ConfirmsTheReadsUpToTheEchoedNumber) {
  for (const char* context : {"a", "b", "c"}) read(1, context);
  take(1, 2);
  const Message second = roundTrip(1, 2);
  ASSERT_EQ(answers(1), "a@11 b@11")
      << "A response that echoes 2 must confirm reads 1 and 2, but not read 3.";
  read(1, "d");
  deliver(second);
  ASSERT_EQ(answers(1), "") << "A duplicate of that response must confirm nothing more.";
  roundTrip(1, 2);
  EXPECT_EQ(answers(1), "c@11") << "The next response echoes 3, and must confirm read 3.";
}

}  // namespace
}  // namespace story
