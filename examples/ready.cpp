// The story of the chapter "Ready and RawNode". The expectations are the claims of its
// text.
#include "raftpb/size.hpp"
#include "raw_node.hpp"

namespace story {
namespace {

const Line kReport{.name = "report",
                   .file = "code/raft/rawnode.cpp",
                   .text = "? log.lastEntryId() : EntryId();",
                   .show = "last = {last.index}/t{last.term}"};

const Extras kLegend{.legend = {{.text = "in the unstable log", .look = "waiting"}}};

std::vector<Fact> meaning(const Message& m) {
  if (m.type == MsgAppResp) return {fact("MsgAppResp", m.index), fact("to node", m.to)};
  EXPECT_EQ(m.type, MsgStorageAppendResp);
  return {fact("write report", entryId(m.index, m.logTerm))};
}

// Returns a queue of at most one message, drawn at the index that the message names.
Row queue(const std::string& label, const std::vector<Message>& messages) {
  if (messages.empty()) return {.label = label, .note = {{"empty"}}};
  EXPECT_EQ(messages.size(), 1);
  return {.label = label,
          .from = messages[0].index,
          .cells = {{.text = "M"}},
          .note = meaning(messages[0])};
}

struct OneReady : testing::Test, Cluster<Node> {
  Story story{1, 12};

  Node& node(NodeId id) { return nodes.at(id); }
  const raft::RaftLog& log(NodeId id) { return node(id).raft.raftLog(); }
  Row disk() { return diskRow("disk", *node(2).storage); }
  Row waiting() { return queue("stepsOnAdvance_", stepsOnAdvanceOf(node(2).raw)); }
  Row outbox() { return queue("msgsAfterAppend", node(2).raft.msgsAfterAppend()); }

  Row follower() {
    Row result = logRow(node(2).raft);
    result.note = {fact("term", node(2).raw.term()),
                   fact("applying index", log(2).applying()),
                   fact("applied index", log(2).applied())};
    return result;
  }

  Row leader() {
    Row result = logRow(node(1).raft);
    result.note.clear();
    result.above = {pointer("own match", node(1).raw.progress().at(1).match())};
    return result;
  }

  // Starts a cluster that node 1 leads. The messages with entry 11 are still in flight.
  void proposeElevenEntries(const std::vector<NodeId>& voters) {
    nodes.clear();
    network.clear();
    for (const NodeId id : voters) add({.id = id}, voters);
    local(1, MsgHup);
    for (Index index = 2; index <= 11; ++index) {
      settle();
      propose(1);
      write(1);
    }
  }

  void commitElevenEntries() {
    proposeElevenEntries({1, 2, 3});
    roundTrip(1, 2);
    EXPECT_EQ(take(1, 2).commit, 11);  // Node 2 misses the announcement.
    settle();
  }

  // Returns the leader's accepted Ready for entry 12.
  Ready proposeEntry12() {
    commitElevenEntries();
    propose(1);
    const Ready rd = node(1).raw.ready();
    network = rd.messages;
    return rd;
  }

  void advanceTheLeader() {
    const Ready rd = proposeEntry12();
    node(1).save(rd);
    const Row before = leader();
    const auto steps = stepsOnAdvanceOf(node(1).raw);
    EXPECT_EQ(node(1).raw.progress().at(1).match(), 11);
    node(1).raw.advance(rd);
    EXPECT_EQ(node(1).raw.progress().at(1).match(), 12);
    EXPECT_EQ(log(1).committed(), 11);
    story.draw("leader",
               {before.under("Before the advance"), queue("own promise", {steps.at(0)}),
                leader().under("After the advance")},
               kLegend);
  }

  void processOnTheFollower() {
    RawNode& raw = node(2).raw;
    story.startFrom({follower(), outbox(), waiting(), disk()});
    step(take(1, 2));
    step(take(1, 3));
    const Ready rd = raw.readyWithoutAccept();
    EXPECT_EQ(rd.hardState.value().commit, 11);
    EXPECT_TRUE(rd.mustSync);
    const Row work = readyRow("Ready", rd)
                         .with({fact("hardState.commit", rd.hardState->commit),
                                fact("mustSync", rd.mustSync)});
    const Row messages = queue("Ready's messages", rd.messages);
    story.draw("build", {follower(), outbox(), disk(), work, messages}, kLegend);

    raw.acceptReady(rd);
    EXPECT_EQ(values(kReport, "node 2"), "last = 12/t1");
    EXPECT_FALSE(raw.hasReady());
    EXPECT_EQ(log(2).applying(), 11);
    story.draw("accept", {follower(), outbox(), waiting(), disk(), messages}, kLegend);

    node(2).save(rd);
    EXPECT_EQ(log(2).unstable().offset(), 12);
    story.startFrom({follower(), waiting(), disk()});

    raw.advance(rd);
    EXPECT_EQ(log(2).unstable().offset(), 13);
    EXPECT_EQ(log(2).applied(), 11);
    deliver(rd.messages.at(0));
    EXPECT_EQ(log(1).committed(), 12);
    settle();
  }

  // Branches before node 3 receives entry 12.
  void changeTheTerm() {
    const Ready proposal = proposeEntry12();
    node(1).save(proposal);
    step(take(1, 2));
    take(1, 3);
    RawNode& raw = node(2).raw;
    const Ready first = raw.ready();
    story.startFrom({follower(), waiting(), disk()});
    local(3, MsgHup);
    step(take(3, 2));
    node(2).save(first);
    const Row report = waiting().with({fact("from term", stepsOnAdvanceOf(raw)[0].term)});
    story.draw("stale", {follower(), report, disk()}, kLegend);
    raw.advance(first);
    EXPECT_EQ(log(2).unstable().offset(), 12);

    const Ready second = raw.ready();
    EXPECT_TRUE(second.entries.empty());
    EXPECT_TRUE(second.messages.at(0).reject);
    ASSERT_EQ(stepsOnAdvanceOf(raw).size(), 1);
    EXPECT_EQ(stepsOnAdvanceOf(raw)[0].term, 2);
    EXPECT_EQ(stepsOnAdvanceOf(raw)[0].logTerm, 1);
    node(2).save(second);
    raw.advance(second);
    EXPECT_EQ(log(2).unstable().offset(), 13);
  }

  // Continues that branch with the vote that step 3's deliberate bug loses.
  void voteInAKnownTerm() {
    node(1).restart();
    local(1, MsgHup);
    deliver(1, 2);
    EXPECT_FALSE(take(2, 1).reject);
    node(2).restart();
    EXPECT_EQ(node(2).raft.hardState(),
              (raft::HardState{.term = 2, .vote = 1, .commit = 11}));
  }

  // The deliberate bug that counts the leader's copy at once would put both jobs into
  // the first Ready.
  void proposeOnASingleNode() {
    nodes.clear();
    add({.id = 1}, {1});
    local(1, MsgHup);
    for (Index index = 2; index <= 11; ++index) propose(1);
    write(1);
    propose(1);
    const Ready first = node(1).process();
    EXPECT_EQ(first.entries.at(0).index, 12);
    EXPECT_TRUE(first.committedEntries.empty());
    EXPECT_EQ(node(1).process().committedEntries, first.entries);
  }

  void bootstrap() {
    Node fresh({.id = 2}, raft::test::disk({}));
    fresh.raw.bootstrap({{.id = 1}, {.id = 2}, {.id = 3}});
    const Ready rd = fresh.raw.readyWithoutAccept();
    EXPECT_EQ(rd.hardState, (raft::HardState{.term = 1, .commit = 3}));
    EXPECT_EQ(rd.entries.size(), 3);
    EXPECT_EQ(rd.committedEntries, rd.entries);
    story.startFrom({});
    story.draw("bootstrap",
               {logRow(fresh.raft), diskRow("disk", *fresh.storage).with({{"empty"}}),
                readyRow("first Ready", rd)
                    .with({fact("hardState.commit", rd.hardState->commit)})},
               kLegend);
  }

  void restartWithAnAppliedIndex() {
    node(2).config.applied = 8;
    node(2).restart();
    Row saved = disk();
    saved.above = {pointer("Config::applied", log(2).applied())};
    const Ready rd = node(2).process();
    EXPECT_EQ(rd.committedEntries.at(0).index, 9);
    EXPECT_EQ(log(2).applied(), 12);
    story.draw("restart", {saved, readyRow("first Ready", rd)});
  }

  void restartWithSmallPages() {
    node(2).config.maxCommittedSizePerReady =
        raftpb::entriesSize(*node(2).storage->entries(5, 9, raft::kNoLimit));
    node(2).restart();
    story.startFrom({});
    std::vector<Row> rows = {disk()};
    for (const Index page : {1, 2, 3}) {
      const Ready rd = node(2).process();
      EXPECT_EQ(log(2).applied(), 4 * page);
      rows.push_back(entriesRow(text("Ready ", page), rd.committedEntries)
                         .with({fact("last", log(2).applied())}));
    }
    Row wrong = rows[1].under("If Ready 1 recorded the commit index");
    wrong.isEvent = true;
    wrong.note = {fact("last", log(2).committed())};
    wrong.cells.push_back({.text = "never applied",
                           .look = "bad",
                           .span = log(2).committed() - wrong.cells.size()});
    rows.push_back(wrong);
    story.draw("pages", rows);
  }
};

TEST_F(OneReady, Story) {
  advanceTheLeader();
  processOnTheFollower();
  restartWithSmallPages();
  restartWithAnAppliedIndex();
  changeTheTerm();
  voteInAKnownTerm();
  proposeOnASingleNode();
  bootstrap();
}

std::string indexes(const auto& entries) {
  std::string result;
  for (const auto& e : entries) result += text(result.empty() ? "" : " ", e.index);
  return "[" + result + "]";
}

struct PowerCut {};

// An application whose power fails after a chosen number of actions.
struct Example : OneReady {
  int actionsLeft = 0;
  std::string lastAction;
  bool isConfirmed = false;
  std::vector<Message> lateReports;

  void done(Node& node, const auto&... action) {
    lastAction = text("node ", node.raw.id(), " ", action...);
    if (--actionsLeft == 0) throw PowerCut();
  }
  void writeEntries(Node& node, const Ready& rd) {
    if (rd.entries.empty()) return;
    node.storage->append(rd.entries);
    done(node, "writes entry ", rd.entries.back().index);
  }
  void writeHardState(Node& node, const Ready& rd) {
    if (!rd.hardState) return;
    node.storage->setHardState(*rd.hardState);
    done(node, "writes commit index ", rd.hardState->commit);
  }
  void sendMessages(Node& node, const Ready& rd) {
    if (rd.messages.empty()) return;
    network.insert(network.end(), rd.messages.begin(), rd.messages.end());
    done(node, "sends ", name(rd.messages[0].type));
  }
  void applyEntries(Node& node, const Ready& rd) {
    for (const auto& e : rd.committedEntries) {
      if (e.index == 12) isConfirmed = true;
      done(node, "applies entry ", e.index);
    }
  }

  void processInFieldOrder(Node& node) {
    const Ready rd = node.raw.ready();
    writeHardState(node, rd);
    writeEntries(node, rd);
    sendMessages(node, rd);
    applyEntries(node, rd);
    node.raw.advance(rd);
  }

  void process(Node& node) {
    const Ready rd = node.raw.ready();
    writeEntries(node, rd);
    writeHardState(node, rd);
    sendMessages(node, rd);
    applyEntries(node, rd);
    node.raw.advance(rd);
  }

  void replicate() {
    propose(1);  // A client's write becomes entry 12.
    process(node(1));
    step(take(1, 2));  // Node 1's MsgApp reaches node 2.
    process(node(2));
    step(take(2, 1));  // The acknowledgement reaches node 1.
    process(node(1));
  }

  // Node 2 receives entry 12 after its commit, and loses power after one write.
  void cutBetweenWrites(void (Example::*application)(Node&)) {
    commitElevenEntries();
    propose(1);
    write(1);
    settle({2});
    local(1, MsgBeat);
    roundTrip(1, 2);
    roundTrip(1, 2);
    const Message m = take(1, 2);
    step(m);
    say("node 2 receives entry ", m.entries.at(0).index, " and commit index ", m.commit);
    actionsLeft = 1;
    EXPECT_THROW((this->*application)(node(2)), PowerCut);
    say(lastAction, ", and the power fails");
    say("on disk: last entry ", node(2).storage->lastIndex(), ", commit index ",
        node(2).storage->initialState().hardState.commit);
  }

  Ready takeReady() {
    const Ready rd = node(2).raw.ready();
    const Message& m = rd.messages.at(0);
    say("Ready: write ", indexes(rd.entries), ", ",
        m.type == MsgAppResp ? text("acknowledge ", m.index)
                             : text("send ", name(m.type)));
    return rd;
  }
  std::string unstable() {
    auto entries = log(2).allEntries();
    std::erase_if(entries, [&](auto& e) { return e.index < log(2).unstable().offset(); });
    return "unstable log " + indexes(entries);
  }
  void finish(const Ready& rd) {
    node(2).save(rd);
    node(2).raw.advance(rd);
    say("advance: disk ends at ", node(2).storage->lastIndex(), ", ", unstable());
  }
  void receiveEntry() {
    propose(1);
    write(1);
    const Message m = take(1, 2);
    step(m);
    say("node 2 receives entry ", m.entries.at(0).index);
  }

  // Processes a Ready of node 2, but keeps its write report from the core.
  void writeWithLateReport() {
    RawNode& raw = node(2).raw;
    const Ready rd = raw.ready();
    node(2).save(rd);
    std::ranges::move(std::exchange(raw.stepsOnAdvance_, {}),
                      std::back_inserter(lateReports));
    sendMessages(node(2), rd);
    raw.advance(rd);
  }

  // Lets a node campaign until nodes 4 and 5 elect it. All other messages are lost.
  void electWithoutNode2(NodeId id) {
    while (roleOf(node(id).raft) != "leader") {
      network.clear();
      local(id, MsgHup);
      roundTrip(id, 4);
      roundTrip(id, 5);
    }
    take(id, 2);  // the vote request
  }

  void sayEntry12(const std::string& event) {
    std::string line = text("term ", node(2).raw.term(), ": ", event);
    line.resize(42, ' ');
    say(line, entryId(12, *log(2).term(12)), "    ",
        entryId(12, *node(2).storage->term(12)));
  }
};

TEST_F(Example, FieldOrder) {  // shows harm
  cutBetweenWrites(&Example::processInFieldOrder);
  ASSERT_DEATH(node(2).restart(), "the commit index that was saved lies in the log");
  say("node 2 aborts when it restarts");
  Row row = disk();
  row.cells.push_back({.text = "?", .look = "bad"});
  row.above = {pointer("commit index", node(2).storage->initialState().hardState.commit)};
  story.draw("torn", {row});
}

TEST_F(Example, EntriesFirst) {
  cutBetweenWrites(&Example::process);
  node(2).restart();
  local(1, MsgBeat);
  settle();
  say("node 2 restarts, and learns commit index ", log(2).committed());
  EXPECT_EQ(log(2).committed(), 12) << "The node must catch up after its restart.";
  EXPECT_EQ(node(2).storage->lastIndex(), 12)
      << "The committed entry must be on its disk.";
}

TEST_F(Example, OwnCopy) {
  proposeElevenEntries({1, 2, 3});
  settle();
  propose(1);
  write(1);
  say("node 1 writes entry ", node(1).storage->lastIndex(), ", sends it, and advances");
  say("node 2 writes and acknowledges entry ", roundTrip(1, 2).index);
  const auto progress = node(1).raw.progress();
  const auto counted = std::ranges::count_if(
      progress, [](const auto& each) { return each.second.match() == 12; });
  say("node 1 counts ", counted, " of 3 disks; commit index ", log(1).committed());
  EXPECT_EQ(log(1).committed(), 12) << "The leader's copy and node 2's are a quorum.";
}

TEST_F(Example, DuringWrite) {
  commitElevenEntries();
  receiveEntry();
  const Ready first = takeReady();
  receiveEntry();
  finish(first);
  const Ready second = takeReady();
  finish(second);
  deliver(first.messages.at(0));
  deliver(second.messages.at(0));
  const auto copies = std::ranges::count_if(
      nodes, [](const auto& n) { return n.second.storage->lastIndex() == 13; });
  say("node 1 commits entry ", log(1).committed(), ", which is on ", copies,
      " of 3 disks");
  EXPECT_EQ(copies, 2) << "A committed entry must be on the disks of a quorum.";
  EXPECT_EQ(log(1).committed(), 13) << "Two nodes have acknowledged entry 13.";
  EXPECT_EQ(log(2).unstable().offset(), 14) << "A written entry must be released.";
  const bool isLost = second.entries.empty();
  if (!isLost) return;
  drawLanes("race",
            {{.label = "application",
              .bars = {{.from = 0, .to = 7, .text = "writes entry 12"},
                       {.from = 8, .to = 12, .text = "acknowledges 13", .look = "bad"}}},
             {.label = "unstable log",
              .bars = {{.from = 0, .to = 3, .text = "12", .look = "waiting"},
                       {.from = 3, .to = 7, .text = "12 and 13", .look = "waiting"},
                       {.from = 7, .to = 12, .text = "empty", .look = "bad"}}}},
            {.arrows = {{.from = 7, .to = 7, .text = "advance", .rows = {1, 2}}}});
}

// Plays an application whose writes overlap: node 2 starts each write before the core
// has the report of the previous write.
TEST_F(Example, OverlappingWrites) {
  proposeElevenEntries({1, 2, 3, 4, 5});
  settle();
  say("entry 12 on node 2                        in log   on disk");
  propose(1);
  write(1);
  step(take(1, 2));
  writeWithLateReport();
  sayEntry12("node 1 sends 12/t1; write 1 ends");

  electWithoutNode2(3);
  step(take(3, 2));
  writeWithLateReport();
  sayEntry12("node 3 sends 12/t2; write 2 ends");

  node(1).restart();
  electWithoutNode2(1);
  step(take(1, 2));  // Node 2 rejects the probe, because it has 12/t2.
  writeWithLateReport();
  deliver(2, 1);
  step(take(1, 2));
  node(2).raw.ready();  // This write does not end during the run.
  sayEntry12("node 1 sends 12/t1 again");

  step(lateReports.at(0));
  sayEntry12("the report of write 1 arrives");
  EXPECT_EQ(*log(2).term(12), 1) << "A late report must not change the log.";
}

TEST_F(Example, NewTerm) {
  commitElevenEntries();
  receiveEntry();
  const Ready first = takeReady();
  local(3, MsgHup);
  step(take(3, 2));
  say("node 2 receives MsgVote, and enters term ", node(2).raw.term());
  finish(first);
  finish(takeReady());
  ASSERT_FALSE(node(2).raw.hasReady());
  say("no work left; ", unstable());
  EXPECT_EQ(log(2).unstable().offset(), 13) << "A written entry must be released.";
}

TEST_F(Example, PowerCuts) {
  say("the power fails after           client sees   entry 12");
  for (int actions = 1; !isConfirmed; ++actions) {
    commitElevenEntries();
    actionsLeft = actions;
    ASSERT_THROW(replicate(), PowerCut);
    network.clear();
    for (const NodeId id : {2, 3}) node(id).restart();
    local(2, MsgHup);
    settle({1});
    ASSERT_GE(log(3).committed(), 12);
    const bool survives = *log(3).term(12) == 1;
    lastAction.resize(32, ' ');
    say(lastAction, isConfirmed ? "success       " : "no response   ",
        survives ? "survives" : "is lost");
    EXPECT_TRUE(survives || !isConfirmed) << "A confirmed write must survive.";
  }
}

// What "Repair it" requires besides the run.
using Repair = Example;

TEST_F(Repair, DeliversWhatTheAcceptSaved) {
  add({.id = 1}, {1});
  step({.type = MsgHup, .to = 1, .from = 1});
  node(1).process();
  ASSERT_EQ(roleOf(node(1).raft), "leader")
      << "The advance must step the node's own vote.";
  const Ready rd = node(1).raw.ready();
  propose(1);
  node(1).save(rd);
  node(1).raw.advance(rd);
  ASSERT_EQ(log(1).unstable().offset(), 2) << "The advance must release entry 1, but not "
                                              "entry 2, which came during the write.";
  EXPECT_EQ(log(1).committed(), 1)
      << "The node's own acknowledgement must commit entry 1.";
  ASSERT_EQ(log(1).applied(), 0)
      << "No Ready has handed out entry 1 for applying, so it must not count as applied.";
  EXPECT_EQ(stepsOnAdvanceOf(node(1).raw).size(), 0)
      << "No saved message may be stepped twice.";
  node(1).process();
  EXPECT_EQ(log(1).applied(), 1)
      << "The advance must record the Ready's entries as applied.";
}

}  // namespace
}  // namespace story
