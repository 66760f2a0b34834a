// Tested by raftdaemon/tls_flags_test.cpp.
#include "raftdaemon/tls_flags.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/text.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/handshake_log.hpp"
#include "raftdaemon/listen_urls.hpp"
#include "raftdaemon/log_lines.hpp"
#include "rafthttp/certificate_reloader.hpp"
#include "rafthttp/certificate_verifier.hpp"
#include "rafthttp/openssl.hpp"
#include "rafthttp/tls_policy.hpp"
#include "rafthttp/urls.hpp"

namespace raftdaemon {
namespace {

// The settings for either clients or peers, and the names of their flags.
struct TlsSide {
  rafthttp::TlsInfo& tls;
  std::string party;       // "client" or "peer"
  std::string prefix;      // of most flags: "--" or "--peer-"
  std::string urls;        // all URLs that use `tls`
  std::string listenUrls;  // the value of urlsFlag()
  bool requiresCertAuth;
  bool isGenerated = false;  // whether the certificate comes from an auto-tls flag

  std::string urlsFlag() const { return "--listen-" + party + "-urls"; }
};

#if STAGE >= API
// Generated certificates are stored in the data directory.
void nameGeneratedFiles(Flags& flags, TlsSide& side, TlsFindings& findings) {
  flags.selfSignedCertValidity = std::min(flags.selfSignedCertValidity, 1000U);
  const bool isPeer = &side.tls == &flags.tls;
  bool& isWanted = isPeer ? flags.peerAutoTls : flags.autoTls;
  if (!isWanted) return;
  if (side.tls.isOn() || !hasTlsUrl(side.urls)) {
    findings.warnings.push_back(
        base::text("ignoring ", side.prefix, "auto-tls: ",
                   side.tls.isOn() ? side.prefix + "cert-file is set"
                                   : side.urlsFlag() + " has no https:// URL"));
    isWanted = false;
    return;
  }
  if (flags.selfSignedCertValidity == 0) {
    findings.errors.emplace_back("--self-signed-cert-validity: must be at least 1 year");
  }
  side.tls.certFile = base::text(flags.dataDir, "/", side.party, ".crt");
  side.tls.keyFile = base::text(flags.dataDir, "/", side.party, ".key");
  side.isGenerated = true;
  side.tls.trustsAnybody = isPeer && side.tls.trustedCaFile.empty();
}

#endif
// These flags need a client certificate to examine.
void checkRestrictions(const TlsSide& side, TlsFindings& findings) {
  rafthttp::TlsInfo& tls = side.tls;
  const bool isEnforced = hasTlsUrl(side.urls) && !tls.trustedCaFile.empty();
  if (!tls.allowedCn.empty() && !hasTlsUrl(side.urls)) {
    findings.warnings.emplace_back(
        "ignoring --peer-cert-allowed-cn for incoming connections: --listen-peer-urls "
        "has "
        "no https:// URL");
  } else if (!tls.allowedCn.empty() && side.isGenerated && !isEnforced) {  // as in etcd
    findings.warnings.emplace_back(
        "ignoring --peer-cert-allowed-cn: --peer-auto-tls verifies no certificate");
    tls.allowedCn.clear();
  }
  const std::pair<const char*, bool> restrictions[] = {
      {"-cert-allowed-cn", !tls.allowedCn.empty() && hasTlsUrl(side.urls)},
      {"-crl-file", !tls.crlFile.empty()},
      {"-cert-allowed-hostname", !tls.allowedHostnames.empty()}};
  for (const auto& [suffix, isSet] : restrictions) {
    if (!isSet || isEnforced) continue;
    findings.errors.push_back(base::text(
        "--", side.party, suffix, ": cannot be enforced without an https:// URL in ",
        side.urlsFlag(), " and ", side.prefix,
        "trusted-ca-file; set both, or remove the setting"));
  }
  if (!tls.allowedCn.empty() && !tls.allowedHostnames.empty()) {
    findings.errors.push_back(
        base::text("--", side.party, "-cert-allowed-cn and --", side.party,
                   "-cert-allowed-hostname are mutually exclusive; remove one of them"));
  }
}

void checkSideWithTls(const TlsSide& side, TlsFindings& findings) {
  const rafthttp::TlsInfo& tls = side.tls;
  const std::string& prefix = side.prefix;
  if (!tls.isOn() || tls.keyFile.empty()) {
    findings.errors.push_back(base::text(
        hasTlsUrl(side.listenUrls) ? side.urlsFlag() + ": " : "",
        "an https:// URL needs ", prefix, "cert-file and ", prefix, "key-file"));
  }
  if (tls.trustedCaFile.empty()) {
    // etcd would trust the system's CAs, except that --peer-auto-tls disables the flag.
    const bool isPeer = side.party == "peer";
    if (side.requiresCertAuth && !(isPeer && side.isGenerated)) {
      findings.errors.push_back(
          base::text(prefix, "client-cert-auth: needs ", prefix,
                     "trusted-ca-file; name the CA of the ", side.party,
                     "s, or the system's CA file to trust the same CAs as etcd"));
    } else if (isPeer) {
      findings.warnings.emplace_back(
          "peers are not authenticated without --peer-trusted-ca-file: any host that "
          "reaches the peer port can act as a member");
    }
    return;
  }
  for (const std::string& url : urlsIn(side.listenUrls)) {
    if (rafthttp::isTlsUrl(url)) continue;
    findings.warnings.push_back(base::text(side.party, "s are not authenticated at ", url,
                                           ", because that URL does not use TLS"));
  }
}

void checkSideWithoutTls(TlsSide& side, TlsFindings& findings) {
  rafthttp::TlsInfo& tls = side.tls;
  const std::pair<const char*, bool> unused[] = {
      {"cert-file", tls.isOn()},
      {"key-file", !tls.keyFile.empty()},
      {"trusted-ca-file", !tls.trustedCaFile.empty()},
      {"client-cert-auth", side.requiresCertAuth}};
  std::string names;
  for (const auto& [name, isSet] : unused) {
    if (isSet) names += base::text(names.empty() ? "" : ", ", side.prefix, name);
  }
  if (names.empty()) return;
  findings.warnings.push_back(
      base::text("ignoring ", names, " for incoming connections: ", side.urlsFlag(),
                 " has no https:// URL, so ", side.party,
                 "s are not authenticated and their traffic is not encrypted"));
  // While a cluster migrates to TLS, this member may have to call https:// peers.
  if (tls.clientCertFile.empty() && tls.isOn()) {
    tls.clientCertFile = tls.certFile;
    tls.clientKeyFile = tls.keyFile;
  }
  tls.certFile.clear();
  tls.keyFile.clear();
}

void checkPolicy(const rafthttp::TlsInfo& tls, bool usesTls, TlsFindings& findings) {
  const rafthttp::TlsPolicy policy = rafthttp::policyOf(tls);
  if (!policy.error.empty()) return findings.errors.push_back(policy.error);
  for (const std::string& name : policy.unavailable) {
    findings.warnings.push_back("--cipher-suites: " + name + " is never negotiated");
  }
  const auto isOfTls13 = [](const std::string& name) { return !name.contains("_WITH_"); };
  const auto listed = std::ranges::count_if(tls.cipherSuites, isOfTls13);
  if (policy.allowsTls13 && listed > 0 && listed < 3) {
    findings.warnings.emplace_back(
        "--cipher-suites does not restrict TLS 1.3, whose three suites stay enabled");
  }
  const std::pair<const char*, bool> settings[] = {
      {"--cipher-suites", !tls.cipherSuites.empty()},
      {"--tls-min-version", tls.minVersion == "TLS1.3"},
      {"--tls-max-version", tls.maxVersion == "TLS1.2"}};
  for (const auto& [flag, isSet] : settings) {
    if (usesTls || !isSet) continue;
    findings.warnings.push_back(
        base::text("ignoring ", flag, ": this member listens on no https:// URL"));
  }
}

void logFailedHandshakes(TlsSide& side, raft::Level least) {
  side.tls.onFailure = [log = std::make_shared<LogLines>(least),
                        limit = std::make_shared<HandshakeLog>(side.party)](
                           const std::string& remote, const std::string& reason) {
    const auto line = limit->lineFor(remote, reason, csp::Clock::now());
    if (line) (*log)(raft::Level::Warning, *line);
  };
}

void checkFilesOfSide(const rafthttp::TlsInfo& tls, const char* crlFlag,
                      const char* prefix) {
  if (!tls.isOn()) return;
  if (!tls.crlFile.empty() &&
      !rafthttp::revokedSerialsIn(rafthttp::readTlsFile(tls.crlFile))) {
    fail(base::text(crlFlag, " ", tls.crlFile, " cannot be loaded"),
         "check that the file is readable and is a certificate revocation list in DER or "
         "PEM format");
  }
  if (tls.clientCertFile.empty()) return;
  rafthttp::CertificateReloader pair(
      {.certFile = tls.clientCertFile, .keyFile = tls.clientKeyFile});
  if (pair.current()) return;
  fail(base::text(prefix, "client-cert-file ", tls.clientCertFile,
                  " cannot be loaded with ", prefix, "client-key-file"),
       "check that both files are readable, are in PEM format, and match each other");
}

}  // namespace

TlsFindings completeTls(Flags& flags, CertAuth auth) {
  flags.tls.cipherSuites = flags.clientTls.cipherSuites;
  flags.tls.minVersion = flags.clientTls.minVersion;
  flags.tls.maxVersion = flags.clientTls.maxVersion;
  const std::string peerUrls = flags.tls.isOn() && takesPeerTlsFromAdvertisedUrls(flags)
                                   ? flags.advertisePeerUrl
                                   : flags.listenPeerUrl;
  TlsSide sides[] = {{flags.clientTls, "client", "--", clientSideUrls(flags),
                      flags.listenClientUrl, auth.ofClients},
                     {flags.tls, "peer", "--peer-", peerUrls, peerUrls, auth.ofPeers}};
  TlsFindings findings;
  for (TlsSide& side : sides) {
#if STAGE >= API
    nameGeneratedFiles(flags, side, findings);
#endif
    if (side.tls.clientCertFile.empty() != side.tls.clientKeyFile.empty()) {
      findings.errors.push_back(base::text(side.prefix, "client-cert-file and ",
                                           side.prefix,
                                           "client-key-file: set both or neither"));
    }
    if (hasTlsUrl(side.urls)) {
      checkSideWithTls(side, findings);
    } else {
      checkSideWithoutTls(side, findings);
    }
    checkRestrictions(side, findings);
    logFailedHandshakes(side, flags.logLevel);
  }
  checkPolicy(flags.tls, flags.tls.isOn() || flags.clientTls.isOn(), findings);
  return findings;
}

void checkTlsFiles(const Flags& flags) {
  checkFilesOfSide(flags.clientTls, "--client-crl-file", "--");
  checkFilesOfSide(flags.tls, "--peer-crl-file", "--peer-");
}

}  // namespace raftdaemon
