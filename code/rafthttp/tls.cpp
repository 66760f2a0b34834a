// Verifies certificates and host names. Tested by rafthttp/tls_test.cpp.
#include "rafthttp/tls.hpp"

#include <netdb.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <memory>
#include <vector>

#include "rafthttp/certificate_reloader.hpp"
#include "rafthttp/certificate_verifier.hpp"
#include "rafthttp/handshake_report.hpp"
#include "rafthttp/openssl.hpp"
#include "rafthttp/tls_policy.hpp"

namespace rafthttp {
namespace {

// Certificate verification has its own error codes. Registering them as a library lets
// OpenSSL's error queue hold them.
int certificateErrors() {
  static const int library = ERR_get_next_error_library();
  return library;
}

class TlsCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "tls"; }

  std::string message(int code) const override {
    const auto error = static_cast<unsigned long>(code);
    if (ERR_GET_LIB(error) == certificateErrors()) {
      return X509_verify_cert_error_string(ERR_GET_REASON(error));
    }
    const char* reason = ERR_reason_error_string(error);
    return reason ? reason : "unknown error " + std::to_string(code);
  }
};

// OpenSSL would report only that verification failed, so this callback queues the reason.
int verify(X509_STORE_CTX* chain, void* verifier) {
  auto* const connection = static_cast<SSL*>(
      X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx()));
  const auto rejection = static_cast<CertificateVerifier*>(verifier)->verify(
      *X509_STORE_CTX_get0_untrusted(chain),
      SSL_is_server(connection) == 1 ? CertificateVerifier::Role::Client
                                     : CertificateVerifier::Role::Server,
      X509_STORE_CTX_get0_param(chain));
  if (!rejection) return 1;
  reportOf(*connection).fail(rejection->reason);
  X509_STORE_CTX_set_error(chain, rejection->code);  // selects the alert
  ERR_clear_error();
  ERR_raise(certificateErrors(), rejection->code);
  return 0;
}

int useCurrentCertificate(SSL* connection, void* reloader) {
  const auto pair = static_cast<CertificateReloader*>(reloader)->current();
  if (pair && useKeyPair(*connection, *pair)) return 1;
  reportOf(*connection).fail("this member's certificate or key cannot be loaded");
  return 0;
}

bool verifiesOtherEnd([[maybe_unused]] const TlsInfo& tls) {
#if STAGE >= API
  if (tls.trustsAnybody) return false;
#endif
  return true;
}

bool usePolicy(SSL_CTX& context, const TlsPolicy& policy) {
  std::string suites;
  for (const CipherSuite& suite : policy.suites) {
    suites += std::string(OPENSSL_cipher_name(suite.name)) + ':';
  }
  const int oldest = policy.allowsTls12 ? TLS1_2_VERSION : TLS1_3_VERSION;
  const int newest = policy.allowsTls13 ? TLS1_3_VERSION : TLS1_2_VERSION;
  return policy.error.empty() && SSL_CTX_set_min_proto_version(&context, oldest) == 1 &&
         SSL_CTX_set_max_proto_version(&context, newest) == 1 &&
         (suites.empty() || SSL_CTX_set_cipher_list(&context, suites.c_str()) == 1);
}

// Applies the settings that servers and clients share. Reads no file.
bool configureContext(SSL_CTX& context, const TlsInfo& tls, bool verifies) {
  reportFailures(context, tls);
  SSL_CTX_set_options(&context, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_set_num_tickets(&context, 0);
  SSL_CTX_set_session_cache_mode(&context, SSL_SESS_CACHE_OFF);
  if (verifies) {
    SSL_CTX_set_verify(&context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT,
                       nullptr);
    SSL_CTX_set_cert_verify_callback(
        &context, verify, attach(context, std::make_unique<CertificateVerifier>(tls)));
  }
  if (usePolicy(context, policyOf(tls)) && (verifies || !restrictsCertificates(tls))) {
    return true;
  }
  SSL_CTX_set_options(&context, SSL_OP_NO_SSL_MASK);  // disables every version
  return false;
}

bool loadKeyPair(SSL_CTX& context, const TlsInfo& tls) {
  SSL_CTX_set_default_passwd_cb(&context, noPassword);
  return SSL_CTX_use_certificate_chain_file(&context, tls.certFile.c_str()) == 1 &&
         SSL_CTX_use_PrivateKey_file(&context, tls.keyFile.c_str(), SSL_FILETYPE_PEM) ==
             1 &&
         SSL_CTX_check_private_key(&context) == 1;
}

// Returns the whole string. A C string would end at a zero byte, so that "member\0.evil"
// would be accepted as "member".
std::string textOf(const ASN1_STRING* value) {
  unsigned char* text = nullptr;
  const int size = ASN1_STRING_to_UTF8(&text, value);
  const std::unique_ptr<unsigned char, void (*)(unsigned char*)> owner(
      text, [](unsigned char* it) { OPENSSL_free(it); });
  return size < 0 ? std::string() : std::string(text, text + size);
}

// If there are several common names, returns the last one, as Go does.
std::string commonNameOf(const X509& certificate) {
  const X509_NAME* subject = X509_get_subject_name(&certificate);
  std::string name;
  for (int at = -1;;) {
    at = X509_NAME_get_index_by_NID(subject, NID_commonName, at);
    if (at < 0) return name;
    name = textOf(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
  }
}

// The subject alternative names of a certificate.
struct Hosts {
  std::vector<std::string> names;
  bool hasAddresses = false;
};

Hosts hostsOf(const X509& certificate) {
  const std::unique_ptr<GENERAL_NAMES, decltype(&GENERAL_NAMES_free)> all(
      static_cast<GENERAL_NAMES*>(
          X509_get_ext_d2i(&certificate, NID_subject_alt_name, nullptr, nullptr)),
      &GENERAL_NAMES_free);
  Hosts hosts;
  for (int i = 0; i < sk_GENERAL_NAME_num(all.get()); ++i) {
    const GENERAL_NAME& host = *sk_GENERAL_NAME_value(all.get(), i);
    if (host.type == GEN_DNS) hosts.names.push_back(textOf(host.d.dNSName));
    if (host.type == GEN_IPADD) hosts.hasAddresses = true;
  }
  return hosts;
}

// Returns the addresses of a name if `wanted` is NI_NUMERICHOST, or the names of an
// address if it is NI_NAMEREQD.
std::vector<std::string> lookUp(const std::string& host, int wanted) {
  constexpr std::string_view kInNoName("*\0", 2);  // possible only in certificates
  std::vector<std::string> found;
  if (host.find_first_of(kInNoName) != std::string::npos) return found;
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* all = nullptr;
  if (getaddrinfo(host.c_str(), nullptr, &hints, &all) != 0) return found;
  for (const addrinfo* each = all; each; each = each->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    const int error = getnameinfo(each->ai_addr, each->ai_addrlen, text.data(),
                                  text.size(), nullptr, 0, wanted);
    if (error == 0) found.emplace_back(text.data());
  }
  freeaddrinfo(all);
  return found;
}

bool contains(const std::vector<std::string>& all, const std::string& one) {
  return std::ranges::find(all, one) != all.end();
}

std::string inLowerCase(std::string name) {
  for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return name;
}

// Follows Go's VerifyHostname: the common name never counts, and a wildcard stands for
// exactly one label.
bool isValidForHost(X509& certificate, std::string host) {
  if (host.starts_with('[') && host.ends_with(']'))
    host = host.substr(1, host.size() - 2);
  const int matchesAddress = X509_check_ip_asc(&certificate, host.c_str(), 0);
  if (matchesAddress >= 0) return matchesAddress == 1;  // negative: `host` is a name
  if (host.ends_with('.')) host.pop_back();
  host = inLowerCase(host);
  const std::size_t dot = host.find('.');
  const std::string wildcard = dot == std::string::npos ? host : '*' + host.substr(dot);
  return std::ranges::any_of(hostsOf(certificate).names, [&](const std::string& name) {
    return inLowerCase(name) == host || inLowerCase(name) == wildcard;
  });
}

}  // namespace

bool hasAllowedName(X509& certificate, const TlsInfo& tls) {
  const auto matches = [&](const std::string& host) {
    return isValidForHost(certificate, host);
  };
  return (tls.allowedCn.empty() || contains(tls.allowedCn, commonNameOf(certificate))) &&
         (tls.allowedHostnames.empty() ||
          std::ranges::any_of(tls.allowedHostnames, matches));
}

bool isAllowed(X509& certificate, std::string address, const TlsInfo& tls) {
  const bool isListed = contains(tls.allowedCn, commonNameOf(certificate));
  if (!isListed && !tls.allowedCn.empty()) return false;
  if (tls.skipsAddressCheck) return true;
  if (address.starts_with("::ffff:")) address.erase(0, 7);  // IPv4 on a dual-stack port
  if (X509_check_ip_asc(&certificate, address.c_str(), 0) == 1) return true;

  const Hosts hosts = hostsOf(certificate);
  if (hosts.names.empty()) return isListed && !hosts.hasAddresses;
  const std::vector<std::string> callers = lookUp(address, NI_NAMEREQD);
  return std::ranges::any_of(hosts.names, [&](const std::string& name) {
    const auto isMeant = [&](const std::string& caller) { return means(name, caller); };
    return std::ranges::any_of(callers, isMeant) ||
           contains(lookUp(name, NI_NUMERICHOST), address);
  });
}

bool means(std::string_view name, std::string_view host) {
  return name.starts_with("*.") ? host.ends_with(name.substr(1)) : host == name;
}

bool setUp(SSL_CTX& context, const TlsInfo& tls) {
  const bool verifies = verifiesOtherEnd(tls);
  if (!configureContext(context, tls, verifies)) return false;
  if (!loadKeyPair(context, tls)) return false;
  if (!verifies) return true;
  // OpenSSL completes this member's own certificate chain from the context's CAs.
  const char* const authorities = tls.trustedCaFile.c_str();
  return SSL_CTX_load_verify_locations(&context, authorities, nullptr) == 1 &&
         attachedTo<CertificateVerifier>(context)->load();
}

bool verifiesClients(const TlsInfo& tls) {
  return verifiesOtherEnd(tls) && !tls.trustedCaFile.empty();
}

bool setUpServer(SSL_CTX& context, const TlsInfo& tls) {
  showLatest(context, tls);
  if (verifiesClients(tls)) return setUp(context, tls);
  return configureContext(context, tls, false) && loadKeyPair(context, tls);
}

void setUpClient(SSL_CTX& context, const TlsInfo& tls, const std::string& host) {
  configureContext(context, tls, verifiesOtherEnd(tls));
  expect(context, host);
  if (!tls.clientCertFile.empty()) {
    showLatest(context, {.certFile = tls.clientCertFile, .keyFile = tls.clientKeyFile});
  } else if (tls.isOn()) {
    showLatest(context, tls);
  }
}

void showLatest(SSL_CTX& context, const TlsInfo& tls) {
  SSL_CTX_set_cert_cb(&context, useCurrentCertificate,
                      attach(context, std::make_unique<CertificateReloader>(tls)));
}

void expect(SSL_CTX& context, const std::string& host) {
  X509_VERIFY_PARAM* expected = SSL_CTX_get0_param(&context);
  if (X509_VERIFY_PARAM_set1_ip_asc(expected, host.c_str()) == 1) return;
  X509_VERIFY_PARAM_set1_host(expected, host.c_str(), host.size());
}

Error tlsError() {
  const unsigned long error = ERR_peek_error();
  const int reason = ERR_GET_REASON(error);
  const bool isOfTheNetwork = ERR_GET_LIB(error) == ERR_LIB_SSL &&
                              (reason == SSL_R_UNEXPECTED_EOF_WHILE_READING ||
                               reason == SSL_R_SHUTDOWN_WHILE_IN_INIT);
  if (error == 0 || isOfTheNetwork) return {};
  if (ERR_SYSTEM_ERROR(error)) return {reason, std::generic_category()};
  static const TlsCategory category;
  return {static_cast<int>(error), category};
}

}  // namespace rafthttp
