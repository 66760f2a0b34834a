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
