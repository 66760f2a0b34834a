// Selects the password hash that a log entry stores for a user.
//
// Since etcd 3.5, the proposing member hashes the password, and the entry has the hash in
// base64. An entry of etcd 3.4 has the plain password, which each member hashes itself.
// The members then store different hashes of the same password, because of the salt.
//
// etcd: selectPassword in server/auth/store.go. Tested by auth/store_test.cpp.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "auth/hooks.hpp"
#include "base/result.hpp"

namespace auth {

/// bcrypt ignores everything after this many bytes, so longer passwords are rejected.
inline constexpr std::size_t kMaxPasswordBytes = 72;

/// The two fields in which an entry can carry a password.
struct NewPassword {
  std::string_view plain = {};
  std::string_view hashInBase64 = {};

  /// Returns whether each member has to hash the password.
  bool needsHash() const { return !plain.empty() && hashInBase64.empty(); }
};

/// Returns the hash to store, or Errc::NoPasswordUser if the plain password is too long
/// or the base64 is invalid. Calls `hash` only if `password.needsHash()`.
base::Result<std::string> selectPassword(NewPassword password, const HashPassword& hash);

}  // namespace auth
