// The requests of the Auth service, and the fields that carry them in a log entry.
//
// etcd: api/etcdserverpb/rpc.proto and raft_internal.proto. Tested by
// apply/auth_test.cpp.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "etcdserverpb/authpb.hpp"

namespace etcdserverpb {

/// A request to turn authentication on.
struct AuthEnableRequest {
  static void fields(auto& /*m*/, auto /*field*/) {}
};

/// A request to turn authentication off.
struct AuthDisableRequest {
  static void fields(auto& /*m*/, auto /*field*/) {}
};

/// A request for the auth revision and for whether authentication is on.
struct AuthStatusRequest {
  static void fields(auto& /*m*/, auto /*field*/) {}
};

/// A client's request to exchange a password for a token. It never enters the log.
struct AuthenticateRequest {
  Text name = {};
  Text password = {};

  static void fields(auto& m, auto field) {
    field(1, "name", m.name);
    field(2, "password", m.password);
  }
};

/// The log entry that announces a token to all members, after one member has verified the
/// password.
struct InternalAuthenticateRequest {
  Text name = {};
  Text password = {};     ///< Unused and left empty.
  Text simpleToken = {};  ///< The random part of the token.

  static void fields(auto& m, auto field) {
    field(1, "name", m.name);
    field(2, "password", m.password);
    field(3, "simple_token", m.simpleToken);
  }
};

/// A request to create a user without roles.
struct AuthUserAddRequest {
  Text name = {};
  Text password = {};  ///< In a log entry, only etcd 3.4 sets this field.
  std::optional<UserAddOptions> options = {};
  Text hashedPassword = {};  ///< The bcrypt hash in base64, since etcd 3.5.

  static void fields(auto& m, auto field) {
    field(1, "name", m.name);
    field(2, "password", m.password);
    field(3, "options", m.options);
    field(4, "hashedPassword", m.hashedPassword);
  }
};

/// A request to delete a user.
struct AuthUserDeleteRequest {
  Text name = {};

  static void fields(auto& m, auto field) { field(1, "name", m.name); }
};

/// A request for the roles of a user.
struct AuthUserGetRequest {
  Text name = {};

  static void fields(auto& m, auto field) { field(1, "name", m.name); }
};

/// A request to replace the password of a user.
struct AuthUserChangePasswordRequest {
  Text name = {};
  Text password = {};        ///< In a log entry, only etcd 3.4 sets this field.
  Text hashedPassword = {};  ///< The bcrypt hash in base64, since etcd 3.5.

  static void fields(auto& m, auto field) {
    field(1, "name", m.name);
    field(2, "password", m.password);
    field(3, "hashedPassword", m.hashedPassword);
  }
};

/// A request to give a role to a user.
struct AuthUserGrantRoleRequest {
  Text user = {};
  Text role = {};

  static void fields(auto& m, auto field) {
    field(1, "user", m.user);
    field(2, "role", m.role);
  }
};

/// A request to take a role from a user.
struct AuthUserRevokeRoleRequest {
  Text name = {};
  Text role = {};

  static void fields(auto& m, auto field) {
    field(1, "name", m.name);
    field(2, "role", m.role);
  }
};

/// A request for the names of all users.
struct AuthUserListRequest {
  static void fields(auto& /*m*/, auto /*field*/) {}
};

/// A request for the names of all roles.
struct AuthRoleListRequest {
  static void fields(auto& /*m*/, auto /*field*/) {}
};

/// A request to create a role without permissions.
struct AuthRoleAddRequest {
  Text name = {};

  static void fields(auto& m, auto field) { field(1, "name", m.name); }
};

/// A request to delete a role and take it from all users.
struct AuthRoleDeleteRequest {
  Text role = {};

  static void fields(auto& m, auto field) { field(1, "role", m.role); }
};

/// A request for the permissions of a role.
struct AuthRoleGetRequest {
  Text role = {};

  static void fields(auto& m, auto field) { field(1, "role", m.role); }
};

/// A request to add a permission to a role, or to change the type of a permission.
struct AuthRoleGrantPermissionRequest {
  Text name = {};
  std::optional<Permission> perm = {};

  static void fields(auto& m, auto field) {
    field(1, "name", m.name);
    field(2, "perm", m.perm);
  }
};

/// A request to remove the permissions for exactly this key or range from a role.
struct AuthRoleRevokePermissionRequest {
  Text role = {};
  std::string key = {};
  std::string rangeEnd = {};

  static void fields(auto& m, auto field) {
    field(1, "role", m.role);
    field(2, "key", m.key);
    field(3, "range_end", m.rangeEnd);
  }
};

/// Any request of the Auth service that a log entry can contain. It is separate from
/// Request, so that the code that handles keys does not have to visit these types.
using AuthRequest = std::variant<
    std::monostate, AuthEnableRequest, AuthDisableRequest, InternalAuthenticateRequest,
    AuthStatusRequest, AuthUserAddRequest, AuthUserDeleteRequest, AuthUserGetRequest,
    AuthUserChangePasswordRequest, AuthUserGrantRoleRequest, AuthUserRevokeRoleRequest,
    AuthUserListRequest, AuthRoleListRequest, AuthRoleAddRequest, AuthRoleDeleteRequest,
    AuthRoleGetRequest, AuthRoleGrantPermissionRequest, AuthRoleRevokePermissionRequest>;

/// Calls `field` for the rows of InternalRaftRequest's table that hold an AuthRequest.
void authRequestFields(auto& request, auto field) {
  field(1000, "auth_enable", oneOf<AuthEnableRequest>(request));
  field(1011, "auth_disable", oneOf<AuthDisableRequest>(request));
  field(1012, "authenticate", oneOf<InternalAuthenticateRequest>(request));
  field(1013, "auth_status", oneOf<AuthStatusRequest>(request));
  field(1100, "auth_user_add", oneOf<AuthUserAddRequest>(request));
  field(1101, "auth_user_delete", oneOf<AuthUserDeleteRequest>(request));
  field(1102, "auth_user_get", oneOf<AuthUserGetRequest>(request));
  field(1103, "auth_user_change_password", oneOf<AuthUserChangePasswordRequest>(request));
  field(1104, "auth_user_grant_role", oneOf<AuthUserGrantRoleRequest>(request));
  field(1105, "auth_user_revoke_role", oneOf<AuthUserRevokeRoleRequest>(request));
  field(1106, "auth_user_list", oneOf<AuthUserListRequest>(request));
  field(1107, "auth_role_list", oneOf<AuthRoleListRequest>(request));
  field(1200, "auth_role_add", oneOf<AuthRoleAddRequest>(request));
  field(1201, "auth_role_delete", oneOf<AuthRoleDeleteRequest>(request));
  field(1202, "auth_role_get", oneOf<AuthRoleGetRequest>(request));
  field(1203, "auth_role_grant_permission",
        oneOf<AuthRoleGrantPermissionRequest>(request));
  field(1204, "auth_role_revoke_permission",
        oneOf<AuthRoleRevokePermissionRequest>(request));
}

}  // namespace etcdserverpb
