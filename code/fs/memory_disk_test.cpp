#include "fs/memory_disk.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

namespace fs {
namespace {

// Returns every content that the file could have after a power cut now; "-" means that
// the file does not exist.
std::set<std::string> outcomes(const MemoryDisk& disk, const std::string& name) {
  std::set<std::string> found;
  disk.powerCuts([&](MemoryDisk& after) {
    const Result<FilePtr> file = after.open(name);
    found.insert(file ? *(*file)->read(0, 10'000) : "-");
  });
  return found;
}

// INV-DISK-1
TEST(PowerCut, MayLoseAnythingThatWasNotSynced) {
  MemoryDisk disk;
  const FilePtr file = *disk.create("log");
  ASSERT_FALSE(file->write(0, "one"));
  ASSERT_FALSE(file->sync());
  EXPECT_EQ(outcomes(disk, "log"), (std::set<std::string>{"-", "one"}))
      << "the directory entry is not synced yet";
  ASSERT_FALSE(disk.sync());
  EXPECT_EQ(outcomes(disk, "log"), (std::set<std::string>{"one"}));
}

TEST(PowerCut, TearsAWriteBetweenSectors) {
  MemoryDisk disk;
  const FilePtr file = *disk.create("log");
  ASSERT_FALSE(file->resize(3 * kSector));
  ASSERT_FALSE(file->sync());
  ASSERT_FALSE(disk.sync());
  ASSERT_FALSE(file->write(kSector - 1, std::string(kSector + 2, 'x')));
  const std::set<std::string> found = outcomes(disk, "log");
  EXPECT_EQ(found.size(), 8U) << "each of three sectors is either written or lost";
  std::string middleLost(3 * kSector, '\0');
  middleLost[kSector - 1] = middleLost[2 * kSector] = 'x';
  EXPECT_TRUE(found.contains(middleLost)) << "the middle sector alone can be lost";
}

TEST(PowerCut, CanLeaveAnExtendedFileFullOfZeros) {
  MemoryDisk disk;
  const FilePtr file = *disk.create("log");
  ASSERT_FALSE(disk.sync());
  ASSERT_FALSE(file->write(0, "abc"));
  EXPECT_EQ(outcomes(disk, "log"),
            (std::set<std::string>{"", std::string(3, '\0'), "abc"}));
}

TEST(PowerCut, KeepsAPrefixOfTheDirectoryChanges) {
  MemoryDisk disk;
  ASSERT_TRUE(disk.create("a"));
  ASSERT_FALSE(disk.rename("a", "b"));
  ASSERT_TRUE(disk.create("c"));
  std::set<std::vector<std::string>> found;
  disk.powerCuts([&](MemoryDisk& after) { found.insert(*after.names()); });
  EXPECT_EQ(found, (std::set<std::vector<std::string>>{{}, {"a"}, {"b"}, {"b", "c"}}));
}

TEST(PowerCut, RandomCutReachesEveryPossibleState) {
  MemoryDisk disk;
  ASSERT_TRUE(disk.create("a"));
  ASSERT_TRUE(disk.create("b"));
  base::Random random(1);
  std::set<std::vector<std::string>> found;
  for (int cut = 0; cut < 50; ++cut) found.insert(*disk.powerCut(random).names());
  EXPECT_EQ(found, (std::set<std::vector<std::string>>{{}, {"a"}, {"a", "b"}}));
}

TEST(PowerCut, StatesAreSampledAfterALongWrite) {
  MemoryDisk disk;
  const FilePtr file = *disk.create("log");
  ASSERT_FALSE(disk.sync());
  ASSERT_FALSE(file->write(0, std::string(100 * kSector, 'x')));
  EXPECT_EQ(disk.powerCuts([](MemoryDisk&) {}), 2 * 102 + 256U);
}

TEST(Disk, LosesTheWritesOfAFailedSync) {
  MemoryDisk disk;
  const FilePtr file = *disk.create("log");
  ASSERT_FALSE(disk.sync());
  ASSERT_FALSE(file->write(0, "abc"));
  disk.failNextSync();
  EXPECT_EQ(file->sync(), std::errc::io_error);
  EXPECT_FALSE(file->sync()) << "the next sync does not report the error again";
  EXPECT_EQ(*file->read(0, 3), "abc")
      << "the lost write is still readable from the cache";
  EXPECT_EQ(outcomes(disk, "log"), (std::set<std::string>{""}));
}

// INV-DISK-3
TEST(Disk, GivesAFileToOneOwnerAtATime) {
  MemoryDisk disk;
  FilePtr file = *disk.create("log");
  EXPECT_EQ(disk.open("log").error(), std::errc::device_or_resource_busy);
  file.reset();
  EXPECT_TRUE(disk.open("log"));
}

TEST(Disk, RejectsMissingFilesAndDuplicateNames) {
  MemoryDisk disk;
  EXPECT_EQ(disk.open("log").error(), std::errc::no_such_file_or_directory);
  EXPECT_EQ(disk.remove("log"), std::errc::no_such_file_or_directory);
  EXPECT_EQ(disk.rename("log", "b"), std::errc::no_such_file_or_directory);
  ASSERT_TRUE(disk.create("log"));
  EXPECT_EQ(disk.create("log").error(), std::errc::file_exists);
}

}  // namespace
}  // namespace fs
