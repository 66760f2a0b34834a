// Tested by raftdaemon/owner_test.cpp and `./book test --only remedies`.
#include "raftdaemon/overlooked_data.hpp"

#include <filesystem>
#include <system_error>

#include "base/text.hpp"
#include "fs/posix.hpp"
#include "raftdaemon/bootstrap.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/owner.hpp"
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

bool hasEtcdData(const std::string& path) {
  return inspectMemberFolder(path) == MemberFolder::HasData;
}

// Only the operator knows which store is wanted: `member` may be a restored backup, or
// what an etcd has written here by mistake.
void rejectSecondStore(const std::string& path) {
  const auto directory = fs::openDirectory(path);
  if (!directory || !hasEtcdData(path)) return;
  const auto found = findOwner(**directory);
  if (found && found->owner == Owner::Etcd) return;  // see rejectForeignDirectory
  const std::string aside = shellQuote(path + ".from-etcd");
  fail(text(path, "/member has etcd's data, which this member would ignore"),
       text("stop etcd if it runs, and run `mkdir -m 700 ", aside, " && mv ",
            shellQuote(path + "/member"), " ", aside,
            "`; then start again to use this member's own data, or run `raftetcd "
            "convert from-etcd ",
            aside, " --data-dir NEW` to use etcd's"));
}

// The default is NAME.PROGRAM, so it changes if the program is replaced or renamed.
std::vector<std::string> otherDefaultsWithData(const Flags& flags) {
  std::vector<std::string> paths;
  if (!flags.hasDefaultDataDir || !flags.servesEtcd()) return paths;
  for (const std::string& path : {flags.name + ".etcd", flags.name + ".raftetcd"}) {
    std::error_code ignored;
    if (std::filesystem::equivalent(path, flags.dataDir, ignored)) continue;
    if (hasEtcdData(path) || hasLogAt(path)) paths.push_back(path);
  }
  return paths;
}

}  // namespace

void rejectOverlookedData(const Flags& flags) {
  const std::string name = std::filesystem::path(flags.dataDir + "/").parent_path();
  if (flags.servesEtcd()) rejectSecondStore(name);
  if (hasLogAt(flags.dataDir)) return;
  if (isDirectory(name + ".converting")) {
    fail(text(flags.dataDir,
              " has no data, because the conversion into it has not finished"),
         text("if the conversion is no longer running, move ", name,
              ".converting aside and run it again"));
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
        "ignoring ", hasEtcdData(flags.dataDir) ? "etcd's data in " : "the directory ",
        flags.dataDir, "/member: a backup of it has none of this member's data; move ",
        "`member` into another directory"));
  }
  return warnings;
}

}  // namespace raftdaemon
