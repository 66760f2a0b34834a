// Config: what a member says of itself to its peers, and how it proves it.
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

/// Files in PEM. Without a certificate there is no TLS, and everybody who reaches the
/// port may speak. With one, both sides have to show theirs.
struct TlsInfo {
  std::string certFile = {};
  std::string keyFile = {};
  std::string trustedCaFile = {};  ///< who has signed the peers' certificates

  /// Common names that callers may have; all, if it is empty. Their certificates have to
  /// be for the hosts that they call from, too.
  std::vector<std::string> allowedCn = {};
#if STAGE >= API

  /// The other side's certificate is not looked at. Nobody can listen in, but anybody may
  /// speak, or sit in between.
  bool trustsAnybody = false;
#endif

  bool isOn() const { return !certFile.empty(); }  ///< is there one?
};

/// Of this member.
struct Config {
  raft::NodeId id = raft::kNone;
  std::uint64_t clusterId = 0;
  std::vector<std::string> urls =
      {};  ///< where peers reach it, such as http://10.0.0.1:2380
  TlsInfo tls = {};
  raft::Logger logger = {};  ///< nowhere by default
  std::string version = std::string(kVersion);

  /// Asked each time instead of `version`, by any thread, if a member may come to say
  /// another one while it runs.
  std::function<std::string()> versionNow = {};

  /// What the others are told.
  std::string saidVersion() const { return versionNow ? versionNow() : version; }
};

}  // namespace rafthttp
