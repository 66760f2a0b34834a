// The error texts. Tested by apply/auth_test.cpp.
#include "auth/error.hpp"

#include <string>

namespace auth {
namespace {

class AuthCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "auth"; }

  std::string message(int code) const override {
    switch (static_cast<Errc>(code)) {
      case Errc::RootUserNotExist:
        return "etcdserver: root user does not exist";
      case Errc::RootRoleNotExist:
        return "etcdserver: root user does not have root role";
      case Errc::UserAlreadyExist:
        return "etcdserver: user name already exists";
      case Errc::UserEmpty:
        return "etcdserver: user name is empty";
      case Errc::UserNotFound:
        return "etcdserver: user name not found";
      case Errc::RoleAlreadyExist:
        return "etcdserver: role name already exists";
      case Errc::RoleNotFound:
        return "etcdserver: role name not found";
      case Errc::RoleEmpty:
        return "etcdserver: role name is empty";
      case Errc::AuthFailed:
        return "etcdserver: authentication failed, invalid user ID or password";
      case Errc::PermissionNotGiven:
        return "etcdserver: permission not given";
      case Errc::PermissionDenied:
        return "etcdserver: permission denied";
      case Errc::RoleNotGranted:
        return "etcdserver: role is not granted to the user";
      case Errc::PermissionNotGranted:
        return "etcdserver: permission is not granted to the role";
      case Errc::AuthNotEnabled:
        return "etcdserver: authentication is not enabled";
      case Errc::InvalidAuthToken:
        return "etcdserver: invalid auth token";
      case Errc::InvalidAuthMgmt:
        return "etcdserver: invalid auth management";
      case Errc::AuthOldRevision:
        return "etcdserver: revision of auth store is old";
      case Errc::NoPasswordUser:
        return "auth: authentication failed, password was given for no password user";
      case Errc::NoPasswordHash:
        return "the entry has a plain password, which this program cannot hash";
    }
    return "unknown error";
  }
};

}  // namespace

Error make_error_code(Errc code) noexcept {
  static const AuthCategory category;
  return {static_cast<int>(code), category};
}

}  // namespace auth
