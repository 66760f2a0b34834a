// Tests the fsyncs within a large file, and when and how a deleted file is freed.
#include "server/storage/throttled_directory.hpp"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "csp/eventually_test.hpp"
#include "server/testing/slow_disk_test.hpp"

namespace server::test {
namespace {

class Throttling : public testing::Test {
 protected:
  static constexpr std::uint64_t kLargeBytes = 2 * kMaxFreedBytes + 1;

  ~Throttling() override { disk_.unblock(); }

  // Creates a sparse file, without an operation of the disk.
  void createLarge(const std::string& name) {
    std::ofstream(disk_.pathOf(name)).close();
    std::filesystem::resize_file(disk_.pathOf(name), kLargeBytes);
  }
  bool historyBecomes(const std::string& expected) {
    return csp::eventually([&] { return disk_.history() == expected; });
  }
  // Files are freed in order, so the earlier ones are finished when this one is freed.
  void expectOnlyALaterFileToBeFreed() {
    ASSERT_TRUE(throttled_->create("later"));
    ASSERT_FALSE(throttled_->remove("later"));
    EXPECT_TRUE(historyBecomes("free ")) << disk_.history();
  }

  SlowDisk disk_;
  std::string warnings_;
  std::unique_ptr<fs::Directory> throttled_ = withThrottling(
      disk_, [this](raft::Level, const std::string& line) { warnings_ += line; });
};

TEST_F(Throttling, FsyncsSnapshotsAndStateFilesInStepsButNotTheLog) {
  std::string bytes(kMaxUnsyncedBytes * 3 / 2, 'a');
  bytes.back() = 'z';
  std::string expected;
  for (const char* name : {"1.snap.tmp", "1.snap.db", "arriving.db"}) {
    const fs::FilePtr file = *throttled_->create(name);
    ASSERT_FALSE(file->write(0, bytes));
    ASSERT_FALSE(file->write(bytes.size(), bytes));
    EXPECT_TRUE(*file->read(0, 3 * bytes.size()) == bytes + bytes);
    expected += "write sync write write sync write read ";
  }
  ASSERT_FALSE((*throttled_->create("0.tmp"))->write(0, bytes));
  EXPECT_EQ(disk_.history(), expected + "write ");
}

TEST_F(Throttling, AWriteReturnsTheErrorOfItsFsync) {
  disk_.failOnce("sync", std::errc::io_error);
  const std::string bytes(kMaxUnsyncedBytes + 1, 'a');
  EXPECT_EQ((*throttled_->create("1.snap.db"))->write(0, bytes), std::errc::io_error);
}

TEST_F(Throttling, RemovesTheNameAtOnceAndFreesInStepsAfterAnFsync) {
  std::string expected;
  for (int round = 0; round < 2; ++round) {
    createLarge("a");
    disk_.block("syncDirectory");
    ASSERT_FALSE(throttled_->remove("a"));
    EXPECT_THAT(*throttled_->names(), testing::IsEmpty());
    disk_.unblock();
    expected += "syncDirectory free free free ";
    EXPECT_TRUE(historyBecomes(expected)) << disk_.history();
  }
  EXPECT_EQ(throttled_->remove("a"), std::errc::no_such_file_or_directory);
}

TEST_F(Throttling, LeavesASendersFileWholeAndFreesItAfterTheSender) {
  createLarge("a");
  fs::FilePtr sender = *throttled_->open("a");
  ASSERT_FALSE(throttled_->remove("a"));
  expectOnlyALaterFileToBeFreed();
  EXPECT_EQ(*sender->size(), kLargeBytes);
  sender.reset();
  EXPECT_TRUE(historyBecomes("free syncDirectory free free free ")) << disk_.history();
}

TEST_F(Throttling, LeavesAFileWholeThatABackupHasLinkedOrOpened) {
  for (const char* name : {"linked", "target", "opened"}) createLarge(name);
  std::filesystem::create_hard_link(disk_.pathOf("linked"), disk_.pathOf("backup"));
  std::filesystem::create_symlink("target", disk_.pathOf("symbolic"));
  std::ifstream reader(disk_.pathOf("opened"));
  for (const char* name : {"linked", "symbolic", "opened"}) {
    ASSERT_FALSE(throttled_->remove(name));
  }
  expectOnlyALaterFileToBeFreed();
  EXPECT_EQ(std::filesystem::file_size(disk_.pathOf("backup")), kLargeBytes);
  EXPECT_EQ(std::filesystem::file_size(disk_.pathOf("target")), kLargeBytes);
  EXPECT_EQ(reader.seekg(0, std::ios::end).tellg(), std::streamoff{kLargeBytes});
}

TEST_F(Throttling, AFullDiskWaitsUntilTheDeletedFilesAreFreed) {
  const fs::FilePtr log = *throttled_->create("0.tmp");
  for (const std::string operation : {"grow", "write"}) {
    createLarge("a");
    disk_.block("free");
    ASSERT_FALSE(throttled_->remove("a"));
    ASSERT_TRUE(csp::eventually([&] { return disk_.isBlocking(); }));
    disk_.failOnce(operation, std::errc::no_space_on_device);
    csp::Thread writer(
        [&] { EXPECT_FALSE(operation == "grow" ? log->resize(9) : log->write(0, "x")); });
    EXPECT_TRUE(csp::eventually(
        [&] { return disk_.history().find(operation) != std::string::npos; }));
    disk_.unblock();
    writer.join();
    EXPECT_THAT(disk_.history(), testing::EndsWith("free " + operation + ' '));
  }
}

TEST_F(Throttling, LogsAFailedStepAndStillFreesTheFile) {
  createLarge("a");
  disk_.failOnce("free", std::errc::io_error);
  ASSERT_FALSE(throttled_->remove("a"));
  ASSERT_TRUE(historyBecomes("syncDirectory free free ")) << disk_.history();
  EXPECT_THAT(warnings_, testing::HasSubstr("Input/output error"));
  EXPECT_FALSE(throttled_->sync());
}

TEST_F(Throttling, AFailedFsyncPreventsTheStepsAndFailsAllLaterFsyncs) {
  createLarge("a");
  disk_.failOnce("syncDirectory", std::errc::io_error);
  ASSERT_FALSE(throttled_->remove("a"));
  ASSERT_TRUE(historyBecomes("syncDirectory free ")) << disk_.history();
  EXPECT_THAT(warnings_, testing::HasSubstr("Input/output error"));
  for (int i = 0; i < 2; ++i) EXPECT_EQ(throttled_->sync(), std::errc::io_error);
}

}  // namespace
}  // namespace server::test
