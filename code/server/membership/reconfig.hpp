// Reconfig: checks that a membership change leaves a quorum of active members.
//
// If one of three members is down, the other two are a quorum. After adding a fourth that
// is not running yet, two are no longer a quorum. Nothing can be committed then, not even
// a change that would undo the addition.
//
// etcd: --strict-reconfig-check; mayAddMember, mayPromoteMember and mayRemoveMember in
// server/etcdserver/server.go. Tested by server/membership/reconfig_test.cpp.
#pragma once

#include <functional>
#include <vector>

#include "server/membership/cluster.hpp"

namespace server {

/// Returns whether the member `id` is currently reachable.
using IsActive = std::function<bool(raft::NodeId id)>;

/// Returns whether the active voters are still a majority after the change. A cluster
/// with one voter may always add a second, because it could not grow otherwise.
bool keepsQuorum(std::vector<MemberInfo> members, raftpb::ConfChangeType type,
                 const MemberInfo& changed, const IsActive& isActive);

}  // namespace server
