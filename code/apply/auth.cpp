// Tested by apply/auth_test.cpp.
#include "apply/auth.hpp"

#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "apply/alarm.hpp"
#if STAGE >= JOIN_ETCD
#include "apply/etcd34.hpp"
#include "apply/old_rules.hpp"
#endif
#include "apply/permissions.hpp"
#include "auth/password.hpp"
#include "auth/store.hpp"

namespace apply {
namespace {

using auth::Store;
using EventKind = auth::Event::Kind;

// Managing users and roles needs the role root. The exceptions are that anyone may ask
// for the status or authenticate, and that users may read their own user and roles.
Error checkManagement(const Store& store, const auth::AuthInfo& info,
                      const pb::AuthRequest& request) {
  if (std::holds_alternative<pb::AuthStatusRequest>(request)) return {};
  if (std::holds_alternative<pb::InternalAuthenticateRequest>(request)) return {};
  const auto* user = std::get_if<pb::AuthUserGetRequest>(&request);
  if (user != nullptr && user->name == info.username) return {};
  const auto* role = std::get_if<pb::AuthRoleGetRequest>(&request);
  if (role != nullptr && store.hasRole(info.username, role->role)) return {};
  return store.checkAdmin(info);
}

// Adding a request type without an overload here is a compile error.
struct AuthDispatch {
  State& state;
  const auth::HashPassword& hash;

  pb::ResponseHeader header() const { return {.revision = state.kv.currentRev()}; }

  // Calls `method` on a copy of the store, which replaces the store if it has changed.
  Outcome change(auto method, const auto&... arguments) {
    Store next = *state.auth;
    if (const Error error = (next.*method)(arguments...)) return {.refusal = error};
    if (next.revision() != state.auth->revision() ||
        next.isEnabled() != state.auth->isEnabled()) {
      state.auth = std::make_shared<const Store>(std::move(next));
    }
    return {.authResponse = pb::AuthChangeResponse{header()}};
  }

  // Attaches an event to `outcome`, unless the request was rejected.
  Outcome withEvent(Outcome outcome, EventKind kind, const std::string& username = {},
                    const std::string& simpleToken = {}) const {
    if (outcome.refusal) return outcome;
    outcome.authEvent = {kind, state.consistentIndex, username, simpleToken, state.auth};
    return outcome;
  }

  Outcome operator()(std::monostate) { return {}; }
  Outcome operator()(const pb::AuthEnableRequest&) {
    if (state.auth->isEnabled()) return change(&Store::enable);
    return withEvent(change(&Store::enable), EventKind::Enabled);
  }
  Outcome operator()(const pb::AuthDisableRequest&) {
    if (!state.auth->isEnabled()) return change(&Store::disable);
    return withEvent(change(&Store::disable), EventKind::Disabled);
  }
  Outcome operator()(const pb::AuthUserAddRequest& r) {
    return change(&Store::userAdd, r, hash);
  }
  Outcome operator()(const pb::AuthUserDeleteRequest& r) {
    return withEvent(change(&Store::userDelete, r), EventKind::UserDeleted, r.name);
  }
  Outcome operator()(const pb::AuthUserChangePasswordRequest& r) {
    return withEvent(change(&Store::userChangePassword, r, hash),
                     EventKind::PasswordChanged, r.name);
  }
  Outcome operator()(const pb::AuthUserGrantRoleRequest& r) {
    return change(&Store::userGrantRole, r);
  }
  Outcome operator()(const pb::AuthUserRevokeRoleRequest& r) {
    return change(&Store::userRevokeRole, r);
  }
  Outcome operator()(const pb::AuthRoleAddRequest& r) {
    return change(&Store::roleAdd, r);
  }
  Outcome operator()(const pb::AuthRoleDeleteRequest& r) {
    return change(&Store::roleDelete, r);
  }
  Outcome operator()(const pb::AuthRoleGrantPermissionRequest& r) {
    return change(&Store::roleGrantPermission, r);
  }
  Outcome operator()(const pb::AuthRoleRevokePermissionRequest& r) {
    return change(&Store::roleRevokePermission, r);
  }

  // The proposing member has verified the password, but the user may have been deleted
  // since. The token is not replicated state, so that member adds it to the response.
  Outcome operator()(const pb::InternalAuthenticateRequest& r) {
    const Error error = state.auth->passwordHash(r.name).error();
    if (error == auth::Errc::NoPasswordUser) return {.refusal = auth::Errc::AuthFailed};
    if (error) return {.refusal = error};
    return withEvent({.authResponse = pb::AuthenticateResponse{header()}},
                     EventKind::Authenticated, r.name, r.simpleToken);
  }

  Outcome operator()(const pb::AuthStatusRequest&) {
    return {.authResponse = pb::AuthStatusResponse{header(), state.auth->isEnabled(),
                                                   state.auth->revision()}};
  }
  Outcome operator()(const pb::AuthUserGetRequest& r) {
    const pb::User* user = state.auth->findUser(r.name);
    if (user == nullptr) return {.refusal = auth::Errc::UserNotFound};
    return {.authResponse = pb::AuthUserGetResponse{header(), user->roles}};
  }
  Outcome operator()(const pb::AuthRoleGetRequest& r) {
    const pb::Role* role = state.auth->findRole(r.role);
    if (role == nullptr) return {.refusal = auth::Errc::RoleNotFound};
    pb::AuthRoleGetResponse response{header(), role->keyPermission};
    if (r.role == auth::kRoot) {  // root may access all keys, whatever was granted to it
      response.perm = {{pb::PermissionType::ReadWrite, "", std::string(1, '\0')}};
    }
    return {.authResponse = std::move(response)};
  }
  Outcome operator()(const pb::AuthUserListRequest&) {
    return {.authResponse = pb::AuthUserListResponse{header(), state.auth->userNames()}};
  }
  Outcome operator()(const pb::AuthRoleListRequest&) {
    return {.authResponse = pb::AuthRoleListResponse{header(), state.auth->roleNames()}};
  }
};

}  // namespace

bool needsPasswordHash(const pb::AuthRequest& request) {
  if (const auto* r = std::get_if<pb::AuthUserAddRequest>(&request)) {
    return auth::NewPassword{r->password, r->hashedPassword}.needsHash();
  }
  const auto* r = std::get_if<pb::AuthUserChangePasswordRequest>(&request);
  return r != nullptr && auth::NewPassword{r->password, r->hashedPassword}.needsHash();
}

#if STAGE >= JOIN_ETCD
Error checkAuthorized(const State& state, const pb::InternalRaftRequest& entry) {
  const auth::AuthInfo info = authInfoOf(entry.header);
  if (!std::holds_alternative<std::monostate>(entry.auth)) {
    return checkManagement(*state.auth, info, entry.auth);
  }
  const Error error = checkAlarms(state, entry.request);
  return error ? error : checkPermissions(state, info, entry.request);
}

#endif
// As in etcd, an alarm takes precedence over a missing permission, and no alarm blocks a
// request of the Auth service.
Outcome applyAuthorized(State& state, const pb::InternalRaftRequest& entry,
                        ResponseBudget* budget, const auth::HashPassword& hash) {
#if STAGE >= JOIN_ETCD
  followClusterVersion(state, entry);
  if (auto outcome = applyAsEtcdsDo(state, entry, hash)) return *std::move(outcome);
#endif
  const auth::AuthInfo info = authInfoOf(entry.header);
  if (!std::holds_alternative<std::monostate>(entry.auth)) {
    const Error error = checkManagement(*state.auth, info, entry.auth);
    if (error) return {.refusal = error};
    return std::visit(AuthDispatch{state, hash}, entry.auth);
  }
  Error error = checkAlarms(state, entry.request);
  if (!error) error = checkPermissions(state, info, entry.request);
  if (error) return {.refusal = error};
  return applyRequest(state, entry.request, budget);
}

}  // namespace apply
