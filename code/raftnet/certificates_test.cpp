// Serving clients over HTTPS.
#include "raftnet/certificates.hpp"

#include <gtest/gtest.h>

#include <csignal>
#include <string>

#include "rafthttp/certificates_test.hpp"
#include "rafthttp/http.hpp"
#include "raftnet/http_server.hpp"
#include "raftnet/priorities.hpp"

namespace raftnet {
namespace {

const std::string kHere = "IP:127.0.0.1";

class Https : public testing::Test {
 protected:
  // A rejected client writes to a closed socket.
  Https() { std::signal(SIGPIPE, SIG_IGN); }

  void listen(rafthttp::TlsInfo tls) {
    http_ = *HttpServer::open(
        "https://127.0.0.1:0", [](HttpCall call) { call.answer({.body = "hello"}); },
        tls);
  }
  // Returns the response body that a client with these certificates gets, or "nothing".
  std::string ask(const rafthttp::TlsInfo& client = {}) {
    httplib::Client asks("https://127.0.0.1:" + std::to_string(http_->port()),
                         client.certFile, client.keyFile);
    asks.set_ca_cert_path(ours.sign("any", kHere).trustedCaFile);
    asks.enable_server_certificate_verification(true);
    const auto answer = asks.Get("/");
    return answer ? answer->body : "nothing";
  }
  int port() const { return http_->port(); }

  const rafthttp::Authority ours{"ours"};

 private:
  std::unique_ptr<HttpServer> http_;
};

TEST_F(Https, ServesTlsClientsAndRejectsPlainHttp) {
  rafthttp::TlsInfo tls = ours.sign("server", kHere);
  tls.trustedCaFile.clear();
  listen(tls);
  EXPECT_EQ(ask(), "hello");
  httplib::Client plain("127.0.0.1", port());
  EXPECT_FALSE(plain.Get("/")) << "no TLS";
}

TEST_F(Https, RequiresClientCertificatesIfACaIsSet) {
  listen(ours.sign("server", kHere));
  EXPECT_EQ(ask(ours.sign("client", kHere)), "hello");
  EXPECT_EQ(ask(), "nothing");
  const rafthttp::Authority others("others");
  EXPECT_EQ(ask(others.sign("client", kHere)), "nothing");
  EXPECT_EQ(ask(ours.issue("old", {.name = "old", .seconds = -1})), "nothing");
}

TEST_F(Https, PresentsARenewedCertificateWithoutARestart) {
  rafthttp::TlsInfo tls = ours.issue("server", {.name = "s", .address = "IP:10.0.0.1"});
  tls.trustedCaFile.clear();
  listen(tls);
  EXPECT_EQ(ask(), "nothing") << "the certificate is for another address";
  std::filesystem::last_write_time(tls.certFile, std::filesystem::file_time_type());
  (void)ours.sign("server", kHere);
  EXPECT_EQ(ask(), "hello");
  std::filesystem::resize_file(tls.keyFile, 10);
  EXPECT_EQ(ask(), "hello") << "the server keeps the last valid certificate and key";
}

// ECDHE with AES-128 and RSA with AES-256 would combine to ECDHE with AES-256.
TEST(Priorities, NeverEnableASuiteThatIsNotListed) {
  const auto policy =
      rafthttp::policyOf({.cipherSuites = {"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
                                           "TLS_RSA_WITH_AES_256_GCM_SHA384"}});
  const std::string text = tls12Priorities(policy, true);
  EXPECT_TRUE(text.ends_with("-MAC-ALL:+AEAD:+AES-128-GCM:+ECDHE-RSA")) << text;
  EXPECT_EQ(tls12Priorities(policy, false), "");
}

TEST(Certificates, OpenRejectsMissingOrMismatchedFiles) {
  const rafthttp::Authority ours("ours");
  const rafthttp::TlsInfo one = ours.sign("one", kHere);
  rafthttp::TlsInfo mixed = one;
  mixed.keyFile = ours.sign("two", kHere).keyFile;
  rafthttp::TlsInfo withoutCa = one;
  withoutCa.trustedCaFile = "nowhere";
  EXPECT_TRUE(Certificates::open(one));
  for (const rafthttp::TlsInfo& bad : {mixed, withoutCa, rafthttp::TlsInfo()}) {
    EXPECT_EQ(Certificates::open(bad).error(), std::errc::invalid_argument);
  }
}

#if STAGE >= PLANTED_BUGS
// The GnuTLS priority strings for each kind of key, version and cipher suite.

// Returns the algorithms that TLS 1.2 enables, or "none".
std::string algorithmsFor(const rafthttp::TlsInfo& tls, bool hasRsaKey) {
  const std::string text = tls12Priorities(rafthttp::policyOf(tls), hasRsaKey);
  const std::string base = "NORMAL:-VERS-ALL:+VERS-TLS1.2:-KX-ALL:-CIPHER-ALL:-MAC-ALL";
  if (text.empty()) return "none";
  return text.starts_with(base) ? text.substr(base.size()) : text;
}

TEST(Tls12Priorities, EnableTheKeyExchangesThatFitTheServersKey) {
  const rafthttp::TlsInfo tls{.cipherSuites = {"TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
                                               "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
                                               "TLS_RSA_WITH_AES_128_GCM_SHA256"}};
  EXPECT_EQ(algorithmsFor(tls, true), ":+AEAD:+AES-128-GCM:+ECDHE-RSA:+RSA");
  EXPECT_EQ(algorithmsFor(tls, false), ":+AEAD:+AES-256-GCM:+ECDHE-ECDSA");
}

TEST(Tls12Priorities, EnableAllDefaultSuitesUnlessTheVersionIsDisabled) {
  EXPECT_EQ(algorithmsFor({}, false),
            ":+AEAD:+AES-128-CBC:+AES-128-GCM:+AES-256-CBC:+AES-256-GCM"
            ":+CHACHA20-POLY1305:+ECDHE-ECDSA:+SHA1");
  EXPECT_EQ(algorithmsFor({.minVersion = "TLS1.3"}, false), "none");
}
#endif

}  // namespace
}  // namespace raftnet
