// Hooks: what connects the deterministic auth store to the parts of a member that are not
// deterministic, namely the password hash with its random salt and the table of tokens.
//
// etcd: TokenProvider in server/auth/store.go. Tested by backend/auth_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace auth {

class Store;

/// Returns the bcrypt hash of a plain password. The function cannot fail, because a
/// member that rejected an entry which the other members applied would diverge.
using HashPassword = std::function<std::string(std::string_view password)>;

/// An applied entry or a restored snapshot that affects which tokens are valid.
struct Event {
  /// The things that can happen to tokens.
  enum class Kind {
    Authenticated,    ///< A user has received a token.
    PasswordChanged,  ///< A user's password was replaced.
    UserDeleted,      ///< A user was deleted.
    Enabled,          ///< Authentication was off and is now on.
    Disabled,         ///< Authentication was on and is now off.
    Restored,         ///< A snapshot replaced the store, so events may have been skipped.
  };

  Kind kind = {};
  std::uint64_t index = 0;       ///< The index of the last entry that `store` includes.
  std::string username = {};     ///< Set for the first three kinds.
  std::string simpleToken = {};  ///< The random part of the token, for Authenticated.
  std::shared_ptr<const Store> store = {};  ///< The store after the event.
};

/// The functions that a member calls on the thread that applies entries.
struct Hooks {
  /// Hashes the plain password in an entry of etcd 3.4.
  HashPassword hashPassword = {};

  /// Receives each event before other threads can see the store of that event.
  std::function<void(const Event&)> onEvent = {};
};

}  // namespace auth
