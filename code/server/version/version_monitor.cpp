// The VersionMonitor's requests to the peers, its proposals, and its endpoints on the
// peer port. Tested by server/version/version_monitor_test.cpp.
#include "server/version/version_monitor.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "rafthttp/client_pool.hpp"

namespace server {
namespace {

constexpr std::chrono::milliseconds kSurveyInterval{200};
constexpr unsigned kSurveysPerRefresh = 20;  // four seconds, as in etcd
#if STAGE >= JOIN_ETCD

// The body of `/version` names a cluster version even if the log has none.
constexpr const char* kRecordedVersionHeader = "X-Raftetcd-Recorded-Version";
constexpr const char* kDowngradePath = "/downgrade/enabled";

// Returns the highest cluster version in the logs of `peers`, which is 0.0 if no log has
// a version. Returns nothing if a peer does not respond.
std::optional<rafthttp::Version> versionRecordedBy(const std::vector<MemberInfo>& peers,
                                                   const rafthttp::Config& config) {
  rafthttp::Version highest;
  for (const MemberInfo& peer : peers) {
    const auto response = rafthttp::getFromAnyUrl(peer.peerUrls, config, "/version");
    if (!response || response->status != 200) return std::nullopt;
    const std::string recorded = response->get_header_value(kRecordedVersionHeader);
    highest = std::max(highest, rafthttp::versionOf(recorded).value_or(highest));
  }
  return highest;
}

bool isNoEtcd(const std::optional<PeerVersion>& reported) {
  return reported && (reported->program == PeerProgram::Raftetcd ||
                      reported->program == PeerProgram::Witness);
}

// Returns a started peer whose attributes lack the mark although it is no etcd. A witness
// never publishes the mark, and the snapshot of an etcd omits the marks of all members.
std::optional<raft::NodeId> unmarkedPeer(const Versions& known) {
  if (known.cluster < kOldestEtcd || known.hasFirstRelease()) return std::nullopt;
  for (const KnownPeer& peer : known.peers) {
    if (peer.hasStarted && !peer.isRaftetcd && isNoEtcd(peer.reported)) return peer.id;
  }
  return std::nullopt;
}
#endif

}  // namespace

VersionMonitor::VersionMonitor(const Options& options, Cluster& cluster,
                               const csp::Context& ctx, Hooks hooks)
    : options_(options),
      cluster_(cluster),
      hooks_(std::move(hooks)),
      until_(csp::withCancel(ctx)) {}

void VersionMonitor::start() {
  surveyor_ = csp::Thread([this] {
    do {
      step();
    } while (csp::select(csp::recv(csp::after(kSurveyInterval), [] { return true; }),
                         csp::recv(until_.context.done(), [] { return false; })));
  });
}

void VersionMonitor::stop() {
  until_.cancel();
  if (surveyor_.joinable()) surveyor_.join();
}

void VersionMonitor::step() {
  askPeerVersions(round_++ % kSurveysPerRefresh == 0 ? Survey::All : Survey::Unsettled);
  updateClusterVersion(hooks_.nextRequestId());
#if STAGE >= JOIN_ETCD
  cluster_.limitProposalsToOneLearner(!versions().etcds().empty());
  publishForEtcd(hooks_.nextRequestId());
  endDowngrade(hooks_.nextRequestId());
#endif
}

// Until the log lists this member, the log may not list the current peers either.
std::vector<MemberInfo> VersionMonitor::peersToSurvey() const {
  std::vector<MemberInfo> peers = cluster_.members();
  const auto isSelf = [&](const MemberInfo& each) { return each.id == options_.peer.id; };
  if (std::erase_if(peers, isSelf) > 0) return peers;
  peers = options_.members.empty() ? options_.others : options_.members;
  std::erase_if(peers, isSelf);
  return peers;
}

Versions VersionMonitor::versions() const {
  Versions known{.cluster = cluster_.version()};
  if (!options_.limits.isEtcdMember) return known;
  const std::vector<MemberInfo> peers = peersToSurvey();
  const csp::MutexLock lock(versionsLock_);
  for (const MemberInfo& member : peers) {
    KnownPeer peer{.id = member.id, .hasStarted = !member.clientUrls.empty()};
    const auto found = peerVersions_.find(member.id);
    if (found != peerVersions_.end()) peer.reported = found->second;
    known.peers.push_back(peer);
  }
#if STAGE >= JOIN_ETCD
  known.downgradeTarget = cluster_.downgradeTarget();
  const std::set<raft::NodeId> raftetcds = cluster_.raftetcds();
  for (KnownPeer& peer : known.peers) peer.isRaftetcd = raftetcds.contains(peer.id);
#endif
  return known;
}

// Returns whether every peer that was asked has responded. A peer that does not respond
// keeps its last version.
bool VersionMonitor::askPeerVersions(Survey survey) {
  const auto isSettled = [&](raft::NodeId id) {
    const csp::MutexLock lock(versionsLock_);
    const auto found = peerVersions_.find(id);
    return found != peerVersions_.end() &&
           found->second.program != PeerProgram::FirstRaftetcd;
  };
  if (until_.context.err()) return false;
  std::vector<MemberInfo> peers = peersToSurvey();
  if (survey == Survey::Unsettled) {
    std::erase_if(peers, [&](const MemberInfo& each) { return isSettled(each.id); });
  }
  bool allResponded = true;
  rafthttp::callConcurrently(peers.size(), [&](std::size_t i) {
    const auto reported = askVersionOf(peers[i], options_.peer);
#if STAGE >= JOIN_ETCD
    if (reported) etcdRules_.onReport(peers[i], *reported);
#endif
    const csp::MutexLock lock(versionsLock_);
    allResponded = allResponded && reported;
    if (reported) peerVersions_[peers[i].id] = *reported;
  });
  return allResponded;
}

bool VersionMonitor::confirmAllAreUpdated() {
  if (!versions().allAreUpdated()) askPeerVersions(Survey::Unsettled);
  return versions().allAreUpdated();
}

bool VersionMonitor::catchUp() {
  return !hooks_.read(until_.context);
}

void VersionMonitor::updateClusterVersion(std::uint64_t request) {
  if (!versions().nextClusterVersion()) return;
#if STAGE >= JOIN_ETCD
  if (restoreLostVersion(request)) return;
#endif
  if (lead() != options_.peer.id) return;
  if (const auto next = confirmNextVersion()) proposeVersion(*next, request);
}

// A wrong version could lock a member out, so the decision is made again with the current
// membership and with fresh responses from all peers.
std::optional<rafthttp::Version> VersionMonitor::confirmNextVersion() {
  if (!catchUp() || !askPeerVersions(Survey::All)) return std::nullopt;
  const Versions known = versions();
  const auto next = known.nextClusterVersion();
#if STAGE >= JOIN_ETCD
  if (next && *next > known.cluster && anEtcdIsDowngrading(known)) return std::nullopt;
#endif
  return next;
}

void VersionMonitor::proposeVersion(rafthttp::Version version, std::uint64_t request) {
  options_.peer.logger(raft::Level::Info,
                       "setting the cluster version to " + toString({version}));
  hooks_.propose(versionEntry(version, request));
}

// The first matching route wins, so this one replaces the route of rafthttp::handle.
void VersionMonitor::handle(httplib::Server& peers) {
#if STAGE >= JOIN_ETCD
  handleDowngrade(peers);
  peers.Get(kEtcdReleasesPath, [this](const auto&, httplib::Response& response) {
    response.set_content(etcdRules_.releases().encode(), "application/json");
  });
#endif
  peers.Get("/version", [this](const auto&, httplib::Response& response) {
    respondWithVersion(response);
  });
}

void VersionMonitor::respondWithVersion(httplib::Response& response) const {
#if STAGE >= JOIN_ETCD
  const Versions known = versions();
  response.set_header(kRecordedVersionHeader, toString({known.cluster}));
  const std::string cluster = known.clusterVersionForPeers();
#else
  const std::string cluster = toString({kOwnVersion});
#endif
  response.set_content(versionResponse(hooks_.ownVersion(), cluster), "application/json");
}

#if STAGE >= JOIN_ETCD
// The snapshots of the first release omit the version, so a member loses it in a
// rollback. Only an etcd changes a recorded version, so without an etcd any member can
// safely propose the version of its peers again. Returns false if it is certain that no
// version was lost.
bool VersionMonitor::restoreLostVersion(std::uint64_t request) {
  const auto mayBeLost = [](const Versions& v) {
    return !v.isRecorded() && v.etcds().empty();
  };
  if (!mayBeLost(versions())) return false;
  const auto ofPeers = versionRecordedBy(peersToSurvey(), options_.peer);
  if (ofPeers && *ofPeers < kOldestEtcd) return false;
  if (!ofPeers || !catchUp() || !askPeerVersions(Survey::All)) return true;
  const Versions known = versions();
  if (known.nextClusterVersion() && mayBeLost(known)) proposeVersion(*ofPeers, request);
  return true;
}

// etcd takes only the peer URLs and the learner flag from a ConfChangeUpdateNode. Before
// 3.6, such a change that races with a promotion even turns the voter back into a
// learner.
bool VersionMonitor::publishesOnlyForEtcd() const {
  const Versions known = versions();
  return known.cluster >= kOldestEtcd && !known.etcds().empty() &&
         !known.hasFirstRelease();
}

// A witness counts as an etcd until it has responded, but needs the membership change.
bool VersionMonitor::publishesAttributes() {
  if (publishesOnlyForEtcd()) askPeerVersions(Survey::Unsettled);
  return publishesOnlyForEtcd();
}

// A cluster without an etcd publishes in this form too, because an etcd may join later
// and replay the log. The entry must wait for the cluster version, which decides its
// encoding.
void VersionMonitor::publishForEtcd(std::uint64_t request) {
  const auto missingAttributes = [&]() -> std::optional<PublishedAttributes> {
    const std::vector<MemberInfo> all = cluster_.members();
    const auto self = std::ranges::find(all, options_.peer.id, &MemberInfo::id);
    if (self == all.end() || cluster_.version() < kOldestEtcd) return std::nullopt;
    const PublishedAttributes recorded{self->id, self->name, self->clientUrls,
                                       cluster_.raftetcds().contains(self->id)};
    const PublishedAttributes own{self->id,
                                  options_.name.empty() ? self->name : options_.name,
                                  options_.clientUrls, true};
    return own == recorded ? std::nullopt : std::optional(own);
  };
  if (!missingAttributes() && !unmarkedPeer(versions())) return;
  if (!catchUp()) return;
  if (const auto own = missingAttributes()) {
    hooks_.propose(attributesEntry(*own, cluster_.version(), request));
    return;
  }
  // The peer is asked again, because an etcd may have taken over its ID.
  const auto unmarked = unmarkedPeer(versions());
  for (const MemberInfo& peer : cluster_.members()) {
    if (peer.id != unmarked) continue;
    const auto reported = askVersionOf(peer, options_.peer);
    if (isNoEtcd(reported)) {
      const PublishedAttributes marked{peer.id, peer.name, peer.clientUrls, true};
      hooks_.propose(attributesEntry(marked, cluster_.version(), request));
    }
    const csp::MutexLock lock(versionsLock_);
    if (reported) {
      peerVersions_[peer.id] = *reported;
    } else {
      peerVersions_.erase(peer.id);  // the next survey asks this peer again
    }
  }
}

void VersionMonitor::endDowngrade(std::uint64_t request) {
  if (lead() != options_.peer.id || !versions().isDowngradeFinished()) return;
  if (!catchUp() || !askPeerVersions(Survey::All)) return;
  if (versions().isDowngradeFinished()) hooks_.propose(downgradeEndEntry(request));
}

// etcd keeps a running downgrade only in its database, not in a snapshot's list of
// members, so a member that has received etcd's snapshot may not know about the
// downgrade.
bool VersionMonitor::anEtcdIsDowngrading(const Versions& known) const {
  for (const MemberInfo& member : peersToSurvey()) {
    const auto peer = std::ranges::find(known.peers, member.id, &KnownPeer::id);
    const bool isEtcd = peer != known.peers.end() && peer->reported &&
                        peer->reported->program == PeerProgram::Etcd;
    if (!isEtcd) continue;
    const auto response =
        rafthttp::getFromAnyUrl(member.peerUrls, options_.peer, kDowngradePath);
    // In doubt, do not raise. etcd responds with 500 if its linearizable read times out.
    if (!response || response->status >= 500 || response->body == "true") return true;
  }
  return false;
}

// etcd parses the body as a boolean, which must not end with a newline.
void VersionMonitor::handleDowngrade(httplib::Server& peers) {
  peers.Get(kDowngradePath, [this](const httplib::Request&, httplib::Response& response) {
    if (!catchUp()) return rafthttp::answer(response, 500, "no leader responds");
    const bool isEnabled = cluster_.downgradeTarget() != rafthttp::Version();
    response.set_header("X-Etcd-Cluster-ID", raft::hex(options_.peer.clusterId));
    response.set_content(isEnabled ? "true" : "false", "text/plain");
  });
}

#endif
}  // namespace server
