// Tests that each failed file operation can be traced to its file.
#include "server/storage/error_files.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <tuple>

#include "fs/memory_disk.hpp"

namespace server {
namespace {

class ErrorFilesOfDisk : public testing::Test {
 protected:
  const ErrorFiles files_;
  fs::MemoryDisk* const disk_ = new fs::MemoryDisk;
  const std::unique_ptr<fs::Directory> directory_ =
      files_.watch(std::unique_ptr<fs::Directory>(disk_), "d/");
};

TEST_F(ErrorFilesOfDisk, AnOpenFileIsNamedByItsNameAfterARename) {
  const fs::FilePtr file = *directory_->create("0.tmp");
  ASSERT_FALSE(directory_->rename("0.tmp", "1.wal"));
  disk_->failNextSync();
  EXPECT_EQ(files_.describe(file->sync()), "Input/output error (d/1.wal)");
}

TEST_F(ErrorFilesOfDisk, ASearchForAnOptionalFileDoesNotHideTheFailedFile) {
  const fs::Error error = directory_->rename("0.tmp", "1.wal");
  EXPECT_EQ(directory_->open("optional").error(), error);
  EXPECT_EQ(directory_->remove("leftover"), error);
  EXPECT_EQ(files_.pathOf(error), "d/0.tmp");
}

TEST_F(ErrorFilesOfDisk, EachErrorKeepsItsOwnFile) {
  const fs::FilePtr file = *directory_->create("a");
  const fs::Error exists = directory_->create("a").error();
  std::ignore = directory_->rename("b", "c");
  EXPECT_EQ(files_.pathOf(exists), "d/a");
  EXPECT_EQ(files_.describe(make_error_code(std::errc::io_error)), "Input/output error");
}

}  // namespace
}  // namespace server
