// Cluster version: the oldest version among the members.
//
// No member may use a feature that an older member does not understand, so all members
// follow the oldest version. A member that joins an existing cluster reports no newer
// version than that.
//
// etcd: decideClusterVersion in server/etcdserver/version/monitor.go. Tested by
// server/version/cluster_version_test.cpp.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "rafthttp/config.hpp"
#include "server/membership/cluster.hpp"

namespace server {

/// Queries the other members and returns the oldest version, including this member's.
/// Returns nothing if a member does not respond, because it could be the oldest.
std::optional<std::string> decideClusterVersion(const std::vector<MemberInfo>& members,
                                                const rafthttp::Config& config);

/// Returns whether some members respond and none has `data` in its version string. Such
/// members store a different kind of state, which our snapshots would corrupt.
bool haveOtherData(const std::vector<MemberInfo>& members, const rafthttp::Config& config,
                   std::string_view data);

}  // namespace server
