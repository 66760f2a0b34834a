// Applies an entry as the cluster's etcds have applied it: see apply/old_rules.hpp.
// Tested by backend/among_etcds_test.cpp.
#include <optional>
#include <variant>

#include "apply/etcd_limits.hpp"
#include "apply/old_rules.hpp"
#include "backend/backend.hpp"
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

}  // namespace

bool Backend::applyAmongEtcds(const raftpb::Entry& entry,
                              const server::AskEtcds& askEtcds) {
  const apply::pb::InternalRaftRequest outline = apply::outlineOf(entry.data.view());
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
    const csp::MutexLock lock(lock_);
    contents_.state.etcdsFollowOldRule = isOld;
  }
  apply(entry);
  return isOld.value_or(false) || apply::checkStringsForEtcd(outline);
}

}  // namespace backend
