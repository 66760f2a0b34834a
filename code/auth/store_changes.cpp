// The methods that change a store. Each one checks its conditions in etcd's order and
// counts revisions as etcd does: a member whose revision differed would reject writes
// that the other members apply. Tested by auth/store_test.cpp.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "auth/password.hpp"
#include "auth/store.hpp"

namespace auth {
namespace {

Error setPassword(pb::User& user, NewPassword password, const HashPassword& hash) {
  if (user.options && user.options->noPassword) return {};
  Result<std::string> selected = selectPassword(password, hash);
  if (!selected) return selected.error();
  user.password = *std::move(selected);
  return {};
}

}  // namespace

Error Store::enable() {
  if (isEnabled()) return {};
  if (findUser(kRoot) == nullptr) return Errc::RootUserNotExist;
  if (!hasRole(kRoot, kRoot)) return Errc::RootRoleNotExist;
  enabled_ = true;
  return {};
}

Error Store::disable() {
  if (!isEnabled()) return {};
  enabled_ = false;
  ++revision_;
  return {};
}

Error Store::userAdd(const pb::AuthUserAddRequest& r, const HashPassword& hash) {
  if (r.name.empty()) return Errc::UserEmpty;
  if (findUser(r.name) != nullptr) return Errc::UserAlreadyExist;
  pb::User user{.name = r.name, .options = r.options.value_or(pb::UserAddOptions())};
  if (const Error error = setPassword(user, {r.password, r.hashedPassword}, hash)) {
    return error;
  }
  users_.emplace(r.name, std::move(user));
  ++revision_;
  return {};
}

Error Store::userDelete(const pb::AuthUserDeleteRequest& r) {
  if (isEnabled() && r.name == kRoot) return Errc::InvalidAuthMgmt;
  if (users_.erase(r.name) == 0) return Errc::UserNotFound;
  ++revision_;
  return {};
}

Error Store::userChangePassword(const pb::AuthUserChangePasswordRequest& r,
                                const HashPassword& hash) {
  const auto found = users_.find(r.name);
  if (found == users_.end()) return Errc::UserNotFound;
  pb::User& user = found->second;
  if (const Error error = setPassword(user, {r.password, r.hashedPassword}, hash)) {
    return error;
  }
  ++revision_;
  return {};
}

Error Store::userGrantRole(const pb::AuthUserGrantRoleRequest& r) {
  const auto user = users_.find(r.user);
  if (user == users_.end()) return Errc::UserNotFound;
  if (r.role != kRoot && findRole(r.role) == nullptr) return Errc::RoleNotFound;
  if (hasRole(r.user, r.role)) return {};
  std::vector<pb::Text>& roles = user->second.roles;
  roles.insert(std::ranges::lower_bound(roles, r.role), r.role);
  ++revision_;
  return {};
}

Error Store::userRevokeRole(const pb::AuthUserRevokeRoleRequest& r) {
  if (isEnabled() && r.name == kRoot && r.role == kRoot) return Errc::InvalidAuthMgmt;
  const auto user = users_.find(r.name);
  if (user == users_.end()) return Errc::UserNotFound;
  if (std::erase(user->second.roles, r.role) == 0) return Errc::RoleNotGranted;
  ++revision_;
  return {};
}

Error Store::roleAdd(const pb::AuthRoleAddRequest& r) {
  if (r.name.empty()) return Errc::RoleEmpty;
  if (findRole(r.name) != nullptr) return Errc::RoleAlreadyExist;
  putRole({.name = r.name});
  ++revision_;
  return {};
}

Error Store::roleDelete(const pb::AuthRoleDeleteRequest& r) {
  if (isEnabled() && r.role == kRoot) return Errc::InvalidAuthMgmt;
  if (roles_.erase(r.role) == 0) return Errc::RoleNotFound;
  for (auto& [name, user] : users_) std::erase(user.roles, r.role);
  ++revision_;
  return {};
}

// Like etcd, this compares the range with only the first permission that starts at the
// same key. A later permission with the same range is duplicated instead of changed.
// Permissions with equal keys stay in the order of their grants. etcd's sort guarantees
// that order only for roles with at most 12 permissions.
Error Store::roleGrantPermission(const pb::AuthRoleGrantPermissionRequest& r) {
  if (!r.perm) return Errc::PermissionNotGiven;
  const pb::Permission& perm = *r.perm;
  if (!isValidPermissionRange(perm.key, perm.rangeEnd)) return Errc::InvalidAuthMgmt;
  const pb::Role* found = findRole(r.name);
  if (found == nullptr) return Errc::RoleNotFound;

  pb::Role role = *found;
  std::vector<pb::Permission>& all = role.keyPermission;
  const auto first = std::ranges::lower_bound(all, perm.key, {}, &pb::Permission::key);
  if (first != all.end() && first->key == perm.key && first->rangeEnd == perm.rangeEnd) {
    first->permType = perm.permType;
  } else {
    all.insert(std::ranges::upper_bound(all, perm.key, {}, &pb::Permission::key), perm);
  }
  putRole(std::move(role));
  ++revision_;
  return {};
}

Error Store::roleRevokePermission(const pb::AuthRoleRevokePermissionRequest& r) {
  const pb::Role* found = findRole(r.role);
  if (found == nullptr) return Errc::RoleNotFound;
  pb::Role role = *found;
  const auto matches = [&r](const pb::Permission& perm) {
    return perm.key == r.key && perm.rangeEnd == r.rangeEnd;
  };
  if (std::erase_if(role.keyPermission, matches) == 0) return Errc::PermissionNotGranted;
  putRole(std::move(role));
  ++revision_;
  return {};
}

}  // namespace auth
