// The commands of raftetcd that work on files and start no member.
#pragma once

#include <optional>

#if STAGE >= JOIN_ETCD
#include "etcdserver/convert/command.hpp"
#endif
#include "etcdserver/restore/restore.hpp"
#include "raftdaemon/flags.hpp"
#include "raftdaemon/snapshot_usage.hpp"

namespace etcdserver {

/// Runs the command that the arguments name and returns its exit status, or returns
/// nothing if the arguments are the flags of a member.
inline std::optional<int> runOfflineCommand(int argc, char** argv,
                                            const raftdaemon::Flags& defaults) {
#if STAGE >= JOIN_ETCD
  if (convert::isCommand(argc, argv)) return convert::runCommand(argc, argv, defaults);
#endif
  if (!raftdaemon::isSnapshotCommand(argc, argv)) return std::nullopt;
  return runSnapshotCommand(argc, argv, defaults);
}

}  // namespace etcdserver
