// Tests what recovery tells the operator, and the cases that the exhaustive test cannot
// reach.
#include "server/testing/recovery_test.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "fs/replace.hpp"
#include "server/server.hpp"
#include "wal/files.hpp"
#if STAGE >= PLANTED_BUGS
#include "base/text.hpp"
#include "fs/flaky_disk_test.hpp"
#include "server/oracle/disk_fault.hpp"
#include "server/recovery/dry_run.hpp"
#include "server/recovery/recovery.hpp"
#include "server/recovery/shell_quote.hpp"
#include "server/testing/wal_records_test.hpp"
#include "snap/disk_storage.hpp"
#endif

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

#if STAGE >= PLANTED_BUGS
// The diagnoses and repairs of recovery, for directories that are built by hand.

using namespace test;
using base::text;
using oracle::Files;
using Names = std::vector<std::string>;

constexpr std::size_t kBytes = 1024;  // of a segment
const std::string kLog = wal::nameOf({});
const WalRecords kThreeEntries = {entryRecord(1), entryRecord(2), entryRecord(3),
                                  stateRecord(1, 0, 2)};

std::string padded(std::string segment) {
  segment.resize(kBytes);
  return segment;
}

std::string threeEntriesAnd(const WalRecords& more = {}) {
  WalRecords records = kThreeEntries;
  records.insert(records.end(), more.begin(), more.end());
  return firstSegmentWith(records);
}

// Returns a directory with `segment` and one valid snapshot file.
Files withSnapshot(const std::string& segment, raftpb::Index index, raftpb::Term term = 1,
                   const raftpb::ConfState& members = {.voters = {1, 2}}) {
  fs::MemoryDisk disk = oracle::diskWith({{kLog, segment}});
  EXPECT_FALSE(snap::Snapshotter(disk).saveSnap({.metadata = {members, index, term}}));
  return oracle::filesOf(disk);
}

// Reduces a warning to its words with digits: file names, offsets and indexes.
std::string factsOf(const std::string& warning) {
  std::string facts;
  std::istringstream words(warning);
  for (std::string word; words >> word;) {
    if (word.find_first_of("0123456789") == std::string::npos) continue;
    facts += word.substr(0, word.find_last_not_of(",;:") + 1) + " ";
  }
  return facts + "\n";
}

// Returns the damage, or the facts of each warning.
std::string reportOn(const Files& files) {
  fs::MemoryDisk disk = oracle::diskWith(files);
  const Diagnosis found = *diagnose(disk, 1, kBytes);
  EXPECT_TRUE(oracle::filesOf(disk) == files);
  if (found.damage) return describe(*found.damage, "dir");
  std::string lines;
  for (const std::string& line : found.warnings) lines += factsOf(line);
  return lines;
}

std::string setAsideWarning(const std::string& name) {
  return text(name, " ", name, ".broken \n");
}

std::string tornWarning(std::size_t offset) {
  return text(offset, " ", kLog, " 3 ", kLog, ".broken \n");
}

std::string lostEnd(std::size_t offset, const std::string& snapshot) {
  return text("dir/", kLog, " at offset ", offset, ": the log ends at entry 3, but the ",
              "snapshot ", snapshot, " proves that it was longer");
}

TEST(Diagnosis, SnapshotWithoutALogIsDamageButOtherFilesAreNot) {
  EXPECT_EQ(reportOn({{snapshotFileName(4), "x"}, {snapshotFileName(5), "x"}}),
            "dir/" + snapshotFileName(5) +
                ": the log that belongs to this snapshot is missing");
  const std::string number = wal::hex(1);
  EXPECT_EQ(reportOn({{number + "-copy.snap", "x"},
                      {"copy-" + number + ".snap", "x"},
                      {snapshotFileName(4) + ".old", "x"}}),
            "");
}

TEST(Diagnosis, LogReplacesTheMembersOwnSnapshotIfItIsMissingOrDamaged) {
  const std::string log = padded(threeEntriesAnd({snapshotRecord(2)}));
  const std::string name = snapshotFileName(2);
  EXPECT_EQ(reportOn(withSnapshot(log, 2)), "");
  EXPECT_EQ(reportOn({{kLog, log}}), name + " \n");
  EXPECT_EQ(reportOn({{kLog, log}, {name, "x"}}), setAsideWarning(name));
  EXPECT_EQ(reportOn({{kLog, log}, {name + ".broken", "x"}}), "") << "the next start";
}

TEST(Diagnosis, LogCannotReplaceALeadersSnapshot) {
  const std::string log =
      padded(threeEntriesAnd({snapshotRecord(9), stateRecord(1, 0, 9)}));
  const std::string name = snapshotFileName(9);
  EXPECT_EQ(reportOn(withSnapshot(log, 9)), "");
  EXPECT_EQ(reportOn({{kLog, log}}),
            "dir/" + name + ": the snapshot is missing, and the log cannot replace it");
  EXPECT_EQ(reportOn({{kLog, log}, {name, "x"}}),
            text("dir/", name, ": the snapshot or its database file is damaged, and ",
                 "the log cannot replace it"));
}

TEST(Diagnosis, LogMustHaveItsBeginningAndEveryCommittedEntry) {
  const std::string second = wal::nameOf({1, 4});
  const std::string released =
      encodeRecords({checksumRecord(), metadataRecord(), entryRecord(4)});
  EXPECT_EQ(reportOn({{second, padded(released)}}),
            "dir/" + second +
                ": an earlier part of the log is missing, and no snapshot replaces it");
  EXPECT_EQ(reportOn({{kLog, padded(threeEntriesAnd({stateRecord(1, 0, 3)}))}}), "");
  const std::string log = threeEntriesAnd({stateRecord(1, 0, 4)});
  EXPECT_EQ(reportOn({{kLog, padded(log)}}),
            text("dir/", kLog, " at offset ", log.size(),
                 ": the log ends at entry 3, but entry 4 was committed"));
}

TEST(Diagnosis, UnrecordedSnapshotIsRemovedOnlyIfTheLogHasItsLastEntry) {
  const std::string log = padded(threeEntriesAnd());
  for (const raftpb::Index index : {2U, 3U}) {
    EXPECT_EQ(reportOn(withSnapshot(log, index)), snapshotFileName(index) + " \n");
  }
  EXPECT_EQ(reportOn(withSnapshot(log, 3, 2)), setAsideWarning(snapshotFileName(3, 2)));
  EXPECT_EQ(reportOn(withSnapshot(log, 4)), setAsideWarning(snapshotFileName(4)));
}

TEST(Diagnosis, SnapshotBeyondTheLogIsDamageUnlessALeaderCanJustHaveSentIt) {
  const std::string log = threeEntriesAnd();
  const std::string name = snapshotFileName(9);
  const std::string damage = lostEnd(log.size(), name);
  EXPECT_EQ(reportOn(withSnapshot(padded(log), 9, 1, {.voters = {1}})), damage);
  EXPECT_EQ(reportOn(withSnapshot(padded(log), 9, 1,
                                  {.voters = {1}, .votersOutgoing = {1, 2}})),
            setAsideWarning(name));
  const std::string laterEntry = std::string(8, '\0') + encodeRecords({entryRecord(5)});
  EXPECT_EQ(reportOn(withSnapshot(padded(log + laterEntry), 9)), damage);
  const std::string torn = threeEntriesAnd({snapshotRecord(9)}).substr(0, log.size() + 8);
  EXPECT_EQ(reportOn(withSnapshot(torn, 9)), damage) << "the file was truncated";
  EXPECT_EQ(reportOn(withSnapshot(padded(torn), 9)),
            tornWarning(log.size()) + setAsideWarning(name));
  EXPECT_EQ(reportOn(withSnapshot(log, 9)),
            text(kLog, " ", log.size(), " 1024 3 \n", setAsideWarning(name)));
}

Files withSnapshots(const std::string& segment, const std::vector<raftpb::Index>& all) {
  Files files;
  for (const raftpb::Index index : all) files.merge(withSnapshot(segment, index));
  return files;
}

// Only a later snapshot that the log has recorded can have purged an older one.
TEST(Diagnosis, PurgedSnapshotProvesThatTheLogRecordedANewerOne) {
  const std::string log = threeEntriesAnd({snapshotRecord(1), snapshotRecord(2)});
  const std::string newer = snapshotFileName(9);
  EXPECT_EQ(reportOn(withSnapshots(padded(log), {1, 2, 9})), setAsideWarning(newer));
  EXPECT_EQ(reportOn(withSnapshots(padded(log), {2, 9})), lostEnd(log.size(), newer));
  EXPECT_EQ(reportOn(withSnapshots(padded(log), {2})), "");
  Files setAside = withSnapshots(padded(log), {2, 9});
  setAside[snapshotFileName(1) + ".broken"] = "x";
  EXPECT_EQ(reportOn(setAside), setAsideWarning(newer));
  const std::string once = threeEntriesAnd({snapshotRecord(2)});
  EXPECT_EQ(reportOn(withSnapshots(padded(once), {2, 9})), setAsideWarning(newer));
  EXPECT_EQ(reportOn(withSnapshots(padded(once), {9})), lostEnd(once.size(), newer));
}

TEST(Diagnosis, PurgeAfterASnapshotThatFillsItsSegmentProvesThatAnotherSegmentExisted) {
  const auto isDamaged = [](WalRecords records, const std::vector<raftpb::Index>& files,
                            std::size_t freeBytes) {
    records.push_back(snapshotRecord(9));
    const std::size_t snapshotEnd = threeEntriesAnd(records).size();
    records.push_back(stateRecord(1, 0, 9));
    fs::MemoryDisk disk =
        oracle::diskWith(withSnapshots(threeEntriesAnd(records), files));
    return diagnose(disk, 1, snapshotEnd + freeBytes)->damage.has_value();
  };
  const WalRecords two = {snapshotRecord(1), snapshotRecord(2)};
  EXPECT_TRUE(isDamaged(two, {2, 9}, 0));
  EXPECT_FALSE(isDamaged(two, {2, 9}, 1)) << "the segment was not full";
  EXPECT_FALSE(isDamaged(two, {1, 2, 9}, 0)) << "nothing was purged";
  EXPECT_FALSE(isDamaged({snapshotRecord(2)}, {2, 9}, 0)) << "there was no third file";
}

TEST(Diagnosis, LogThatEndsWithItsLastByteHasNoTornTail) {
  for (std::size_t size = 1; size <= 8; ++size) {  // one of the records has no padding
    const std::string log = threeEntriesAnd({entryRecord(4, 1, std::string(size, 'x'))});
    EXPECT_EQ(reportOn({{kLog, padded(log)}}), "") << size;
  }
}

TEST(Repair, KeepsACopyOfATornSegmentAndErasesItsTailDurably) {
  const std::string log = threeEntriesAnd();
  const std::string torn = log + std::string(600, '\0') + "torn";
  fs::MemoryDisk disk = oracle::diskWith({{kLog, padded(torn)}});
  std::string warnings;
  const auto logger = [&](raft::Level, const std::string& line) {
    EXPECT_EQ(disk.names()->size(), 1U) << "the warning precedes the repair";
    warnings += factsOf(line);
  };
  ASSERT_FALSE(recover(disk, 1, kBytes, logger));
  EXPECT_EQ(warnings, tornWarning(log.size()));
  const Files repaired = {{kLog, padded(log)}, {kLog + ".broken", torn}};
  disk.powerCuts(
      [&](fs::MemoryDisk& after) { EXPECT_TRUE(oracle::filesOf(after) == repaired); });
}

TEST(Repair, ExtendsAShortSegmentAndLeavesAnIntactOneAlone) {
  fs::MemoryDisk disk = oracle::diskWith({{kLog, threeEntriesAnd()}});
  ASSERT_FALSE(recover(disk, 1, kBytes, {}));
  const Files repaired = {{kLog, padded(threeEntriesAnd())}};
  disk.powerCuts(
      [&](fs::MemoryDisk& after) { EXPECT_TRUE(oracle::filesOf(after) == repaired); });
  disk.afterEachChange([] { ADD_FAILURE() << "an intact directory was changed"; });
  EXPECT_FALSE(recover(disk, 1, kBytes, {}));
}

TEST(Repair, ReportsEveryFailedDiskCall) {
  const Files files =
      withSnapshot(padded(threeEntriesAnd() + std::string(600, '\0') + "torn"), 9);
  fs::withEachCallFailing([&](fs::FlakyDisk& disk) {
    disk.memory = oracle::diskWith(files);
    disk.arm();
    fs::expectReported(disk, recover(disk, 1, kBytes, {}));
  });
}

TEST(Remedy, DoesNotSuggestASnapshotWithoutADatabaseFile) {
  fs::MemoryDisk disk = oracle::diskWith(withSnapshot("", 9));
  EXPECT_TRUE(remedyFor(disk, "dir").ends_with("if there is none, on a backup"));
}

TEST(ShellQuote, QuotesOnlyWordsThatTheShellWouldChange) {
  EXPECT_EQ(shellQuote("/var/lib/a_1-b.db"), "/var/lib/a_1-b.db");
  EXPECT_EQ(shellQuote(""), "''");
  EXPECT_EQ(shellQuote("a b"), "'a b'");
  EXPECT_EQ(shellQuote("it's"), R"('it'\''s')");
}

TEST(DryRun, ShortensOneFileAndDiscardsEveryChange) {
  const Files files = {{"long", "abcdef"}, {"short", "abcdef"}};
  fs::MemoryDisk disk = oracle::diskWith(files);
  DryRunDirectory dryRun(disk, "short", 4);
  EXPECT_TRUE(oracle::filesOf(dryRun) == (Files{{"long", "abcdef"}, {"short", "abcd"}}));
  {
    const fs::FilePtr file = *dryRun.open("short");
    EXPECT_EQ(*file->read(1, 100), "bcd");
    EXPECT_EQ(*file->read(5, 100), "");
    EXPECT_FALSE(file->write(0, "x") || file->resize(0) || file->sync());
  }
  EXPECT_EQ(*(*dryRun.create("new"))->read(0, 100), "");
  EXPECT_EQ(dryRun.open("new").error(), std::errc::no_such_file_or_directory);
  EXPECT_FALSE(dryRun.rename("long", "other") || dryRun.remove("short"));
  EXPECT_EQ(dryRun.renamed, Names{"long"});
  EXPECT_EQ(dryRun.removed, Names{"short"});
  EXPECT_TRUE(oracle::filesOf(disk) == files);
}
#endif

}  // namespace
}  // namespace server::recovery_test
