// Save a snapshot in a crash-safe order: a power cut follows every change to the disk.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <system_error>

#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "snap/disk_storage.hpp"

namespace {

using fs::MemoryDisk;
using snap::DiskStorage;

constexpr std::uint64_t kSmall = 1024;

raftpb::Snapshot stateAt(raft::Index index) {
  return {.data = base::text("the state at ", index),
          .metadata = {.confState = {.voters = {1}}, .index = index, .term = 1}};
}

// Describes what recovery finds: an error, the snapshot's data or the number of entries.
std::string recovered(MemoryDisk& disk) {
  snap::Found all;
  const auto storage = DiskStorage::open(disk, all, kSmall);
  if (!storage) return storage.error().message();
  if (all.snapshot.metadata.index == 0) return base::text(all.entries.size(), " entries");
  return std::string(all.snapshot.data);
}

// A follower with five entries.
DiskStorage follower(MemoryDisk& disk) {
  DiskStorage storage = *DiskStorage::create(disk, "node 1", kSmall);
  for (raft::Index i = 1; i <= 5; ++i) {
    EXPECT_FALSE(
        storage.save({.term = 1, .vote = 1, .commit = i}, {{.term = 1, .index = i}}));
  }
  return storage;
}

// INV-SNAPSHOT_FILES-1
TEST(LeadersSnapshot, IsDurableWhenSaveReturns) {
  MemoryDisk disk;
  DiskStorage storage = follower(disk);
  ASSERT_FALSE(storage.save({.term = 1, .vote = 1, .commit = 90}, {}, stateAt(90)));
  disk.powerCuts([](MemoryDisk& after) {
    EXPECT_EQ(recovered(after), "the state at 90") << "the snapshot is missing";
  });
}

// INV-SNAPSHOT_FILES-1
TEST(LeadersSnapshot, IsSavedAtomically) {
  MemoryDisk disk;
  DiskStorage storage = follower(disk);
  std::set<std::string> seen;
  disk.afterEachChange(
      [&] { disk.powerCuts([&](MemoryDisk& after) { seen.insert(recovered(after)); }); });
  ASSERT_FALSE(storage.save({.term = 1, .vote = 1, .commit = 90}, {}, stateAt(90)));
  EXPECT_EQ(seen, (std::set<std::string>{"5 entries", "the state at 90"}))
      << "an early power cut must leave the 5 entries, and a late one the snapshot";
}

// A power cut can keep any of the sectors of one write. The test varies the entry's size
// to move the sector boundaries.
// INV-SNAPSHOT_FILES-1
TEST(LeadersSnapshot, IsDurableBeforeTheEntriesAfterIt) {
  for (std::size_t size = 0; size < 512; size += 16) {
    MemoryDisk disk;
    DiskStorage storage = follower(disk);
    disk.afterEachChange([&] {
      disk.powerCuts([&](MemoryDisk& after) {
        const std::string state = recovered(after);
        ASSERT_TRUE(state == "5 entries" || state == "the state at 7")
            << state << ": the new entries must not survive without their snapshot";
      });
    });
    const raftpb::Entries next{{.term = 2, .index = 8, .data = std::string(size, 'x')}};
    ASSERT_FALSE(storage.save({.term = 2, .vote = 1, .commit = 8}, next, stateAt(7)));
  }
}

TEST(EntriesAfterTheSnapshot, AreSavedBeforeTheirCommitIndex) {
  MemoryDisk disk;
  DiskStorage storage = follower(disk);
  bool isCommitAhead = false;
  disk.afterEachChange([&] {
    disk.powerCuts([&](MemoryDisk& after) {
      snap::Found all;
      if (!DiskStorage::open(after, all, kSmall)) return;
      isCommitAhead |=
          all.state.commit > all.snapshot.metadata.index + all.entries.size();
    });
  });
  ASSERT_FALSE(
      storage.save({.term = 2, .commit = 8}, {{.term = 2, .index = 8}}, stateAt(7)));
  EXPECT_FALSE(isCommitAhead)
      << "a power cut must not leave the commit index 8 without entry 8";
}

// INV-SNAPSHOT_FILES-1
TEST(EntriesAfterTheSnapshot, AreDurableWhenSaveReturns) {
  MemoryDisk disk;
  DiskStorage storage = follower(disk);
  ASSERT_FALSE(
      storage.save({.term = 2, .commit = 8}, {{.term = 2, .index = 8}}, stateAt(7)));
  disk.powerCuts([](MemoryDisk& after) {
    snap::Found all;
    (void)DiskStorage::open(after, all, kSmall);
    EXPECT_EQ(all.entries.size(), 1U) << "entry 8 must follow the snapshot";
  });
}

TEST(OldFiles, AreDeletedWhenTheyAreNoLongerNeeded) {
  MemoryDisk disk;
  DiskStorage storage = follower(disk);
  for (raft::Index i = 6; i <= 100; ++i) {
    ASSERT_FALSE(
        storage.save({.term = 1, .vote = 1, .commit = i}, {{.term = 1, .index = i}}));
    if (i % 10 == 0) {
      ASSERT_FALSE(storage.save({}, {}, stateAt(i)));
    }
  }
  EXPECT_LT(disk.names()->size(), 6U)
      << "old snapshots and old WAL segments must be deleted";
}

// Each round lets the fsync after a later change fail, until no fsync follows.
TEST(FailedFsync, IsReturnedAndDeletesNoFiles) {
  for (int failAfter = 1;; ++failAfter) {
    MemoryDisk disk;
    DiskStorage storage = follower(disk);
    ASSERT_FALSE(storage.save({.term = 1, .commit = 10}, {}, stateAt(10)));
    ASSERT_FALSE(storage.save({.term = 1, .commit = 20}, {}, stateAt(20)));
    const fs::FilePtr spare = *disk.create("spare");
    const auto oldNames = *disk.names();
    int changes = 0;
    disk.afterEachChange([&] {
      if (++changes == failAfter) disk.failNextSync();
    });
    const base::Error error =
        storage.save({.term = 1, .commit = 31}, {{.term = 1, .index = 31}}, stateAt(30));
    if (changes < failAfter || spare->sync()) return;  // no fsync of `save` has failed
    ASSERT_EQ(error, std::errc::io_error) << "a failed fsync must be reported";
    const auto names = *disk.names();
    for (const std::string& name : oldNames) {
      ASSERT_EQ(std::ranges::count(names, name), 1)
          << name << " must not be deleted after a failed fsync";
    }
  }
}

}  // namespace

// Tests added in release 1.5.0.
#include "fs/flaky_disk_test.hpp"

namespace {

snap::Found foundOn(MemoryDisk& disk) {
  snap::Found all;
  (void)DiskStorage::open(disk, all, kSmall);
  return all;
}

TEST(HardState, KeepsItsTermAndVoteAtEveryMoment) {
  MemoryDisk disk;
  DiskStorage storage = *DiskStorage::create(disk, "node 1", kSmall);
  (void)storage.save({.term = 3, .vote = 2}, {});
  bool isKept = true;
  disk.afterEachChange([&] {
    disk.powerCuts([&](MemoryDisk& after) {
      const raftpb::HardState state = foundOn(after).state;
      isKept &= state.term == 3 && state.vote == 2;
    });
  });
  (void)storage.save({.term = 3, .vote = 2, .commit = 8},
                     {{.term = 3, .index = 8, .data = std::string(600, 'x')}},
                     stateAt(7));
  EXPECT_TRUE(isKept) << "every power cut must leave term 3 and the vote for node 2";
}

TEST(OwnSnapshot, IsRecordedAndKeepsTheHardState) {
  const raftpb::HardState saved{.term = 1, .vote = 1, .commit = 5};
  for (const raftpb::HardState& state : {saved, raftpb::HardState()}) {
    MemoryDisk disk;
    ASSERT_FALSE(follower(disk).save(state, {}, stateAt(3))) << "the disk has not failed";
    ASSERT_TRUE(foundOn(disk).state == saved)
        << "a snapshot at 3 must not change the term, the vote or the commit index 5";
    const auto records = wal::validSnapshotEntries(disk);
    const wal::Snapshot expected{3, 1, stateAt(3).metadata.confState};
    ASSERT_TRUE(records && records->back() == expected)
        << "the WAL must record the snapshot's index, term and members";
  }
}

TEST(OldFiles, AreDeletedUnlessACallFails) {
  for (const auto& entries :
       {raftpb::Entries(), raftpb::Entries{{.term = 1, .index = 31}}}) {
    for (std::size_t call = 0;; ++call) {
      fs::FlakyDisk disk(call);
      DiskStorage storage = *DiskStorage::create(disk, "node 1", kSmall);
      (void)storage.save({.term = 1, .commit = 10}, {}, stateAt(10));
      (void)storage.save({.term = 1, .commit = 20}, {}, stateAt(20));
      const auto oldNames = *disk.names();
      disk.arm();
      const base::Error error =
          storage.save({.term = 1, .commit = 30}, entries, stateAt(30));
      const bool keepsAll = std::ranges::includes(*disk.memory.names(), oldNames);
      const std::string failed(disk.failedCall());
      if (failed.empty()) {
        ASSERT_FALSE(keepsAll)
            << "the oldest snapshot must be deleted, with or without entries";
        break;
      }
      ASSERT_EQ(error, std::errc::io_error)
          << "the disk's call " << failed << " has failed, so its error must be returned";
      ASSERT_TRUE(keepsAll || (failed != "write" && failed != "File::sync"))
          << "no file may be deleted if " << failed << " fails";
    }
  }
}

// Entry 9 is longer than a sector, so a power cut can keep entry 8 alone.
// INV-SNAPSHOT_FILES-1
TEST(LeadersSnapshot, IsCrashSafeWithAnyTermEntriesAndCommitIndex) {
  for (const raft::Term term : {1U, 2U}) {
    raftpb::Entries entries;
    for (raft::Index last = 7; last <= 9; ++last) {
      if (last > 7)
        entries.push_back(
            {.term = term, .index = last, .data = std::string(last == 9 ? 520 : 0, 'x')});
      for (raft::Index commit = 7; commit <= last && !HasFailure(); ++commit) {
        SCOPED_TRACE(base::text("a snapshot at 7 with ", entries.size(),
                                " entries, term ", term, " and commit index ", commit));
        const raftpb::HardState state{.term = term, .vote = term, .commit = commit};
        bool hasReturned = false;
        const auto check = [&](MemoryDisk& after) {
          if (HasFailure()) return;
          snap::Found all;
          ASSERT_TRUE(DiskStorage::open(after, all, kSmall))
              << "the node must restart after every power cut";
          const raft::Index index = all.snapshot.metadata.index;
          ASSERT_TRUE(index == 7 || (all.entries.size() == 5 && all.state.commit == 5))
              << "a power cut must leave the 5 old entries or the snapshot";
          ASSERT_LE(all.state.commit, index + all.entries.size())
              << "a power cut must not leave a commit index beyond the log";
          ASSERT_TRUE(!hasReturned || (all.state == state && all.entries == entries))
              << "the hard state and the entries must be durable after the return";
        };
        MemoryDisk disk;
        DiskStorage storage = follower(disk);
        disk.afterEachChange([&] { disk.powerCuts(check); });
        ASSERT_FALSE(storage.save(state, entries, stateAt(7)))
            << "the disk has not failed";
        hasReturned = true;
        disk.powerCuts(check);
      }
    }
  }
}

}  // namespace
