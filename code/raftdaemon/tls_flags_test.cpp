// Combinations of TLS flags, and the rate of the log lines for failed handshakes.
#include "raftdaemon/tls_flags.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

#include "raftdaemon/handshake_log.hpp"

namespace raftdaemon {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

Flags withMutualTls() {
  Flags flags;
  flags.listenClientUrl = "https://localhost:2379";
  flags.listenPeerUrl = "https://localhost:2380";
  flags.tls = {.certFile = "own.crt", .keyFile = "own.key", .trustedCaFile = "ca.crt"};
  flags.clientTls = flags.tls;
  return flags;
}

TEST(TlsFlags, VersionsAndCipherSuitesApplyToPeersToo) {
  Flags flags = withMutualTls();
  flags.clientTls.maxVersion = "TLS1.2";
  flags.clientTls.cipherSuites = {"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"};
  const TlsFindings findings = completeTls(flags, {.ofClients = true, .ofPeers = true});
  EXPECT_THAT(findings.errors, IsEmpty());
  EXPECT_THAT(findings.warnings, IsEmpty());
  EXPECT_EQ(flags.tls.maxVersion, "TLS1.2");
  EXPECT_EQ(flags.tls.cipherSuites, flags.clientTls.cipherSuites);
}

TEST(TlsFlags, ThatCannotBeEnforcedPreventTheStart) {
  const std::pair<void (*)(Flags&), const char*> cases[] = {
      {[](Flags& flags) { flags.tls.clientKeyFile = "key"; }, "both or neither"},
      {[](Flags& flags) { flags.clientTls.minVersion = "1.3"; }, "--tls-min-version"},
      {[](Flags& flags) { flags.tls.allowedCn = flags.tls.allowedHostnames = {"a"}; },
       "mutually exclusive"},
      {[](Flags& flags) {
         flags.clientTls.trustedCaFile = "";
         flags.clientTls.crlFile = "ca.crl";
       },
       "--client-crl-file: cannot be enforced"},
      {[](Flags& flags) {
         flags.listenPeerUrl = "http://localhost:2380";
         flags.tls.allowedHostnames = {"a"};
       },
       "--peer-cert-allowed-hostname: cannot be enforced"}};
  for (const auto& [change, expected] : cases) {
    Flags flags = withMutualTls();
    change(flags);
    EXPECT_THAT(completeTls(flags, {.ofPeers = true}).errors,
                ElementsAre(HasSubstr(expected)));
  }
}

TEST(TlsFlags, CertificatesWithoutAnHttpsUrlAreKeptForOutgoingConnections) {
  Flags flags;
  flags.tls = flags.clientTls = withMutualTls().tls;
  const TlsFindings findings = completeTls(flags, {.ofClients = true});
  EXPECT_THAT(findings.errors, IsEmpty());
  EXPECT_THAT(findings.warnings, ElementsAre(HasSubstr("clients are not authenticated"),
                                             HasSubstr("peers are not authenticated")));
  EXPECT_FALSE(flags.tls.isOn() || flags.clientTls.isOn());
  EXPECT_EQ(flags.tls.clientCertFile, "own.crt");
}

TEST(TlsFlags, PeerAuthenticationWithoutACaPreventsTheStart) {
  Flags flags = withMutualTls();
  flags.tls.trustedCaFile = "";
  EXPECT_THAT(completeTls(flags, {}).warnings,
              ElementsAre(HasSubstr("peers are not authenticated")));
  flags.tls.allowedCn = {"a"};
  EXPECT_THAT(
      completeTls(flags, {.ofPeers = true}).errors,
      ElementsAre(HasSubstr("--peer-client-cert-auth: needs --peer-trusted-ca-file"),
                  HasSubstr("--peer-cert-allowed-cn: cannot be enforced")));
}

TEST(TlsFlags, AnAdvertisedHttpsPeerUrlKeepsTlsOnAPlainListenUrl) {
  Flags flags = withMutualTls();
  flags.advertisePeerUrl = std::exchange(flags.listenPeerUrl, "http://localhost:2380");
  EXPECT_THAT(completeTls(flags, {}).warnings, IsEmpty());
  EXPECT_TRUE(flags.tls.isOn());
}

TEST(TlsFlags, WarnAboutAPlainUrlBesideMutualTls) {
  Flags flags = withMutualTls();
  flags.listenClientUrl += ",http://localhost:2381";
  EXPECT_THAT(completeTls(flags, {}).warnings,
              ElementsAre(HasSubstr("not authenticated at http://localhost:2381")));
}

TEST(TlsFlagsDeathTest, AnUnreadableFilePreventsTheStart) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  Flags flags = withMutualTls();
  flags.tls.clientCertFile = "missing.crt";
  EXPECT_EXIT(checkTlsFiles(flags), testing::ExitedWithCode(1),
              "--peer-client-cert-file missing.crt cannot be loaded");
  flags.clientTls.crlFile = "missing.crl";
  EXPECT_EXIT(checkTlsFiles(flags), testing::ExitedWithCode(1),
              "--client-crl-file missing.crl cannot be loaded");
}

TEST(HandshakeLog, LogsEachReasonOncePerHostAndInterval) {
  HandshakeLog log("peer");
  const csp::TimePoint start = csp::Clock::now();
  EXPECT_EQ(log.lineFor("10.0.0.1:1", "why", start),
            "TLS handshake with peer 10.0.0.1:1 failed: why");
  EXPECT_TRUE(log.lineFor("10.0.0.2:1", "why", start));
  EXPECT_TRUE(log.lineFor("10.0.0.1:1", "another reason", start));
  EXPECT_FALSE(log.lineFor("10.0.0.1:2", "why", start));
  EXPECT_THAT(log.lineFor("10.0.0.1:3", "why", start + HandshakeLog::kInterval),
              testing::Optional(testing::EndsWith("omitted since the last line: 1")));
}

TEST(HandshakeLog, BoundsTheLinesOfManyHosts) {
  HandshakeLog log("client");
  const csp::TimePoint start = csp::Clock::now();
  std::size_t lines = 0;
  for (int host = 0; host < 1000; ++host) {
    if (log.lineFor(std::to_string(host) + ":1", "why", start)) ++lines;
  }
  EXPECT_EQ(lines, HandshakeLog::kMaxLines);
}

}  // namespace
}  // namespace raftdaemon
