// Derives the next cluster version, and the versions to report, from what a member knows
// about its peers. Tested by server/version/versions_test.cpp.
#include "server/version/versions.hpp"

#include <algorithm>

namespace server {
namespace {

bool reports(const KnownPeer& peer, PeerProgram program) {
  return peer.reported && peer.reported->program == program;
}

bool allHaveReported(const std::vector<KnownPeer>& peers) {
  return std::ranges::all_of(peers, [](auto& peer) { return peer.reported.has_value(); });
}

#if STAGE >= JOIN_ETCD
bool isUnidentified(const KnownPeer& peer) {
  return !peer.reported && !peer.isRaftetcd;
}

// Other raftetcds and witnesses only repeat the version of an etcd. If they counted, they
// would hold each other back after the last etcd has been upgraded.
std::optional<rafthttp::Version> oldestReportedEtcd(const std::vector<KnownPeer>& peers) {
  std::optional<rafthttp::Version> oldest;
  for (const KnownPeer& peer : peers) {
    if (!reports(peer, PeerProgram::Etcd)) continue;
    oldest = std::min(oldest.value_or(kNewestEtcd), peer.reported->release.version);
  }
  return oldest;
}

#endif
}  // namespace

bool Versions::hasFirstRelease() const {
  return std::ranges::any_of(
      peers, [](auto& peer) { return reports(peer, PeerProgram::FirstRaftetcd); });
}

bool Versions::allAreUpdated() const {
  const auto isInDoubt = [](auto& peer) { return peer.hasStarted && !peer.reported; };
  return !hasFirstRelease() && (isRecorded() || std::ranges::none_of(peers, isInDoubt));
}

std::optional<rafthttp::Version> Versions::nextClusterVersion() const {
  if (!allHaveReported(peers) || hasFirstRelease()) return std::nullopt;
#if STAGE >= JOIN_ETCD
  if (downgradeTarget != rafthttp::Version()) {
    return downgradeTarget < cluster ? std::optional(downgradeTarget) : std::nullopt;
  }
  // etcd does not join a cluster that is newer than itself, so only etcds raise the
  // version. The last etcd that has left can therefore always return.
  if (const auto oldest = oldestReportedEtcd(peers)) {
    return *oldest > cluster ? oldest : std::nullopt;
  }
  // etcd records 3.0 as a placeholder until all founding members have responded.
  if (cluster < kOldestEtcd) return kOwnVersion;
#endif
  return isRecorded() ? std::nullopt : std::optional(kOwnVersion);
}
#if STAGE >= JOIN_ETCD

// A cluster in which an etcd has run always has a recorded version.
std::vector<Release> Versions::etcds() const {
  std::vector<Release> releases;
  for (const KnownPeer& peer : peers) {
    if (reports(peer, PeerProgram::Etcd)) releases.push_back(peer.reported->release);
    if (isUnidentified(peer) && peer.hasStarted && isRecorded()) {
      releases.push_back({.version = std::max(cluster, kOldestEtcd)});
    }
  }
  std::ranges::sort(releases);
  return releases;
}

bool Versions::mayHaveEtcd() const {
  const auto isNew = [](auto& peer) { return isUnidentified(peer) && !peer.hasStarted; };
  return !etcds().empty() || std::ranges::any_of(peers, isNew);
}

bool Versions::isDowngradeFinished() const {
  const auto isAtTarget = [&](const Release& etcd) { return etcd.version == cluster; };
  return isRecorded() && downgradeTarget == cluster && allHaveReported(peers) &&
         std::ranges::all_of(etcds(), isAtTarget);
}

// An etcd 3.5 that leads lowers the cluster version to that of an older member. While
// this member replays its log, `cluster` may be out of date, so it is reported only if no
// peer can be an etcd. Reporting too much is harmless: a leader takes the minimum.
std::string Versions::serverVersionForPeers() const {
  rafthttp::Version version = kOwnVersion;
  if (cluster >= kOldestEtcd && !mayHaveEtcd()) version = cluster;
  version = std::max(oldestReportedEtcd(peers).value_or(version), cluster);
  return toString({version}).append(kRaftetcdSuffix);
}

// A starting etcd exits if any member reports a cluster version below 3.0. That keeps
// etcd out while a member of the first release could send it an incomplete snapshot.
std::string Versions::clusterVersionForPeers() const {
  if (hasFirstRelease()) return "0.0.0";
  if (isRecorded()) return toString({cluster});
  const auto mayBeEtcd = [](const KnownPeer& peer) {
    return reports(peer, PeerProgram::Etcd) || (isUnidentified(peer) && peer.hasStarted);
  };
  return std::ranges::any_of(peers, mayBeEtcd) ? "not_decided" : toString({kOwnVersion});
}
#endif

}  // namespace server
