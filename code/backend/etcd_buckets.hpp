// Prepares a database for an etcd that will read it.
//
// Tested by backend/etcd_buckets_test.cpp.
#pragma once

#include "backend/database.hpp"
#include "server/storage/application.hpp"

namespace backend {

/// Adds `rows`, a result of server::bucketsOf, to `database`. If the database is ahead of
/// the rows, it keeps its own consistent index and term, or entries would be applied
/// twice.
void addBuckets(Database& database, const server::Buckets& rows);

/// Removes the remaining TTL from every lease. etcd does not clear a checkpoint when it
/// renews the lease, so the lease would end early after the next change of leader.
void clearCheckpoints(Database& database);

}  // namespace backend
