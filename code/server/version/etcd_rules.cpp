// Asks the peers for the releases of the etcds, and derives an entry's rule from them.
// Tested by server/version/etcd_rules_test.cpp.
#include "server/version/etcd_rules.hpp"

#include <algorithm>
#include <chrono>

#include "raft/confchange/entry.hpp"
#include "rafthttp/client_pool.hpp"
#include "server/version/etcd_fixes.hpp"

namespace server {

bool dependsOnUndecided(const raftpb::ConfChangeSingle& change,
                        const std::set<raft::NodeId>& undecided) {
  using enum raftpb::ConfChangeType;
  if (change.type == ConfChangeAddNode) return undecided.contains(change.nodeId);
  return change.type == ConfChangeAddLearnerNode && !undecided.empty();
}

// One known release suffices, because etcds that differ from each other diverge anyway.
std::optional<bool> EtcdRules::ask(EtcdFix fix, std::optional<raft::Index> index) {
  const bool mayWait = fix != EtcdFix::LearnerUpdate;
  // Only on the Ready thread is the cluster version the one at the entry's index.
  if (!mayWait && clusterVersionHas(fix)) return false;
  if (mayWait && (hasUnknownPeer() || !etcds().empty())) askAllPeers();
  const auto precedesARemoval = [&] {
    const csp::MutexLock lock(lock_);
    return std::ranges::any_of(removedAt_, [&](auto& at) { return *index < at.second; });
  };
  // Only the remaining peers can know the release of an etcd that has been removed.
  if (mayWait && index && precedesARemoval() && etcds(index).empty()) {
    const std::vector<MemberInfo> peers = peersToAsk();
    rafthttp::callConcurrently(peers.size(),
                               [&](std::size_t i) { copyReleasesOf(peers[i]); });
  }
  const bool isAnyUnknown = hasUnknownPeer();
  if (const std::vector<Release> known = etcds(index); !known.empty()) {
    return std::ranges::any_of(known, [fix](auto& etcd) { return !hasFix(etcd, fix); });
  }
  if (!isAnyUnknown) return std::nullopt;
  if (clusterVersionHas(fix)) return false;
  config_.logger(raft::Level::Warning,
                 "no etcd has reported its release, so an entry is applied by the newest "
                 "rules; if the etcd is older than " +
                     releasesWith(fix) + ", compare the members when it returns");
  return false;
}

void EtcdRules::noteRemovals(const raftpb::Entries& committed) {
  for (const raftpb::Entry& entry : committed) {
    const auto change = raft::confchange::changeIn(entry);
    if (!change) continue;
    for (const auto& [type, id] : change->changes) {
      if (type != raftpb::ConfChangeType::ConfChangeRemoveNode) continue;
      if (cluster_.isIdRemoved(id) || isNoEtcd(id)) continue;
      const csp::MutexLock lock(lock_);
      removedAt_.emplace(id, entry.index);
    }
  }
}

// The sender is asked first, because another peer that hangs would delay the leader's
// heartbeats behind this message. The sender may be unreachable until `m` has added it or
// corrected its URL, so the drops are limited.
bool EtcdRules::prepareFor(const raftpb::Message& m) {
  const auto mayDependOnRelease = [this](const raftpb::Entry& entry) {
    if (!raft::confchange::isReadable(entry)) return false;
    const auto change = raft::confchange::changeIn(entry);
    return change && (updatesOnlyUrls(*change) || !cluster_.undecidedLearners().empty());
  };
  if (std::ranges::none_of(m.entries, mayDependOnRelease)) return true;
  const std::vector<MemberInfo> peers = currentAndPastPeers();
  const auto sender = std::ranges::find(peers, m.from, &MemberInfo::id);
  const auto version = sender == peers.end() ? std::nullopt : askPeer(*sender);
  const bool hasResponded =
      version && (version->program != PeerProgram::Raftetcd || copyReleasesOf(*sender));
  // A witness does not ask its peers in the background. Only learners need a release.
  const auto mayConcernLearner = [&](const raftpb::Entry& entry) {
    if (!mayDependOnRelease(entry)) return false;
    const raftpb::ConfChangeV2 change = *raft::confchange::changeIn(entry);
    if (!updatesOnlyUrls(change)) return true;
    const raft::NodeId id = change.changes.front().nodeId;
    const std::vector<MemberInfo> members = cluster_.members();
    const auto updated = std::ranges::find(members, id, &MemberInfo::id);
    return updated == members.end() || updated->isLearner;
  };
  const bool needsRelease =
      isWitness_ && !areKnown() && std::ranges::any_of(m.entries, mayConcernLearner);
  if (!hasResponded || needsRelease) askAllPeers();
  const bool isPrepared = hasResponded || !etcds().empty();
  constexpr int kMaxDrops = 3;
  const csp::MutexLock lock(lock_);
  dropsInARow_ = isPrepared || dropsInARow_ == kMaxDrops ? 0 : dropsInARow_ + 1;
  return dropsInARow_ == 0;
}

void EtcdRules::onReport(const MemberInfo& peer, const PeerVersion& version) {
  {
    const csp::MutexLock lock(lock_);
    programs_[peer.id] = version.program;
    releases_.set(peer.id, version);
  }
  if (version.program == PeerProgram::Raftetcd && lacksRelease()) copyReleasesOf(peer);
}

// A member that joins replays the entries of etcds that may have been removed since.
std::vector<MemberInfo> EtcdRules::currentAndPastPeers() const {
  std::vector<MemberInfo> peers = peers_();
  for (MemberInfo& member : cluster_.members()) {
    const bool isListed = std::ranges::count(peers, member.id, &MemberInfo::id) > 0;
    if (!isListed && member.id != config_.id) peers.push_back(std::move(member));
  }
  return peers;
}

// A member that restarts before its log lists it may know only the peers in its log.
std::vector<MemberInfo> EtcdRules::peersToAsk() const {
  const std::vector<MemberInfo> peers = peers_();
  return peers.empty() ? currentAndPastPeers() : peers;
}

std::vector<Release> EtcdRules::etcds(std::optional<raft::Index> index) const {
  const EtcdReleases::ById stored = releases_.all();
  std::vector<Release> known;
  for (const MemberInfo& peer : currentAndPastPeers()) {
    const auto found = stored.find(peer.id);
    if (found != stored.end() && !isNoEtcd(peer.id)) known.push_back(found->second);
  }
  // The etcd that updated an undecided learner may have been removed since.
  if (known.empty() && !index && !cluster_.undecidedLearners().empty()) {
    for (const auto& [id, release] : stored) known.push_back(release);
  }
  const csp::MutexLock lock(lock_);
  for (const auto& [id, removal] : removedAt_) {
    if (index && *index < removal && stored.contains(id)) known.push_back(stored.at(id));
  }
  return known;
}

// A member that has never started has applied nothing, so its program does not matter. A
// witness skips the entries that publish client URLs, so it counts every voter.
bool EtcdRules::hasUnknownPeer() const {
  const EtcdReleases::ById stored = releases_.all();
  return std::ranges::any_of(peersToAsk(), [&](const MemberInfo& peer) {
    const bool hasStarted = !peer.clientUrls.empty() || (isWitness_ && !peer.isLearner);
    return hasStarted && !stored.contains(peer.id) && !isNoEtcd(peer.id);
  });
}

// No etcd of the cluster is older than the first release of the cluster version.
bool EtcdRules::clusterVersionHas(EtcdFix fix) const {
  return hasFix({cluster_.version()}, fix);
}

// A member keeps its ID when its directory is converted for the other program.
bool EtcdRules::isNoEtcd(raft::NodeId id) const {
  const bool isMarked = cluster_.raftetcds().contains(id);
  const csp::MutexLock lock(lock_);
  const auto reported = programs_.find(id);
  return reported == programs_.end() ? isMarked : reported->second != PeerProgram::Etcd;
}

// Without a release to fall back on, a slow peer gets the full timeout.
std::optional<PeerVersion> EtcdRules::askPeer(const MemberInfo& peer) {
  const auto timeout = etcds().empty() ? rafthttp::kConnTimeout : kVersionTimeout;
  const auto version = askVersionWithin(timeout, peer, config_);
  if (version) onReport(peer, *version);
  return version;
}

// A slow round is followed by a pause, so that a peer that hangs does not delay every
// entry. The VersionMonitor keeps asking in the background.
void EtcdRules::askAllPeers() {
  constexpr std::chrono::seconds kPauseAfterSlowRound{30};
  const csp::TimePoint start = csp::Clock::now();
  if (const csp::MutexLock lock(lock_); start < pausedUntil_) return;
  const std::vector<MemberInfo> peers = peersToAsk();
  rafthttp::callConcurrently(peers.size(), [&](std::size_t i) { askPeer(peers[i]); });
  const csp::TimePoint end = csp::Clock::now();
  const csp::MutexLock lock(lock_);
  if (end - start >= kVersionTimeout) pausedUntil_ = end + kPauseAfterSlowRound;
}

// Returns whether `peer` has responded. An older raftetcd responds without releases.
bool EtcdRules::copyReleasesOf(const MemberInfo& peer) {
  const auto response =
      rafthttp::getFromAnyUrl(peer.peerUrls, config_, kEtcdReleasesPath);
  if (!response) return false;
  const auto copied = EtcdReleases::decode(response->body).value_or(EtcdReleases::ById());
  for (const auto& [id, release] : copied) releases_.set(id, {.release = release});
  return true;
}

}  // namespace server
