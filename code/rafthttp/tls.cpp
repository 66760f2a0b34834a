// Verifies certificates and host names. Tested by rafthttp/tls_test.cpp.
#include "rafthttp/tls.hpp"

#include <netdb.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <memory>
#include <vector>

#include "rafthttp/certificate_reloader.hpp"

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
int verify(X509_STORE_CTX* chain, void*) {
  const int isGood = X509_verify_cert(chain);
  if (isGood == 1) return 1;
  ERR_clear_error();
  ERR_raise(certificateErrors(), X509_STORE_CTX_get_error(chain));
  return 0;
}

int useCurrentCertificate(SSL* connection, void* reloader) {
  const auto pair = static_cast<CertificateReloader*>(reloader)->current();
  return pair && useKeyPair(*connection, *pair) ? 1 : 0;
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

}  // namespace

bool isAllowed(X509& certificate, std::string address, const TlsInfo& tls) {
  const bool isListed = contains(tls.allowedCn, commonNameOf(certificate));
  if (!isListed && !tls.allowedCn.empty()) return false;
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
#if STAGE >= API
  if (tls.trustsAnybody) {
    const bool isGood = setUp(context, {tls.certFile, tls.keyFile, tls.certFile});
    SSL_CTX_set_verify(&context, SSL_VERIFY_NONE, nullptr);
    return isGood;
  }
#endif
  SSL_CTX_set_verify(&context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT,
                     nullptr);
  SSL_CTX_set_cert_verify_callback(&context, verify, nullptr);
  return SSL_CTX_set_min_proto_version(&context, TLS1_2_VERSION) == 1 &&
         SSL_CTX_use_certificate_chain_file(&context, tls.certFile.c_str()) == 1 &&
         SSL_CTX_use_PrivateKey_file(&context, tls.keyFile.c_str(), SSL_FILETYPE_PEM) ==
             1 &&
         SSL_CTX_load_verify_locations(&context, tls.trustedCaFile.c_str(), nullptr) == 1;
}

void showLatest(SSL_CTX& context, const TlsInfo& tls) {
  // The context owns the reloader through a slot for application data.
  static const int slot =
      SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr,
                               [](void*, void* owned, CRYPTO_EX_DATA*, int, long, void*) {
                                 delete static_cast<CertificateReloader*>(owned);
                               });
  delete static_cast<CertificateReloader*>(SSL_CTX_get_ex_data(&context, slot));
  auto* const reloader = new CertificateReloader(tls);
  SSL_CTX_set_ex_data(&context, slot, reloader);
  SSL_CTX_set_cert_cb(&context, useCurrentCertificate, reloader);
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
