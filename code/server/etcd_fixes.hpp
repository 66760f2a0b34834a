// The rules that etcd has corrected, and the first releases that have each correction.
//
// Tested by etcdserver/etcd_differences_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "server/versions.hpp"

namespace server {

/// The rules that older releases of etcd lack.
enum class EtcdFix : std::uint8_t {
  RangeInWrite,         ///< Every member checks the revision of a range in a transaction.
  NestedPutNeedsSpace,  ///< NOSPACE rejects a put in a nested transaction.
  PermissionRange,      ///< A permission with an empty or reversed range is rejected.
  NestedPermissions,    ///< A nested transaction needs permissions.
  TxnPutPermissions,    ///< So do prev_kv and the lease of a put in a transaction.
  PermissionChecks,     ///< Permissions are checked as raftetcd checks them.
  LongPassword,         ///< A password of more than 72 bytes is rejected.
  HashedPassword,       ///< An entry carries the hash of a password.
  RootRevokes,          ///< Root revokes a lease with any auth revision.
  UntypedAlarm,         ///< An alarm of the type NONE is ignored.
  Alarms,               ///< Any alarm type is stored, and each alarm works independently.
  LearnerUpdate,        ///< A learner whose URLs are updated is still listed as one.
  SocketPaths,          ///< A peer URL may name any Unix socket, not only HOST:PORT.
};

/// Returns whether the release `etcd` has `fix`.
bool hasFix(const Release& etcd, EtcdFix fix);

/// Returns whether a member is, or may be, an etcd that lacks `fix`.
bool someEtcdLacks(const Versions& versions, EtcdFix fix);

/// Like someEtcdLacks(), but also counts the etcds that could join at the cluster version
/// and replay the log.
bool possibleEtcdLacks(const Versions& versions, EtcdFix fix);

/// Returns the first releases that have `fix`, as in "3.6.14 or 3.7.1".
std::string releasesWith(EtcdFix fix);

/// Returns a warning for each fix whose absence from `etcd` can make members diverge.
std::vector<std::string> warningsAbout(const Release& etcd);

}  // namespace server
