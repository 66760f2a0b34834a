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

constexpr Index kFirstShown = 9;

// Returns a heartbeat or its response, drawn at the read number that it carries.
Row numbered(const Message& m) {
  Row row = messageRow(m);
  row.from = raft::readsIn(m.context);
  row.cells = {{.text = text(row.from)}};
  return row;
}

struct Reads : testing::Test, Cluster<Node> {
  Story numbers{1, 6, "read"};
  Story logs{kFirstShown, 14};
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

  Row tail(NodeId id) {
    Row result = row(id);
    result.cells.erase(result.cells.begin(), result.cells.begin() + kFirstShown - 1);
    result.from = kFirstShown;
    return result;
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
    const Message first = take(1, 2), second = take(1, 2), third = take(1, 2);
    network.clear();
    Row beats = numbered(first).under("Sent to each follower");
    beats.label = "heartbeats";
    for (const Message& m : {second, third}) beats.cells.push_back(numbered(m).cells[0]);
    std::vector<Row> rows = leader();
    rows.push_back(beats);
    numbers.draw("queue", rows);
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

  Row reader() {
    Row result = tail(3);
    const Index index = states[3].at(0).index;
    result.above = {pointer("read index", index)};
    result.below = {pointer("applied", log(3).applied())};
    result.note = {{log(3).applied() < index ? "must wait" : "may read"}};
    return result;
  }

  // Returns node 3's heartbeat response, which the network delays.
  Message readOnAFollower() {
    writeBlue();
    settle({3});
    read(3, "d");
    deliver(3, 1);
    deliver(1, 3);
    const Message delayed = take(3, 1);
    settle();
    EXPECT_EQ(log(3).applied(), 11);
    const Row before = reader().under("The read index arrives");
    local(1, MsgBeat);
    settle();
    EXPECT_EQ(log(3).applied(), 12);
    logs.draw("wait", {before, reader().under("The entry arrives")});
    EXPECT_EQ(answers(3), "d@12");
    return delayed;
  }

  void readOnAReplacedLeader(const Message& delayed) {
    logs.startFrom({tail(1), tail(2)});
    local(2, MsgHup);
    settle({1});
    propose(2, "green");
    write(2);
    settle({1});
    read(1, "e");
    settle({1});
    EXPECT_EQ(log(2).committed(), 14);
    Row old = tail(1), successor = tail(2);
    old.above = {pointer("recorded index", queue().waiting.at(0).index)};
    successor.below = {{.at = log(2).committed(), .text = "e must see this write"}};
    logs.draw("replaced", {old.with({{"partitioned"}}), successor});

    numbers.startFrom(leader());
    drawResponse("delayed", deliver(delayed));
    EXPECT_EQ(queue().acks, (std::map<NodeId, std::uint64_t>{{1, 5}, {2, 4}, {3, 4}}));
    local(2, MsgBeat);
    settle();
    EXPECT_EQ(roleOf((*this)[1]), "follower");
    EXPECT_EQ(answers(1), "");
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
  readOnAReplacedLeader(readOnAFollower());
  readOnANewLeader();
}

}  // namespace
}  // namespace story
