// Prints the same in every run.
#include <cstdio>

#include "fs/memory_disk.hpp"
#include "wal/wal.hpp"

namespace {

// Returns the entries from `first` to `last`, all with the same term.
raftpb::Entries entries(raft::Index first, raft::Index last, raft::Term term) {
  raftpb::Entries some;
  for (raft::Index i = first; i <= last; ++i) some.push_back({.term = term, .index = i});
  return some;
}

void print(fs::MemoryDisk& disk, const wal::Snapshot& from) {
  wal::Contents contents;
  const auto log = wal::Wal::open(disk, from, contents);
  std::printf("from %llu:", static_cast<unsigned long long>(from.index));
  for (const raftpb::Entry& entry : contents.entries) {
    std::printf(" %llu/t%llu", static_cast<unsigned long long>(entry.index),
                static_cast<unsigned long long>(entry.term));
  }
  std::printf("\n");
}

}  // namespace

int main() {
  fs::MemoryDisk disk;
  {
    wal::Wal log = *wal::Wal::create(disk, "node 1");
    (void)log.save({.term = 1}, entries(1, 5, 1));
    (void)log.save({.term = 2}, entries(4, 4, 2));
    (void)log.saveSnapshot({.index = 1, .term = 1, .confState = {{.voters = {1}}}});
    (void)log.save({.term = 3}, entries(3, 4, 3));
  }
  print(disk, {});
  print(disk, {.index = 1, .term = 1});
}
