// StateFiles: stores the databases that leaders send with their snapshots.
//
// A witness never interprets a database, so it streams the data to a temporary file and
// renames the file when it is complete and fsynced. snap/state_file.hpp describes the
// names and the effect of a power cut.
//
// etcd does not announce a database's size, but the file's first page contains it. The
// disk space is therefore reserved at the start, or the transfer is rejected.
//
// Tested by server/storage/state_files_test.cpp.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "csp/thread_safety.hpp"
#include "raft/logger.hpp"
#include "raft/storage.hpp"
#include "rafthttp/states.hpp"

namespace server {

/// Returns the size in bytes of the bbolt file that starts with `beginning`, or nothing
/// if it is not a bbolt file.
std::optional<std::uint64_t> databaseSize(std::string_view beginning);

/// Receives and opens the state files of one member, whose directory must outlive it.
class StateFiles final : public rafthttp::States {
 public:
  /// `log` is the member's log, whose hard state decides which snapshots are stale.
  StateFiles(fs::Directory& directory, std::shared_ptr<const raft::Storage> log,
             raft::Logger logger);

  /// Starts to receive the state file of the snapshot in `m`. Returns
  /// std::errc::device_or_resource_busy while another file is being received.
  base::Result<std::unique_ptr<rafthttp::ArrivingState>> receive(
      const raftpb::Message& m) override;

  base::Result<fs::FilePtr> open(const raftpb::SnapshotMetadata& snapshot) override;

  /// Returns the CRC-32C of the snapshot's state file, if that file was received last.
  std::optional<std::uint32_t> checksumOf(const raftpb::SnapshotMetadata& snapshot);
#if STAGE >= DATABASE_FILE

  /// Declares that the member creates and deletes snapshots itself. Its newest snapshot
  /// may not be written yet, and a snapshot that waits to be sent may have been deleted.
  void makesItsOwn() { makesItsOwn_ = true; }
#endif

 private:
  class Arriving;

  bool isWanted(const raftpb::Message& m) const;
  void remember(const raftpb::SnapshotMetadata& snapshot,
                std::optional<std::uint32_t> checksum);
  void tell(std::uint64_t size, base::Error why);

  fs::Directory& directory_;
  const std::shared_ptr<const raft::Storage> log_;
  const raft::Logger logger_;
  csp::AnnotatedMutex lock_;
  base::Error told_
      RAFT_GUARDED_BY(lock_);  // last logged error; etcd's retries do not repeat it
  raftpb::SnapshotMetadata received_ RAFT_GUARDED_BY(lock_);  // of the last state file
  std::optional<std::uint32_t> receivedChecksum_ RAFT_GUARDED_BY(lock_);
#if STAGE >= DATABASE_FILE
  bool makesItsOwn_ = false;
#endif
};

}  // namespace server
