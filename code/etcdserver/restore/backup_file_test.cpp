// Tests that a damaged backup is never reported as verified, whatever its length.
#include "etcdserver/restore/backup_file.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <string>

#include "backend/backend.hpp"
#include "bolt/error.hpp"
#include "bolt/memory_file.hpp"
#include "etcdserver/encoding/sha256.hpp"
#if STAGE >= PLANTED_BUGS
#include "fs/flaky_disk_test.hpp"
#endif

namespace etcdserver {
namespace {

std::string emptyBackup() {
  bolt::MemoryFile file;
  EXPECT_FALSE(backend::Backend().saveFile()(file));
  Sha256 checksum;
  checksum.add(file.bytes);
  return file.bytes + checksum.take();
}

base::Result<Checksum> verified(const std::string& bytes) {
  return verifyBackup(bolt::MemoryFile(bytes));
}

TEST(BackupFile, AChangedByteIsDetected) {
  std::string backup = emptyBackup();
  EXPECT_EQ(*verified(backup), Checksum::Verified);
  backup[backup.size() - 100] ^= 1;
  EXPECT_EQ(verified(backup).error(), bolt::Errc::Damaged);
}

TEST(BackupFile, EveryOtherLengthIsDamagedOrHasNoChecksum) {
  const std::string backup = emptyBackup();
  for (std::size_t size = backup.size() - 600; size < backup.size() + 600; ++size) {
    if (size == backup.size()) continue;
    std::string resized = backup;
    resized.resize(size);
    const base::Result<Checksum> expected =
        size % 512 == 0 ? base::Result<Checksum>(Checksum::Missing)
                        : base::Result<Checksum>(base::Error(bolt::Errc::Damaged));
    ASSERT_TRUE(verified(resized) == expected) << size;
  }
  EXPECT_EQ(verified("").error(), bolt::Errc::Invalid);
  EXPECT_EQ(verified("not a database").error(), bolt::Errc::Invalid);
}

TEST(BackupFile, OnlyAMembersOwnDatabaseIsExpectedToLackAChecksum) {
  EXPECT_TRUE(isMemberDatabase("one.etcd/member/snap/db"));
  EXPECT_TRUE(isMemberDatabase("one.etcd/member/snap/00000000000000c8.snap.db"));
  EXPECT_TRUE(isMemberDatabase("one/0000000000000002-00000000000000c8.snap.db"));
  for (const char* path :
       {"backup.db", "backups/db", "monday.snap.db", "snap/a.db", ""}) {
    EXPECT_FALSE(isMemberDatabase(path)) << path;
  }
}

#if STAGE >= PLANTED_BUGS
std::string withBackupChecksum(const std::string& content) {
  Sha256 checksum;
  checksum.add(content);
  return content + checksum.take();
}

TEST(BackupChecksum, CoversAFileThatTakesSeveralReads) {
  bolt::MemoryFile file(withBackupChecksum(std::string((1U << 20U) + 512, 'x')));
  const auto result = verifyBackup(file);
  EXPECT_TRUE(result && *result == Checksum::Verified);
  file.bytes[(1U << 20U) + 511] = 'y';
  EXPECT_EQ(verifyBackup(file).error(), bolt::Errc::Damaged);
}

TEST(BackupChecksum, AFailedReadIsNotReportedAsDamage) {
  fs::withEachCallFailing([](fs::FlakyDisk& disk) {
    const fs::FilePtr file = *disk.create("backup");
    ASSERT_FALSE(file->write(0, withBackupChecksum(std::string(512, 'x'))));
    disk.arm();
    fs::expectReported(disk, verifyBackup(*file).error());
  });
}

TEST(BackupChecksum, IsExpectedInAFileThatOnlyStartsLikeASnapshotsName) {
  EXPECT_FALSE(isMemberDatabase("00000000000000c8.db"));
  EXPECT_FALSE(isMemberDatabase("0000000000000c8.snap.db"));
}
#endif

}  // namespace
}  // namespace etcdserver
