// Snapshotter: stores each snapshot in a separate file.
//
//   0000000000000007-0000000000000096.snap    the state at entry 150, of term 7
//
// The file holds a protobuf message of two fields: a serialized raftpb::Snapshot and its
// checksum. A snapshot is valid once the WAL has a record of it and a commit index at or
// above its index. See disk_storage.hpp for the order of the writes.
//
// etcd: Snapshotter in server/etcdserver/api/snap; v3.7 is the last version that writes
// these files. Tested by snap/snapshotter_test.cpp.
#pragma once

#include <cstddef>
#if STAGE >= SERVER
#include <cstdint>
#include <optional>
#endif
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "fs/directory.hpp"
#include "raftpb/snapshot.hpp"
#include "snap/error.hpp"
#include "wal/snapshot.hpp"

namespace snap {

using base::Result;

/// The file name extension of snapshot files.
inline constexpr std::string_view kEnd = ".snap";

/// Saves and loads the snapshot files of one member. The directory must outlive this
/// object.
class Snapshotter {
 public:
  explicit Snapshotter(fs::Directory& directory) : directory_(&directory) {}

  /// Writes a snapshot file. On success, both its contents and its name are durable.
  Error saveSnap(const raftpb::Snapshot& snapshot);
#if STAGE >= SERVER

  /// Gives the next saveSnap() the CRC-32C of the snapshot's state file, so that it need
  /// not read that file.
  void setStateChecksum(std::uint32_t checksum) { stateChecksum_ = checksum; }
#endif

  /// Returns the newest intact snapshot that is listed in `known`, the WAL's snapshot
  /// records, or Errc::NoSnapshot if there is none. Newer files that are not listed come
  /// from interrupted saves and are removed; corrupt files are renamed to NAME.broken. A
  /// disk error is returned unchanged and does not mark a file as corrupt.
  Result<raftpb::Snapshot> loadNewestAvailable(const std::vector<wal::Snapshot>& known);

  /// Removes all but the newest `keep` snapshots.
  /// @return the index of the oldest remaining snapshot, or 0 if fewer than `keep` exist
  Result<raft::Index> purge(std::size_t keep);
#if STAGE >= SEAT

  /// Verifies the checksums of one snapshot and of its state file, and changes nothing.
  Error verify(const raftpb::SnapshotMetadata& at);
#endif

 private:
  Result<std::vector<std::string>> snapNames(std::string_view end) const;
  Result<raftpb::Snapshot> loadSnap(const std::string& name);

  fs::Directory* directory_;
#if STAGE >= SERVER
  std::optional<std::uint32_t> stateChecksum_;
#endif
};

}  // namespace snap
