// Trusted CAs, revocation lists and allowed host names, without a connection.
#include "rafthttp/certificate_verifier.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <openssl/err.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "rafthttp/certificates_test.hpp"
#include "rafthttp/tls.hpp"
#if STAGE >= PLANTED_BUGS
#include "rafthttp/handshake_report.hpp"
#endif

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

#if STAGE >= PLANTED_BUGS
// The names and addresses that a certificate allows, and the reason for each rejection.
// No test here opens a connection or resolves a name.

OpenSslPtr<X509> certificateOf(const TlsInfo& files) {
  const std::string text = readTlsFile(files.certFile);
  return {PEM_read_bio_X509(memoryReader(text).get(), nullptr, nullptr, nullptr),
          X509_free};
}

TEST(CertificateNames, AllowedHostMatchesAnAddressANameOrOneWildcardLabel) {
  const Authority authority("ca");
  const auto certificate = certificateOf(
      authority.sign("cn", "DNS:One.test,DNS:*.two.test,DNS:bare,IP:192.0.2.1,IP:::1"));
  const std::vector<std::pair<std::string, bool>> isAllowedHost = {
      {"one.test", true},   {"ONE.TEST.", true},     {"a.two.test", true},
      {"two.test", false},  {"a.b.two.test", false}, {"bare", true},
      {"other", false},     {"cn", false},           {"192.0.2.1", true},
      {"192.0.2.2", false}, {"[::1]", true},         {"[::1x", false},
      {"x::1]", false}};
  for (const auto& [host, expected] : isAllowedHost) {
    EXPECT_EQ(hasAllowedName(*certificate, {.allowedHostnames = {host}}), expected)
        << host;
  }
  EXPECT_FALSE(
      hasAllowedName(*certificate, {.allowedCn = {"x"}, .allowedHostnames = {"bare"}}));
  const auto spelled = certificateOf(authority.sign("spelled", "DNS:192.0.2.1"));
  EXPECT_FALSE(hasAllowedName(*spelled, {.allowedHostnames = {"192.0.2.1"}}));
}

TEST(CertificateNames, PeerWithoutAnyAddressNeedsAListedCommonName) {
  const Authority authority("ca");
  const auto bare = certificateOf(authority.issue("bare", {.name = "a", .second = "b"}));
  const auto bound = certificateOf(authority.sign("b", "IP:127.0.0.1"));
  const TlsInfo listed{.allowedCn = {"b"}};
  EXPECT_TRUE(isAllowed(*bare, "127.0.0.1", listed));
  EXPECT_FALSE(isAllowed(*bare, "127.0.0.1", {}));
  EXPECT_FALSE(isAllowed(*bare, "127.0.0.1", {.allowedCn = {"a"}}));
  EXPECT_TRUE(isAllowed(*bound, "::ffff:127.0.0.1", {}));
  EXPECT_FALSE(isAllowed(*bound, "127.0.0.2", listed));
  EXPECT_FALSE(
      isAllowed(*bound, "127.0.0.1", {.allowedCn = {"a"}, .skipsAddressCheck = true}));
}

// Returns the rejection without the description of the certificate.
std::string verdictOn(
    const TlsInfo& presented, const TlsInfo& settings,
    CertificateVerifier::Role role = CertificateVerifier::Role::Client) {
  const auto certificate = certificateOf(presented);
  const OpenSslPtr<STACK_OF(X509)> chain(sk_X509_new_null(),
                                         [](STACK_OF(X509) * all) { sk_X509_free(all); });
  sk_X509_push(chain.get(), certificate.get());
  const auto rejection = CertificateVerifier(settings).verify(*chain, role);
  EXPECT_EQ(ERR_peek_error(), 0U) << "an error in the queue fails the next handshake";
  if (!rejection) return "accepted";
  const std::size_t end = rejection->reason.find(R"( (subject "CN=one", serial )");
  return rejection->reason.substr(0, end);
}

TEST(CertificateNames, RejectionNamesTheRoleAndTheSettingThatCausedIt) {
  const Authority authority("ca");
  const TlsInfo one = authority.issue("one", {.name = "one", .usage = "clientAuth"});
  const std::string ca = one.trustedCaFile;
  const std::string missing = ca + ".missing";
  const std::string failed = "client certificate authentication failed: ";
  ERR_clear_error();
  EXPECT_EQ(verdictOn(one, one), "accepted");
  EXPECT_TRUE(verdictOn(one, one, CertificateVerifier::Role::Server)
                  .starts_with("server certificate authentication failed: "));
  const std::vector<std::pair<TlsInfo, std::string>> reasons = {
      {{.trustedCaFile = missing}, "the trusted CA file cannot be loaded"},
      {{.trustedCaFile = ca, .allowedCn = {"two"}}, "its common name is not allowed"},
      {{.trustedCaFile = ca, .allowedHostnames = {"one"}},
       "it is valid for no allowed host name"},
      {{.trustedCaFile = ca, .crlFile = authority.revoke({one})}, "certificate revoked"},
      {{.trustedCaFile = ca, .crlFile = missing},
       "the revocation list " + missing + " cannot be loaded"}};
  for (const auto& [settings, reason] : reasons) {
    EXPECT_EQ(verdictOn(one, settings), failed + reason);
  }
}

OpenSslPtr<SSL_CTX> newContext() {
  return {SSL_CTX_new(TLS_method()), SSL_CTX_free};
}

TEST(TlsSetUp, FailsForEachUnusableFileOrSetting) {
  const Authority authority("ca");
  const TlsInfo good = authority.sign("one", "IP:127.0.0.1");
  const std::string missing = good.certFile + ".missing";
  std::vector<TlsInfo> bad(8, good);
  bad[0].certFile = missing;
  bad[1].keyFile = authority.issue("two", {.name = "two", .isEdwards = true}).keyFile;
  bad[2].trustedCaFile = missing;
  bad[3].crlFile = missing;
  bad[4].minVersion = "TLS1.1";
  bad[5] = {good.certFile, good.keyFile, "", {"one"}};
  bad[6] = {.certFile = good.certFile, .keyFile = good.keyFile, .crlFile = missing};
  bad[7].trustsAnybody = true;
  bad[7].allowedHostnames = {"one"};
  for (std::size_t i = 0; i < bad.size(); ++i) {
    EXPECT_FALSE(setUpServer(*newContext(), bad[i])) << i;
  }
  EXPECT_TRUE(setUpServer(*newContext(), good));
  EXPECT_TRUE(setUpServer(*newContext(), {good.certFile, good.keyFile}));
  EXPECT_TRUE(setUp(*newContext(), {good.certFile, good.keyFile, missing, {}, true}));
  ERR_clear_error();
}

TEST(TlsSetUp, DisablesSessionResumptionAndRenegotiation) {
  const Authority authority("ca");
  const auto context = newContext();
  ASSERT_TRUE(setUpServer(*context, authority.sign("one", "IP:127.0.0.1")));
  constexpr auto kOptions = SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION;
  EXPECT_EQ(SSL_CTX_get_options(context.get()) & kOptions, kOptions);
  EXPECT_EQ(SSL_CTX_get_num_tickets(context.get()), 0U);
  EXPECT_EQ(SSL_CTX_get_session_cache_mode(context.get()), SSL_SESS_CACHE_OFF);
}

// Runs a handshake in memory. Returns the version, or the failures that were reported.
std::string handshake(TlsInfo server, TlsInfo client, const std::string& host) {
  std::string failures;
  const auto record = [&](const char* side) {
    return [&failures, side](const std::string&, const std::string& why) {
      failures += side + why.substr(0, why.find(" (")) + "; ";
    };
  };
  server.onFailure = record("server: ");
  client.onFailure = record("client: ");
  const auto serverContext = newContext();
  const auto clientContext = newContext();
  EXPECT_TRUE(setUpServer(*serverContext, server));
  setUpClient(*clientContext, client, host);
  OpenSslPtr<SSL> accepting(SSL_new(serverContext.get()), SSL_free);
  OpenSslPtr<SSL> connecting(SSL_new(clientContext.get()), SSL_free);
  BIO* ends[2] = {};
  BIO_new_bio_pair(&ends[0], 0, &ends[1], 0);
  SSL_set_bio(accepting.get(), ends[0], ends[0]);
  SSL_set_bio(connecting.get(), ends[1], ends[1]);
  SSL_set_accept_state(accepting.get());
  SSL_set_connect_state(connecting.get());
  for (int flight = 0; flight < 8; ++flight) {
    char byte = 0;
    ERR_clear_error();
    SSL_read(flight % 2 == 0 ? connecting.get() : accepting.get(), &byte, 1);
  }
  const std::string version = SSL_get_version(connecting.get());
  accepting.reset();
  connecting.reset();
  ERR_clear_error();
  return failures.empty() ? version : failures;
}

TEST(TlsSetUp, HandshakeFollowsThePolicyAndBothEndsReportAFailure) {
  const Authority authority("ca");
  const TlsInfo one = authority.sign("one", "DNS:one.test");
  TlsInfo old = one;
  old.maxVersion = "TLS1.2";
  TlsInfo modern = one;
  modern.minVersion = "TLS1.3";
  TlsInfo choosy = one;
  choosy.allowedCn = {"two"};
  TlsInfo keyless = one;
  keyless.keyFile += ".missing";
  EXPECT_EQ(handshake(one, one, "one.test"), "TLSv1.3");
  EXPECT_EQ(handshake(one, old, "one.test"), "TLSv1.2");
  EXPECT_EQ(
      handshake(modern, old, "one.test"),
      "server: unsupported protocol; client: remote error: tls: protocol version; ");
  EXPECT_EQ(handshake(one, one, "two.test"),
            "client: server certificate authentication failed: hostname mismatch; "
            "server: remote error: tls: bad certificate; ");
  EXPECT_EQ(handshake(choosy, one, "one.test"),
            "server: client certificate authentication failed: its common name is not "
            "allowed; client: remote error: tls: bad certificate; ");
  EXPECT_TRUE(handshake(one, keyless, "one.test")
                  .starts_with("client: this member's certificate or key cannot be"));
}

TEST(TlsErrors, ClosedConnectionIsNotATlsErrorAndASystemErrorKeepsItsNumber) {
  const auto errorAfter = [](int library, int reason) {
    ERR_clear_error();
    ERR_raise(library, reason);
    const Error error = tlsError();
    ERR_clear_error();
    return error;
  };
  EXPECT_FALSE(errorAfter(ERR_LIB_SSL, SSL_R_UNEXPECTED_EOF_WHILE_READING));
  EXPECT_FALSE(errorAfter(ERR_LIB_SSL, SSL_R_SHUTDOWN_WHILE_IN_INIT));
  EXPECT_TRUE(errorAfter(ERR_LIB_PEM, SSL_R_SHUTDOWN_WHILE_IN_INIT));
  EXPECT_TRUE(errorAfter(ERR_LIB_SSL, SSL_R_WRONG_VERSION_NUMBER));
  EXPECT_EQ(errorAfter(ERR_LIB_SYS, EPIPE), std::errc::broken_pipe);
  EXPECT_FALSE(tlsError());
}

TEST(HandshakeReports, AreMadeOnceAndOnlyForAnUnfinishedHandshakeWithData) {
  std::string reported;
  const auto record = [&](const std::string& from, const std::string& why) {
    reported += from + " " + why + "; ";
  };
  { const HandshakeReport silent(record, -1); }
  {
    HandshakeReport complete(record, -1);
    complete.markReceived();
    complete.markComplete();
  }
  EXPECT_EQ(reported, "");
  for (const bool failsAtOnce : {false, true}) {
    HandshakeReport report(record, -1);
    report.markReceived();
    report.expectFailure("expected");
    if (failsAtOnce) report.fail("now");
  }
  EXPECT_EQ(reported, "(unknown address) expected; (unknown address) now; ");
}
#endif

}  // namespace
}  // namespace rafthttp
