// Tests what can be read from the directory of a stopped or restored member.
#include <gtest/gtest.h>

#include <array>
#include <string>
#include <vector>

#include "fs/flaky_disk_test.hpp"
#include "fs/replace.hpp"
#include "raft/confchange/entry.hpp"
#include "rafthttp/format.hpp"
#include "rafthttp/merge.hpp"
#include "server/examples/notes.hpp"
#include "server/recovery/backup.hpp"
#include "server/recovery/lost_entries.hpp"
#include "server/recovery/restored.hpp"
#include "server/storage/state.hpp"
#include "server/testing/fake_peer_test.hpp"
#include "server/testing/servers_test.hpp"
#include "wal/files.hpp"

namespace server::test::stored_member {
namespace {

using raftpb::ConfChangeType;
using Members = std::vector<MemberInfo>;

constexpr Identity kIdentity = {.id = 1, .clusterId = 7};
constexpr std::uint64_t kSegmentBytes = 2048;

raftpb::Snapshot backupWith(const std::string& state) {
  return {.data = rafthttp::merge({R"({"members":[{"id":8}],"removed":[9]})", state}),
          .metadata = {.index = 5, .term = 2}};
}

raftpb::Entry changeOf(ConfChangeType type, const MemberInfo& member) {
  return raft::confchange::entryOf(
      raftpb::ConfChange{.type = type, .nodeId = member.id, .context = toJson(member)});
}

MemberInfo published(MemberInfo member) {
  member.clientUrls = {"http://clients"};
  return member;
}

class StoredMember : public testing::Test {
 protected:
  MemberInfo member(raft::NodeId id) const {
    return {.id = id, .peerUrls = {ports_.at(id - 1).url()}};
  }

  static Error restoreInto(fs::Directory& disk, const Members& members) {
    return restoreAtomically(disk, [&] {
      Notes notes;
      return beginWith(backupWith("tea\n"), members, kIdentity, disk, notes,
                       kSegmentBytes);
    });
  }

  void restore(const Members& members) {
    disk_ = fs::MemoryDisk();
    ASSERT_FALSE(restoreInto(disk_, members));
  }

  // Appends `entries` after the backup's entry 5, and commits the first `committed`.
  void append(raftpb::Entries entries, raft::Index committed, raft::Term term = 2) {
    for (std::size_t i = 0; i < entries.size(); ++i) {
      entries[i].term = term;
      entries[i].index = 6 + i;
    }
    snap::Found found;
    auto storage = *snap::DiskStorage::open(disk_, found, kSegmentBytes);
    ASSERT_FALSE(storage.save({.term = term, .commit = 5 + committed}, entries));
  }

  bool conflictIs(RestoreConflict expected) {
    const rafthttp::Config config{.id = 1, .urls = member(1).peerUrls};
    return findRestoreConflict(disk_, kIdentity, config) == expected;
  }

  std::string stored() {
    const auto members = storedMembers(disk_, 1);
    return members ? toJson(*members) : "nothing";
  }

  std::array<FakePeer, 3> ports_;
  const Members all_ = {member(1), member(2), member(3)};
  const Members afterStart_ = {published(member(1)), member(2), member(3)};
  const raftpb::Entry publication_ =
      changeOf(ConfChangeType::ConfChangeUpdateNode, published(member(1)));
  fs::MemoryDisk disk_;
};

TEST_F(StoredMember, RestoreReplacesTheMembersAndKeepsTheIndexAndTheState) {
  restore(all_);
  Cluster cluster;
  Notes notes;
  State state(cluster, notes);
  const Member restored = *Member::open(disk_, 1, state, {.segmentSize = kSegmentBytes});
  const auto log = restored.config().storage;
  EXPECT_TRUE(log->snapshot()->metadata ==
              (raftpb::SnapshotMetadata{{.voters = {1, 2, 3}}, 5, 2}));
  EXPECT_TRUE(log->initialState().hardState == (raft::HardState{2, 0, 5}));
  EXPECT_EQ(toJson(cluster.members()), toJson(all_));
  EXPECT_TRUE(cluster.removed().empty());
  EXPECT_EQ(notes.save(), "tea\n");
}

TEST_F(StoredMember, RestoreRejectsAUsedDirectoryAndANewerFormat) {
  Notes notes;
  const auto begin = [&](unsigned format) {
    return beginWith(backupWith(rafthttp::markOf(format)), all_, kIdentity, disk_, notes,
                     kSegmentBytes);
  };
  constexpr unsigned kNewest = rafthttp::kNewestFormat;
  EXPECT_EQ(begin(kNewest + 1), rafthttp::newerFormat(kNewest + 1));
  EXPECT_TRUE(disk_.names()->empty());
  EXPECT_FALSE(begin(kNewest));
  EXPECT_EQ(begin(kNewest), std::errc::file_exists);
}

TEST_F(StoredMember, RestoreReportsEveryFailedDiskCall) {
  fs::withEachCallFailing([&](fs::FlakyDisk& disk) {
    disk.arm();
    fs::expectReported(disk, restoreInto(disk, all_));
  });
}

TEST_F(StoredMember, ListsOnlyCommittedChangesIfItHasPeers) {
  EXPECT_EQ(stored(), "[]");
  const raftpb::Entry removal = changeOf(ConfChangeType::ConfChangeRemoveNode, member(3));
  restore(all_);
  append({publication_, removal}, 1);
  EXPECT_EQ(stored(), toJson(afterStart_));
  EXPECT_FALSE(storedMembers(disk_, 2)) << "the log is another member's";
  ASSERT_FALSE(disk_.remove(wal::nameOf({})));
  EXPECT_EQ(stored(), "nothing");
}

TEST_F(StoredMember, ListsUncommittedChangesAndItsCommittedUrlsIfItIsAlone) {
  const std::string old = ports_[0].url();
  const MemberInfo moved{.id = 1, .peerUrls = {ports_[1].url()}};
  const MemberInfo both{.id = 1, .peerUrls = {ports_[1].url(), old}};
  for (const MemberInfo& update : {moved, both}) {
    restore({member(1)});
    append({changeOf(ConfChangeType::ConfChangeUpdateNode, update)}, 0);
    EXPECT_EQ(stored(), toJson(Members{both}));
  }
  restore({member(1)});
  append({changeOf(ConfChangeType::ConfChangeRemoveNode, member(1))}, 0);
  EXPECT_EQ(stored(), toJson(Members{member(1)}));
  restore({member(2)});
  append({changeOf(ConfChangeType::ConfChangeAddNode, member(1))}, 0);
  EXPECT_EQ(stored(), toJson(Members{member(2)})) << "the only member is another one";
}

TEST_F(StoredMember, UnusedRestoreConflictsWithAPeerThatHasSeenTheMemberRun) {
  restore(all_);
  for (FakePeer& port : ports_) port.listMembers(all_);
  EXPECT_TRUE(conflictIs(RestoreConflict::None));
  Members promoted = all_;
  promoted[0].isPromoted = true;
  for (const Members& theirs : {afterStart_, promoted}) {
    ports_[2].listMembers(theirs);
    EXPECT_TRUE(conflictIs(RestoreConflict::PeersAreOlder));
  }
  ASSERT_FALSE(disk_.remove("restored"));
  EXPECT_TRUE(conflictIs(RestoreConflict::None));
}

TEST_F(StoredMember, RestoreIsUsedOnceItHasAnEntryATermOrAStartedMember) {
  ports_[1].listMembers(afterStart_);
  restore(all_);
  append({{}}, 0);
  EXPECT_TRUE(conflictIs(RestoreConflict::None));
  restore(all_);
  append({}, 0, 3);
  EXPECT_TRUE(conflictIs(RestoreConflict::None));
  restore({member(1), published(member(2))});
  EXPECT_TRUE(conflictIs(RestoreConflict::None));
}

TEST_F(StoredMember, StartedMemberConflictsWithAMajorityThatHasNoRecordOfIt) {
  restore(all_);
  append({publication_}, 1);
  ports_[1].listMembers(all_);
  EXPECT_TRUE(conflictIs(RestoreConflict::None)) << "member 3 does not respond";
  ports_[2].listMembers({member(1), member(3)});
  EXPECT_TRUE(conflictIs(RestoreConflict::None)) << "member 3 is at another index";
  ports_[2].listMembers(afterStart_);
  EXPECT_TRUE(conflictIs(RestoreConflict::None));
  ports_[2].listMembers(all_);
  EXPECT_TRUE(conflictIs(RestoreConflict::PeersAreNewer));
}

TEST_F(StoredMember, LearnerDoesNotCountTowardsThatMajority) {
  restore({member(1), member(2)});
  append({publication_, changeOf(ConfChangeType::ConfChangeAddLearnerNode, member(3))},
         2);
  ports_[1].listMembers(all_);
  EXPECT_TRUE(conflictIs(RestoreConflict::PeersAreNewer));
}

TEST_F(StoredMember, StateIncludesEveryEntryOfTheApplicationAndNoOther) {
  restore(all_);
  append({{.data = "milk"}, {}, publication_, {.data = "eggs"}}, 1, 3);
  Notes notes;
  const raftpb::Snapshot state = *readMember(disk_, notes);
  EXPECT_EQ(rafthttp::split(state.data).state, "tea\nmilk\neggs\n");
  EXPECT_TRUE(state.metadata == (raftpb::SnapshotMetadata{.index = 9, .term = 3}));
}

TEST_F(StoredMember, StateIsNotReadFromADamagedLogOrInANewerFormat) {
  Lines lines;
  lines.newest = 1;
  restore(all_);
  append({{.data = rafthttp::markOf(2) + "milk"}}, 1);
  EXPECT_EQ(readMember(disk_, lines).error(), rafthttp::newerFormat(2));
  ASSERT_FALSE((*disk_.open(wal::nameOf({})))->write(7, "\x81"));
  EXPECT_EQ(readMember(disk_, lines).error(), wal::Errc::CrcMismatch);
}

TEST_F(StoredMember, IdComesFromTheLogIfTheIdentityIsMissingOrDamaged) {
  const auto missing = std::errc::no_such_file_or_directory;
  Notes notes;
  EXPECT_EQ(memberIdOf(disk_).error(), missing);
  EXPECT_EQ(readMember(disk_, notes).error(), missing);
  ASSERT_FALSE(saveIdentity(disk_, {.id = 3, .clusterId = 7}));
  EXPECT_EQ(readMember(disk_, notes).error(), missing) << "there is no log";
  ASSERT_TRUE(snap::DiskStorage::create(disk_, "raftkv.2 member 12", kSegmentBytes));
  EXPECT_EQ(*memberIdOf(disk_), 3U);
  EXPECT_EQ(readMember(disk_, notes).error(), wal::Errc::MetadataConflict);
  for (const char* damaged : {"3", "3 x", "x 7"}) {
    ASSERT_FALSE(fs::replaceFile(disk_, "identity", damaged));
    EXPECT_EQ(*memberIdOf(disk_), 12U) << damaged;
  }
  ASSERT_FALSE(disk_.remove("identity"));
  EXPECT_EQ(*memberIdOf(disk_), 12U);
}

TEST_F(StoredMember, IdentityMayHaveEveryFormatThatTheProgramReads) {
  constexpr unsigned kNewest = rafthttp::kNewestFormat;
  restore(all_);
  ASSERT_FALSE(fs::replaceFile(disk_, "identity", rafthttp::markOf(kNewest) + "a b"));
  EXPECT_TRUE(*loadIdentity(disk_) == (Identity{10, 11}));
  ASSERT_FALSE(fs::replaceFile(disk_, "identity", rafthttp::markOf(kNewest + 1) + "a b"));
  EXPECT_EQ(memberIdOf(disk_).error(), rafthttp::newerFormat(kNewest + 1));
}

TEST(RecordedLoss, IsTheFilesFirstLineOrTheReasonWhyItCannotBeRead) {
  const std::string failure = std::make_error_code(std::errc::io_error).message();
  const std::array<std::string, 4> expected = {"none", failure, failure, "evidence"};
  for (std::size_t call = 0; call < expected.size(); ++call) {
    fs::FlakyDisk disk(call);  // the calls are names, open and read
    EXPECT_FALSE(recordedLoss(disk));
    ASSERT_FALSE(fs::replaceFile(disk, kLostEntriesFile, "evidence\nmore\n"));
    disk.arm();
    EXPECT_EQ(recordedLoss(disk).value_or("none"), expected[call]);
  }
}

TEST(InitialCluster, DoesNotDependOnTheOrderOfAMembersUrls) {
  EXPECT_EQ(toJson(*initialCluster("a=http://a:2,a=http://a:1", "token")),
            toJson(*initialCluster("a=http://a:1,a=http://a:2", "token")));
}

}  // namespace
}  // namespace server::test::stored_member
