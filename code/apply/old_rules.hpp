// The entries whose effect depends on the release of the etcds that have applied them.
//
// The log does not name a release, so the member asks its peers, and passes the result in
// State::etcdsFollowOldRule. Without an etcd in the cluster, the newest rules apply.
//
// No old rule permits more than the newest rules do. An entry whose user lacks a
// permission is rejected, whatever an etcd does with it.
//
// Tested by apply/old_rules_test.cpp.
#pragma once

#include <cstdint>
#include <optional>

#include "apply/apply.hpp"
#include "auth/hooks.hpp"

namespace apply {

/// The ways in which older releases of etcd apply an entry differently.
enum class OldRule : std::uint8_t {
  LongPassword,   ///< A plain password of more than 72 bytes is truncated.
  PlainPassword,  ///< The hash in an entry is ignored, and an empty password is valid.
  EmptyRange,     ///< A permission with an empty or reversed range is stored.
  UntypedAlarm,   ///< An alarm of the type NONE is stored.
  StaleRoot,      ///< Root needs the current auth revision to revoke a lease with keys.
};

/// Returns the old rule that would change the effect of `entry` on `state`, if any.
std::optional<OldRule> oldRuleFor(const State& state,
                                  const pb::InternalRaftRequest& entry);

/// Applies `entry` if the etcds apply it differently from applyAuthorized(), and
/// otherwise returns nothing. It clears State::etcdsFollowOldRule.
std::optional<Outcome> applyAsEtcdsDo(State& state, const pb::InternalRaftRequest& entry,
                                      const auth::HashPassword& hash);

}  // namespace apply
