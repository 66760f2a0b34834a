// Trusted CAs, revocation lists and allowed host names, without a connection.
#include "rafthttp/certificate_verifier.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <tuple>

#include "rafthttp/certificates_test.hpp"
#include "rafthttp/tls.hpp"

namespace rafthttp {
namespace {

using testing::HasSubstr;

// Returns why the certificates in `files` are rejected, or an empty text. They are those
// of a client, or of a server if its `host` is given.
std::string rejectionOf(CertificateVerifier& verifier,
                        const std::vector<std::string>& files,
                        const char* host = nullptr) {
  const OpenSslPtr<STACK_OF(X509)> chain(
      sk_X509_new_null(), [](STACK_OF(X509) * all) { sk_X509_pop_free(all, X509_free); });
  for (const std::string& file : files) {
    const std::string text = readTlsFile(file);
    sk_X509_push(chain.get(),
                 PEM_read_bio_X509(memoryReader(text).get(), nullptr, nullptr, nullptr));
  }
  const OpenSslPtr<SSL_CTX> context(SSL_CTX_new(TLS_method()), SSL_CTX_free);
  if (host != nullptr) expect(*context, host);
  using enum CertificateVerifier::Role;
  const auto rejection = verifier.verify(*chain, host != nullptr ? Server : Client,
                                         SSL_CTX_get0_param(context.get()));
  return rejection ? rejection->reason : "";
}

TEST(CertificateVerifier, RejectsAClientWhoseIntermediateCaIsRevoked) {
  const Authority root("root");
  const Authority middle("middle", &root);
  const TlsInfo client = middle.sign("client", "");
  TlsInfo tls = root.sign("server", "");
  tls.crlFile = root.revoke({});
  CertificateVerifier verifier(tls);
  EXPECT_EQ(rejectionOf(verifier, {client.certFile, client.trustedCaFile}), "");
  root.revoke({{.certFile = client.trustedCaFile}});
  EXPECT_THAT(rejectionOf(verifier, {client.certFile, client.trustedCaFile}),
              HasSubstr("CA certificate revoked"));
}

TEST(CertificateVerifier, UsesANewCaFileButKeepsTheOldOneWhileItIsDamaged) {
  const Authority first("first"), second("second");
  const TlsInfo one = first.sign("one", ""), two = second.sign("two", "");
  CertificateVerifier verifier(one);
  EXPECT_THAT(rejectionOf(verifier, {two.certFile}), HasSubstr("subject \"CN=two\""));
  std::ofstream(one.trustedCaFile, std::ios::app) << readTlsFile(two.trustedCaFile);
  EXPECT_EQ(rejectionOf(verifier, {two.certFile}), "");
  const auto size = std::filesystem::file_size(one.trustedCaFile);
  std::filesystem::resize_file(one.trustedCaFile, size - 100);
  EXPECT_EQ(rejectionOf(verifier, {two.certFile}), "");
}

TEST(CertificateVerifier, MatchesHostNamesAsGoDoes) {
  const Authority authority("ca");
  const auto allows = [&](const std::string& host, const std::string& names) {
    TlsInfo tls = authority.issue("client", {.name = "a.example.org", .address = names});
    tls.allowedHostnames = {"other.test", host};
    CertificateVerifier verifier(tls);
    return rejectionOf(verifier, {tls.certFile}).empty();
  };
  EXPECT_TRUE(allows("A.example.org.", "DNS:b.test,DNS:a.Example.org"));
  EXPECT_TRUE(allows("a.example.org", "DNS:*.example.org"));
  EXPECT_TRUE(allows("[::1]", "IP:::1"));
  EXPECT_FALSE(allows("a.example.org", "")) << "the common name does not count";
  EXPECT_FALSE(allows("a.b.example.org", "DNS:*.example.org"));
  EXPECT_FALSE(allows("*.example.org", "DNS:a.example.org"));
  EXPECT_FALSE(allows("10.0.0.1", "DNS:10.0.0.1"));
}

// etcd 3.7 gives the same results for client certificates with these extensions.
TEST(CertificateVerifier, AcceptsTheSameExtensionsAsGo) {
  const struct {
    Authority::Extensions own, issuer;
    bool isClient, isServer;
  } cases[] = {
      {{}, {}, true, true},
      {{{NID_ext_key_usage, "anyExtendedKeyUsage"}}, {}, true, true},
      {{{NID_ext_key_usage, "clientAuth"}}, {}, true, false},
      {{{NID_ext_key_usage, "serverAuth"}}, {}, false, true},
      {{{NID_ext_key_usage, "msSGC,1.2.3.4"}}, {}, false, false},
      {{{NID_netscape_cert_type, "email"}}, {}, true, true},
      {{{NID_netscape_cert_type, "critical,client,server"}}, {}, false, false},
      {{{NID_key_usage, "critical,dataEncipherment"}}, {}, true, true},
      {{}, {{NID_ext_key_usage, "anyExtendedKeyUsage"}}, true, true},
      {{{NID_ext_key_usage, "anyExtendedKeyUsage"}},
       {{NID_ext_key_usage, "serverAuth"}},
       false,
       true},
      {{}, {{NID_key_usage, "digitalSignature"}}, false, false},
      {{}, {{NID_basic_constraints, "CA:FALSE"}}, false, false},
      {{}, {{NID_basic_constraints, ""}, {NID_key_usage, "keyCertSign"}}, false, false},
      {{}, {{NID_name_constraints, "critical,excluded;RID:1.2.3"}}, false, false},
      // The policy, 1.2.3, is there because OpenSSL 3.0 leaks constraints without one.
      {{},
       {{NID_policy_constraints, "critical,inhibitPolicyMapping:0"},
        {NID_certificate_policies, "DER:30:06:30:04:06:02:2A:03"}},
       true,
       true},
      {{}, {{NID_name_constraints, "critical,permitted;DNS:other.test"}}, false, false},
      {{}, {{NID_name_constraints, "critical,permitted;DNS:a.test"}}, true, true}};
  const Authority root("root");
  for (const auto& each : cases) {
    for (const Authority* parent : {&root, static_cast<const Authority*>(nullptr)}) {
      SCOPED_TRACE(testing::PrintToString(std::tuple(each.own, each.issuer, parent)));
      const Authority issuer("issuer", parent, each.issuer);
      const TlsInfo own = issuer.issue(
          "own", {.name = "own", .address = "DNS:a.test", .extensions = each.own});
      CertificateVerifier verifier(parent != nullptr ? root.sign("other", "") : own);
      const std::vector chain = {own.certFile, own.trustedCaFile};
      EXPECT_EQ(rejectionOf(verifier, chain).empty(), each.isClient);
      EXPECT_EQ(rejectionOf(verifier, chain, "a.test").empty(), each.isServer);
    }
  }
}

TEST(CertificateVerifier, AcceptsOnlyTheCurvesThatGoImplements) {
  const Authority authority("ca");
  for (const std::string curve : {"P-384", "P-521", "secp256k1", "brainpoolP256r1"}) {
    const TlsInfo own = authority.issue("own", {.name = "own", .curve = curve.c_str()});
    CertificateVerifier verifier(own);
    EXPECT_EQ(rejectionOf(verifier, {own.certFile}).empty(), curve[0] == 'P') << curve;
  }
}

TEST(CertificateVerifier, MatchesAServersHostAsGoDoes) {
  const Authority authority("ca");
  const auto rejection = [&](const char* host, const std::string& names) {
    const TlsInfo own = authority.issue("own", {.name = "ab.c.test", .address = names});
    CertificateVerifier verifier(own);
    return rejectionOf(verifier, {own.certFile}, host);
  };
  EXPECT_EQ(rejection("c.test", "DNS:*.test"), "");
  EXPECT_EQ(rejection("::1", "critical,RID:1.2.3,IP:::1"), "");
  EXPECT_THAT(rejection("::1", "critical,RID:1.2.3"), HasSubstr("unhandled critical"));
  EXPECT_THAT(rejection("::2", "IP:::1"), HasSubstr("IP address mismatch"));
  EXPECT_THAT(rejection("ab.c.test", "IP:10.0.0.1"), HasSubstr("hostname mismatch"));
  EXPECT_THAT(rejection("ab.c.test", "DNS:a*.c.test"), HasSubstr("hostname mismatch"));
}

TEST(RevocationList, MayHoldSeveralListsButNoTruncatedOne) {
  const Authority authority("ca");
  for (const bool isPem : {false, true}) {
    const auto listOf = [&](const char* name) {
      return readTlsFile(authority.revoke({authority.sign(name, "")}, isPem));
    };
    const std::string both = listOf("one") + listOf("two");
    ASSERT_TRUE(revokedSerialsIn(both));
    EXPECT_EQ(revokedSerialsIn(both)->size(), 2U);
    EXPECT_FALSE(revokedSerialsIn(both.substr(0, both.size() - 40)));
  }
  EXPECT_FALSE(revokedSerialsIn(""));
  EXPECT_FALSE(revokedSerialsIn(readTlsFile(authority.sign("one", "").certFile)));
}

}  // namespace
}  // namespace rafthttp
