// Tokens: issues a token after a login, and finds the user of a token.
//
// INV-AUTH-4: A token names a user only if it was issued for that user and has not
// expired. A simple token also ends when the user's password hash changes, because each
// use compares the hashes. That covers a new password, a deletion, and a snapshot that
// contains either.
//
// etcd: TokenProvider in server/auth/store.go. Tested by
// etcdserver/tokens/tokens_test.cpp and etcdserver/services/auth_service_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "auth/hooks.hpp"
#include "auth/store.hpp"
#include "csp/thread_safety.hpp"
#include "etcdserver/tokens/jwt.hpp"
#include "etcdserver/tokens/simple_tokens.hpp"
#include "raftdaemon/flags.hpp"

namespace etcdserver {

/// The tokens of one member, of the kind that --auth-token selects. Any thread may call
/// it.
class Tokens {
 public:
  /// `key` must be set for JWT, and only then.
  Tokens(const raftdaemon::AuthFlags& flags, std::optional<JwtKey> key);

  /// Returns the letters for the entry of a login. They are empty unless tokens are
  /// simple.
  std::string newLetters() const;

  /// Updates the simple tokens. The apply thread calls it.
  void onEvent(const auth::Event& event) RAFT_EXCLUDES(lock_);

  /// Returns the token for a login whose entry was applied, or nullopt if this member
  /// cannot issue tokens.
  std::optional<std::string> issue(const auth::Event& login) const;

  /// Returns the user of `token`, or nullopt if the token is invalid.
  std::optional<auth::AuthInfo> userOf(std::string_view token, const auth::Store& store)
      RAFT_EXCLUDES(lock_);

  /// Returns whether the member has checked the signature of `token` or applied its
  /// entry. userOf() then needs neither a verification nor a later entry.
  bool isKnown(std::string_view token) RAFT_EXCLUDES(lock_);

  /// Returns whether `token` may belong to an entry after the index `applied`.
  bool mayBeAhead(std::string_view token, std::uint64_t applied) const;

 private:
  std::optional<JwtClaims> claimsOf(std::string_view token) RAFT_EXCLUDES(lock_);

  const raftdaemon::TokenOptions options_;
  const std::optional<JwtKey> key_;
  csp::AnnotatedMutex lock_;  // no other lock is taken under it
  SimpleTokenTable simple_ RAFT_GUARDED_BY(lock_);
  // A cache of the JWTs whose signatures have been verified.
  std::map<std::string, JwtClaims, std::less<>> verified_ RAFT_GUARDED_BY(lock_);
  // The SHA-256 hashes of invalid JWTs. Any client can send such tokens, so they must not
  // displace the valid tokens or take memory in proportion to their length.
  std::set<std::string> rejected_ RAFT_GUARDED_BY(lock_);
};

/// Returns the tokens for `flags`. Exits with a remedy if a key file cannot be used.
std::shared_ptr<Tokens> newTokens(const raftdaemon::AuthFlags& flags);

}  // namespace etcdserver
