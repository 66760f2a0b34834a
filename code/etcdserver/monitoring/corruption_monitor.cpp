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
    raftdaemon::failPermanently(what,
                                "remove this member with `etcdctl member remove`, and "
                                "add it again with an empty data directory");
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

// A difference counts only if a second comparison, from a new view, also finds one. A
// peer that restarts or loads a snapshot between two requests then causes no report.
std::vector<raft::NodeId> CorruptionMonitor::findCorruptMembers(CorruptionCheck check) {
  std::vector<raft::NodeId> ids;
  std::map<raft::NodeId, Agreement> keys;
  std::optional<PeerDigests> digests;
  for (const server::MemberInfo& peer : peersWithKeys(service_.server)) {
    if (!digests) digests.emplace(service_, check, hashes_.compactionHashes());
    Comparison comparison = digests->compareWith(peer);
    if (comparison.agreement() == Agreement::Different) {
      digests.emplace(service_, check, hashes_.compactionHashes());
      comparison = digests->compareWith(peer);
    }
    ids.push_back(peer.id);
    keys[peer.id] = comparison.keys.agreement;
    const csp::MutexLock lock(lock_);
    history_.record(peer.id, comparison);
  }
  const csp::MutexLock lock(lock_);
  history_.retain(ids);
  return corruptMembers(service_.server.peer().id, keys);
}

}  // namespace etcdserver
