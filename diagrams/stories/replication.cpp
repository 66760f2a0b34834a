// The story of the chapter "Log replication". The expectations are the claims of its
// text.
#include "cluster.hpp"

namespace story {
namespace {

const Line kPreceding{.name = "preceding",
                      .file = "code/raft/raft_replicate.cpp",
                      .text = "const Result<Term> prevTerm",
                      .show = "prev = {prev}, prevTerm = {*prevTerm}"};
const Line kConflict{.name = "conflict",
                     .file = "code/raft/log.cpp",
                     .text = "const Index conflict",
                     .show = "last = {last}, conflict = {conflict}"};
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
Row explained(const Message& m) {
  const Row row = messageRow(m);
  if (m.type == MsgApp) {
    const Row named = row.with({fact("names", entryId(m.index, m.logTerm))});
    return m.entries.empty() ? named.with({{"no entries"}}) : named;
  }
  if (!m.reject) return row.with({fact("acknowledges", m.index)});
  return row.with(
      {fact("rejects", m.index), fact("hint", entryId(m.rejectHint, m.logTerm))});
}

Row lost(const Message& m) {
  Row row = explained(m).with({{"lost"}});
  if (!row.cells.empty()) row.cells.back().look = "bad";
  return row;
}

struct Replication : testing::Test, Cluster<> {
  Story story{1, 12};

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

  // Starts with the logs of the opening scene. This stage's leader cannot commit, so the
  // commit indexes come from the disks.
  void elect(int window) {
    nodes.clear();
    const std::vector<raft::Term> log = {1, 1, 1, 1, 1, 3, 3, 3};
    raft::Config config{.id = 1};
    config.maxInflightMsgs = window;
    add(config, {1, 2, 3}, log, {.term = 3, .commit = 8});
    add({.id = 2}, {1, 2, 3}, {1, 1, 1}, {.term = 1, .commit = 3});
    add({.id = 3}, {1, 2, 3}, log, {.term = 3, .commit = 8});
    local(2, MsgHup);
    step({.type = MsgVoteResp, .to = 2, .from = 1, .term = 2});  // before the partition
    for (int i = 0; i < 5; ++i) propose(2);
    write(2);
    network.clear();
    local(1, MsgHup);
    take(1, 2);
    roundTrip(1, 3);
  }

  void copyOneEntry() {
    story.draw("start", {row(1), row(2).with({{"partitioned"}}), row(3)});
    story.startFrom({leader(3), row(1), row(2), row(3)});
    take(1, 2);
    const Message probe = deliver(1, 3);
    const Message confirmation = deliver(3, 1);
    EXPECT_EQ(toString(of(2)), "StateProbe match=0 next=9 inactive");
    EXPECT_EQ(toString(of(3)), "StateReplicate match=8 next=9");
    story.draw("probe", {leader(3), explained(probe), row(3), explained(confirmation)},
               {.legend = {{.text = "the entry that a MsgApp names, but does not carry",
                            .look = "absent"}}});

    const std::vector<Row> before = {leader(2), leader(3), row(2), row(3)};
    const Cell unsaved{.text = "not yet on disk", .look = "waiting"};
    propose(1);
    story.draw("propose", {row(1)}, {.legend = {unsaved}});
    values(kPreceding, "for both followers");
    story.startFrom(before);
    write(1);
    const Message append = take(1, 3);
    EXPECT_EQ(toString(of(2)), "StateProbe match=0 next=9 paused inactive");
    EXPECT_EQ(toString(of(3)), "StateReplicate match=8 next=10 inflight=1");
    story.draw("send", {leader(3).under("Pipelining: next advances"), explained(append),
                        leader(2).under("Probing: next stays, and the leader pauses"),
                        lost(take(1, 2))});

    step(append);
    values(kConflict, "the new entry");
    EXPECT_TRUE((*this)[3].msgs().empty()) << "the response must wait for the disk";
    story.draw("check", {explained(append), row(3)},
               {.guides = {{.from = 8, .to = 8, .text = "same term", .look = "good"}},
                .legend = {unsaved}});
    write(3);

    deliver(probe);
    EXPECT_EQ(values(kConflict, "the late probe"), "last = 8, conflict = 0");
    story.startFrom({leader(2), leader(3), row(2)});
    Row truncated{.label = "if truncated",
                  .cells = row(3).cells,
                  .note = {{"loses an acknowledged entry"}}};
    truncated.cells.at(probe.index) = {.look = "bad"};
    story.draw("late", {explained(probe), row(3), truncated});

    const Message first = deliver(3, 1), second = deliver(3, 1);
    EXPECT_EQ(second.index, 8);
    EXPECT_EQ(toString(of(3)), "StateReplicate match=9 next=10");
    story.draw("acknowledge",
               {leader(3), explained(first), explained(second).with({{"ignored"}})});
  }

  void healThePartition() {
    local(1, MsgBeat);
    values(kCap, "for node 2", 1);
    values(kCap, "for node 3");
    roundTrip(1, 3);
    const Message beat = deliver(1, 2);
    EXPECT_EQ((*this)[2].raftLog().committed(), 3);
    Row follower = row(2);
    follower.below = {{.from = 4, .to = 8, .text = "must not be committed"}};
    story.draw(
        "heartbeat",
        {leader(2), messageRow(beat).with({fact("commit", beat.commit)}), follower});
    deliver(2, 1);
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
    story.draw(picture, {sender, explained(probe), follower, explained(rejection)},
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

  void proposeThree() {
    story.startFrom({leader(3), row(3)});
    for (int i = 0; i < 3; ++i) propose(1);
    write(1);
  }

  void loseAMessage() {
    proposeThree();
    story.draw("gap", {leader(3), lost(take(1, 3)), explained(deliver(1, 3)),
                       explained(deliver(1, 3)), row(3)});
    const Message first = deliver(3, 1), probe = take(1, 3), second = deliver(3, 1);
    EXPECT_EQ(toString(of(3)), "StateProbe match=9 next=10 paused");
    EXPECT_THROW(take(1, 3), std::logic_error) << "the leader must resend only once";
    story.draw("resend", {leader(3), explained(first), explained(probe),
                          explained(second).with({{"stale"}})});
    deliver(probe);
    settle();
    step({.type = MsgUnreachable, .to = 1, .from = 3});
    EXPECT_EQ(toString(of(3)), "StateProbe match=12 next=13");
    local(1, MsgBeat);
    settle();
    EXPECT_EQ(toString(of(3)), "StateReplicate match=12 next=13");
  }

  // Branches from the state after the repair, with a smaller window.
  void fillTheWindow() {
    elect(2);
    propose(1);
    write(1);
    settle();
    proposeThree();
    const Message first = take(1, 3), second = take(1, 3);
    step(first);
    step(second);
    const std::string full = "StateReplicate match=9 next=12 paused inflight=2[full]";
    EXPECT_EQ(toString(of(3)), full);
    Row sender = leader(3);
    sender.below = {
        {.from = of(3).match() + 1, .to = of(3).next() - 1, .text = "window"}};
    story.draw("full", {sender, explained(first), explained(second), row(3)},
               {.legend = {{.text = "not yet on disk", .look = "waiting"}}});

    write(3);
    settle({3});  // loses both acknowledgements
    local(1, MsgBeat);
    const Message alive = roundTrip(1, 3);
    EXPECT_EQ(toString(of(3)), full);
    const Message empty = deliver(1, 3), response = deliver(3, 1);
    EXPECT_TRUE(empty.entries.empty());
    EXPECT_EQ(toString(of(3)), "StateReplicate match=11 next=13 inflight=1");
    story.draw("restart",
               {leader(3), messageRow(alive).with({{"lifts the pause for one message"}}),
                explained(empty), explained(response), explained(take(1, 3))});
  }
};

TEST_F(Replication, Story) {
  elect(256);
  copyOneEntry();
  healThePartition();
  repair();
  loseAMessage();
  fillTheWindow();

  // Step 6's example of a delayed rejection, which the run does not contain.
  raft::tracker::Progress progress(6, raft::tracker::Inflights(2), false);
  progress.maybeUpdate(5);
  EXPECT_TRUE(progress.maybeDecrTo(5, 2));
  EXPECT_EQ(progress.next(), 6);
}

}  // namespace
}  // namespace story
