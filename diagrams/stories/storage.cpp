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

struct Storage : testing::Test {
  Story story{0, 6};
  MemoryStorage leader, node2, node3;

  void start() {
    EXPECT_EQ(leader.firstIndex(), 1);
    EXPECT_EQ(leader.lastIndex(), 0);
    EXPECT_EQ(*leader.term(0), 0);
    story.draw("empty", {storageRow("leader", leader)}, {.legend = {kDummy}});
  }

  void appendAndRead() {
    leader.append(entriesAt(1, {1, 1, 2, 2, 3, 3}));
    node2.append(entriesAt(1, {1, 1, 1, 1, 1}));
    node3.append(entriesAt(1, {1, 1}));
    Row before = logRow("node 2, before", node2);
    const auto batch = *leader.entries(3, 5, raft::kNoLimit);
    before.above = {
        {.from = batch.front().index, .to = node2.lastIndex(), .text = "removed"}};
    story.startFrom({logRow("node 2, after", node2)});
    node2.append(batch);
    values(kRange, "entries 3 and 4 on node 2");
    EXPECT_EQ(node2.lastIndex(), 4);
    story.draw("append", {logRow("leader", leader), before, entriesRow("batch", batch),
                          logRow("node 2, after", node2)});

    MemoryStorage branch = node2;
    EXPECT_TRUE(branch.createSnapshot(3, kMembers, {}));
    EXPECT_FALSE(branch.compact(3));
    branch.append(batch);
    EXPECT_EQ(values(kRange, "if entry 3 were compacted"), "begin = 4, end = 5");

    EXPECT_EQ(*leader.entries(5, 7, raft::kNoLimit), entriesAt(5, {3, 3}));
    EXPECT_EQ(*leader.entries(5, 7, 0), entriesAt(5, {3}));
  }

  void snapshotAndCompact() {
    EXPECT_EQ(leader.createSnapshot(4, kMembers, {})->metadata.term, 2);
    Row row = storageRow("leader", leader);
    Row behind = logRow("node 3", node3);
    const auto missing = *leader.entries(node3.lastIndex() + 1, 7, raft::kNoLimit);
    EXPECT_EQ(missing.size(), 4);
    behind.above = {{.from = missing.front().index,
                     .to = missing.back().index,
                     .text = "can still be sent"}};
    story.draw("snapshot", {row, behind});

    EXPECT_FALSE(leader.compact(4));
    EXPECT_EQ(leader.firstIndex(), 5);
    EXPECT_EQ(leader.lastIndex(), 6);
    story.draw("compact", {storageRow("leader", leader)}, {.legend = {kDummy}});
  }

  void compactTooEarly() const {
    MemoryStorage branch = node2;
    branch.append(entriesAt(5, {2}));
    EXPECT_FALSE(branch.compact(5));
    branch.append(entriesAt(5, {3}));
    EXPECT_EQ(*branch.term(5), 2);
  }

  // Returns an arrow from the end of a follower's log to the leader's result for that
  // index.
  Mark lookUp(const MemoryStorage& follower, int row) const {
    const Index last = follower.lastIndex();
    const auto term = leader.term(last);
    EXPECT_TRUE(term || term.error() == Errc::Compacted);
    return {.from = last,
            .to = last,
            .text = text("term(", last, ") = ", term ? text(*term) : "Compacted"),
            .rows = {row, 2}};
  }

  void serve() {
    EXPECT_EQ(*leader.term(4), 2);
    EXPECT_EQ(leader.term(2).error(), Errc::Compacted);
    story.draw(
        "serve",
        {logRow("node 2", node2), logRow("leader", leader), logRow("node 3", node3)},
        {.arrows = {lookUp(node2, 1), lookUp(node3, 3)}});
  }

  void installAndRestart() {
    const raftpb::HardState saved{.term = 3, .vote = 1, .commit = 4};
    node3.setHardState(saved);
    const Row before = storageRow("node 3, before", node3);
    story.startFrom({storageRow("node 3, after", node3)});
    EXPECT_FALSE(node3.applySnapshot(*leader.snapshot()));
    EXPECT_EQ(node3.firstIndex(), 5);
    EXPECT_EQ(node3.lastIndex(), 4);
    EXPECT_EQ(*node3.term(4), 2);
    story.draw("install", {before, storageRow("node 3, after", node3)});
    EXPECT_EQ(node3.applySnapshot(*leader.snapshot()), Errc::SnapOutOfDate);
    EXPECT_EQ(node3.initialState().hardState, saved);
    EXPECT_EQ(node3.initialState().confState, kMembers);
  }
};

TEST_F(Storage, Story) {
  start();
  appendAndRead();
  snapshotAndCompact();
  compactTooEarly();
  serve();
  installAndRestart();
}

}  // namespace
}  // namespace story
