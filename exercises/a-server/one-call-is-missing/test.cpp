// One call is missing: the power fails right after a snapshot was written.
#include <gtest/gtest.h>

#include <string>

#include "fs/memory_disk.hpp"
#include "snap/snapshotter.hpp"
#include "snap/state_file.hpp"

namespace {

using fs::MemoryDisk;

const raftpb::Snapshot kSnapshot = {
    .data = "members", .metadata = {.confState = {.voters = {1}}, .index = 8, .term = 1}};

void save(MemoryDisk& disk) {
  const auto write = [](fs::File& file) { return file.write(0, std::string(1500, 's')); };
  ASSERT_FALSE(snap::saveState(disk, kSnapshot.metadata, write));
  ASSERT_FALSE(snap::Snapshotter(disk).saveSnap(kSnapshot));
}

// INV-SERVER-2
TEST(PowerCut, KeepsTheStateFileOfASavedSnapshot) {
  MemoryDisk disk;
  save(disk);
  disk.powerCuts([](MemoryDisk& after) {
    const auto found = snap::Snapshotter(after).loadNewestAvailable({{8, 1}});
    ASSERT_TRUE(found) << "the snapshot must still load after a power cut";
    EXPECT_EQ(*found, kSnapshot);
  });
}

TEST(StateFile, IsVerifiedWhenItsSnapshotIsLoaded) {
  MemoryDisk disk;
  save(disk);
  const auto file = *disk.open("0000000000000001-0000000000000008.snap.db");
  ASSERT_FALSE(file->write(700, "t"));
  EXPECT_FALSE(snap::Snapshotter(disk).loadNewestAvailable({{8, 1}}))
      << "a snapshot with a modified state file must be rejected";
}

// INV-SERVER-2
TEST(DiskError, IsReturned) {
  MemoryDisk disk;
  const auto fail = [](fs::File&) { return std::make_error_code(std::errc::io_error); };
  EXPECT_TRUE(snap::saveState(disk, kSnapshot.metadata, fail))
      << "the error of a failed write must be returned";
  const auto write = [](fs::File& file) { return file.write(0, "state"); };
  disk.failNextSync();
  EXPECT_TRUE(snap::saveState(disk, kSnapshot.metadata, write) ||
              snap::Snapshotter(disk).saveSnap(kSnapshot))
      << "the disk has failed, so one of the two calls must return an error";
}

}  // namespace
