// Reports the versions of a cluster that includes etcds, and runs EtcdMonitor. Tested by
// etcdserver/peers/mixed_cluster_test.cpp.
#include "etcdserver/peers/mixed_cluster.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>
#include <vector>

#include "apply/etcd_limits.hpp"
#include "base/text.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "etcdserver/peers/primary.hpp"
#include "etcdserver/peers/proposals.hpp"
#include "etcdserver/rpc/inner_call.hpp"
#include "etcdserver/rpc/methods.hpp"
#include "server/version/etcd_fixes.hpp"

namespace etcdserver {
namespace {

bool needsAlarm(const Service& service) {
  if (service.quota() == 0 || service.size() < service.quota()) return false;
  const bool isShrinking =
      service.backend.readKeys([](const mvcc::Store& kv) { return kv.isCompacting(); });
  return !isShrinking &&
         !std::ranges::contains(service.backend.summary().alarms, pb::AlarmType::NoSpace,
                                &pb::AlarmMember::alarm);
}

}  // namespace

ClientVersions clientVersions(const server::Server& server) {
  rafthttp::Version cluster = server.versions().cluster;
  if (cluster < server::kOldestEtcd) cluster = server::kOwnVersion;
  return {.server = server::toString({std::max(cluster, server::kOwnVersion)}),
          .cluster = server::toString({cluster})};
}

Error prepareForNewMember(const Service& service, const csp::Context& ctx) {
  if (!service.flags.limits.isEtcdMember) return {};
  return service.primary->ask(ctx, {.clearsCheckpoints = true}).error();
}

EtcdMonitor::EtcdMonitor(Service service, grpc::Handle write)
    : service_(std::move(service)), write_(std::move(write)) {
  if (service_.flags.limits.isEtcdMember) thread_ = csp::Thread([this] { run(); });
}

EtcdMonitor::~EtcdMonitor() {
  if (thread_.joinable()) thread_.join();
}

void EtcdMonitor::run() {
  constexpr std::chrono::milliseconds kInterval{250};
  while (csp::select(csp::recv(csp::after(kInterval), [] { return true; }),
                     csp::recv(service_.server.done(), [] { return false; }))) {
    const server::Versions versions = service_.server.versions();
    warn(versions);
    if (!versions.peers.empty()) enforceQuota();
  }
}

void EtcdMonitor::warn(const server::Versions& versions) {
  std::vector<std::string> all;
  for (const server::KnownPeer& peer : versions.peers) {
    if (!peer.reported || peer.reported->program != server::PeerProgram::Etcd) continue;
    for (std::string& each : warningsAbout(peer.reported->release)) {
      all.push_back(std::move(each));
    }
    all.emplace_back(
        "an etcd is a member: lease checkpoints are off, and at most one learner can "
        "be added here");
    if (std::cmp_greater(service_.flags.maxTxnOps, apply::kMaxNestedTxns)) {
      all.push_back(base::text(
          "this member stops if an etcd commits more than ", apply::kMaxNestedTxns,
          " transactions that are nested in each other; to rule that "
          "out, lower --max-txn-ops on the etcds"));
    }
    if (versions.hasFirstRelease()) {
      all.emplace_back(
          "an etcd shares the cluster with the first release of raftetcd, whose "
          "snapshots it cannot read; update that member, or remove the etcd");
    }
  }
  const auto store = service_.backend.authStore();
  if (std::exchange(checkedAuthRevision_, store->revision()) != store->revision()) {
    if (const auto name = findUnusableName(*store)) {
      all.push_back(name->problem + "; before an etcd joins or is upgraded to 3.7, " +
                    name->remedy);
    }
  }
  for (const std::string& warning : all) {
    if (!warnings_.insert(warning).second) continue;
    service_.server.peer().logger(raft::Level::Warning, warning);
  }
}

// Each member admits writes by its own quota, so a peer with a larger quota could fill
// this member's memory. As in etcd, only growth raises the alarm, so that an operator can
// disarm it.
void EtcdMonitor::enforceQuota() {
  const std::int64_t bytes = service_.size();
  const bool hasGrown = std::exchange(checkedBytes_, bytes) < bytes;
  if (!hasGrown || !needsAlarm(service_)) return;
  // A member that replays its log passes through sizes that a later compaction has
  // undone.
  const auto [soon, cancel] = csp::withTimeout({}, raftnet::kRequestTimeout);
  const Error error = service_.server.linearizableReadNotify(soon);
  cancel();
  if (error) checkedBytes_ = 0;  // the next round tries again
  if (error || !needsAlarm(service_)) return;
  const pb::AlarmRequest alarm{pb::AlarmAction::Activate, service_.server.peer().id,
                               pb::AlarmType::NoSpace};
  write_(std::make_unique<InnerCall>(nullptr, kAlarm, pb::marshal(alarm),
                                     [](std::string_view) { return false; }));
}

}  // namespace etcdserver
