// The workers of the five read queues. Tested by etcdserver/v3_server_test.cpp and
// etcdserver/rpc/responses_test.cpp.
#include "etcdserver/services/key_reads.hpp"

#include <cstdint>
#include <string_view>
#include <utility>

#if STAGE >= AUTH
#include "etcdserver/access/access.hpp"
#endif
#include "etcdserver/rpc/deadline_groups.hpp"
#include "etcdserver/rpc/methods.hpp"
#include "etcdserver/rpc/responses.hpp"
#include "raftnet/deferred_wakeups.hpp"

namespace etcdserver {

using raftnet::kMaxBatchBytes;
using raftnet::WorkClass;
using server::RequestType;

KeyReads::KeyReads(const Service& service, Parse parse, Respond respond)
    : service_(service),
      parse_(std::move(parse)),
      respond_(std::move(respond)),
      waitingLarge_(service.workers, {WorkClass::Slow, 2},
                    [this](auto jobs) { readWhenMemoryIsFree(jobs.front()); }),
      waitingMedium_(service.workers, {WorkClass::Slow, 2},
                     [this](auto jobs) { readWhenMediumMemoryIsFree(jobs.front()); }),
      large_(service.workers, {WorkClass::Slow, 4},
             [this](auto jobs) { readLarge(jobs.front()); }),
      local_(service.workers, {WorkClass::Short, 2, kMaxBatchBytes},
             [this](auto jobs) { readAll(jobs); }),
      readers_(service.workers, {WorkClass::Consensus, 4, kMaxBatchBytes},
               [this](auto jobs) {
                 serveByDeadline(std::move(jobs),
                                 std::bind_front(&KeyReads::confirmAndRead, this));
               }) {}

void KeyReads::finishRead(grpc::Call& call, apply::Outcome outcome) {
#if STAGE >= LEASE
  service_.backend.statistics.countRead(outcome.response);
#endif
  const bool isTxn = call.request().method == std::string_view(kTxn);
  respond(isTxn ? RequestType::ReadonlyTxn : RequestType::Range, call,
          std::move(outcome));
}

void KeyReads::readAll(std::vector<Job>& jobs) {
  raftnet::DeferredWakeups wakeups;
  for (Job& job : jobs) {
    wakeups.flushIfOverdue();
    if (job.call->isOver()) continue;
    const Result<pb::Request> request = requestOf(job);
    if (!request) {
      finishRead(*job.call, {.refusal = request.error()});
      continue;
    }
#if STAGE >= AUTH
    const auto permitted = checkRead(service_, job.call->request().credentials, *request);
    if (!permitted) {
      finishRead(*job.call, {.refusal = permitted.error()});
      continue;
    }
    job.authRevision = *permitted;
#endif
    const auto budget = reserveWithoutWaiting(service_, *job.call);
    if (auto outcome = service_.backend.querySmall(*request, budget.get())) {
      finishOrWaitForMemory(job, *std::move(outcome), budget);
    } else {
      large_.add(std::move(job));  // running it here would delay the small reads
    }
  }
}

void KeyReads::finishOrWaitForMemory(
    Job& job, apply::Outcome outcome,
    const std::shared_ptr<backend::Reservation>& budget) {
#if STAGE >= AUTH
  if (const Error error = recheckRead(service_, job.authRevision))
    return finishRead(*job.call, {.refusal = error});
#endif
  if (!budget->isExhausted()) {
    outcome.budget = budget;
    return finishRead(*job.call, std::move(outcome));
  }
  if (budget->isTooLarge()) return job.call->end(statusOfTooLarge());
  if (job.call->postpone()) return;
  (isMedium(*budget) ? waitingMedium_ : waitingLarge_).add(std::move(job));
}

// A linearizable read was confirmed before it came here, so a later state serves it too.
// A read that visits many keys may have a short response, such as a count or one page of
// a list, so it does not queue behind the reads that wait for memory.
void KeyReads::readLarge(Job& job) {
  if (job.call->isOver()) return;
  const Result<pb::Request> request = requestOf(job);
  if (!request) return finishRead(*job.call, {.refusal = request.error()});
  const bool hasBacklog = job.call->maxResponseBytes() < SIZE_MAX;
  const auto budget = hasBacklog || service_.backend.responseMemory().hasWaiters()
                          ? reserveWithoutWaiting(service_, *job.call)
                          : service_.backend.newReservation();
  finishOrWaitForMemory(job, service_.backend.query(*request, budget.get()), budget);
}

// A reservation stops counting at its first failure, so a response that seemed medium may
// prove to be large. Such a read leaves this queue instead of waiting in it.
void KeyReads::readWhenMediumMemoryIsFree(Job& job) {
  const Result<pb::Request> request = requestOf(job);
  if (!request) return finishRead(*job.call, {.refusal = request.error()});
  while (!job.call->isOver() && !job.call->postpone()) {
    const auto budget = service_.backend.newReservation();
    budget->limitTo(backend::kMaxMediumResponseBytes);
    apply::Outcome outcome = service_.backend.query(*request, budget.get());
    if (!budget->isExhausted() || !isMedium(*budget)) {
      return finishOrWaitForMemory(job, std::move(outcome), budget);
    }
    outcome = {};  // frees the records before the wait
    if (!waitUntil(service_, *job.call, [&] { return budget->releaseAndPoll(); })) return;
  }
}

void KeyReads::readWhenMemoryIsFree(Job& job) {
  if (job.call->isOver() || job.call->postpone()) return;
  const Result<pb::Request> request = requestOf(job);
  if (!request) return finishRead(*job.call, {.refusal = request.error()});
  apply::Outcome outcome;
  const auto build = [&](apply::ResponseBudget& budget) {
    outcome = service_.backend.query(*request, &budget);
    if (budget.isExhausted()) outcome = {};  // frees the records before the wait
  };
  const auto budget = buildOrReject(service_, *job.call, build);
  if (!budget) return;
#if STAGE >= AUTH
  if (const Error error = recheckRead(service_, job.authRevision))
    return finishRead(*job.call, {.refusal = error});
#endif
  outcome.budget = budget;
  finishRead(*job.call, std::move(outcome));
}

void KeyReads::confirmAndRead(const csp::Context& ctx, std::vector<Job> jobs) {
  const Error error = service_.server.linearizableReadNotify(ctx);
  if (!error) return readAll(jobs);
  for (Job& job : jobs) finishRead(*job.call, {.refusal = error});
}

}  // namespace etcdserver
