// Tests of the flags for tokens and passwords.
#include "raftdaemon/auth_flags.hpp"

#include <gtest/gtest.h>

#include "raftdaemon/flags.hpp"

namespace raftdaemon {
namespace {

AuthFlags authFlagsOf(std::vector<std::string> words) {
  words.insert(words.begin(), "raftetcd");
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  return parseFlags(static_cast<int>(argv.size()), argv.data(),
                    {.data = versionSuffixOf(Program::Etcd)})
      .auth;
}

TEST(AuthFlags, ReadEtcdsValues) {
  EXPECT_EQ(authFlagsOf({}).token.kind, TokenKind::Simple);
  EXPECT_EQ(authFlagsOf({"--auth-token="}).token.kind, TokenKind::None);
  const AuthFlags flags =
      authFlagsOf({"--auth-token=jwt,pub-key=a,priv-key=b,sign-method=RS256,ttl=1m30s",
                   "--auth-token-ttl=7", "--bcrypt-cost=5"});
  EXPECT_EQ(flags.token.kind, TokenKind::Jwt);
  EXPECT_EQ(flags.token.signMethod, "RS256");
  EXPECT_EQ(flags.token.publicKeyFile, "a");
  EXPECT_EQ(flags.token.privateKeyFile, "b");
  EXPECT_EQ(flags.token.ttlMillis, 90'000);
  EXPECT_EQ(flags.simpleTokenTtlSeconds, 7U);
  EXPECT_EQ(flags.bcryptCost, 5U);
}

TEST(AuthFlags, ReplaceWhatEtcdReplaces) {
  AuthFlags flags{.simpleTokenTtlSeconds = 0, .bcryptCost = 32};
  std::vector<std::string> warnings;
  EXPECT_EQ(completeAuthFlags(flags, "jwt,colour=blue", warnings), "");
  EXPECT_EQ(flags.simpleTokenTtlSeconds, 300U);
  EXPECT_EQ(flags.bcryptCost, 10U);
  EXPECT_EQ(warnings.size(), 2U);
}

TEST(AuthFlags, RejectMalformedTokenOptions) {
  for (const char* text : {",", "ldap", "jwt,ttl", "jwt,a=b=c", "jwt,ttl=1s,ttl=2s",
                           "jwt,ttl=5", "jwt,ttl=-1s"}) {
    EXPECT_NE(parseTokenOptions(text).error, "") << text;
  }
}

}  // namespace
}  // namespace raftdaemon
