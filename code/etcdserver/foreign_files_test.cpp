// A member must not count, rename or delete files whose names only resemble its own.
// The tests cover every module that lists a data directory.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <utility>

#include "etcdserver/restore/backup_file.hpp"
#include "raftdaemon/owner.hpp"
#include "server/recovery/backup.hpp"
#include "server/storage/data_directory.hpp"
#include "server/testing/recovery_test.hpp"
#include "snap/lost_end.hpp"

namespace server::recovery_test {
namespace {

// Adds names that sort before, between and after a member's own.
Files withForeign(Files files = {}) {
  for (const char* suffix : {".snap", ".snap.db", ".snap.tmp", ".snap.broken", ".wal"}) {
    for (const char* stem :
         {"", "0", "1-ff", "monday", "tuesday", "0000000000000001-00000000000000FF",
          "0000000000000001_00000000000000ff", "000000000000000g-00000000000000ff",
          "0000000000000001-00000000000000ff0", "0000000000000001-00000000000000ff-copy",
          "old-0000000000000001-00000000000000ff"}) {
      files[base::text(stem, suffix)] = "a backup";
    }
  }
  files["without-a-snapshot.snap.db"] = "a backup";
  return files;
}

// Expects `run` to write the same files with and without the foreign files, and to leave
// the foreign files unchanged.
void expectUnaffected(const Files& own, const std::function<void(fs::Directory&)>& run) {
  fs::MemoryDisk clean = diskWith(own);
  fs::MemoryDisk shared = diskWith(withForeign(own));
  run(clean);
  run(shared);
  EXPECT_TRUE(filesOf(shared) == withForeign(filesOf(clean)))
      << testing::PrintToString(*shared.names());
}

// Starts a member, which writes enough to purge snapshots and segments.
void writeAndPurge(fs::Directory& disk) {
  Digests digests;
  auto member = Member::open(disk, kSelf, digests,
                             {.snapshotCount = 5, .segmentSize = kSegmentBytes});
  ASSERT_TRUE(member) << member.error().message();
  Alone alone(*std::move(member));
  ASSERT_FALSE(alone.start());
  for (int i = 0; i < 30; ++i) ASSERT_FALSE(alone.add(std::string(500, 'x')));
}

Files filesOfAMember() {
  fs::MemoryDisk disk;
  writeAndPurge(disk);
  return filesOf(disk);
}

TEST(ForeignFiles, SurviveAStartAndPurges) {
  expectUnaffected({}, writeAndPurge);
  expectUnaffected(filesOfAMember(), writeAndPurge);
}

TEST(ForeignFiles, SurviveTheRemovalOfLeftovers) {
  Files files = filesOfAMember();
  const std::size_t needed = files.size();
  files["0000000000000002-00000000000000ff.snap.db"] = "interrupted";
  files["0000000000000002-00000000000000ff.snap.tmp"] = "interrupted";
  expectUnaffected(files, [&](fs::Directory& disk) {
    const std::size_t foreign = disk.names()->size() - files.size();
    const Restart result = restart(disk);
    EXPECT_FALSE(result.error);
    EXPECT_EQ(std::ranges::count(result.warnings, '\n'), 2) << result.warnings;
    EXPECT_EQ(disk.names()->size(), needed + foreign);
  });
}

TEST(ForeignFiles, SurviveTheRemovalOfOlderDatabases) {
  expectUnaffected(filesOfAMember(), [](fs::Directory& disk) {
    EXPECT_FALSE(snap::removeStatesBefore(disk, {.index = 99, .term = 9}));
  });
}

TEST(ForeignFiles, DoNotProveThatTheLogWasLonger) {
  Files files = filesOfAMember();
  files[newest(files, ".wal")].resize(12);  // inside the first record
  expectUnaffected(files, [](fs::Directory& disk) {
    const auto isShort = snap::hasLostItsEnd(disk, {{99, 2}}, kSegmentBytes);
    EXPECT_TRUE(isShort && !*isShort);
  });
}

TEST(ForeignFiles, AreNotTheDataOfAnyProgram) {
  expectUnaffected({}, [](fs::Directory& disk) {
    EXPECT_FALSE(hasRaftState(disk));
    EXPECT_EQ(raftdaemon::findOwner(disk)->owner, raftdaemon::Owner::None);
    EXPECT_FALSE(diagnose(disk, kSelf, kSegmentBytes)->damage);
    ASSERT_FALSE(saveIdentity(disk, {kSelf, 7}));
    Digests digests;
    EXPECT_EQ(readMember(disk, digests).error(), std::errc::no_such_file_or_directory);
  });
}

TEST(ForeignFiles, DoNotHideEtcdsData) {
  fs::MemoryDisk disk = diskWith(withForeign({{"member", ""}, {"program", ""}}));
  EXPECT_EQ(raftdaemon::findOwner(disk)->owner, raftdaemon::Owner::Etcd);
}

// A restore accepts a member's database without the checksum that a backup must have.
TEST(ForeignFiles, AreNotAMembersDatabase) {
  for (const auto& file : withForeign({{"2026-01-31-23-59.snap.db", ""}})) {
    EXPECT_FALSE(etcdserver::isMemberDatabase(file.first)) << file.first;
  }
}

}  // namespace
}  // namespace server::recovery_test
