// The story of the chapter "WAL: the write-ahead log". The expectations are the claims of
// its text.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <set>

#include "fs/memory_disk.hpp"
#include "raftpb/codec.hpp"
#include "story.hpp"
#include "wal/files.hpp"
#include "wal/wal.hpp"

namespace story {
namespace {

using base::Error;
using base::Result;
using fs::MemoryDisk;
using wal::Wal;
using Disks = std::vector<MemoryDisk>;
using Counts = std::map<std::string, int>;

constexpr std::uint64_t kSegmentBytes = 4096;
constexpr std::size_t kEntry1Begin = 64, kEntry3Begin = 192, kEntry3End = 2224;
const std::string kFile = wal::nameOf({0, 0});
const std::string kRefusal = "refuses to start: walpb: crc mismatch";

Result<Wal> recover(fs::Directory& disk, wal::Contents& found) {
  const wal::Snapshot start;  // index 0: read the whole log
  Result<Wal> log = Wal::open(disk, start, found, kSegmentBytes);
  if (log || log.error() != base::Errc::UnexpectedEof) return log;
  if (const Error error = wal::repair(disk)) return error;
  return Wal::open(disk, start, found, kSegmentBytes);
}

// The data of term 1 consists of the letter a, and later data of the letter b.
raftpb::Entry entry(Index index, raft::Term term, std::size_t bytes) {
  return {
      .term = term, .index = index, .data = std::string(bytes, term == 1 ? 'a' : 'b')};
}

void save(Wal& log, const raftpb::Entry& next) {
  EXPECT_FALSE(
      log.save({.term = next.term, .vote = 1, .commit = next.index - 1}, {next}));
}

Wal withTwoEntries(MemoryDisk& disk) {
  Wal log = *Wal::create(disk, "node 1", kSegmentBytes);
  EXPECT_EQ(log.offset_, kEntry1Begin);
  save(log, entry(1, 1, 10));
  save(log, entry(2, 1, 10));
  EXPECT_EQ(log.offset_, kEntry3Begin);
  return log;
}

std::string bytesOf(MemoryDisk& disk, const std::string& name = kFile) {
  const fs::FilePtr file = *disk.open(name);
  return *file->read(0, *file->size());
}

// Returns every distinct disk that a power cut during `work` can leave.
Disks cutPowerDuring(MemoryDisk& disk, const std::function<void()>& work) {
  Disks disks;
  std::set<std::string> seen;
  disk.afterEachChange([&] {
    disk.powerCuts([&](MemoryDisk& after) {
      if (seen.insert(bytesOf(after)).second) disks.push_back(after);
    });
  });
  work();
  disk.afterEachChange([] {});
  return disks;
}

Disks afterPowerCut() {
  MemoryDisk disk;
  Wal log = withTwoEntries(disk);
  return cutPowerDuring(disk, [&] { save(log, entry(3, 1, 2000)); });
}

// Returns the disk on which entry 3 lacks exactly the sectors `lost`.
MemoryDisk without(const std::set<std::size_t>& lost) {
  for (MemoryDisk& disk : afterPowerCut()) {
    const std::string bytes = bytesOf(disk);
    std::set<std::size_t> missing;
    for (std::size_t sector = 0; sector < 5; ++sector) {
      if (bytes[std::max(kEntry3Begin, sector * fs::kSector)] == '\0')
        missing.insert(sector);
    }
    if (missing == lost) return disk;
  }
  ADD_FAILURE() << "a power cut can lose any set of sectors";
  return {};
}

std::string restart(MemoryDisk& disk, bool showsState = false) {
  const std::size_t filesBefore = disk.names()->size();
  wal::Contents found;
  const Result<Wal> log = recover(disk, found);
  if (!log) return "refuses to start: " + log.error().message();
  std::string ids, remarks;
  for (const raftpb::Entry& each : found.entries) {
    ids += text(ids.empty() ? "" : " ", entryId(each.index, each.term));
    if (each != entry(each.index, each.term, each.data.size())) {
      remarks += text(", wrong data in entry ", each.index);
    }
  }
  if (showsState)
    remarks += text(", term ", found.state.term, ", vote ", found.state.vote);
  if (disk.names()->size() > filesBefore) remarks += ", after a repair";
  return text("log [", ids, "]", remarks);
}

Counts restartAll(const std::string& when, Disks& disks) {
  Counts counts;
  for (MemoryDisk& disk : disks) ++counts[restart(disk)];
  say("restart ", when);
  for (const auto& [outcome, n] : counts) {
    say(n < 10 ? "   " : "  ", n, n == 1 ? " disk:  " : " disks: ", outcome);
  }
  return counts;
}

// Draws the file up to the end of entry 3. The piece that starts at `harm` is marked.
Lane lane(const std::string& label, MemoryDisk disk, std::size_t harm = 0,
          const std::vector<std::size_t>& ends = {512, 1024, 1536, 2048, kEntry3End}) {
  const std::string bytes = bytesOf(disk);
  Lane result{.label = label,
              .bars = {{.from = 0, .to = kEntry3Begin, .look = "filled"}}};
  std::size_t from = kEntry3Begin;
  for (const std::size_t to : ends) {
    Mark bar{.from = from, .to = to};
    bar.text = bytes.substr((from + to) / 2 - 1, to - from < 300 ? 1 : 3);
    if (bar.text.front() == '\0') bar.look = "absent";
    std::replace(bar.text.begin(), bar.text.end(), '\0', '0');
    if (from == harm) bar.look = "bad";
    result.bars.push_back(bar);
    from = to;
  }
  return result;
}

void drawFiles(const std::string& name, const std::vector<Lane>& lanes) {
  drawLanes(name, lanes,
            {.legend = {{.text = "acknowledged: entries 1 and 2", .look = "filled"}}},
            "byte", {0, 512, 1024, 1536, 2048});
}

TEST(Pictures, Disks) {
  drawFiles("disks", {lane("before", without({0, 1, 2, 3, 4})),
                      lane("intended", without({})), lane("power cut", without({2}))});
}

TEST(Pictures, Pieces) {
  constexpr std::size_t kFlipped = 1280;
  MemoryDisk torn = without({2}), corrupted = without({});
  EXPECT_FALSE((*corrupted.open(kFile))->write(kFlipped, "c"));
  std::vector<Lane> lanes{lane("torn", torn), lane("corrupted", corrupted, 1024)};
  lanes[0].below = {{.at = kFlipped, .text = "never written: repair"}};
  lanes[1].below = {{.at = kFlipped, .text = "changed later: refuse to start"}};
  drawFiles("pieces", lanes);
  EXPECT_EQ(restart(torn), "log [1/t1 2/t1], after a repair");
  EXPECT_EQ(restart(corrupted), kRefusal);
}

TEST(Example, PowerCut) {
  Disks disks = afterPowerCut();
  EXPECT_EQ(restartAll("after the power cut", disks),
            (Counts{{"log [1/t1 2/t1]", 16},
                    {"log [1/t1 2/t1], after a repair", 15},
                    {"log [1/t1 2/t1 3/t1]", 1}}))
      << "the node must start, with all of entry 3 or none of it";
}

void damageEntry1(const std::string& what, std::size_t at, const std::string& bytes) {
  MemoryDisk disk;
  withTwoEntries(disk);
  say("saved:   ", restart(disk, true));
  EXPECT_FALSE((*disk.open(kFile))->write(kEntry1Begin + at, bytes));
  say("damage:  ", what);
  const std::string outcome = restart(disk, true);
  say("restart: ", outcome);
  EXPECT_EQ(outcome, kRefusal) << "a node must not start without an acknowledged entry";
}

TEST(Example, FlippedBit) {
  damageEntry1("one bit of entry 1 flips", 30, "c");  // a and c differ in one bit
}

TEST(Example, ZeroLength) {
  damageEntry1("the length field of entry 1 becomes zero", 0, std::string(8, '\0'));
}

TEST(Example, SecondRestart) {
  constexpr std::size_t kNewEnd = 848;
  MemoryDisk disk = without({0});
  const Lane before = lane("power cut", disk);
  say("restart: ", restart(disk));
  {
    wal::Contents found;
    Result<Wal> log = recover(disk, found);
    ASSERT_TRUE(log) << "a zero length field ends the log";
    save(*log, entry(3, 2, 600));
    say("save 3/t2, up to byte ", log->offset_, ", and shut down");
    EXPECT_EQ(log->offset_, kNewEnd);
  }
  const bool isStale = bytesOf(disk).at(kNewEnd) != '\0';
  Lane after = lane("3/t2 saved", disk, isStale ? kNewEnd : 0, {kNewEnd, kEntry3End});
  after.below = {{.at = kNewEnd, .text = "next length field"}};
  drawFiles("stale", {before, after});
  const std::string outcome = restart(disk);
  say("restart: ", outcome);
  EXPECT_EQ(outcome, "log [1/t1 2/t1 3/t2]") << "only zeros may follow the last record";
}

std::string named(const wal::Record& record) {
  constexpr std::array kTypes{"", "metadata", "entry", "state", "crc", "snapshot"};
  if (record.type != wal::RecordType::EntryType) {
    return kTypes.at(static_cast<std::size_t>(record.type));
  }
  raftpb::Entry stored;
  EXPECT_FALSE(unmarshal(record.data, stored));
  return entryId(stored.index, stored.term);
}

TEST(Example, Segments) {
  MemoryDisk disk;
  {
    Wal log = withTwoEntries(disk);
    save(log, entry(3, 2, 600));
    for (Index i = 4; i <= 7; ++i) save(log, entry(i, 2, 2000));
  }
  const std::vector<std::string> names = *disk.names();
  wal::Decoder decoder;
  for (const std::string& name : names) {
    say(name);
    decoder.open(bytesOf(disk, name), name == names.back());
    std::string line = " ";
    for (auto record = decoder.decode(); record && *record; record = decoder.decode()) {
      if (line.size() > 52) say(std::exchange(line, " "));
      line += " " + named(**record);
    }
    say(line);
  }
  EXPECT_EQ(names.back(), wal::nameOf({1, 7})) << "entry 7 starts the second segment";
  EXPECT_EQ(restart(disk), "log [1/t1 2/t1 3/t2 4/t2 5/t2 6/t2 7/t2]")
      << "the two segments must hold the whole log";
}

TEST(Example, WholeStory) {
  MemoryDisk original;
  Wal log = *Wal::create(original, "node 1", kSegmentBytes);
  save(log, entry(1, 1, 10));  // index, term, bytes of data
  save(log, entry(2, 1, 10));
  Disks disks = cutPowerDuring(original, [&] { save(log, entry(3, 1, 2000)); });
  restartAll("after the power cut", disks);

  for (MemoryDisk& disk : disks) {
    wal::Contents found;
    Result<Wal> reopened = recover(disk, found);
    if (!reopened) continue;
    save(*reopened, entry(3, 2, 600));
    for (Index i = 4; i <= 7; ++i) save(*reopened, entry(i, 2, 2000));
  }
  const Counts outcomes = restartAll("after the new leader's entries", disks);
  EXPECT_EQ(outcomes, (Counts{{"log [1/t1 2/t1 3/t2 4/t2 5/t2 6/t2 7/t2]", 32}}))
      << "every disk must end with the new leader's log";
}

// What "Repair it" requires besides the runs.
struct Repair : testing::Test {
  wal::Encoder encoder;

  std::string frame(const std::string& data,
                    wal::RecordType type = wal::RecordType::EntryType) {
    encoder.encode(type, data);
    return encoder.take();
  }

  // Decodes a segment. Returns the size of each record's data, and how decoding ends.
  static std::string decoded(const std::string& frames, bool isLast = true) {
    wal::Decoder decoder;
    decoder.open(frames + std::string(2 * fs::kSector, '\0'), isLast);
    std::string sizes;
    for (int i = 0; i < 10; ++i) {
      const auto record = decoder.decode();
      if (!record)
        return sizes +
               (record.error() == base::Errc::UnexpectedEof ? "torn" : "corrupted");
      if (!*record) return sizes + "end";
      sizes += text((*record)->data.size(), " ");
    }
    return sizes;
  }
};

TEST_F(Repair, AcceptsIntactRecords) {
  std::string frames = frame("abc");
  frames += frame(std::string(1200, '\0'));
  frames += frame("de");
  EXPECT_EQ(decoded(frames), "3 1200 2 end")
      << "every intact record must be accepted, and continue the running checksum";
  frames = frame("", wal::RecordType::CrcType);
  EXPECT_EQ(decoded(frames + frame("f")), "0 1 end")
      << "a later segment must continue from the checksum in its CrcType record";
}

TEST_F(Repair, RejectsAWrongChecksum) {
  const std::string first = frame("abc"), second = frame("de"), third = frame("f");
  std::string changed = second;
  changed[changed.rfind("de")] = 'x';
  EXPECT_TRUE(
      std::set<std::string>({"3 torn", "3 corrupted"}).contains(decoded(first + changed)))
      << "a record whose data has changed must cause an error";
  EXPECT_TRUE(
      std::set<std::string>({"3 torn", "3 corrupted"}).contains(decoded(first + third)))
      << "a record whose predecessor is missing must cause an error";
  changed = second;
  changed[changed.rfind("de") - 1] ^= 0x10;  // the length of the data
  EXPECT_TRUE(
      std::set<std::string>({"3 torn", "3 corrupted"}).contains(decoded(first + changed)))
      << "a record that does not parse must still cause an error";
}

TEST_F(Repair, ReportsATornRecordAsUnfinished) {
  std::string torn = frame(std::string(498, 'a'));
  ASSERT_EQ(torn.size(), fs::kSector + 8);
  torn.resize(fs::kSector);
  EXPECT_EQ(decoded(torn), "torn")
      << "a record whose last eight bytes were never written must cause UnexpectedEof";
  EXPECT_EQ(decoded(torn.substr(0, 8)), "torn")
      << "a record of zeros does not parse, and must cause UnexpectedEof too";
}

TEST_F(Repair, StopsAtARecordWithoutAPieceOfZeros) {
  const std::string intact = frame("abcdefgh");
  for (const std::size_t at : {intact.find("abc"), intact.find("abc") - 1}) {
    std::string flipped = intact;
    flipped[at] ^= 0x10;
    EXPECT_EQ(decoded(flipped), "corrupted")
        << "a flipped bit must not look like a torn write, even if the record does not "
           "parse";
  }
}

TEST_F(Repair, StopsAtAHoleInAnEarlierSegment) {
  EXPECT_EQ(decoded(frame(std::string(600, 'a')).substr(0, fs::kSector), false),
            "corrupted")
      << "only the last segment can be torn, so a hole elsewhere must stop the node";
}

TEST_F(Repair, ReportsAFailedSyncOfTheZeros) {
  MemoryDisk disk = without({0});
  disk.failNextSync();
  wal::Contents found;
  EXPECT_FALSE(recover(disk, found)) << "the WAL must not open if the sync has failed";
}

TEST_F(Repair, LeavesOnlyZerosAfterTheLastValidRecord) {
  MemoryDisk disk = without({0});
  std::string expected = bytesOf(disk).substr(0, kEntry3Begin);
  expected.resize(kSegmentBytes);
  restart(disk);
  ASSERT_EQ(bytesOf(disk).size(), kSegmentBytes) << "the segment must keep its size";
  ASSERT_TRUE(bytesOf(disk) == expected)
      << "the valid records must stay, and every byte after them must be zero";
  bool isDurable = true;
  disk.powerCuts([&](MemoryDisk& after) { isDurable &= bytesOf(after) == expected; });
  EXPECT_TRUE(isDurable) << "a power cut must not bring the old bytes back";
}

}  // namespace
}  // namespace story
