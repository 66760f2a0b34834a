// Three wrong tokens: tests of etcdserver::Tokens.
#include <gtest/gtest.h>

#include "etcdserver/tokens/tokens.hpp"

using raftdaemon::TokenKind;

// One member with authentication on, and with the users root and ann.
class Member {
 public:
  explicit Member(TokenKind kind) : tokens_({.token = {.kind = kind}}, keyFor(kind)) {
    for (const char* name : {"root", "ann"}) {
      EXPECT_FALSE(store_.userAdd({.name = name, .password = "first"}, hashOf));
    }
    EXPECT_FALSE(store_.userGrantRole({"root", "root"}));
    EXPECT_FALSE(store_.enable());
  }

  std::string logIn(const char* name) {
    return *tokens_.issue(report(Kind::Authenticated, name, tokens_.newLetters()));
  }
  void changePassword(const char* name, const char* password) {
    EXPECT_FALSE(store_.userChangePassword({.name = name, .password = password}, hashOf));
    report(Kind::PasswordChanged, name);
  }
  void disableAndEnable() {
    EXPECT_FALSE(store_.disable());
    report(Kind::Disabled);
    EXPECT_FALSE(store_.enable());
    report(Kind::Enabled);
  }

  // Returns the token's user and auth revision, as in "ann at 4", or "invalid".
  std::string userOf(const std::string& token) {
    const auto user = tokens_.userOf(token, store_);
    return user ? user->username + " at " + std::to_string(user->revision) : "invalid";
  }

 private:
  using Kind = auth::Event::Kind;

  static std::string hashOf(std::string_view password) { return std::string(password); }
  static std::optional<etcdserver::JwtKey> keyFor(TokenKind kind) {
    if (kind != TokenKind::Jwt) return std::nullopt;
    return std::get<etcdserver::JwtKey>(etcdserver::JwtKey::parse("HS256", "", "key"));
  }
  auth::Event report(Kind kind, const char* name = "", const std::string& letters = "") {
    auth::Event event{kind, ++index_, name, letters,
                      std::make_shared<auth::Store>(store_)};
    tokens_.onEvent(event);
    return event;
  }

  auth::Store store_;
  etcdserver::Tokens tokens_;
  std::uint64_t index_ = 0;
};
