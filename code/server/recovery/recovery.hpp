// Recovery: decides whether a member may start from its data directory, and repairs what
// a crash has left there.
//
// Invariants:
// - A directory that a crash or a power cut can leave is accepted.
// - A directory that is rejected is not changed.
// - A valid snapshot is deleted only if the log contains its entries.
// - Every repair is logged as a warning before it is made.
// - diagnose reads the data, and openDiagnosed does not read the log again.
//
// etcd: openWALFromSnapshot in server/etcdserver/bootstrap.go. Tested by
// server/recovery/recovery_test.cpp and server/recovery/recovery_damage_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "fs/directory.hpp"
#include "raft/logger.hpp"
#include "server/recovery/log_scan.hpp"
#include "server/storage/member.hpp"

namespace server {

/// The state of a data directory, and the repairs that it needs.
struct Diagnosis {
  std::optional<Damage> damage = {};  ///< If it is set, the member must not start.
  LogScan log = {};                   ///< What the write-ahead log contains.

  /// Valid snapshot files whose entries the log does not contain.
  std::vector<std::string> unexplained = {};

  std::vector<std::string> warnings = {};  ///< One log line for each repair.

  snap::Found stored = {};      ///< The snapshot and the entries that the member loads.
  wal::Position position = {};  ///< Where the member continues its log.
  std::vector<std::string> damagedSnapshots = {};  ///< The files to rename.
  std::vector<std::string> leftovers = {};         ///< The files to remove.
};

/// Examines the directory of member `id` without changing it. An Error means that a file
/// could not be read, or that the log is another member's (wal::Errc::MetadataConflict).
base::Result<Diagnosis> diagnose(fs::Directory& directory, raft::NodeId id,
                                 std::uint64_t segmentSize);

/// Prepares the directory for Member::open. If the directory is damaged, returns the
/// damage's Error and changes nothing; call diagnose for the details.
base::Error recover(fs::Directory& directory, raft::NodeId id, std::uint64_t segmentSize,
                    const raft::Logger& logger);

/// Like recover, but uses the result of an earlier diagnose instead of reading the data.
/// The log and the snapshots must not have changed since then.
base::Error repair(fs::Directory& directory, const Diagnosis& found,
                   std::uint64_t segmentSize, const raft::Logger& logger);

/// Like Member::open after repair, but takes the snapshot and the entries from `found`,
/// which must report no damage. Only the snapshot's state file is read again.
Result<Member> openDiagnosed(fs::Directory& directory, Diagnosis found, raft::NodeId id,
                             Application& application, Limits limits = {});

/// Returns "PATH/FILE at offset N: REASON", where `path` is the name of the directory.
std::string describe(const Damage& damage, const std::string& path);

/// Returns what the operator can do about the damaged directory, whose name is `path`.
std::string remedyFor(fs::Directory& directory, const std::string& path);

}  // namespace server
