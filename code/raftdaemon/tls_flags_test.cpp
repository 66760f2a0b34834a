// Combinations of TLS flags, and the rate of the log lines for failed handshakes.
#include "raftdaemon/tls_flags.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <ctime>
#include <string>
#include <utility>
#include <vector>

#include "raftdaemon/handshake_log.hpp"
#if STAGE >= PLANTED_BUGS
#include "fs/memory_disk.hpp"
#include "fs/posix.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/self_signed.hpp"
#include "rafthttp/certificates_test.hpp"
#endif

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

#if STAGE >= PLANTED_BUGS
using namespace test;

// The complete errors and warnings for combinations of TLS flags, and generated files.

Flags flagsWithTls() {
  Flags flags;
  flags.dataDir = ".";
  flags.listenClientUrl = "unixs:c";
  flags.listenPeerUrl = "unixs:p";
  flags.tls = flags.clientTls = {"own.crt", "own.key", "ca.crt"};
  return flags;
}

std::string findingsOf(Flags& flags, CertAuth auth = {}) {
  const TlsFindings findings = completeTls(flags, auth);
  std::string all;
  for (const std::string& line : findings.errors) all += "error: " + line + "\n";
  return all + linesOf(findings.warnings);
}

void removeTls(Flags& flags) {
  flags = {};
  flags.listenClientUrl = "unix:c";
  flags.listenPeerUrl = "unix:p";
}

TEST(TlsFindings, EachCombinationGetsExactlyItsErrorsAndWarnings) {
  const struct {
    void (*change)(Flags&);
    const char* findings;
  } cases[] = {
      {[](Flags& f) { f.tls.keyFile = ""; },
       "error: --listen-peer-urls: an https:// URL needs --peer-cert-file and "
       "--peer-key-file\n"},
      {[](Flags& f) {
         f.clientTls = {};
         f.listenClientUrl = "unix:c";
         f.listenMetricsUrl = "unixs:m";
       },
       "error: an https:// URL needs --cert-file and --key-file\n"},
      {[](Flags& f) { f.clientTls.trustedCaFile = ""; }, ""},
      {[](Flags& f) { f.tls.allowedCn = {"a"}; }, ""},
      {[](Flags& f) { f.autoTls = true; }, "ignoring --auto-tls: --cert-file is set\n"},
      {[](Flags& f) {
         removeTls(f);
         f.peerAutoTls = true;
       },
       "ignoring --peer-auto-tls: --listen-peer-urls has no https:// URL\n"},
      {[](Flags& f) {
         f.clientTls = {};
         f.autoTls = true;
         f.selfSignedCertValidity = 0;
       },
       "error: --self-signed-cert-validity: must be at least 1 year\n"},
      {[](Flags& f) { f.listenPeerUrl = "unix:p"; },
       "ignoring --peer-cert-file, --peer-key-file, --peer-trusted-ca-file for incoming "
       "connections: --listen-peer-urls has no https:// URL, so peers are not "
       "authenticated and their traffic is not encrypted\n"},
      {[](Flags& f) {
         removeTls(f);
         f.advertisePeerUrl = "unixs:proxy";
       },
       ""},
      {[](Flags& f) {
         removeTls(f);
         f.clientTls.minVersion = "TLS1.3";
       },
       "ignoring --tls-min-version: this member listens on no https:// URL\n"},
      {[](Flags& f) {
         removeTls(f);
         f.clientTls.maxVersion = "TLS1.2";
         f.clientTls.cipherSuites = {"TLS_RSA_WITH_AES_128_CBC_SHA"};
       },
       "ignoring --cipher-suites: this member listens on no https:// URL\n"
       "ignoring --tls-max-version: this member listens on no https:// URL\n"},
      {[](Flags& f) {
         f.tls = {};
         f.listenPeerUrl = "unix:p";
         f.clientTls.minVersion = "TLS1.3";
       },
       ""}};
  for (const auto& each : cases) {
    Flags flags = flagsWithTls();
    each.change(flags);
    EXPECT_EQ(findingsOf(flags), each.findings);
  }
}

TEST(TlsFindings, SuitesThatHaveNoEffectGetAWarning) {
  const auto findingsFor = [](const std::vector<std::string>& suites,
                              const char* maxVersion = "") {
    Flags flags = flagsWithTls();
    flags.clientTls.cipherSuites = suites;
    flags.clientTls.cipherSuites.emplace_back("TLS_RSA_WITH_AES_128_CBC_SHA");
    flags.clientTls.maxVersion = maxVersion;
    return findingsOf(flags);
  };
  const std::string aes128 = "TLS_AES_128_GCM_SHA256", aes256 = "TLS_AES_256_GCM_SHA384";
  expectLike(findingsFor({}), "");
  expectLike(findingsFor({"TLS_RSA_WITH_RC4_128_SHA"}),
             "--cipher-suites: TLS_RSA_WITH_RC4_128_SHA is never negotiated\n");
  expectLike(findingsFor({aes128, aes256}), "--cipher-suites does not restrict TLS 1.3*");
  expectLike(findingsFor({aes128, aes256, "TLS_CHACHA20_POLY1305_SHA256"}), "");
  expectLike(findingsFor({aes128}, "TLS1.2"), "");
}

TEST(TlsFindings, ClientCertAuthNeedsACa) {
  Flags flags = flagsWithTls();
  flags.clientTls.trustedCaFile = "";
  expectLike(findingsOf(flags, {.ofClients = true}),
             "error: --client-cert-auth: needs --trusted-ca-file; name the CA of *");
}

TEST(TlsFindings, PeerAutoTlsDisablesTheChecksOfCertificatesAsInEtcd) {
  Flags flags = flagsWithTls();
  flags.tls = {.allowedCn = {"a"}};
  flags.peerAutoTls = true;
  expectLike(findingsOf(flags, {.ofPeers = true}),
             "peers are not authenticated *\nignoring --peer-cert-allowed-cn: *");
  EXPECT_TRUE(flags.tls.allowedCn.empty());
}

TEST(TlsFindings, IgnoredSettingsAreRemovedFromTheFlags) {
  Flags flags = flagsWithTls();
  flags.listenClientUrl = "unix:c";
  flags.listenPeerUrl = "unix:p";
  flags.autoTls = true;
  flags.tls.allowedCn = {"a"};
  flags.tls.clientCertFile = "out.crt";
  flags.tls.clientKeyFile = "out.key";
  completeTls(flags, {});
  EXPECT_FALSE(flags.autoTls);
  EXPECT_EQ(flags.tls.allowedCn.size(), 1U) << "it applies to outgoing connections";
  EXPECT_EQ(flags.tls.keyFile + flags.clientTls.keyFile, "");
  EXPECT_EQ(flags.tls.clientKeyFile + " " + flags.clientTls.clientKeyFile,
            "out.key own.key");
}

TEST(TlsFindings, OnlyPeersWithGeneratedCertificatesAndNoCaSkipVerification) {
  for (const std::string ca : {"", "ca.crt"}) {
    Flags flags = flagsWithTls();
    flags.tls = flags.clientTls = {.trustedCaFile = ca};
    flags.autoTls = flags.peerAutoTls = true;
    completeTls(flags, {});
    EXPECT_EQ(flags.tls.trustsAnybody, ca.empty());
    EXPECT_FALSE(flags.clientTls.trustsAnybody);
  }
}

TEST(TlsFindings, FailedHandshakesAreLoggedOncePerHost) {
  Flags flags = flagsWithTls();
  completeTls(flags, {});
  testing::internal::CaptureStderr();
  flags.tls.onFailure("a:1", "why");
  flags.tls.onFailure("a:2", "why");
  flags.clientTls.onFailure("a:3", "why");
  EXPECT_EQ(withoutPrefixes(testing::internal::GetCapturedStderr()),
            "WARN  TLS handshake with peer a:1 failed: why\n"
            "WARN  TLS handshake with client a:3 failed: why\n");
}

TEST(TlsFindings, ValidRevocationListsAndOutgoingCertificatesAreAccepted) {
  const rafthttp::Authority authority("ca");
  Flags flags;
  flags.tls = authority.sign("one", "");
  flags.tls.crlFile = authority.revoke({});
  flags.tls.clientCertFile = flags.tls.certFile;
  flags.tls.clientKeyFile = flags.tls.keyFile;
  flags.clientTls.crlFile = "unused without a certificate";
  expectLike(outcomeOf([&] { checkTlsFiles(flags); }), "returned: ");
}

Flags flagsWithAutoTls(bool isForPeersToo = false) {
  Flags flags = flagsWithTls();
  flags.tls = flags.clientTls = {};
  flags.autoTls = true;
  flags.peerAutoTls = isForPeersToo;
  flags.listenClientUrl = "https://127.0.0.1:1,unixs:run/socket:2";
  flags.advertiseClientUrl = "https://name:1";
  completeTls(flags, {});
  return flags;
}

rafthttp::OpenSslPtr<X509> certificateIn(const std::string& path) {
  const std::string text = readFile(path);
  return {
      PEM_read_bio_X509(rafthttp::memoryReader(text).get(), nullptr, nullptr, nullptr),
      X509_free};
}

TEST(GeneratedCertificate, IsSelfSignedForEveryHostOfTheMember) {
  const WorkingFolder folder;
  makeCertificates(flagsWithAutoTls(), **fs::openDirectory("."));
  EXPECT_EQ(filesIn("."), "client.crt client.key ");
  const auto certificate = certificateIn("client.crt");
  const rafthttp::OpenSslPtr<BIO> out(BIO_new_file("text", "w"), BIO_free_all);
  X509_print(out.get(), certificate.get());
  BIO_flush(out.get());
  expectLike(readFile("text"),
             "*Version: 3 *Issuer: O*etcd\n*Subject: O*etcd\n*"
             " IP Address:127.0.0.1, DNS:socket, DNS:name\n*");
  std::time_t anHourAgo = std::time(nullptr) - 3600;
  EXPECT_EQ(X509_cmp_time(X509_get0_notBefore(certificate.get()), &anHourAgo), -1);
  std::uint64_t serial = 0;
  ASN1_INTEGER_get_uint64(&serial, X509_get0_serialNumber(certificate.get()));
  EXPECT_NE(serial, 0U);
}

TEST(GeneratedCertificate, IsReplacedThirtyDaysBeforeItExpires) {
  const WorkingFolder folder;
  const rafthttp::Authority authority("ca");
  for (const long days : {29, 31}) {
    const rafthttp::TlsInfo old =
        authority.issue("old", {.name = "old", .seconds = days * 24 * 3600});
    writeFile("client.crt", readFile(old.certFile));
    writeFile("client.key", readFile(old.keyFile));
    makeCertificates(flagsWithAutoTls(), **fs::openDirectory("."));
    EXPECT_EQ(readFile("client.crt") == readFile(old.certFile), days > 30);
  }
}

TEST(GeneratedCertificate, AFailedWriteIsFatalEvenIfTheNextOneSucceeds) {
  const auto generate = [] {
    fs::MemoryDisk disk;
    disk.failNextSync();
    makeCertificates(flagsWithAutoTls(true), disk);
  };
  expectLike(outcomeOf(generate), "exit 1: .*: Input/output error — check the disk, *");
}
#endif

}  // namespace
}  // namespace raftdaemon
