// A certificate authority for tests, which writes certificates and keys to PEM files.
#pragma once

#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <cstdio>
#include <map>
#include <string>
#include <vector>

#include "fs/folder_test.hpp"
#include "rafthttp/config.hpp"
#include "rafthttp/openssl.hpp"

namespace rafthttp {

/// A certificate authority. Its destructor deletes all files that it has written.
class Authority {
 public:
  /// Maps OpenSSL's NIDs to values in its syntax. An empty value omits the extension.
  using Extensions = std::map<int, std::string>;

  /// Creates a root CA, or an intermediate CA that `parent` signs.
  explicit Authority(const std::string& name, const Authority* parent = nullptr,
                     const Extensions& extensions = {})
      : key_(EVP_EC_gen("P-256")) {
    certificate_ = (parent ? parent : this)
                       ->make({.name = name, .extensions = extensions}, key_, "CA:TRUE");
    write("ca", certificate_, key_);
  }
  ~Authority() {
    X509_free(certificate_);
    EVP_PKEY_free(key_);
  }
  Authority(const Authority&) = delete;

  /// The contents of a certificate to issue.
  struct Certificate {
    std::string name;
    std::string address = {};     ///< Such as "IP:127.0.0.1"; may be empty.
    long seconds = 3600;          ///< The time until it expires.
    bool isEdwards = false;       ///< Selects an Ed25519 key instead of P-256.
    std::string second = {};      ///< A second common name, after `name`.
    std::string usage = {};       ///< An extended key usage, such as "serverAuth".
    Extensions extensions = {};   ///< Further extensions.
    const char* curve = "P-256";  ///< The curve of the key, unless `isEdwards` is set.
  };

  /// Issues a certificate into `files`.crt and `files`.key, overwriting existing files.
  TlsInfo issue(const std::string& files, const Certificate& wanted) const {
    EVP_PKEY* key = wanted.isEdwards ? EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519")
                                     : EVP_EC_gen(wanted.curve);
    X509* certificate = make(wanted, key, "CA:FALSE");
    write(files, certificate, key);
    X509_free(certificate);
    EVP_PKEY_free(key);
    return {.certFile = file(files + ".crt"),
            .keyFile = file(files + ".key"),
            .trustedCaFile = file("ca.crt")};
  }
  TlsInfo sign(const std::string& name, const std::string& address) const {
    return issue(name, {.name = name, .address = address});
  }

  /// Writes a revocation list with these certificates, and returns its path.
  std::string revoke(const std::vector<TlsInfo>& revoked, bool isPem = false) const {
    const OpenSslPtr<X509_CRL> list(X509_CRL_new(), X509_CRL_free);
    const OpenSslPtr<ASN1_TIME> now(X509_gmtime_adj(nullptr, 0), ASN1_TIME_free);
    X509_CRL_set_issuer_name(list.get(), X509_get_subject_name(certificate_));
    X509_CRL_set1_lastUpdate(list.get(), now.get());
    for (const TlsInfo& files : revoked) {
      const std::string text = readTlsFile(files.certFile);
      const OpenSslPtr<X509> certificate(
          PEM_read_bio_X509(memoryReader(text).get(), nullptr, nullptr, nullptr),
          X509_free);
      X509_REVOKED* entry = X509_REVOKED_new();
      X509_REVOKED_set_serialNumber(entry, X509_get_serialNumber(certificate.get()));
      X509_REVOKED_set_revocationDate(entry, now.get());
      X509_CRL_add0_revoked(list.get(), entry);
    }
    X509_CRL_sign(list.get(), key_, EVP_sha256());
    const OpenSslPtr<BIO> out(BIO_new_file(file("ca.crl").c_str(), "w"), BIO_free_all);
    if (isPem) PEM_write_bio_X509_CRL(out.get(), list.get());
    if (!isPem) i2d_X509_CRL_bio(out.get(), list.get());
    return file("ca.crl");
  }

 private:
  std::string file(const std::string& name) const { return folder_.path() + '/' + name; }

  X509* make(const Certificate& wanted, EVP_PKEY* key, const char* constraints) const {
    X509* made = X509_new();
    X509_set_version(made, 2);
    static long serial = 0;
    ASN1_INTEGER_set(X509_get_serialNumber(made), ++serial);
    X509_gmtime_adj(X509_getm_notBefore(made), -60);
    X509_gmtime_adj(X509_getm_notAfter(made), wanted.seconds);
    X509_set_pubkey(made, key);
    for (const std::string& name : {wanted.name, wanted.second}) {
      if (name.empty()) continue;
      X509_NAME_add_entry_by_txt(X509_get_subject_name(made), "CN", MBSTRING_ASC,
                                 reinterpret_cast<const unsigned char*>(name.data()),
                                 static_cast<int>(name.size()), -1, 0);
    }
    X509* issuer = certificate_ ? certificate_ : made;
    X509_set_issuer_name(made, X509_get_subject_name(issuer));
    Extensions extensions = wanted.extensions;
    extensions.emplace(NID_basic_constraints, constraints);
    for (const auto& [kind, value] : extensions) {
      if (!value.empty()) extend(made, kind, value.c_str());
    }
    if (!wanted.address.empty()) {
      extend(made, NID_subject_alt_name, wanted.address.c_str());
    }
    if (!wanted.usage.empty()) extend(made, NID_ext_key_usage, wanted.usage.c_str());
    X509_sign(made, key_, EVP_sha256());
    return made;
  }

  static void extend(X509* certificate, int kind, const char* value) {
    X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, nullptr, kind, value);
    X509_add_ext(certificate, extension, -1);
    X509_EXTENSION_free(extension);
  }

  void write(const std::string& name, X509* certificate, EVP_PKEY* key) const {
    std::FILE* out = std::fopen(file(name + ".crt").c_str(), "w");
    PEM_write_X509(out, certificate);
    std::fclose(out);
    out = std::fopen(file(name + ".key").c_str(), "w");
    PEM_write_PrivateKey(out, key, nullptr, nullptr, 0, nullptr, nullptr);
    std::fclose(out);
  }

  const fs::TestFolder folder_;
  EVP_PKEY* key_;
  X509* certificate_ = nullptr;
};

}  // namespace rafthttp
