// The fallback snapshot does not load: the newest snapshot of a node is damaged.
#include <gtest/gtest.h>

#include <string>

#include "fs/memory_disk.hpp"
#include "snap/disk_storage.hpp"

namespace {

using fs::MemoryDisk;
using snap::DiskStorage;

constexpr std::uint64_t kSmall = 1024;  // small, so that the WAL has several segments

// Saves the entries 1 to `last`, and a snapshot after every tenth entry.
void fill(MemoryDisk& disk, raft::Index last) {
  DiskStorage storage = *DiskStorage::create(disk, "node 1", kSmall);
  for (raft::Index i = 1; i <= last; ++i) {
    ASSERT_FALSE(
        storage.save({.term = 1, .vote = 1, .commit = i}, {{.term = 1, .index = i}}));
    const raftpb::Snapshot snapshot = {
        .data = "all colours",
        .metadata = {.confState = {.voters = {1}}, .index = i, .term = 1}};
    if (i % 10 == 0) {
      ASSERT_FALSE(storage.save({}, {}, snapshot));
    }
  }
}

// INV-SNAPSHOT_FILES-2
TEST(Recovery, FallsBackToThePreviousSnapshot) {
  MemoryDisk disk;
  fill(disk, 95);
  ASSERT_FALSE((*disk.open("0000000000000001-000000000000005a.snap"))->write(10, "?"));
  snap::Found found;
  const auto storage = DiskStorage::open(disk, found, kSmall);
  ASSERT_TRUE(storage) << "the node cannot restart: " << storage.error().message();
  EXPECT_EQ(found.snapshot.metadata.index, 80U);
  EXPECT_EQ(found.entries.size(), 15U);
}

TEST(Recovery, UsesTheNewestSnapshotIfItIsIntact) {
  MemoryDisk disk;
  fill(disk, 95);
  snap::Found found;
  ASSERT_TRUE(DiskStorage::open(disk, found, kSmall));
  EXPECT_EQ(found.snapshot.metadata.index, 90U);
  EXPECT_EQ(found.entries.size(), 5U);
}

TEST(OldSegments, AreStillDeleted) {
  MemoryDisk disk;
  fill(disk, 95);
  EXPECT_FALSE(disk.open("0000000000000000-0000000000000000.wal"))
      << "neither snapshot needs the first WAL segment, so it must be deleted";
}

}  // namespace
