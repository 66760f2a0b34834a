// The oracle must excuse only the damage that a crash can imitate. A more lenient oracle
// would let the exhaustive tests of recovery pass although writes are lost.
#include "server/oracle/crash_oracle.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "server/testing/wal_records_test.hpp"

namespace server::test::crash_oracle {
namespace {

using oracle::CrashOracle;
using oracle::DiskFault;
using oracle::Files;
using Kind = DiskFault::Kind;

const std::string kLog = wal::nameOf({1, 1});

bool looksTorn(const std::string& segment, Kind kind, std::size_t offset,
               raftpb::Index lastIndex = 1) {
  return CrashOracle()
      .whyUndetectable({{kLog, segment}}, {kind, kLog, offset}, {lastIndex})
      .has_value();
}

// Returns how many of `records` may follow a zeroed sector without exposing the fault.
std::size_t recordsOfLastWrite(WalRecords records, raftpb::Index lastIndex) {
  const std::size_t count = records.size();
  records.insert(records.begin(), {entryRecord(1, 1, std::string(600, 'x')),
                                   stateRecord(1, 1, 1), snapshotRecord(1)});
  const std::string segment = firstSegmentWith(records);
  const std::vector<std::size_t> offsets = oracle::recordOffsets(segment);
  std::size_t excused = 0;
  for (std::size_t i = offsets.size() - count; i < offsets.size(); ++i) {
    excused += looksTorn(segment, Kind::ZeroSector, offsets[i] - fs::kSector, lastIndex);
  }
  return excused;
}

TEST(CrashOracle, ExcusesAZeroedSectorThatOnlyTheLastWriteFollows) {
  struct Case {
    const char* what;
    WalRecords records;
    raftpb::Index lastIndex;
    std::size_t inLastWrite;
  };
  const WalRecord commit = stateRecord(1, 1, 1);
  const WalRecord newTerm = stateRecord(2, 1, 1);
  const std::vector<Case> cases = {
      {"one batch", {entryRecord(2), entryRecord(3), commit}, 1, 3},
      {"a buffered commit", {entryRecord(2), commit, entryRecord(3), commit}, 2, 3},
      {"a gap", {entryRecord(2), commit, entryRecord(3), commit}, 1, 2},
      {"two buffered commits", {commit, commit, entryRecord(2)}, 1, 3},
      {"a new term", {newTerm, entryRecord(2)}, 1, 1},
      {"a new vote", {stateRecord(1, 2, 1), entryRecord(2)}, 1, 1},
      {"a commit in the new term", {newTerm, newTerm, entryRecord(2)}, 1, 2},
      {"a snapshot", {entryRecord(2), snapshotRecord(2)}, 1, 1},
      {"metadata", {entryRecord(2), metadataRecord()}, 1, 1},
      {"a commit and a snapshot", {commit, snapshotRecord(2)}, 1, 2},
      {"a snapshot after a gap", {commit, snapshotRecord(3)}, 1, 1},
      {"a checksum", {entryRecord(2), checksumRecord()}, 1, 0},
  };
  for (const Case& each : cases) {
    EXPECT_EQ(recordsOfLastWrite(each.records, each.lastIndex), each.inLastWrite)
        << each.what;
  }
}

TEST(CrashOracle, DoesNotExcuseAHeaderAnOlderSegmentOrATruncation) {
  const std::string segment =
      firstSegmentWith({entryRecord(1, 1, std::string(900, 'x'))});
  EXPECT_TRUE(looksTorn(segment, Kind::ZeroSector, 512));
  EXPECT_FALSE(looksTorn(segment, Kind::ZeroSector, 0));
  EXPECT_FALSE(looksTorn(segment, Kind::Truncate, 512));
  const Files two = {{kLog, segment}, {wal::nameOf({2, 2}), segment}};
  EXPECT_FALSE(CrashOracle().whyUndetectable(two, {Kind::ZeroSector, kLog, 512}, {}));
}

// The entry's zeros fill the second sector of the segment, and no other sector.
TEST(CrashOracle, ExcusesAFlippedBitOnlyInALastRecordWithASectorOfZeros) {
  const WalRecord zeros = entryRecord(1, 1, std::string(1100, '\0') + ".");
  const std::string segment = firstSegmentWith({zeros}) + std::string(512, '\0');
  const std::size_t body = oracle::recordOffsets(segment).back() + 8;
  for (const std::size_t at : {body, std::size_t{511}, std::size_t{1024}}) {
    EXPECT_TRUE(looksTorn(segment, Kind::FlipBit, at)) << at;
  }
  for (const std::size_t at :
       {body - 1, std::size_t{512}, std::size_t{1023}, segment.size() - 1}) {
    EXPECT_FALSE(looksTorn(segment, Kind::FlipBit, at)) << at;
  }
  const WalRecord vote = stateRecord(1, 1, 0);
  EXPECT_TRUE(looksTorn(firstSegmentWith({zeros, vote}), Kind::FlipBit, body));
  EXPECT_FALSE(
      looksTorn(firstSegmentWith({zeros, vote, entryRecord(2)}), Kind::FlipBit, body));
  EXPECT_FALSE(looksTorn(firstSegmentWith({entryRecord(1)}), Kind::FlipBit, body));
}

Files directoryWith(const std::vector<raftpb::Index>& snapshots,
                    const WalRecords& records = {}) {
  Files files = {{kLog, firstSegmentWith(records)}};
  for (const raftpb::Index index : snapshots) {
    files[snapshotFileName(index)] = files[snapshotFileName(index) + ".db"] = "x";
  }
  return files;
}

// Returns the excuse for a fault that has left `damaged`, if one power cut is known.
std::string excuseFor(Files damaged, const Files& powerCut, oracle::Started started) {
  CrashOracle history;
  history.addPowerCut(powerCut);
  damaged["deleted"] = "x";
  return std::string(
      history.whyUndetectable(damaged, {Kind::Delete, "deleted"}, started).value_or(""));
}

TEST(CrashOracle, ExcusesTheFilesOfAPowerCutAfterZerosAndPurges) {
  const std::string same = "a power cut left exactly these bytes";
  const std::string padded("log\0\0", 5);
  EXPECT_EQ(excuseFor({{kLog, padded}}, {{kLog, "log"}}, {}), same);
  EXPECT_EQ(excuseFor({{kLog, "log"}}, {{kLog, padded}}, {}), same);
  EXPECT_EQ(excuseFor({{kLog, "lot"}}, {{kLog, "log"}}, {}), "");
  const Files unpurged = directoryWith({1, 2, 3});
  EXPECT_EQ(excuseFor(unpurged, unpurged, {}), same);
  EXPECT_EQ(excuseFor(directoryWith({2, 3}), unpurged, {}), same);
  EXPECT_EQ(excuseFor(directoryWith({3}), unpurged, {}), "");
}

TEST(CrashOracle, ExcusesOneSnapshotOfTheLeaderAndOneOfTheMember) {
  struct Case {
    std::vector<raftpb::Index> snapshots;
    oracle::Started started;
    bool isExcused;
  };
  const std::vector<Case> cases = {
      {{9}, {5, false}, true},        {{9}, {8, true}, false},
      {{9}, {9, true}, true},         {{5, 9}, {5, false}, true},
      {{5, 9}, {4, false}, false},    {{5, 9}, {9, true}, false},
      {{3, 5, 9}, {5, false}, false},
  };
  for (std::size_t i = 0; i < cases.size(); ++i) {
    const Case& each = cases[i];
    EXPECT_EQ(excuseFor(directoryWith(each.snapshots), directoryWith({}), each.started),
              each.isExcused
                  ? "a power cut, plus a snapshot whose record a crash could have lost"
                  : "")
        << i;
  }
}

TEST(CrashOracle, ExcusesAFollowersOvertakenSnapshotUnlessTheLogRecordsIt) {
  const auto excuse = [](const WalRecords& records, bool isAlone) {
    return excuseFor(directoryWith({5, 9}, records), directoryWith({3, 9}, records),
                     {9, isAlone});
  };
  const WalRecords unrecorded = {entryRecord(5), snapshotRecord(9)};
  EXPECT_EQ(excuse(unrecorded, false),
            "a power cut, plus an unrecorded snapshot that the leader's had overtaken");
  EXPECT_EQ(excuse(unrecorded, true), "");
  EXPECT_EQ(excuse({snapshotRecord(5), snapshotRecord(9)}, false), "");
}

TEST(DiskFaults, ChangeOnlyTheNamedBytesAndDescribeThem) {
  struct Case {
    DiskFault fault;
    const char* description;
    std::string after;
  };
  const std::string bytes(1100, 'a');
  const std::vector<Case> cases = {
      {{Kind::ZeroSector, "f", 512},
       "f zeroed at 512",
       bytes.substr(0, 512) + std::string(512, '\0') + bytes.substr(1024)},
      {{Kind::ZeroSector, "f", 1024},
       "f zeroed at 1024",
       bytes.substr(0, 1024) + std::string(76, '\0')},
      {{Kind::FlipBit, "f", 1, 5}, "f with bit 5 flipped at 1", "aA" + bytes.substr(2)},
      {{Kind::Truncate, "f", 2}, "f truncated at 2", "aa"},
      {{Kind::OlderCopy, "f", 0, 0, "old"}, "f replaced by an older copy", "old"},
      {{Kind::Delete, "f"}, "f deleted", ""},
  };
  for (const Case& each : cases) {
    Files expected = {{"other", bytes}};
    if (!each.after.empty()) expected["f"] = each.after;
    EXPECT_TRUE(withFault({{"f", bytes}, {"other", bytes}}, each.fault) == expected)
        << each.description;
    EXPECT_EQ(describe(each.fault), each.description);
  }
}

TEST(DiskFaults, OlderCopyIsTheSameSegmentOrAnOlderSnapshotFileOfTheSameKind) {
  EXPECT_TRUE(oracle::isVersionOf("1.wal", "1.wal"));
  EXPECT_FALSE(oracle::isVersionOf("0.wal", "1.wal"));
  EXPECT_TRUE(oracle::isVersionOf("1.snap", "2.snap"));
  EXPECT_TRUE(oracle::isVersionOf("1.snap.db", "2.snap.db"));
  EXPECT_FALSE(oracle::isVersionOf("2.snap", "2.snap"));
  EXPECT_FALSE(oracle::isVersionOf("3.snap", "2.snap"));
  EXPECT_FALSE(oracle::isVersionOf("1.snap.db", "2.snap"));
}

}  // namespace
}  // namespace server::test::crash_oracle
