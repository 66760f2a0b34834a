#include "fs/replace.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "fs/memory_disk.hpp"

namespace fs {
namespace {

const std::string kOld = std::string(kSector, 'o') + "old";
const std::string kNew = std::string(kSector, 'n') + "newer";

std::string contentOf(MemoryDisk& disk) {
  const Result<FilePtr> file = disk.open("state");
  return file ? *(*file)->read(0, 10'000) : "no file";
}

// INV-DISK-2
TEST(ReplaceFile, LeavesTheOldFileOrTheNewOneWheneverThePowerFails) {
  MemoryDisk disk;
  ASSERT_FALSE(replaceFile(disk, "state", kOld));
  std::size_t cuts = 0;
  std::set<std::string> found;
  disk.afterEachChange([&] {
    cuts += disk.powerCuts([&](MemoryDisk& after) { found.insert(contentOf(after)); });
  });
  ASSERT_FALSE(replaceFile(disk, "state", kNew));
  EXPECT_EQ(found, (std::set<std::string>{kOld, kNew}))
      << "a power cut must leave the whole old file or the whole new file; after " << cuts
      << " cuts";
}

// INV-DISK-1
TEST(ReplaceFile, NewContentsAreDurableOnReturn) {
  MemoryDisk disk;
  ASSERT_FALSE(replaceFile(disk, "state", kOld));
  ASSERT_FALSE(replaceFile(disk, "state", kNew));
  disk.powerCuts([](MemoryDisk& after) {
    EXPECT_EQ(contentOf(after), kNew)
        << "once replaceFile has returned, the new contents must survive a power cut";
  });
}

TEST(ReplaceFile, RemovesATemporaryFileLeftByACrash) {
  MemoryDisk disk;
  ASSERT_FALSE(replaceFile(disk, "state", kOld));
  *disk.create("state.tmp");
  ASSERT_FALSE(replaceFile(disk, "state", kNew));
  EXPECT_EQ(contentOf(disk), kNew);
  EXPECT_EQ(*disk.names(), (std::vector<std::string>{"state"}));
}

TEST(ReplaceFile, KeepsTheOldFileWhenTheDiskCanNotSync) {
  MemoryDisk disk;
  ASSERT_FALSE(replaceFile(disk, "state", kOld));
  disk.failNextSync();
  EXPECT_EQ(replaceFile(disk, "state", kNew), std::errc::io_error);
  disk.powerCuts([](MemoryDisk& after) { EXPECT_EQ(contentOf(after), kOld); });
}

}  // namespace
}  // namespace fs
