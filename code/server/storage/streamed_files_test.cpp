// Tests streamed state files on members that take their own snapshots.
#include <gtest/gtest.h>

#include "fs/memory_disk.hpp"
#include "raft/memory_storage.hpp"
#include "server/storage/state_files.hpp"
#include "snap/state_file.hpp"

namespace server {
namespace {

// The log has the snapshot at index 20, whose file is still being written. The file for
// index 10 is on the disk.
class StreamedFiles : public testing::Test {
 protected:
  StreamedFiles() {
    EXPECT_FALSE(log_->applySnapshot({.metadata = {.index = 20, .term = 1}}));
    EXPECT_FALSE(
        snap::saveState(disk_, kOlder, [](fs::File& f) { return f.write(0, "x"); }));
    files_.makesItsOwn();
  }

  const raftpb::SnapshotMetadata kOlder{.index = 10, .term = 1};
  fs::MemoryDisk disk_;
  const std::shared_ptr<raft::MemoryStorage> log_ =
      std::make_shared<raft::MemoryStorage>();
  StateFiles files_{disk_, log_, {}};
};

TEST_F(StreamedFiles, ReceivingKeepsTheOnlyWrittenStateFile) {
  const raftpb::Snapshot newer{.data = "members", .metadata = {.index = 30, .term = 1}};
  ASSERT_TRUE(
      files_.receive({.term = 1, .snapshot = std::make_shared<raftpb::Snapshot>(newer)}));
  const auto older = files_.open(kOlder);
  EXPECT_TRUE(older && *older);
}

TEST_F(StreamedFiles, OpeningADeletedStateFileFails) {
  EXPECT_EQ(files_.open({.index = 5, .term = 1}).error(),
            std::errc::no_such_file_or_directory);
}

}  // namespace
}  // namespace server
