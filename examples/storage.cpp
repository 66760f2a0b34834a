// The story of the chapter "Storage and MemoryStorage". The expectations are the claims
// of its text.
#include <gtest/gtest.h>

#include "raft/log_test.hpp"
#include "raft/memory_storage.hpp"
#include "story.hpp"

namespace story {
namespace {

using base::Errc;
using raft::entriesAt;
using raft::MemoryStorage;

const Line kRange{.name = "range",
                  .file = "code/raft/memory_storage.cpp",
                  .text = "const Index end =",
                  .show = "begin = {begin}, end = {end}"};

const Cell kDummy{.text = "dummy entry", .look = "absent"};
const raftpb::ConfState kMembers{.voters = {1, 2, 3}};

// Returns the dummy entry and the stored entries.
Row logRow(const std::string& label, const MemoryStorage& storage) {
  Row row{.label = label, .from = storage.firstIndex() - 1};
  row.cells = {{.text = text(*storage.term(row.from)), .look = kDummy.look}};
  for (Index i = storage.firstIndex(); i <= storage.lastIndex(); ++i) {
    row.cells.push_back({.term = *storage.term(i)});
  }
  return row;
}

// Returns the log with its bounds, and a bracket over the entries that the snapshot
// covers.
Row storageRow(const std::string& label, const MemoryStorage& storage) {
  Row row = logRow(label, storage);
  row.below = {pointer("firstIndex", storage.firstIndex())};
  const auto at = storage.snapshot()->metadata;
  if (at.index > 0) {
    row.above = {
        {.from = 1, .to = at.index, .text = "snapshot at " + entryId(at.index, at.term)}};
  }
  return row.with({fact("lastIndex", storage.lastIndex())});
}

std::string named(const raftpb::Entries& entries) {
  std::string names;
  for (const auto& e : entries)
    names += text(names.empty() ? "" : " ", entryId(e.index, e.term));
  return text("[", names, "]");
}

raftpb::Entries stored(const MemoryStorage& storage) {
  const auto all =
      storage.entries(storage.firstIndex(), storage.lastIndex() + 1, raft::kNoLimit);
  return all ? *all : raftpb::Entries();
}

std::string termAt(const MemoryStorage& storage, Index i) {
  const auto term = storage.term(i);
  if (term) return text(*term);
  if (term.error() == Errc::Compacted) return "Compacted";
  return term.error() == Errc::Unavailable ? "Unavailable" : term.error().message();
}

void show(const std::string& label, const MemoryStorage& storage) {
  const Index dummy = storage.firstIndex() - 1;
  const auto term = storage.term(dummy);
  say(label, ": dummy ", term ? entryId(dummy, *term) : "unknown", ", entries ",
      named(stored(storage)));
}

// Three storages. The fixture plays their Raft cores and their applications.
struct Example : testing::Test {
  static constexpr int kMaxMessages = 3;  // for each follower, so that every run ends

  Story story{0, 6};
  MemoryStorage leader, node2, node3;
  int snapshotsSent = 0;

  Example() {
    leader.append(entriesAt(1, {1, 1, 2, 2, 3, 3}));
    node2.append(entriesAt(1, {1, 1, 2, 2}));
    node3.append(entriesAt(1, {1, 1}));
  }

  static void snapshotAndCompact(MemoryStorage& storage, Index applied, Index keep) {
    EXPECT_TRUE(storage.createSnapshot(applied, kMembers, {}));
    EXPECT_FALSE(storage.compact(applied - keep));
  }

  // Sends what follows `prev`, and returns the `prev` of the next message.
  Index send(MemoryStorage& follower, Index prev) {
    const auto term = leader.term(prev);
    if (!term) {
      const auto snapshot = *leader.snapshot();
      say("  term(", prev, ") = Compacted: send the snapshot at ",
          snapshot.metadata.index);
      const base::Error error = follower.applySnapshot(snapshot);
      EXPECT_FALSE(error) << "A follower must not need the same snapshot twice.";
      ++snapshotsSent;
      return snapshot.metadata.index;
    }
    const auto entries =
        *leader.entries(prev + 1, leader.lastIndex() + 1, raft::kNoLimit);
    const bool matches = *follower.term(prev) == *term;
    say("  term(", prev, ") = ", *term, ": send ", named(entries),
        matches ? ", accepted" : ", rejected");
    if (!matches) return prev - 1;
    follower.append(entries);
    return follower.lastIndex();
  }

  void catchUp(const std::string& label, MemoryStorage& follower) {
    say(label, " has ", named(stored(follower)));
    Index prev = follower.lastIndex();
    for (int n = 0; n < kMaxMessages && prev < leader.lastIndex(); ++n)
      prev = send(follower, prev);
    if (prev < leader.lastIndex()) say("  ...");
    EXPECT_EQ(follower.lastIndex(), leader.lastIndex())
        << "The follower must reach the end of the leader's log.";
    for (Index i = leader.firstIndex(); i <= leader.lastIndex(); ++i) {
      if (i < follower.firstIndex() || i > follower.lastIndex()) continue;
      EXPECT_EQ(termAt(follower, i), termAt(leader, i))
          << "The follower's entries must have the leader's terms.";
    }
  }

  // Returns the leader's stored entries, below a bracket for its snapshot.
  Row leaderRow() const {
    Row row = entriesRow("leader", stored(leader));
    const auto at = leader.snapshot()->metadata;
    row.above = {
        {.from = 1, .to = at.index, .text = "snapshot at " + entryId(at.index, at.term)}};
    return row;
  }
};

TEST_F(Example, CatchUp) {
  snapshotAndCompact(leader, 4, 0);
  catchUp("node 2", node2);
  catchUp("node 3", node3);
  EXPECT_EQ(snapshotsSent, 1) << "Only node 3 needs the snapshot.";
}

TEST_F(Example, KeepTwo) {
  snapshotAndCompact(leader, 4, 2);
  catchUp("node 3", node3);
  EXPECT_EQ(snapshotsSent, 0) << "The leader has every entry that node 3 lacks.";
}

TEST_F(Example, OldTail) {
  snapshotAndCompact(leader, 4, 0);
  node3.append(entriesAt(3, {1, 1, 1}));
  const Row before = entriesRow("node 3, before", stored(node3));
  show("before", node3);
  EXPECT_FALSE(node3.applySnapshot(*leader.snapshot()));
  show("after", node3);
  EXPECT_EQ(node3.lastIndex(), 4)
      << "Entries after a conflicting entry must not survive.";
  EXPECT_EQ(termAt(node3, 4), "2") << "The dummy entry must have the snapshot's term.";
  EXPECT_EQ(named(stored(node3)), "[]") << "The snapshot must replace every entry.";
  Row after = entriesRow("node 3, after", stored(node3));
  for (Cell& cell : after.cells) cell.look = "bad";
  after.from = node3.firstIndex() - 1;
  after.cells.insert(after.cells.begin(), {.text = text(node3.snapshot()->metadata.term),
                                           .look = kDummy.look});
  Story(1, 6).draw("install", {leaderRow(), before, after}, {.legend = {kDummy}});
}

TEST_F(Example, TwoOrders) {
  node2.append(entriesAt(5, {2}));
  MemoryStorage hasty = node2;
  snapshotAndCompact(hasty, 5, 0);
  hasty.append(entriesAt(5, {3}));
  show("compact, then write 5/t3", hasty);
  node2.append(entriesAt(5, {3}));
  snapshotAndCompact(node2, 5, 0);
  show("write 5/t3, then compact", node2);
  EXPECT_EQ(hasty.snapshot()->metadata.term, 2);
  EXPECT_EQ(node2.snapshot()->metadata.term, 3);
}

TEST_F(Example, Whole) {
  snapshotAndCompact(leader, /*applied=*/4, /*keep=*/0);
  leader.append({{.term = 3, .index = 7}});
  catchUp("node 2", node2);  // now the leader can commit and apply more
  snapshotAndCompact(leader, /*applied=*/6, /*keep=*/1);
  catchUp("node 3", node3);
  show("leader", leader);
  show("node 3", node3);
  EXPECT_EQ(snapshotsSent, 1) << "Only node 3 needs the snapshot.";
  EXPECT_EQ(node3.initialState().confState, kMembers) << "A snapshot names the members.";
}

// What "Repair it" requires besides the runs.
using Repair = Example;

TEST_F(Repair, KnowsOneTermMoreThanItHasEntries) {
  snapshotAndCompact(leader, 4, 0);
  EXPECT_EQ(termAt(leader, 4), "2") << "The entry before the first must keep its term.";
  EXPECT_EQ(termAt(leader, 5), "3") << "The first stored entry must keep its own term.";
  EXPECT_EQ(termAt(leader, 6), "3") << "The last stored entry must keep its own term.";
  EXPECT_EQ(termAt(leader, 3), "Compacted")
      << "Entry 3 is gone, so the result must be Compacted.";
  EXPECT_EQ(termAt(leader, 7), "Unavailable")
      << "The log ends at 6, so entry 7 must be Unavailable.";
  EXPECT_FALSE(node3.applySnapshot(*leader.snapshot()));
  EXPECT_EQ(termAt(node3, 4), "2") << "A log without entries must also know that term.";
}

TEST_F(Repair, KnowsTheDummyEntryWhereverTheSnapshotIs) {
  EXPECT_EQ(termAt(leader, 0), "0") << "A new storage must have the dummy entry 0/t0.";
  snapshotAndCompact(leader, 6, 4);
  EXPECT_EQ(termAt(leader, 2), "1")
      << "The last discarded entry, 2/t1, must keep its term.";
  EXPECT_EQ(termAt(leader, 1), "Compacted")
      << "An index before the dummy entry must be Compacted.";
  EXPECT_EQ(termAt(leader, 3), "2") << "An entry that was kept must have its own term.";
  EXPECT_FALSE(leader.compact(4));
  EXPECT_EQ(termAt(leader, 4), "2") << "The dummy entry must move with each compaction.";
}

using Pictures = Example;

TEST_F(Pictures, Compaction) {
  const Row second = entriesRow("node 2", stored(node2));
  const Row third = entriesRow("node 3", stored(node3));
  Row first = entriesRow("leader", stored(leader));
  first.commit = 4;
  Story(1, 6).draw("three-logs", {first, second, third});

  snapshotAndCompact(leader, 4, 2);
  Story(1, 6).draw("keep-two", {leaderRow(), third});
  EXPECT_EQ(*leader.term(2), 1);
  story.draw("compact",
             {storageRow("leader", leader), storageRow("a new storage", MemoryStorage())},
             {.legend = {kDummy}});

  EXPECT_FALSE(leader.compact(4));
  Story(1, 6).draw("serve", {leaderRow(), second, third});
  EXPECT_EQ(*leader.entries(5, 7, 0), entriesAt(5, {3}));
}

TEST_F(Pictures, Append) {
  node3.append(entriesAt(3, {1, 1, 1}));
  const Row before = logRow("node 3, before", node3);
  const auto batch = *leader.entries(3, 5, raft::kNoLimit);
  story.startFrom({logRow("node 3, after", node3)});
  node3.append(batch);
  values(kRange, "entries 3 and 4");
  EXPECT_EQ(node3.lastIndex(), 4);
  story.draw("append",
             {before, entriesRow("batch", batch), logRow("node 3, after", node3)});

  snapshotAndCompact(node3, 3, 0);
  node3.append(batch);
  EXPECT_EQ(values(kRange, "if entry 3 were compacted"), "begin = 4, end = 5");
}

}  // namespace
}  // namespace story
