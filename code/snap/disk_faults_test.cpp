// Snapshots on a disk that fails once, in the foreground and in the background.
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/random.hpp"
#include "base/text.hpp"
#include "fs/flaky_disk_test.hpp"
#include "raft/log_test.hpp"
#include "snap/disk_storage.hpp"
#include "snap/lost_end.hpp"
#include "wal/files.hpp"

namespace snap {
namespace {

constexpr std::uint64_t kLogFileBytes = 512;

raftpb::Snapshot ownSnapshot(raft::Index index) {
  return {.data = "members",
          .metadata = {.confState = {.voters = {1}}, .index = index, .term = 1}};
}

std::string fileNameOf(raft::Index index) {
  return base::text(wal::hex(1), "-", wal::hex(index), kEnd);
}

WriteState writeText(std::string text) {
  return [text = std::move(text)](fs::File& file) { return file.write(0, text); };
}

std::string readState(fs::Directory& disk, raft::Index index) {
  const fs::FilePtr file = *openState(disk, ownSnapshot(index).metadata);
  return file ? *file->read(0, *file->size()) : "no file";
}

Error commit(DiskStorage& storage, raft::Index index) {
  return storage.save({.term = 1, .commit = index}, raft::entriesAt(index, {1}));
}

Error saveInForeground(DiskStorage& storage, raft::Index index) {
  const raftpb::Snapshot snapshot = ownSnapshot(index);
  const Error error = storage.saveState(snapshot.metadata, writeText(base::text(index)));
  return error ? error : storage.save({}, {}, snapshot);
}

// Runs the background work when the test says so.
struct ManualAside final : Aside {
  std::shared_ptr<void> begin(std::function<void()> work) override {
    run = std::move(work);
    return nullptr;
  }
  std::function<void()> run;
};

Error saveInBackground(DiskStorage& storage, raft::Index index) {
  ManualAside aside;
  storage.saveAside(ownSnapshot(index), &aside, writeText(base::text(index)));
  aside.run();
  return storage.save({}, {});
}

// Returns a storage with 30 committed entries and snapshots at 10 and 20.
DiskStorage storageWithTwoSnapshots(fs::Directory& disk) {
  DiskStorage storage = *DiskStorage::create(disk, "node 1", kLogFileBytes);
  for (raft::Index i = 1; i <= 30; ++i) {
    EXPECT_FALSE(commit(storage, i));
    EXPECT_FALSE(i == 10 || i == 20 ? saveInForeground(storage, i) : Error());
  }
  return storage;
}

Found recoverAfterPowerCut(const fs::MemoryDisk& disk) {
  base::Random random(1);
  fs::MemoryDisk after = disk.powerCut(random);
  Found found;
  EXPECT_EQ(DiskStorage::open(after, found, kLogFileBytes).error(), Error());
  const raft::Index index = found.snapshot.metadata.index;
  EXPECT_EQ(readState(after, index), base::text(index));
  return found;
}

// INV-SNAPSHOT_FILES-1
TEST(SnapshotFaults, FailedSaveIsReportedAndLosesNothing) {
  for (const auto save : {saveInForeground, saveInBackground}) {
    fs::withEachCallFailing([save](fs::FlakyDisk& disk) {
      DiskStorage storage = storageWithTwoSnapshots(disk);
      disk.arm();
      const Error error = save(storage, 30);
      // The next start removes a state file that could not be removed now.
      if (error || disk.failedCall() != "remove") fs::expectReported(disk, error);
      disk.disarm();

      // Only a failure to remove old files leaves the storage usable.
      const Found found = recoverAfterPowerCut(disk.memory);
      const raft::Index saved = found.snapshot.metadata.index;
      EXPECT_EQ(saved + found.entries.size(), 30U);
      for (const raft::Index index : {31U, 32U}) {
        const Error later = commit(storage, index);
        EXPECT_TRUE(later || saved == 30) << disk.failedCall();
        EXPECT_TRUE(!later || (error && disk.failedCall() != "remove"));
      }
    });
  }
}

TEST(SnapshotFaults, FailedSaveOfALeadersSnapshotWithEntriesIsReported) {
  fs::withEachCallFailing([](fs::FlakyDisk& disk) {
    DiskStorage storage = *DiskStorage::create(disk, "node 1", kLogFileBytes);
    disk.arm();
    const Error error = storage.save({.term = 1, .commit = 91}, raft::entriesAt(91, {1}),
                                     ownSnapshot(90));
    fs::expectReported(disk, error);
  });
}

// INV-SNAPSHOT_FILES-2
TEST(SnapshotFaults, FailedReadAtStartupIsReportedAndMarksNoFileBroken) {
  fs::withEachCallFailing([](fs::FlakyDisk& disk) {
    storageWithTwoSnapshots(disk);
    const std::vector<std::string> names = *disk.names();
    // A crash has left a snapshot file that the WAL has no record of.
    ASSERT_FALSE(saveState(disk, ownSnapshot(25).metadata, writeText("25")));
    ASSERT_FALSE(Snapshotter(disk).saveSnap(ownSnapshot(25)));
    Found found;
    disk.arm();
    fs::expectReported(disk, DiskStorage::open(disk, found, kLogFileBytes).error());
    EXPECT_TRUE(DiskStorage::open(disk, found, kLogFileBytes));
    EXPECT_EQ(found.snapshot, ownSnapshot(20));
    EXPECT_EQ(*disk.names(), names);
  });
}

TEST(BackgroundSnapshot, TakesEffectAtTheFirstSaveAfterItIsWritten) {
  fs::MemoryDisk disk;
  DiskStorage storage = storageWithTwoSnapshots(disk);
  raft::Index last = 30;
  for (const raft::Index index : {25U, 30U}) {
    ManualAside aside;
    storage.saveAside(ownSnapshot(index), &aside, writeText(base::text(index)));
    ASSERT_FALSE(commit(storage, ++last));
    aside.run();
    EXPECT_TRUE(storage.isSavingAside());
    EXPECT_EQ(recoverAfterPowerCut(disk).snapshot, ownSnapshot(index - 5));
    ASSERT_FALSE(commit(storage, ++last));
    EXPECT_FALSE(storage.isSavingAside());
    EXPECT_EQ(recoverAfterPowerCut(disk).snapshot, ownSnapshot(index));
  }
  EXPECT_FALSE(disk.open(fileNameOf(20)));
  EXPECT_EQ(readState(disk, 20), "no file");
}

TEST(StateFileEdges, ChecksumCoversTheLastByteOfALargeState) {
  constexpr std::size_t kBytes = (1U << 20U) + 1;  // the checksum is read 1 MiB at a time
  fs::MemoryDisk disk;
  const raftpb::Snapshot snapshot = ownSnapshot(5);
  ASSERT_FALSE(saveState(disk, snapshot.metadata, writeText(std::string(kBytes, 'a'))));
  std::string bytes;
  ASSERT_FALSE(addSumOfState(disk, fileNameOf(5), bytes));
  EXPECT_FALSE(checkState(disk, fileNameOf(5), bytes));
  ASSERT_FALSE((*openState(disk, snapshot.metadata))->write(kBytes - 1, "b"));
  EXPECT_EQ(checkState(disk, fileNameOf(5), bytes), Errc::CrcMismatch);
}

TEST(StateFileEdges, StateThatItsSnapshotDoesNotMentionIsRejected) {
  fs::MemoryDisk disk;
  ASSERT_FALSE(saveState(disk, ownSnapshot(5).metadata, writeText("state")));
  EXPECT_EQ(checkState(disk, fileNameOf(5), ""), Errc::CrcMismatch);
}

TEST(StateFileEdges, SecondAttemptReplacesALongerFile) {
  fs::MemoryDisk disk;
  ASSERT_FALSE(saveState(disk, ownSnapshot(5).metadata, writeText("first attempt")));
  ASSERT_FALSE(saveState(disk, ownSnapshot(5).metadata, writeText("second")));
  EXPECT_EQ(readState(disk, 5), "second");
}

TEST(StateFileEdges, SecondAdoptionKeepsTheFirstStateAndRemovesTheNewFile) {
  fs::MemoryDisk disk;
  for (const char* text : {"first", "second"}) {
    ASSERT_FALSE((*disk.create("received"))->write(0, text));
    ASSERT_FALSE(adoptState(disk, "received", ownSnapshot(5).metadata));
    EXPECT_EQ(readState(disk, 5), "first");
    EXPECT_EQ(disk.names()->size(), 1U);
  }
}

TEST(StateFileEdges, RemovingEarlierStatesKeepsThisOneAndAllSnapshots) {
  fs::withEachCallFailing([](fs::FlakyDisk& disk) {
    for (const raft::Index index : {3U, 4U, 5U, 6U}) {
      ASSERT_FALSE(saveState(disk, ownSnapshot(index).metadata, writeText("state")));
    }
    ASSERT_TRUE(disk.create(fileNameOf(4)));
    disk.arm();
    fs::expectReported(disk, removeStatesBefore(disk, ownSnapshot(5).metadata));
    ASSERT_FALSE(removeStatesBefore(disk, ownSnapshot(5).metadata));
    const std::vector kept = {fileNameOf(4), fileNameOf(5) + ".db",
                              fileNameOf(6) + ".db"};
    EXPECT_EQ(*disk.names(), kept);
  });
}

// The log is cut inside entry 4, so only a snapshot after entry 3 proves a loss.
TEST(LostEndEdges, NeedsASnapshotAfterTheLastEntryAndAShortenedFile) {
  const auto isLost = [](raft::Index snapshot, bool isShortened) {
    fs::MemoryDisk disk;
    {
      DiskStorage storage = *DiskStorage::create(disk, "node 1", 4096);
      raftpb::Entries entries = raft::entriesAt(1, {1, 1, 1, 1});
      entries.back().data = std::string(2000, 'x');
      EXPECT_FALSE(storage.save({}, entries));
    }
    EXPECT_FALSE((*disk.open(wal::nameOf({0, 0})))->resize(1024));
    EXPECT_FALSE(Snapshotter(disk).saveSnap(ownSnapshot(snapshot)));
    return *hasLostItsEnd(disk, {{}}, isShortened ? 4096 : 1024);
  };
  EXPECT_TRUE(isLost(4, true));
  EXPECT_FALSE(isLost(3, true));
  EXPECT_FALSE(isLost(4, false));
}

}  // namespace
}  // namespace snap
