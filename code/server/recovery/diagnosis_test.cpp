// The complete messages and repairs of recovery, for directories that are built by hand.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/text.hpp"
#include "fs/flaky_disk_test.hpp"
#include "fs/replace.hpp"
#include "server/oracle/disk_fault.hpp"
#include "server/recovery/dry_run.hpp"
#include "server/recovery/recovery.hpp"
#include "server/recovery/shell_quote.hpp"
#include "server/testing/wal_records_test.hpp"
#include "snap/disk_storage.hpp"

namespace server::test::diagnosis {
namespace {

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

// Returns the damage, or the warnings with a newline after each.
std::string reportOn(const Files& files) {
  fs::MemoryDisk disk = oracle::diskWith(files);
  const Diagnosis found = *diagnose(disk, 1, kBytes);
  EXPECT_TRUE(oracle::filesOf(disk) == files);
  if (found.damage) return describe(*found.damage, "dir");
  std::string lines;
  for (const std::string& line : found.warnings) lines += line + "\n";
  return lines;
}

std::string setAsideWarning(const std::string& name) {
  return text("renaming ", name, " to ", name, ".broken: the log does not contain this ",
              "snapshot; either a crash interrupted its installation, or the log has ",
              "lost its end\n");
}

std::string tornWarning(std::size_t offset) {
  return text("discarding an incomplete write at offset ", offset, " of ", kLog,
              ", after entry 3; a copy is kept as ", kLog, ".broken\n");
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
  EXPECT_EQ(reportOn({{kLog, log}}),
            "the snapshot " + name + " is missing; the log replaces it\n");
  EXPECT_EQ(reportOn({{kLog, log}, {name, "x"}}),
            text("renaming ", name, " to ", name, ".broken: the snapshot or its ",
                 "database file is damaged, and the log replaces it\n"));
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
    EXPECT_EQ(reportOn(withSnapshot(log, index)),
              "removing " + snapshotFileName(index) +
                  ": it belongs to no completed snapshot\n");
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
            text("extending ", kLog, " from ", log.size(), " to 1024 bytes; if the file ",
                 "was truncated, the entries after 3 are lost\n", setAsideWarning(name)));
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
    warnings += line + "\n";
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
  EXPECT_TRUE(remedyFor(disk, "dir").ends_with("`snapshot restore` on a backup"));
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

}  // namespace
}  // namespace server::test::diagnosis
