// FollowedVersion: a guest in an etcd cluster reports the oldest version of its peers.
//
// An etcd leader raises the cluster version when every member reports a new enough
// version. A guest uses none of the features in which versions differ, so it should not
// delay an upgrade: when the last peer is upgraded, the guest reports the new version
// too.
//
// Tested by server/followed_version_test.cpp and `./book test --only seat`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "csp/thread_safety.hpp"
#include "server/server.hpp"
#include "server/version/cluster_version.hpp"

namespace server {

/// The newest version that a guest reports. Later versions of etcd no longer list the
/// members in a snapshot.
inline constexpr const char* kNewestHost = "3.7.0";

/// Tracks the oldest version among the peers. Any thread may call it.
class FollowedVersion {
 public:
  /// Returns the version to report to peers. Until all peers have responded, it is the
  /// lowest version that they accept.
  std::string said() const;

  /// Returns the version to report, or nothing until all peers have responded.
  std::optional<std::string> known() const;

  /// Queries the peers' versions. If a peer does not respond, nothing changes, because
  /// that peer may be the oldest.
  void ask(const std::vector<MemberInfo>& members, rafthttp::Config config);

  void follow(const Server& server);  ///< Calls ask() periodically until `server` stops.

 private:
  mutable csp::AnnotatedMutex lock_;
  std::optional<std::string> known_ RAFT_GUARDED_BY(lock_);
};

}  // namespace server
