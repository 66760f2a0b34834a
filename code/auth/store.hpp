// Store: the users, the roles and the auth revision, and the checks against them.
//
// The store is part of the replicated state. Only log entries change it, so all members
// have the same store after the same entry and make the same decision about the next one.
//
// Invariants:
// - Each change of a user or a role adds one to the revision, and so does disabling. A
//   method that returns an error changes nothing.
// - While authentication is on, the user root exists and has the role root.
// - A role's key ranges are computed whenever the role is stored, and nothing is cached
//   per user, so a loaded store decides exactly like the store that was saved.
//
// etcd: server/auth/store.go. Tested by auth/store_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "auth/error.hpp"
#include "auth/hooks.hpp"
#include "auth/range_set.hpp"
#include "base/result.hpp"
#include "etcdserverpb/auth_requests.hpp"

namespace auth {

namespace pb = etcdserverpb;
using base::Result;

/// The name of the role that permits everything, and of the user who always has it.
inline constexpr const char* kRoot = "root";

/// The user who sent a request, and the auth revision at which the user was identified.
struct AuthInfo {
  std::string username = {};
  std::uint64_t revision = 0;  ///< It is 0 if the request came without credentials.
};

/// What a request does with a key.
enum class Access { Read, Write };

/// Everything that the database records about a Store.
struct Records {
  /// Whether authentication is on. It is absent until authentication is first enabled.
  std::optional<bool> enabled = {};
  std::uint64_t revision = 1;
  std::vector<pb::User> users = {};
  std::vector<pb::Role> roles = {};
};

/// The users and roles. Any number of threads may use a store that no thread changes.
class Store {
 public:
  Store() = default;

  /// Builds the store that `records` describes.
  explicit Store(Records records);

  /// Returns a copy of the contents, with the users and the roles sorted by name.
  Records records() const;

  /// Returns whether authentication is on.
  bool isEnabled() const { return enabled_.value_or(false); }

  std::uint64_t revision() const { return revision_; }

  /// Returns the user with this name, or null. The store owns the result.
  const pb::User* findUser(std::string_view name) const;

  /// Returns the role with this name, or null. The store owns the result.
  const pb::Role* findRole(std::string_view name) const;

  /// Returns the names of all users, sorted.
  std::vector<pb::Text> userNames() const;

  /// Returns the names of all roles, sorted.
  std::vector<pb::Text> roleNames() const;

  /// Returns whether the user exists and has the role.
  bool hasRole(std::string_view user, std::string_view role) const;

  /// Returns the hash that the password of the user must match, or the reason why the
  /// user cannot authenticate with any password.
  Result<std::string> passwordHash(std::string_view name) const;

  /// Returns an error unless authentication is off or the user has the role root. As in
  /// etcd, the revision in `info` is not examined.
  Error checkAdmin(const AuthInfo& info) const;

  /// Returns an error unless authentication is off, or `info` is current and the user's
  /// roles together permit `access` to the key or to the whole range.
  Error checkRange(const AuthInfo& info, Access access, std::string_view key,
                   std::string_view rangeEnd = {}) const;

  /// Turns authentication on, which requires a user root with the role root.
  Error enable();

  /// Turns authentication off, which always succeeds. The users and roles remain.
  Error disable();

  /// Creates a user. `hash` is needed only if the request has a plain password.
  Error userAdd(const pb::AuthUserAddRequest& r, const HashPassword& hash);

  /// Deletes a user. The user root cannot be deleted while authentication is on.
  Error userDelete(const pb::AuthUserDeleteRequest& r);

  /// Replaces a password. A user who was created without a password remains without one.
  Error userChangePassword(const pb::AuthUserChangePasswordRequest& r,
                           const HashPassword& hash);

  /// Gives a role to a user. The role root can be given without having been created.
  Error userGrantRole(const pb::AuthUserGrantRoleRequest& r);

  /// Takes a role from a user. While authentication is on, root keeps the role root.
  Error userRevokeRole(const pb::AuthUserRevokeRoleRequest& r);

  /// Creates a role without permissions.
  Error roleAdd(const pb::AuthRoleAddRequest& r);

  /// Deletes a role and takes it from all users, in one revision.
  Error roleDelete(const pb::AuthRoleDeleteRequest& r);

  /// Adds a permission to a role, or changes the type of a permission with that range.
  Error roleGrantPermission(const pb::AuthRoleGrantPermissionRequest& r);

  /// Removes from a role the permissions that have exactly the given range.
  Error roleRevokePermission(const pb::AuthRoleRevokePermissionRequest& r);

 private:
  struct IndexedRole {
    pb::Role record;
    RangeSet readable;
    RangeSet writable;
  };

  void putRole(pb::Role role);

  std::optional<bool> enabled_;
  std::uint64_t revision_ = 1;
  std::map<std::string, pb::User, std::less<>> users_;
  std::map<std::string, IndexedRole, std::less<>> roles_;
};

}  // namespace auth
