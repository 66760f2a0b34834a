// A member writes its WAL and snapshots, and every possible power cut is simulated after
// each step.
#include "snap/disk_storage.hpp"

#include <gtest/gtest.h>

#include <string>

#include "base/rounds_test.hpp"
#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "raft/log_test.hpp"

namespace snap {
namespace {

using fs::MemoryDisk;
using raft::entriesAt;
using raft::Index;
using raftpb::HardState;

constexpr std::uint64_t kSmall = 2048;  // bytes per segment; old ones get removed

raftpb::Snapshot stateAt(Index index, raft::Term term = 1) {
  return {.data = base::text("state ", index),
          .metadata = {.confState = {.voters = {1}}, .index = index, .term = term}};
}

raftpb::Entries entryAt(Index index) {
  raftpb::Entries one = entriesAt(index, {1});
  one.front().data = std::string(index % 4 * 300, 'x');  // spans one or more sectors
  return one;
}

Index lastIndex(const Found& found) {
  return found.snapshot.metadata.index + found.entries.size();
}

Found openAgain(MemoryDisk& disk) {
  Found found;
  const auto storage = DiskStorage::open(disk, found, kSmall);
  EXPECT_TRUE(storage) << "the snapshot and the WAL on this disk must open again: "
                       << storage.error().message();
  return found;
}

// Saves the entries `from` to `to` one by one, and a snapshot after every tenth.
void fill(DiskStorage& storage, Index from, Index to) {
  for (Index i = from; i <= to; ++i) {
    ASSERT_FALSE(storage.save({.term = 1, .vote = 1, .commit = i}, entryAt(i)));
    if (i % 10 == 0) {
      ASSERT_FALSE(storage.save({}, {}, stateAt(i)));
    }
  }
}

// A member's storage, which checks that acknowledged writes survive every power cut.
class Member {
 public:
  // The metadata's length shifts all later records, so that a test can make any record
  // span two sectors.
  explicit Member(std::size_t metadata = 0)
      : storage(*DiskStorage::create(disk, std::string(metadata, 'm'), kSmall)) {}

  void watch() {
    disk.afterEachChange([this] {
      if (testing::Test::HasFailure()) return;
      cuts += disk.powerCuts([this](MemoryDisk& after) { expectAllOf(after); });
    });
  }

  MemoryDisk disk;
  DiskStorage storage;
  Index written = 0;  // the last entry that was acknowledged
  std::size_t cuts = 0;

 private:
  // Checks that no acknowledged entry is lost and that Raft can start from the state.
  void expectAllOf(MemoryDisk& after) const {
    const Found found = openAgain(after);
    const auto& [members, snapshot, term] = found.snapshot.metadata;
    ASSERT_GE(lastIndex(found), written)
        << "an acknowledged entry must survive a power cut";
    ASSERT_LE(found.state.commit, lastIndex(found))
        << "the commit index must not exceed the stored log";
    ASSERT_GE(found.state.commit, snapshot)
        << "a restart must not use a snapshot beyond the WAL's commit index";
    ASSERT_GE(found.state.term, term)
        << "the snapshot's term must not exceed the hard state's term";
    if (snapshot != 0) {
      ASSERT_EQ(found.snapshot, stateAt(snapshot, term));
    }
    for (Index i = snapshot + 1; i <= lastIndex(found); ++i) {
      ASSERT_EQ(found.entries[i - snapshot - 1], entryAt(i).front());
    }
  }
};

// INV-SNAPSHOT_FILES-1
TEST(PowerCut, LeavesASnapshotAndWhatFollowsIt) {
  Member member;
  member.watch();
  for (Index i = 1; i <= 40; ++i) {
    fill(member.storage, i, i);
    member.written = i;
  }
  EXPECT_GT(member.cuts, 500U);
  EXPECT_LT(member.disk.names()->size(), 10U) << "old files must be removed";
}

// A leader's snapshot replaces the log of a follower that fell behind. etcd#10219.
// INV-SNAPSHOT_FILES-1
TEST(PowerCut, LeavesTheOldStateOrTheLeadersSnapshot) {
  const std::size_t places = base::rounds(32U);
  for (std::size_t metadata = 0; metadata < 512; metadata += 512 / places) {
    for (const bool knowsTheTerm : {true, false}) {
      Member member(metadata);
      fill(member.storage, 1, 15);
      member.written = 15;
      HardState state = {.term = 2, .vote = 0, .commit = 15};
      if (knowsTheTerm) {
        ASSERT_FALSE(member.storage.save(state, {}));
      }
      member.watch();
      state.commit = 90;  // if the term is unchanged, only the snapshot forces a sync
      ASSERT_FALSE(member.storage.save(state, {}, stateAt(90, 2)));
      member.disk.powerCuts([](MemoryDisk& after) {
        EXPECT_EQ(openAgain(after).snapshot, stateAt(90, 2))
            << "an acknowledged snapshot must survive";
      });
    }
  }
}

// Entries 8 to 12 were never committed. A leader's snapshot at index 10 and two new
// entries replace them. If the new entries survived without the snapshot, the mix of old
// and new entries would be mistaken for the leader's log.
// INV-SNAPSHOT_FILES-1
TEST(PowerCut, LeavesNoNewEntriesWithoutTheirSnapshot) {
  for (std::size_t metadata = 0; metadata < 512; metadata += 16) {
    Member member(metadata);
    ASSERT_FALSE(member.storage.save({.term = 1, .vote = 1, .commit = 7},
                                     entriesAt(1, {1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1})));
    member.disk.afterEachChange([&] {
      member.disk.powerCuts([](MemoryDisk& after) {
        const Found found = openAgain(after);
        const raft::Term term = found.snapshot.metadata.index == 0 ? 1 : 2;
        for (const raftpb::Entry& each : found.entries) {
          ASSERT_EQ(each.term, term) << each.index;
        }
      });
    });
    ASSERT_FALSE(member.storage.save({.term = 2, .vote = 0, .commit = 12},
                                     entriesAt(11, {2, 2}), stateAt(10, 2)));
  }
}

// INV-SNAPSHOT_FILES-2
TEST(DiskStorage, FallsBackToTheOlderSnapshotIfTheNewestIsCorrupt) {
  MemoryDisk disk;
  {
    DiskStorage storage = *DiskStorage::create(disk, "node 1", kSmall);
    fill(storage, 1, 55);
  }
  EXPECT_EQ(openAgain(disk).snapshot, stateAt(50));
  ASSERT_FALSE((*disk.open("0000000000000001-0000000000000032.snap"))->write(12, "?"));
  const Found found = openAgain(disk);
  EXPECT_EQ(found.snapshot, stateAt(40))
      << "an older snapshot must remain, in case the newest one is corrupt";
  EXPECT_EQ(lastIndex(found), 55U);
  EXPECT_EQ(found.metadata, "node 1");
}

TEST(DiskStorage, KeepsTheWholeLogWhileThereIsOneSnapshot) {
  MemoryDisk disk;
  {
    DiskStorage storage = *DiskStorage::create(disk, "node 1", kSmall);
    fill(storage, 1, 19);
  }
  ASSERT_FALSE((*disk.open("0000000000000001-000000000000000a.snap"))->write(12, "?"));
  EXPECT_EQ(openAgain(disk).entries.size(), 19U);
}

// This node never had the committed entries up to 90. The cases include an old log that
// extends past 90 with uncommitted entries, and new entries that follow a gap.
TEST(DiskStorage, FailsToOpenIfALeadersSnapshotIsCorrupt) {
  for (const Index old : {15U, 120U}) {
    for (const bool goesOn : {false, true}) {
      MemoryDisk disk;
      {
        DiskStorage storage = *DiskStorage::create(disk, "node 1", kSmall);
        fill(storage, 1, 15);
        for (Index i = 16; i <= old; ++i) ASSERT_FALSE(storage.save({}, entryAt(i)));
        const HardState state = {.term = 2, .vote = 0, .commit = 90};
        ASSERT_FALSE(storage.save(state, {}, stateAt(90, 2)));
        if (goesOn) {
          ASSERT_FALSE(storage.save({}, entriesAt(91, {2})));
        }
      }
      ASSERT_FALSE(
          (*disk.open("0000000000000002-000000000000005a.snap"))->write(12, "?"));
      Found found;
      EXPECT_EQ(DiskStorage::open(disk, found, kSmall).error(), Errc::NoSnapshot);
    }
  }
}

TEST(DiskStorage, RejectsAllSavesAfterAFailedSnapshotWrite) {
  MemoryDisk disk;
  DiskStorage storage = *DiskStorage::create(disk, "node 1", kSmall);
  fill(storage, 1, 15);
  disk.failNextSync();
  const HardState state = {.term = 1, .vote = 1, .commit = 90};
  EXPECT_EQ(storage.save(state, {}, stateAt(90)), std::errc::io_error);
  EXPECT_EQ(storage.save(state, {}), std::errc::io_error)
      << "the commit index must not exceed the stored log";
}

TEST(DiskStorage, RejectsButKeepsSnapshotsWithoutAWal) {
  MemoryDisk disk;
  ASSERT_FALSE(Snapshotter(disk).saveSnap(stateAt(10)));
  EXPECT_EQ(DiskStorage::create(disk, "node 1").error(), std::errc::file_exists);
  Found found;
  EXPECT_EQ(DiskStorage::open(disk, found).error(), wal::Errc::FileNotFound);
  EXPECT_EQ(disk.names()->size(), 1U);
}

TEST(DiskStorage, RejectsAReleasedWalWithoutItsSnapshots) {
  MemoryDisk disk;
  {
    DiskStorage storage = *DiskStorage::create(disk, "node 1", kSmall);
    fill(storage, 1, 100);
  }
  for (const char* name : {"5a", "64"}) {
    ASSERT_FALSE(
        disk.remove(base::text("0000000000000001-00000000000000", name, ".snap")));
  }
  Found found;
  EXPECT_EQ(DiskStorage::open(disk, found).error(), wal::Errc::FileNotFound);
}

#if STAGE >= PLANTED_BUGS
TEST(DiskStorage, SavesTheEntriesAfterASnapshotBeforeTheirCommitIndex) {
  MemoryDisk disk;
  DiskStorage storage = *DiskStorage::create(disk, "node 1", kSmall);
  disk.afterEachChange([&] {
    disk.powerCuts([](MemoryDisk& after) {
      const Found found = openAgain(after);
      EXPECT_LE(found.state.commit, lastIndex(found));
    });
  });
  ASSERT_FALSE(
      storage.save({.term = 1, .commit = 12}, entriesAt(11, {1, 1}), stateAt(10)));
  disk.powerCuts([](MemoryDisk& after) {
    const Found found = openAgain(after);
    EXPECT_EQ(found.entries, entriesAt(11, {1, 1}));
    EXPECT_EQ(found.state.commit, 12U);
  });
}
#endif

}  // namespace
}  // namespace snap
