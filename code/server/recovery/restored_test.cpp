// Tests a restore that is interrupted after each of its disk operations.
#include "server/recovery/restored.hpp"

#include <gtest/gtest.h>

#include <string>

#include "fs/memory_disk.hpp"
#include "server/recovery/backup.hpp"
#include "server/recovery/recovery.hpp"
#include "server/storage/member.hpp"
#include "server/storage/state.hpp"

namespace server {
namespace {

constexpr std::uint64_t kSegmentBytes = 4096;

// Keeps one part of its state in the snapshot and another in the database file.
struct TwoParts final : Application {
  void apply(const raftpb::Entry& /*entry*/) override {}
  std::string save() const override { return inSnapshot; }
  void restore(std::string_view state) override { inSnapshot = state; }
  Error restoreFile(const fs::File& file) override {
    inFile = *file.read(0, kSegmentBytes);
    return {};
  }

  std::string inSnapshot;
  std::string inFile;
};

class Restore : public testing::Test {
 protected:
  Restore() {
    Cluster cluster;
    TwoParts original;
    original.inSnapshot = "tea";
    backup_ = {.data = State(cluster, original).save(),
               .metadata = {.index = 7, .term = 2}};
    members_ = *membersFor(backup_, "one=http://127.0.0.1:1", "token");
    identity_ = *identityOf("one", members_);
  }

  Error restore() {
    return restoreAtomically(disk_, [&] {
      const auto write = [&](fs::File& file) { return file.write(0, database_); };
      const Error error = snap::saveState(disk_, backup_.metadata, write);
      TwoParts application;
      return error ? error
                   : beginWith(backup_, members_, identity_, disk_, application,
                               kSegmentBytes);
    });
  }

  bool isComplete(fs::Directory& disk) const {
    if (loadIdentity(disk) != Result<Identity>(identity_)) return false;
    const auto found = diagnose(disk, identity_.id, kSegmentBytes);
    if (!found || found->damage || !found->warnings.empty()) return false;
    Cluster cluster;
    TwoParts application;
    State state(cluster, application);
    const auto member =
        Member::open(disk, identity_.id, state, {.segmentSize = kSegmentBytes});
    return member && !member->isNew() && application.inSnapshot == "tea" &&
           application.inFile == database_;
  }

  const std::string database_ = std::string(1200, 'x');
  raftpb::Snapshot backup_;
  std::vector<MemberInfo> members_;
  Identity identity_;
  fs::MemoryDisk disk_;
};

// One outcome of a power cut keeps every write, which is what a killed process leaves.
TEST_F(Restore, PowerCutLeavesAnEmptyAnIncompleteOrACompleteDirectory) {
  int incomplete = 0;
  int complete = 0;
  disk_.afterEachChange([&] {
    disk_.powerCuts([&](fs::MemoryDisk& after) {
      if (after.names()->empty()) return;
      if (isRestoreIncomplete(after)) {
        ++incomplete;
        return;
      }
      EXPECT_TRUE(isComplete(after)) << testing::PrintToString(*after.names());
      ++complete;
    });
  });
  ASSERT_FALSE(restore());
  EXPECT_GT(incomplete, 0);
  EXPECT_GT(complete, 0);
}

TEST_F(Restore, FinishedRestoreSurvivesEveryPowerCut) {
  ASSERT_FALSE(restore());
  disk_.powerCuts([&](fs::MemoryDisk& after) {
    EXPECT_FALSE(isRestoreIncomplete(after));
    EXPECT_TRUE(isComplete(after));
  });
}

TEST_F(Restore, FailedFsyncLeavesTheDirectoryIncomplete) {
  disk_.failNextSync();
  EXPECT_TRUE(restore());
  EXPECT_TRUE(isRestoreIncomplete(disk_));
}

}  // namespace
}  // namespace server
