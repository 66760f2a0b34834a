// PeerVersion: which program a peer runs, according to `/version` on its peer port.
//
//   {"etcdserver":"3.5.37", ...}                         etcd, or raftwitness
//   {"etcdserver":"3.6.0+raftetcd", ...}                 the first release of raftetcd
//   {"etcdserver":"3.6.0+raftetcd", ..., "raftetcd":2}   an updated raftetcd
//
// The first release stops at an entry that manages users, and it ignores the cluster
// version. It reads a number in the version string as a data format, so later releases
// identify themselves by a key of their own, which etcd ignores.
//
// etcd: getVersion in server/etcdserver/cluster_util.go. Tested by
// server/membership/peer_version_test.cpp.
#pragma once

#include <chrono>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "rafthttp/config.hpp"
#include "server/membership/cluster.hpp"

namespace server {

/// The suffix of the version that raftetcd reports to its peers.
inline constexpr std::string_view kRaftetcdSuffix = "+raftetcd";

/// How long askVersionOf waits for a response.
inline constexpr std::chrono::seconds kVersionTimeout{1};

/// The programs that can be members of raftetcd's cluster.
enum class PeerProgram : std::uint8_t { Etcd, Raftetcd, FirstRaftetcd, Witness };

/// A complete version number, such as 3.5.37.
struct Release {
  rafthttp::Version version = {};
  int patch = 0;

  auto operator<=>(const Release&) const = default;
};

/// A peer's program, and the version that the peer reports.
struct PeerVersion {
  PeerProgram program = PeerProgram::Etcd;
  Release release = {};

  bool operator==(const PeerVersion&) const = default;
};

/// Formats a version with all three numbers, as in "3.5.37".
std::string toString(const Release& release);

/// Returns the body with which an updated raftetcd responds to `/version`.
std::string versionResponse(std::string_view server, std::string_view cluster);

/// Parses a response to `/version`. Returns nothing if it is malformed or comes from
/// raftkv. The response alone does not distinguish a witness from etcd.
std::optional<PeerVersion> peerVersionIn(std::string_view body);

/// Asks `member` for its version. Returns nothing unless it responds within a second.
std::optional<PeerVersion> askVersionOf(const MemberInfo& member,
                                        const rafthttp::Config& config);

/// Like askVersionOf, but waits up to `timeout` for each response.
std::optional<PeerVersion> askVersionWithin(std::chrono::seconds timeout,
                                            const MemberInfo& member,
                                            const rafthttp::Config& config);

/// Like askVersionOf, but keeps no connection open.
std::optional<PeerVersion> askPeerVersion(const MemberInfo& member,
                                          const rafthttp::TlsInfo& tls);

}  // namespace server
