// Finds data that a member would overlook, because it is beside the data directory or in
// etcd's part of it.
//
// A member that starts in a new directory is healthy and has no keys, and its ID depends
// only on its flags. Nothing else would show that the operator meant another directory.
//
// Tested by raftdaemon/owner_test.cpp and `./book test --only remedies`.
#pragma once

#include <string>
#include <vector>

#include "raftdaemon/flags.hpp"

namespace raftdaemon {

/// Exits if `flags.dataDir` has no log, and a directory beside it shows that the operator
/// expects data: etcd's default directory, or an unfinished conversion. raftetcd also
/// exits if the directory has etcd's data beside its own. Creates nothing.
void rejectOverlookedData(const Flags& flags);

/// Returns a warning for each other store in or beside `flags.dataDir` that the operator
/// may expect this member to use.
std::vector<std::string> findUnusedData(const Flags& flags);

}  // namespace raftdaemon
