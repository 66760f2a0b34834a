// Applies an entry as the cluster's etcds have applied it: see apply/old_rules.hpp.
// Tested by backend/among_etcds_test.cpp.
#include <cstdint>
#include <limits>
#include <optional>
#include <variant>

#include "apply/etcd_limits.hpp"
#include "apply/old_rules.hpp"
#include "backend/backend.hpp"
#include "base/check.hpp"
#include "server/version/etcd_fixes.hpp"

namespace backend {
namespace {

using apply::OldRule;
using server::EtcdFix;

EtcdFix fixOf(OldRule rule) {
  switch (rule) {
    case OldRule::LongPassword:
      return EtcdFix::LongPassword;
    case OldRule::PlainPassword:
      return EtcdFix::HashedPassword;
    case OldRule::EmptyRange:
      return EtcdFix::PermissionRange;
    case OldRule::UntypedAlarm:
      return EtcdFix::UntypedAlarm;
    case OldRule::StaleRoot:
      break;
  }
  return EtcdFix::RootRevokes;
}

// A proposer has applied only earlier entries, so its auth revision cannot be ahead of a
// member that has applied them alike. The largest revision means "any revision".
bool isAhead(const apply::pb::RequestHeader& header, const auth::Store& store) {
  return header.authRevision > store.revision() &&
         header.authRevision != std::numeric_limits<std::uint64_t>::max();
}

}  // namespace

// The etcds may have been upgraded since they applied the entry, so a rejection by the
// newest rules is a guess. The member stops if a later entry disproves the guess.
bool Backend::applyAmongEtcds(const raftpb::Entry& entry,
                              const server::AskEtcds& askEtcds) {
  const apply::pb::InternalRaftRequest outline = apply::outlineOf(entry.data.view());
  if (mayHaveMissedAuthChange_ && isAhead(outline.header, *authStore())) {
    if (stop_) stop_(entry.index, auth::Errc::RevisionBehind);
    RAFT_CHECK(false, "a member must stop if its users and roles differ");
  }
  const bool isOfAuth = !std::holds_alternative<std::monostate>(outline.auth);
  if (!isOfAuth && std::holds_alternative<std::monostate>(outline.request)) {
    apply(entry);  // the common case, in which the user's name is the only string
    return static_cast<bool>(apply::checkNameForEtcd(outline.header.username));
  }
  const std::optional<OldRule> rule = read([&](const apply::State& state) {
    if (entry.index <= state.consistentIndex) return std::optional<OldRule>();
    return apply::oldRuleFor(state, outline);
  });
  const std::optional<bool> isOld = rule ? askEtcds(fixOf(*rule)) : std::nullopt;
  if (isOld) {
    if (isOfAuth && !*isOld) mayHaveMissedAuthChange_ = true;
    const csp::MutexLock lock(lock_);
    contents_.state.etcdsFollowOldRule = isOld;
  }
  apply(entry);
  return isOld.value_or(false) || apply::checkStringsForEtcd(outline);
}

}  // namespace backend
