// Tests of passwords and tokens, without a cluster.
#include "etcdserver/tokens/tokens.hpp"

#include <gtest/gtest.h>

#include <set>

#include "etcdserver/tokens/passwords.hpp"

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
  EXPECT_FALSE(tokens.userOf(expired, store));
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

}  // namespace
}  // namespace etcdserver
