// Creates a data directory, and tells whether it holds Raft state. Tested by
// raftdaemon/process_test.cpp and raftdaemon/bootstrap_test.cpp.
#include "server/storage/data_directory.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <tuple>

#include "fs/posix.hpp"
#include "wal/files.hpp"

namespace server {

// A directory's name is an entry of its parent, so every parent is fsynced.
base::Result<std::unique_ptr<fs::Directory>> makeDirectory(const std::string& path) {
  std::error_code error;
  const auto whole = std::filesystem::absolute(path, error);
  if (error) return error;
  std::filesystem::path prefix;
  for (const auto& part : whole) {
    prefix /= part;
    if (std::filesystem::exists(prefix, error)) continue;
    if (::mkdir(prefix.c_str(), S_IRWXU) != 0 && errno != EEXIST) {
      return base::Error(errno, std::generic_category());
    }
  }
  for (auto each = whole; each.has_relative_path(); each = each.parent_path()) {
    if (const auto above = fs::openDirectory(each.parent_path())) {
      std::ignore = (*above)->sync();  // fails on virtual file systems
    }
  }
  return fs::openDirectory(whole);
}

// Only the log and the snapshots record votes and acknowledged entries.
bool hasRaftState(const fs::Directory& directory) {
  const auto names = directory.names();
  const auto holdsRaftState = [](const std::string& name) {
    return wal::isOwnName(name, ".wal") || wal::isOwnName(name, ".snap");
  };
  return names && std::ranges::any_of(*names, holdsRaftState);
}

}  // namespace server
