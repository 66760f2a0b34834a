// DiskStorage: a member's persistent state, and the order in which it is written.
//
// A Wal stores the log and a Snapshotter stores the snapshots. Recovery needs both: a WAL
// whose old segments are gone needs a snapshot, and a snapshot needs the entries after
// it. New data is therefore made durable before the data it replaces is removed:
//
//   1. write the snapshot file
//   2. append the snapshot record to the WAL
//   3. append the hard state of a leader's snapshot, and sync: the snapshot is now valid
//   4. append the entries after the snapshot, which are meaningless without it
//   5. remove older snapshots and the WAL segments that are no longer needed
//
// etcd: storage in server/storage/storage.go; openWALFromSnapshot in bootstrap.go. Tested
// by snap/disk_storage_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#if STAGE >= SERVER
#include <vector>
#endif

#include "fs/directory.hpp"
#include "raftpb/snapshot.hpp"
#if STAGE >= SERVER
#include "snap/snapshot_thread.hpp"
#endif
#include "snap/snapshotter.hpp"
#if STAGE >= SERVER
#include "snap/state_file.hpp"
#endif
#include "wal/wal.hpp"

namespace snap {

/// The number of snapshots to keep. The WAL is kept back to the oldest of them, so
/// recovery can fall back to an older snapshot if the newest is corrupt.
inline constexpr std::size_t kKept = 2;

/// The state that a member recovers from its disk at startup.
struct Found {
  std::string metadata = {};
  raftpb::Snapshot snapshot = {};  ///< Has index 0 if there is no snapshot.
  raftpb::HardState state = {};
  raftpb::Entries entries = {};  ///< The entries after the snapshot.
};

/// The WAL and the snapshots of one member.
class DiskStorage {
 public:
  /// Creates a storage that holds only the metadata. Returns std::errc::file_exists if
  /// the directory has a WAL or a snapshot. The directory must outlive the result.
  static Result<DiskStorage> create(fs::Directory& directory, std::string metadata,
                                    std::uint64_t segmentSize = wal::kSegmentSize);

  /// Reads the newest intact snapshot and the WAL after it into `found`. Truncates a torn
  /// last record; see wal::repair. Returns Errc::NoSnapshot if a leader's snapshot is
  /// corrupt and no other data can replace it, and wal::Errc::FileNotFound if the WAL or
  /// its first needed segment is missing.
  static Result<DiskStorage> open(fs::Directory& directory, Found& found,
                                  std::uint64_t segmentSize = wal::kSegmentSize);

  /// Saves the hard state, entries and snapshot of a Ready. Also saves a local snapshot,
  /// whose index must not exceed a previously saved commit index. The data is durable on
  /// return, except for a change of only the commit index. After an error every later
  /// save fails, unless the error came from removing old files.
  Error save(const raftpb::HardState& state, const raftpb::Entries& entries,
             const raftpb::Snapshot& snapshot = {});
#if STAGE >= SERVER

  /// Like open(), for a caller that has already read the WAL. `known` must be what
  /// wal::validSnapshotEntries would return.
  static Result<DiskStorage> openKnown(fs::Directory& directory,
                                       const Result<std::vector<wal::Snapshot>>& known,
                                       Found& found, std::uint64_t segmentSize);

  /// Returns the end of the WAL, for resume().
  wal::Position position() const { return log_.position(); }
  /// Opens a storage that open() has read before, and whose snapshot files are as open()
  /// leaves them. Reads no data; see wal::Wal::resume.
  static Result<DiskStorage> resume(fs::Directory& directory,
                                    const wal::Position& position,
                                    std::uint64_t segmentSize);

  /// Saves a local snapshot in the background, because a large snapshot takes seconds.
  /// The first save() after the write has finished records the snapshot in the WAL, or
  /// returns the write's error. If `state` is set, the state file is written first. Must
  /// not be called while isSavingAside() is true.
  void saveAside(const raftpb::Snapshot& snapshot, Aside* aside = nullptr,
                 WriteState state = nullptr);
  /// Returns true from saveAside() until a save() has collected the result.
  bool isSavingAside() const { return aside_ != nullptr; }

  /// Makes a saved commit index durable.
  Error sync() { return log_.sync(); }

  /// Replaces the WAL's metadata; see wal::Wal::saveMetadata.
  Error saveMetadata(std::string metadata) {
    return log_.saveMetadata(std::move(metadata));
  }
  /// Returns the WAL's current metadata.
  const std::string& metadata() const { return log_.metadata(); }

  /// Writes the state file of the snapshot that save() receives next; see state_file.hpp.
  Error saveState(const raftpb::SnapshotMetadata& snapshot, const WriteState& write);

  /// Supplies the checksum of the state file of the snapshot that save() receives next.
  void setStateChecksum(std::uint32_t crc) { snapshotter_.setStateChecksum(crc); }

  /// Opens a snapshot's state file for reading. Returns null if there is none.
  Result<fs::FilePtr> openState(const raftpb::SnapshotMetadata& snapshot) const {
    return snap::openState(*directory_, snapshot);
  }
#endif

 private:
  DiskStorage(fs::Directory& directory, wal::Wal log)
      : directory_(&directory), snapshotter_(directory), log_(std::move(log)) {}

  Error saveAfter(const raftpb::SnapshotMetadata& snapshot,
                  const raftpb::HardState& state, const raftpb::Entries& entries);
  Error release();
#if STAGE >= SERVER
  Error finishAside();
#endif

  fs::Directory* directory_;
  Snapshotter snapshotter_;
  wal::Wal log_;
  Error failed_;  // a failed snapshot write; the WAL tracks its own errors
#if STAGE >= SERVER
  std::unique_ptr<SnapshotThread> aside_;
#endif
};

}  // namespace snap
