#include "fs/memory_disk.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <set>
#include <string>

#if STAGE >= PLANTED_BUGS
#include "fs/replace.hpp"
#endif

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
  EXPECT_EQ(outcomes(disk, "log"), (std::set<std::string>{""}))
      << "a later fsync must not make the writes of a failed fsync durable";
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

#if STAGE >= PLANTED_BUGS
// Returns a disk with one unsynced step for each of `count` bytes of the file "log".
MemoryDisk withUnsyncedBytes(std::size_t count) {
  MemoryDisk disk;
  EXPECT_FALSE(replaceFile(disk, "log", std::string(count, '-')));
  const FilePtr file = *disk.open("log");
  for (std::size_t at = 0; at < count; ++at) EXPECT_FALSE(file->write(at, "x"));
  return disk;
}

std::string logOn(MemoryDisk& disk) {
  return *(*disk.open("log"))->read(0, 1000);
}

std::set<std::string> logsAfterPowerCuts(std::size_t unsyncedBytes) {
  std::set<std::string> logs;
  withUnsyncedBytes(unsyncedBytes).powerCuts([&](MemoryDisk& after) {
    logs.insert(logOn(after));
  });
  return logs;
}

TEST(SampledPowerCuts, TenStepsAreStillEnumeratedCompletely) {
  EXPECT_EQ(logsAfterPowerCuts(10).size(), 1024U);
}

TEST(SampledPowerCuts, IncludeEveryPrefixEverySingleLossAndRandomSubsets) {
  constexpr std::size_t kSteps = 40;
  std::set<std::string> logs = logsAfterPowerCuts(kSteps);
  for (std::size_t kept = 0; kept < kSteps; ++kept) {
    const std::string start(kept, 'x');
    const std::size_t rest = kSteps - kept - 1;
    EXPECT_TRUE(logs.contains(start + '-' + std::string(rest, '-'))) << kept;
    EXPECT_TRUE(logs.contains(start + '-' + std::string(rest, 'x'))) << kept;
  }
  EXPECT_EQ(logs.size(), 2 * kSteps + 256) << "the random subsets are all different";
}

TEST(SampledPowerCuts, ARandomCutMayKeepAnySubsetOfTheWrites) {
  const MemoryDisk disk = withUnsyncedBytes(2);
  base::Random random(1);
  std::set<std::string> logs;
  for (int cut = 0; cut < 50; ++cut) {
    MemoryDisk after = disk.powerCut(random);
    logs.insert(logOn(after));
  }
  EXPECT_EQ(logs, (std::set<std::string>{"--", "-x", "x-", "xx"}));
}

TEST(SampledPowerCuts, AWriteIsClippedToTheLengthThatSurvives) {
  MemoryDisk disk;
  ASSERT_FALSE(replaceFile(disk, "log", "--"));
  ASSERT_FALSE((*disk.open("log"))->write(1, "xx"));
  std::set<std::string> logs;
  disk.powerCuts([&](MemoryDisk& after) { logs.insert(logOn(after)); });
  EXPECT_EQ(logs, (std::set<std::string>{"--", "-x", std::string("--\0", 3), "-xx"}));
}

TEST(SampledPowerCuts, EveryChangeAndEverySyncIsAPointForACut) {
  MemoryDisk disk;
  int points = 0;
  disk.afterEachChange([&points] { ++points; });
  const FilePtr file = *disk.create("a");
  EXPECT_FALSE(file->resize(1) || file->write(0, "x") || file->sync());
  EXPECT_EQ(points, 4);
  EXPECT_FALSE(disk.rename("a", "b") || disk.remove("b") || disk.sync());
  EXPECT_EQ(points, 7);
}
#endif

}  // namespace
}  // namespace fs
