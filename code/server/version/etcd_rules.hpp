// EtcdRules: decides whether an entry is applied by the rule of an older etcd.
//
// The decision uses an etcd's current release, else the last one that this member or a
// peer has stored, else the newest rules. The Ready thread applies a learner's update and
// must not wait, so the release is requested earlier, when the entry arrives. The sender
// is an etcd or has done the same, so the release travels with the entry. No release is
// needed for a fix that every etcd of the cluster version has.
//
// Tested by server/version/etcd_rules_test.cpp.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "csp/timer.hpp"
#include "rafthttp/http.hpp"
#include "server/storage/options.hpp"
#include "server/version/etcd_releases.hpp"

namespace server {

/// The path on the peer port at which raftetcd serves EtcdReleases::encode().
inline constexpr const char* kEtcdReleasesPath = "/raftetcd/etcd-releases";

/// Returns whether etcd's release decides the outcome of `change`. The two rules disagree
/// on whether an `undecided` learner can be promoted, and whether another can be added.
bool dependsOnUndecided(const raftpb::ConfChangeSingle& change,
                        const std::set<raft::NodeId>& undecided);

/// Learns the releases of a member's etcd peers. Any thread may call it.
class EtcdRules {
 public:
  using Peers = std::function<std::vector<MemberInfo>()>;  ///< Returns the current peers.

  /// `config` and `cluster` must outlive this object.
  EtcdRules(const rafthttp::Config& config, const Cluster& cluster, Peers peers,
            bool isWitness = false)
      : config_(config),
        cluster_(cluster),
        peers_(std::move(peers)),
        isWitness_(isWitness) {}

  /// Returns whether a peer is an etcd without `fix`, or nothing if no peer is an etcd.
  /// If that is unknown, it logs a warning and returns false. It first asks the peers,
  /// except for EtcdFix::LearnerUpdate, which the Ready thread needs. If the entry's
  /// `index` is given, an etcd that a later entry has removed still counts.
  std::optional<bool> ask(EtcdFix fix, std::optional<raft::Index> index = {});

  /// Records the removals among `committed`. Call it before the Cluster applies them,
  /// because the Cluster can be ahead of the application.
  void noteRemovals(const raftpb::Entries& committed);

  /// Returns whether the rule for a learner's update is known: from the cluster version,
  /// from an etcd's release, or because no peer can be an etcd.
  bool areKnown() const {
    return clusterVersionHas(EtcdFix::LearnerUpdate) || !lacksRelease();
  }

  /// Asks the sender of `m` for the releases if a membership change in `m` may depend on
  /// them. Returns false if `m` must be dropped, so that Raft sends it again. At most
  /// three such messages in a row are dropped.
  bool prepareFor(const raftpb::Message& m);

  /// Records a response to `/version`. If a peer may be an etcd and no release is known,
  /// it also asks `peer` for the releases that `peer` has stored.
  void onReport(const MemberInfo& peer, const PeerVersion& version);

  EtcdReleases& releases() { return releases_; }  ///< Returns the stored releases.

 private:
  std::vector<MemberInfo> currentAndPastPeers() const;
  std::vector<Release> etcds(std::optional<raft::Index> index = {}) const;
  std::vector<MemberInfo> peersToAsk() const;
  bool hasUnknownPeer() const;
  bool lacksRelease() const { return etcds().empty() && hasUnknownPeer(); }
  bool clusterVersionHas(EtcdFix fix) const;
  bool isNoEtcd(raft::NodeId id) const;
  std::optional<PeerVersion> askPeer(const MemberInfo& peer);
  void askAllPeers();
  bool copyReleasesOf(const MemberInfo& peer);

  const rafthttp::Config& config_;
  const Cluster& cluster_;
  const Peers peers_;
  const bool isWitness_;
  EtcdReleases releases_;
  mutable csp::AnnotatedMutex lock_;
  std::map<raft::NodeId, PeerProgram> programs_ RAFT_GUARDED_BY(lock_);  // as reported
  std::map<raft::NodeId, raft::Index> removedAt_ RAFT_GUARDED_BY(lock_);
  int dropsInARow_ RAFT_GUARDED_BY(lock_) = 0;
  csp::TimePoint pausedUntil_ RAFT_GUARDED_BY(lock_);  // see askAllPeers
};

}  // namespace server
