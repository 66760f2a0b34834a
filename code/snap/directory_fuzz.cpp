// A fuzzer that corrupts bytes in a valid data directory. DiskStorage::open must either
// succeed or return an error. If it succeeds and an entry is then saved, opening the
// directory again must return that entry too.
//
// The input is a list of changes, each with a file, an offset and a mask to XOR there. To
// run the fuzzer, see raftpb/codec_fuzz.cpp.
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "base/check.hpp"
#include "fs/memory_disk.hpp"
#include "snap/disk_storage.hpp"

namespace {

using Files = std::map<std::string, std::string>;

constexpr std::uint64_t kSegment = 1024;
constexpr std::size_t kChange = 4;  // input bytes per change

raftpb::Entry entry(raft::Index index) {
  return {.term = 1, .index = index, .data = "x"};
}

// Returns the files of a valid directory: two snapshots and several WAL segments.
Files begin() {
  fs::MemoryDisk disk;
  {
    auto storage = *snap::DiskStorage::create(disk, "member 1", kSegment);
    for (raft::Index index = 1; index <= 20; ++index) {
      const raftpb::HardState state{.term = 1, .vote = 1, .commit = index - 1};
      RAFT_CHECK(!storage.save(state, {entry(index)}), "this disk is good");
      if (index % 8 != 0) continue;
      const raftpb::Snapshot snapshot{
          .data = "state",
          .metadata = {.confState = {.voters = {1}}, .index = index - 1, .term = 1}};
      RAFT_CHECK(!storage.save({}, {}, snapshot), "this disk is good");
    }
  }
  Files files;
  for (const std::string& name : *disk.names()) {
    files[name] = *(*disk.open(name))->read(0, 1U << 20U);
  }
  return files;
}

void change(Files& files, const std::uint8_t* data) {
  auto file = files.begin();
  std::advance(file, data[0] % files.size());
  std::string& bytes = file->second;
  const std::size_t place = data[1] + 256U * data[2];
  if (!bytes.empty()) bytes[place % bytes.size()] ^= static_cast<char>(data[3]);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const Files good = begin();
  Files files = good;
  for (; size >= kChange; size -= kChange, data += kChange) change(files, data);
  fs::MemoryDisk disk;
  for (const auto& [name, bytes] : files) {
    RAFT_CHECK(!(*disk.create(name))->write(0, bytes), "this disk is good");
  }
  snap::Found found;
  {
    auto storage = snap::DiskStorage::open(disk, found, kSegment);
    if (!storage) return 0;
    const raft::Index last = found.entries.empty() ? found.snapshot.metadata.index
                                                   : found.entries.back().index;
    if (storage->save(found.state, {entry(last + 1)})) return 0;
  }
  snap::Found again;
  RAFT_CHECK(snap::DiskStorage::open(disk, again, kSegment), "it was good a moment ago");
  RAFT_CHECK(again.entries.size() == found.entries.size() + 1, "with what was written");
  return 0;
}
