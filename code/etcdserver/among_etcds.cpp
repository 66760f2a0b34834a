// Tested by etcdserver/among_etcds_test.cpp.
#include "etcdserver/among_etcds.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "apply/permissions.hpp"
#include "auth/error.hpp"
#include "auth/range_set.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "etcdserver/access.hpp"
#include "etcdserver/checks.hpp"
#include "etcdserver/etcd_differences.hpp"
#include "etcdserver/inner_call.hpp"
#include "etcdserver/methods.hpp"
#include "etcdserver/primary.hpp"

namespace etcdserver {

ClientVersions clientVersions(const server::Server& server) {
  rafthttp::Version cluster = server.versions().cluster;
  if (cluster < server::kOldestEtcd) cluster = server::kOwnVersion;
  return {.server = server::toString({std::max(cluster, server::kOwnVersion)}),
          .cluster = server::toString({cluster})};
}

std::optional<grpc::Status> rejectionForEtcd(const Service& service,
                                             const pb::Request& request) {
  std::string message = disagreementAbout(service.server.versions(), request);
  if (message.empty()) return std::nullopt;
  return grpc::Status{grpc::Code::FailedPrecondition, std::move(message)};
}

Error prepareForNewMember(const Service& service, const csp::Context& ctx) {
  if (!service.flags.limits.isEtcdMember) return {};
  return service.primary->ask(ctx, {.clearsCheckpoints = true}).error();
}

Error checkPermissionsForEtcd(const Service& service,
                              const grpc::Credentials& credentials,
                              const pb::Request& request) {
  if (!std::holds_alternative<pb::TxnRequest>(request)) return {};
  if (wayOf(request) != Way::ByTheLog) return {};  // checkRead() decides about a read
  const auto store = service.backend.authStore();
  if (!store->isEnabled()) return {};
  const server::Versions versions = service.server.versions();
  if (versions.etcds().empty()) return {};
  const auto user = userOf(service, *store, credentials);
  if (!user) return user.error();
  if (writesWithReversedRange(request)) return store->checkAdmin(*user);
  if (!needsEarlyPermissionCheck(versions, request)) return {};
  return service.backend.read([&](const apply::State& state) {
    return apply::checkPermissions(state, *user, request);
  });
}

std::optional<grpc::Status> rejectionForEtcd(const Service& service,
                                             const pb::AuthRequest& request) {
  const server::Versions versions = service.server.versions();
  const auto* grant = std::get_if<pb::AuthRoleGrantPermissionRequest>(&request);
  if (grant != nullptr && someEtcdLacks(versions, EtcdFix::PermissionRange)) {
    if (!grant->perm) return statusOf(auth::Errc::PermissionNotGiven);
    if (!auth::isValidPermissionRange(grant->perm->key, grant->perm->rangeEnd)) {
      return statusOf(auth::Errc::InvalidAuthMgmt);
    }
  }
  const auto isOnlyHash = [](const auto* r) {
    return r != nullptr && r->password.empty() && !r->hashedPassword.empty();
  };
  if (needsPlainPassword(versions) &&
      isOnlyHash(std::get_if<pb::AuthUserChangePasswordRequest>(&request))) {
    return grpc::Status{grpc::Code::FailedPrecondition,
                        "etcd 3.4 cannot apply a hashed password; send the password "
                        "itself, or upgrade the cluster to etcd 3.5"};
  }
  return std::nullopt;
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
    if (!versions.etcds().empty()) enforceQuota();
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
        "an etcd is a member: lease checkpoints are off, at most one learner can be "
        "added "
        "here, and etcd's periodic corruption check runs only while an etcd leads");
    if (versions.hasFirstRelease()) {
      all.emplace_back(
          "an etcd shares the cluster with the first release of raftetcd, whose "
          "snapshots it cannot read; update that member, or remove the etcd");
    }
  }
  for (const std::string& warning : all) {
    if (!warnings_.insert(warning).second) continue;
    service_.server.peer().logger(raft::Level::Warning, warning);
  }
}

// An etcd admits writes by its own quota, so this member's memory would have no limit. As
// in etcd, only growth raises the alarm, so that an operator can disarm it.
void EtcdMonitor::enforceQuota() {
  const std::int64_t bytes = service_.size();
  const bool hasGrown = std::exchange(checkedBytes_, bytes) < bytes;
  if (!hasGrown || service_.quota() == 0 || bytes < service_.quota()) return;
  const bool isShrinking =
      service_.backend.readKeys([](const mvcc::Store& kv) { return kv.isCompacting(); });
  const pb::AlarmMember ours{service_.server.peer().id, pb::AlarmType::NoSpace};
  if (isShrinking || service_.backend.summary().alarms.contains(ours)) return;
  const pb::AlarmRequest alarm{pb::AlarmAction::Activate, ours.memberId, ours.alarm};
  write_(std::make_unique<InnerCall>(nullptr, kAlarm, pb::marshal(alarm),
                                     [](std::string_view) { return false; }));
}

}  // namespace etcdserver
