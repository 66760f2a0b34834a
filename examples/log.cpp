// The story of the chapter "The Raft log". The expectations are the claims of its text.
#include "raft/log.hpp"

#include <gtest/gtest.h>

#include "raft/log_test.hpp"
#include "story.hpp"

namespace story {
namespace {

using raft::EntryId;
using raft::RaftLog;
using raft::TestStorage;
using raftpb::Entries;

const Line kRead{.name = "read",
                 .file = "code/raft/log_slice.cpp",
                 .text = "Result<Entries> written",
                 .show = "lo = {lo}, cut = {cut}, written->size() = {written->size()}"};
const Line kPlace{
    .name = "place",
    .file = "code/raft/log.cpp",
    .text = "appendFrom(a.entries",
    .show = "{conflict} - {a.prev.index} - 1 = {conflict - a.prev.index - 1}"};

const Cell kUnstable{.text = "in the unstable log", .look = "waiting"};
const Cell kHidden{.text = "hidden by offset", .look = "absent"};

std::string named(EntryId id) {
  return entryId(id.index, id.term);
}

std::string named(const Entries& entries) {
  std::string names;
  for (const auto& entry : entries) {
    names += text(names.empty() ? "" : " ", named(raft::entryId(entry)));
  }
  return text("[", names, "]");
}

// Pads each entry to an encoded size of `bytes`.
Entries sized(Entries entries, std::uint64_t bytes) {
  for (auto& entry : entries) {
    std::string data;
    while (raftpb::entryEncodingSize(entry) < bytes)
      entry.data = base::Bytes(data += 'x');
    EXPECT_EQ(raftpb::entryEncodingSize(entry), bytes);
  }
  return entries;
}

Row whole(const std::string& label, const RaftLog& log) {
  Row row = entriesRow(label, log.allEntries());
  row.commit = log.committed();
  return row;
}

Row unstable(const RaftLog& log) {
  const Index offset = log.unstable().offset();
  Row row = entriesRow("unstable log", *log.entries(offset, raft::kNoLimit));
  for (Cell& cell : row.cells) cell.look = kUnstable.look;
  row.above = {pointer("offset", offset)};
  return row;
}

Row withBothOffsets(const RaftLog& log) {
  Row row = unstable(log);
  row.below = {pointer("offsetInProgress", log.unstable().offsetInProgress())};
  return row;
}

// The leader's entries after `prev`, up to `last`, and its commit index.
struct Append {
  Index prev, last, commit;
};

// One follower's log. The fixture plays its leader, its Raft core and its application.
struct Example : testing::Test {
  static constexpr std::uint64_t kApplyQuota = 70;

  Story story{1, 6};
  std::shared_ptr<TestStorage> stored = restarted();
  RaftLog log{stored, raft::silent(), kApplyQuota};
  RaftLog leader{std::make_shared<TestStorage>(), raft::silent(), raft::kNoLimit};
  Entries writing;       // the entries of the latest Ready
  std::string response;  // waits for the next Ready
  std::optional<Index> acknowledged;

  static std::shared_ptr<TestStorage> restarted() {
    auto result = std::make_shared<TestStorage>();
    result->append(sized(raft::entriesAt(1, {1, 1}), 10));
    result->append(sized(raft::entriesAt(3, {2}), 10));
    return result;
  }

  Example() {
    log.append(sized(raft::entriesAt(4, {2, 2}), 10));
    log.commitTo(2);
    log.appliedTo(2, 0);
    leader.append(*stored->entries(1, 3, raft::kNoLimit));
    leader.append(sized(raft::entriesAt(3, {3, 3, 4}), 30));
    leader.commitTo(2);
  }

  raft::LogSlice message(Index prev, Index last) const {
    return {.term = 4,
            .prev = {.term = *leader.term(prev), .index = prev},
            .entries = *leader.slice(prev + 1, last + 1, raft::kNoLimit)};
  }

  void receive(Append append) {
    const raft::LogSlice a = message(append.prev, append.last);
    acknowledged = log.maybeAppend(a, append.commit);
    response = acknowledged ? text("acknowledge ", *acknowledged) : "send the rejection";
    say(acknowledged ? "accept " : "reject ", named(a.entries), " after ", named(a.prev),
        ", commit ", append.commit);
  }

  void handleReady() {
    writing = log.nextUnstableEnts();
    log.acceptUnstable();
    if (!writing.empty()) stored->append(writing);
    say("Ready: write ", named(writing), ", then ", response);
  }

  void advance() {
    if (writing.empty()) return;
    const EntryId id = raft::entryId(writing.back());
    log.stableTo(id);
    say("Advance: ", named(id), " is written");
  }

  Entries takePage() {
    const Entries page = log.nextCommittedEnts(true);
    if (!page.empty())
      log.acceptApplying(page.back().index, raftpb::entriesSize(page), true);
    return page;
  }

  void applyPage() {
    const Entries page = takePage();
    say("apply ", named(page));
    if (!page.empty()) log.appliedTo(page.back().index, raftpb::entriesSize(page));
  }

  Entries written() const {
    return *stored->entries(1, stored->lastIndex() + 1, raft::kNoLimit);
  }

  void sayCommitted() const {
    say("  log ", named(log.allEntries()), ", committed ", log.committed());
  }

  void sayOffset() const {
    say("  log ", named(log.allEntries()), ", offset ", log.unstable().offset());
  }

  void sayStorage() const { say("  storage ", named(written())); }

  // The leader's entries arrive before the write of entries 4 and 5 is reported.
  void replaceDuringWrite() {
    receive({.prev = 4, .last = 5, .commit = 2});
    handleReady();
    receive({.prev = 2, .last = 5, .commit = 2});
    sayOffset();
  }

  Row storage() const {
    Row row = entriesRow("storage", written());
    for (Index i = log.unstable().offset(); i <= stored->lastIndex(); ++i) {
      row.cells.at(i - 1).look = kHidden.look;
    }
    return row;
  }

  Row cursors() const {
    Row row = whole("follower", log);
    row.above = {pointer("applied", log.applied()),
                 pointer("committed", log.committed())};
    row.below = {pointer("applying", log.applying())};
    return row.with({fact("outstanding bytes", log.applyingEntsSize()),
                     fact("paused", log.applyingEntsPaused())});
  }
};

TEST_F(Example, LateMessage) {
  receive({.prev = 2, .last = 5, .commit = 2});
  sayCommitted();
  EXPECT_EQ(named(log.allEntries()), named(leader.allEntries()))
      << "The leader's entries must replace the conflicting entries.";
  handleReady();
  advance();
  leader.commitTo(5);
  say("the leader commits up to ", leader.committed());
  receive({.prev = 2, .last = 3, .commit = 2});
  sayCommitted();
  EXPECT_EQ(named(log.allEntries()), named(leader.allEntries()))
      << "After a late message, the log must still have every acknowledged entry.";

  Row follower = whole("follower", log);
  while (follower.cells.size() < leader.lastIndex()) {
    follower.cells.push_back({.text = "lost", .look = "bad"});
  }
  story.draw("late", {whole("leader", leader),
                      entriesRow("late message", message(2, 3).entries), follower});
}

TEST_F(Example, EmptyMessage) {
  leader.commitTo(5);
  receive({.prev = 2, .last = 2, .commit = 5});
  sayCommitted();
  applyPage();
  EXPECT_EQ(log.committed(), 2) << "The message shows a match only up to index 2.";
  EXPECT_EQ(acknowledged, 2) << "The follower must acknowledge the log up to prev.";

  Row follower = whole("follower", log);
  follower.below = {{.from = 1, .to = 2, .text = "known to match"},
                    {.from = 3, .to = 5, .text = "never compared"}};
  for (Index i = 1; i <= log.committed(); ++i) {
    if (*log.term(i) != *leader.term(i)) follower.cells.at(i - 1).look = "bad";
  }
  story.draw("commit", {whole("leader", leader), follower});
}

TEST_F(Example, DuringWrite) {
  replaceDuringWrite();
  const Entries next = log.nextUnstableEnts();
  say("next Ready: write ", named(next), ", then ", response);
  EXPECT_EQ(named(next), "[3/t3 4/t3 5/t4]") << "Every new entry must be written.";
  EXPECT_EQ(named(log.allEntries()), named(leader.allEntries()))
      << "A read must return the leader's entries.";

  Row row = withBothOffsets(log);
  const Index skipped = log.unstable().offsetInProgress() - log.unstable().offset();
  for (Index i = 0; i < skipped; ++i) row.cells.at(i).look = "bad";
  story.draw("unwritten", {row, storage()},
             {.legend = {{.text = "never written", .look = "bad"}, kHidden}});
}

TEST_F(Example, LateReport) {
  const std::string old = named(log.lastEntryId());
  replaceDuringWrite();
  const std::string replacement = named(log.lastEntryId());
  advance();
  sayOffset();
  const std::string afterReport = named(log.lastEntryId());
  writing = log.nextUnstableEnts();
  EXPECT_EQ(named(writing), "[3/t3 4/t3 5/t4]")
      << "A report about replaced entries must not drop the new entries.";
  EXPECT_EQ(named(log.allEntries()), named(leader.allEntries()))
      << "A read must still return the leader's entries.";

  const std::string look = afterReport == replacement ? "good" : "bad";
  const std::string second =
      writing.empty() ? "nothing" : named(raft::entryId(writing.back()));
  drawLanes(
      "race",
      {{.label = "entry 5 in the log",
        .bars = {{.from = 0, .to = 3, .text = old},
                 {.from = 3, .to = 6, .text = replacement},
                 {.from = 6, .to = 10, .text = afterReport, .look = look}}},
       {.label = "application",
        .bars =
            {{.from = 1, .to = 6, .text = text("writes ", old)},
             {.from = 6.5, .to = 10, .text = text("writes ", second), .look = look}}}},
      {.arrows = {{.from = 6, .to = 6, .text = "report", .rows = {2, 1}}}});
}

TEST_F(Example, Whole) {
  sayOffset();
  receive({.prev = 4, .last = 5, .commit = 2});  // the leader's first guess
  handleReady();
  receive({.prev = 2, .last = 5, .commit = 2});  // arrives before the report
  advance();                                     // reports a replaced entry
  sayOffset();
  handleReady();
  advance();
  receive({.prev = 2, .last = 3, .commit = 2});  // the late message
  receive({.prev = 5, .last = 5, .commit = 5});  // brings only the commit index
  applyPage();
  applyPage();
  sayOffset();
  sayStorage();
  EXPECT_EQ(log.applied(), 5) << "The follower must apply every committed entry.";
  EXPECT_EQ(named(written()), named(leader.allEntries()))
      << "The follower must end with the leader's log in its storage.";
}

// What "Repair it" requires besides the runs. The follower's log is [1/t1 2/t1 3/t2 4/t2
// 5/t2]. Entries 1 and 2 are committed, and entries 4 and 5 are unstable.
struct Repair : Example {
  std::optional<Index> offer(EntryId prev, std::initializer_list<raft::Term> terms,
                             Index commit = 2) {
    return log.maybeAppend(
        {.term = 4, .prev = prev, .entries = raft::entriesAt(prev.index + 1, terms)},
        commit);
  }

  std::string all() const { return named(log.allEntries()); }
  std::string nextWrite() const { return named(log.nextUnstableEnts()); }
};

TEST_F(Repair, RejectsAMessageWhosePrevIsNotInTheLog) {
  EXPECT_FALSE(offer({.term = 3, .index = 4}, {4}, 5))
      << "The log has 4/t2, so it must reject a message whose prev is 4/t3.";
  EXPECT_FALSE(offer({.term = 2, .index = 6}, {}, 5))
      << "The log ends at 5, so it must reject a message whose prev is 6/t2.";
  EXPECT_EQ(all(), "[1/t1 2/t1 3/t2 4/t2 5/t2]")
      << "A rejection must not change the log.";
  EXPECT_EQ(log.committed(), 2) << "A rejected message must not commit anything.";
}

TEST_F(Repair, AppendsNewEntries) {
  EXPECT_EQ(offer({.term = 2, .index = 5}, {4}), 6) << "Entry 6 must be acknowledged.";
  EXPECT_EQ(offer({.term = 2, .index = 4}, {2, 4, 4}), 7)
      << "A message that repeats entries 5 and 6, and adds entry 7, must be accepted.";
  EXPECT_EQ(all(), "[1/t1 2/t1 3/t2 4/t2 5/t2 6/t4 7/t4]")
      << "The log must have every entry that it has acknowledged.";
}

TEST_F(Repair, ReplacesEntriesFromTheFirstConflict) {
  EXPECT_EQ(offer({.term = 1, .index = 2}, {2, 3}), 4)
      << "The message's last entry, 4/t3, must be acknowledged.";
  EXPECT_EQ(all(), "[1/t1 2/t1 3/t2 4/t3]")
      << "4/t3 must replace the conflicting entry 4/t2 and everything after it.";
}

TEST_F(Repair, KeepsEntriesThatTheMessageRepeats) {
  EXPECT_EQ(offer({.term = 1, .index = 2}, {2, 2}), 4)
      << "A repeated message must be acknowledged up to its own last entry.";
  EXPECT_EQ(all(), "[1/t1 2/t1 3/t2 4/t2 5/t2]")
      << "A message without a conflict must not delete anything.";
}

TEST_F(Repair, RaisesTheCommitIndex) {
  offer({.term = 2, .index = 5}, {}, 3);
  EXPECT_EQ(log.committed(), 3) << "A message without entries must commit entry 3.";
  offer({.term = 2, .index = 5}, {4, 4}, 6);
  EXPECT_EQ(log.committed(), 6) << "The log must commit as far as the leader has.";
  offer({.term = 4, .index = 7}, {4}, 9);
  EXPECT_EQ(log.committed(), 8) << "The log must commit up to its end, and no further.";
}

TEST_F(Repair, CommitsUpToTheEndOfTheMessage) {
  offer({.term = 2, .index = 3}, {}, 5);
  EXPECT_EQ(log.committed(), 3) << "The logs match up to prev, so it must be committed.";
  offer({.term = 2, .index = 3}, {2}, 5);
  EXPECT_EQ(log.committed(), 4)
      << "The message's entry 4 must be committed, but not entry 5, which it lacks.";
}

TEST_F(Repair, WritesOlderEntriesThatAreStillWaiting) {
  log.append(raft::entriesAt(6, {2}));
  EXPECT_EQ(nextWrite(), "[4/t2 5/t2 6/t2]")
      << "Entries 4 and 5 were never handed out, so they must be written with entry 6.";
  log.append(raft::entriesAt(5, {3}));
  EXPECT_EQ(nextWrite(), "[4/t2 5/t3]")
      << "Entry 4 was never handed out, so it must be written with the new entry 5.";
}

TEST_F(Repair, WritesAReplacementButNoEntryTwice) {
  log.acceptUnstable();
  log.append(raft::entriesAt(5, {3}));
  EXPECT_EQ(nextWrite(), "[5/t3]")
      << "Entry 4 is being written, so the next write must have only the new entry 5.";
  log.acceptUnstable();
  log.append(raft::entriesAt(6, {3}));
  EXPECT_EQ(nextWrite(), "[6/t3]") << "An append must not hand out old entries again.";
  log.append(raft::entriesAt(4, {4}));
  EXPECT_EQ(nextWrite(), "[4/t4]") << "The entry that replaces them all must be written.";
  EXPECT_EQ(all(), "[1/t1 2/t1 3/t2 4/t4]") << "The replaced entries must be gone.";
}

TEST_F(Repair, DropsTheEntriesUpToTheReportedEntry) {
  log.append(raft::entriesAt(6, {3}));
  handleReady();
  log.append(raft::entriesAt(7, {4, 4}));
  advance();
  EXPECT_EQ(log.unstable().offset(), 7)
      << "The report of 6/t3 must drop entries 4 to 6, and no later entry.";
  EXPECT_EQ(nextWrite(), "[7/t4 8/t4]") << "Entries 7 and 8 must still be written.";
  handleReady();
  advance();
  EXPECT_EQ(log.unstable().offset(), 9) << "The report of 8/t4 must drop the rest.";
}

TEST_F(Repair, HandsOutNoEntryThatItHasDropped) {
  log.stableTo({.term = 2, .index = 4});
  EXPECT_EQ(log.unstable().offsetInProgress(), 5)
      << "Entry 4 is written, so the next write must start at entry 5.";
}

TEST_F(Repair, IgnoresAReportAboutAnEntryThatIsNotUnstable) {
  log.acceptUnstable();
  log.append(raft::entriesAt(4, {3}));
  log.stableTo({.term = 2, .index = 5});
  EXPECT_EQ(log.unstable().offset(), 4)
      << "The log now ends at 4/t3, so the report of 5/t2 must drop nothing.";
  log.stableTo({.term = 2, .index = 3});
  EXPECT_EQ(nextWrite(), "[4/t3]") << "A report below offset must change nothing.";
}

// The diagrams and values of the steps that have no attempt.
using Log = Example;

TEST_F(Log, Diverges) {
  story.draw("two-logs", {whole("leader", leader), whole("follower", log)});
  EXPECT_EQ(named(log.findConflictByTerm(4, 3)), "4/t2");
  EXPECT_EQ(named(leader.findConflictByTerm(4, 2)), "2/t1");
}

TEST_F(Log, MovesItsOffsets) {
  story.draw("start", {unstable(log), storage()}, {.legend = {kUnstable}});
  story.startFrom({withBothOffsets(log), storage()});
  stored->append(log.nextUnstableEnts());
  log.acceptUnstable();
  EXPECT_EQ(log.unstable().offset(), 4);
  EXPECT_EQ(log.unstable().offsetInProgress(), 6);
  story.draw("sent", {withBothOffsets(log), storage()}, {.legend = {kUnstable, kHidden}});

  RaftLog cutInTheMiddle = log;
  cutInTheMiddle.append(raft::entriesAt(5, {5}));
  EXPECT_EQ(cutInTheMiddle.unstable().offsetInProgress(), 5);

  log.maybeAppend(message(2, 5), 2);
  values(kPlace, "for a conflict at 3, with prev = 2/t1");
  EXPECT_EQ(log.unstable().offset(), 3);
  story.draw("replace", {unstable(log), storage()}, {.legend = {kUnstable, kHidden}});
}

TEST_F(Log, StopsReadingAtALargeEntry) {
  stored->append(sized(raft::entriesAt(3, {2}), 100));
  EXPECT_EQ(log.slice(1, 5, 50)->size(), 2);
  values(kRead, "entries 1 to 4, at most 50 bytes");
}

TEST_F(Log, AppliesInPages) {
  story.startFrom({cursors()});
  log.maybeAppend(message(2, 5), 5);
  takePage();
  EXPECT_EQ(log.applying(), 4);
  EXPECT_EQ(log.applyingEntsSize(), 60);
  EXPECT_FALSE(log.hasNextCommittedEnts(true));
  const Row first = cursors().under("The application takes the first page");
  log.appliedTo(4, 60);
  takePage();
  EXPECT_EQ(log.applying(), 5);
  story.draw("apply",
             {first, cursors().under("It reports that page, and takes the second")});
}

}  // namespace
}  // namespace story
