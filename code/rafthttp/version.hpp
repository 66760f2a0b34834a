// Checks whether two members have compatible versions.
//
// A cluster is upgraded one member at a time, so old and new versions must communicate
// for a while. Each request carries two versions: the sender's own, and the oldest that
// the sender supports.
//
// etcd: checkVersionCompatibility in rafthttp's util.go. Tested by rafthttp/ids_test.cpp.
#pragma once

#include <compare>
#include <optional>
#include <string_view>

#include "rafthttp/error.hpp"

namespace rafthttp {

/// The version of etcd whose peer protocol this transport implements.
inline constexpr std::string_view kVersion = "3.6.0";
/// The oldest version of etcd that this transport accepts as a peer.
inline constexpr std::string_view kMinClusterVersion = "3.0.0";

/// The parts of a version that decide compatibility: "3.6.7" has major 3 and minor 6.
struct Version {
  int major = 0;
  int minor = 0;

  auto operator<=>(const Version&) const = default;
};

/// Parses a version of three numbers, such as "3.6.7". Returns nothing for other text.
std::optional<Version> versionOf(std::string_view text);

/// Returns an error unless a peer of version `server`, which supports versions from
/// `minCluster` on, is compatible with this member. A malformed version is incompatible.
Error checkVersionCompatibility(std::string_view server, std::string_view minCluster);

}  // namespace rafthttp
