// The requests that some releases of etcd apply differently from others.
//
// etcd has corrected several rules in patch releases, and its log does not say which rule
// a member follows. raftetcd follows the newest. While an older etcd is a member,
// raftetcd rejects the affected requests before it proposes them, so that they never
// reach the log. It cannot protect the cluster from such a request that a client sends to
// that etcd. server/version/etcd_fixes.hpp lists the releases.
//
// Tested by etcdserver/peers/etcd_differences_test.cpp.
#pragma once

#include <string>

#include "base/error.hpp"
#include "etcdserverpb/raft_internal.hpp"
#include "server/version/etcd_fixes.hpp"

namespace etcdserver {

/// Returns the message that rejects `request` if the members might apply it differently
/// whichever user sends it, and otherwise "".
std::string disagreementAbout(const server::Versions& versions,
                              const etcdserverpb::Request& request);

/// Prepares a valid request for the log in a way that every release of etcd needs, even
/// if no etcd is a member yet. Returns DuplicateKey for a transaction that may delete
/// to the end of the keyspace and then put a key in that range, which etcd can lose.
base::Error prepareForEtcd(etcdserverpb::Request& request);

/// Returns whether such a put also keeps the deleted key's value or lease. etcd cannot
/// apply that transaction, whereas it applies the others that prepareForEtcd() rejects.
bool keepsDeletedKey(const etcdserverpb::Request& request);

/// Returns whether `request` is a transaction that writes, and that names a range whose
/// end is below its start. Whether etcd permits that range to a user who lacks the role
/// root depends on the shape of a tree in its memory, so no other member can predict it.
bool writesWithReversedRange(const etcdserverpb::Request& request);

/// Returns whether a member is, or may be, an etcd 3.4.
bool hasEtcd34(const server::Versions& versions);

/// Returns whether an entry must carry a new password as plain text next to its hash.
/// etcd 3.4 does not know the field for the hash, and would store an empty password.
bool needsPlainPassword(const server::Versions& versions);

}  // namespace etcdserver
