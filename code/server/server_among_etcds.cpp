// What a server does for the etcds in its cluster: it publishes its attributes in their
// format, and it takes part in their downgrades. Tested by
// etcdserver/peers/peer_routes_test.cpp.
#include <algorithm>
#include <chrono>
#include <tuple>

#include "csp/timer.hpp"
#include "rafthttp/dial.hpp"
#include "server/server.hpp"
#include "server/version/etcd_fixes.hpp"

namespace server {
namespace {

constexpr const char* kDowngradePath = "/downgrade/enabled";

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

}  // namespace

// One response suffices, because etcds that differ from each other diverge anyway. The
// attempts are limited, so that an etcd that is down cannot block the log for long.
std::optional<bool> Server::askEtcds(EtcdFix fix) {
  constexpr int kMaxAttempts = 3;
  constexpr std::chrono::milliseconds kPause{200};
  for (int attempt = 0;; ++attempt) {
    bool hasEtcd = false;
    bool hasUnknownPeer = false;
    for (const KnownPeer& peer : versions().peers) {
      hasUnknownPeer = hasUnknownPeer || (!peer.reported && !peer.isRaftetcd);
      if (!peer.reported || peer.reported->program != PeerProgram::Etcd) continue;
      if (!hasFix(peer.reported->release, fix)) return true;
      hasEtcd = true;
    }
    if (!hasEtcd && !hasUnknownPeer) return std::nullopt;
    if (hasEtcd || attempt == kMaxAttempts) return false;
    if (attempt > 0) std::ignore = csp::after(kPause).recv();
    askPeerVersions(Survey::Unsettled);
  }
}

// etcd takes only the peer URLs and the learner flag from a ConfChangeUpdateNode. Before
// 3.6, such a change that races with a promotion even turns the voter back into a
// learner.
bool Server::publishesOnlyForEtcd() const {
  const Versions known = versions();
  return known.cluster >= kOldestEtcd && !known.etcds().empty() &&
         !known.hasFirstRelease();
}

// A cluster without an etcd publishes in this form too, because an etcd may join later
// and replay the log. The entry must wait for the cluster version, which decides its
// encoding.
void Server::publishForEtcd(std::uint64_t request) {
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
  if (!catchUpBriefly()) return;
  if (const auto own = missingAttributes()) {
    proposeOwnEntry(attributesEntry(*own, cluster_.version(), request));
    return;
  }
  // The peer is asked again, because an etcd may have taken over its ID.
  const auto unmarked = unmarkedPeer(versions());
  for (const MemberInfo& peer : cluster_.members()) {
    if (peer.id != unmarked) continue;
    const auto reported = askPeerVersion(peer, options_.peer.tls);
    if (isNoEtcd(reported)) {
      const PublishedAttributes marked{peer.id, peer.name, peer.clientUrls, true};
      proposeOwnEntry(attributesEntry(marked, cluster_.version(), request));
    }
    const csp::MutexLock lock(versionsLock_);
    if (reported) {
      peerVersions_[peer.id] = *reported;
    } else {
      peerVersions_.erase(peer.id);  // the next survey asks this peer again
    }
  }
}

void Server::endDowngrade(std::uint64_t request) {
  if (lead() != options_.peer.id || !versions().isDowngradeFinished()) return;
  if (!catchUpBriefly() || !askPeerVersions(Survey::All)) return;
  if (versions().isDowngradeFinished()) proposeOwnEntry(downgradeEndEntry(request));
}

// etcd keeps a running downgrade only in its database, not in a snapshot's list of
// members, so a member that has received etcd's snapshot may not know about the
// downgrade.
bool Server::anEtcdIsDowngrading(const Versions& known) const {
  for (const MemberInfo& member : peersToSurvey()) {
    const auto peer = std::ranges::find(known.peers, member.id, &KnownPeer::id);
    const bool isEtcd = peer != known.peers.end() && peer->reported &&
                        peer->reported->program == PeerProgram::Etcd;
    if (!isEtcd) continue;
    const auto response =
        rafthttp::getFromPeer(member.peerUrls, options_.peer.tls, kDowngradePath);
    if (!response || response->body == "true") return true;  // in doubt, do not raise
  }
  return false;
}

// etcd parses the body as a boolean, which must not end with a newline.
void Server::handleDowngrade(httplib::Server& peers) {
  peers.Get(kDowngradePath, [this](const httplib::Request&, httplib::Response& response) {
    if (!catchUpBriefly()) return rafthttp::answer(response, 500, "no leader responds");
    const bool isEnabled = cluster_.downgradeTarget() != rafthttp::Version();
    response.set_header("X-Etcd-Cluster-ID", raft::hex(options_.peer.clusterId));
    response.set_content(isEnabled ? "true" : "false", "text/plain");
  });
}

}  // namespace server
