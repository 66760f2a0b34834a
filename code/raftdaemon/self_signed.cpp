// Tested by raftdaemon/self_signed_test.cpp.
#include "raftdaemon/self_signed.hpp"

#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <filesystem>
#include <memory>
#include <string>

#include "base/text.hpp"
#include "fs/replace.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/listen_urls.hpp"
#include "rafthttp/dial.hpp"
#include "rafthttp/http.hpp"
#include "rafthttp/tls.hpp"
#include "rafthttp/urls.hpp"

namespace raftdaemon {
namespace {

constexpr long kDay = 24 * 60 * 60;

template <class T>
using Owned = std::unique_ptr<T, void (*)(T*)>;

bool isGood(const rafthttp::TlsInfo& files) {
  const Owned<SSL_CTX> context(SSL_CTX_new(TLS_method()), SSL_CTX_free);
  if (!rafthttp::setUp(*context, {files.certFile, files.keyFile, files.certFile}))
    return false;
  std::time_t soon = std::time(nullptr) + 30 * kDay;
  return X509_cmp_time(X509_get0_notAfter(SSL_CTX_get0_certificate(context.get())),
                       &soon) > 0;
}

// Returns the hosts in OpenSSL's syntax: "DNS:localhost,IP:127.0.0.1".
std::string hostsIn(const std::string& urls) {
  std::string hosts;
  for (const std::string& url : urlsIn(withoutBlanks(urls))) {
    const auto path = rafthttp::socketPathOf(url);
    const std::string host =
        path ? rafthttp::hostOfSocket(*path) : rafthttp::addressOf(url)->host;
    const Owned<ASN1_OCTET_STRING> address(a2i_IPADDRESS(host.c_str()),
                                           ASN1_OCTET_STRING_free);
    hosts += base::text(hosts.empty() ? "" : ",", address ? "IP:" : "DNS:", host);
  }
  return hosts;
}

Owned<X509> certificateOf(EVP_PKEY* key, const std::string& urls, unsigned years) {
  Owned<X509> made(X509_new(), X509_free);
  std::uint64_t serial = 0;
  RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof(serial));
  X509_set_version(made.get(), X509_VERSION_3);
  ASN1_INTEGER_set_uint64(X509_get_serialNumber(made.get()), serial);
  X509_gmtime_adj(X509_getm_notBefore(made.get()), -kDay);  // allows for clock skew
  X509_time_adj_ex(X509_getm_notAfter(made.get()), static_cast<int>(365 * years), 0,
                   nullptr);
  X509_set_pubkey(made.get(), key);
  X509_NAME* const name = X509_get_subject_name(made.get());
  X509_NAME_add_entry_by_txt(name, "O", MBSTRING_ASC,
                             reinterpret_cast<const unsigned char*>("etcd"), -1, -1, 0);
  X509_set_issuer_name(made.get(), name);
  const Owned<X509_EXTENSION> hosts(
      X509V3_EXT_conf_nid(nullptr, nullptr, NID_subject_alt_name, hostsIn(urls).c_str()),
      X509_EXTENSION_free);
  if (hosts) X509_add_ext(made.get(), hosts.get(), -1);
  X509_sign(made.get(), key, EVP_sha256());
  return made;
}

void make(const rafthttp::TlsInfo& files, const std::string& urls, unsigned years,
          fs::Directory& directory) {
  if (isGood(files)) return;
  const Owned<EVP_PKEY> key(EVP_EC_gen("P-256"), EVP_PKEY_free);
  const Owned<BIO> pem(BIO_new(BIO_s_mem()), BIO_free_all);
  const auto write = [&](const std::filesystem::path& file) {
    std::string text(BIO_ctrl_pending(pem.get()), '\0');
    BIO_read(pem.get(), text.data(), static_cast<int>(text.size()));
    const base::Error error = fs::replaceFile(directory, file.filename(), text);
    if (!error) return;
    fail(base::text(file.string(), ": ", error.message()),
         remedyFor(error,
                   "check the disk, or supply certificates instead of generating them"));
  };
  PEM_write_bio_PrivateKey(pem.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr);
  write(files.keyFile);
  PEM_write_bio_X509(pem.get(), certificateOf(key.get(), urls, years).get());
  write(files.certFile);
}

}  // namespace

void makeCertificates(const Flags& flags, fs::Directory& directory) {
  if (flags.autoTls) {
    make(flags.clientTls, clientSideUrls(flags) + "," + flags.advertiseClientUrl,
         flags.selfSignedCertValidity, directory);
  }
  if (flags.peerAutoTls) {
    make(flags.tls, flags.advertisePeerUrl, flags.selfSignedCertValidity, directory);
  }
}

}  // namespace raftdaemon
