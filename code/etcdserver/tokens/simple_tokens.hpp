// Simple tokens: random letters that each member remembers for a user.
//
//   WzQkbHqTaeLmXcPr.41      the letters, and the log index before their entry
//
// The letters are the secret. They reach all members in a log entry, and the index tells
// a member whether it may still have to apply that entry.
//
// etcd: server/auth/simple_token.go. Tested by etcdserver/tokens/tokens_test.cpp and
// etcdserver/tokens/tokens_fuzz.cpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

namespace etcdserver {

/// The two parts of a simple token.
struct SimpleToken {
  std::string_view letters;
  std::uint64_t index = 0;
};

/// Splits a token at its dot. Returns nullopt if `text` is not of the form LETTERS.INDEX.
std::optional<SimpleToken> parseSimpleToken(std::string_view text);

/// Returns 16 letters from a cryptographic random number generator.
std::string randomTokenLetters();

/// The user to whom a simple token was issued.
struct TokenOwner {
  std::string username;
  std::string passwordHash;  ///< The user's hash at that time.
};

/// The simple tokens that one member knows. It has no clock and no lock.
class SimpleTokenTable {
 public:
  using Millis = std::chrono::milliseconds;  ///< A time on a clock that never goes back.

  /// The default capacity of a table.
  static constexpr std::size_t kMaxTokens = 100'000;

  /// A token expires when it has not been used for `ttl`. A full table drops the token
  /// that has been unused for longest.
  explicit SimpleTokenTable(Millis ttl, std::size_t maxTokens = kMaxTokens)
      : ttl_(ttl), maxTokens_(maxTokens) {}
  SimpleTokenTable(const SimpleTokenTable&) = delete;

  /// Adds a token, unless the table already has these letters.
  void add(std::string letters, TokenOwner owner, Millis now);

  /// Returns the token's owner and restarts its TTL, or returns null if the token is
  /// unknown or has expired. The result is valid until the next call.
  const TokenOwner* use(std::string_view letters, Millis now);

  void clear();  ///< Removes all tokens.

 private:
  struct Entry {
    std::string letters;
    TokenOwner owner;
    Millis usedAt;
  };

  void removeExpired(Millis now);
  void removeOldest();

  const Millis ttl_;
  const std::size_t maxTokens_;
  std::list<Entry> byLastUse_;  // the oldest is first
  // Each key refers to the letters in its entry.
  std::unordered_map<std::string_view, std::list<Entry>::iterator> byLetters_;
};

}  // namespace etcdserver
