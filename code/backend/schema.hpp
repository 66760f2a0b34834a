// The schema: which part of the state stands in which bucket.
//
//   key       revision -> KeyValue
//   meta      consistent_index, term: the last entry that is in this file
//             scheduledCompactRev, finishedCompactRev
//   lease     id -> its time to live; which keys it has, the keys say
//   alarm     who has raised which
//   auth, authUsers, authRoles          kept as they came, for whoever can use them
//   members, members_removed, cluster   empty: our snapshots name the members themselves
//
// etcd: server/storage/schema. Tested by backend/database_test.cpp.
#pragma once

#include "apply/state.hpp"
#include "backend/database.hpp"

namespace backend {

/// A state, and what came with it that we have no use for.
struct Contents {
  apply::State state = {};
  std::map<std::string, Rows> auth = {};  ///< users and roles, by bucket
};

/// Takes no time to speak of, however many keys there are.
Database databaseOf(const Contents& contents);

/// bolt::Errc::Unknown, bolt::Errc::AuthEnabled: we would not do with it what etcd does.
Result<Contents> contentsOf(Database database);

}  // namespace backend
