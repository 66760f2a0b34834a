// Makes the same calls that were made to etcd v3.6.7's package wal, and compares the
// names and checksums of the resulting files with those of etcd's files.
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "base/crc32c.hpp"
#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "raft/log_test.hpp"
#include "wal/wal.hpp"

namespace wal {
namespace {

// INV-WAL-2
TEST(Golden, FilesAreEtcdsByteForByte) {
  fs::MemoryDisk disk;
  {
    Wal log = *Wal::create(disk, "node 1", 4096);
    for (Index i = 1; i <= 200; ++i) {
      raftpb::Entries entries = raft::entriesAt(i, {i});
      entries.front().data = base::text("entry ", i);
      ASSERT_FALSE(log.save({.term = i, .vote = 1, .commit = i - 1}, entries));
    }
    ASSERT_FALSE(log.saveSnapshot({150, 150, raftpb::ConfState{.voters = {1, 2}}}));
  }
  std::map<std::string, std::uint32_t> sums;
  for (const std::string& name : *disk.names()) {
    sums[name] = base::crc32c(0, *(*disk.open(name))->read(0, 10'000));
  }
  EXPECT_EQ(sums, (std::map<std::string, std::uint32_t>{
                      {"0000000000000000-0000000000000000.wal", 0x9f4cac9fU},
                      {"0000000000000001-0000000000000041.wal", 0x10f5d3fdU},
                      {"0000000000000002-0000000000000081.wal", 0xd8fab676U},
                      {"0000000000000003-00000000000000ba.wal", 0x1ad34a19U}}));
}

}  // namespace
}  // namespace wal
