#include "sim/files.hpp"

#include <gtest/gtest.h>

#include <set>
#include <utility>

#include "raft/log_test.hpp"

namespace sim {
namespace {

using raft::entriesAt;
using raft::MemoryStorage;

// Three entries of term 1, and a vote.
MemoryStorage disk() {
  MemoryStorage storage;
  storage.setHardState({.term = 1, .vote = 2, .commit = 2});
  storage.append(entriesAt(1, {1, 1, 1}));
  return storage;
}

// In term 2 the node votes for node 3, and the new leader replaces the last entry.
const Write kNext = {{.term = 2, .vote = 3, .commit = 2}, entriesAt(3, {2, 2})};

TEST(Files, HaveWhatWasWrittenAfterAnyPowerCut) {
  for (std::uint64_t chance = 1; chance <= 200; ++chance) {
    MemoryStorage told = disk();
    Files files;
    files.begin(told);
    ASSERT_EQ(files.powerCut(told, kNext, chance), "") << chance;
    ASSERT_EQ(files.powerCut(told, kNext, chance), "") << chance << ", once more";
  }
}

// Like a member, the node adopts the term of entries whose hard state was lost.
TEST(Files, RecoverTheSameStatesAsAMember) {
  std::set<std::pair<raft::NodeId, raft::Index>> found;
  for (std::uint64_t chance = 1; chance <= 200; ++chance) {
    MemoryStorage told = disk();
    Files files;
    files.begin(told);
    ASSERT_EQ(files.powerCut(told, kNext, chance), "") << chance;
    const raftpb::HardState state = told.initialState().hardState;
    EXPECT_EQ(state.term, *told.term(told.lastIndex()));
    found.emplace(state.vote, told.lastIndex());
  }
  const std::set<std::pair<raft::NodeId, raft::Index>> ways = {
      {2, 3},  // nothing was written
      {0, 3},  // one entry, or both, without the vote
      {0, 4},
      {3, 4},  // the whole write
  };
  EXPECT_EQ(found, ways);
}

TEST(Files, ReportAMissingEntry) {
  Files files;
  files.begin(disk());
  MemoryStorage told = disk();
  told.append(entriesAt(4, {1}));  // never written to the files
  EXPECT_EQ(files.powerCut(told, {}, 1), "finds entries up to 3 of 4");
}

TEST(Files, ReportALostVote) {
  Files files;
  files.begin(disk());
  MemoryStorage told = disk();
  told.setHardState({.term = 2, .vote = 1, .commit = 2});
  EXPECT_EQ(files.powerCut(told, {}, 1),
            "finds term 1 and a vote for 2; it had term 2 and 1");
}

TEST(Files, ReportAnEntryThatWasNeverWritten) {
  Files files;
  files.begin(disk());
  MemoryStorage told = disk();
  told.append(entriesAt(3, {2}));
  EXPECT_EQ(files.powerCut(told, {}, 1), "finds entry 3 of term 1, never written");
}

}  // namespace
}  // namespace sim
