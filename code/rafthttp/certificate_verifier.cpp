// Tested by rafthttp/certificate_verifier_test.cpp.
#include "rafthttp/certificate_verifier.hpp"

#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "rafthttp/openssl.hpp"
#include "rafthttp/tls.hpp"

namespace rafthttp {
namespace {

using Rejection = CertificateVerifier::Rejection;
using Role = CertificateVerifier::Role;

// Errors that are left in this thread's queue would make the handshake fail.
struct DiscardErrors {
  DiscardErrors() { ERR_set_mark(); }
  ~DiscardErrors() { ERR_pop_to_mark(); }
  DiscardErrors(const DiscardErrors&) = delete;
};

// Any other error means that the last block is truncated or malformed.
bool isEndOfPem() {
  return ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
}

std::string serialText(const ASN1_INTEGER* serial) {
  const OpenSslPtr<BIGNUM> number(ASN1_INTEGER_to_BN(serial, nullptr), BN_free);
  const OpenSslPtr<char> digits(number ? BN_bn2hex(number.get()) : nullptr,
                                [](char* text) { OPENSSL_free(text); });
  RAFT_CHECK(digits != nullptr, "a parsed serial number can be printed");
  return digits.get();
}

// The other end chooses these texts, so they are escaped and shortened.
std::string describeCertificate(const X509& certificate) {
  constexpr std::size_t kMaxSubjectBytes = 200;
  constexpr std::size_t kMaxSerialDigits = 40;
  const OpenSslPtr<BIO> out(BIO_new(BIO_s_mem()), BIO_free_all);
  X509_NAME_print_ex(out.get(), X509_get_subject_name(&certificate), 0, XN_FLAG_RFC2253);
  std::string subject(kMaxSubjectBytes, '\0');
  const int size = BIO_read(out.get(), subject.data(), kMaxSubjectBytes);
  subject.resize(size > 0 ? static_cast<std::size_t>(size) : 0);
  const std::string serial = serialText(X509_get0_serialNumber(&certificate));
  return base::text("subject \"", subject, "\", serial ",
                    serial.substr(0, kMaxSerialDigits));
}

// Returns null unless `text` holds at least one certificate and no damaged one.
std::shared_ptr<X509_STORE> authoritiesIn(const std::string& text) {
  const DiscardErrors discard;
  const auto reader = memoryReader(text);
  const std::shared_ptr<X509_STORE> store(X509_STORE_new(), X509_STORE_free);
  for (bool isFirst = true;; isFirst = false) {
    const OpenSslPtr<X509> authority(
        PEM_read_bio_X509_AUX(reader.get(), nullptr, noPassword, nullptr), X509_free);
    if (!authority) return !isFirst && isEndOfPem() ? store : nullptr;
    if (X509_STORE_add_cert(store.get(), authority.get()) != 1) return nullptr;
  }
}

std::shared_ptr<X509_STORE> systemAuthorities() {
  static X509_STORE* const store = [] {  // never freed: threads may outlive main()
    X509_STORE* const made = X509_STORE_new();
    X509_STORE_set_default_paths(made);
    return made;
  }();
  return {store, [](X509_STORE*) {}};
}

// The extensions that Go understands. Any other extension must not be critical.
constexpr int kKnownExtensions[] = {NID_key_usage,          NID_ext_key_usage,
                                    NID_basic_constraints,  NID_subject_alt_name,
                                    NID_name_constraints,   NID_crl_distribution_points,
                                    NID_policy_constraints, NID_certificate_policies,
                                    NID_policy_mappings,    NID_inhibit_any_policy};

bool isKnownName(const GENERAL_NAME& name) {
  return name.type == GEN_DNS || name.type == GEN_IPADD || name.type == GEN_EMAIL ||
         name.type == GEN_URI;
}

// Go must understand one of the alternative names, and all of the name constraints.
bool isKnownExtension(X509_EXTENSION& extension) {
  const int kind = OBJ_obj2nid(X509_EXTENSION_get_object(&extension));
  if (kind == NID_subject_alt_name) {
    const OpenSslPtr<GENERAL_NAMES> names(
        static_cast<GENERAL_NAMES*>(X509V3_EXT_d2i(&extension)), GENERAL_NAMES_free);
    for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
      if (isKnownName(*sk_GENERAL_NAME_value(names.get(), i))) return true;
    }
    return false;
  }
  if (kind != NID_name_constraints) return std::ranges::count(kKnownExtensions, kind) > 0;
  const OpenSslPtr<NAME_CONSTRAINTS> all(
      static_cast<NAME_CONSTRAINTS*>(X509V3_EXT_d2i(&extension)), NAME_CONSTRAINTS_free);
  if (!all) return false;
  for (const auto* trees : {all->permittedSubtrees, all->excludedSubtrees}) {
    for (int i = 0; i < sk_GENERAL_SUBTREE_num(trees); ++i) {
      if (!isKnownName(*sk_GENERAL_SUBTREE_value(trees, i)->base)) return false;
    }
  }
  return true;
}

bool hasUnknownCriticalExtension(const X509& certificate) {
  for (int at = -1; (at = X509_get_ext_by_critical(&certificate, 1, at)) >= 0;) {
    if (!isKnownExtension(*X509_get_ext(&certificate, at))) return true;
  }
  return false;
}

bool hasSupportedKey(const X509& certificate) {
  const EVP_PKEY* const key = X509_get0_pubkey(&certificate);
  if (key == nullptr) return false;
  const int type = EVP_PKEY_get_base_id(key);
  if (type != EVP_PKEY_EC) return type == EVP_PKEY_RSA || type == EVP_PKEY_ED25519;
  std::array<char, 64> curve{};
  EVP_PKEY_get_group_name(key, curve.data(), curve.size(), nullptr);
  const char* const name = EC_curve_nid2nist(OBJ_sn2nid(curve.data()));
  return name != nullptr && name[0] == 'P' && EVP_PKEY_get_bits(key) >= 224;
}

// Applies Go's rules to one certificate of a verified chain, and returns an X509_V_ code.
// Go checks only the extended key usage, whereas OpenSSL's purposes also restrict the key
// usage and Netscape's certificate type.
int checkAsGo(X509& certificate, bool isIssuer, Role role) {
  const std::uint32_t usage = role == Role::Client ? XKU_SSL_CLIENT : XKU_SSL_SERVER;
  if ((X509_get_extended_key_usage(&certificate) & (usage | XKU_ANYEKU)) == 0) {
    return X509_V_ERR_INVALID_PURPOSE;
  }
  if (isIssuer &&
      (X509_get_extension_flags(&certificate) & (EXFLAG_CA | EXFLAG_V1)) == 0) {
    return X509_V_ERR_INVALID_CA;
  }
  if (hasUnknownCriticalExtension(certificate)) {
    return X509_V_ERR_UNHANDLED_CRITICAL_EXTENSION;
  }
  if (!hasSupportedKey(certificate)) return X509_V_ERR_UNSUPPORTED_SIGNATURE_ALGORITHM;
  const bool hasNegativeSerial =
      ASN1_STRING_type(X509_get0_serialNumber(&certificate)) == V_ASN1_NEG_INTEGER;
  return hasNegativeSerial ? X509_V_ERR_CERT_REJECTED : X509_V_OK;
}

// Sets no purpose, because checkAsGo replaces that check.
bool configureChain(X509_STORE_CTX& chain, Role role) {
  X509_VERIFY_PARAM* const parameters = X509_STORE_CTX_get0_param(&chain);
  X509_VERIFY_PARAM_set_auth_level(parameters, 1);  // rejects MD5, SHA-1 and tiny keys
  X509_VERIFY_PARAM_set_flags(parameters,
                              X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_POLICY_CHECK);
  X509_VERIFY_PARAM_set_hostflags(parameters, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
  const int trust = role == Role::Client ? X509_TRUST_SSL_CLIENT : X509_TRUST_SSL_SERVER;
  return X509_VERIFY_PARAM_set_trust(parameters, trust) == 1 &&
         X509_VERIFY_PARAM_add0_policy(parameters, OBJ_nid2obj(NID_any_policy)) == 1;
}

int checkChain(X509_STORE& authorities, STACK_OF(X509) & presented, Role role) {
  const OpenSslPtr<X509_STORE_CTX> chain(X509_STORE_CTX_new(), X509_STORE_CTX_free);
  X509* const own = sk_X509_value(&presented, 0);
  if (!chain || X509_STORE_CTX_init(chain.get(), &authorities, own, &presented) != 1 ||
      !configureChain(*chain, role)) {
    return X509_V_ERR_UNSPECIFIED;
  }
  if (X509_verify_cert(chain.get()) != 1) {
    return std::max(X509_STORE_CTX_get_error(chain.get()), X509_V_ERR_UNSPECIFIED);
  }
  const STACK_OF(X509)* const verified = X509_STORE_CTX_get0_chain(chain.get());
  int code = X509_V_OK;
  for (int i = 0; i < sk_X509_num(verified) && code == X509_V_OK; ++i) {
    code = checkAsGo(*sk_X509_value(verified, i), i > 0, role);
  }
  return code;
}

// OpenSSL's own check would also accept the common name and partial wildcards.
int checkHost(X509& own, X509_VERIFY_PARAM& expected) {
  const auto isValidFor = [&own](const char* host) {
    return host == nullptr || hasAllowedName(own, {.allowedHostnames = {host}});
  };
  const OpenSslPtr<char> address(X509_VERIFY_PARAM_get1_ip_asc(&expected),
                                 [](char* text) { OPENSSL_free(text); });
  if (!isValidFor(address.get())) return X509_V_ERR_IP_ADDRESS_MISMATCH;
  const char* const name = X509_VERIFY_PARAM_get0_host(&expected, 0);
  return isValidFor(name) ? X509_V_OK : X509_V_ERR_HOSTNAME_MISMATCH;
}

std::optional<Rejection> checkTrust(X509_STORE* authorities, STACK_OF(X509) & presented,
                                    Role role, const X509_VERIFY_PARAM* expected) {
  if (authorities == nullptr) {
    return Rejection{X509_V_ERR_STORE_LOOKUP, "the trusted CA file cannot be loaded"};
  }
  int code = checkChain(*authorities, presented, role);
  if (code == X509_V_OK && expected != nullptr) {
    // OpenSSL's getters take a pointer to non-const, but do not change the object.
    code = checkHost(*sk_X509_value(&presented, 0),
                     const_cast<X509_VERIFY_PARAM&>(*expected));
  }
  if (code == X509_V_OK) return std::nullopt;
  return Rejection{code, X509_verify_cert_error_string(code)};
}

}  // namespace

bool restrictsCertificates(const TlsInfo& tls) {
  return !tls.crlFile.empty() || !tls.allowedCn.empty() || !tls.allowedHostnames.empty();
}

// As in etcd, the list is trusted because the operator has installed it. Its issuer,
// signature and dates are not checked.
std::optional<std::set<std::string>> revokedSerialsIn(const std::string& text) {
  const DiscardErrors discard;
  const bool isPem = text.find("-----BEGIN ") != std::string::npos;
  const auto reader = memoryReader(text);
  std::optional<std::set<std::string>> serials;
  while (BIO_ctrl_pending(reader.get()) > 0) {
    const OpenSslPtr<X509_CRL> list(
        isPem ? PEM_read_bio_X509_CRL(reader.get(), nullptr, noPassword, nullptr)
              : d2i_X509_CRL_bio(reader.get(), nullptr),
        X509_CRL_free);
    if (!list) return isPem && isEndOfPem() ? serials : std::nullopt;
    if (!serials) serials.emplace();
    const STACK_OF(X509_REVOKED)* const entries = X509_CRL_get_REVOKED(list.get());
    for (int i = 0; i < sk_X509_REVOKED_num(entries); ++i) {
      const X509_REVOKED* const entry = sk_X509_REVOKED_value(entries, i);
      serials->insert(serialText(X509_REVOKED_get0_serialNumber(entry)));
    }
  }
  return serials;
}

CertificateVerifier::CertificateVerifier(TlsInfo tls) : tls_(std::move(tls)) {}

bool CertificateVerifier::load() {
  if (!authorities()) return false;
  if (tls_.crlFile.empty()) return true;
  const csp::MutexLock lock(lock_);
  reloadCrl();
  return revoked_.has_value();
}

std::optional<Rejection> CertificateVerifier::verify(STACK_OF(X509) & presented,
                                                     Role role,
                                                     const X509_VERIFY_PARAM* expected) {
  RAFT_CHECK(sk_X509_num(&presented) > 0, "the TLS library requires a certificate");
  const DiscardErrors discard;
  X509& own = *sk_X509_value(&presented, 0);
  const bool isClient = role == Role::Client;
  auto rejection = checkTrust(authorities().get(), presented, role, expected);
  if (!rejection) rejection = checkRevocation(presented);
  if (!rejection && !hasAllowedName(own, tls_)) {
    rejection = {X509_V_ERR_CERT_REJECTED, tls_.allowedCn.empty()
                                               ? "it is valid for no allowed host name"
                                               : "its common name is not allowed"};
  }
  if (!rejection) return std::nullopt;
  rejection->reason =
      base::text(isClient ? "client" : "server",
                 " certificate authentication failed: ", rejection->reason, " (",
                 describeCertificate(own), ")");
  return rejection;
}

std::shared_ptr<X509_STORE> CertificateVerifier::authorities() {
  if (tls_.trustedCaFile.empty()) return systemAuthorities();
  const csp::MutexLock lock(lock_);
  std::string text = readTlsFile(tls_.trustedCaFile);
  if (text == caText_) return authorities_;
  caText_ = std::move(text);
  if (auto parsed = authoritiesIn(caText_)) authorities_ = std::move(parsed);
  return authorities_;
}

void CertificateVerifier::reloadCrl() {
  std::string text = readTlsFile(tls_.crlFile);
  if (text == crlText_) return;
  crlText_ = std::move(text);
  revoked_ = revokedSerialsIn(crlText_);
}

// The intermediate CAs that the other end presents can be revoked too.
std::optional<Rejection> CertificateVerifier::checkRevocation(STACK_OF(X509) &
                                                              presented) {
  if (tls_.crlFile.empty()) return std::nullopt;
  const csp::MutexLock lock(lock_);
  reloadCrl();
  if (!revoked_) {
    return Rejection{X509_V_ERR_UNABLE_TO_GET_CRL,
                     "the revocation list " + tls_.crlFile + " cannot be loaded"};
  }
  for (int i = 0; i < sk_X509_num(&presented); ++i) {
    const X509* const certificate = sk_X509_value(&presented, i);
    if (!revoked_->contains(serialText(X509_get0_serialNumber(certificate)))) continue;
    return Rejection{X509_V_ERR_CERT_REVOKED,
                     i == 0 ? "certificate revoked" : "CA certificate revoked"};
  }
  return std::nullopt;
}

}  // namespace rafthttp
