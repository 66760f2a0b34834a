// Reads all segments of a write-ahead log without changing them, and reports where the
// valid records end, what they say, and the first damage that no crash explains.
//
// etcd: Verify in server/storage/wal/wal.go. Tested by server/recovery/recovery_test.cpp
// and server/recovery/recovery_damage_test.cpp.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "fs/directory.hpp"
#include "server/recovery/log_tail.hpp"
#include "wal/snapshot.hpp"

namespace server {

/// Damage to a data directory that a crash cannot have caused.
struct Damage {
  base::Error error;                         ///< What Server::start returns for it.
  std::string file;                          ///< The damaged or missing file.
  std::optional<std::uint64_t> offset = {};  ///< In bytes; none for a whole file.
  std::string reason = {};                   ///< What is wrong, for the operator.
};

/// The result of scanLog. The numbers of bytes refer to `segment`.
struct LogScan {
  std::optional<Damage> damage;  ///< If it is set, the scan stopped there.
  std::string segment;           ///< The last segment's name; empty if there is no log.
  std::uint64_t validBytes = 0;  ///< Where the last valid record ends.
  std::uint64_t usedBytes = 0;   ///< Where the last byte that is not zero ends.
  std::uint64_t fileBytes = 0;   ///< The size of the file.
  bool endsInRecord = false;     ///< An incomplete record starts at `validBytes`.
  bool wasReleased = false;      ///< The log's first segment has been deleted.
  TailEvidence tail;             ///< What the bytes after `validBytes` prove.
  LogEnd end;                    ///< What the valid records say.
  std::string metadata;          ///< The last metadata record.

  /// If the segment ends with the record of a leader's snapshot and one hard state, this
  /// is where the snapshot's record ends. Otherwise it is 0.
  std::uint64_t receivedSnapshotEnd = 0;

  /// The terms of the entries after the commit index, by index.
  std::map<raftpb::Index, raftpb::Term> uncommitted;

  /// The terms of the snapshots that were recorded and then committed, by index.
  std::map<raftpb::Index, raftpb::Term> snapshots;

  /// The snapshot records up to the commit index, as wal::validSnapshotEntries has them.
  std::vector<wal::Snapshot> validSnapshotEntries;
};

/// Scans the log in `directory`. An Error means that a file could not be read.
base::Result<LogScan> scanLog(fs::Directory& directory);

}  // namespace server
