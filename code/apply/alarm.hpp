// Alarms: what one member has found out counts when it stands in the log.
//
// Whether a database is full depends on a flag, which is each member's own. So no member
// refuses an entry because its database is full. It proposes an alarm, and from that
// entry on all members refuse the same requests.
//
// etcd: capped.go and corrupt.go in server/etcdserver/apply. Tested by
// apply/apply_test.cpp.
#pragma once

#include "apply/state.hpp"
#include "etcdserverpb/raft_internal.hpp"

namespace apply {

/// Lists alarms, raises one, or ends it.
pb::AlarmResponse alarm(State& state, const pb::AlarmRequest& r);

/// Does it need room?
bool grows(const pb::Request& request);

/// Why an alarm forbids this; or nothing.
Error checkAlarms(const State& state, const pb::Request& request);

}  // namespace apply
