#include "fs/posix.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <iterator>
#include <string>

#include "fs/folder_test.hpp"
#include "fs/replace.hpp"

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

}  // namespace
}  // namespace fs
