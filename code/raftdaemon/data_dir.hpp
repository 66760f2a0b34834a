// Keeps each program away from the data directories and backups of the others.
//
// All programs write the same kind of log, but with different entries. raftkv would skip
// raftetcd's entries, and then replace them with an empty snapshot. raftetcd also records
// the format of its directory in a file:
//
//   program      raftetcd 1
//
// Tested by raftdaemon/data_dir_test.cpp and `./book test --only remedies`.
#pragma once

#include <string>
#include <string_view>

#include "fs/directory.hpp"
#include "raftdaemon/flags.hpp"

namespace raftdaemon {

/// Exits if `directory`, whose name is `path`, is not for the program that `flags`
/// describe, or if its `program` file is missing, damaged or too new. Changes nothing.
/// `command` is "restore" or "status" if the directory is that command's source, and
/// otherwise empty.
void rejectForeignDirectory(const Flags& flags, fs::Directory& directory,
                            const std::string& path, std::string_view command);

/// Exits if the file `path` is a backup for another program, and suggests that program's
/// `snapshot COMMAND`.
void rejectForeignBackup(const Flags& flags, const std::string& path,
                         std::string_view command);

/// Checks `flags.dataDir` with rejectForeignDirectory. For raftetcd, then creates the
/// `program` file in a new directory.
void checkDataDirOwner(const Flags& flags, fs::Directory& directory);

/// Records that `directory` belongs to the program that `flags` describe, and keeps
/// etcd from starting in it.
base::Error claimDirectory(const Flags& flags, fs::Directory& directory);

}  // namespace raftdaemon
