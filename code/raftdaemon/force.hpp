// The flag --force-new-cluster: see server/recovery/force.hpp.
//
// Tested by raftdaemon/process_test.cpp and `./book test --only remedies`.
#pragma once

#include "fs/directory.hpp"
#include "raft/logger.hpp"
#include "raftdaemon/flags.hpp"
#include "server/storage/application.hpp"

namespace raftdaemon {

/// If the flag is set, removes all other members from the cluster in `directory`, and
/// from the --initial-* flags. Exits if the data is damaged or this member cannot be the
/// only one, and returns other errors of the directory.
base::Error applyForceFlag(Flags& flags, fs::Directory& directory,
                           const server::Application& application,
                           const raft::Logger& logger);

}  // namespace raftdaemon
