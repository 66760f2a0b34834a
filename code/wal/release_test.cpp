// Listing the snapshots that a WAL records, and removing old segments.
#include <gtest/gtest.h>

#include "fs/memory_disk.hpp"
#include "raft/log_test.hpp"
#include "wal/files.hpp"
#include "wal/wal.hpp"

namespace wal {
namespace {

using raft::entriesAt;

constexpr std::uint64_t kOfFewEntries = 2048;

Snapshot ownAt(Index index) {
  return {.index = index, .term = 1, .confState = {{.voters = {1}}}};
}

TEST(ValidSnapshots, IncludeOnlyCommittedSnapshots) {
  fs::MemoryDisk disk;
  Wal wal = *Wal::create(disk, "node 1", kOfFewEntries);
  const auto known = [&disk] {
    std::vector<Index> found;
    disk.powerCuts([&](fs::MemoryDisk& after) {
      found.clear();
      for (const Snapshot& each : *validSnapshotEntries(after))
        found.push_back(each.index);
    });
    return found;
  };
  ASSERT_FALSE(wal.save({.term = 1, .commit = 2}, entriesAt(1, {1, 1, 1})));
  for (const Index index : {2U, 3U}) ASSERT_FALSE(wal.saveSnapshot(ownAt(index)));
  EXPECT_EQ(known(), (std::vector<Index>{0, 2}));
  ASSERT_FALSE(wal.save({.term = 2, .commit = 3}, {}));
  EXPECT_EQ(known(), (std::vector<Index>{0, 2, 3}));
}

// At startup the snapshot records are read before the WAL is repaired.
TEST(ValidSnapshots, AreFoundDespiteATornLastRecord) {
  fs::MemoryDisk disk;
  Wal wal = *Wal::create(disk, "node 1", kOfFewEntries);
  disk.afterEachChange([&] {
    disk.powerCuts([](fs::MemoryDisk& after) {
      const auto found = validSnapshotEntries(after);
      ASSERT_TRUE(found) << found.error().message();
      EXPECT_EQ(found->size(), 1U);
    });
  });
  raftpb::Entries large = entriesAt(1, {1});
  large.front().data = std::string(1200, 'x');
  ASSERT_FALSE(wal.save({}, large));
}

// INV-WAL-1
TEST(ReleaseTo, KeepsTheSegmentsNeededFromTheIndexOn) {
  fs::MemoryDisk disk;
  Wal wal = *Wal::create(disk, "node 1", kOfFewEntries);
  for (Index i = 1; i <= 200; ++i) {
    ASSERT_FALSE(wal.save({.term = 1, .commit = i}, entriesAt(i, {1})));
    if (i % 50 == 0) {
      ASSERT_FALSE(wal.saveSnapshot(ownAt(i)));
    }
  }
  const auto isWhole = [](fs::MemoryDisk& after) {
    Contents contents;
    ASSERT_TRUE(Wal::open(after, ownAt(150), contents, kOfFewEntries));
    EXPECT_EQ(contents.entries.size(), 50U);
  };
  disk.afterEachChange([&] { disk.powerCuts(isWhole); });
  for (int time = 0; time < 2; ++time) {
    ASSERT_FALSE(releaseTo(disk, 150));
    EXPECT_GT(segmentsIn(disk)->at(1).index, 150U)
        << "only the segment with entry 150 and later segments remain";
  }
  disk.powerCuts([&](fs::MemoryDisk& after) {
    EXPECT_EQ(*after.names(), *disk.names()) << "the removals must be durable";
  });
  Contents contents;
  EXPECT_EQ(Wal::open(disk, ownAt(100), contents).error(), Errc::FileNotFound);
}

}  // namespace
}  // namespace wal
