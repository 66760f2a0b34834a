// Records what a simple token and a JWT still allow after one event that follows the
// login of an administrator.
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "etcdserver/tokens/tokens.hpp"
#include "recording.hpp"

namespace {

using figures::Json;
using raftdaemon::TokenKind;

// The order is that of the labels in tools/drawing/figure_token_validity.js.
enum class Change { None, NewRole, NewPassword, RoleRevoked, UserDeleted, Restart };

// The tokens only compare hashes, so the figure needs no bcrypt.
std::string hashOf(std::string_view password) {
  return base::text("hash of ", password);
}

void require(base::Error error) {
  RAFT_CHECK(!error, "the figure's changes are valid");
}

std::string resultOf(base::Error error) {
  return error ? error.message() : "";
}

class Member {
 public:
  explicit Member(TokenKind kind) : kind_(kind) {
    for (const char* name : {"root", "ann"}) {
      require(store_.userAdd({.name = name, .password = "old"}, hashOf));
      require(store_.userGrantRole({name, auth::kRoot}));
    }
    require(store_.enable());
    start();
  }

  std::string logIn() {
    const auth::Event login{.kind = auth::Event::Kind::Authenticated,
                            .index = 9,
                            .username = "ann",
                            .simpleToken = tokens_->newLetters(),
                            .store = std::make_shared<auth::Store>(store_)};
    tokens_->onEvent(login);
    return *tokens_->issue(login);
  }

  void undergo(Change change) {
    if (change == Change::NewRole) require(store_.roleAdd({"backup"}));
    if (change == Change::NewPassword) {
      require(store_.userChangePassword({.name = "ann", .password = "new"}, hashOf));
    }
    if (change == Change::RoleRevoked)
      require(store_.userRevokeRole({"ann", auth::kRoot}));
    if (change == Change::UserDeleted) require(store_.userDelete({"ann"}));
    if (change == Change::Restart) start();
  }

  // An empty result means that the call is allowed.
  Json use(const std::string& token) {
    const auto user = tokens_->userOf(token, store_);
    const base::Error invalid = auth::Errc::InvalidAuthToken;
    const auto read = user ? store_.checkRange(*user, auth::Access::Read, "k") : invalid;
    return Json::object({{"user", user ? user->username : ""},
                         {"revision", user ? user->revision : 0},
                         {"read", resultOf(read)},
                         {"admin", resultOf(user ? store_.checkAdmin(*user) : invalid)}});
  }

  std::uint64_t revision() const { return store_.revision(); }

 private:
  // The store survives a restart, but the member's Tokens object does not.
  void start() {
    using etcdserver::JwtKey;
    std::optional<JwtKey> key;
    if (kind_ == TokenKind::Jwt)
      key = std::get<JwtKey>(JwtKey::parse("HS256", "", "key"));
    tokens_.emplace(raftdaemon::AuthFlags{.token = {.kind = kind_}}, key);
  }

  const TokenKind kind_;
  auth::Store store_;
  std::optional<etcdserver::Tokens> tokens_;
};

Json stateAfter(Change change) {
  std::vector<Json> tokens;
  std::uint64_t revision = 0;
  for (const TokenKind kind : {TokenKind::Simple, TokenKind::Jwt}) {
    Member member(kind);
    const std::string token = member.logIn();
    member.undergo(change);
    tokens.push_back(member.use(token));
    revision = member.revision();
  }
  return Json::object({{"revision", revision}, {"tokens", tokens}});
}

}  // namespace

int main() {
  figures::record(
      {{"change", figures::fromTo(0, static_cast<int>(Change::Restart)), 1}},
      Json::object({{"loginRevision", Member(TokenKind::Simple).revision()}}),
      [](const figures::Position& at) { return stateAfter(static_cast<Change>(at[0])); });
}
