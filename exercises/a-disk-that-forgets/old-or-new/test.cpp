// Old or new, never half: tests of replaceFile, with a power cut after each disk call.
#include <gtest/gtest.h>

#include <string>

#include "fs/memory_disk.hpp"
#include "fs/replace.hpp"

namespace {

const std::string kOld(1000, 'o');
const std::string kNew(1500, 'n');

std::string contentOf(fs::MemoryDisk& disk) {
  const auto file = disk.open("state");
  return file ? *(*file)->read(0, 10'000) : "no file";
}

std::string describe(const std::string& content) {
  if (content == kOld) return "the old file";
  if (content == kNew) return "the new file";
  return content == "no file" ? "no file at all" : "a mixture of old and new bytes";
}

// Returns a disk on which the old file and its name are synced.
fs::MemoryDisk diskWithTheOldFile() {
  fs::MemoryDisk disk;
  const fs::FilePtr file = *disk.create("state");
  (void)file->write(0, kOld);
  (void)file->sync();
  (void)disk.sync();
  return disk;
}

// INV-DISK-2
TEST(ReplaceFile, LeavesTheOldFileOrTheNewOneWheneverThePowerFails) {
  fs::MemoryDisk disk = diskWithTheOldFile();
  std::string wrong;
  disk.afterEachChange([&] {
    disk.powerCuts([&](fs::MemoryDisk& after) {
      const std::string found = describe(contentOf(after));
      if (found != "the old file" && found != "the new file") wrong = found;
    });
  });
  EXPECT_FALSE(fs::replaceFile(disk, "state", kNew));
  EXPECT_EQ(wrong, "") << "a power cut must leave the old file or the new file";
}

// INV-DISK-1
TEST(ReplaceFile, NewContentIsDurableWhenItReturns) {
  fs::MemoryDisk disk = diskWithTheOldFile();
  ASSERT_FALSE(fs::replaceFile(disk, "state", kNew));
  std::string wrong;
  disk.powerCuts([&](fs::MemoryDisk& after) {
    if (contentOf(after) != kNew) wrong = describe(contentOf(after));
  });
  EXPECT_EQ(wrong, "") << "a power cut after the return must leave the new file";
}

TEST(ReplaceFile, WorksAfterAPowerCutInTheMiddle) {
  fs::MemoryDisk disk = diskWithTheOldFile();
  std::string wrong;
  disk.afterEachChange([&] {
    disk.powerCuts([&](fs::MemoryDisk& after) {
      const fs::Error error = fs::replaceFile(after, "state", "third");
      if (error) {
        wrong = error.message();
      } else if (contentOf(after) != "third") {
        wrong = describe(contentOf(after));
      }
    });
  });
  ASSERT_FALSE(fs::replaceFile(disk, "state", kNew));
  EXPECT_EQ(wrong, "") << "a new call must succeed after a power cut";
}

TEST(ReplaceFile, CreatesAMissingFile) {
  fs::MemoryDisk disk;
  EXPECT_FALSE(fs::replaceFile(disk, "state", kNew)) << "a missing file is not an error";
  EXPECT_EQ(describe(contentOf(disk)), "the new file")
      << "a missing file must be created";
}

// INV-DISK-1
TEST(ReplaceFile, ReturnsTheErrorOfAFailedSync) {
  fs::MemoryDisk disk = diskWithTheOldFile();
  disk.failNextSync();
  EXPECT_TRUE(fs::replaceFile(disk, "state", kNew))
      << "the new content is not durable if its sync fails, so the call must fail";
}

}  // namespace
