// The schema: which part of the state is stored in which bucket.
//
//   key       revision -> KeyValue
//   meta      consistent_index, term: the last entry that this file includes
//             scheduledCompactRev, finishedCompactRev
//   lease     ID -> TTL; the keys' records name the lease that they are attached to
//   alarm     the active alarms, each with the member that raised it
#if STAGE >= AUTH
//   auth, authUsers, authRoles          the auth store: see auth_schema.hpp
#else
//   auth, authUsers, authRoles          not used, but preserved unchanged
#endif
//   members, members_removed, cluster   empty, because our snapshots list the members
//
// etcd: server/storage/schema. Tested by backend/database_test.cpp.
#pragma once

#include "apply/state.hpp"
#include "backend/database.hpp"

namespace backend {

/// The state, together with the buckets of the file that are preserved but not used.
struct Contents {
  apply::State state = {};
#if STAGE >= AUTH
  std::map<std::string, Rows> auth = {};  ///< The auth rows that `state` does not hold.
#else
  std::map<std::string, Rows> auth = {};  ///< The users and roles, by bucket name.
#endif
};

/// Converts `contents` to buckets. The result shares the records, so the call is fast
/// even with many keys.
Database databaseOf(const Contents& contents);

#if STAGE >= AUTH
/// Converts buckets to a state. Fails with bolt::Errc::Unknown if the database uses a
/// feature of etcd that is not implemented here.
#else
/// Converts buckets to a state. Fails with bolt::Errc::Unknown or bolt::Errc::AuthEnabled
/// if the database uses a feature of etcd that is not implemented here.
#endif
Result<Contents> contentsOf(Database database);

}  // namespace backend
