// Tests passwords and tokens, without a cluster.
#include "etcdserver/tokens/tokens.hpp"

#include <crypt.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <set>

#include "etcdserver/tokens/passwords.hpp"
#if STAGE >= PLANTED_BUGS
#include "apply/users_test.hpp"
#include "etcdserver/access/token_queue.hpp"
#include "etcdserver/testing/solo_member_test.hpp"
#include "etcdserver/v3_server.hpp"
#endif

namespace etcdserver {
namespace {

using namespace std::chrono_literals;

TEST(Passwords, AreSaltedAndMatchOnlyThemselves) {
  const std::string hash = *hashPassword("open", 4);
  EXPECT_TRUE(hash.starts_with("$2a$04$"));
  EXPECT_NE(hash, *hashPassword("open", 4));
  EXPECT_TRUE(matchesPassword(hash, "open"));
  EXPECT_FALSE(matchesPassword(hash, "Open"));
  EXPECT_FALSE(matchesPassword(hash, std::string("open\0more", 9)));
  EXPECT_TRUE(matchesPassword(*hashPassword("", 4), ""));
  for (const std::string& damaged :
       {std::string(), std::string("*"), hash.substr(0, 29)}) {
    EXPECT_FALSE(matchesPassword(damaged, "open"));
    EXPECT_FALSE(matchesPassword(damaged, ""));
  }
}

TEST(Passwords, ThatBcryptWouldShortenCannotBeSet) {
  const std::string longest(72, 'x');
  EXPECT_FALSE(hashPassword(longest + 'x', 4));
  EXPECT_FALSE(hashPassword(std::string("a\0b", 3), 4));
  EXPECT_TRUE(matchesPassword(*hashPassword(longest, 4), longest + "set by an old etcd"));
}

TEST(SimpleTokens, HaveRandomLettersAndAnIndex) {
  std::set<std::string> all;
  for (int i = 0; i < 100; ++i) all.insert(randomTokenLetters());
  EXPECT_EQ(all.size(), 100U);
  EXPECT_EQ(all.begin()->size(), 16U);
  EXPECT_EQ(parseSimpleToken("abc.12")->letters, "abc");
  EXPECT_EQ(parseSimpleToken("abc.12")->index, 12U);
  for (const char* text :
       {"", "a", "a.", ".1", "a.1.2", "a.-1", "a.99999999999999999999"}) {
    EXPECT_FALSE(parseSimpleToken(text)) << text;
  }
}

// INV-AUTH-4
TEST(SimpleTokens, ExpireAfterTheirLastUse) {
  SimpleTokenTable table(10s);
  table.add("used", {"ann", "hash"}, 0s);
  table.add("idle", {"bob", "hash"}, 1s);
  table.add("used", {"eve", "hash"}, 2s);
  EXPECT_EQ(table.use("used", 9s)->username, "ann");
  EXPECT_EQ(table.use("idle", 11s), nullptr);
  EXPECT_NE(table.use("used", 18s), nullptr);
  EXPECT_EQ(table.use("used", 28s), nullptr);
}

TEST(SimpleTokens, AFullTableDropsTheLeastRecentlyUsed) {
  SimpleTokenTable table(10s, 2);
  table.add("a", {}, 0s);
  table.add("b", {}, 0s);
  table.use("a", 1s);
  table.add("c", {}, 2s);
  EXPECT_NE(table.use("a", 3s), nullptr);
  EXPECT_EQ(table.use("b", 3s), nullptr);
  EXPECT_NE(table.use("c", 3s), nullptr);
}

// INV-AUTH-4
TEST(JwtCache, DoesNotExtendTheLifeOfAToken) {
  const auto key = std::get<JwtKey>(JwtKey::parse("HS256", "", "secret"));
  Tokens tokens({.token = {.kind = raftdaemon::TokenKind::Jwt}}, key);
  const auth::Store store;
  EXPECT_EQ(tokens.userOf(*signJwt(key, {"ann", 7}), store)->revision, 7U);
  const std::string expired = *signJwt(key, {"ann", 7, 1000});
  EXPECT_FALSE(tokens.userOf(expired, store)) << "an expired token must be rejected";
  EXPECT_TRUE(tokens.isKnown(expired));
  EXPECT_FALSE(tokens.userOf(expired, store));
}

TEST(JwtCache, RemembersInvalidTokensWithoutDroppingValidTokens) {
  const auto key = std::get<JwtKey>(JwtKey::parse("HS256", "", "secret"));
  Tokens tokens({.token = {.kind = raftdaemon::TokenKind::Jwt}}, key);
  const auth::Store store;
  const std::string valid = *signJwt(key, {"ann", 7});
  const std::string invalid = valid + 'x';
  EXPECT_TRUE(tokens.userOf(valid, store));
  EXPECT_FALSE(tokens.userOf(invalid, store));
  EXPECT_TRUE(tokens.isKnown(invalid));
  EXPECT_FALSE(tokens.userOf(invalid, store));
  for (int i = 0; i < 10'000; ++i) tokens.userOf(std::to_string(i), store);
  EXPECT_FALSE(tokens.isKnown(invalid)) << "the cache is bounded";
  EXPECT_TRUE(tokens.isKnown(valid));
}

#if STAGE >= PLANTED_BUGS
using namespace test;

// How tokens are issued, looked up and ended, and when a call must wait for its token.

using raftdaemon::TokenKind;

JwtKey tokenTestKey() {
  return std::get<JwtKey>(JwtKey::parse("HS256", "", "secret"));
}

auth::Event loginOfAda(std::string letters) {
  return {.kind = auth::Event::Kind::Authenticated,
          .index = 42,
          .username = "ada",
          .simpleToken = std::move(letters),
          .store = stateWithUsers().auth};
}

TEST(PasswordHashes, MatchOnlyIfTheyAreCompleteBcryptHashes) {
  const auto memory = std::make_unique<crypt_data>();
  EXPECT_FALSE(matchesPassword(crypt_r("open", "$1$salt", memory.get()), "open"));
  const std::string longest(72, 'x');
  const std::string hash = *hashPassword(longest, 4);
  EXPECT_FALSE(matchesPassword(hash, longest + '\0'));
  EXPECT_FALSE(matchesPassword(hash + "x", longest));
  EXPECT_FALSE(matchesPassword("$2a$", longest));
}

TEST(SimpleTokenLetters, AreDrawnFromBothAlphabetsAndNothingElse) {
  std::set<char> seen;
  for (int i = 0; i < 200; ++i) {  // misses a letter with a probability below 1e-25
    for (const char letter : randomTokenLetters()) seen.insert(letter);
  }
  EXPECT_EQ(std::string(seen.begin(), seen.end()),
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");
}

TEST(SimpleTokenLetters, CanBeAddedAgainAfterAClearOrAnExpiry) {
  SimpleTokenTable table(10s);
  table.add("a", {"ann", ""}, 0s);
  table.clear();
  EXPECT_EQ(table.use("a", 1s), nullptr);
  table.add("a", {"bob", ""}, 5s);
  ASSERT_NE(table.use("a", 12s), nullptr) << "the first token's TTL no longer counts";
  table.add("a", {"eve", ""}, 22s);
  const TokenOwner* owner = table.use("a", 22s);
  ASSERT_NE(owner, nullptr);
  EXPECT_EQ(owner->username, "eve");
}

TEST(TokenOfALogin, IsItsLettersAndThePreviousIndex) {
  Tokens tokens({}, std::nullopt);
  EXPECT_EQ(tokens.newLetters().size(), 16U);
  const auth::Event login = loginOfAda("abc");
  EXPECT_EQ(tokens.issue(login), "abc.41");
  EXPECT_FALSE(tokens.isKnown("abc.41"));
  tokens.onEvent(login);
  EXPECT_TRUE(tokens.isKnown("abc.41"));
  const auto user = tokens.userOf("abc.41", *login.store);
  ASSERT_TRUE(user);
  EXPECT_EQ(user->username, "ada");
  EXPECT_EQ(user->revision, login.store->revision());
  for (const char* other : {"abc", "abd.41"}) {
    EXPECT_FALSE(tokens.isKnown(other) || tokens.userOf(other, *login.store)) << other;
  }
  EXPECT_TRUE(tokens.mayBeAhead("xyz.41", 41));
  EXPECT_FALSE(tokens.mayBeAhead("xyz.41", 42));
  EXPECT_FALSE(tokens.mayBeAhead("xyz", 0));
}

TEST(TokenOfALogin, EndsWithThePasswordTheUserOrAuthentication) {
  const auth::Event login = loginOfAda("abc");
  const std::pair<pb::AuthRequest, bool> cases[] = {
      {pb::AuthUserChangePasswordRequest{"root", "", "bmV3"}, true},
      {pb::AuthUserChangePasswordRequest{"ada", "", "bmV3"}, false},
      {pb::AuthUserDeleteRequest{"ada"}, false},
      {pb::AuthDisableRequest(), false}};
  for (const auto& [request, survives] : cases) {
    Tokens tokens({}, std::nullopt);
    tokens.onEvent(login);
    apply::State state = stateWithUsers();
    tokens.onEvent(manageAs(state, "root", request).authEvent.value());
    EXPECT_EQ(tokens.userOf("abc.41", *state.auth).has_value(), survives)
        << request.index();
  }
}

TEST(TokenOfALogin, IsNotCreatedByAnotherEventOrKeptBeyondItsTtl) {
  Tokens tokens({}, std::nullopt);
  auth::Event other = loginOfAda("abc");
  other.kind = auth::Event::Kind::PasswordChanged;
  tokens.onEvent(other);
  EXPECT_FALSE(tokens.isKnown("abc.41"));
  Tokens brief({.simpleTokenTtlSeconds = 0}, std::nullopt);
  brief.onEvent(loginOfAda("abc"));
  EXPECT_FALSE(brief.isKnown("abc.41"));
}

TEST(TokenOfALogin, DoesNotExistAtAMemberWithoutTokens) {
  const auto tokens = newTokens({.token = {.kind = TokenKind::None}});
  const auth::Event login = loginOfAda("abc");
  tokens->onEvent(login);
  EXPECT_EQ(tokens->newLetters(), "");
  EXPECT_FALSE(tokens->issue(login));
  EXPECT_FALSE(tokens->userOf("abc.41", *login.store));
  EXPECT_FALSE(tokens->mayBeAhead("abc.41", 0));
}

TEST(TokenAsJwt, IsSignedWithTheKeyFileAndExpiresAfterItsTtl) {
  const fs::TestFolder folder;
  std::ofstream(folder.path() + "/key") << "secret";
  const auto tokens = newTokens({.token = {.kind = TokenKind::Jwt,
                                           .signMethod = "HS256",
                                           .privateKeyFile = folder.path() + "/key",
                                           .ttlMillis = 3'600'000}});
  const auto now = [] {
    return std::chrono::system_clock::now().time_since_epoch() / 1s;
  };
  const auth::Event login = loginOfAda("");
  const std::int64_t before = now();
  const std::string token = tokens->issue(login).value();
  const JwtClaims claims = verifyJwt(tokenTestKey(), token).value();
  EXPECT_GE(claims.expiresAt, before + 3600);
  EXPECT_LE(claims.expiresAt, now() + 3600);
  EXPECT_EQ(claims.revision, login.store->revision());
  EXPECT_EQ(tokens->newLetters(), "");
  EXPECT_FALSE(tokens->isKnown(token));
  EXPECT_EQ(tokens->userOf(token, *login.store).value().username, "ada");
  EXPECT_TRUE(tokens->isKnown(token));
}

TEST(TokenKeyDeathTest, AnUnusableKeyFileEndsTheProgramWithARemedy) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto start = [](const char* keyFile) {
    newTokens(
        {.token = {
             .kind = TokenKind::Jwt, .signMethod = "HS256", .privateKeyFile = keyFile}});
  };
  for (const char* emptyOrEndless : {"/dev/null", "/dev/zero"}) {
    EXPECT_EXIT(start(emptyOrEndless), testing::ExitedWithCode(1),
                "--auth-token: cannot read a key from /dev/");
  }
  EXPECT_EXIT(start(""), testing::ExitedWithCode(1), "use the form jwt,sign-method=");
}

TEST(TokenWait, IsNeededOnlyForAnUnknownTokenWhileAuthenticationIsOn) {
  SoloWithoutLeader member;
  backend::Backend store;
  const Service service{member.flags, member.server, store};
  TokenQueue queue(service);
  EXPECT_FALSE(queue.mustWait("abc.41"));
  raft::Index index = 0;
  for (const pb::AuthRequest& request : requestsThatEnableAuth()) {
    const pb::InternalRaftRequest entry{.auth = request};
    store.apply({.index = ++index, .data = pb::marshal(entry)});
  }
  EXPECT_TRUE(queue.mustWait("abc.41"));
  EXPECT_FALSE(queue.mustWait(""));
  service.tokens->onEvent(loginOfAda("abc"));
  EXPECT_FALSE(queue.mustWait("abc.41"));

  V3Server server(service);
  const auto statusWith = [&](const char* token) {
    const RecordingPtr client = expiredRecordingOf("", kStatus);
    client->request.credentials.token = token;
    server.takeFromClient(recordedCall(client));
    return client->status();
  };
  EXPECT_EQ(statusWith("xyz.1000"), kTimedOutStatus) << "its entry may still arrive";
  EXPECT_NE(statusWith("xyz.0"), kTimedOutStatus) << "its entry would have been applied";
  member.server.stop();
}

TEST(TokenWait, VerifiesAJwtBeforeItResumesTheCall) {
  SoloMember member;
  member.service.tokens = std::make_shared<Tokens>(
      raftdaemon::AuthFlags{.token = {.kind = TokenKind::Jwt}}, tokenTestKey());
  const std::string token = *signJwt(tokenTestKey(), {"ada", 7});
  bool wasKnown = false;
  {
    TokenQueue queue(member.service);  // its destructor waits for the call
    queue.add(token, csp::Clock::now(), [&](Error error) {
      wasKnown = !error && member.service.tokens->isKnown(token);
    });
  }
  EXPECT_TRUE(wasKnown);
}
#endif

}  // namespace
}  // namespace etcdserver
