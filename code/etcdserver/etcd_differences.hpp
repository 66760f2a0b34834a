// The requests that some releases of etcd apply differently from others.
//
// etcd has corrected several rules in patch releases, and its log does not say which rule
// a member follows. raftetcd follows the newest. While an older etcd is a member,
// raftetcd rejects the affected requests before it proposes them, so that they never
// reach the log. It cannot protect the cluster from such a request that a client sends to
// that etcd.
//
// Tested by etcdserver/etcd_differences_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "etcdserverpb/raft_internal.hpp"
#include "server/versions.hpp"

namespace etcdserver {

/// The rules that older releases of etcd lack.
enum class EtcdFix : std::uint8_t {
  RangeInWrite,         ///< Every member checks the revision of a range in a transaction.
  NestedPutNeedsSpace,  ///< NOSPACE rejects a put in a nested transaction.
  PermissionRange,      ///< A permission with an empty or reversed range is rejected.
  NestedPermissions,    ///< A nested transaction needs permissions.
  TxnPutPermissions,    ///< So do prev_kv and the lease of a put in a transaction.
};

/// Returns whether the release `etcd` has `fix`.
bool hasFix(const server::Release& etcd, EtcdFix fix);

/// Returns whether a member is, or may be, an etcd that lacks `fix`.
bool someEtcdLacks(const server::Versions& versions, EtcdFix fix);

/// Returns a warning for each fix that `etcd` lacks, with the releases that have the fix.
std::vector<std::string> warningsAbout(const server::Release& etcd);

/// Returns the message that rejects `request` if the members might apply it differently
/// whichever user sends it, and otherwise "".
std::string disagreementAbout(const server::Versions& versions,
                              const etcdserverpb::Request& request);

/// Returns whether an etcd would skip some of the permission checks for `request`. The
/// proposer must then check the permissions itself.
bool needsEarlyPermissionCheck(const server::Versions& versions,
                               const etcdserverpb::Request& request);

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
