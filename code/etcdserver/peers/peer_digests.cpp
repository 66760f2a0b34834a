// Requests the digests of peers for a corruption check. Tested by
// etcdserver/monitoring/corruption_monitor_test.cpp.
#include "etcdserver/peers/peer_digests.hpp"

#include <chrono>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "etcdserver/peers/peer_routes.hpp"
#include "rafthttp/client_pool.hpp"

namespace etcdserver {
namespace {

// A peer gets one more second to respond for each such amount of data.
constexpr std::uint64_t kHashedBytesPerSecond = 32U << 20U;

// The time that a peer gets to apply a revision that this member has just applied.
constexpr std::chrono::milliseconds kApplyDelay{100};

// etcd 3.4 keeps no compaction hashes, and early releases of 3.5 keep a wrong hash after
// an interrupted compaction (etcd#15919).
constexpr server::Release kFirstTrustedCompactionHash{{3, 5}, 33};

}  // namespace

std::optional<server::PeerVersion> reportedVersion(const server::Server& server,
                                                   raft::NodeId id) {
  for (const server::KnownPeer& peer : server.versions().peers) {
    if (peer.id == id) return peer.reported;
  }
  return std::nullopt;
}

PeerDigests::PeerDigests(const Service& service, CorruptionCheck check,
                         std::vector<Digest> compactionHashes)
    : service_(service),
      check_(check),
      compactionHashes_(std::move(compactionHashes)),
      isCurrent_(catchUp()) {
  service_.backend.read([this](const apply::State& state) {
    position_ = positionOf(state);
    view_ = state.kv;
  });
}

bool PeerDigests::catchUp() const {
  if (service_.server.lead() == raft::kNone) return false;
  const auto [ctx, cancel] = csp::withTimeout({}, 2 * service_.electionTimeout());
  const Error error = service_.server.linearizableReadNotify(ctx);
  cancel();
  return !error;
}

Comparison PeerDigests::compareWith(const server::MemberInfo& peer) {
  Observations seen{.before = position_};
  observe(peer, seen);
  if (isCurrent_ && !seen.peer.empty() && catchUp()) {
    seen.after = service_.backend.read(positionOf);
  }
  return compareWithPeer(seen);
}

void PeerDigests::observe(const server::MemberInfo& peer, Observations& seen) {
  if (check_ == CorruptionCheck::Periodic) return observeHash(peer, seen);
  if (check_ == CorruptionCheck::CompactHash) return observeCompactionHash(peer, seen);
  const bool needsHash = observeSum(peer, seen);
  if (check_ == CorruptionCheck::Initial) {
    const bool isCompacting = !seen.peer.empty() && !(seen.ourDigest && seen.peerDigest);
    if (needsHash || isCompacting) observeHash(peer, seen);
    return;
  }
  // A member that is behind, such as a new one, does not know the size of the store.
  if (!needsHash || !isCurrent_) return;
  if (view_.bucket().bytes() <= kMaxBytesForDefaultHash) {
    observeHash(peer, seen);
  } else {
    observeCompactionHash(peer, seen);
  }
  if (isEtcd(service_.server, peer.id)) observeMetrics(peer, seen);
}

// Returns whether the peer is reachable but lacks the route.
bool PeerDigests::observeSum(const server::MemberInfo& peer, Observations& seen) const {
  const Response response = askPeer(peer, base::text(kSumPath, view_.currentRev()));
  const auto report = decodeSumResponse(response.body);
  if (response.status != 200 || !report) return response.status == 404;
  seen.peer.push_back(report->position);
  seen.peerDigest = report->digest;
  if (report->digest) seen.ourDigest = sumAt(view_, report->digest->revision);
  return false;
}

// A peer that stays behind is compared at its own revision, which 0 selects. The revision
// of a compaction would select the hash from before that compaction.
void PeerDigests::observeHash(const server::MemberInfo& peer, Observations& seen) {
  const auto isBehind = [](const Response& response) {
    return response.status == 400 && response.body.find("future") != std::string::npos;
  };
  std::int64_t revision =
      view_.currentRev() > view_.compactRev() ? view_.currentRev() : 0;
  Response response = askForHash(peer, revision);
  if (isBehind(response)) {
    std::ignore = csp::after(kApplyDelay).recv();
    response = askForHash(peer, revision);
  }
  if (isBehind(response)) response = askForHash(peer, revision = 0);
  const auto report = decodeHashResponse(response.body, revision);
  if (response.status != 200 || !report) return;
  seen.peer.push_back(report->position);
  seen.peerDigest = report->digest;
  const auto [ours, isNew] = hashes_.try_emplace(report->digest->revision);
  if (isNew) ours->second = hashAt(view_, ours->first);
  seen.ourDigest = ours->second;
}

// A peer that lacks the hash of its latest compaction would compute one, so the default
// check asks only for earlier compactions.
void PeerDigests::observeCompactionHash(const server::MemberInfo& peer,
                                        Observations& seen) const {
  const auto version = reportedVersion(service_.server, peer.id);
  if (!version) return;
  const bool isEtcdPeer = version->program == server::PeerProgram::Etcd;
  if (isEtcdPeer && version->release < kFirstTrustedCompactionHash) return;
  for (const Digest& ours : compactionHashes_) {
    if (check_ == CorruptionCheck::Default && ours.revision >= view_.compactRev())
      continue;
    const Response response = askForHash(peer, ours.revision);
    if (response.status == 400) continue;
    const auto report = decodeHashResponse(response.body, ours.revision);
    if (response.status != 200 || !report) return;
    seen.peer.push_back(report->position);
    if (!ours.isComparableWith(*report->digest)) continue;
    seen.ourDigest = ours;
    seen.peerDigest = report->digest;
    return;
  }
}

// Only etcd's metrics reveal its applied index and its auth revision without a login.
// This member has no certificate for a client port with TLS.
void PeerDigests::observeMetrics(const server::MemberInfo& peer,
                                 Observations& seen) const {
  for (const std::string& url : peer.clientUrls) {
    if (!url.starts_with("http://")) continue;
    const Response first = get(url, "/metrics", {});
    if (first.status != 200) continue;
    const Response second = get(url, "/metrics", {});
    if (const auto position = positionInMetrics(first.body, second.body, peer.id)) {
      return seen.peer.push_back(*position);
    }
  }
}

PeerDigests::Response PeerDigests::askForHash(const server::MemberInfo& peer,
                                              std::int64_t revision) const {
  return askPeer(peer, rafthttp::kHashPath, base::text("{\"revision\":", revision, "}"));
}

PeerDigests::Response PeerDigests::askPeer(const server::MemberInfo& peer,
                                           const std::string& path,
                                           const std::string& body) const {
  for (const std::string& url : peer.peerUrls) {
    if (Response response = get(url, path, body); response.status != 0) return response;
  }
  return {};
}

// etcd 3.4 responds to a member of any cluster, so the response's cluster ID is checked.
PeerDigests::Response PeerDigests::get(const std::string& url, const std::string& path,
                                       const std::string& body) const {
  const csp::RecvChannel<csp::Unit> stopped = service_.server.done();
  if (csp::select(csp::recv(stopped, [] { return true; }),
                  csp::otherwise([] { return false; }))) {
    return {};
  }
  const std::string cluster = raft::hex(service_.server.peer().clusterId);
  httplib::Request request;
  request.method = "GET";
  request.path = path;
  request.headers = {{kClusterIdHeader, cluster}, {"Content-Type", "application/json"}};
  request.body = body;
  const auto client = rafthttp::borrowClient(service_.server.peer(), url);
  client->set_read_timeout(
      rafthttp::kConnTimeout +
      std::chrono::seconds(view_.bucket().bytes() / kHashedBytesPerSecond));

  const auto finished = csp::Channel<csp::Unit>::make(1, "digest received");
  csp::Thread canceller([&] {
    csp::select(csp::recv(stopped, [&] { client->stop(); }), csp::recv(finished, [] {}));
  });
  const httplib::Result result = client->send(request);
  finished.send({});
  canceller.join();

  if (!result) return {};
  const bool isForeign = result->has_header(kClusterIdHeader) &&
                         result->get_header_value(kClusterIdHeader) != cluster;
  return isForeign ? Response() : Response{result->status, result->body};
}

}  // namespace etcdserver
