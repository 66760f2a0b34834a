// A WAL can be truncated when its directory is copied to a full disk, or when the file
// system loses a file's length.
#include "snap/lost_end.hpp"

#include <gtest/gtest.h>

#include <string>

#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "raft/log_test.hpp"
#include "snap/disk_storage.hpp"
#include "wal/files.hpp"
#if STAGE >= PLANTED_BUGS
#include "fs/flaky_disk_test.hpp"
#endif

namespace snap {
namespace {

constexpr std::uint64_t kSize = 16'384;  // bytes; all entries fit in one segment

raftpb::Snapshot keptAt(raft::Index index, raft::Term term = 1) {
  return {.data = base::text("state ", index),
          .metadata = {.confState = {.voters = {1}}, .index = index, .term = term}};
}

// Saves 20 entries, and snapshots at indexes 5, 10 and 15.
void fill(fs::Directory& disk) {
  DiskStorage storage = *DiskStorage::create(disk, "node 1", kSize);
  for (raft::Index i = 1; i <= 20; ++i) {
    raftpb::Entries one = raft::entriesAt(i, {1});
    one.front().data = std::string(400, 'x');
    ASSERT_FALSE(storage.save({.term = 1, .vote = 1, .commit = i}, one));
    if (i % 5 == 0 && i < 20) {
      ASSERT_FALSE(storage.save({}, {}, keptAt(i)));
    }
  }
}

void cutLog(fs::Directory& disk, std::uint64_t size) {
  const auto log = disk.open(wal::nameOf(wal::segmentsIn(disk)->back()));
  ASSERT_FALSE((*log)->resize(size));
}

base::Error openError(fs::Directory& disk) {
  Found found;
  return DiskStorage::open(disk, found, kSize).error();
}

// INV-SNAPSHOT_FILES-2
TEST(LostEnd, IsDetectedFromNewerSnapshotFiles) {
  for (const std::uint64_t left : {2000U, 3500U, 5500U}) {
    fs::MemoryDisk disk;
    fill(disk);
    EXPECT_FALSE(openError(disk));
    cutLog(disk, left);
    const auto names = *disk.names();
    EXPECT_EQ(openError(disk), base::Errc::UnexpectedEof) << left;
    EXPECT_EQ(*disk.names(), names) << "the files are kept for inspection";
  }
}

// The power failed after a leader's snapshot was written but before it was acknowledged.
TEST(LostEnd, IsNotReportedForInterruptedSnapshots) {
  fs::MemoryDisk disk;
  fill(disk);
  ASSERT_FALSE(Snapshotter(disk).saveSnap(keptAt(90, 2)));
  EXPECT_FALSE(openError(disk));
  ASSERT_FALSE(Snapshotter(disk).saveSnap(keptAt(90, 2)));
  ASSERT_FALSE(Snapshotter(disk).saveSnap(keptAt(95, 2)));
  EXPECT_FALSE(openError(disk));
}

// A power cut tore the last record, and the repair truncated it.
TEST(LostEnd, IsNotReportedForARepairedWal) {
  fs::MemoryDisk disk;
  fill(disk);
  cutLog(disk, 9000);
  EXPECT_FALSE(openError(disk));
  ASSERT_FALSE(Snapshotter(disk).saveSnap(keptAt(90, 2)));
  EXPECT_FALSE(openError(disk));
}

#if STAGE >= PLANTED_BUGS
TEST(LostEnd, NeedsNoReadOfTheLogUnlessASnapshotFileIsNewerThanAllRecords) {
  fs::FlakyDisk disk(2);  // the first two calls list the directory
  fill(disk);
  disk.arm();
  EXPECT_EQ(hasLostItsEnd(disk, {{.index = 15, .term = 1}}, kSize), base::Result(false));
  EXPECT_EQ(disk.failedCall(), "");
}

TEST(LostEnd, IsNotReportedWithoutALogOrWithoutARecordedSnapshot) {
  fs::MemoryDisk disk;
  fill(disk);
  cutLog(disk, 2000);
  EXPECT_EQ(hasLostItsEnd(disk, {{}}, kSize), base::Result(true));
  EXPECT_EQ(hasLostItsEnd(disk, {}, kSize), base::Result(false));
  ASSERT_FALSE(disk.remove(wal::nameOf({})));
  EXPECT_EQ(hasLostItsEnd(disk, {{}}, kSize), base::Result(false));
}

TEST(LostEnd, ReportsEachFailedCallOfTheDisk) {
  fs::withEachCallFailing([](fs::FlakyDisk& disk) {
    fill(disk);
    disk.arm();
    fs::expectReported(disk, hasLostItsEnd(disk, {{}}, kSize).error());
  });
}
#endif

}  // namespace
}  // namespace snap
