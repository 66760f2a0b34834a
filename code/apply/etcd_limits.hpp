// The limits that an entry must keep, so that both etcd and raftetcd can apply it.
//
// Tested by apply/old_rules_test.cpp.
#pragma once

#include <cstddef>
#include <string_view>

#include "base/error.hpp"
#include "etcdserverpb/raft_internal.hpp"

namespace apply {

/// The maximum number of transactions that an entry may nest in each other. An etcd
/// commits up to --max-txn-ops of them. Decoding and applying are recursive, so a member
/// stops at a deeper entry before its stack overflows.
inline constexpr int kMaxNestedTxns = 2048;

/// The maximum size of a key in etcd's database. Users and roles are stored by name, and
/// etcd exits if it cannot store one.
inline constexpr std::size_t kMaxNameBytes = 32'768;

/// Returns an error if etcd cannot store a user or a role with this name, or if etcd 3.7
/// cannot decode the name.
base::Error checkNameForEtcd(std::string_view name);

/// Returns an error if an etcd would stop at `entry` because of one of its strings.
base::Error checkStringsForEtcd(const etcdserverpb::InternalRaftRequest& entry);

/// Decodes an entry's header, and its request if that concerns users, roles or alarms, or
/// revokes a lease. It skips the other requests, so it is fast and needs little stack.
/// The result is empty if the entry is malformed.
etcdserverpb::InternalRaftRequest outlineOf(std::string_view entry);

}  // namespace apply
