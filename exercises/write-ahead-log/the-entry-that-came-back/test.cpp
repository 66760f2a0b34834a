// The entry that came back: a new leader overwrites entries, and the WAL is reopened.
#include <gtest/gtest.h>

#include <string>

#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "wal/wal.hpp"

namespace {

raftpb::Entry entry(raft::Index index, raft::Term term) {
  return {.term = term, .index = index};
}

std::string readBack(fs::MemoryDisk& disk) {
  wal::Contents contents;
  const auto log = wal::Wal::open(disk, {}, contents);
  std::string found;
  for (const raftpb::Entry& e : contents.entries)
    found += base::text(e.index, "/t", e.term, " ");
  return found;
}

// INV-WAL-1
TEST(Restart, DropsTheEntriesAfterAReplacedEntry) {
  fs::MemoryDisk disk;
  {
    wal::Wal log = *wal::Wal::create(disk, "node 1");
    ASSERT_FALSE(
        log.save({.term = 1}, {entry(1, 1), entry(2, 1), entry(3, 1), entry(4, 1)}));
    ASSERT_FALSE(log.save({.term = 2}, {entry(2, 2)}));
  }
  EXPECT_EQ(readBack(disk), "1/t1 2/t2 ")
      << "recovery must not return the entries that the new leader truncated";
}

TEST(Restart, KeepsEntriesAppendedAfterAReplacement) {
  fs::MemoryDisk disk;
  {
    wal::Wal log = *wal::Wal::create(disk, "node 1");
    ASSERT_FALSE(log.save({.term = 1}, {entry(1, 1), entry(2, 1), entry(3, 1)}));
    ASSERT_FALSE(log.save({.term = 2}, {entry(2, 2)}));
    ASSERT_FALSE(log.save({.term = 2}, {entry(3, 2)}));
  }
  EXPECT_EQ(readBack(disk), "1/t1 2/t2 3/t2 ")
      << "recovery must return the new leader's entries 2 and 3";
}

// The leader of term 3 restores an entry of term 1 that had been replaced.
// INV-WAL-1
TEST(Restart, DropsEntriesThatAnOlderEntryReplaced) {
  fs::MemoryDisk disk;
  {
    wal::Wal log = *wal::Wal::create(disk, "node 1");
    ASSERT_FALSE(log.save({.term = 2}, {entry(1, 1), entry(2, 2), entry(3, 2)}));
    ASSERT_FALSE(log.save({.term = 3}, {entry(2, 1)}));
  }
  EXPECT_EQ(readBack(disk), "1/t1 2/t1 ")
      << "the entry that was saved last truncates the log, even if its term is lower";
}

}  // namespace
