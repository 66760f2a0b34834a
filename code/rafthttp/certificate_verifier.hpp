// Decides whether to accept the certificate of the other end of a connection.
//
// Every TLS port and every outgoing connection uses this class, whichever library runs
// the handshake. A certificate must lead to a trusted CA, must not be revoked, and must
// have an allowed name. Every certificate in the CA file is trusted, even if it is not a
// root. Where OpenSSL's rules differ from those of Go's crypto/x509, Go's apply, so that
// etcd and our programs accept the same certificates.
//
// The CA file and the certificate revocation list (CRL) are read for each handshake, and
// parsed when their contents change. A damaged CA file leaves the last valid one in use.
// A damaged CRL rejects all certificates, because it may be meant to revoke any of them.
//
// etcd: baseConfig and checkCRL in client/pkg/transport. Tested by
// rafthttp/certificate_verifier_test.cpp.
#pragma once

#include <openssl/x509.h>

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "csp/thread_safety.hpp"
#include "rafthttp/config.hpp"

namespace rafthttp {

/// Returns whether `tls` accepts only some of the certificates that its CA has signed.
bool restrictsCertificates(const TlsInfo& tls);

/// Returns the serial numbers that the CRLs in `text` revoke, in hexadecimal. Returns
/// nothing unless `text` consists of one or more complete CRLs in DER or PEM format.
std::optional<std::set<std::string>> revokedSerialsIn(const std::string& text);

/// Verifies certificates with the settings of one TlsInfo. Any thread may call it.
class CertificateVerifier {
 public:
  /// The end of the connection that presents a certificate.
  enum class Role { Client, Server };

  /// Why a certificate is not accepted.
  struct Rejection {
    int code;            ///< One of OpenSSL's X509_V_ERR_ constants.
    std::string reason;  ///< One line for the log, which identifies the certificate.
  };

  /// Reads no file yet. If `tls` names no CA file, the system's CAs are trusted.
  explicit CertificateVerifier(TlsInfo tls);

  /// Reads the CA file and the CRL, and returns whether they can be used.
  bool load() RAFT_EXCLUDES(lock_);

  /// Checks the certificates that the other end has `presented`, its own one first.
  /// If `expected` has a host name or an IP address, the certificate must be valid for
  /// it.
  std::optional<Rejection> verify(stack_st_X509& presented, Role role,
                                  const X509_VERIFY_PARAM* expected = nullptr)
      RAFT_EXCLUDES(lock_);

 private:
  std::shared_ptr<X509_STORE> authorities() RAFT_EXCLUDES(lock_);
  std::optional<Rejection> checkRevocation(stack_st_X509& presented) RAFT_EXCLUDES(lock_);
  void reloadCrl() RAFT_REQUIRES(lock_);

  const TlsInfo tls_;
  csp::AnnotatedMutex lock_;
  std::string caText_ RAFT_GUARDED_BY(lock_);
  std::shared_ptr<X509_STORE> authorities_ RAFT_GUARDED_BY(lock_);
  std::string crlText_ RAFT_GUARDED_BY(lock_);
  std::optional<std::set<std::string>> revoked_ RAFT_GUARDED_BY(lock_);
};

}  // namespace rafthttp
