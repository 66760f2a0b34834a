// Removes the buckets that describe the cluster from a database that is being loaded.
//
// Tested by backend/database_test.cpp.
#pragma once

#include "apply/state.hpp"
#include "backend/database.hpp"

namespace backend {

/// Removes the buckets, after copying what `state` needs from them. The server reads the
/// membership from the snapshot's own data instead.
inline void takeClusterBuckets(Database& database, [[maybe_unused]] apply::State& state) {
#if STAGE >= JOIN_ETCD
  state.clusterVersion = database.buckets["cluster"]["clusterVersion"];
#endif
  for (const char* name : {"members", "members_removed", "cluster"}) {
    database.buckets.erase(name);
  }
}

}  // namespace backend
