// What recovery tells the operator, and the cases that the exhaustive test cannot reach.
#include "server/testing/recovery_test.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "fs/replace.hpp"
#include "server/server.hpp"
#include "wal/files.hpp"

namespace server::recovery_test {
namespace {

using testing::HasSubstr;

const std::string kFirstSegment = wal::nameOf({});

raftpb::Snapshot snapshotOf(raft::Index index, std::vector<raft::NodeId> voters) {
  return {.metadata = {{.voters = std::move(voters)}, index, 1}};
}

class Recovery : public testing::Test {
 protected:
  // Writes one entry at a time, each with the commit index of the entry before it.
  void writeLog(raft::Index last, const std::string& data = std::string(200, 'x')) {
    auto storage = *snap::DiskStorage::create(disk_, "member 1", kSegmentBytes);
    for (raft::Index i = 1; i <= last; ++i) {
      ASSERT_FALSE(storage.save({.term = 1, .commit = i - 1},
                                {{.term = 1, .index = i, .data = data}}));
    }
  }

  void writeSnapshot(const raftpb::Snapshot& snapshot) {
    ASSERT_FALSE(snap::saveState(disk_, snapshot.metadata,
                                 [](fs::File& file) { return file.write(0, "state"); }));
    ASSERT_FALSE(snap::Snapshotter(disk_).saveSnap(snapshot));
  }

  // The log records the snapshots 2 and 4, but the files are those of 4 and 90.
  void writeLogThatLostAPurge() {
    writeLog(5);
    snap::Found found;
    auto storage = *snap::DiskStorage::open(disk_, found, kSegmentBytes);
    ASSERT_FALSE(storage.save({}, {}, snapshotOf(2, {1, 2, 3})));
    const std::string purged = disk_.names()->back();
    ASSERT_FALSE(storage.save({}, {}, snapshotOf(4, {1, 2, 3})));
    ASSERT_FALSE(disk_.remove(purged));
    writeSnapshot(snapshotOf(90, {1, 2, 3}));
  }

  void zeroSector(std::size_t at) {
    ASSERT_FALSE((*disk_.open(kFirstSegment))->write(at, std::string(fs::kSector, '\0')));
  }

  // Returns the message for the operator.
  std::string refusal() {
    const Files before = filesOf(disk_);
    Digests digests;
    const Options options{.peer = {.id = kSelf},
                          .limits = {.segmentSize = kSegmentBytes}};
    EXPECT_FALSE(Server::start(disk_, options, digests));
    EXPECT_TRUE(filesOf(disk_) == before);
    const auto found = diagnose(disk_, kSelf, kSegmentBytes);
    return found && found->damage ? describe(*found->damage, "dir") : "";
  }

  fs::MemoryDisk disk_;
};

TEST_F(Recovery, RefusesAZeroedSectorThatLaterWritesFollow) {
  writeLog(10);
  zeroSector(1024);
  EXPECT_THAT(refusal(),
              testing::MatchesRegex("dir/" + kFirstSegment +
                                    " at offset (8|9|10)[0-9][0-9]: the record is "
                                    "corrupt, and later writes follow it"));
}

// Without the metadata record, the entries after the zeros would fit one write.
TEST_F(Recovery, RefusesAZeroedSectorBeforeAChangeOfFormat) {
  {
    auto log = *wal::Wal::create(disk_, "member 1", kSegmentBytes);
    raftpb::Entries entries;
    for (raft::Index index = 1; index <= 8; ++index) {
      entries.push_back({.term = 1, .index = index, .data = std::string(200, 'x')});
    }
    ASSERT_FALSE(log.save({}, entries));
    ASSERT_FALSE(log.saveMetadata("format 2 member 1"));
  }
  zeroSector(512);
  EXPECT_THAT(refusal(), HasSubstr("later writes follow it"));
}

TEST_F(Recovery, RefusesALogWithoutTheSegmentThatALeadersSnapshotStarted) {
  writeLog(1);
  Files before;
  for (raft::Index index = 10; wal::segmentsIn(disk_)->size() == 1; ++index) {
    before = filesOf(disk_);
    snap::Found found;
    auto storage = *snap::DiskStorage::open(disk_, found, kSegmentBytes);
    ASSERT_FALSE(
        storage.save({.term = 1, .commit = index}, {}, snapshotOf(index, {1, 2})));
  }
  ASSERT_FALSE(disk_.remove(wal::nameOf(wal::segmentsIn(disk_)->back())));
  EXPECT_THAT(refusal(), HasSubstr("proves that it was longer"));

  // A crash before the new segment exists leaves the oldest snapshot in place.
  for (const auto& [name, bytes] : before) {
    if (disk_.open(name)) continue;
    ASSERT_FALSE(fs::replaceFile(disk_, name, bytes));
  }
  EXPECT_FALSE(diagnose(disk_, kSelf, kSegmentBytes)->damage);
}

TEST_F(Recovery, DiscardsATornWriteWithOneWarningAndKeepsACopy) {
  writeLog(2, std::string(1200, 'x'));
  zeroSector(1536);
  const Restart result = restart(disk_);
  EXPECT_EQ(result.lastIndex, 1U);
  EXPECT_THAT(result.warnings,
              HasSubstr("after entry 1; a copy is kept as " + kFirstSegment + ".broken"));
  EXPECT_TRUE(disk_.open(kFirstSegment + ".broken"));
  EXPECT_EQ(restart(disk_).warnings, "");
}

TEST_F(Recovery, WarnsOnceAboutASegmentThatIsTooShort) {
  writeLog(2);
  ASSERT_FALSE((*disk_.open(kFirstSegment))->resize(2048));
  EXPECT_THAT(restart(disk_).warnings, HasSubstr("from 2048 to 4096 bytes"));
  EXPECT_EQ(restart(disk_).warnings, "");
}

// The copy is tried at each alignment, and the write loses its first sector.
TEST_F(Recovery, AcceptsATornEntryThatContainsACopyOfTheLog) {
  for (std::size_t shift = 0; shift < 8; ++shift) {
    disk_ = fs::MemoryDisk();
    writeLog(5, "x");
    Files files = filesOf(disk_);
    const std::string synced = files[kFirstSegment].substr(0, fs::kSector);
    {
      snap::Found found;
      auto storage = *snap::DiskStorage::open(disk_, found, kSegmentBytes);
      const std::string value = std::string(512 + shift, '.') + synced + "end";
      ASSERT_FALSE(storage.save({}, {{.term = 1, .index = 6, .data = value}}));
    }
    ASSERT_FALSE((*disk_.open(kFirstSegment))->write(0, synced));
    EXPECT_EQ(restart(disk_).lastIndex, 5U) << shift;
  }
}

TEST_F(Recovery, SetsAsideASnapshotThatTheLeaderMayHaveSent) {
  writeLog(5);
  writeSnapshot(snapshotOf(90, {1, 2, 3}));
  const std::string name = newest(filesOf(disk_), ".snap");
  const Restart result = restart(disk_);
  EXPECT_EQ(result.lastIndex, 5U);
  EXPECT_THAT(result.warnings, HasSubstr("renaming " + name));
  EXPECT_THAT(*disk_.names(), testing::UnorderedElementsAre(
                                  kFirstSegment, name + ".broken", name + ".db.broken"));
}

TEST_F(Recovery, RefusesALogThatEndsBeforeTheSnapshotOfTheOnlyVoter) {
  writeLog(5);
  writeSnapshot(snapshotOf(90, {kSelf}));
  EXPECT_THAT(refusal(), HasSubstr("the log ends at entry 5, but the snapshot"));
}

TEST_F(Recovery, RefusesALogThatEndsBeforeTwoSnapshots) {
  writeLog(5);
  writeSnapshot(snapshotOf(90, {1, 2, 3}));
  writeSnapshot(snapshotOf(95, {1, 2, 3}));
  EXPECT_THAT(refusal(), HasSubstr("5f.snap proves that it was longer"));
}

TEST_F(Recovery, OldBrokenSnapshotDoesNotHideThatTheLogLostItsEnd) {
  writeLogThatLostAPurge();
  ASSERT_TRUE(disk_.create(wal::hex(1) + "-" + wal::hex(1) + ".snap.broken"));
  EXPECT_THAT(refusal(), HasSubstr("5a.snap"));
}

// The leader sends a snapshot again if a crash interrupted its first installation.
TEST_F(Recovery, BrokenCopyOfTheNewestSnapshotDoesNotHideThatTheLogLostItsEnd) {
  writeLogThatLostAPurge();
  ASSERT_TRUE(disk_.create(wal::hex(1) + "-" + wal::hex(4) + ".snap.broken"));
  EXPECT_THAT(refusal(), HasSubstr("5a.snap"));
}

TEST_F(Recovery, RefusesALogThatLostTheCommitOfASnapshotAfterAPurge) {
  writeLogThatLostAPurge();
  {  // Closes the log again.
    wal::Contents contents;
    auto log = *wal::Wal::open(disk_, {}, contents, kSegmentBytes);
    ASSERT_FALSE(log.saveSnapshot({90, 1, raftpb::ConfState{.voters = {1, 2, 3}}}));
  }
  EXPECT_THAT(refusal(), HasSubstr("5a.snap"));
}

TEST_F(Recovery, RemedyNamesTheNewestDatabaseFileThatIsIntact) {
  EXPECT_THAT(remedyFor(disk_, "dir"), testing::EndsWith("on a backup"));
  writeSnapshot(snapshotOf(90, {kSelf}));
  writeSnapshot(snapshotOf(95, {kSelf}));
  EXPECT_THAT(remedyFor(disk_, "dir"), HasSubstr("5f.snap.db` with"));
  ASSERT_FALSE((*disk_.open(newest(filesOf(disk_), ".db")))->write(0, "?"));
  EXPECT_THAT(remedyFor(disk_, "dir"), HasSubstr("5a.snap.db` with"));
  EXPECT_THAT(remedyFor(disk_, "Al's dir"), HasSubstr(R"(restore 'Al'\''s dir/0)"));
}

TEST_F(Recovery, DoesNotRepairTheDirectoryOfAnotherMember) {
  writeLog(2, std::string(1200, 'x'));
  zeroSector(1536);
  const Files before = filesOf(disk_);
  EXPECT_EQ(recover(disk_, 2, kSegmentBytes, {}), wal::Errc::MetadataConflict);
  EXPECT_TRUE(filesOf(disk_) == before);
}

}  // namespace
}  // namespace server::recovery_test
