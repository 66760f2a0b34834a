// Permissions: which keys a request needs, and whether its user may access them.
//
// A write is checked when its entry is applied, because only then do all members have the
// same users and roles. A read has no entry, so the member that serves it checks it.
//
// etcd: server/etcdserver/apply/auth.go. Tested by apply/permissions_test.cpp.
#pragma once

#include <cstdint>

#include "apply/state.hpp"
#include "auth/store.hpp"
#include "etcdserverpb/raft_internal.hpp"

namespace apply {

/// Returns the user and the auth revision that the proposer recorded in an entry.
auth::AuthInfo authInfoOf(const pb::RequestHeader& header);

/// Returns an error if the user may not send `request`. A transaction needs the
/// permissions for both of its branches. Requests that access no key always pass.
Error checkPermissions(const State& state, const auth::AuthInfo& info,
                       const pb::Request& request);

/// Performs checkPermissions for a range or a read-only transaction, for which the auth
/// store is the only state that matters.
Error checkRead(const auth::Store& store, const auth::AuthInfo& info,
                const pb::Request& request);

/// Returns an error unless the user has `access` to every key of the lease. A lease that
/// does not exist has no keys.
Error checkLease(const State& state, const auth::AuthInfo& info, std::int64_t id,
                 auth::Access access);

/// Returns whether the auth store adds only a small amount of work to applying `entry`.
/// See apply/cost.hpp.
bool isSmallToAuthorize(const State& state, const pb::InternalRaftRequest& entry);

}  // namespace apply
