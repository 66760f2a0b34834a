// The table of methods. Tested by etcdserver/v3_server_test.cpp.
#include "etcdserver/v3_server.hpp"

#include <memory>
#include <utility>

#if STAGE >= AUTH
#include "etcdserver/access/access.hpp"
#else
#include "etcdserver/services/auth.hpp"
#endif
#include "etcdserver/services/diagnostics.hpp"
#include "etcdserver/services/maintenance.hpp"
#if STAGE >= LEASE
#include "etcdserver/services/membership.hpp"
#endif
#include "etcdserver/rpc/client_writes.hpp"
#include "etcdserver/rpc/responses.hpp"
#include "etcdserverpb/maintenance.hpp"
#include "raftdaemon/admin_api.hpp"
#include "server/offer.hpp"

namespace etcdserver {

using grpc::CallPtr;
using raftnet::WorkClass;

namespace {

// Chooses between two queues by a flag of the request, so that the cheap form of a method
// never waits behind the expensive form.
template <class Request>
grpc::Handle byFlag(bool Request::*flag, grpc::Handle ifSet, grpc::Handle otherwise) {
  return
      [flag, ifSet = std::move(ifSet), otherwise = std::move(otherwise)](CallPtr call) {
        const auto request = pb::unmarshal<Request>(call->request().message);
        const grpc::Handle& queue = request && (*request).*flag ? ifSet : otherwise;
        queue(std::move(call));
      };
}

// For calls that may have been queued behind calls that backpressure was holding.
template <void (*answer)(const Service&, grpc::Call&)>
void withNewTimeout(const Service& service, grpc::Call& call) {
  restartTimeoutIfLed(service, call);
  answer(service, call);
}

}  // namespace

V3Server::V3Server(Service service)
    : service_(service), keys_(service), hashes_(service) {
  const auto asks = [this](auto decode) {
    return [this, decode](CallPtr call) { keys_.ask({std::move(call), decode}); };
  };
  const auto writes = [this](auto decode) {
    return [this, decode](CallPtr call) { keys_.write({std::move(call), decode}); };
  };
  methods_ = {
    {kRange, asks(decode<pb::RangeRequest>)},
    {kPut, writes(decode<pb::PutRequest>)},
    {kDeleteRange, writes(decode<pb::DeleteRangeRequest>)},
    {kTxn, asks(decode<pb::TxnRequest>)},
    {kCompact, writes(decode<pb::CompactionRequest>)},
    {kAlarm, writes(decode<pb::AlarmRequest>)},
    {kHashKV, [this](CallPtr call) { hashes_.ask(std::move(call)); }},
#if STAGE >= LEASE
    {kLeaseGrant, writes(decode<pb::LeaseGrantRequest>)},
    {kLeaseRevoke, writes(decode<pb::LeaseRevokeRequest>)},
    {kLeaseKeepAlive, [this](CallPtr call) { keepAlives_.add(std::move(call)); }},
    {kLeaseTimeToLive,
     byFlag(&pb::LeaseTimeToLiveRequest::keys,
            queueFor(withNewTimeout<answerTimeToLive>, {WorkClass::Slow, 2}),
            queueFor(answerTimeToLive, {WorkClass::Consensus, 4}))},
    {kLeaseLeases, queueFor(answerLeases, {WorkClass::Slow, 1})},
    {kMemberAdd, queueFor(answerMemberAdd, {WorkClass::Slow, 1})},
    {kMemberRemove, queueFor(answerMemberRemove, {WorkClass::Slow, 1})},
    {kMemberUpdate, queueFor(answerMemberUpdate, {WorkClass::Slow, 1})},
    {kMemberPromote, queueFor(answerMemberPromote, {WorkClass::Slow, 1})},
    {kMoveLeader, queueFor(answerMoveLeader, {WorkClass::Slow, 1})},
    {kDowngrade, [this](CallPtr call) { answerDowngrade(service_, *call); }},
    {kHealthCheck, [this](CallPtr call) { answerHealthCheck(service_, *call); }},
    {kHealthList, [this](CallPtr call) { answerHealthList(service_, *call); }},
    {kHealthWatch, [this](CallPtr call) { healthWatches_.add(std::move(call)); }},
#endif
#if STAGE >= WATCH
    {kWatch, [this](CallPtr call) { watches_.add(std::move(call)); }},
    {kRangeStream, queueFor(withNewTimeout<answerRangeStream>, {WorkClass::Slow, 8})},
    {kLock, inLine_},
    {kUnlock, inLine_},
    {kCampaign, inLine_},
    {kProclaim, inLine_},
    {kLeader, inLine_},
    {kObserve, inLine_},
    {kResign, inLine_},
#endif
#if STAGE >= AUTH
#else
    {kAuthenticate, queueFor(answerAuthenticate, {WorkClass::Consensus, 4})},
    {kAuthStatus, queueFor(answerAuthStatus, {WorkClass::Consensus, 1})},
#endif
    {kHash, queueFor(answerHash, {WorkClass::Slow, 1})},
    {kStatus, queueFor(answerStatus, {WorkClass::Short, 1})},
    {kDefragment, queueFor(answerDefragment, {WorkClass::Slow, 1})},
    {kSnapshot, queueFor(answerSnapshot, {WorkClass::Slow, 8})},
    {kMemberList, byFlag(&pb::MemberListRequest::linearizable,
                         queueFor(answerMemberList, {WorkClass::Consensus, 2}),
                         queueFor(answerMemberList, {WorkClass::Short, 1}))}
  };
#if STAGE >= AUTH
  methods_.merge(auth_.methods());
  for (const auto& [method, handle] : methods_) {
    RAFT_CHECK(findMethodRule(method) != nullptr, "every method has an access rule");
  }
#endif
  sweep_.emplace(server::kMaxOfferTime, [this] {
    for (const auto& queue : queues_) {
      queue->extract([](const Job& job) { return job.call->isOver(); });
    }
  });
}

#if STAGE >= JOIN_ETCD
// A learner rejects HashKV from a client, but etcd also compares its hash with learners.
void V3Server::takeFromPeer(CallPtr call) {
  if (call->request().method == kHashKV) return hashes_.ask(std::move(call));
  takeFromClient(std::move(call));
}

#endif
// Each method has its own queue, and the pool gives every queue at least one worker.
grpc::Handle V3Server::queueFor(Answer answer, const raftnet::BatchOptions& options) {
  const auto queue = std::make_shared<raftnet::Batcher<Job>>(
      service_.workers, options, [this, answer](std::vector<Job> jobs) {
        RAFT_CHECK(jobs.size() == 1, "these calls are served one at a time");
        grpc::Call& call = *jobs.front().call;
        if (!call.isOver()) answer(service_, call);
      });
  queues_.push_back(queue);
  return [queue](CallPtr call) { queue->add({std::move(call)}); };
}

#if STAGE >= AUTH
void V3Server::takeFromClient(CallPtr call) {
  const grpc::Request& request = call->request();
  if (!tokenQueue_.mustWait(request.credentials.token)) return take(std::move(call));
  const auto held = std::make_shared<CallPtr>(std::move(call));
  tokenQueue_.add(request.credentials.token, request.came, [this, held](Error error) {
    if (error) return (*held)->end(statusOf(error));
    take(std::move(*held));
  });
}

#endif
std::optional<grpc::Status> V3Server::rejectionOf(const grpc::Request& request) const {
#if STAGE >= LEASE
  if (!request.hasMessage && !hasRequestStream(request.method)) {
    return grpc::Status{grpc::Code::Internal, "grpc: the request has no message"};
  }
  if (service_.server.isLearner()) {
    if (auto refusal = refusalOfLearner(request)) return refusal;
  }
#endif
  if (service_.isDataDeleted() && isClientWrite(request)) {
    return grpc::Status{grpc::Code::DataLoss, raftdaemon::kDataDeleted};
  }
  if (request.needsLeader && service_.server.lead() == raft::kNone &&
      service_.server.transferTimeLeft() == csp::Duration::zero()) {
    return statusOf(pb::Errc::NoLeader);
  }
  return std::nullopt;
}

void V3Server::take(CallPtr call) {
  const grpc::Request& request = call->request();
  const auto method = methods_.find(request.method);
  if (method == methods_.end()) {
    return call->end(
        {grpc::Code::Unimplemented, "raftetcd does not serve " + request.method});
  }
  if (const auto rejection = rejectionOf(request)) return call->end(*rejection);
#if STAGE >= AUTH
  if (const Error error = checkAccess(service_, request)) {
    return call->end(statusOf(error));
  }
#endif
  method->second(std::move(call));
}

}  // namespace etcdserver
