// The names of TLS versions and cipher suites, and their invalid combinations.
#include "rafthttp/tls_policy.hpp"

#include <gtest/gtest.h>
#include <openssl/ssl.h>

#include <string>
#include <utility>
#include <vector>

#include "rafthttp/openssl.hpp"

namespace rafthttp {
namespace {

TEST(TlsPolicy, DefaultSuitesHaveForwardSecrecyAndTheirRegisteredNumbers) {
  const TlsPolicy policy = policyOf({});
  EXPECT_TRUE(policy.allowsTls12 && policy.allowsTls13);
  ASSERT_EQ(policy.suites.size(), 10U);
  const OpenSslPtr<SSL_CTX> context(SSL_CTX_new(TLS_method()), SSL_CTX_free);
  const OpenSslPtr<SSL> connection(SSL_new(context.get()), SSL_free);
  for (const CipherSuite& suite : policy.suites) {
    EXPECT_TRUE(std::string(suite.name).starts_with("TLS_ECDHE_"));
    const unsigned char id[] = {static_cast<unsigned char>(suite.id >> 8U),
                                static_cast<unsigned char>(suite.id)};
    EXPECT_STREQ(SSL_CIPHER_standard_name(SSL_CIPHER_find(connection.get(), id)),
                 suite.name);
  }
}

TEST(TlsPolicy, AcceptsEveryKindOfNameThatGoAccepts) {
  const TlsPolicy policy =
      policyOf({.cipherSuites = {"TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305",
                                 "TLS_RSA_WITH_RC4_128_SHA", "TLS_AES_128_GCM_SHA256"}});
  ASSERT_EQ(policy.suites.size(), 1U);
  EXPECT_EQ(policy.suites[0].id, 0xcca8);
  EXPECT_EQ(policy.unavailable, std::vector<std::string>{"TLS_RSA_WITH_RC4_128_SHA"});
}

TEST(TlsPolicy, ListWithoutATls12SuiteDisablesTls12) {
  const TlsPolicy policy = policyOf({.cipherSuites = {"TLS_AES_128_GCM_SHA256"}});
  EXPECT_FALSE(policy.allowsTls12);
  EXPECT_TRUE(policy.allowsTls13);
}

TEST(TlsPolicy, InvalidSettingsAllowNoVersion) {
  const std::pair<TlsInfo, const char*> cases[] = {
      {{.minVersion = "TLS1.1"}, "--tls-min-version: unknown"},
      {{.maxVersion = "tls1.3"}, "--tls-max-version: unknown"},
      {{.minVersion = "TLS1.3", .maxVersion = "TLS1.2"}, "is higher"},
      {{.cipherSuites = {"TLS_AES_128_GCM_SHA256"}, .minVersion = "TLS1.3"}, "only to"},
      {{.cipherSuites = {"TLS_AES_128_GCM_SHA256"}, .maxVersion = "TLS1.2"}, "no usable"},
      {{.cipherSuites = {"ECDHE-RSA-AES128-GCM-SHA256"}}, "unknown cipher suite"}};
  for (const auto& [tls, expected] : cases) {
    const TlsPolicy policy = policyOf(tls);
    EXPECT_NE(policy.error.find(expected), std::string::npos) << expected;
    EXPECT_FALSE(policy.allowsTls12 || policy.allowsTls13) << expected;
  }
}

#if STAGE >= PLANTED_BUGS
TEST(TlsPolicyErrors, NameTheFlagThatIsWrong) {
  const std::vector<std::string> suite = {"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"};
  const std::vector<std::pair<TlsInfo, std::string>> starts = {
      {{.minVersion = "1.2"}, "--tls-min-version: unknown version \"1.2\""},
      {{.maxVersion = "1.3"}, "--tls-max-version: unknown version \"1.3\""},
      {{.minVersion = "TLS1.3", .maxVersion = "TLS1.2"}, "--tls-min-version: TLS1.3 is"},
      {{.cipherSuites = suite, .minVersion = "TLS1.3"}, "--cipher-suites: applies only"},
      {{.cipherSuites = {"x"}}, "--cipher-suites: unknown cipher suite \"x\""},
      {{.cipherSuites = {"TLS_AES_128_GCM_SHA256"}, .maxVersion = "TLS1.2"},
       "--cipher-suites: has no usable suite"}};
  for (const auto& [tls, start] : starts) {
    EXPECT_EQ(policyOf(tls).error.substr(0, start.size()), start);
  }
  const TlsPolicy onlyNew = policyOf({.minVersion = "TLS1.3", .maxVersion = "TLS1.3"});
  EXPECT_TRUE(onlyNew.allowsTls13 && !onlyNew.allowsTls12);
  const TlsPolicy onlyOld = policyOf({.minVersion = "TLS1.2", .maxVersion = "TLS1.2"});
  EXPECT_TRUE(onlyOld.allowsTls12 && !onlyOld.allowsTls13);
}
#endif

}  // namespace
}  // namespace rafthttp
