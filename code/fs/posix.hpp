// The real disk, accessed through POSIX system calls. Tested by fs/posix_test.cpp.
#pragma once

#include <memory>
#include <string>

#include "fs/directory.hpp"

namespace fs {

/// Opens an existing directory. The caller must have synced its parent, so that the
/// directory itself is durable. Open files are locked, also against other processes.
Result<std::unique_ptr<Directory>> openDirectory(const std::string& path);

}  // namespace fs
