// JSON Web Tokens (RFC 7519): signed claims that any member can verify without a table.
//
//   base64({"alg":"RS256"}) . base64({"username":...,"revision":...,"exp":...}) .
//   signature
//
// The member's configuration selects the signing method, and never the token's header.
// A token therefore cannot ask for "none", or for HMAC with the public key as the secret.
//
// etcd: server/auth/jwt.go. Tested by etcdserver/tokens/jwt_test.cpp and
// etcdserver/tokens/tokens_fuzz.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "etcdserver/tokens/jwt_key.hpp"

namespace etcdserver {

/// What a token states. The times are seconds since 1970.
struct JwtClaims {
  std::string username = {};
  std::uint64_t revision = 0;          ///< The auth revision when the token was issued.
  std::int64_t expiresAt = INT64_MAX;  ///< The claim `exp`, which is optional.
  std::int64_t notBefore = 0;          ///< The claim `nbf`, which raftetcd never writes.

  /// Returns whether the token is valid at the time `now`.
  bool isValidAt(std::int64_t now) const { return notBefore <= now && now < expiresAt; }

  bool operator==(const JwtClaims&) const = default;
};

/// Returns a signed token, or nullopt if the key cannot sign or the name is not UTF-8.
std::optional<std::string> signJwt(const JwtKey& key, const JwtClaims& claims);

/// Returns the claims of a well-formed token that was signed with `key`, and otherwise
/// nullopt. The caller must still check JwtClaims::isValidAt().
std::optional<JwtClaims> verifyJwt(const JwtKey& key, std::string_view token);

/// Encodes `bytes` as the parts of a token are encoded: URL-safe base64 without padding.
std::string toBase64Url(std::string_view bytes);

}  // namespace etcdserver
