// Config: the identity that a member presents to its peers, and its TLS files.
//
// Tested by rafthttp/transport_test.cpp and rafthttp/tls_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "raft/logger.hpp"
#include "rafthttp/version.hpp"

namespace rafthttp {

/// Paths of PEM files. Without a certificate, TLS is off and any host that reaches the
/// port may send messages. With a trusted CA, both sides must present a certificate.
struct TlsInfo {
  std::string certFile = {};
  std::string keyFile = {};
  std::string trustedCaFile = {};  ///< The CA that signed the peers' certificates.

  /// The common names that connecting peers may have; an empty list allows all names. A
  /// peer's certificate must also match the host that the peer connects from.
  std::vector<std::string> allowedCn = {};
#if STAGE >= API

  /// Disables the verification of the other side's certificate. Traffic is still
  /// encrypted, but any host may connect or act as a man in the middle.
  bool trustsAnybody = false;
#endif

  /// The certificate and key for outgoing connections. The default is `certFile`.
  std::string clientCertFile = {};
  std::string clientKeyFile = {};
  std::string crlFile = {};  ///< A list of revoked certificates, in DER or PEM format.

  /// The host names of which a connecting party's certificate must match one; an empty
  /// list allows all names.
  std::vector<std::string> allowedHostnames = {};
  /// Whether to accept a peer whose certificate does not match the peer's address.
  bool skipsAddressCheck = false;

  /// The allowed TLS 1.2 cipher suites, by their IANA names; empty selects the defaults.
  std::vector<std::string> cipherSuites = {};
  std::string minVersion = {};  ///< "TLS1.2" or "TLS1.3". The default is TLS 1.2.
  std::string maxVersion = {};  ///< "TLS1.2" or "TLS1.3". The default is TLS 1.3.

  /// Receives the reason for each failed handshake. Any thread may call it.
  std::function<void(const std::string& from, const std::string& why)> onFailure = {};

  bool isOn() const { return !certFile.empty(); }  ///< Returns whether TLS is on.
};

/// The open connections to a member's peers: see rafthttp/client_pool.hpp.
struct ClientPool;
/// Returns a pool that has no connections yet.
std::shared_ptr<ClientPool> newClientPool();

/// The transport configuration of the local member.
struct Config {
  raft::NodeId id = raft::kNone;
  std::uint64_t clusterId = 0;
  std::vector<std::string> urls =
      {};  ///< This member's peer URLs, such as http://10.0.0.1:2380.
  TlsInfo tls = {};
  raft::Logger logger = {};  ///< Discards all lines by default.
  std::string version = std::string(kVersion);

  /// If set, overrides `version` for a member whose version can change at run time. Any
  /// thread may call it.
  std::function<std::string()> versionNow = {};

  /// The connections that requests to peers reuse. Copies of a Config share them.
  std::shared_ptr<ClientPool> clients = newClientPool();

  /// Returns the version that this member reports to its peers.
  std::string saidVersion() const { return versionNow ? versionNow() : version; }
};

}  // namespace rafthttp
