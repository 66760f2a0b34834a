#include "fs/posix.hpp"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <iterator>
#include <string>

#include "fs/folder_test.hpp"
#include "fs/replace.hpp"
#if STAGE >= PLANTED_BUGS
#include "fs/flaky_disk_test.hpp"
#endif

namespace fs {
namespace {

class PosixDisk : public testing::Test {
 protected:
  const TestFolder folder_;
  const std::string& path_ = folder_.path();
  const std::unique_ptr<Directory> disk_ = *openDirectory(path_);
};

TEST_F(PosixDisk, WritesReadsRenamesAndRemovesFiles) {
  {
    const FilePtr file = *disk_->create("b");
    ASSERT_FALSE(file->write(2, "xyz"));
    ASSERT_FALSE(file->sync());
    EXPECT_EQ(*file->size(), 5U);
    EXPECT_EQ(*file->read(1, 10), std::string("\0xyz", 4));
    EXPECT_EQ(*file->read(9, 10), "");
  }
  ASSERT_TRUE(disk_->create("a"));
  EXPECT_EQ(*disk_->names(), (std::vector<std::string>{"a", "b"}));
  ASSERT_FALSE(disk_->rename("b", "a"));
  ASSERT_FALSE(disk_->sync());
  EXPECT_EQ(*disk_->names(), (std::vector<std::string>{"a"}));
  EXPECT_EQ(*(*disk_->open("a"))->size(), 5U);
  ASSERT_FALSE(disk_->remove("a"));
  EXPECT_EQ(disk_->open("a").error(), std::errc::no_such_file_or_directory);
}

TEST_F(PosixDisk, ResizeExtendsWithZerosAndTruncates) {
  const FilePtr file = *disk_->create("log");
  ASSERT_FALSE(file->resize(100'000));
  EXPECT_EQ(*file->size(), 100'000U);
  EXPECT_EQ(*file->read(99'999, 10), std::string(1, '\0'));
  ASSERT_FALSE(file->resize(3));
  EXPECT_EQ(*file->size(), 3U);
}

TEST_F(PosixDisk, ExtendingAFileKeepsItsContents) {
  const FilePtr file = *disk_->create("log");
  ASSERT_FALSE(file->write(0, "abc"));
  ASSERT_FALSE(file->resize(100));
  EXPECT_EQ(*file->size(), 100U);
  EXPECT_EQ(*file->read(0, 1000), "abc" + std::string(97, '\0'));
}

// Every write to /dev/full fails with ENOSPC.
TEST(PosixFile, ReportsAFullDisk) {
  const FilePtr full = *(*openDirectory("/dev"))->open("full");
  EXPECT_EQ(full->write(0, "abc"), std::errc::no_space_on_device);
}

// A server lists the directory whenever it starts a file, and runs for months, so a
// leaked descriptor would add up.
TEST_F(PosixDisk, LeaksNoFileDescriptor) {
  const auto openFiles = [] {
    const std::filesystem::directory_iterator all("/proc/self/fd");
    return std::distance(begin(all), end(all));
  };
  const auto before = openFiles();
  {
    const FilePtr file = *disk_->create("log");
    EXPECT_EQ(disk_->open("log").error(), std::errc::device_or_resource_busy);
  }
  ASSERT_TRUE(disk_->names());
  ASSERT_TRUE(openDirectory(path_));
  EXPECT_EQ(openFiles(), before);
}

// INV-DISK-3
TEST_F(PosixDisk, GivesAFileToOneOwnerAtATime) {
  FilePtr file = *disk_->create("log");
  EXPECT_EQ((*openDirectory(path_))->open("log").error(),
            std::errc::device_or_resource_busy);
  file.reset();
  EXPECT_TRUE((*openDirectory(path_))->open("log"));
}

TEST_F(PosixDisk, ReplacesAFile) {
  ASSERT_FALSE(replaceFile(*disk_, "state", "old"));
  ASSERT_FALSE(replaceFile(*disk_, "state", "new"));
  EXPECT_EQ(*(*disk_->open("state"))->read(0, 10), "new");
}

TEST(OpenDirectory, ReportsAMissingPath) {
  EXPECT_EQ(openDirectory("/no/such/place").error(),
            std::errc::no_such_file_or_directory);
}

#if STAGE >= PLANTED_BUGS
TEST(DiskErrors, ReplaceFileReportsEachOfThem) {
  withEachCallFailing([](FlakyDisk& disk) {
    disk.arm();
    expectReported(disk, replaceFile(disk, "state", "new"));
  });
}

TEST(DiskErrors, TheRealDiskReportsMissingFilesAndTakenNames) {
  const TestFolder folder;
  const auto disk = *openDirectory(folder.path());
  EXPECT_EQ(disk->remove("a"), std::errc::no_such_file_or_directory);
  EXPECT_EQ(disk->rename("a", "b"), std::errc::no_such_file_or_directory);
  const FilePtr file = *disk->create("a");
  EXPECT_EQ(disk->create("a").error(), std::errc::file_exists);
  EXPECT_EQ(openDirectory(folder.path() + "/a").error(), std::errc::not_a_directory);
  EXPECT_FALSE(file->resize(0)) << "the size may stay the same";
  EXPECT_FALSE(file->write(0, "abcd"));
  EXPECT_EQ(*file->read(1, 2), "bc");
}

// A deleted directory has no entries at all, not even "." and "..".
TEST(DiskErrors, AnEarlierErrorDoesNotFailTheListingOfADeletedDirectory) {
  const TestFolder folder;
  const auto disk = *openDirectory(folder.path());
  std::filesystem::remove(folder.path());
  errno = EIO;
  const auto names = disk->names();
  EXPECT_NE(names.error(), std::errc::io_error);
  EXPECT_TRUE(!names || names->empty());
}

// A FIFO can be opened and locked, but neither synced, resized nor written at an offset.
TEST(DiskErrors, TheRealDiskReportsAFailedSyncResizeOrWrite) {
  const TestFolder folder;
  ASSERT_EQ(::mkfifo((folder.path() + "/fifo").c_str(), 0600), 0);
  const FilePtr file = *(*openDirectory(folder.path()))->open("fifo");
  EXPECT_EQ(file->sync(), std::errc::invalid_argument);
  EXPECT_TRUE(file->resize(0));
  EXPECT_TRUE(file->resize(1));
  EXPECT_TRUE(file->write(0, "x"));
}
#endif

}  // namespace
}  // namespace fs
