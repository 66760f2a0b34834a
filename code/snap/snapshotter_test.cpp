#include "snap/snapshotter.hpp"

#include <gtest/gtest.h>

#include <string>

#include "fs/memory_disk.hpp"

namespace snap {
namespace {

using fs::MemoryDisk;
using Names = std::vector<std::string>;

raftpb::Snapshot snapshotAt(raft::Index index, raft::Term term) {
  return {.data = "color=blue",
          .metadata = {.confState = {.voters = {1, 2, 3}, .learners = {4}},
                       .index = index,
                       .term = term}};
}

Result<raftpb::Snapshot> load(MemoryDisk& disk, const std::vector<wal::Snapshot>& known) {
  return Snapshotter(disk).loadNewestAvailable(known);
}

// The expected bytes are what etcd v3.6.7's package snap writes for the same snapshot.
TEST(Snapshotter, WritesTheSameBytesAsEtcd) {
  MemoryDisk disk;
  ASSERT_FALSE(Snapshotter(disk).saveSnap(snapshotAt(150, 7)));
  const std::string name = "0000000000000007-0000000000000096.snap";
  ASSERT_EQ(*disk.names(), Names{name});
  EXPECT_EQ(*(*disk.open(name))->read(0, 100),
            std::string("\x08\xd4\x9d\xbc\xe2\x0d\x12\x1f\x0a\x0a"
                        "color=blue"
                        "\x12\x11\x0a\x0a\x08\x01\x08\x02\x08\x03\x10\x04"
                        "\x28\x00\x10\x96\x01\x18\x07",
                        39));
}

TEST(Snapshotter, LoadsTheNewestSnapshotRecordedInTheWal) {
  MemoryDisk disk;
  for (const raft::Index i : {10U, 20U, 30U}) {
    ASSERT_FALSE(Snapshotter(disk).saveSnap(snapshotAt(i, 1)));
  }
  EXPECT_EQ(*load(disk, {{}, {10, 1}, {20, 1}, {30, 2}}), snapshotAt(20, 1));
  EXPECT_EQ(disk.names()->size(), 2U)
      << "the snapshot that the WAL does not record is removed";
  EXPECT_EQ(load(disk, {{}}).error(), Errc::NoSnapshot);
}

// INV-SNAPSHOT_FILES-2
TEST(Snapshotter, FlippedBitNeverYieldsADifferentSnapshot) {
  MemoryDisk whole;
  ASSERT_FALSE(Snapshotter(whole).saveSnap(snapshotAt(150, 7)));
  const std::string name = whole.names()->front();
  const std::string bytes = *(*whole.open(name))->read(0, 100);
  for (std::size_t bit = 0; bit < 8 * bytes.size(); ++bit) {
    std::string changed = bytes;
    changed[bit / 8] = static_cast<char>(changed[bit / 8] ^ 1 << bit % 8);
    MemoryDisk disk;
    ASSERT_FALSE((*disk.create(name))->write(0, changed));
    const auto found = load(disk, {{150, 7}});
    EXPECT_TRUE(!found || *found == snapshotAt(150, 7)) << "bit " << bit;
    if (!found) {
      EXPECT_EQ(*disk.names(), Names{name + ".broken"});
    }
  }
}

TEST(Snapshotter, RemovesLeftoverTemporaryFiles) {
  MemoryDisk disk;
  for (const char* index : {"0a", "14"}) {  // two crashes
    ASSERT_TRUE(disk.create(std::string("0000000000000001-00000000000000") + index +
                            ".snap.tmp"));
  }
  EXPECT_EQ(load(disk, {{}}).error(), Errc::NoSnapshot);
  EXPECT_EQ(*disk.names(), Names());
}

TEST(Snapshotter, DoesNotMarkALockedFileAsBroken) {
  MemoryDisk disk;
  ASSERT_FALSE(Snapshotter(disk).saveSnap(snapshotAt(150, 7)));
  const std::string name = disk.names()->front();
  const fs::FilePtr other = *disk.open(name);
  EXPECT_EQ(load(disk, {{150, 7}}).error(), std::errc::device_or_resource_busy);
  EXPECT_EQ(*disk.names(), Names{name});
}

TEST(Snapshotter, PurgeKeepsTheNewestSnapshots) {
  MemoryDisk disk;
  Snapshotter snapshots(disk);
  ASSERT_FALSE(snapshots.saveSnap(snapshotAt(9, 1)));
  EXPECT_EQ(*snapshots.purge(2), 0U) << "a single snapshot is not purged";
  ASSERT_FALSE(snapshots.saveSnap(snapshotAt(200, 3)));
  ASSERT_FALSE(snapshots.saveSnap(snapshotAt(100, 2)));
  EXPECT_EQ(*snapshots.purge(2), 100U);
  EXPECT_EQ(disk.names()->size(), 2U);
}

#if STAGE >= PLANTED_BUGS
TEST(Snapshotter, SkipsUnknownFieldsButRejectsATruncatedOne) {
  const auto loadsWith = [](std::string_view suffix) {
    MemoryDisk disk;
    EXPECT_FALSE(Snapshotter(disk).saveSnap(snapshotAt(150, 7)));
    {
      const fs::FilePtr file = *disk.open(disk.names()->front());
      EXPECT_FALSE(file->write(*file->size(), suffix));
    }
    return static_cast<bool>(load(disk, {{150, 7}}));
  };
  // The fields 3 and 4, and then the fields 1 and 2 with the type of the other.
  for (const char* field : {"\x18\x05", "\x22\x01x", "\x0a\x01x", "\x10\x05"}) {
    EXPECT_TRUE(loadsWith(field)) << int{field[0]};
  }
  EXPECT_FALSE(loadsWith("\x22\x05x"));
}
#endif

}  // namespace
}  // namespace snap
