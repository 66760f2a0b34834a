// The log on a disk that fails once, at the boundaries of its files, and after a second
// crash.
#include <gtest/gtest.h>

#include <string>
#include <tuple>
#include <vector>

#include "base/random.hpp"
#include "fs/flaky_disk_test.hpp"
#include "raft/log_test.hpp"
#include "wal/files.hpp"
#include "wal/wal.hpp"

namespace wal {
namespace {

constexpr std::uint64_t kTinySegment = 1024;  // holds about three of these entries

raftpb::Entries paddedEntry(Index index) {
  return {{.term = 1, .index = index, .data = std::string(300, 'x')}};
}

void writeLog(fs::Directory& disk, Index entries, std::uint64_t segment = kTinySegment) {
  Wal wal = *Wal::create(disk, "node 1", segment);
  for (Index i = 1; i <= entries; ++i) {
    ASSERT_FALSE(wal.save({.term = 1, .commit = i}, paddedEntry(i)));
  }
}

// Opens the log as a member does after a crash.
Result<Contents> recover(fs::Directory& disk, const Snapshot& from = {}) {
  if (const Error error = repair(disk)) return error;
  Contents contents;
  const Result<Wal> wal = Wal::open(disk, from, contents, kTinySegment);
  if (!wal) return wal.error();
  return contents;
}

fs::FilePtr lastFile(fs::Directory& disk) {
  return *disk.open(nameOf(segmentsIn(disk)->back()));
}

// Returns a decoder that has read all valid records of the file.
Decoder decodeAll(const fs::File& file) {
  Decoder decoder;
  decoder.open(*file.read(0, *file.size()), true);
  for (auto record = decoder.decode(); record && *record;) record = decoder.decode();
  return decoder;
}

void tearLastRecord(fs::Directory& disk) {
  const fs::FilePtr file = lastFile(disk);
  ASSERT_FALSE(file->resize(decodeAll(*file).lastOffset() - 8));
}

// INV-WAL-1
TEST(WalFaults, FailedWriteIsReportedAndEveryLaterWriteFails) {
  fs::withEachCallFailing([](fs::FlakyDisk& disk) {
    Wal wal = *Wal::create(disk, "node 1", kTinySegment);
    disk.arm();
    Error error;
    Index acknowledged = 0;
    for (Index i = 1; i <= 10 && disk.failedCall().empty(); ++i) {
      error = wal.save({.term = 1, .commit = i - 1}, paddedEntry(i));
      if (!error) acknowledged = i;
      if (i == 5 && disk.failedCall().empty()) error = wal.saveSnapshot({2, 1});
    }
    fs::expectReported(disk, error);
    EXPECT_EQ(wal.save({}, {}), error);
    EXPECT_EQ(wal.save({.term = 1, .commit = acknowledged}, {}), error);
    EXPECT_EQ(wal.save({}, paddedEntry(acknowledged + 1)), error);
    EXPECT_EQ(wal.saveSnapshot({3, 1}), error);
    EXPECT_EQ(wal.sync(), error);

    base::Random random(1);
    fs::MemoryDisk after = disk.memory.powerCut(random);
    const Result<Contents> contents = recover(after);
    ASSERT_TRUE(contents) << contents.error().message();
    EXPECT_GE(contents->entries.size(), acknowledged)
        << "an acknowledged entry must survive a disk fault and a power cut";
  });
}

TEST(WalFaults, FailedCreateIsReportedAndCanBeRepeated) {
  fs::withEachCallFailing([](fs::FlakyDisk& disk) {
    disk.arm();
    fs::expectReported(disk, Wal::create(disk, "node 1", kTinySegment).error());
    if (segmentsIn(disk)->empty()) writeLog(disk, 0);
    EXPECT_EQ(recover(disk)->metadata, "node 1");
  });
}

TEST(WalFaults, FailedRecoveryIsReportedAndCanBeRepeated) {
  fs::withEachCallFailing([](fs::FlakyDisk& disk) {
    writeLog(disk, 7);
    ASSERT_GT(segmentsIn(disk)->size(), 1U);
    tearLastRecord(disk);  // the hard state after entry 7
    disk.arm();
    fs::expectReported(disk, recover(disk).error());
    const Result<Contents> contents = recover(disk);
    ASSERT_TRUE(contents) << contents.error().message();
    EXPECT_EQ(contents->entries.size(), 7U);
  });
}

TEST(WalEdges, SecondTornEndIsRepairedLikeTheFirst) {
  constexpr std::uint64_t kOneFile = 8192;
  fs::MemoryDisk disk;
  writeLog(disk, 1, kOneFile);
  for (int crash = 0; crash < 2; ++crash) {
    Contents contents;
    ASSERT_FALSE(Wal::open(disk, {}, contents, kOneFile)->save({}, paddedEntry(2)));
    tearLastRecord(disk);
    const std::string torn = *lastFile(disk)->read(0, kOneFile);
    ASSERT_FALSE(repair(disk));
    disk.powerCuts([&](fs::MemoryDisk& after) {
      EXPECT_TRUE(Wal::open(after, {}, contents)) << "the repair is durable";
      EXPECT_EQ(contents.entries, paddedEntry(1));
      EXPECT_EQ(*(*after.open(nameOf({0, 0}) + ".broken"))->read(0, kOneFile), torn);
    });
  }
}

TEST(WalEdges, RepairChangesNeitherAnIntactNorADamagedLog) {
  fs::MemoryDisk disk;
  EXPECT_EQ(repair(disk), Errc::FileNotFound);
  writeLog(disk, 2);
  EXPECT_FALSE(repair(disk));
  ASSERT_FALSE(lastFile(disk)->write(200, "?"));
  EXPECT_EQ(repair(disk), Errc::CrcMismatch);
  EXPECT_EQ(disk.names()->size(), 1U);
  EXPECT_EQ(*lastFile(disk)->size(), kTinySegment);
}

TEST(WalEdges, OnlyTheLastFileMayEndInATornRecord) {
  fs::MemoryDisk disk;
  writeLog(disk, 7);
  {
    const fs::FilePtr first = *disk.open(nameOf({0, 0}));
    ASSERT_FALSE(first->resize(*first->size() - 8));
  }
  EXPECT_EQ(recover(disk).error(), Errc::CrcMismatch);
}

TEST(WalEdges, ExactlyFullSegmentIsCutByTheNextSave) {
  fs::MemoryDisk measured;
  writeLog(measured, 1);
  const std::uint64_t used = decodeAll(*lastFile(measured)).lastOffset();
  for (const std::uint64_t segment : {used, used + 8}) {
    fs::MemoryDisk disk;
    writeLog(disk, 2, segment);
    EXPECT_EQ(segmentsIn(disk)->size(), segment == used ? 2U : 1U);
  }
}

TEST(WalEdges, LastFileKeepsItsPreallocatedSpaceAndEarlierFilesHaveNone) {
  fs::MemoryDisk disk;
  writeLog(disk, 8);
  ASSERT_TRUE(recover(disk));
  const std::vector<Segment> segments = *segmentsIn(disk);
  ASSERT_EQ(segments.size(), 3U);
  for (const Segment& segment : segments) {
    const fs::FilePtr file = *disk.open(nameOf(segment));
    const bool isLast = segment == segments.back();
    EXPECT_EQ(*file->size(), isLast ? kTinySegment : decodeAll(*file).lastOffset());
  }
}

TEST(WalEdges, OneMissingEntryIsRejected) {
  fs::MemoryDisk disk;
  {
    Wal wal = *Wal::create(disk, "node 1", kTinySegment);
    ASSERT_FALSE(wal.save({}, raft::entriesAt(1, {1})));
    ASSERT_FALSE(wal.save({}, raft::entriesAt(3, {1})));
  }
  EXPECT_EQ(recover(disk).error(), Errc::SliceOutOfRange)
      << "replay must reject a gap between entries";
}

TEST(WalEdges, RecordOfAnUnknownTypeIsRejected) {
  fs::MemoryDisk disk;
  writeLog(disk, 1);
  {
    const fs::FilePtr file = lastFile(disk);
    const Decoder end = decodeAll(*file);
    Encoder encoder(end.lastCrc());
    encoder.encode(static_cast<RecordType>(6), "data");
    ASSERT_FALSE(file->write(end.lastOffset(), encoder.take()));
  }
  EXPECT_EQ(recover(disk).error(), Errc::UnexpectedType);
}

TEST(WalEdges, SecondRecordOfALeadersSnapshotKeepsTheEntriesAfterIt) {
  const Snapshot snapshot = {.index = 50, .term = 1};
  fs::MemoryDisk disk;
  {
    Wal wal = *Wal::create(disk, "node 1", kTinySegment);
    ASSERT_FALSE(wal.saveSnapshot(snapshot));
    ASSERT_FALSE(wal.save({}, paddedEntry(51)));
    ASSERT_FALSE(wal.saveSnapshot(snapshot));
  }
  EXPECT_EQ(recover(disk, snapshot)->entries, paddedEntry(51));
}

TEST(WalDeathTest, SaveAbortsOnABatchWithAGap) {
  fs::MemoryDisk disk;
  Wal wal = *Wal::create(disk, "node 1", kTinySegment);
  const raftpb::Entries gap = {{.term = 1, .index = 1}, {.term = 1, .index = 3}};
  EXPECT_DEATH(std::ignore = wal.save({}, gap), "consecutive indexes");
}
#if STAGE >= SNAPSHOT_FILES

TEST(WalFaults, FailedReleaseIsReportedAndCanBeRepeated) {
  fs::withEachCallFailing([](fs::FlakyDisk& disk) {
    writeLog(disk, 12);
    const std::vector<Segment> needed = *segmentsFrom(disk, 12);
    ASSERT_GE(needed.front().number, 2U);
    disk.arm();
    fs::expectReported(disk, releaseTo(disk, 12));
    EXPECT_TRUE(segmentsFrom(disk, segmentsIn(disk)->front().index)) << "no gap";
    EXPECT_FALSE(releaseTo(disk, 12));
    EXPECT_EQ(*segmentsIn(disk), needed);
  });
}

TEST(WalFaults, FailedReadOfSnapshotRecordsIsReported) {
  fs::withEachCallFailing([](fs::FlakyDisk& disk) {
    writeLog(disk, 7);
    disk.arm();
    fs::expectReported(disk, validSnapshotEntries(disk).error());
  });
}
#endif
#if STAGE >= SERVER

TEST(WalEdges, NewMetadataIsDurableAtOnceAndStartsLaterFiles) {
  fs::MemoryDisk disk;
  {
    Wal wal = *Wal::create(disk, "node 1", kTinySegment);
    for (const std::string metadata : {"v2 node 1", "v3 v2 node 1"}) {
      ASSERT_FALSE(wal.saveMetadata(metadata));
      disk.powerCuts(
          [&](fs::MemoryDisk& after) { EXPECT_EQ(recover(after)->metadata, metadata); });
    }
    for (Index i = 1; i <= 8; ++i) ASSERT_FALSE(wal.save({}, paddedEntry(i)));
  }
  Contents contents;
  const Result<Wal> reopened = Wal::open(disk, {}, contents, kTinySegment);
  ASSERT_TRUE(reopened) << reopened.error().message();
  EXPECT_EQ(reopened->metadata(), "v3 v2 node 1");
}
#endif

}  // namespace
}  // namespace wal
