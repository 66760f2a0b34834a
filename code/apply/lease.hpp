// Leases in the state machine: a lease exists from the entry that grants it to the entry
// that revokes it, and its keys are deleted with it. This code never reads a clock.
//
// etcd: Grant, Revoke and Checkpoint in server/lease/lessor.go. Tested by
// apply/apply_test.cpp.
#pragma once

#include "apply/state.hpp"
#include "etcdserverpb/lease.hpp"

namespace apply {

/// Creates a lease. The member that proposes the request must already have chosen the ID.
Result<pb::LeaseGrantResponse> grant(State& state, const pb::LeaseGrantRequest& r);

/// Removes a lease and deletes all of its keys in one revision.
Result<pb::LeaseRevokeResponse> revoke(State& state, const pb::LeaseRevokeRequest& r);

/// Records the remaining TTL of each listed lease that still exists.
void checkpoint(State& state, const pb::LeaseCheckpointRequest& r);

}  // namespace apply
