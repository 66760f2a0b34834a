#include "wal/files.hpp"

#include <gtest/gtest.h>

#include "fs/memory_disk.hpp"
#include "wal/error.hpp"

namespace wal {
namespace {

TEST(Segments, AreNamedAfterNumberAndIndex) {
  EXPECT_EQ(nameOf({1, 100'001}), "0000000000000001-00000000000186a1.wal");
}

TEST(Segments, AreFoundAmongOtherFiles) {
  fs::MemoryDisk disk;
  const char* const names[] = {"0000000000000001-00000000000186a1.wal",
                               "0000000000000000-0000000000000000.wal",
                               "0000000000000000-0000000000000000.wal.broken",
                               "0000000000000002_00000000000186a1.wal",
                               "000000000000000x-00000000000186a1.wal",
                               "0.tmp"};
  for (const char* name : names) ASSERT_TRUE(disk.create(name));
  EXPECT_EQ(*segmentsIn(disk), (std::vector<Segment>{{0, 0}, {1, 100'001}}));
}

TEST(Segments, GapInTheSequenceNumbersIsRejected) {
  fs::MemoryDisk disk;
  for (const std::uint64_t number : {0U, 1U, 2U, 4U}) {
    ASSERT_TRUE(disk.create(nameOf({.number = number, .index = number * 10})));
  }
  for (const raft::Index index : {0U, 39U}) {
    EXPECT_EQ(segmentsFrom(disk, index).error(), Errc::FileNotFound);
  }
  EXPECT_EQ(*segmentsFrom(disk, 40), (std::vector<Segment>{{4, 40}}));
}

#if STAGE >= PLANTED_BUGS
TEST(Segments, ThatAllStartAfterTheIndexAreRejected) {
  fs::MemoryDisk disk;
  EXPECT_EQ(segmentsFrom(disk, 9).error(), Errc::FileNotFound);
  ASSERT_TRUE(disk.create(nameOf({.number = 1, .index = 10})));
  EXPECT_EQ(segmentsFrom(disk, 9).error(), Errc::FileNotFound);
}
#endif

}  // namespace
}  // namespace wal
