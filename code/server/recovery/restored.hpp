// The marker file of a directory that `snapshot restore` has written, and the checks that
// depend on it.
//
//   restoring    exists from before the first file is written until all files are fsynced
//   restored     the same empty file, renamed when the restore is complete
//
// Invariant: after a crash or a power cut, the directory has no new file, or has the file
// `restoring`, or is complete.
//
// Tested by server/recovery/restored_test.cpp and `./book test --only remedies`.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "server/membership/identity.hpp"

namespace server {

struct Diagnosis;

/// Calls `write`, which must fsync what it writes, and marks `directory` as incomplete
/// until `write` has succeeded. Returns the first Error.
Error restoreAtomically(fs::Directory& directory, const std::function<Error()>& write);

/// Returns whether a restore into `directory` has started and has not finished.
bool isRestoreIncomplete(const fs::Directory& directory);

/// Returns whether a restore has created `directory`.
bool wasRestored(const fs::Directory& directory);

/// Returns whether a restore has created `directory` for member `id`, and the log has not
/// changed since. `diagnosis` is as for storedMembers.
bool isUnusedRestore(fs::Directory& directory, raft::NodeId id,
                     const Diagnosis* diagnosis = nullptr);

/// Returns the members after all committed entries in the directory of member `id`, or
/// after all entries if it is the only member. Changes nothing. Returns nothing if the
/// log is damaged or is another member's. If `diagnosis` is the result of diagnose for
/// this member, the data is not read again.
std::optional<std::vector<MemberInfo>> storedMembers(
    fs::Directory& directory, raft::NodeId id, const Diagnosis* diagnosis = nullptr);

/// How a restored member contradicts its peers. Restoring one backup twice with the same
/// flags gives two clusters with the same IDs, which Raft cannot tell apart.
enum class RestoreConflict {
  None,           ///< No conflict was found, or too few peers responded.
  PeersAreOlder,  ///< This directory is unused, but a peer has seen the member run.
  PeersAreNewer,  ///< The member has run, but most of its peers have no record of that.
};

/// Compares the log in `directory` with what the reachable peers report. Changes nothing,
/// and returns None unless the directory was created by a restore. `diagnosis` is as for
/// storedMembers.
RestoreConflict findRestoreConflict(fs::Directory& directory, const Identity& identity,
                                    rafthttp::Config peer,
                                    const Diagnosis* diagnosis = nullptr);

}  // namespace server
