// Creates a member's data directory, and tells whether a member has run in it.
//
// Tested by raftdaemon/process_test.cpp and raftdaemon/bootstrap_test.cpp.
#pragma once

#include <memory>
#include <string>

#include "fs/directory.hpp"

namespace server {

/// Opens the directory `path`, after creating it and its parents durably if necessary.
/// As in etcd, the new directories have mode 700.
base::Result<std::unique_ptr<fs::Directory>> makeDirectory(const std::string& path);

/// Returns whether `directory` has a log or a snapshot.
bool hasRaftState(const fs::Directory& directory);

}  // namespace server
