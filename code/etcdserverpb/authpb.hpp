// Users, roles and permissions, in the form in which the database stores them.
//
// etcd: api/authpb/auth.proto. Tested by backend/auth_schema_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "etcdserverpb/fields.hpp"

namespace etcdserverpb {

/// The options with which a user was created.
struct UserAddOptions {
  bool noPassword = false;  ///< The user can authenticate only with a certificate.

  static void fields(auto& m, auto field) { field(1, "no_password", m.noPassword); }
};

/// A user, which is one row of the bucket `authUsers`.
struct User {
  std::string name = {};
  std::string password = {};                   ///< The bcrypt hash of the password.
  std::vector<Text> roles = {};                ///< The names of the user's roles, sorted.
  std::optional<UserAddOptions> options = {};  ///< Absent if etcd 3.3 created the user.

  static void fields(auto& m, auto field) {
    field(1, "name", m.name);
    field(2, "password", m.password);
    field(3, "roles", m.roles);
    field(4, "options", m.options);
  }
};

/// The operations that a permission allows.
enum class PermissionType : std::int32_t { Read, Write, ReadWrite };

/// The right to read or write one key or a range of keys.
struct Permission {
  PermissionType permType = {};
  std::string key = {};
  std::string rangeEnd = {};  ///< The end of the range; see mvcc::KeyRange.

  static void fields(auto& m, auto field) {
    field(1, "permType", m.permType);
    field(2, "key", m.key);
    field(3, "range_end", m.rangeEnd);
  }
};

/// A role, which is one row of the bucket `authRoles`.
struct Role {
  std::string name = {};
  std::vector<Permission> keyPermission = {};  ///< The permissions, sorted by key.

  static void fields(auto& m, auto field) {
    field(1, "name", m.name);
    field(2, "keyPermission", m.keyPermission);
  }
};

}  // namespace etcdserverpb
