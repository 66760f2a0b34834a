// Adds, promotes, updates and removes members, and transfers the leadership. Tested by
// etcdserver/services/membership_test.cpp.
#include "etcdserver/services/membership.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>

#if STAGE >= JOIN_ETCD
#include "etcdserver/peers/mixed_cluster.hpp"
#endif
#include "etcdserver/rpc/methods.hpp"
#include "etcdserver/services/maintenance.hpp"
#if STAGE >= JOIN_ETCD
#include "etcdserver/peers/peer_routes.hpp"
#endif
#include "etcdserver/peers/primary.hpp"
#include "etcdserverpb/cluster.hpp"
#include "etcdserverpb/downgrade.hpp"
#include "raftdaemon/members_api.hpp"
#if STAGE >= JOIN_ETCD
#include "server/version/etcd_urls.hpp"
#endif
#include "server/membership/reconfig.hpp"
#include "server/membership/rejection.hpp"
#include "server/offer.hpp"

namespace etcdserver {
namespace {

using grpc::Code;
using raftpb::ConfChangeType;
using server::MemberInfo;
using Refusal = std::optional<grpc::Status>;

constexpr std::chrono::seconds kHealthInterval{5};

grpc::Status refusal(const char* words, Code code = Code::FailedPrecondition) {
  return {code, std::string("etcdserver: ") + words};
}

std::optional<MemberInfo> memberWith(raft::NodeId id, const server::Server& server) {
  const std::vector<MemberInfo> all = server.members();
  const auto found = std::ranges::find(all, id, &MemberInfo::id);
  return found == all.end() ? std::nullopt : std::optional(*found);
}

// Decodes the request and waits until this member's view of the membership is up to date.
// On an error, ends the call and returns nullopt.
template <class Request>
std::optional<Request> requestOf(const Service& service, grpc::Call& call) {
  Result<Request> request = pb::unmarshal<Request>(call.request().message);
  Error error = request.error();
  if (!error) error = service.server.linearizableReadNotify(Deadline(call).ctx);
  if (!error) return *std::move(request);
  call.end(statusOf(error));
  return std::nullopt;
}

// Like requestOf(), but returns the member that the request names. For an update, the
// result has the request's peer URLs.
std::optional<MemberInfo> memberIn(const Service& service, grpc::Call& call) {
  const auto request = requestOf<pb::MemberRequest>(service, call);
  if (!request) return std::nullopt;
  auto member = memberWith(request->id, service.server);
  if (!member) call.end(refusal("member not found", Code::NotFound));
  if (member && call.request().method == kMemberUpdate) {
    member->peerUrls.assign(request->peerUrls.begin(), request->peerUrls.end());
  }
  return member;
}

Refusal checkUrls(const MemberInfo& member, const server::Server& server) {
  using enum raftdaemon::PeerUrls;
#if STAGE >= JOIN_ETCD
  const auto urls = server::etcdParsesUrls(member.peerUrls, server.versions())
                        ? raftdaemon::checkPeerUrls(member, server.members())
                        : Malformed;
#else
  const auto urls = raftdaemon::checkPeerUrls(member, server.members());
#endif
  if (urls == Valid) return std::nullopt;
  if (urls == InUse) return refusal("Peer URLs already exists");
  return refusal("given member URLs are invalid", Code::InvalidArgument);
}

// A member counts as active only if it has been connected for the duration `since`, so
// that a member with an unstable connection does not count toward the quorum.
Refusal checkQuorum(const Service& service, ConfChangeType type, const MemberInfo& member,
                    csp::Duration since = kHealthInterval) {
  if (!service.flags.strictReconfigCheck) return std::nullopt;
  const server::Server& server = service.server;
  const auto hasStarted = [&](raft::NodeId id) {
    return !memberWith(id, server).value_or(MemberInfo()).clientUrls.empty();
  };
  const auto isThere = [&, then = csp::Clock::now() - since](raft::NodeId id) {
    return server.isActiveSince(id, then);
  };
  if (!server::keepsQuorum(server.members(), type, member, hasStarted)) {
    return refusal("re-configuration failed due to not enough started members");
  }
  if (server::keepsQuorum(server.members(), type, member, isThere)) return std::nullopt;
  return refusal("unhealthy cluster", Code::Unavailable);
}

// Returns the first two numbers of a version such as 3.5 or 3.5.16.
std::optional<std::pair<unsigned, unsigned>> minorVersionOf(std::string_view version) {
  const char* const end = version.data() + version.size();
  std::pair<unsigned, unsigned> numbers;
  const auto first = std::from_chars(version.data(), end, numbers.first);
  if (first.ec != std::errc() || first.ptr == end || *first.ptr != '.') return {};
  const auto second = std::from_chars(first.ptr + 1, end, numbers.second);
  if (second.ec != std::errc() || (second.ptr != end && *second.ptr != '.')) return {};
  return numbers;
}

std::string clusterVersionOf([[maybe_unused]] const Service& service) {
#if STAGE >= JOIN_ETCD
  return clientVersions(service.server).cluster;
#else
  return std::string(rafthttp::kVersion);
#endif
}

// etcd downgrades by exactly one minor version.
Refusal checkDowngradeTarget(std::string_view version, std::string_view cluster) {
  const auto target = minorVersionOf(version);
  if (!target) {
    return refusal("wrong downgrade target version format", Code::InvalidArgument);
  }
  const std::pair next(target->first, target->second + 1);
  if (minorVersionOf(cluster) == next) return std::nullopt;
  return refusal("invalid downgrade target version", Code::InvalidArgument);
}

Error changeWhileWanted(server::Server& server, const grpc::Call& call,
                        ConfChangeType type, const MemberInfo& member) {
  const Deadline deadline(call);
  const server::ClientContext client(deadline.ctx, [&] { return hasLeft(call, server); });
  return server.changeMembers(client.get(), type, member);
}

template <class Response = pb::MemberListResponse>
void change(const Service& service, grpc::Call& call, ConfChangeType type,
            const MemberInfo& member, Response response = {}) {
  const Error error = changeWhileWanted(service.server, call, type, member);
  if (error) return call.end(statusOf(error));
  for (const MemberInfo& each : service.server.members()) {
    response.members.push_back(memberOf(each));
  }
  service.answer(call, std::move(response));
}

#if STAGE >= JOIN_ETCD
// Only the leader knows the learner's progress, and an etcd tells it to no other member.
void forwardPromotion(const Service& service, grpc::Call& call,
                      const MemberInfo& learner) {
  const grpc::Status status = promoteAtEtcd(service.server, service.server.lead(),
                                            learner.id, call.request().credentials.token);
  if (status != grpc::Status()) return call.end(status);
  const Error error = service.server.linearizableReadNotify(Deadline(call).ctx);
  if (error) return call.end(statusOf(error));
  pb::MemberListResponse response;
  for (const MemberInfo& each : service.server.members()) {
    response.members.push_back(memberOf(each));
  }
  service.answer(call, std::move(response));
}

#endif
}  // namespace

void answerMemberAdd(const Service& service, grpc::Call& call) {
  const auto request = requestOf<pb::MemberAddRequest>(service, call);
  if (!request) return;
  MemberInfo member{.peerUrls = {request->peerUrls.begin(), request->peerUrls.end()},
                    .isLearner = request->isLearner};
  if (const Refusal no = checkUrls(member, service.server)) return call.end(*no);
  member.id = raftdaemon::newMemberId(member.peerUrls, service.server);
  const auto asVoter = ConfChangeType::ConfChangeAddNode;  // a learner will vote later
  if (const Refusal no = checkQuorum(service, asVoter, member)) return call.end(*no);
  const auto type = member.isLearner ? ConfChangeType::ConfChangeAddLearnerNode : asVoter;
  if (!service.server.allows(type, member)) {
    return call.end(
        statusOf(server::whyRejected(service.server.members(), type, member)));
  }
#if STAGE >= JOIN_ETCD
  const Error error = prepareForNewMember(service, Deadline(call).ctx);
  if (error) return call.end(statusOf(error));
#endif
  change(service, call, type, member, pb::MemberAddResponse{.member = memberOf(member)});
}

void answerMemberRemove(const Service& service, grpc::Call& call) {
  const auto member = memberIn(service, call);
  if (!member) return;
  const auto type = ConfChangeType::ConfChangeRemoveNode;
  if (!service.server.allows(type, *member)) {
    return call.end(
        statusOf(server::whyRejected(service.server.members(), type, *member)));
  }
  const bool isDown = !service.server.isActive(member->id);  // so the quorum is safe
  const Refusal no = isDown ? std::nullopt : checkQuorum(service, type, *member);
  if (no) return call.end(*no);
  change(service, call, type, *member);
}

void answerMemberUpdate(const Service& service, grpc::Call& call) {
  const auto member = memberIn(service, call);
  if (!member) return;
  if (const Refusal no = checkUrls(*member, service.server)) return call.end(*no);
  change(service, call, ConfChangeType::ConfChangeUpdateNode, *member);
}

void answerMemberPromote(const Service& service, grpc::Call& call) {
  const auto member = memberIn(service, call);
  if (!member) return;
  if (!member->isLearner) return call.end(refusal("can only promote a learner member"));
#if STAGE >= JOIN_ETCD
  if (isEtcd(service.server, service.server.lead())) {
    return forwardPromotion(service, call, *member);
  }
#endif
  const auto answers = service.primary->ask(Deadline(call).ctx, {.learner = member->id});
  if (!answers) return call.end(statusOf(answers.error()));
  if (!answers->isLearnerReady) {
    return call.end(
        refusal("can only promote a learner member which is in sync with leader"));
  }
  const auto type = ConfChangeType::ConfChangeAddNode;
  if (const Refusal no = checkQuorum(service, type, *member, {})) return call.end(*no);
  change(service, call, type, *member);
}

void answerMoveLeader(const Service& service, grpc::Call& call) {
  server::Server& server = service.server;
  const auto request = pb::unmarshal<pb::MoveLeaderRequest>(call.request().message);
  if (!request) return call.end(statusOf(request.error()));
  if (server.lead() != server.peer().id) return call.end(refusal("not leader"));
  const auto next = memberWith(request->targetId, server);
  if (!next || next->isLearner) return call.end(refusal("bad leader transferee"));
  const Error error = server.moveLeader(Deadline(call).ctx, next->id);
  if (error) return call.end(statusOf(error));
  service.answer(call, pb::EmptyResponse());
}

void answerDowngrade(const Service& service, grpc::Call& call) {
  const auto request = requestOf<pb::DowngradeRequest>(service, call);
  if (!request) return;
  const std::string cluster = clusterVersionOf(service);
  const bool isCancel = request->action == pb::DowngradeAction::Cancel;
  const Refusal no =
      isCancel ? Refusal() : checkDowngradeTarget(request->version, cluster);
  if (no) return call.end(*no);
#if STAGE >= JOIN_ETCD
  const server::Versions versions = service.server.versions();
  if (!isCancel && versions.downgradeTarget != rafthttp::Version()) {
    return call.end(refusal("cluster has a downgrade job in progress"));
  }
  if (!versions.etcds().empty()) {
    if (request->action != pb::DowngradeAction::Validate) {
      return call.end({Code::FailedPrecondition,
                       "raftetcd does not start or cancel downgrades; send the request "
                       "to a member that runs etcd"});
    }
    const std::string minor = cluster.substr(0, cluster.rfind('.'));
    return service.answer(call, pb::DowngradeResponse{.version = minor});
  }
#endif
  call.end({Code::FailedPrecondition,
            "raftetcd does not support downgrades; add a member that runs etcd, and send "
            "the request to that member"});
}

std::optional<grpc::Status> refusalOfLearner(const grpc::Request& request) {
  if (request.method == kStatus || request.method == kSnapshot) return std::nullopt;
  if (request.method == kRange) {
    const auto range = pb::unmarshal<pb::RangeRequest>(request.message);
    if (range && range->serializable) return std::nullopt;
  }
  return refusal("rpc not supported for learner");
}

}  // namespace etcdserver
