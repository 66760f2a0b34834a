// Tested by apply/old_rules_test.cpp.
#include "apply/old_rules.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "apply/auth.hpp"
#include "auth/password.hpp"

namespace apply {
namespace {

std::optional<auth::NewPassword> passwordIn(const pb::AuthRequest& request) {
  if (const auto* r = std::get_if<pb::AuthUserAddRequest>(&request)) {
    if (r->options && r->options->noPassword) return std::nullopt;
    return auth::NewPassword{r->password, r->hashedPassword};
  }
  const auto* r = std::get_if<pb::AuthUserChangePasswordRequest>(&request);
  if (r == nullptr) return std::nullopt;
  return auth::NewPassword{r->password, r->hashedPassword};
}

std::optional<OldRule> oldRuleFor(const State& state, auth::NewPassword password) {
  if (password.plain.size() > auth::kMaxPasswordBytes) return OldRule::LongPassword;
  if (password.needsHash() || state.clusterVersion > "3.4.0") return std::nullopt;
  const Result<std::string> hash = auth::selectPassword(password, {});
  if (hash && !hash->empty()) return std::nullopt;
  return OldRule::PlainPassword;
}

bool revokesWithOldRevision(const State& state, const pb::InternalRaftRequest& entry) {
  const auto* r = std::get_if<pb::LeaseRevokeRequest>(&entry.request);
  if (r == nullptr || !state.auth->isEnabled() || !state.alarms.empty()) return false;
  const auto lease = state.leases.find(r->id);
  return lease != state.leases.end() && !lease->second.keys.empty() &&
         entry.header.authRevision < state.auth->revision();
}

// The placeholder makes the store call the hash function, even for an empty password.
Outcome setPlainPassword(State& state, pb::InternalRaftRequest entry,
                         const auth::HashPassword& hash) {
  const std::string plain(
      passwordIn(entry.auth)->plain.substr(0, auth::kMaxPasswordBytes));
  const auto usePlaceholder = [](auto& r) {
    if constexpr (requires { r.hashedPassword; }) {
      r.password = "placeholder";
      r.hashedPassword.clear();
    }
  };
  std::visit(usePlaceholder, entry.auth);
  return applyAuthorized(state, entry, nullptr,
                         [&](std::string_view) { return hash(plain); });
}

// The store keeps such a permission, which permits nothing, but does not grant one.
Outcome grantEmptyRange(State& state, const pb::AuthRoleGrantPermissionRequest& r) {
  auth::Records records = state.auth->records();
  const auto role = std::ranges::find(records.roles, r.name, &pb::Role::name);
  if (role == records.roles.end()) return {.refusal = auth::Errc::RoleNotFound};
  auto& all = role->keyPermission;
  const auto same = std::ranges::equal_range(all, r.perm->key, {}, &pb::Permission::key);
  if (!same.empty() && same.front().rangeEnd == r.perm->rangeEnd) {
    same.front().permType = r.perm->permType;
  } else {
    all.insert(same.end(), *r.perm);
  }
  ++records.revision;
  state.auth = std::make_shared<const auth::Store>(std::move(records));
  return {.authResponse = pb::AuthChangeResponse{{.revision = state.kv.currentRev()}}};
}

Outcome raiseUntypedAlarm(State& state, const pb::AlarmRequest& r) {
  state.alarms.insert({r.memberId, r.alarm});
  return {.response = pb::AlarmResponse{{.revision = state.kv.currentRev()}}};
}

}  // namespace

// Every release of etcd 3.6 has the newest rules. The versions in the log have one digit
// in each place, so they can be compared as strings.
std::optional<OldRule> oldRuleFor(const State& state,
                                  const pb::InternalRaftRequest& entry) {
  if (state.clusterVersion >= "3.6.0" || checkAuthorized(state, entry)) return {};
  if (const auto password = passwordIn(entry.auth)) return oldRuleFor(state, *password);
  const auto* grant = std::get_if<pb::AuthRoleGrantPermissionRequest>(&entry.auth);
  if (grant != nullptr && grant->perm &&
      !auth::isValidPermissionRange(grant->perm->key, grant->perm->rangeEnd)) {
    return OldRule::EmptyRange;
  }
  const auto* alarm = std::get_if<pb::AlarmRequest>(&entry.request);
  if (alarm != nullptr && alarm->action == pb::AlarmAction::Activate &&
      alarm->alarm == pb::AlarmType::None && alarm->memberId != 0) {
    return OldRule::UntypedAlarm;
  }
  if (revokesWithOldRevision(state, entry)) return OldRule::StaleRoot;
  return std::nullopt;
}

std::optional<Outcome> applyAsEtcdsDo(State& state, const pb::InternalRaftRequest& entry,
                                      const auth::HashPassword& hash) {
  const std::optional<bool> isOld = std::exchange(state.etcdsFollowOldRule, {});
  const std::optional<OldRule> rule = isOld ? oldRuleFor(state, entry) : std::nullopt;
  if (!rule) return std::nullopt;
  if (!*isOld) {
    // etcd 3.4 examines the plain password even if the entry also has a hash.
    if (rule != OldRule::LongPassword || state.clusterVersion != "3.4.0") return {};
    return Outcome{.refusal = auth::Errc::NoPasswordUser};
  }
  switch (*rule) {
    case OldRule::LongPassword:
    case OldRule::PlainPassword:
      if (!hash) return std::nullopt;
      return setPlainPassword(state, entry, hash);
    case OldRule::EmptyRange:
      return grantEmptyRange(state,
                             std::get<pb::AuthRoleGrantPermissionRequest>(entry.auth));
    case OldRule::UntypedAlarm:
      return raiseUntypedAlarm(state, std::get<pb::AlarmRequest>(entry.request));
    case OldRule::StaleRoot:
      return Outcome{.refusal = auth::Errc::AuthOldRevision};
  }
  return std::nullopt;
}

}  // namespace apply
