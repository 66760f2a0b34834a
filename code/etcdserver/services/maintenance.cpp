// Responds to an operator's calls about one member, such as Status and Defragment. Tested
// by etcdserver/services/maintenance_test.cpp.
#include "etcdserver/services/maintenance.hpp"

#include "base/text.hpp"
#include "bolt/writer.hpp"
#include "csp/select.hpp"
#if STAGE >= JOIN_ETCD
#include "etcdserver/peers/mixed_cluster.hpp"
#endif
#include "etcdserver/services/compactor.hpp"
#include "etcdserverpb/maintenance.hpp"
#include "etcdserverpb/names.hpp"

namespace etcdserver {

void answerStatus(const Service& service, grpc::Call& call) {
  constexpr std::int64_t kOfAnEmptyFile = 4 * bolt::kPageSize;
  const raft::Status status = service.server.status();
  pb::StatusResponse response{.header = {.revision = service.revision()},
                              .version = std::string(rafthttp::kVersion),
                              .leader = status.softState.lead,
                              .raftIndex = status.hardState.commit,
                              .raftTerm = status.hardState.term,
                              .raftAppliedIndex = status.applied,
                              .isLearner = status.config.learners.contains(status.id),
                              .storageVersion = std::string(rafthttp::kVersion),
                              .dbSizeQuota = service.quota()};
  response.dbSize = response.dbSizeInUse = kOfAnEmptyFile + service.size();
#if STAGE >= JOIN_ETCD
  const ClientVersions versions = clientVersions(service.server);
  response.version = versions.server;
  response.storageVersion = versions.cluster;
  const rafthttp::Version target = service.server.versions().downgradeTarget;
  if (target != rafthttp::Version()) {
    response.downgradeInfo = {.enabled = true,
                              .targetVersion = server::toString({target})};
  }
#endif
  if (response.leader == raft::kNone) {
    response.errors.emplace_back(make_error_code(pb::Errc::NoLeader).message());
  }
  for (const auto& [id, alarm] : service.backend.summary().alarms) {
    response.errors.emplace_back(
        base::text("memberID:", id, " alarm:", nameOf(alarm), " "));
  }
  service.answer(call, std::move(response));
}

pb::Member memberOf(const server::MemberInfo& member) {
  return {.id = member.id,
          .name = member.name,
          .peerUrls = {member.peerUrls.begin(), member.peerUrls.end()},
          .clientUrls = {member.clientUrls.begin(), member.clientUrls.end()},
          .isLearner = member.isLearner};
}

void answerMemberList(const Service& service, grpc::Call& call) {
  const auto request = pb::unmarshal<pb::MemberListRequest>(call.request().message);
  Error error = request.error();
  if (request && request->linearizable) {
    error = service.server.linearizableReadNotify(Deadline(call).ctx);
  }
  if (error) return call.end(statusOf(error));
  pb::MemberListResponse response;
  for (const server::MemberInfo& each : service.server.members()) {
    response.members.push_back(memberOf(each));
  }
  service.answer(call, std::move(response));
}

void answerDefragment(const Service& service, grpc::Call& call) {
  const bool isCompacted =
      csp::select(csp::recv(service.backend.whenCompacted(), [] { return true; }),
                  csp::recv(service.server.done(), [] { return false; }));
  if (!isCompacted) return call.end(statusOf(base::Errc::Stopped));
  releaseFreeMemory();
  call.answer("");  // etcd's response has no header either
}

}  // namespace etcdserver
