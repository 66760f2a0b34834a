// A node appends to its WAL, and the power fails in the middle of an entry. Then one bit
// of an earlier entry flips.
#include <string>

#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "raft/log_test.hpp"
#include "strips.hpp"
#include "wal/wal.hpp"

namespace {

using base::text;
using fs::MemoryDisk;

constexpr std::uint64_t kSmall = 8192;
const std::string kFile = "0000000000000000-0000000000000000.wal";

std::string read(MemoryDisk& disk) {
  wal::Contents contents;
  const auto log = wal::Wal::open(disk, {}, contents, kSmall);
  if (!log) return log.error().message();
  return text(contents.entries.size(), " entries, term ", contents.state.term);
}

// Saves entry `i` with `size` bytes of data.
void save(scenes::Strips& play, wal::Wal& log, raft::Index i, std::size_t size) {
  raftpb::Entries entries = raft::entriesAt(i, {1});
  entries.front().data = std::string(size, 'x');
  (void)log.save({.term = 1, .vote = 1, .commit = i - 1}, entries);
  play.send("node", "disk", text("save entry ", i, ", ", size, " bytes"));
}

}  // namespace

int main() {
  scenes::Strips play("A torn write and a corrupt record in the WAL",
                      {{"node", "node"}, {"disk", "disk"}});
  MemoryDisk disk;
  {
    wal::Wal log = *wal::Wal::create(disk, "node 1", kSmall);
    for (raft::Index i = 1; i <= 2; ++i) {
      save(play, log, i, 10);
      play.send("disk", "node", "fsync done");
    }
  }
  MemoryDisk torn;
  {
    wal::Contents contents;
    wal::Wal log = *wal::Wal::open(disk, {}, contents, kSmall);
    disk.afterEachChange([&] {  // keeps the last crash state with a torn write
      disk.powerCuts([&](MemoryDisk& after) {
        if (read(after) == "unexpected EOF") torn = after;
      });
    });
    save(play, log, 3, 2000);
  }
  play.crash("disk");
  play.restart("disk");
  play.send("node", "disk", "open");
  play.send("disk", "node", read(torn));
  (void)wal::repair(torn);
  play.send("node", "disk", "repair");
  play.send("disk", "node", read(torn));
  {
    const fs::FilePtr file = *torn.open(kFile);
    const std::size_t inEntry1 = file->read(0, kSmall)->find("xxx");
    (void)file->write(inEntry1, "y");  // differs from x in one bit
  }
  play.note("disk", "one bit of entry 1 flips");
  play.send("node", "disk", "open");
  play.send("disk", "node", read(torn));
  play.send("node", "disk", "repair");
  play.send("disk", "node", wal::repair(torn).message());
  play.print();
}
