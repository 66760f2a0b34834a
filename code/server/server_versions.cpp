// The thread that asks the peers for their versions, and that records the cluster version
// while this member leads. server/version/versions.hpp makes the decisions. Tested by
// etcdserver/testing/cluster_version_test.cpp.
#include <algorithm>
#include <chrono>

#include "csp/select.hpp"
#include "csp/timer.hpp"
#if STAGE >= JOIN_ETCD
#include "rafthttp/dial.hpp"
#endif
#include "server/driver/request_ids.hpp"
#include "server/server.hpp"

namespace server {
namespace {

constexpr std::chrono::milliseconds kSurveyInterval{200};
constexpr unsigned kSurveysPerRefresh = 20;  // four seconds, as in etcd
#if STAGE >= JOIN_ETCD

// The body of `/version` names a cluster version even if the log has none.
constexpr const char* kRecordedVersionHeader = "X-Raftetcd-Recorded-Version";

// Returns the highest cluster version in the logs of `peers`, which is 0.0 if no log has
// a version. Returns nothing if a peer does not respond.
std::optional<rafthttp::Version> versionRecordedBy(const std::vector<MemberInfo>& peers,
                                                   const rafthttp::TlsInfo& tls) {
  rafthttp::Version highest;
  for (const MemberInfo& peer : peers) {
    const auto response = rafthttp::getFromPeer(peer.peerUrls, tls, "/version");
    if (!response || response->status != 200) return std::nullopt;
    const std::string recorded = response->get_header_value(kRecordedVersionHeader);
    highest = std::max(highest, rafthttp::versionOf(recorded).value_or(highest));
  }
  return highest;
}
#endif

}  // namespace

// Until the log lists this member, the log may not list the current peers either.
std::vector<MemberInfo> Server::peersToSurvey() const {
  std::vector<MemberInfo> peers = cluster_.members();
  const auto isSelf = [&](const MemberInfo& each) { return each.id == options_.peer.id; };
  if (std::erase_if(peers, isSelf) > 0) return peers;
  peers = options_.members.empty() ? options_.others : options_.members;
  std::erase_if(peers, isSelf);
  return peers;
}

Versions Server::versions() const {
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
bool Server::askPeerVersions(Survey survey) {
  const auto isSettled = [&](raft::NodeId id) {
    const csp::MutexLock lock(versionsLock_);
    const auto found = peerVersions_.find(id);
    return found != peerVersions_.end() &&
           found->second.program != PeerProgram::FirstRaftetcd;
  };
  bool allResponded = true;
  for (const MemberInfo& member : peersToSurvey()) {
    if (until_.context.err()) return false;
    if (survey == Survey::Unsettled && isSettled(member.id)) continue;
    const auto reported = askPeerVersion(member, options_.peer.tls);
    allResponded = allResponded && reported;
    const csp::MutexLock lock(versionsLock_);
    if (reported) peerVersions_[member.id] = *reported;
  }
  return allResponded;
}

bool Server::confirmAllMembersAreUpdated() {
  if (!allMembersAreUpdated()) askPeerVersions(Survey::Unsettled);
  return allMembersAreUpdated();
}

bool Server::catchUpBriefly() {
  const auto [soon, cancel] = csp::withTimeout(until_.context, options_.electionTimeout);
  const Error error = linearizableReadNotify(soon);
  cancel();
  return !error;
}

// A wrong version could lock a member out, so the decision is made again with the current
// membership and with fresh responses from all peers.
void Server::updateClusterVersion(std::uint64_t request) {
#if STAGE >= JOIN_ETCD
  // The snapshots of the first release omit the version, so a member loses it in a
  // rollback. Only an etcd changes a recorded version, so without an etcd any member can
  // safely propose the version of its peers again.
  const auto mayBeLost = [](const Versions& v) {
    return !v.isRecorded() && v.etcds().empty();
  };
  if (!versions().nextClusterVersion()) return;
  const auto ofPeers = mayBeLost(versions())
                           ? versionRecordedBy(peersToSurvey(), options_.peer.tls)
                           : rafthttp::Version();
  if (!ofPeers) return;
  const bool restores = *ofPeers >= kOldestEtcd;
  if (!restores && lead() != options_.peer.id) return;
  if (!catchUpBriefly() || !askPeerVersions(Survey::All)) return;
  const Versions known = versions();
  auto next = known.nextClusterVersion();
  if (!next || (restores && !mayBeLost(known))) return;
  if (restores) next = ofPeers;
  if (*next > known.cluster && anEtcdIsDowngrading(known)) return;
#else
  if (lead() != options_.peer.id || !versions().nextClusterVersion()) return;
  if (!catchUpBriefly() || !askPeerVersions(Survey::All)) return;
  const Versions known = versions();
  const auto next = known.nextClusterVersion();
  if (!next) return;
#endif
  options_.peer.logger(raft::Level::Info,
                       "setting the cluster version to " + toString({*next}));
  proposeOwnEntry(versionEntry(*next, request));
}

void Server::surveyVersions() {
  // The flipped bit keeps these IDs apart from the IDs of client requests.
  RequestIds ids(options_.peer.id ^ 0x4000U);
  unsigned round = 0;
  do {
    askPeerVersions(round++ % kSurveysPerRefresh == 0 ? Survey::All : Survey::Unsettled);
    updateClusterVersion(ids.next());
#if STAGE >= JOIN_ETCD
    cluster_.limitProposalsToOneLearner(!versions().etcds().empty());
    publishForEtcd(ids.next());
    endDowngrade(ids.next());
#endif
  } while (csp::select(csp::recv(csp::after(kSurveyInterval), [] { return true; }),
                       csp::recv(done(), [] { return false; })));
}

// The first matching route wins, so this one replaces the route of rafthttp::handle.
void Server::handleVersion(httplib::Server& peers) {
#if STAGE >= JOIN_ETCD
  handleDowngrade(peers);
  peers.Get("/version", [this](const auto&, httplib::Response& response) {
    const Versions known = versions();
    response.set_header(kRecordedVersionHeader, toString({known.cluster}));
    response.set_content(versionResponse(transport_.config().saidVersion(),
                                         known.clusterVersionForPeers()),
                         "application/json");
  });
#else
  const auto cluster = [] { return toString({kOwnVersion}); };
  peers.Get("/version", [this, cluster](const auto&, httplib::Response& response) {
    response.set_content(versionResponse(transport_.config().saidVersion(), cluster()),
                         "application/json");
  });
#endif
}

}  // namespace server
