// The steps of `snapshot restore` and `snapshot status` that raftkv and raftetcd share.
// Each function exits with a message and a remedy if it fails.
//
// Invariants:
// - The source is never changed.
// - The target is created only after the source and the flags have been checked.
//
// Tested by `./book test --only remedies`.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "fs/directory.hpp"
#include "raftdaemon/flags.hpp"
#include "server/storage/application.hpp"

namespace raftdaemon {

/// Applies the log of the stopped member whose data directory is `path` to `application`,
/// which must be new, and returns the resulting snapshot. `flags` identify the program,
/// and `command` ("restore" or "status") is used in remedies.
raftpb::Snapshot readDataDirectory(const std::string& path, const Flags& flags,
                                   std::string_view command,
                                   server::Application& application);

/// Exits because `path` could not be read. `why` is an error of the operating system.
[[noreturn]] void failToRead(const std::string& path, base::Error why);

/// Creates the restored data directory `flags.dataDir`, whose files `write` provides.
/// Then prints how to start the member; `contents` describes the data, as in "3 keys".
void writeDataDirectory(const std::string& source, const Flags& flags,
                        const std::string& contents,
                        const std::function<base::Error(fs::Directory&)>& write);

/// Exits if a restore into `directory`, whose name is `path`, has not finished.
void rejectIncompleteRestore(const fs::Directory& directory, const std::string& path);

}  // namespace raftdaemon
