// Checks the integrity of a database file before `raftetcd snapshot restore` reads it.
//
// A backup is a database file followed by its SHA-256 checksum. The database's pages have
// no checksums of their own, so nothing else can detect a changed value.
//
// etcd: copyAndVerifyDB in etcdutl/snapshot/v3_snapshot.go. Tested by
// etcdserver/restore/backup_file_test.cpp.
#pragma once

#include <string_view>

#include "base/result.hpp"
#include "fs/directory.hpp"

namespace etcdserver {

/// Whether a database file ends with a checksum.
enum class Checksum {
  Verified,  ///< The file has a checksum, and the checksum is correct.
  Missing,   ///< The file has no checksum, so its content may be damaged.
};

/// Verifies the checksum at the end of `file`. Returns bolt::Errc::Damaged if the
/// checksum is wrong or the length is impossible, and bolt::Errc::Invalid if the file is
/// not a database.
base::Result<Checksum> verifyBackup(const fs::File& file);

/// Returns whether `path` names a member's own database file, which never has a checksum:
/// etcd's `snap/db`, or the `.snap.db` file of a snapshot.
bool isMemberDatabase(std::string_view path);

}  // namespace etcdserver
