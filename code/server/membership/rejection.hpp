// The reasons for which Cluster::allows rejects a membership change.
//
// etcd: the errors of ValidateConfigurationChange in server/etcdserver/api/membership.
// Tested by server/server_members_test.cpp.
#pragma once

#include <system_error>
#include <vector>

#include "base/error.hpp"
#include "server/membership/cluster.hpp"

namespace server {

/// Why a membership change is invalid. The messages are etcd's.
enum class ChangeRejection {
  MemberNotFound = 1,  ///< The change names a member that does not exist.
  PeerUrlExists,       ///< Another member has one of the peer URLs.
  TooManyLearners,     ///< The cluster has reached its limit of learners.
  LastVoter,           ///< No voter would remain.
#if STAGE >= JOIN_ETCD
  UndecidedLearner,  ///< See Cluster::undecidedLearners. etcd has no such error.
#endif
};

/// Makes `ChangeRejection` usable wherever an Error is expected.
base::Error make_error_code(ChangeRejection reason) noexcept;

/// Returns the reason for a change that Cluster::allows has rejected for `members`.
base::Error whyRejected(const std::vector<MemberInfo>& members,
                        raftpb::ConfChangeType type, const MemberInfo& changed);

}  // namespace server

template <>
struct std::is_error_code_enum<server::ChangeRejection> : std::true_type {};
