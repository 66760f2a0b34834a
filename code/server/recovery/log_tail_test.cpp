// Tests which records after the damaged one prove that the damage is not a torn write.
#include "server/recovery/log_tail.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "server/testing/wal_records_test.hpp"

namespace server::test::log_tail {
namespace {

const LogEnd kEnd = {.lastIndex = 10,
                     .newestSnapshot = 5,
                     .state = {.term = 3, .commit = 8},
                     .metadataBytes = 8};

struct Case {
  const char* what;
  WalRecords records;
  bool isProven;
};

TEST(LogTail, SpansWritesIfItsRecordsCannotShareOneFsync) {
  const WalRecord buffered = stateRecord(3, 0, 8);
  const WalRecord newFormat = metadataRecord("+member 1");
  const std::vector<Case> cases = {
      {"nothing", {}, false},
      {"one batch", {entryRecord(11), entryRecord(12), stateRecord(4, 2, 12)}, false},
      {"buffered commits", {buffered, stateRecord(3, 0, 10), entryRecord(11)}, false},
      {"a buffered commit and a snapshot", {buffered, snapshotRecord(6)}, false},
      {"a buffered commit and metadata", {buffered, newFormat}, false},
      {"two batches", {entryRecord(11), buffered, entryRecord(11)}, true},
      {"a commit of lost entries", {stateRecord(3, 0, 11), entryRecord(11)}, true},
      {"a gap in the entries", {buffered, entryRecord(12)}, true},
      {"a new term", {stateRecord(4, 0, 8), entryRecord(11)}, true},
      {"a new vote", {stateRecord(3, 2, 8), entryRecord(11)}, true},
      {"a record after a snapshot", {snapshotRecord(6), buffered}, true},
      {"a record after metadata", {newFormat, buffered}, true},
      {"a snapshot after entries", {entryRecord(11), snapshotRecord(6)}, true},
      {"metadata after entries", {entryRecord(11), newFormat}, true},
  };
  for (const Case& each : cases) {
    EXPECT_EQ(examineTail(encodeRecords(each.records), kEnd).spansWrites, each.isProven)
        << each.what;
  }
}

TEST(LogTail, IgnoresRecordsThatTheLogCannotHaveWrittenAfterItsEnd) {
  const std::vector<WalRecord> ignored = {
      stateRecord(2, 2, 8),
      stateRecord(4, 0, 7),
      snapshotRecord(5),
      metadataRecord("member 1"),
      {wal::RecordType::StateType, "\xff"},
      {wal::RecordType::SnapshotType, "\xff"},
      {wal::RecordType::CrcType, snapshotRecord(6).data},
  };
  for (std::size_t i = 0; i < ignored.size(); ++i) {
    const std::string tail = encodeRecords({ignored[i], entryRecord(12)});
    EXPECT_FALSE(examineTail(tail, kEnd).spansWrites) << i;
  }
}

TEST(LogTail, RepeatedVoteIsNotEvidenceOfAnFsync) {
  LogEnd voted = kEnd;
  voted.state.vote = 2;
  const std::string tail = encodeRecords({stateRecord(3, 2, 9), entryRecord(11)});
  EXPECT_FALSE(examineTail(tail, voted).spansWrites);
}

TEST(LogTail, UnwrittenBytesMayHideTheMissingEntriesOfTheSameWrite) {
  const std::string tail = encodeRecords({stateRecord(3, 0, 8)}) + std::string(8, '\0') +
                           encodeRecords({entryRecord(12)});
  const TailEvidence evidence = examineTail(tail, kEnd);
  EXPECT_FALSE(evidence.spansWrites);
  EXPECT_TRUE(evidence.hadEntries);
}

TEST(LogTail, HadEntriesIfOneSurvivesOrIsCommitted) {
  const std::vector<Case> cases = {
      {"nothing", {}, false},
      {"an uncommitted entry", {entryRecord(9)}, true},
      {"a copy of a committed entry", {entryRecord(8)}, false},
      {"a malformed entry", {{wal::RecordType::EntryType, "\xff"}}, false},
      {"a commit of the last entry", {stateRecord(3, 0, 10)}, false},
      {"a commit beyond the last entry", {stateRecord(3, 0, 11)}, true},
      {"a snapshot", {snapshotRecord(20)}, false},
  };
  for (const Case& each : cases) {
    EXPECT_EQ(examineTail(encodeRecords(each.records), kEnd).hadEntries, each.isProven)
        << each.what;
  }
}

// Returns the frame of `body` without the zeros that pad it.
std::string frameOf(const std::string& body) {
  std::string length(8, '\0');
  length[0] = static_cast<char>(body.size() % 256);
  length[1] = static_cast<char>(body.size() / 256);
  if (body.size() % 8 != 0) length[7] = static_cast<char>(0x88 - body.size() % 8);
  return length + body;
}

// The fields of an entry's record: type 2, checksum 1, and the data.
std::string entryBody(std::size_t dataBytes) {
  const std::string entry = entryRecord(11, 3, std::string(dataBytes, 'x')).data;
  return "\x08\x02\x10\x01\x1a" + std::string(1, static_cast<char>(entry.size())) + entry;
}

TEST(LogTail, FindsAFrameWithAnyPaddingOnlyIfItIsComplete) {
  for (std::size_t dataBytes = 1; dataBytes <= 8; ++dataBytes) {
    std::string frame = frameOf(entryBody(dataBytes));
    EXPECT_TRUE(examineTail(frame, kEnd).hadEntries) << dataBytes;
    EXPECT_FALSE(examineTail(frame.substr(0, frame.size() - 1), kEnd).hadEntries);
    frame[7] = static_cast<char>(frame[7] ^ 1);
    EXPECT_FALSE(examineTail(frame, kEnd).hadEntries) << "the padding is wrong";
  }
  const std::string large = encodeRecords({entryRecord(11, 3, std::string(70'000, 'x'))});
  EXPECT_TRUE(examineTail(large, kEnd).hadEntries);
}

TEST(LogTail, FindsAFrameOnlyIfItHasExactlyTheThreeFieldsOfARecord) {
  for (const std::size_t tagAt : {0U, 2U, 4U}) {
    for (const int flipped : {0x20, 0x01}) {  // the field number, and the wire type
      std::string body = entryBody(1);
      body[tagAt] = static_cast<char>(body[tagAt] ^ flipped);
      EXPECT_FALSE(examineTail(frameOf(body), kEnd).hadEntries) << tagAt;
    }
  }
  EXPECT_FALSE(examineTail(frameOf(entryBody(1) + "\x20\x01"), kEnd).hadEntries);
}

}  // namespace
}  // namespace server::test::log_tail
