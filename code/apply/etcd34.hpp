// The rule for nested puts in a cluster of version 3.4. apply/old_rules.hpp has the rules
// that do not follow from the cluster version alone.
//
// Under the NOSPACE alarm, etcd 3.4 rejects a transaction only for a put at its top
// level. It applies a put inside a nested transaction, and no release of 3.4 corrects
// that. The cluster version is in the log, so all members switch rules at the same entry.
//
// etcd: costTxn in server/storage/quota.go. Tested by apply/etcd34_test.cpp.
#pragma once

#include <string_view>

#include "apply/state.hpp"
#include "etcdserverpb/raft_internal.hpp"

namespace apply {

/// Converts a request of etcd's v2 API. The result is empty unless the request sets the
/// cluster version.
pb::InternalRaftRequest requestOfV2(std::string_view data);

/// Updates `state` if `entry` sets the cluster version.
void followClusterVersion(State& state, const pb::InternalRaftRequest& entry);

/// Returns whether `request` is a transaction whose puts are all in nested transactions,
/// and that has at least one such put.
bool hasOnlyNestedPuts(const pb::Request& request);

}  // namespace apply
