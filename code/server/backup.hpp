// Backup: a state in one file, from which a new cluster can begin.
//
//   raftkv backup 1: 96 bytes, sum 8f3a12cd
//   ...                                      a raftpb::Snapshot, of 96 bytes
//
// An old copy of a member's directory must never be started: the member has promised
// things since then of which the copy knows nothing. A state alone has promised nothing.
// Whoever begins with it is another member, of another cluster, and nobody who belonged
// to the old one can take part.
//
// etcd: Restore in etcdutl/snapshot/v3_snapshot.go, --force-new-cluster. Tested by
// server/backup_test.cpp and `./book test --only cluster`.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "server/application.hpp"
#include "server/identity.hpp"
#include "wal/wal.hpp"

namespace server {

/// The file for what Server::backup returns.
std::string backupOf(const raftpb::Snapshot& state);

/// The state in such a file. std::errc::invalid_argument: it is another kind of file;
/// illegal_byte_sequence: it is damaged, or not whole.
Result<raftpb::Snapshot> readBackup(std::string_view file);

/// Returns the ID of the member that wrote `directory`. If the file `identity` is missing
/// or damaged, the ID is taken from the log.
Result<raft::NodeId> memberIdOf(fs::Directory& directory);

/// The state of a member that is not running. The application has to be as new.
Result<raftpb::Snapshot> readMember(fs::Directory& directory, Application& application);

/// The members of a new cluster, as initialCluster has them. Their numbers are new, and
/// the same for all who begin with this state.
Result<std::vector<MemberInfo>> membersFor(const raftpb::Snapshot& state,
                                           std::string_view cluster,
                                           std::string_view token);

/// Makes an empty directory that of one of them. It starts like a member that was away.
/// The application has to be as new.
Error beginWith(const raftpb::Snapshot& state, const std::vector<MemberInfo>& members,
                const Identity& identity, fs::Directory& directory,
                Application& application, std::uint64_t segmentSize = wal::kSegmentSize);

}  // namespace server
