// Schedules the corruption checks, and acts on their results. Tested by
// etcdserver/monitoring/corruption_monitor_test.cpp.
#include "etcdserver/monitoring/corruption_monitor.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "base/text.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "etcdserver/rpc/methods.hpp"
#include "raftdaemon/fatal.hpp"
#include "rafthttp/client_pool.hpp"

namespace etcdserver {
namespace {

// Data most often diverges while a member is down, so the first comparison comes early.
constexpr std::int64_t kMaxFirstComparisonMillis = 5000;

// Returns a channel that never delivers if `millis` is 0.
csp::RecvChannel<csp::TimePoint> timerUnlessZero(std::int64_t millis) {
  if (millis == 0) return {};
  return csp::after(std::chrono::milliseconds(millis));
}

std::vector<server::MemberInfo> peersWithKeys(const server::Server& server) {
  std::vector<server::MemberInfo> peers = server.members();
  std::erase_if(peers, [&](const server::MemberInfo& member) {
    const auto version = reportedVersion(server, member.id);
    return member.id == server.peer().id ||
           (version && version->program == server::PeerProgram::Witness);
  });
  return peers;
}

// A difference counts only if a second comparison, from a new view, also finds one. A
// peer that restarts or loads a snapshot between two requests then causes no report.
std::vector<Comparison> compareInTurn(const Service& service, CorruptionCheck check,
                                      const Hashes& hashes,
                                      const std::vector<server::MemberInfo>& peers) {
  std::vector<Comparison> comparisons;
  std::optional<PeerDigests> digests;
  for (const server::MemberInfo& peer : peers) {
    if (!digests) digests.emplace(service, check, hashes.compactionHashes());
    comparisons.push_back(digests->compareWith(peer));
    if (comparisons.back().agreement() != Agreement::Different) continue;
    digests.emplace(service, check, hashes.compactionHashes());
    comparisons.back() = digests->compareWith(peer);
  }
  return comparisons;
}

// The client ports stay closed during this check. A request for a hash has a long
// timeout, so an ordinary request first finds the peers that hang, which are skipped.
std::vector<Comparison> compareAtStart(const Service& service, const Hashes& hashes,
                                       const std::vector<server::MemberInfo>& peers) {
  const rafthttp::Config& config = service.server.peer();
  std::vector<std::vector<std::string>> urls;
  urls.reserve(peers.size());
  for (const server::MemberInfo& peer : peers) urls.push_back(peer.peerUrls);
  if (!peers.empty())
    config.logger(raft::Level::Info, "comparing the data with the peers");
  const auto responses = rafthttp::getFromPeers(urls, config, "/version");
  std::vector<Comparison> comparisons(peers.size());
  rafthttp::callConcurrently(peers.size(), [&](std::size_t i) {
    if (!responses[i]) return;
    comparisons[i] =
        compareInTurn(service, CorruptionCheck::Initial, hashes, {peers[i]}).front();
  });
  return comparisons;
}

}  // namespace

CorruptionMonitor::CorruptionMonitor(Service service, const Hashes& hashes)
    : service_(std::move(service)),
      hashes_(hashes),
      history_([&server = service_.server](raft::Level level, const std::string& line) {
        server.peer().logger(level, line);
      }) {
  if (service_.flags.corruption.checksAtStart) checkAtStart();
  thread_ = csp::Thread([this] { run(); });
}

CorruptionMonitor::~CorruptionMonitor() {
  thread_.join();
}

std::string CorruptionMonitor::metrics() const {
  const csp::MutexLock lock(lock_);
  return history_.metrics();
}

// Unlike in etcd, a member that agrees with a majority starts beside a diverged peer.
void CorruptionMonitor::checkAtStart() {
  const std::vector<raft::NodeId> corrupt = findCorruptMembers(CorruptionCheck::Initial);
  const raft::NodeId self = service_.server.peer().id;
  const std::string what =
      base::text("member ", raft::hex(self), " found data inconsistency with peers");
  if (corrupt == std::vector{self}) {
    raftdaemon::failPermanently(
        what,
        "keep this directory, because the majority may be wrong; if the peers have the "
        "right data, move the directory aside, remove this member with `etcdctl member "
        "remove`, and add it again with an empty data directory");
  }
  if (corrupt == std::vector{raft::kNone}) {
    raftdaemon::fail(what,
                     "no majority agrees; start the other members, or start this member "
                     "without the initial corruption check and compare the data");
  }
}

void CorruptionMonitor::run() {
  const raftdaemon::CorruptionFlags& flags = service_.flags.corruption;
  const std::int64_t compactMillis = flags.checksCompactions ? flags.compactMillis : 0;
  auto comparison =
      timerUnlessZero(std::min(flags.comparisonMillis, kMaxFirstComparisonMillis));
  auto periodic = timerUnlessZero(flags.periodicMillis);
  auto compaction = timerUnlessZero(compactMillis);
  while (
      const std::optional<CorruptionCheck> check = csp::select(
          csp::recv(comparison, [] { return std::optional(CorruptionCheck::Default); }),
          csp::recv(periodic, [] { return std::optional(CorruptionCheck::Periodic); }),
          csp::recv(compaction,
                    [] { return std::optional(CorruptionCheck::CompactHash); }),
          csp::recv(service_.server.done(),
                    [] { return std::optional<CorruptionCheck>(); }))) {
    if (check == CorruptionCheck::Default) {
      findCorruptMembers(*check);
      comparison = timerUnlessZero(flags.comparisonMillis);
    } else if (check == CorruptionCheck::Periodic) {
      checkAsLeader(*check);
      periodic = timerUnlessZero(flags.periodicMillis);
    } else {
      checkAsLeader(*check);
      compaction = timerUnlessZero(compactMillis);
    }
  }
}

// If the proposal of an alarm fails, the next check repeats it.
void CorruptionMonitor::checkAsLeader(CorruptionCheck check) {
  if (service_.server.lead() != service_.server.peer().id) return;
  for (const raft::NodeId id : findCorruptMembers(check)) {
    if (service_.backend.summary().alarms.contains({id, pb::AlarmType::Corrupt}))
      continue;
    const pb::AlarmRequest alarm{pb::AlarmAction::Activate, id, pb::AlarmType::Corrupt};
    service_.localCalls->call(kAlarm, pb::marshal(alarm), {.isMember = true});
  }
}

std::vector<raft::NodeId> CorruptionMonitor::findCorruptMembers(CorruptionCheck check) {
  const std::vector<server::MemberInfo> peers = peersWithKeys(service_.server);
  const std::vector<Comparison> comparisons =
      check == CorruptionCheck::Initial ? compareAtStart(service_, hashes_, peers)
                                        : compareInTurn(service_, check, hashes_, peers);
  std::vector<raft::NodeId> ids;
  std::map<raft::NodeId, Agreement> keys;
  const csp::MutexLock lock(lock_);
  for (std::size_t i = 0; i < peers.size(); ++i) {
    ids.push_back(peers[i].id);
    keys[peers[i].id] = comparisons[i].keys.agreement;
    history_.record(peers[i].id, comparisons[i]);
  }
  history_.retain(ids);
  return corruptMembers(service_.server.peer().id, keys);
}

}  // namespace etcdserver
