// Files: a node's durable state, stored in the same files that a member would use.
//
// While the power is on, the simulator uses a MemoryStorage as the node's disk, because
// that is fast and is all that a scenario file can express. Every write is also made
// here, with a member's storage code, on a disk that can lose power during a write. After
// a power cut, the node continues with what a member would recover from these files.
//
// Tested by sim/files_test.cpp.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "base/random.hpp"
#include "fs/memory_disk.hpp"
#include "raft/log_unstable.hpp"
#include "raft/memory_storage.hpp"
#include "snap/disk_storage.hpp"

namespace sim {

/// One write to stable storage, as requested by a Ready or sent to a storage thread.
struct Write {
  raftpb::HardState state = {};
  raftpb::Entries entries = {};
  raft::SnapshotPtr snapshot = nullptr;
};

/// The files of one node.
class Files {
 public:
  /// Replaces all files with the contents of `told`, the simulator's view of the disk.
  void begin(const raft::MemoryStorage& told);

  /// Appends `write` to the files.
  void save(const Write& write);

  /// Cuts the power while `next` is being written; `chance` seeds the moment and the data
  /// that survives. Replaces `told`, the simulator's view of the disk, with the recovered
  /// log. Returns how the recovered log contradicts earlier writes, or "" if it does not.
  std::string powerCut(raft::MemoryStorage& told, const Write& next,
                       std::uint64_t chance);

 private:
  Write begun(const Write& next, base::Random& random);

  std::unique_ptr<fs::MemoryDisk> disk_;  // storage_ refers to it, so it must not move
  std::optional<snap::DiskStorage> storage_;
  // The index of the newest snapshot. The simulator's application may be ahead of the
  // commit index on its disk. A member never is, because it writes the commit index
  // first.
  raft::Index applied_ = 0;
};

}  // namespace sim
