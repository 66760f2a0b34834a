// The settings for authentication, and the parser for --auth-token.
//
//   --auth-token simple
//   --auth-token jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=10m
//
// etcd: NewTokenProvider in server/auth/store.go. Tested by
// raftdaemon/auth_flags_test.cpp and etcdserver/tokens/tokens_fuzz.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace raftdaemon {

/// The kinds of tokens. With None, only client certificates can identify users.
enum class TokenKind { Simple, Jwt, None };

/// The value of --auth-token. All fields but the first apply only to JWT.
struct TokenOptions {
  TokenKind kind = TokenKind::Simple;
  std::string signMethod = {};
  std::string publicKeyFile = {};
  std::string privateKeyFile = {};
  std::int64_t ttlMillis = 300'000;
};

/// The flags that concern users and tokens.
struct AuthFlags {
  TokenOptions token = {};
  std::uint32_t simpleTokenTtlSeconds = 300;
  unsigned bcryptCost = 10;
  bool usesCommonName = false;  ///< Whether a client's certificate names its user.
};

/// The result of parseTokenOptions(). The messages repeat no value of an option, in case
/// an operator has put a secret there.
struct ParsedTokenOptions {
  TokenOptions options = {};
  std::string error = {};  ///< Why the text is invalid; empty if it is valid.
  bool hasUnknownOptions = false;
};

/// Parses the value of --auth-token. It does not read the key files.
ParsedTokenOptions parseTokenOptions(std::string_view text);

/// Sets `flags.token` from `text`, and replaces the values for which etcd also uses its
/// defaults. Returns an error or an empty text, and appends to `warnings`.
std::string completeAuthFlags(AuthFlags& flags, std::string_view text,
                              std::vector<std::string>& warnings);

}  // namespace raftdaemon
