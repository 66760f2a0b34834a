// State files: a state that is too large for a snapshot file is stored next to it.
//
//   0000000000000007-0000000000000096.snap       the snapshot, with the state's checksum
//   0000000000000007-0000000000000096.snap.db    the state, in the application's format
//
// The state file is written before its snapshot and removed after it. After a power cut,
// a snapshot therefore either has its state file or is treated as corrupt, and a state
// file without a snapshot can be deleted.
//
// etcd: SaveDBFrom in server/etcdserver/api/snap/db.go. Tested by
// snap/state_file_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "fs/directory.hpp"
#include "raftpb/snapshot.hpp"
#include "snap/error.hpp"

namespace snap {

using base::Result;

/// The suffix that turns the name of a snapshot file into the name of its state file.
inline constexpr std::string_view kBeside = ".db";

/// A function that writes the application's state to an empty file. It must own all the
/// data it needs, because it may run on another thread while the application continues.
using WriteState = std::function<Error(fs::File& file)>;

/// Writes the state file for the snapshot that is saved next. On success the contents are
/// durable; the file's name becomes durable when the snapshot file is saved.
Error saveState(fs::Directory& directory, const raftpb::SnapshotMetadata& snapshot,
                const WriteState& write);

/// Opens a snapshot's state file. Returns null if the snapshot has none.
Result<fs::FilePtr> openState(fs::Directory& directory,
                              const raftpb::SnapshotMetadata& snapshot);

/// If the snapshot file named `snapshot` has a state file, appends the state's checksum
/// to the serialized snapshot `bytes`.
Error addSumOfState(fs::Directory& directory, const std::string& snapshot,
                    std::string& bytes);

/// Appends the checksum of a state file to the serialized snapshot `bytes`.
void addStateChecksum(std::uint32_t checksum, std::string& bytes);

/// Verifies a state file against the checksum in the serialized snapshot `bytes`. Returns
/// Errc::CrcMismatch if the state file is missing, unexpected or different.
Error checkState(fs::Directory& directory, const std::string& snapshot,
                 std::string_view bytes);

/// Removes the state files that belong to no snapshot file. Every NAME.snap.db in
/// `directory` counts as a state file, so DiskStorage passes a view of its own files.
Error removeStrayStates(fs::Directory& directory);
#if STAGE >= SEAT

/// Returns whether the snapshot has a state file, without opening that file.
Result<bool> hasState(const fs::Directory& directory,
                      const raftpb::SnapshotMetadata& snapshot);

/// Renames the synced `file` to the state file of the snapshot that is saved next. If
/// that state file already exists, removes `file` instead, because the existing file may
/// be open for reading.
Error adoptState(fs::Directory& directory, const std::string& file,
                 const raftpb::SnapshotMetadata& snapshot);

/// Removes the state files of all snapshots older than `snapshot`.
Error removeStatesBefore(fs::Directory& directory,
                         const raftpb::SnapshotMetadata& snapshot);
#endif

}  // namespace snap
