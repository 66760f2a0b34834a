// Tested by raftdaemon/owner_test.cpp and `./book test --only remedies`.
#include "raftdaemon/overlooked_data.hpp"

#include <filesystem>
#include <system_error>

#include "base/text.hpp"
#include "fs/posix.hpp"
#include "raftdaemon/bootstrap.hpp"
#include "raftdaemon/fatal.hpp"
#include "server/recovery/shell_quote.hpp"

namespace raftdaemon {
namespace {

using base::text;
using server::shellQuote;

bool isDirectory(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_directory(path, ignored);
}

bool hasLogAt(const std::string& path) {
  const auto directory = fs::openDirectory(path);
  return directory && hasRaftState(**directory);
}

// The default is NAME.PROGRAM, so it changes if the program is replaced or renamed.
std::vector<std::string> otherDefaultsWithData(const Flags& flags) {
  std::vector<std::string> paths;
  if (!flags.hasDefaultDataDir || !flags.servesEtcd()) return paths;
  for (const std::string& path : {flags.name + ".etcd", flags.name + ".raftetcd"}) {
    std::error_code ignored;
    if (std::filesystem::equivalent(path, flags.dataDir, ignored)) continue;
    if (isDirectory(path + "/member") || hasLogAt(path)) paths.push_back(path);
  }
  return paths;
}

}  // namespace

void rejectOverlookedData(const Flags& flags) {
  if (hasLogAt(flags.dataDir)) return;
  const std::string name = std::filesystem::path(flags.dataDir + "/").parent_path();
  if (isDirectory(name + ".converting")) {
    fail(text(flags.dataDir,
              " has no data, because the conversion into it has not finished"),
         text("if the conversion is no longer running, delete ", name,
              ".converting and run it again"));
  }
  for (const std::string& path : otherDefaultsWithData(flags)) {
    const std::string keep =
        hasLogAt(path) ? text("pass --data-dir ", shellQuote(path))
                       : text("stop etcd and run `raftetcd convert from-etcd ",
                              shellQuote(path), " --data-dir ", shellQuote(name), "`");
    fail(text(path, " has this member's data, but the default --data-dir is ", name),
         text("to keep the data, ", keep, "; to start with no data, pass --data-dir ",
              shellQuote(name)));
  }
}

std::vector<std::string> findUnusedData(const Flags& flags) {
  std::vector<std::string> warnings;
  for (const std::string& path : otherDefaultsWithData(flags)) {
    warnings.push_back(text("ignoring the data in ", path, ": the default --data-dir is ",
                            flags.dataDir, "; if that is intended, set --data-dir"));
  }
  if (isDirectory(flags.dataDir + "/member")) {
    warnings.push_back(text(
        "ignoring etcd's data in ", flags.dataDir, "/member: etcd has run in this ",
        "directory, and this member lacks the writes that etcd accepted; move `member` ",
        "into another directory, where etcd can read it"));
  }
  return warnings;
}

}  // namespace raftdaemon
