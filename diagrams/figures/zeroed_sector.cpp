// Records what happens to a log of ten fsynced writes after the disk zeroes one sector:
// under etcd's rule for torn writes, which Wal follows, and under the member's scan.
#include <string>
#include <utility>
#include <vector>

#include "fs/memory_disk.hpp"
#include "recording.hpp"
#include "server/recovery/log_scan.hpp"
#include "wal/files.hpp"
#include "wal/wal.hpp"

namespace {

using figures::Json;
using fs::kSector;

constexpr int kSectors = 6;
constexpr std::uint64_t kSegmentSize = kSectors * kSector;

void writeTenEntries(fs::MemoryDisk& disk) {
  wal::Wal log = *wal::Wal::create(disk, "member 1", kSegmentSize);
  for (raft::Index index = 1; index <= 10; ++index) {
    const base::Error error =
        log.save({.term = 1, .vote = 1, .commit = index - 1},
                 {{.term = 1, .index = index, .data = std::string(200, 'x')}});
    RAFT_CHECK(!error, "the disk has room for ten writes");
  }
}

// Returns where each write begins and ends. A write is an entry and a hard state.
std::vector<std::vector<std::uint64_t>> writesOn(fs::MemoryDisk& disk) {
  const std::string file = *(*disk.open(wal::nameOf({0, 0})))->read(0, kSegmentSize);
  wal::Decoder decoder;
  decoder.open(file, true);
  std::vector<std::vector<std::uint64_t>> writes;
  std::uint64_t end = 0;
  for (auto record = decoder.decode(); record && *record; record = decoder.decode()) {
    const std::uint64_t begin = std::exchange(end, decoder.lastOffset());
    if ((*record)->type == wal::RecordType::EntryType) writes.push_back({begin});
    if ((*record)->type == wal::RecordType::StateType) writes.back().push_back(end);
  }
  return writes;
}

Json stateWithout(int sector) {
  fs::MemoryDisk disk;
  writeTenEntries(disk);
  const base::Error error = (*disk.open(wal::nameOf({0, 0})))
                                ->write(static_cast<std::uint64_t>(sector) * kSector,
                                        std::string(kSector, '\0'));
  RAFT_CHECK(!error, "the sector is inside the file");
  const server::LogScan scan = *server::scanLog(disk);

  wal::Contents contents;
  const auto opens = [&] {
    return static_cast<bool>(wal::Wal::open(disk, {}, contents, kSegmentSize));
  };
  const bool isAccepted = opens() || (!wal::repair(disk) && opens());
  RAFT_CHECK(isAccepted, "etcd's rule takes every zeroed sector for a torn write");
  return Json::object(
      {{"kept", contents.entries.size()}, {"refuses", scan.damage.has_value()}});
}

}  // namespace

int main() {
  fs::MemoryDisk intact;
  writeTenEntries(intact);
  figures::record({{"sector", figures::fromTo(1, kSectors - 1), 2}},
                  Json::object({{"sectorBytes", kSector},
                                {"sectors", kSectors},
                                {"writes", writesOn(intact)}}),
                  [](const figures::Position& at) { return stateWithout(at[0]); });
}
