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
  return {fact("write report", entryId(m.index, m.logTerm)), fact("from term", m.term)};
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

  // Commits eleven entries, and returns the leader's accepted Ready for entry 12.
  Ready proposeEntry12() {
    nodes.clear();
    network.clear();
    for (const NodeId id : {1, 2, 3}) add({.id = id}, {1, 2, 3});
    local(1, MsgHup);
    for (Index index = 2; index <= 11; ++index) {
      settle();
      propose(1);
      write(1);
    }
    roundTrip(1, 2);
    EXPECT_EQ(take(1, 2).commit, 11);  // Node 2 misses the announcement.
    settle();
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
    story.draw(
        "leader",
        {before.under("Before the advance"), queue("stepsOnAdvance_", {steps.at(0)}),
         queue("", {steps.at(1)}), leader().under("After the advance")},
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
    story.draw("write", {follower(), waiting(), disk(), queue("network", rd.messages)},
               kLegend);

    raw.advance(rd);
    EXPECT_EQ(log(2).unstable().offset(), 13);
    EXPECT_EQ(log(2).applied(), 11);
    story.draw("advance", {follower(), waiting(), disk()});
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
    story.draw("stale", {follower(), waiting(), disk()}, kLegend);
    const Row ignored = waiting();
    raw.advance(first);
    story.startFrom({follower(), ignored});
    EXPECT_EQ(log(2).unstable().offset(), 12);

    const Ready second = raw.ready();
    EXPECT_TRUE(second.entries.empty());
    EXPECT_TRUE(second.messages.at(0).reject);
    ASSERT_EQ(stepsOnAdvanceOf(raw).size(), 1);
    EXPECT_EQ(stepsOnAdvanceOf(raw)[0].term, 2);
    EXPECT_EQ(stepsOnAdvanceOf(raw)[0].logTerm, 1);
    const Row report = waiting().under("The next Ready is accepted");
    node(2).save(second);
    raw.advance(second);
    EXPECT_EQ(log(2).unstable().offset(), 13);
    story.draw("renewed", {report, follower().under("After its advance")});
  }

  // Continues that branch with the vote that step 2's deliberate bug loses.
  void voteInAKnownTerm() {
    node(1).restart();
    local(1, MsgHup);
    deliver(1, 2);
    EXPECT_FALSE(take(2, 1).reject);
    node(2).restart();
    EXPECT_EQ(node(2).raft.hardState(),
              (raft::HardState{.term = 2, .vote = 1, .commit = 11}));
  }

  // Step 4's deliberate bug would put both jobs into the first Ready.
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

}  // namespace
}  // namespace story
