// Finds out which program has written a data directory.
//
// Each program leaves an empty file, such as `raftkv.owner`, which earlier releases
// ignore. A directory without that file is identified by its other files and its log.
//
// etcd ignores those files, and would start as a new, empty cluster. It keeps its data in
// the subdirectory `member`, so a regular file of that name, the guard, stops it.
//
// Tested by raftdaemon/data_dir_test.cpp and `./book test --only remedies`.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "fs/directory.hpp"
#include "raft/util.hpp"

namespace raftdaemon {

/// The program that has written a directory. A witness stores the same log as the other
/// members of its cluster, so the log alone cannot always identify the program.
enum class Owner {
  None,               ///< The directory has no data.
  Etcd,               ///< It is etcd's data directory, or a part of it.
  Raftetcd,           ///< It is raftetcd's.
  Raftkv,             ///< It is raftkv's.
  Raftwitness,        ///< It is raftwitness's.
  RaftetcdOrWitness,  ///< It has no owner file, and contains etcd's requests or database.
  RaftkvOrWitness,    ///< It has no owner file, and contains raftkv's requests.
  Unknown,            ///< It has no owner file, and its log contains no request.
  Application,        ///< It belongs to a program that embeds a replica.
};

/// The result of findOwner.
struct Ownership {
  Owner owner = Owner::None;      ///< The program.
  std::string etcdDatabase = {};  ///< For Etcd: its database, relative to the directory.
};

/// Examines `directory` without changing it. An Error means that it cannot be listed.
base::Result<Ownership> findOwner(fs::Directory& directory);

/// Creates the owner file of `program` in `directory`, unless the file exists.
base::Error saveOwner(fs::Directory& directory, std::string_view program);

/// Creates the guard in `directory`, unless anything there is already named `member`.
/// Earlier releases take a guard for etcd's data unless there is an owner or an identity.
/// A restore passes the new member's ID, to tie the guard to its directory.
base::Error saveGuard(fs::Directory& directory, raft::NodeId restored = raft::kNone);

/// Returns nothing unless `member` in `directory` is a guard. Otherwise returns the ID
/// that the guard is tied to, or raft::kNone if it has none or has another format.
std::optional<raft::NodeId> readGuard(fs::Directory& directory);

}  // namespace raftdaemon
