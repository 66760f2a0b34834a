// Finds the file of a data directory that this user cannot open, as after a run as root.
// Tested by raftdaemon/permissions_test.cpp.
#pragma once

#include <string>

#include "base/error.hpp"

namespace raftdaemon {

/// Like remedyFor, for an error in the data directory `path`. If a permission is missing,
/// the remedy names a file that this user cannot open.
std::string remedyForFilesIn(const std::string& path, base::Error why,
                             const std::string& otherwise);

}  // namespace raftdaemon
