// Tests what scanLog reports about valid segments, and how it describes each kind of
// damage.
#include "server/recovery/log_scan.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "fs/flaky_disk_test.hpp"
#include "fs/replace.hpp"
#include "server/oracle/disk_fault.hpp"
#include "server/recovery/recovery.hpp"
#include "server/testing/wal_records_test.hpp"
#include "wal/error.hpp"

namespace server::test::log_scan {
namespace {

using Terms = std::map<raftpb::Index, raftpb::Term>;

const std::string kFirst = wal::nameOf({0, 0});
const std::string kSecond = wal::nameOf({1, 3});

LogScan scanOf(const oracle::Files& files) {
  fs::MemoryDisk disk = oracle::diskWith(files);
  return *scanLog(disk);
}

LogScan scanRecords(const WalRecords& records) {
  return scanOf({{kFirst, firstSegmentWith(records)}});
}

std::string damageIn(const oracle::Files& files) {
  const LogScan log = scanOf(files);
  return log.damage ? describe(*log.damage, "") : "none";
}

std::string at(const std::string& file, std::size_t offset, const std::string& reason) {
  return base::text("/", file, " at offset ", offset, ": ", reason);
}

TEST(LogScan, ReportsTheSizesAndTheContentsOfAValidLog) {
  const std::string records = firstSegmentWith(
      {entryRecord(1), entryRecord(2), entryRecord(3), entryRecord(4), entryRecord(5),
       stateRecord(2, 3, 2), snapshotRecord(2), snapshotRecord(1), entryRecord(4, 2),
       metadataRecord("new member 1")});
  const LogScan log = scanOf({{kFirst, records + std::string(9000, '\0')}});
  EXPECT_FALSE(log.damage || log.endsInRecord || log.wasReleased);
  EXPECT_EQ(log.segment, kFirst);
  EXPECT_EQ(log.validBytes, records.size());
  EXPECT_EQ(log.usedBytes, records.rfind("member 1") + 8);
  EXPECT_EQ(log.fileBytes, records.size() + 9000);
  EXPECT_EQ(log.metadata, "new member 1");
  EXPECT_EQ(log.end.metadataBytes, 12U);
  EXPECT_EQ(log.end.lastIndex, 4U);
  EXPECT_EQ(log.end.newestSnapshot, 2U);
  EXPECT_TRUE(log.end.state == (raftpb::HardState{2, 3, 2}));
  EXPECT_EQ(log.uncommitted, (Terms{{3, 1}, {4, 2}}));
  EXPECT_EQ(log.snapshots, (Terms{{1, 1}, {2, 1}}));
}

// The scan skips the pieces of a segment that hold only zeros.
TEST(LogScan, ZerosThatFillWholePiecesMayBelongToARecord) {
  const std::string zeros(3 * wal::kReadPieceBytes, '\0');
  const std::string first = firstSegmentWith({entryRecord(1, 1, zeros + "x")});
  const std::string both =
      firstSegmentWith({entryRecord(1, 1, zeros + "x"), entryRecord(2, 1, zeros)});
  for (const std::string& records : {first, both}) {
    const LogScan log = scanOf({{kFirst, records + zeros}});
    EXPECT_FALSE(log.damage || log.endsInRecord);
    EXPECT_EQ(log.validBytes, records.size());
    EXPECT_EQ(log.usedBytes, records.find_last_not_of('\0') + 1);
  }

  std::string torn = first + zeros;
  torn[torn.rfind('x')] = '\0';
  const LogScan log = scanOf({{kFirst, torn}});
  EXPECT_TRUE(!log.damage && log.endsInRecord);

  std::string withoutLength = both + zeros;
  withoutLength.replace(first.size(), 8, 8, '\0');
  EXPECT_EQ(damageIn({{kFirst, withoutLength}}),
            at(kFirst, first.size(), "the record is corrupt"));
}

TEST(LogScan, ReleasedLogEndsBeforeTheIndexOfItsEmptySegment) {
  const LogScan log =
      scanOf({{kSecond, encodeRecords({checksumRecord(), metadataRecord()})}});
  EXPECT_FALSE(log.damage);
  EXPECT_TRUE(log.wasReleased);
  EXPECT_EQ(log.end.lastIndex, 2U);
  EXPECT_EQ(scanRecords({}).end.lastIndex, 0U);
  EXPECT_EQ(scanOf({}).segment, "");
}

TEST(LogScan, CountsASnapshotOnlyIfItIsCommittedBeforeTheNextEntry) {
  const WalRecord snapshot = snapshotRecord(7, 2);
  EXPECT_EQ(scanRecords({snapshot, stateRecord(2, 0, 7)}).snapshots, (Terms{{7, 2}}));
  EXPECT_EQ(scanRecords({snapshot, stateRecord(2, 0, 6)}).snapshots, Terms());
  EXPECT_EQ(scanRecords({snapshot, entryRecord(7), stateRecord(2, 0, 7)}).snapshots,
            Terms());
  EXPECT_EQ(scanRecords({snapshot}).end.lastIndex, 7U);
}

TEST(LogScan, FindsALeadersSnapshotThatOnlyItsHardStateFollows) {
  const WalRecord state = stateRecord(2, 0, 2);
  const auto endAfter = [](WalRecords records) {
    records.insert(records.begin(),
                   {entryRecord(1), entryRecord(2), stateRecord(1, 0, 1)});
    return scanRecords(records).receivedSnapshotEnd;
  };
  for (const WalRecord& received : {snapshotRecord(3, 2), snapshotRecord(2, 2)}) {
    EXPECT_EQ(
        endAfter({received, state}),
        firstSegmentWith({entryRecord(1), entryRecord(2), stateRecord(1, 0, 1), received})
            .size());
    EXPECT_EQ(endAfter({received}), 0U);
    EXPECT_EQ(endAfter({received, entryRecord(4)}), 0U);
    EXPECT_EQ(endAfter({received, state, state}), 0U);
  }
  EXPECT_EQ(endAfter({snapshotRecord(1), state}), 0U) << "the entry is committed";
  EXPECT_EQ(endAfter({snapshotRecord(2), state}), 0U) << "the log has the entry";
}

WalRecord changeRecord(raftpb::Index index, const char* data) {
  return {wal::RecordType::EntryType,
          marshal(raftpb::Entry{raftpb::EntryType::EntryConfChangeV2, 2, index, data})};
}

TEST(LogScan, RejectsARecordWhoseDataDoesNotFitItsType) {
  const WalRecords before = {entryRecord(1), stateRecord(2, 0, 0)};
  const std::vector<std::pair<WalRecord, bool>> isValid = {
      {metadataRecord("member 2"), false},
      {stateRecord(1, 0, 1), false},
      {stateRecord(2, 0, 1), true},
      {changeRecord(1, ""), false},
      {changeRecord(2, ""), true},
      {changeRecord(1, "x"), true},
      {entryRecord(1, 2, ""), true},
      {{wal::RecordType::EntryType, "\xff"}, false},
      {{wal::RecordType::StateType, "\xff"}, false},
      {{wal::RecordType::SnapshotType, "\xff"}, false},
      {{static_cast<wal::RecordType>(6), "x"}, false},
  };
  for (std::size_t i = 0; i < isValid.size(); ++i) {
    WalRecords records = before;
    records.push_back(isValid[i].first);
    const LogScan log = scanRecords(records);
    ASSERT_EQ(!log.damage, isValid[i].second) << i;
    if (!log.damage) continue;
    EXPECT_EQ(log.damage->error, wal::Errc::UnexpectedType) << i;
    EXPECT_EQ(log.damage->offset, firstSegmentWith(before).size()) << i;
  }
  EXPECT_EQ(damageIn({{kFirst, encodeRecords({{wal::RecordType::CrcType, "x"}})}}),
            at(kFirst, 0, "the record is corrupt"));
}

class TwoSegments : public testing::Test {
 protected:
  wal::Encoder encoder_;
  const std::string start_ =
      encodeRecords({checksumRecord(), metadataRecord(), entryRecord(1)}, encoder_);
  const std::string first_ = start_ + encodeRecords({entryRecord(2)}, encoder_);
  const std::string checksum_ = encodeRecords({checksumRecord()}, encoder_);
  const std::string second_ = checksum_ + encodeRecords({metadataRecord()}, encoder_);
};

TEST_F(TwoSegments, BrokenChecksumChainBlamesBothSegments) {
  EXPECT_EQ(damageIn({{kFirst, first_}, {kSecond, second_}}), "none");
  EXPECT_EQ(damageIn({{kFirst, start_}, {kSecond, second_}}),
            at(kSecond, 0,
               base::text("the record is corrupt, or ", kFirst,
                          " has lost the records after offset ", start_.size())));
}

TEST_F(TwoSegments, OtherCorruptRecordsBlameOnlyTheirOwnSegment) {
  const std::string corrupt = "the record is corrupt";
  std::string badLength = first_;
  badLength[7] = '\x81';
  EXPECT_EQ(damageIn({{kFirst, badLength}, {kSecond, second_}}), at(kFirst, 0, corrupt));
  std::string badData = second_;
  badData[badData.find("member")] = 'M';
  EXPECT_EQ(damageIn({{kFirst, first_}, {kSecond, badData}}),
            at(kSecond, checksum_.size(), corrupt));
  std::string badType = second_;
  badType[9] = 6;
  EXPECT_EQ(damageIn({{kFirst, first_}, {kSecond, badType}}), at(kSecond, 0, corrupt));
}

TEST_F(TwoSegments, EachNeedsItsHeaderAndItsPredecessor) {
  EXPECT_EQ(damageIn({{kFirst, first_}, {kSecond, checksum_}}),
            at(kSecond, checksum_.size(), "the segment's header is missing"));
  const std::string third = wal::nameOf({2, 3});
  EXPECT_EQ(damageIn({{kFirst, first_}, {third, second_}}),
            "/" + third + ": the preceding log segment is missing");
}

TEST_F(TwoSegments, OnlyTheLastMayHaveATornTail) {
  const std::string tail = std::string(64, '\0') + encodeRecords({entryRecord(9)});
  EXPECT_EQ(
      damageIn({{kFirst, first_ + tail}, {kSecond, second_}}),
      at(kFirst, first_.size(), "the record is corrupt, and later writes follow it"));
  const LogScan torn = scanOf({{kFirst, first_}, {kSecond, second_ + tail}});
  EXPECT_FALSE(torn.damage || torn.endsInRecord);
  EXPECT_TRUE(torn.tail.hadEntries);
  const LogScan cut = scanOf({{kFirst, first_.substr(0, start_.size() + 10)}});
  EXPECT_FALSE(cut.damage);
  EXPECT_TRUE(cut.endsInRecord);
  EXPECT_EQ(cut.validBytes, start_.size());
}

TEST(LogScan, FindsARecordInTheTailThatEndsWithZeros) {
  const std::string tail = encodeRecords({entryRecord(9, 1, std::string(100, '\0'))});
  const std::string segment = firstSegmentWith({}) + std::string(8, '\0') + tail;
  EXPECT_TRUE(scanOf({{kFirst, segment + std::string(5000, '\0')}}).tail.hadEntries);
}

TEST_F(TwoSegments, EveryFailedReadIsAnErrorAndNotDamage) {
  fs::withEachCallFailing([&](fs::FlakyDisk& disk) {
    ASSERT_FALSE(fs::replaceFile(disk, kFirst, first_));
    ASSERT_FALSE(fs::replaceFile(disk, kSecond, second_ + std::string(64, '\0') + "x"));
    disk.arm();
    fs::expectReported(disk, scanLog(disk).error());
  });
}

}  // namespace
}  // namespace server::test::log_scan
