// Prints the same in every run.
#include <cstdio>
#include <string>
#include <vector>

#include "fs/memory_disk.hpp"
#include "snap/disk_storage.hpp"

namespace {

constexpr std::uint64_t kLogFile = 65'536;  // large enough for the whole WAL

void print(fs::MemoryDisk& disk) {
  snap::Found found;
  const auto storage = snap::DiskStorage::open(disk, found, kLogFile);
  const raft::Index snapshot = found.snapshot.metadata.index;
  std::printf("snapshot %llu, entries %llu to %llu\n",
              static_cast<unsigned long long>(snapshot),
              static_cast<unsigned long long>(snapshot + 1),
              static_cast<unsigned long long>(snapshot + found.entries.size()));
}

void damageTheNewest(fs::MemoryDisk& disk) {
  std::string newest;
  for (const std::string& name : *disk.names()) {
    if (name.ends_with(".snap")) newest = name;
  }
  (void)(*disk.open(newest))->write(10, "?");
}

}  // namespace

int main() {
  fs::MemoryDisk disk;
  {
    snap::DiskStorage storage = *snap::DiskStorage::create(disk, "node 1", kLogFile);
    for (raft::Index i = 1; i <= 35; ++i) {
      (void)storage.save({.term = 1, .vote = 1, .commit = i}, {{.term = 1, .index = i}});
      const raftpb::Snapshot snapshot = {
          .data = "all colours",
          .metadata = {.confState = {.voters = {1}}, .index = i, .term = 1}};
      if (i % 10 == 0) (void)storage.save({}, {}, snapshot);
    }
  }
  print(disk);
  damageTheNewest(disk);
  print(disk);
  damageTheNewest(disk);
  print(disk);
}
