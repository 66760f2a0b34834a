// Implements Tokens for simple tokens and for JWTs, as --auth-token selects. Tested by
// etcdserver/tokens/tokens_test.cpp and etcdserver/services/auth_service_test.cpp.
#include "etcdserver/tokens/tokens.hpp"

#include <chrono>
#include <cstddef>
#include <fstream>
#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "csp/timer.hpp"
#include "etcdserver/encoding/sha256.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/fatal.hpp"

namespace etcdserver {
namespace {

using raftdaemon::TokenKind;

constexpr std::size_t kMaxCachedJwts = 10'000;
constexpr std::size_t kMaxKeyFileBytes = 1U << 20U;

SimpleTokenTable::Millis simpleTokenTime() {
  return std::chrono::duration_cast<SimpleTokenTable::Millis>(
      csp::Clock::now().time_since_epoch());
}

// A JWT moves between machines, so its times come from the wall clock.
std::int64_t jwtTimeAfter(std::chrono::milliseconds delay) {
  return (std::chrono::system_clock::now().time_since_epoch() + delay) /
         std::chrono::seconds(1);
}

std::string hashOfToken(std::string_view token) {
  Sha256 hash;
  hash.add(token);
  return hash.take();
}

std::string readKeyFile(const std::string& path) {
  if (path.empty()) return {};
  std::ifstream file(path, std::ios::binary);
  std::string contents(kMaxKeyFileBytes, '\0');
  file.read(contents.data(), std::ssize(contents));
  if (!file.eof() || file.gcount() == 0) {
    raftdaemon::fail(
        "--auth-token: cannot read a key from " + raftdaemon::printable(path),
        "check that the file exists, is readable and contains the key");
  }
  return contents.substr(0, static_cast<std::size_t>(file.gcount()));
}

}  // namespace

Tokens::Tokens(const raftdaemon::AuthFlags& flags, std::optional<JwtKey> key)
    : options_(flags.token),
      key_(std::move(key)),
      simple_(std::chrono::seconds(flags.simpleTokenTtlSeconds)) {
  RAFT_CHECK(key_.has_value() == (options_.kind == TokenKind::Jwt), "only JWT has a key");
}

std::string Tokens::newLetters() const {
  return options_.kind == TokenKind::Simple ? randomTokenLetters() : "";
}

void Tokens::onEvent(const auth::Event& event) {
  if (options_.kind != TokenKind::Simple) return;
  const csp::MutexLock locked(lock_);
  if (!event.store->isEnabled()) return simple_.clear();
  if (event.kind != auth::Event::Kind::Authenticated || event.simpleToken.empty()) return;
  const auto* user = event.store->findUser(event.username);
  RAFT_CHECK(user != nullptr, "only a user who exists can log in");
  simple_.add(event.simpleToken, {event.username, user->password}, simpleTokenTime());
}

// etcd 3.5 and later put the index of the previous entry into a simple token, and they
// accept a token only with that index.
std::optional<std::string> Tokens::issue(const auth::Event& login) const {
  if (options_.kind == TokenKind::Simple) {
    return base::text(login.simpleToken, ".", login.index - 1);
  }
  if (!key_) return std::nullopt;
  const std::chrono::milliseconds ttl(options_.ttlMillis);
  return signJwt(*key_, {login.username, login.store->revision(), jwtTimeAfter(ttl)});
}

std::optional<auth::AuthInfo> Tokens::userOf(std::string_view token,
                                             const auth::Store& store) {
  if (key_) {
    const std::optional<JwtClaims> claims = claimsOf(token);
    if (!claims || !claims->isValidAt(jwtTimeAfter({}))) return std::nullopt;
    return auth::AuthInfo{claims->username, claims->revision};
  }
  const std::optional<SimpleToken> parts = parseSimpleToken(token);
  if (!parts) return std::nullopt;
  const csp::MutexLock locked(lock_);
  const TokenOwner* owner = simple_.use(parts->letters, simpleTokenTime());
  if (owner == nullptr) return std::nullopt;
  const auto* user = store.findUser(owner->username);
  if (user == nullptr || user->password != owner->passwordHash) return std::nullopt;
  return auth::AuthInfo{owner->username, store.revision()};
}

bool Tokens::isKnown(std::string_view token) {
  const csp::MutexLock locked(lock_);
  if (key_) return verified_.contains(token) || rejected_.contains(hashOfToken(token));
  const std::optional<SimpleToken> parts = parseSimpleToken(token);
  return parts && simple_.use(parts->letters, simpleTokenTime()) != nullptr;
}

bool Tokens::mayBeAhead(std::string_view token, std::uint64_t applied) const {
  const std::optional<SimpleToken> parts = parseSimpleToken(token);
  return options_.kind == TokenKind::Simple && parts && parts->index >= applied;
}

// A verification can take a millisecond, so it runs without the lock.
std::optional<JwtClaims> Tokens::claimsOf(std::string_view token) {
  {
    const csp::MutexLock locked(lock_);
    const auto found = verified_.find(token);
    if (found != verified_.end()) return found->second;
    if (rejected_.contains(hashOfToken(token))) return std::nullopt;
  }
  std::optional<JwtClaims> claims = verifyJwt(*key_, token);
  const csp::MutexLock locked(lock_);
  if (!claims) {
    if (rejected_.size() >= kMaxCachedJwts) rejected_.clear();
    rejected_.insert(hashOfToken(token));
    return std::nullopt;
  }
  if (verified_.size() >= kMaxCachedJwts) verified_.clear();
  verified_.emplace(token, *claims);
  return claims;
}

std::shared_ptr<Tokens> newTokens(const raftdaemon::AuthFlags& flags) {
  const raftdaemon::TokenOptions& options = flags.token;
  if (options.kind != TokenKind::Jwt)
    return std::make_shared<Tokens>(flags, std::nullopt);
  auto key = JwtKey::parse(options.signMethod, readKeyFile(options.publicKeyFile),
                           readKeyFile(options.privateKeyFile));
  if (const auto* why = std::get_if<std::string>(&key)) {
    raftdaemon::fail("--auth-token: " + *why,
                     "use the form jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE");
  }
  return std::make_shared<Tokens>(flags, std::get<JwtKey>(std::move(key)));
}

}  // namespace etcdserver
