// A design that looks sufficient but is not: the member that receives a write checks the
// permissions, and all members then apply the entry without another check.
//
// The receiving member may not have applied a revocation that is already committed, and
// another revocation may enter the log between the check and the write. Tested by
// apply/permissions_test.cpp, which shows a write by a user whose role was revoked.
#pragma once

#include <string>

#include "apply/apply.hpp"
#include "apply/permissions.hpp"

namespace apply {

/// Decides whether to propose `request`, using only the state of the receiving member.
inline Error naiveAdmit(const State& local, const std::string& username,
                        const pb::Request& request) {
  return checkPermissions(local, {username, local.auth->revision()}, request);
}

/// Applies an entry without examining its user, because naiveAdmit has accepted it.
inline Outcome naiveApply(State& state, const pb::InternalRaftRequest& entry) {
  return applyRequest(state, entry.request);
}

}  // namespace apply
