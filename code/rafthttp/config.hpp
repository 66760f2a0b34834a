// Config: the identity that a member presents to its peers, and its TLS files.
//
// Tested by rafthttp/transport_test.cpp and rafthttp/tls_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "raft/logger.hpp"
#include "rafthttp/version.hpp"

namespace rafthttp {

/// Paths of PEM files. Without a certificate, TLS is off and any host that reaches the
/// port may send messages. With a certificate, both sides must present theirs.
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

  bool isOn() const { return !certFile.empty(); }  ///< Returns whether TLS is on.
};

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

  /// Returns the version that this member reports to its peers.
  std::string saidVersion() const { return versionNow ? versionNow() : version; }
};

}  // namespace rafthttp
