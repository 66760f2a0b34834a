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
const Line kReport{.name = "report",
                   .file = "code/raft/log_unstable.cpp",
                   .text = "const std::optional<Term> term",
                   .show = "id = {id.index}/t{id.term}, term = {*term}"};

const Cell kUnstable{.text = "in the unstable log", .look = "waiting"};
const Cell kHidden{.text = "hidden by offset", .look = "absent"};

std::string named(EntryId id) {
  return entryId(id.index, id.term);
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
  return entriesRow(label, log.allEntries());
}

Row unstable(const RaftLog& log) {
  const Index offset = log.unstable().offset();
  const Index next = log.unstable().offsetInProgress();
  Row row = entriesRow("unstable log", *log.entries(offset, raft::kNoLimit));
  for (Cell& cell : row.cells) cell.look = kUnstable.look;
  row.above = {pointer("offset", offset)};
  row.below = {pointer("offsetInProgress", next)};
  return row;
}

struct Log : testing::Test {
  Story story{1, 7};
  std::shared_ptr<TestStorage> stored = restarted();
  RaftLog log{stored, raft::silent(), 70};
  RaftLog leader{std::make_shared<TestStorage>(), raft::silent(), raft::kNoLimit};
  Entries writing;

  static std::shared_ptr<TestStorage> restarted() {
    auto result = std::make_shared<TestStorage>();
    result->append(sized(raft::entriesAt(1, {1, 1}), 10));
    result->append(sized(raft::entriesAt(3, {2}), 100));
    return result;
  }

  Row storage() const {
    const Index end = stored->lastIndex() + 1;
    Row row = entriesRow("storage", *stored->entries(1, end, raft::kNoLimit));
    for (Index i = log.unstable().offset(); i < end; ++i) {
      row.cells.at(i - 1).look = kHidden.look;
    }
    return row;
  }

  void startWrite() {
    writing = log.nextUnstableEnts();
    log.acceptUnstable();
  }

  void advance(const std::string& label) {
    log.stableTo(raft::entryId(writing.back()));
    values(kReport, label);
  }

  // Returns the leader's append message with the entries after `prev`, up to `last`.
  raft::LogSlice message(Index prev, Index last) const {
    return {.term = 4,
            .prev = {.term = *leader.term(prev), .index = prev},
            .entries = *leader.slice(prev + 1, last + 1, raft::kNoLimit)};
  }

  void startAndRead() {
    EXPECT_EQ(log.unstable().offset(), 4);
    EXPECT_EQ(log.committed(), 0);
    log.commitTo(2);
    log.appliedTo(2, 0);
    log.maybeAppend({2, log.lastEntryId(), sized(raft::entriesAt(4, {2, 2}), 10)}, 2);
    EXPECT_EQ(log.unstable().offsetInProgress(), 4);
    story.draw("start", {unstable(log), storage()}, {.legend = {kUnstable}});
    EXPECT_EQ(log.slice(1, 5, 50)->size(), 2);
    values(kRead, "entries 1 to 4, at most 50 bytes");
  }

  void reject() {
    leader.append(*log.slice(1, 3, raft::kNoLimit));
    leader.append(sized(raft::entriesAt(3, {3, 3, 4}), 30));
    const EntryId prev = message(4, 5).prev;
    EXPECT_FALSE(log.maybeAppend(message(4, 5), 2));
    const EntryId hint = log.findConflictByTerm(prev.index, prev.term);
    const EntryId found = leader.findConflictByTerm(hint.index, hint.term);
    EXPECT_EQ(named(hint), "4/t2");
    EXPECT_EQ(named(found), "2/t1");
    Row sender =
        whole("leader's log", leader).with({{"prev", named(found), named(prev)}});
    sender.above = {{.from = found.index + 1,
                     .to = hint.index,
                     .text = text("skipped: terms above ", hint.term)}};
    story.draw("search",
               {sender, whole("follower's log", log).with({fact("hint", named(hint))})},
               {.arrows = {{.from = prev.index,
                            .to = prev.index,
                            .text = "the terms differ",
                            .rows = {1, 2}}}});
  }

  // The rejection shares a Ready with entries 4 and 5, and leaves after their write.
  void sendTheRejection() {
    startWrite();
    stored->append(writing);
    EXPECT_EQ(log.unstable().offset(), 4);
    EXPECT_EQ(log.unstable().offsetInProgress(), 6);
    story.draw("sent", {unstable(log), storage(), entriesRow("first write", writing)},
               {.legend = {kUnstable, kHidden}});
  }

  // Appends one entry to a copy of the follower's log, and checks `offsetInProgress`.
  Row branch(EntryId id, Index expected) const {
    RaftLog copy = log;
    copy.append(raft::entriesAt(id.index, {id.term}));
    EXPECT_EQ(copy.unstable().offsetInProgress(), expected);
    EXPECT_EQ(copy.lastIndex(), id.index);
    return unstable(copy);
  }

  void replace() {
    const raft::LogSlice append = message(2, 5);
    const Index conflict = log.findConflict(append.entries);
    EXPECT_EQ(conflict, 3);
    Row follower = whole("follower's log", log);
    follower.below = {
        {.at = append.prev.index, .text = "matches prev"},
        {.from = conflict, .to = log.lastIndex(), .text = "to be replaced"}};
    story.draw("compare",
               {entriesRow("append message", append.entries)
                    .with({fact("prev", named(append.prev))}),
                follower},
               {.arrows = {{.from = conflict,
                            .to = conflict,
                            .text = "first conflict",
                            .rows = {1, 2}}}});

    branch({.term = 2, .index = 6}, 6);
    branch({.term = 3, .index = 3}, 3);
    story.draw("middle",
               {branch({.term = 5, .index = 5}, 5), storage(),
                entriesRow("first write", writing)},
               {.legend = {kUnstable, kHidden}});
    story.startFrom({unstable(log), storage()});
    EXPECT_EQ(log.maybeAppend(append, 2), 5);
    values(kPlace, "the position of entry 3 in the message");
    EXPECT_EQ(log.unstable().offset(), 3);
    EXPECT_EQ(log.unstable().offsetInProgress(), 3);
    story.draw("replace", {unstable(log), storage(), entriesRow("first write", writing)},
               {.legend = {kUnstable, kHidden}});
  }

  void writeAgain() {
    advance("first report");
    ASSERT_EQ(log.unstable().offset(), 3);
    EXPECT_EQ(*stored->term(5), 2);
    startWrite();
    EXPECT_EQ(log.unstable().offsetInProgress(), 6);
    story.draw("write", {unstable(log), storage(), entriesRow("second write", writing)},
               {.legend = {kUnstable, kHidden}});
    stored->append(writing);
    advance("second report");
    EXPECT_EQ(log.unstable().offset(), 6);
    story.draw("stable", {unstable(log).with({{"empty"}}), storage()});

    EXPECT_EQ(log.maybeAppend(message(2, 3), 2), 3);  // step 5's delayed message
    EXPECT_EQ(log.allEntries(), leader.allEntries());
  }

  Row cursors() const {
    Row row = whole("follower's log", log);
    row.above = {pointer("applied", log.applied()),
                 pointer("committed", log.committed())};
    row.below = {pointer("applying", log.applying())};
    return row.with({fact("outstanding bytes", log.applyingEntsSize()),
                     fact("paused", log.applyingEntsPaused())});
  }

  void takePage() {
    const Entries page = log.nextCommittedEnts(true);
    ASSERT_FALSE(page.empty());
    log.acceptApplying(page.back().index, raftpb::entriesSize(page), true);
  }

  void apply() {
    story.startFrom({cursors()});
    log.maybeAppend(message(5, 5), 5);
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
};

TEST_F(Log, Story) {
  startAndRead();
  reject();
  sendTheRejection();
  replace();
  writeAgain();
  apply();
}

}  // namespace
}  // namespace story
