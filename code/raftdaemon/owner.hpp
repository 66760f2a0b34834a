// Finds out which program has written a data directory.
//
// Each program leaves an empty file, such as `raftkv.owner`, which earlier releases
// ignore. A directory without that file is identified by its other files and its log.
//
// etcd ignores those files, and would start as a new, empty cluster. It takes the name
// `proxy` for the directory of a v2 proxy, so a regular file of that name, the guard,
// stops it. Release 4 named its guard `member`, like the subdirectory with etcd's data,
// so that backups of `member` succeeded and saved nothing.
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

/// Creates the guard in `directory` unless its name is taken. Once the guard is durable,
/// removes the old guard, which the caller must have checked.
base::Error saveGuard(fs::Directory& directory);

/// Returns nothing unless `member` in `directory` is an old guard. Otherwise returns the
/// member ID that a restore has tied the guard to, or raft::kNone.
std::optional<raft::NodeId> readOldGuard(fs::Directory& directory);

/// What the subdirectory `member` of a data directory contains.
enum class MemberFolder {
  Absent,   ///< There is no such subdirectory.
  NoData,   ///< It contains no database, log or snapshot.
  HasData,  ///< It contains such a file at any depth, or cannot be read.
};

/// Examines the subdirectory `member` of the data directory `path`.
MemberFolder inspectMemberFolder(const std::string& path);

}  // namespace raftdaemon
