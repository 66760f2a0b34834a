// The errors of authentication and authorization. The texts are those that etcd's clients
// receive, because clients recognize an error by its text.
//
// etcd: api/v3rpc/rpctypes/error.go. Tested by apply/auth_test.cpp.
#pragma once

#include <system_error>

#include "base/error.hpp"

namespace auth {

using base::Error;

/// The reasons for which a user or a request is rejected.
enum class Errc {
  RootUserNotExist = 1,  ///< Enabling needs the user root.
  RootRoleNotExist,      ///< Enabling needs the user root to have the role root.
  UserAlreadyExist,      ///< A user with this name exists.
  UserEmpty,             ///< The request names no user.
  UserNotFound,          ///< No user has this name.
  RoleAlreadyExist,      ///< A role with this name exists.
  RoleNotFound,          ///< No role has this name.
  RoleEmpty,             ///< A new role needs a name.
  AuthFailed,            ///< The user is unknown or the password is wrong.
  PermissionNotGiven,    ///< A request to grant a permission contains none.
  PermissionDenied,      ///< The user's roles do not allow the request.
  RoleNotGranted,        ///< The user does not have the role to be revoked.
  PermissionNotGranted,  ///< The role does not have the permission to be revoked.
  AuthNotEnabled,        ///< No tokens are issued while authentication is off.
  InvalidAuthToken,      ///< The token is unknown or has expired.
  InvalidAuthMgmt,       ///< The change would lock root out, or its range is empty.
  AuthOldRevision,       ///< The store changed after the user was identified.
  NoPasswordUser,        ///< The user has no password, or the new one is unusable.
  NoPasswordHash,        ///< An entry has a plain password, and Hooks cannot hash it.
};

/// Makes `Errc` usable wherever an Error is expected.
Error make_error_code(Errc code) noexcept;

}  // namespace auth

template <>
struct std::is_error_code_enum<auth::Errc> : std::true_type {};
