// A follower saves a snapshot from the leader. After each step, the scene shows what a
// restart would find after a power cut.
#include <set>
#include <string>

#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "raft/log_test.hpp"
#include "snap/disk_storage.hpp"
#include "strips.hpp"

namespace {

using base::text;
using fs::MemoryDisk;

constexpr std::uint64_t kSmall = 8192;

// Describes what recovery finds in each of the possible crash states of the disk.
std::string left(const MemoryDisk& disk) {
  std::set<std::string> all;
  disk.powerCuts([&](MemoryDisk& after) {
    snap::Found found;
    const auto storage = snap::DiskStorage::open(after, found, kSmall);
    all.insert(!storage ? storage.error().message()
               : found.snapshot.metadata.index != 0
                   ? std::string(found.snapshot.data)
                   : text(found.entries.size(), " entries"));
  });
  std::string words;
  for (const std::string& each : all) words += (words.empty() ? "" : " or ") + each;
  return text("a power cut leaves ", words);
}

}  // namespace

int main() {
  scenes::Strips play("A follower saves the leader's snapshot",
                      {{"leader", "leader"}, {"follower", "follower"}, {"disk", "disk"}});
  MemoryDisk disk;
  {
    wal::Wal log = *wal::Wal::create(disk, "node 1", kSmall);
    (void)log.save({.term = 1, .vote = 1, .commit = 5},
                   raft::entriesAt(1, {1, 1, 1, 1, 1}));
  }
  const raftpb::Snapshot snapshot = {
      .data = "snapshot 90",
      .metadata = {.confState = {.voters = {1, 2, 3}}, .index = 90, .term = 1}};

  play.note("disk", left(disk));
  play.send("leader", "follower", "MsgSnap, index 90");
  play.send("follower", "disk", "snapshot file");
  (void)snap::Snapshotter(disk).saveSnap(snapshot);
  play.note("disk", left(disk));

  wal::Contents contents;
  wal::Wal log = *wal::Wal::open(disk, {}, contents, kSmall);
  play.send("follower", "disk", "WAL record: snapshot 90");
  (void)log.saveSnapshot({90, 1, snapshot.metadata.confState});
  play.note("disk", left(disk));

  play.send("follower", "disk", "WAL record: commit 90");
  (void)log.save({.term = 1, .vote = 1, .commit = 90}, {});
  play.note("disk", left(disk));

  play.send("follower", "disk", "fsync");
  (void)log.sync();
  play.note("disk", left(disk));
  play.send("follower", "leader", "MsgAppResp, index 90");
  play.print();
}
