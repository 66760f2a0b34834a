// A node writes a WAL, and every possible power cut is simulated after each step.
#include <gtest/gtest.h>

#include <string>

#include "fs/memory_disk.hpp"
#include "raft/log_test.hpp"
#include "wal/wal.hpp"

namespace wal {
namespace {

using fs::MemoryDisk;
using raftpb::Entries;
using raftpb::HardState;

constexpr std::uint64_t kSmall = 2048;

// What the WAL has acknowledged (`written`, `state`) and what the application has asked
// it to save so far (`asked`, `next`).
struct Told {
  Entries written, asked;
  HardState state, next;
};

Result<Wal> openMended(MemoryDisk& disk, Contents& contents) {
  Result<Wal> wal = Wal::open(disk, {}, contents, kSmall);
  if (wal || wal.error() != base::Errc::UnexpectedEof) return wal;
  if (const Error error = repair(disk)) return error;
  return Wal::open(disk, {}, contents, kSmall);
}

// Checks that `contents` has all acknowledged data, and only data that was submitted.
testing::AssertionResult holds(const Contents& contents, const Told& told) {
  const auto failure = testing::AssertionFailure();
  if (contents.entries.size() < told.written.size()) {
    return testing::AssertionFailure() << "entries are lost: " << contents.entries.size()
                                       << " of " << told.written.size();
  }
  for (std::size_t i = 0; i < contents.entries.size(); ++i) {
    if (i >= told.asked.size() || contents.entries[i] != told.asked[i]) {
      return testing::AssertionFailure() << "the application never saved entry " << i + 1;
    }
  }
  if (contents.state != told.state && contents.state != told.next) {
    return testing::AssertionFailure()
           << "the hard state is of term " << contents.state.term;
  }
  return testing::AssertionSuccess();
}

// INV-WAL-1, INV-WAL-3
TEST(PowerCut, LeavesEverythingThatWasAcknowledged) {
  MemoryDisk disk;
  Told told;
  std::size_t cuts = 0;
  Wal wal = *Wal::create(disk, "node 1", kSmall);
  disk.afterEachChange([&] {
    cuts += disk.powerCuts([&](MemoryDisk& after) {
      Contents contents;
      Entries next = raft::entriesAt(told.written.size() + 1, {99});
      next.front().data =
          std::string(600, 'y');  // reaches sectors that may hold stale data
      {
        Result<Wal> found = openMended(after, contents);
        ASSERT_TRUE(found) << "the WAL must open after any power cut: "
                           << found.error().message();
        ASSERT_TRUE(holds(contents, told)) << "a power cut must leave exactly what was "
                                              "saved, up to the last save at least";
        ASSERT_FALSE(found->save({}, next));
      }
      Contents again;
      ASSERT_TRUE(Wal::open(after, {}, again, kSmall))
          << "after a recovery and an append, no stale bytes may follow the WAL's end";
      ASSERT_EQ(again.entries.size(), next.front().index)
          << "the recovered WAL must end with the entry that was appended last";
      ASSERT_EQ(again.entries.back(), next.front())
          << "an entry appended after the repair must be readable";
    });
  });
  for (raft::Index i = 1; i <= 24 && !testing::Test::HasFailure(); ++i) {
    Entries entries = raft::entriesAt(i, {i});
    entries.front().data = std::string(i % 4 * 600, 'x');
    told.asked.push_back(entries.front());
    told.next = {.term = i, .vote = 1, .commit = i - 1};
    ASSERT_FALSE(wal.save(told.next, entries));
    told.written = told.asked;
    told.state = told.next;
  }
  EXPECT_GT(cuts, 1000U);
  RecordProperty("cuts", std::to_string(cuts));
}

// The WAL is repaired after the first power cut. Its next record ends where sectors of
// the torn record may have survived.
// INV-WAL-3
TEST(PowerCut, SecondCutAfterARepairIsRecoverable) {
  MemoryDisk disk;
  Wal wal = *Wal::create(disk, "node 1", kSmall);
  Entries large = raft::entriesAt(1, {1});
  large.front().data = std::string(1200, 'x');
  std::size_t cuts = 0;
  disk.afterEachChange([&] {
    disk.powerCuts([&](MemoryDisk& first) {
      Contents contents;
      Result<Wal> again = openMended(first, contents);
      ASSERT_TRUE(again) << again.error().message();
      first.afterEachChange([&] {
        cuts += first.powerCuts([&](MemoryDisk& second) {
          Contents found;
          const Result<Wal> third = openMended(second, found);
          ASSERT_TRUE(third) << third.error().message();
          ASSERT_GE(found.entries.size(), contents.entries.size());
        });
      });
      Entries next = raft::entriesAt(contents.entries.size() + 1, {2});
      next.front().data = std::string(600, 'y');
      ASSERT_FALSE(again->save({}, next));
    });
  });
  ASSERT_FALSE(wal.save({}, large));
  EXPECT_GT(cuts, 50U);
  RecordProperty("cuts", std::to_string(cuts));
}

// The copy lets an operator investigate what the power cut left.
TEST(PowerCut, RepairKeepsACopyOfTheTornSegment) {
  MemoryDisk disk;
  Wal wal = *Wal::create(disk, "node 1", kSmall);
  Entries large = raft::entriesAt(1, {1});
  large.front().data = std::string(1200, 'x');
  std::size_t copies = 0;
  disk.afterEachChange([&] {
    disk.powerCuts([&](MemoryDisk& after) {
      const std::string name = after.names()->back();
      const std::string torn = *(*after.open(name))->read(0, 10'000);
      Contents contents;
      ASSERT_TRUE(openMended(after, contents));
      const auto copy = after.open(name + ".broken");
      if (!copy) return;
      ++copies;
      EXPECT_EQ(*(*copy)->read(0, 10'000), torn);
    });
  });
  ASSERT_FALSE(wal.save({}, large));
  EXPECT_GT(copies, 0U);
}

}  // namespace
}  // namespace wal
