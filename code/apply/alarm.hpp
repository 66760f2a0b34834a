// Alarms: a condition that one member detects takes effect through an entry in the log.
//
// Whether a database is full depends on a flag that each member sets for itself. A member
// therefore never rejects an entry because its own database is full. The member proposes
// an alarm instead, and from that entry on, all members reject the same requests.
//
// etcd: capped.go and corrupt.go in server/etcdserver/apply. Tested by
// apply/apply_test.cpp.
#pragma once

#include "apply/state.hpp"
#include "etcdserverpb/raft_internal.hpp"

namespace apply {

/// Lists, activates or deactivates alarms, as `r.action` requests.
pb::AlarmResponse alarm(State& state, const pb::AlarmRequest& r);

/// Returns whether `request` needs space: a put, a transaction with a put, or a grant.
bool grows(const pb::Request& request);

/// Returns the error with which an active alarm rejects `request`, or no error.
Error checkAlarms(const State& state, const pb::Request& request);

}  // namespace apply
