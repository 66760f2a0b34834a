// Records what recovery finds in a write-ahead log after a power cut during Wal::save,
// for every moment of the cut and every set of sectors that reached the disk.
#include <algorithm>
#include <string>
#include <vector>

#include "fs/memory_disk.hpp"
#include "raftpb/codec.hpp"
#include "recording.hpp"
#include "wal/files.hpp"
#include "wal/wal.hpp"

namespace {

using figures::Json;
using fs::kSector;
using fs::MemoryDisk;

constexpr unsigned kSectors = 4;  // the interrupted save writes to each of them
constexpr std::uint64_t kSegmentSize = kSectors * kSector;

// The disks that a power cut can leave at one moment.
using Cuts = std::vector<MemoryDisk>;

std::string contentOf(MemoryDisk& disk) {
  return *(*disk.open(wal::nameOf({0, 0})))->read(0, kSegmentSize);
}

raftpb::Entry entry(raft::Index index, std::size_t bytes) {
  return {.term = 1, .index = index, .data = std::string(bytes, 'x')};
}

// Saves entry 1, then entries 2 to 4 in one call. Returns the moments of the second call:
// before it, after the write of each sector, and after the fsync.
std::vector<Cuts> momentsOfSave() {
  MemoryDisk disk;
  wal::Wal log = *wal::Wal::create(disk, "node 1", kSegmentSize);
  const base::Error first = log.save({.term = 1, .vote = 1}, {entry(1, 280)});
  std::vector<Cuts> moments;
  const auto cutPower = [&] {
    moments.emplace_back();
    disk.powerCuts([&](MemoryDisk& after) { moments.back().push_back(after); });
  };
  cutPower();
  disk.afterEachChange(cutPower);
  const base::Error second = log.save({.term = 1, .vote = 1, .commit = 1},
                                      {entry(2, 400), entry(3, 690), entry(4, 300)});
  RAFT_CHECK(!first && !second && moments.size() == kSectors + 2,
             "the save writes every sector once, and then syncs");
  return moments;
}

// Returns one bit for each sector that differs between the two files.
unsigned changedSectors(const std::string& before, const std::string& after) {
  unsigned bits = 0;
  for (unsigned i = 0; i < kSectors; ++i) {
    if (before.substr(i * kSector, kSector) != after.substr(i * kSector, kSector)) {
      bits |= 1U << i;
    }
  }
  return bits;
}

// Lists the records up to the first invalid one. `entry` is 0 for other types of record.
std::vector<Json> recordsIn(const std::string& file, std::size_t& end) {
  wal::Decoder decoder;
  decoder.open(file, true);
  std::vector<Json> records;
  end = 0;
  for (auto record = decoder.decode(); record && *record; record = decoder.decode()) {
    raftpb::Entry found;
    if ((*record)->type == wal::RecordType::EntryType) {
      const base::Error error = unmarshal((*record)->data, found);
      RAFT_CHECK(!error, "a valid entry record holds an entry");
    }
    const std::size_t begin = std::exchange(end, decoder.lastOffset());
    records.push_back(
        Json::object({{"entry", found.index}, {"begin", begin}, {"end", end}}));
  }
  return records;
}

// Opens the log as a restarting member does, with a repair if the last record is torn.
Json recover(MemoryDisk& disk) {
  wal::Contents contents;
  const auto open = [&] {
    const auto log = wal::Wal::open(disk, {}, contents, kSegmentSize);
    return log ? base::Error() : log.error();
  };
  const base::Error error = open();
  if (error) {
    const bool isRepaired = !wal::repair(disk) && !open();
    RAFT_CHECK(isRepaired, "the log can be repaired after every power cut");
  }
  std::size_t end = 0;
  recordsIn(contentOf(disk), end);
  return Json::object({{"error", error ? error.message() : ""},
                       {"lastEntry", contents.entries.back().index},
                       {"end", end}});
}

// Before the fsync, `chosen` selects among the written sectors. After it, all are stored.
Json stateAt(std::size_t moment, unsigned chosen) {
  std::vector<Cuts> moments = momentsOfSave();
  const std::string before = contentOf(moments.front().front());
  const auto storedOn = [&](MemoryDisk& disk) {
    return changedSectors(before, contentOf(disk));
  };
  unsigned written = 0;
  unsigned certain = ~0U;
  for (MemoryDisk& disk : moments[moment]) {
    written |= storedOn(disk);
    certain &= storedOn(disk);
  }
  const unsigned stored = (chosen & written) | certain;
  const auto disk = std::ranges::find(moments[moment], stored, storedOn);
  RAFT_CHECK(disk != moments[moment].end(), "unsynced sectors survive independently");
  return Json::object({{"written", written},
                       {"undecided", written & ~certain},
                       {"stored", stored},
                       {"recovery", recover(*disk)}});
}

}  // namespace

int main() {
  std::vector<Cuts> moments = momentsOfSave();
  std::size_t syncedEnd = 0;
  std::size_t end = 0;
  recordsIn(contentOf(moments.front().front()), syncedEnd);
  const std::vector<Json> records = recordsIn(contentOf(moments.back().front()), end);
  figures::record({{"moment", figures::fromTo(0, kSectors + 1), kSectors},
                   {"sectors", figures::fromTo(0, (1U << kSectors) - 1), 0b1011}},
                  Json::object({{"sectorBytes", kSector},
                                {"sectors", kSectors},
                                {"syncedEnd", syncedEnd},
                                {"records", records}}),
                  [](const figures::Position& at) {
                    return stateAt(static_cast<std::size_t>(at[0]),
                                   static_cast<unsigned>(at[1]));
                  });
}
