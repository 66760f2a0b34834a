// Applies an entry on behalf of the user in its header: either a request of the Auth
// service, or another request after its permissions have been checked.
//
// A change never modifies the store in State::auth. It replaces the pointer with a
// changed copy, so that other threads can keep using the old store without a lock.
//
// etcd: server/etcdserver/apply/auth.go. Tested by apply/auth_test.cpp.
#pragma once

#include "apply/apply.hpp"
#include "auth/hooks.hpp"

namespace apply {

/// Returns whether `request` has a plain password that each member must hash.
bool needsPasswordHash(const pb::AuthRequest& request);

/// Applies the request in `entry` if its user is permitted to send it. A rejected request
/// leaves the state unchanged. `hash` must be set if needsPasswordHash(entry.auth).
Outcome applyAuthorized(State& state, const pb::InternalRaftRequest& entry,
                        ResponseBudget* budget, const auth::HashPassword& hash);
#if STAGE >= JOIN_ETCD

/// Returns the error with which an alarm or a missing permission would make
/// applyAuthorized() reject `entry`.
Error checkAuthorized(const State& state, const pb::InternalRaftRequest& entry);
#endif

}  // namespace apply
