// Versions: what one member knows about the programs of its peers, and what follows.
//
// A member has two sources. Peers report their versions when asked, but a peer may be
// down, and the responses are lost at a restart. The log has the *cluster version*, which
// the leader records only after every member has responded as an updated program. A
// recorded version therefore vouches for the members that do not respond.
//
// This file has only decisions. The VersionMonitor asks and proposes.
//
// etcd: Monitor in server/etcdserver/version/monitor.go. Tested by
// server/version/versions_test.cpp.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "server/membership/peer_version.hpp"

namespace server {

/// The version of a cluster that raftetcd has founded.
inline constexpr rafthttp::Version kOwnVersion{3, 6};
#if STAGE >= JOIN_ETCD
/// The oldest version of etcd that raftetcd shares a cluster with.
inline constexpr rafthttp::Version kOldestEtcd{3, 4};
/// The newest version of etcd whose log raftetcd can apply.
inline constexpr rafthttp::Version kNewestEtcd{3, 7};
#endif

/// What a member knows about one peer.
struct KnownPeer {
  raft::NodeId id = raft::kNone;
  bool hasStarted = true;                    ///< The peer has published its attributes.
  std::optional<PeerVersion> reported = {};  ///< Its last response since our start.
#if STAGE >= JOIN_ETCD
  bool isRaftetcd = false;  ///< According to the log, raftetcd has published them.
#endif
};

/// One member's knowledge at one moment.
struct Versions {
  rafthttp::Version cluster = {};  ///< The recorded cluster version, or 0.0.
  std::vector<KnownPeer> peers = {};
#if STAGE >= JOIN_ETCD
  rafthttp::Version downgradeTarget = {};  ///< It is 0.0 unless a downgrade is running.
#endif

  /// Returns whether the log has a cluster version.
  bool isRecorded() const { return cluster != rafthttp::Version(); }

  /// Returns whether a peer has reported that it runs the first release of raftetcd.
  bool hasFirstRelease() const;

  /// Returns whether it is known that no member runs the first release. A member that has
  /// never started does not count, because the cluster does not depend on it yet.
  bool allAreUpdated() const;

  /// Returns the cluster version that the leader should record, or nothing.
  std::optional<rafthttp::Version> nextClusterVersion() const;
#if STAGE >= JOIN_ETCD

  /// Returns the releases of the etcds among the peers, oldest first. A peer that has run
  /// but is not known to be raftetcd counts as the oldest etcd that it could be.
  std::vector<Release> etcds() const;

  /// Returns whether a peer is an etcd, or may turn out to be one when it starts.
  bool mayHaveEtcd() const;

  /// Returns whether every etcd has reached the target of a running downgrade.
  bool isDowngradeFinished() const;

  /// Returns the version that this member reports to its peers as its own.
  std::string serverVersionForPeers() const;

  /// Returns the cluster version that this member reports to its peers.
  std::string clusterVersionForPeers() const;
#endif
};

}  // namespace server
