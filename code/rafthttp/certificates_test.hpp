// A certificate authority for tests, which writes certificates and keys to PEM files.
#pragma once

#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <cstdio>
#include <string>

#include "fs/folder_test.hpp"
#include "rafthttp/config.hpp"

namespace rafthttp {

/// A certificate authority. Its destructor deletes all files that it has written.
class Authority {
 public:
  explicit Authority(const std::string& name) : key_(EVP_EC_gen("P-256")) {
    certificate_ = make({.name = name}, key_, "CA:TRUE");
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
    std::string address = {};  ///< Such as "IP:127.0.0.1"; may be empty.
    long seconds = 3600;       ///< The time until it expires.
    bool isEdwards = false;    ///< Selects an Ed25519 key instead of P-256.
    std::string second = {};   ///< A second common name, after `name`.
  };

  /// Issues a certificate into `files`.crt and `files`.key, overwriting existing files.
  TlsInfo issue(const std::string& files, const Certificate& wanted) const {
    EVP_PKEY* key = wanted.isEdwards ? EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519")
                                     : EVP_EC_gen("P-256");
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
    extend(made, NID_basic_constraints, constraints);
    if (!wanted.address.empty()) {
      extend(made, NID_subject_alt_name, wanted.address.c_str());
    }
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
