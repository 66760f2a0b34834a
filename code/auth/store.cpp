// Loading a store, looking up users and roles, and the permission checks. Tested by
// auth/store_test.cpp.
#include "auth/store.hpp"

#include <algorithm>
#include <utility>

namespace auth {
namespace {

// etcd before 3.4.25 and 3.5.8 stored permissions with empty ranges. They permit nothing.
RangeSet keysOf(const pb::Role& role, pb::PermissionType type) {
  std::vector<Interval> intervals;
  for (const auto& [permType, key, rangeEnd] : role.keyPermission) {
    const bool applies = permType == type || permType == pb::PermissionType::ReadWrite;
    if (applies && isValidPermissionRange(key, rangeEnd)) {
      intervals.push_back(intervalOf(key, rangeEnd));
    }
  }
  return RangeSet(std::move(intervals));
}

}  // namespace

Store::Store(Records records) : enabled_(records.enabled), revision_(records.revision) {
  for (pb::User& user : records.users) {
    pb::User& stored = users_[user.name];
    stored = std::move(user);
  }
  for (pb::Role& role : records.roles) putRole(std::move(role));
}

void Store::putRole(pb::Role role) {
  IndexedRole& stored = roles_[role.name];
  stored.readable = keysOf(role, pb::PermissionType::Read);
  stored.writable = keysOf(role, pb::PermissionType::Write);
  stored.record = std::move(role);
}

Records Store::records() const {
  Records records{.enabled = enabled_, .revision = revision_};
  for (const auto& [name, user] : users_) records.users.push_back(user);
  for (const auto& [name, role] : roles_) records.roles.push_back(role.record);
  return records;
}

const pb::User* Store::findUser(std::string_view name) const {
  const auto found = users_.find(name);
  return found == users_.end() ? nullptr : &found->second;
}

const pb::Role* Store::findRole(std::string_view name) const {
  const auto found = roles_.find(name);
  return found == roles_.end() ? nullptr : &found->second.record;
}

std::vector<pb::Text> Store::userNames() const {
  std::vector<pb::Text> names;
  names.reserve(users_.size());
  for (const auto& [name, user] : users_) names.emplace_back(name);
  return names;
}

std::vector<pb::Text> Store::roleNames() const {
  std::vector<pb::Text> names;
  names.reserve(roles_.size());
  for (const auto& [name, role] : roles_) names.emplace_back(name);
  return names;
}

bool Store::hasRole(std::string_view user, std::string_view role) const {
  const pb::User* found = findUser(user);
  return found != nullptr &&
         std::binary_search(found->roles.begin(), found->roles.end(), role);
}

Result<std::string> Store::passwordHash(std::string_view name) const {
  if (!isEnabled()) return Error(Errc::AuthNotEnabled);
  const pb::User* user = findUser(name);
  if (user == nullptr) return Error(Errc::AuthFailed);
  if (user->options && user->options->noPassword) return Error(Errc::NoPasswordUser);
  return user->password;
}

Error Store::checkAdmin(const AuthInfo& info) const {
  if (!isEnabled()) return {};
  if (info.username.empty()) return Errc::UserEmpty;
  if (findUser(info.username) == nullptr) return Errc::UserNotFound;
  return hasRole(info.username, kRoot) ? Error() : Errc::PermissionDenied;
}

// An old revision is rejected because the credentials may have lost their meaning since:
// the password may have been changed, or the name may now belong to a new user.
Error Store::checkRange(const AuthInfo& info, Access access, std::string_view key,
                        std::string_view rangeEnd) const {
  if (!isEnabled()) return {};
  if (info.revision == 0) return Errc::UserEmpty;
  if (info.revision < revision_) return Errc::AuthOldRevision;
  const pb::User* user = findUser(info.username);
  if (user == nullptr) return Errc::PermissionDenied;
  if (hasRole(info.username, kRoot)) return {};

  std::vector<const RangeSet*> sets;
  for (const std::string& name : user->roles) {
    const auto role = roles_.find(name);
    if (role == roles_.end()) continue;
    sets.push_back(access == Access::Read ? &role->second.readable
                                          : &role->second.writable);
  }
  return covers(sets, intervalOf(key, rangeEnd)) ? Error() : Errc::PermissionDenied;
}

}  // namespace auth
