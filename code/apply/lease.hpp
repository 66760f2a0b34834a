// Leases in the log: a lease is there from one entry to another, and its keys go with it.
// No clock is asked.
//
// etcd: Grant, Revoke and Checkpoint in server/lease/lessor.go. Tested by
// apply/apply_test.cpp.
#pragma once

#include "apply/state.hpp"
#include "etcdserverpb/lease.hpp"

namespace apply {

/// Whoever proposes it has chosen the id.
Result<pb::LeaseGrantResponse> grant(State& state, const pb::LeaseGrantRequest& r);

/// Deletes its keys, all in one revision.
Result<pb::LeaseRevokeResponse> revoke(State& state, const pb::LeaseRevokeRequest& r);

/// Notes what is left of those leases that are still there.
void checkpoint(State& state, const pb::LeaseCheckpointRequest& r);

}  // namespace apply
