// Three places to cut: entries arrive at an unstable log that has 4, 5 and 6.
#include <gtest/gtest.h>

#include <ostream>
#include <string>
#include <vector>

#include "raft/log_test.hpp"
#include "raft/log_unstable.hpp"

namespace raftpb {
void PrintTo(const Entry& entry, std::ostream* out) {
  *out << entry.index << "/t" << entry.term;
}
}  // namespace raftpb

namespace {

using raft::entriesAt;
using raft::Index;
using raft::Unstable;
using raftpb::Entries;

using Words = std::vector<std::string>;

class Arrival : public testing::Test {
 protected:
  // 4 and 5 are being written; 6 came later.
  void SetUp() override {
    Entries two = entriesAt(4, {1, 1});
    log.truncateAndAppend(two);
    log.acceptInProgress();
    Entries one = entriesAt(6, {1});
    log.truncateAndAppend(one);
    lines.lines.clear();
  }

  void arrive(Entries entries) { log.truncateAndAppend(entries); }

  // Every entry from offset on, and no other.
  void expectEntries(const Entries& expected) const {
    EXPECT_EQ(log.offset(), expected.front().index)
        << "the unstable log begins elsewhere";
    EXPECT_EQ(log.maybeLastIndex(), expected.back().index) << "the log ends elsewhere";
    for (const auto& entry : expected) {
      EXPECT_EQ(log.maybeTerm(entry.index), entry.term)
          << "at index " << entry.index << " another entry is still there";
    }
  }

  void expectToWrite(const Entries& expected) const {
    const auto next = log.nextEntries();
    EXPECT_EQ(Entries(next.begin(), next.end()), expected)
        << "these are not the entries that must be handed out for writing";
  }

  raft::Lines lines;
  Unstable log{4, lines.logger()};
};

TEST_F(Arrival, AtTheEndNothingIsCut) {
  arrive(entriesAt(7, {2, 2}));
  expectEntries(entriesAt(4, {1, 1, 1, 2, 2}));
  expectToWrite(entriesAt(6, {1, 2, 2}));
  EXPECT_EQ(lines.lines, Words()) << "nothing was replaced: there is nothing to say";
}

// INV-LOG-1
TEST_F(Arrival, InTheMiddleWhatIsBeforeThemStays) {
  arrive(entriesAt(6, {3}));
  expectEntries(entriesAt(4, {1, 1, 3}));
  expectToWrite(entriesAt(6, {3}));
  EXPECT_EQ(lines.lines, Words{"truncate the unstable entries before index 6"});
}

// INV-LOG-1
TEST_F(Arrival, WhatWasBeingWrittenIsHandedOutAgain) {
  arrive(entriesAt(5, {3, 3}));
  expectEntries(entriesAt(4, {1, 3, 3}));
  expectToWrite(entriesAt(5, {3, 3}));
  EXPECT_EQ(lines.lines, Words{"truncate the unstable entries before index 5"});
}

// INV-LOG-1
TEST_F(Arrival, AtTheOffsetNothingStays) {
  arrive(entriesAt(4, {3}));
  expectEntries(entriesAt(4, {3}));
  expectToWrite(entriesAt(4, {3}));
  EXPECT_EQ(lines.lines, Words{"replace the unstable entries from index 4"});
}

// INV-LOG-1
TEST_F(Arrival, BeforeTheOffsetTheLogBeginsWithThem) {
  arrive(entriesAt(2, {3, 3}));
  expectEntries(entriesAt(2, {3, 3}));
  expectToWrite(entriesAt(2, {3, 3}));
  EXPECT_EQ(lines.lines, Words{"replace the unstable entries from index 2"});
}

// INV-LOG-1
TEST_F(Arrival, ARemainingEntryThatWasNeverHandedOutIsStillWritten) {
  arrive(entriesAt(7, {1}));
  arrive(entriesAt(7, {3}));
  expectToWrite(entriesAt(6, {1, 3}));
}

TEST_F(Arrival, AtTheEndOfAnEmptyLogNothingIsLogged) {
  Unstable empty(4, lines.logger());
  Entries first = entriesAt(4, {1});
  empty.truncateAndAppend(first);
  EXPECT_EQ(lines.lines, Words()) << "nothing was replaced, so this is a plain append";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

TEST_F(Arrival, AnywhereInAnyLogReplacesTheRestAndWritesEachEntryOnce) {
  // The log has the entries from 4 to before `end`. Those before `next` are being
  // written.
  const auto check = [this](Index next, Index end, Entries added) {
    const Index from = added.front().index;
    log = Unstable(3, lines.logger());
    arrive(entriesAt(3, {2}));
    log.acceptInProgress();
    Entries all, toWrite;
    for (Index index = 4; index < end; ++index) {
      const Entries one = entriesAt(index, {2});
      arrive(one);
      if (index < next) log.acceptInProgress();
      if (index < from) all.push_back(one[0]);
      if (index < from && index >= next) toWrite.push_back(one[0]);
    }
    log.stableTo({.term = 2, .index = 3});
    lines.lines.clear();
    for (auto& entry : added) {
      entry.data = "new";
      all.push_back(entry);
      toWrite.push_back(entry);
    }

    log.truncateAndAppend(added);
    ASSERT_EQ(log.offsetInProgress(), toWrite.front().index)
        << "the next write must begin at the first entry that is new or was never handed "
           "out";
    ASSERT_EQ(log.offset(), all.front().index) << "the unstable log begins elsewhere";
    ASSERT_EQ(log.maybeLastIndex(), all.back().index)
        << "the log must end with the new entries";
    expectEntries(all);
    expectToWrite(toWrite);
    ASSERT_TRUE(added[0].data.empty())
        << "move the entries into the log; do not copy them";
    const std::string line =
        (all.size() == added.size() ? "replace the unstable entries from index "
                                    : "truncate the unstable entries before index ") +
        std::to_string(from);
    ASSERT_EQ(lines.lines, from == end ? Words() : Words{line}) << "wrong log line";
  };
  for (Index end = 4; end <= 8; ++end) {
    for (Index next = 4; next <= end; ++next) {
      for (Index from = 1; from <= end; ++from) {
        for (const Entries& added : {entriesAt(from, {1}), entriesAt(from, {2}),
                                     entriesAt(from, {2, 3, 3, 3})}) {
          check(next, end, added);
          ASSERT_FALSE(HasFailure())
              << "the log had " << end - 4 << " entries from index 4, with " << next - 4
              << " being written, and received " << testing::PrintToString(added);
        }
      }
    }
  }
}

TEST_F(Arrival, LeavesTheSnapshotAlone) {
  const auto snapshot = std::make_shared<const raftpb::Snapshot>(
      raftpb::Snapshot{.metadata = {.index = 3, .term = 1}});
  for (const bool isBeingWritten : {false, true}) {
    log.restore(snapshot);
    if (isBeingWritten) log.acceptInProgress();
    raft::Term term = 1;
    for (const Index from : {4U, 5U, 4U}) {
      ++term;
      arrive(entriesAt(from, {term, term}));
      ASSERT_EQ(log.maybeLastIndex(), from + 1)
          << "the log must end with the new entries";
      ASSERT_TRUE(log.snapshot() == snapshot)
          << "new entries must not remove the snapshot";
      ASSERT_EQ(log.nextSnapshot() == nullptr, isBeingWritten)
          << "the snapshot must be written exactly once";
    }
  }
}

}  // namespace
