// Both sides of the limits in the checks of requests, etcd releases, flags and backups.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "apply/requests_test.hpp"
#include "bolt/error.hpp"
#include "bolt/memory_file.hpp"
#include "etcdserver/client_listeners.hpp"
#include "etcdserver/encoding/sha256.hpp"
#include "etcdserver/peers/etcd_differences.hpp"
#include "etcdserver/restore/backup_file.hpp"
#include "etcdserver/rpc/checks.hpp"
#include "fs/flaky_disk_test.hpp"
#include "server/testing/known_peers_test.hpp"

namespace etcdserver {
namespace {

namespace pb = etcdserverpb;
using apply::test::putOf;
using apply::test::txnOf;

TEST(CheckBoundaries, EveryNamedSortOptionIsValidAndNoOtherIs) {
  for (int order = -1; order <= 3; ++order) {
    for (int target = -1; target <= 5; ++target) {
      const pb::RangeRequest range{.key = "a",
                                   .sortOrder = static_cast<pb::SortOrder>(order),
                                   .sortTarget = static_cast<pb::SortTarget>(target)};
      const bool isValid = order != -1 && order != 3 && target != -1 && target != 5;
      EXPECT_EQ(check(range, 1), isValid ? base::Error() : pb::Errc::InvalidSortOption)
          << order << " " << target;
    }
  }
}

TEST(CheckBoundaries, RequestsBesideTheInvalidOnesAreAccepted) {
  const pb::DeleteRangeRequest bToD{"b", "d"};
  const std::vector<pb::Request> valid = {
      pb::PutRequest{.key = "a", .lease = 1, .ignoreValue = true},
      pb::PutRequest{.key = "a", .value = "1", .ignoreLease = true},
      txnOf({}, {{bToD}, {putOf("a", "1")}, {putOf("d", "1")}}),
      txnOf({}, {{pb::DeleteRangeRequest{"b"}}, {putOf("a", "1")}, {putOf("c", "1")}}),
      txnOf({}, {{txnOf({}, {{bToD}}, {{putOf("c", "1")}})}})};
  for (std::size_t row = 0; row < valid.size(); ++row) {
    EXPECT_FALSE(check(valid[row], 128)) << "row " << row;
  }
}

TEST(EtcdDifferenceBoundaries, TheOldestAndNewestVersionsHaveTheirOwnFirstPatches) {
  using server::EtcdFix;
  EXPECT_FALSE(hasFix({{3, 4}, 24}, EtcdFix::PermissionRange));
  EXPECT_TRUE(hasFix({{3, 4}, 25}, EtcdFix::PermissionRange));
  EXPECT_FALSE(hasFix({{3, 7}, 0}, EtcdFix::NestedPutNeedsSpace));
  EXPECT_TRUE(hasFix({{3, 7}, 1}, EtcdFix::NestedPutNeedsSpace));
  EXPECT_EQ(
      server::warningsAbout({{3, 7}, 0}),
      std::vector<std::string>{
          "members can diverge if a client sends a put in a nested transaction under "
          "the NOSPACE alarm to etcd 3.7.0; to prevent that, upgrade to at least "
          "3.5.33 or 3.6.14 or 3.7.1"});
}

TEST(EtcdDifferenceBoundaries, ANestedTransactionWritesOnlyIfOneOfItsStepsDoes) {
  const server::Versions mixed{{3, 6}, {server::test::etcd(6)}};
  const pb::RangeRequest past{.key = "k", .revision = 5};
  const pb::TxnRequest reads = txnOf({}, {{pb::RangeRequest{"k"}}});
  const pb::TxnRequest deletes = txnOf({}, {}, {{pb::DeleteRangeRequest{"k"}}});
  EXPECT_EQ(disagreementAbout(mixed, txnOf({}, {{past}, {reads}})), "");
  EXPECT_NE(disagreementAbout(mixed, txnOf({}, {{past}, {deletes}})), "");
}

TEST(EtcdDifferenceBoundaries, AReversedRangeCountsOnlyInATransactionThatWrites) {
  const pb::Compare reversed{.key = "m", .rangeEnd = "a"};
  const pb::Compare empty{.key = "m", .rangeEnd = "m"};
  EXPECT_TRUE(writesWithReversedRange(txnOf({reversed}, {{putOf("k", "1")}})));
  EXPECT_FALSE(writesWithReversedRange(txnOf({empty}, {{putOf("k", "1")}})));
  EXPECT_FALSE(writesWithReversedRange(txnOf({reversed}, {{pb::RangeRequest{"k"}}})));
  EXPECT_FALSE(writesWithReversedRange(pb::DeleteRangeRequest{"m", "a"}));
}

TEST(ClientStreamLimit, ReplacesTheDefaultAndItsReserveOnlyIfItIsLower) {
  for (const std::uint32_t flag : {0U, 99U, 100U, 101U}) {
    const grpc::Limits limits =
        withStreamLimit({.streams = 100}, {.maxConcurrentStreams = flag});
    EXPECT_EQ(limits.streams, flag == 99 ? 99U : 100U);
    EXPECT_EQ(limits.reservesStreams, flag != 99);
  }
}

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

}  // namespace
}  // namespace etcdserver
