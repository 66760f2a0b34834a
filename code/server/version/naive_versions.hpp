// etcd's own rule for the cluster version, copied without thought: the leader raises the
// version to that of the oldest member.
//
// raftetcd serves the API of 3.6. When the last etcd 3.5 leaves, this rule therefore
// raises the version to 3.6, and etcd 3.5 can never join again. Tested by
// server/version/versions_test.cpp, which shows that.
#pragma once

#include <algorithm>
#include <optional>

#include "server/version/versions.hpp"

namespace server {

/// Like Versions::nextClusterVersion, but counts raftetcd as a member of version 3.6.
inline std::optional<rafthttp::Version> naiveClusterVersion(const Versions& known) {
  rafthttp::Version oldest = kOwnVersion;
  for (const KnownPeer& peer : known.peers) {
    if (!peer.reported) return std::nullopt;
    const bool isEtcd = peer.reported->program == PeerProgram::Etcd;
    if (isEtcd) oldest = std::min(oldest, peer.reported->release.version);
  }
  return oldest > known.cluster ? std::optional(oldest) : std::nullopt;
}

}  // namespace server
