// Backup: a member's state in one file, from which a new cluster can be started.
//
//   raftkv backup 1: 96 bytes, sum 8f3a12cd
//   ...                                      a raftpb::Snapshot, of 96 bytes
//
// An old copy of a member's directory must never be started, because the copy lacks the
// votes and acknowledgements that the member has sent since. A backup contains only the
// state. A member that is restored from it gets a new member ID and a new cluster ID, so
// no member of the old cluster can take part.
//
// etcd: Restore in etcdutl/snapshot/v3_snapshot.go. Tested by
// server/recovery/backup_test.cpp and `./book test --only cluster`.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "server/membership/identity.hpp"
#include "server/storage/application.hpp"
#include "wal/wal.hpp"

namespace server {

/// Returns the contents of the backup file for a result of Server::backup.
std::string backupOf(const raftpb::Snapshot& state);

/// Parses the contents of a backup file. Returns std::errc::invalid_argument if it is
/// another kind of file, and illegal_byte_sequence if it is damaged or incomplete.
Result<raftpb::Snapshot> readBackup(std::string_view file);

/// Returns the ID of the member that wrote `directory`. If the file `identity` is missing
/// or damaged, the ID is taken from the log.
Result<raft::NodeId> memberIdOf(fs::Directory& directory);

/// Reads the state of a stopped member from its directory. `application` must be empty.
Result<raftpb::Snapshot> readMember(fs::Directory& directory, Application& application);

/// Returns the members of a restored cluster, as initialCluster does. Their IDs are new,
/// and are the same on all members that restore `state`.
Result<std::vector<MemberInfo>> membersFor(const raftpb::Snapshot& state,
                                           std::string_view cluster,
                                           std::string_view token);

/// Initializes an empty directory with `state` for one of `members`. The member then
/// starts as it would after a restart. `application` must be empty.
Error beginWith(const raftpb::Snapshot& state, const std::vector<MemberInfo>& members,
                const Identity& identity, fs::Directory& directory,
                Application& application, std::uint64_t segmentSize = wal::kSegmentSize);

}  // namespace server
