// Snapshots with state files. Every possible power cut is simulated after each step.
#include "snap/state_file.hpp"

#include <gtest/gtest.h>

#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "raft/log_test.hpp"
#include "snap/disk_storage.hpp"

namespace snap {
namespace {

using fs::MemoryDisk;
using raft::Index;

constexpr std::uint64_t kSegment = 2048;  // bytes; small, so old segments get removed

raftpb::Snapshot snapshotAt(Index index) {
  return {.data = base::text("before ", index),
          .metadata = {.confState = {.voters = {1}}, .index = index, .term = 1}};
}

// Returns a function that writes two sectors, the second one first, as a database may.
WriteState writing(Index index) {
  return [index](fs::File& file) -> Error {
    if (const Error error = file.write(512, base::text("state ", index))) return error;
    return file.write(0, std::string(512, 's'));
  };
}

std::string stateIn(fs::Directory& disk, const raftpb::Snapshot& snapshot) {
  const auto file = openState(disk, snapshot.metadata);
  EXPECT_TRUE(file) << file.error().message();
  return *file ? *(*file)->read(512, 100) : "none";
}

// Saves entries one by one, and a snapshot with a state file after every fifth.
void fillBeside(DiskStorage& storage, Index to) {
  for (Index i = 1; i <= to; ++i) {
    ASSERT_FALSE(
        storage.save({.term = 1, .vote = 1, .commit = i}, raft::entriesAt(i, {1})));
    if (i % 5 != 0) continue;
    ASSERT_FALSE(storage.saveState(snapshotAt(i).metadata, writing(i)));
    ASSERT_FALSE(storage.save({}, {}, snapshotAt(i)));
  }
}

Found reopened(MemoryDisk& disk) {
  Found found;
  const auto storage = DiskStorage::open(disk, found, kSegment);
  EXPECT_TRUE(storage) << storage.error().message();
  return found;
}

std::size_t states(const MemoryDisk& disk) {
  return static_cast<std::size_t>(std::ranges::count_if(
      *disk.names(), [](const std::string& name) { return name.ends_with(".db"); }));
}

TEST(PowerCut, EverySnapshotKeepsItsStateFile) {
  MemoryDisk disk;
  auto storage = *DiskStorage::create(disk, "node 1", kSegment);
  std::size_t cuts = 0;
  disk.afterEachChange([&] {
    if (testing::Test::HasFailure()) return;
    cuts += disk.powerCuts([](MemoryDisk& after) {
      const Found found = reopened(after);
      const Index index = found.snapshot.metadata.index;
      EXPECT_LE(states(after), 3U) << "surplus state files must be removed";
      if (index == 0) return;
      EXPECT_EQ(found.snapshot, snapshotAt(index));
      EXPECT_EQ(stateIn(after, found.snapshot), base::text("state ", index));
    });
  });
  fillBeside(storage, 20);
  EXPECT_GT(cuts, 200U);
  EXPECT_EQ(states(disk), 2U) << "old state files must be removed";
}

// A leader's snapshot replaces the follower's log, so the WAL cannot rebuild its state.
TEST(PowerCut, LeadersSnapshotKeepsItsStateFile) {
  MemoryDisk disk;
  auto storage = *DiskStorage::create(disk, "node 1", kSegment);
  fillBeside(storage, 7);
  disk.afterEachChange([&] {
    disk.powerCuts([](MemoryDisk& after) {
      const Found found = reopened(after);
      const Index index = found.snapshot.metadata.index;
      EXPECT_EQ(stateIn(after, found.snapshot), base::text("state ", index));
    });
  });
  ASSERT_FALSE(storage.saveState(snapshotAt(90).metadata, writing(90)));
  ASSERT_FALSE(storage.save({.term = 1, .vote = 1, .commit = 90}, {}, snapshotAt(90)));
  EXPECT_EQ(disk.powerCuts([](MemoryDisk& after) {
    EXPECT_EQ(reopened(after).snapshot, snapshotAt(90))
        << "an acknowledged snapshot must survive";
  }),
            1U);
}

class StateFile : public testing::Test {
 protected:
  StateFile() {
    DiskStorage storage = *DiskStorage::create(disk_, "node 1", kSegment);
    fillBeside(storage, 12);
  }

  MemoryDisk disk_;
  const std::string newest_ = "0000000000000001-000000000000000a.snap.db";
};

// The checksum covers the whole state file.
TEST_F(StateFile, CorruptFileCausesFallbackToTheOlderSnapshot) {
  ASSERT_FALSE((*disk_.open(newest_))->write(100, "t"));
  const Found found = reopened(disk_);
  EXPECT_EQ(found.snapshot, snapshotAt(5));
  EXPECT_EQ(stateIn(disk_, found.snapshot), "state 5");
  EXPECT_EQ(states(disk_), 2U) << "the corrupt file is kept for inspection";
}

TEST_F(StateFile, MissingFileCausesFallbackToTheOlderSnapshot) {
  ASSERT_FALSE(disk_.remove(newest_));
  EXPECT_EQ(reopened(disk_).snapshot, snapshotAt(5));
}

TEST_F(StateFile, IsRemovedIfItHasNoSnapshot) {
  ASSERT_FALSE(saveState(disk_, snapshotAt(12).metadata, writing(12)));
  EXPECT_EQ(states(disk_), 3U);
  EXPECT_EQ(reopened(disk_).snapshot, snapshotAt(10));
  EXPECT_EQ(states(disk_), 2U);
}

TEST(StateFiles, SnapshotWithoutAStateFileLoads) {
  MemoryDisk disk;
  ASSERT_FALSE(Snapshotter(disk).saveSnap(snapshotAt(5)));
  const auto found = Snapshotter(disk).loadNewestAvailable({{.index = 5, .term = 1}});
  EXPECT_EQ(*found, snapshotAt(5));
  EXPECT_EQ(stateIn(disk, *found), "none");
}

TEST(StateFiles, FailedWriteMakesLaterSavesFail) {
  MemoryDisk disk;
  DiskStorage storage = *DiskStorage::create(disk, "node 1", kSegment);
  disk.failNextSync();
  EXPECT_EQ(storage.saveState(snapshotAt(5).metadata, writing(5)), std::errc::io_error);
  EXPECT_EQ(storage.save({.term = 1}, {}), std::errc::io_error)
      << "later saves must fail too";
}

}  // namespace
}  // namespace snap
