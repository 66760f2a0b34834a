// Tested by `./book test --only remedies`.
#include "kv/snapshot_command.hpp"

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>

#include "base/text.hpp"
#if STAGE >= API
#include "raftdaemon/data_dir.hpp"
#endif
#include "kv/store.hpp"
#include "raftdaemon/bootstrap.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/restore_steps.hpp"
#include "raftdaemon/snapshot_usage.hpp"
#include "rafthttp/format.hpp"
#include "server/recovery/backup.hpp"
#include "server/storage/state.hpp"

namespace kv {
namespace {

using base::text;

constexpr raftdaemon::SnapshotHelp kHelp{
    .program = "raftkv",
    .sources =
        "  a backup, as returned by GET /snapshot\n"
        "  the data directory of a stopped raftkv\n"};

raftpb::Snapshot read(const std::string& source, std::string_view command) {
  std::error_code ignored;
  if (std::filesystem::is_directory(source, ignored)) {
    Store store;
    return raftdaemon::readDataDirectory(source, raftdaemon::Flags(), command, store);
  }
#if STAGE >= API
  raftdaemon::rejectForeignBackup(raftdaemon::Flags(), source, command);
#endif
  const std::ifstream file(source, std::ios::binary);
  if (!file) raftdaemon::failToRead(source, {errno, std::generic_category()});
  std::ostringstream bytes;
  bytes << file.rdbuf();
  const auto state = server::readBackup(bytes.str());
  if (state) return *state;
  if (state.error() == std::errc::invalid_argument) {
    raftdaemon::fail(
        text(source, " is not a backup"),
        "give a file saved from GET /snapshot, or a stopped member's --data-dir");
  }
  raftdaemon::fail(text(source, " is damaged or truncated"), "use another backup");
}

void load(const std::string& source, const raftpb::Snapshot& state, Store& store) {
  const unsigned format = server::formatOfState(state.data);
  if (format > store.newestFormat()) {
    const base::Error newer = rafthttp::newerFormat(format);
    raftdaemon::fail(text(source, ": ", newer.message()),
                     raftdaemon::remedyFor(newer, ""));
  }
  server::Cluster cluster;
  server::State(cluster, store).restore(state.data);
}

void status(const std::string& source) {
  const raftpb::Snapshot state = read(source, "status");
  Store store;
  load(source, state, store);
  const Store::Size size = store.size();
  std::puts(text(source, ": ", size.keys, " keys, ", size.bytes, " bytes, up to entry ",
                 state.metadata.index, " of term ", state.metadata.term, ", hash ",
                 raft::hex(*store.stateHash()))
                .c_str());
}

void restore(const std::string& source, const raftdaemon::Flags& flags) {
  const raftpb::Snapshot state = read(source, "restore");
  Store store;
  load(source, state, store);
  const auto members = raftdaemon::readCluster(
      flags, server::membersFor(state, flags.initialCluster, flags.initialClusterToken));
  const server::Identity identity = raftdaemon::identityFromFlags(
      flags, members, {.urls = raftdaemon::ownPeerUrls(flags, members)});
  raftdaemon::writeDataDirectory(
      source, flags, text(store.size().keys, " keys"), [&](fs::Directory& directory) {
        return server::beginWith(state, members, identity, directory, store);
      });
}

}  // namespace

int runSnapshotCommand(int argc, char** argv) {
  raftdaemon::SnapshotArguments arguments =
      raftdaemon::parseSnapshotArguments(argc, argv, kHelp);
  raftdaemon::rejectFlagsOfStatus(arguments);
  if (arguments.isRestore) {
    restore(arguments.source, raftdaemon::parseRestoreFlags(arguments));
  } else {
    status(arguments.source);
  }
  return 0;
}

}  // namespace kv
