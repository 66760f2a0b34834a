// Routes each request, and admits, proposes and answers batches of writes. Tested by
// etcdserver/v3_server_test.cpp and etcdserver/rpc/responses_test.cpp.
#include "etcdserver/services/keys.hpp"

#include <algorithm>
#include <functional>
#include <memory>
#include <string_view>
#include <tuple>
#include <variant>

#include "apply/alarm.hpp"
#if STAGE >= AUTH
#include "etcdserver/access/access.hpp"
#endif
#include "etcdserver/rpc/checks.hpp"
#include "etcdserver/rpc/deadline_groups.hpp"
#if STAGE >= PERFORMANCE
#include "etcdserver/rpc/inner_call.hpp"
#endif
#if STAGE >= LEASE
#include "etcdserver/services/leases.hpp"
#endif
#include "etcdserver/rpc/methods.hpp"
#if STAGE >= JOIN_ETCD
#include "etcdserver/peers/proposals.hpp"
#endif
#include "etcdserver/rpc/responses.hpp"
#include "raftnet/deferred_wakeups.hpp"
#include "server/offer.hpp"

namespace etcdserver {
namespace {

using csp::recv;
using raftnet::kMaxBatchBytes;
using raftnet::WorkClass;
using server::RequestType;

constexpr std::int64_t kOverhead = 256;  // etcd's estimate of a write's extra bytes

std::string entryOf(std::uint64_t id, pb::RequestHeader header, pb::Request request) {
  header.id = id;
  return pb::marshal(pb::InternalRaftRequest{.header = std::move(header),
                                             .request = std::move(request)});
}

// Returns the header for the entry of a client's write, without its request ID.
#if STAGE >= AUTH
Result<pb::RequestHeader> headerOfWrite(const Service& service, const grpc::Call& call) {
  return headerFor(service, call.request().credentials);
}
#else
Result<pb::RequestHeader> headerOfWrite(const Service&, const grpc::Call&) {
  return pb::RequestHeader();
}

std::string entryOf(std::uint64_t id, pb::Request request) {
  return entryOf(id, pb::RequestHeader(), std::move(request));
}
#endif

bool isPhysicalCompaction(const pb::Request& request) {
  const auto* compaction = std::get_if<pb::CompactionRequest>(&request);
  return compaction != nullptr && compaction->physical;
}

RequestType typeOfWrite(std::string_view method) {
  if (method == kPut) return RequestType::Put;
  if (method == kTxn) return RequestType::Txn;
  if (method == kDeleteRange) return RequestType::DeleteRange;
#if STAGE >= LEASE
  if (method == kLeaseGrant) return RequestType::LeaseGrant;
  if (method == kLeaseRevoke) return RequestType::LeaseRevoke;
#endif
  return method == kCompact ? RequestType::Compaction : RequestType::Alarm;
}

}  // namespace

struct Keys::Proposed {
  grpc::CallPtr call;
  std::uint64_t id;
  csp::Channel<apply::Outcome> applied;
  bool isPhysicalCompaction;
};

Keys::Keys(Service service)
    : service_(service),
      ids_(service.server.peer().id),
      compactor_(service.backend),
      writeResponses_(service, std::bind_front(&Keys::writeAll, this, AtQuota::Wait),
                      std::bind_front(&Keys::finish, this)),
      overQuota_(service.workers, {WorkClass::Slow, 1, kMaxBatchBytes},
                 [this](auto jobs) {
                   serveByDeadline(std::move(jobs),
                                   std::bind_front(&Keys::writeAll, this, AtQuota::Wait));
                 }),
      reads_(service, std::bind_front(&Keys::requestOf, this),
             std::bind_front(&Keys::respond, this)),
      writers_(service.workers, {WorkClass::Consensus, 4, kMaxBatchBytes},
               [this](auto jobs) {
                 serveByDeadline(std::move(jobs), std::bind_front(&Keys::writeAll, this,
                                                                  AtQuota::LeaveBatch));
               }),
      sweep_(server::kMaxOfferTime, [this] {
        const server::Server& server = service_.server;
        writers_.extract([&](const Job& job) { return hasLeft(*job.call, server); });
        reads_.linearizable().extract([](const Job& job) { return job.call->isOver(); });
      }) {}

void Keys::ask(Job job) {
  const Result<pb::Request> request = job.decode(job.call->request().message);
  if (!request) return job.call->end(statusOf(request.error()));
  switch (wayOf(*request)) {
    case Way::Serializable:
      return reads_.serializable().add(std::move(job));
    case Way::Linearizable:
      return reads_.linearizable().add(std::move(job));
    case Way::ByTheLog:
      if (!mayReturnManyRecords(*request)) return write(std::move(job));
      return writeResponses_.writeWithBackpressure(std::move(job));
  }
}

void Keys::write(Job job) {
#if STAGE >= PERFORMANCE
  // The response to an inner call may start a scan of a lock's whole queue.
  const bool isInner = dynamic_cast<const InnerCall*>(job.call.get()) != nullptr;
  if (job.size() <= WritePipeline::kMaxRequestBytes && !isInner) {
    return pipeline_.add(std::move(job));
  }
#endif
  writers_.add(std::move(job));
}

// Decoding drops unknown fields, so no entry ever contains one.
Result<pb::Request> Keys::requestOf(const Job& job) const {
  Result<pb::Request> request = job.decode(job.call->request().message);
  if (!request) return request;
  if (const Error error = check(*request, service_.flags.maxTxnOps)) return error;
#if STAGE >= JOIN_ETCD
  if (const Error error = prepareForLog(service_, *request)) return error;
#endif
  return request;
}

void Keys::finish(grpc::Call& call, apply::Outcome outcome) {
  respond(typeOfWrite(call.request().method), call, std::move(outcome));
}

void Keys::respond(RequestType type, grpc::Call& call, apply::Outcome outcome) {
  const bool isOmitted = outcome.budget && outcome.budget->isExhausted();
  const csp::Duration took = csp::Clock::now() - call.request().came;
  service_.server.metrics().answered(type, !outcome.refusal && !isOmitted, took);
  const auto answer = [&](auto& response) {
    if constexpr (requires { response.header; }) {
      answerWithin(service_, call, std::move(response), outcome.budget);
    }
  };
  if (outcome.refusal) return call.end(statusOf(outcome.refusal));
  if (isOmitted) return call.end(statusOfOmitted(outcome.response));
  std::visit(answer, outcome.response);
}

bool Keys::isCompacting() const {
  return service_.backend.readKeys(
      [](const mvcc::Store& kv) { return kv.isCompacting(); });
}

// Compacted records count until they are removed. Waiting for their removal makes the
// result independent of this member's progress in removing them. Updates `stored`.
Error Keys::checkQuota(AtQuota atQuota, const csp::Context& ctx, std::int64_t& stored,
                       std::int64_t added) {
  if (stored + added < service_.quota()) return {};
  if (atQuota == AtQuota::Wait) {
    const Error error = csp::select(
        recv(service_.backend.whenCompacted(), [] { return Error(); }),
        recv(ctx.done(), [&] { return ctx.err(); }),
        recv(service_.server.done(), [] { return Error(base::Errc::Stopped); }));
    if (error) return error;
  }
  stored = service_.size();
  return stored + added < service_.quota() ? Error() : pb::Errc::NoSpace;
}

// Rejects the requests that must not be proposed, and makes an entry for each of the
// rest.
std::vector<Keys::Proposed> Keys::admit(AtQuota atQuota, const csp::Context& ctx,
                                        std::vector<Job> jobs, raftpb::Entries& entries) {
  std::vector<Proposed> proposed;
  std::int64_t stored = service_.size();
  std::int64_t added = 0;  // by this batch
  for (Job& job : jobs) {
    if (job.call->isOver()) continue;
    Result<pb::Request> request = requestOf(job);
    const auto header = headerOfWrite(service_, *job.call);
    Error refusal = request ? header.error() : request.error();
    if (!refusal && job.size() > service_.flags.maxRequestBytes)
      refusal = pb::Errc::RequestTooLarge;
    if (!refusal && service_.quota() > 0 && apply::grows(*request)) {
      const std::int64_t bytes = kOverhead + std::ssize(job.call->request().message);
      const bool fits = stored + added + bytes < service_.quota();
      if (!fits && atQuota == AtQuota::LeaveBatch && isCompacting()) {
        overQuota_.add(std::move(job));  // waiting here would delay the whole batch
        continue;
      }
      added += bytes;
      refusal = checkQuota(atQuota, ctx, stored, added);
    }
    if (refusal == pb::Errc::NoSpace) raiseNoSpace(ctx);
    if (refusal) {
      finish(*job.call, {.refusal = refusal});
      continue;
    }
    const std::uint64_t id = ids_.next();
#if STAGE >= LEASE
    complete(*request, id, service_.flags);
#endif
    proposed.push_back({std::move(job.call), id, service_.backend.applied.add(id),
                        isPhysicalCompaction(*request)});
    entries.push_back({.data = entryOf(id, *header, *std::move(request))});
  }
  return proposed;
}

// Waits for the alarm, so that a rejected client finds it. If the proposal is lost, the
// next rejected write proposes the alarm again.
void Keys::raiseNoSpace(const csp::Context& ctx) {
  const pb::AlarmMember ours{service_.server.peer().id, pb::AlarmType::NoSpace};
  if (service_.backend.read([&](auto& state) { return state.alarms.contains(ours); }))
    return;
  const std::uint64_t id = ids_.next();
  const pb::AlarmRequest alarm{pb::AlarmAction::Activate, ours.memberId, ours.alarm};
#if STAGE >= AUTH
  std::string entry = entryOf(id, *headerFor(service_, {.isMember = true}), alarm);
#else
  std::string entry = entryOf(id, alarm);
#endif
  std::ignore = server::proposeAndWait(ctx, service_.server, service_.backend.applied, id,
                                       std::move(entry));
}

void Keys::finishWrite(Proposed& write, apply::Outcome outcome) {
  if (!write.isPhysicalCompaction || outcome.refusal) {
    return writeResponses_.finish(std::move(write.call), std::move(outcome));
  }
  compactor_.whenFinished([this, call = std::shared_ptr(std::move(write.call)), outcome] {
    finish(*call, outcome);
  });
}

bool Keys::isWanted(const std::vector<Proposed>& all) const {
  return std::ranges::none_of(
      all, [this](const Proposed& each) { return hasLeft(*each.call, service_.server); });
}

// `all` and `entries` have the same order. The entries must not have reached Raft.
void Keys::dropDeparted(std::vector<Proposed>& all, raftpb::Entries& entries) {
  std::vector<Proposed> departed;
  const raftpb::Entries offered = std::exchange(entries, {});
  auto entry = offered.begin();
  for (Proposed& each : std::exchange(all, {})) {
    const bool stays = !hasLeft(*each.call, service_.server);
    (stays ? all : departed).push_back(std::move(each));
    if (stays) entries.push_back(*entry);
    ++entry;
  }
  finishAll(departed, base::Errc::Canceled);
}

// Offers the batch until the event loop takes it, and waits for the last entry, which
// changes if its client leaves.
Error Keys::offerAndWait(const csp::Context& ctx, std::vector<Proposed>& all,
                         raftpb::Entries entries) {
  server::Server& server = service_.server;
  const auto submit = [&] {
    return server::offerBriefly(ctx, server, entries, [&] { return isWanted(all); });
  };
  const auto offer = [&] {
    Result<apply::Outcome> last = server::submitAndWait(
        ctx, server, service_.backend.applied, all.back().id, submit);
    if (!last) return last.error();
    all.back().applied.send(*std::move(last));  // for finishAll
    return Error();
  };
  return server::offerUntilTaken(offer, [&] {
    dropDeparted(all, entries);
    return !all.empty();
  });
}

// The last entry is applied last, so one wait serves the batch. A call that has no
// outcome by then gets an error meaning that the write may or may not be applied.
void Keys::writeAll(AtQuota atQuota, const csp::Context& ctx, std::vector<Job> jobs) {
  server::Server& server = service_.server;
  raftpb::Entries entries;
  std::vector<Proposed> all = admit(atQuota, ctx, std::move(jobs), entries);
#if STAGE >= JOIN_ETCD
  for (const auto& [id, status] : admitAmongEtcds(service_, ctx, entries)) {
    service_.backend.applied.remove(id);
    const auto rejected = std::ranges::find(all, id, &Proposed::id);
    rejected->call->end(status);
    all.erase(rejected);
  }
#endif
  if (all.empty()) return;
  server.metrics().proposalsPending += all.size();
  const Error error = offerAndWait(ctx, all, std::move(entries));
  finishAll(all, error ? error : base::Errc::TimeoutDueToLeaderFail);
}

void Keys::finishAll(std::vector<Proposed>& all, Error error) {
  server::Metrics& metrics = service_.server.metrics();
  metrics.proposalsPending -= all.size();
  raftnet::DeferredWakeups wakeups;
  for (Proposed& each : all) {
    wakeups.flushIfOverdue();
    const auto known = [&](apply::Outcome outcome) {
      finishWrite(each, std::move(outcome));
    };
    csp::select(recv(each.applied, known), csp::otherwise([&] {
                  service_.backend.applied.remove(each.id);
                  ++metrics.proposalsFailed;
                  finish(*each.call, {.refusal = error});
                }));
  }
}

#if STAGE >= PERFORMANCE
// Near the quota, admit() may wait for an alarm, and beside an etcd, admitAmongEtcds()
// may wait for a read. The margin exceeds all that the pipeline can have in flight.
bool Keys::admissionMayWait() const {
  constexpr std::int64_t kMargin =
      WritePipeline::kMaxBatchesInFlight * 2 * kMaxBatchBytes;
  const bool isNearQuota =
      service_.quota() > 0 && service_.size() + kMargin >= service_.quota();
  return isNearQuota || !service_.server.versions().etcds().empty();
}

WritePipeline::Batch Keys::prepare(const csp::Context& ctx, std::vector<Job> jobs) {
  WritePipeline::Batch batch;
  if (admissionMayWait()) {
    const raftnet::DeferredWakeups wakeups;
    for (Job& job : jobs) writers_.add(std::move(job));
    return batch;
  }
  const auto all = std::make_shared<std::vector<Proposed>>(
      admit(AtQuota::LeaveBatch, ctx, std::move(jobs), batch.entries));
  if (all->empty()) return batch;
  service_.server.metrics().proposalsPending += all->size();
  batch.lastApplied = all->back().applied;
  batch.finish = [this, all](Error error) { finishAll(*all, error); };
  batch.isWanted = [this, all] { return isWanted(*all); };
  batch.dropDeparted = [this, all](WritePipeline::Batch& offered) {
    dropDeparted(*all, offered.entries);
    if (!all->empty()) offered.lastApplied = all->back().applied;
  };
  return batch;
}

#endif
}  // namespace etcdserver
