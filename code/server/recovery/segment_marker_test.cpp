// Tests that a deleted newest segment is refused, and nothing that a crash or an older
// release leaves is mistaken for one.
#include "server/recovery/segment_marker.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <memory>
#include <string>
#include <thread>

#include "fs/replace.hpp"
#include "server/server.hpp"
#include "server/testing/recovery_test.hpp"
#include "wal/files.hpp"

namespace server::recovery_test {
namespace {

class SegmentMarker : public testing::Test {
 protected:
  // Appends entries until the log has `count` segments, and then one more entry.
  void growLog(fs::Directory& directory, std::size_t count) {
    snap::Found found;
    auto storage = last_ == 0
                       ? *snap::DiskStorage::create(directory, "member 1", kSegmentBytes)
                       : *snap::DiskStorage::open(directory, found, kSegmentBytes);
    for (bool isLast = false; !isLast; ++last_) {
      isLast = wal::segmentsIn(disk_)->size() == count;
      ASSERT_FALSE(storage.save(
          {.term = 1}, {{.term = 1, .index = last_ + 1, .data = std::string(700, 'x')}}));
    }
  }

  static std::string deleteNewestSegment(fs::Directory& disk) {
    const std::string name = wal::nameOf(wal::segmentsIn(disk)->back());
    EXPECT_FALSE(disk.remove(name));
    return name;
  }

  static std::string damageIn(fs::Directory& disk) {
    const auto damage = diagnose(disk, kSelf, kSegmentBytes)->damage;
    return damage ? describe(*damage, "d") : "";
  }

  Result<std::unique_ptr<Server>> start() {
    return Server::start(disk_,
                         {.peer = {.id = kSelf, .urls = {"unix:one"}},
                          .members = {{.id = kSelf, .peerUrls = {"unix:one"}}},
                          .limits = {.segmentSize = kSegmentBytes}},
                         digests_);
  }

  fs::MemoryDisk disk_;
  const std::unique_ptr<fs::Directory> marked_ = withSegmentMarker(disk_, kSelf);
  Digests digests_;
  raft::Index last_ = 0;  // the last entry whose save has returned
};

TEST_F(SegmentMarker, ServerRefusesALogWithoutItsNewestSegmentUntilItIsPutBack) {
  {
    const auto server = *start();
    for (int i = 0; i < 3; ++i) {
      ASSERT_FALSE(server->propose({}, std::string(kSegmentBytes, 'x')));
    }
    while (server->status().hardState.commit < 5) std::this_thread::yield();
    server->stop();
  }
  const std::string name = wal::nameOf(wal::segmentsIn(disk_)->back());
  ASSERT_FALSE(disk_.rename(name, "moved"));
  const Files before = filesOf(disk_);
  EXPECT_EQ(start().error(), wal::Errc::FileNotFound);
  EXPECT_EQ(damageIn(disk_), "d/" + name + ": the newest log segment is missing");
  EXPECT_TRUE(filesOf(disk_) == before);
  ASSERT_FALSE(disk_.rename("moved", name));
  EXPECT_TRUE(start());
}

TEST_F(SegmentMarker, NoPowerCutIsRefusedAndEveryLaterDeletionOfAWriteIs) {
  std::size_t refused = 0;
  disk_.afterEachChange([&] {
    disk_.powerCuts([&](fs::MemoryDisk& after) {
      fs::MemoryDisk copy = diskWith(filesOf(after));
      const Restart whole = restart(after);
      ASSERT_FALSE(whole.error);
      ASSERT_GE(whole.lastIndex, last_);
      if (wal::segmentsIn(copy)->size() < 2) return;
      deleteNewestSegment(copy);
      const Restart shortened = restart(copy);
      if (shortened.error) ++refused;
      ASSERT_TRUE(shortened.error || shortened.lastIndex >= last_);
    });
  });
  growLog(*marked_, 3);
  EXPECT_GT(refused, 0U);
}

TEST_F(SegmentMarker, AStartMarksTheSegmentsThatAnOlderReleaseHasWritten) {
  for (const std::size_t count :
       {2U, 3U}) {  // without a marker, and then with an old one
    growLog(disk_, count);
    ASSERT_TRUE(start());
    fs::MemoryDisk copy = diskWith(filesOf(disk_));
    deleteNewestSegment(copy);
    EXPECT_NE(damageIn(copy), "");
    last_ = restart(disk_).lastIndex;
  }
}

TEST_F(SegmentMarker, ADamagedMarkerOrAnotherMembersProvesNothing) {
  growLog(*marked_, 2);
  const std::string line = filesOf(disk_).at(kSegmentMarkerFile);
  EXPECT_EQ(line.substr(0, 21), "1 1 0000000000000001-");
  deleteNewestSegment(disk_);
  EXPECT_TRUE(*findMissingSegment(disk_, kSelf));
  EXPECT_FALSE(*findMissingSegment(disk_, kSelf + 1));
  for (std::size_t at = 0; at < line.size(); ++at) {
    std::string flipped = line;
    flipped[at] ^= 2;
    for (const std::string& damaged : {flipped, line.substr(0, at)}) {
      ASSERT_FALSE(fs::replaceFile(disk_, kSegmentMarkerFile, damaged));
      EXPECT_EQ(damageIn(disk_), "") << damaged;
    }
  }
}

TEST_F(SegmentMarker, ADirectoryWithOnlyTheMarkerIsNotThatOfANewMember) {
  growLog(*marked_, 2);
  deleteNewestSegment(disk_);
  deleteNewestSegment(disk_);
  EXPECT_NE(damageIn(disk_), "");
}

}  // namespace
}  // namespace server::recovery_test
