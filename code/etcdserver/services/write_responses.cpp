// Delays a write's response until it has memory, and holds back transactions meanwhile.
// Tested by etcdserver/rpc/responses_test.cpp.
#include "etcdserver/services/write_responses.hpp"

#include <utility>
#include <variant>

#include "base/check.hpp"
#include "etcdserver/rpc/checks.hpp"
#include "etcdserver/rpc/responses.hpp"

namespace etcdserver {
namespace {

// The request contains the key of each such range, so it limits the size of the record.
constexpr std::size_t kMaxSingleKeyRanges = 128;

// Calls `visit` for each range that returns records, in all branches and at any depth.
template <class Visit>
void forEachRange(const pb::TxnRequest& txn, const Visit& visit) {
  for (const auto* branch : {&txn.success, &txn.failure}) {
    for (const pb::RequestOp& op : *branch) {
      if (const auto* inner = std::get_if<pb::TxnRequest>(&op.request)) {
        forEachRange(*inner, visit);
      }
      const auto* range = std::get_if<pb::RangeRequest>(&op.request);
      if (range != nullptr && !range->countOnly) visit(*range);
    }
  }
}

}  // namespace

bool mayReturnManyRecords(const pb::Request& request) {
  const auto* txn = std::get_if<pb::TxnRequest>(&request);
  if (txn == nullptr) return false;
  std::size_t ofOneKey = 0;
  std::size_t withLimitOne = 0;  // etcd's lock client reads the lock's owner in this way
  std::size_t others = 0;
  forEachRange(*txn, [&](const pb::RangeRequest& range) {
    if (range.rangeEnd.empty()) {
      ++ofOneKey;
    } else if (range.limit == 1) {
      ++withLimitOne;
    } else {
      ++others;
    }
  });
  return others > 0 || withLimitOne > 2 || ofOneKey > kMaxSingleKeyRanges;
}

WriteResponses::WriteResponses(const Service& service, Write write, Respond respond)
    : service_(service),
      write_(std::move(write)),
      respond_(std::move(respond)),
      appliedLarge_(service.workers, {raftnet::WorkClass::Slow, 2},
                    [this](auto batch) { respondWithMemory(std::move(batch.front())); }),
      appliedMedium_(service.workers, {raftnet::WorkClass::Slow, 1},
                     [this](auto batch) { respondWithMemory(std::move(batch.front())); }),
      held_(service.workers, {raftnet::WorkClass::Slow, 4},
            [this](auto jobs) { writeWhenNoneIsWaiting(std::move(jobs)); }),
      unproposed_(service.workers, {raftnet::WorkClass::Slow, 4},
                  [this](auto jobs) { writeOrHold(std::move(jobs)); }) {}

void WriteResponses::writeWithBackpressure(Job job) {
  unproposed_.add(std::move(job));
}

// Estimates the response by running the transaction's ranges on the current store. Each
// range may also return what the transaction itself puts, which the request contains.
bool WriteResponses::wouldFitNow(const Job& job) const {
  const Result<pb::Request> request = job.decode(job.call->request().message);
  RAFT_CHECK(request, "the caller has decoded the request before");
  if (check(*request, service_.flags.maxTxnOps)) return true;  // write_ will reject it
  pb::TxnRequest ranges;
  forEachRange(std::get<pb::TxnRequest>(*request),
               [&](const pb::RangeRequest& range) { ranges.success.push_back({range}); });
  const auto budget = reserveWithoutWaiting(service_, *job.call);
  if (!budget->reserve(ranges.success.size() * apply::responseCost(job.size())))
    return false;
  const apply::Outcome outcome = service_.backend.query(std::move(ranges), budget.get());
  return !outcome.refusal && !budget->isExhausted();
}

void WriteResponses::writeOrHold(std::vector<Job> jobs) {
  RAFT_CHECK(jobs.size() == 1, "a batch would multiply the memory of one transaction");
  Job& job = jobs.front();
  if (job.call->isOver()) return;
  if (unencoded_ > 0 && !wouldFitNow(job)) {
    if (!job.call->postpone()) held_.add(std::move(job));
    return;
  }
  restartTimeoutIfLed(service_, *job.call);
  const Deadline deadline(*job.call);
  write_(deadline.ctx, std::move(jobs));
}

void WriteResponses::writeWhenNoneIsWaiting(std::vector<Job> jobs) {
  RAFT_CHECK(jobs.size() == 1, "a batch would multiply the memory of one transaction");
  grpc::Call& call = *jobs.front().call;
  if (!waitUntil(service_, call, [this] { return unencoded_ == 0; })) return;
  restartTimeoutIfLed(service_, call);
  const Deadline deadline(call);
  write_(deadline.ctx, std::move(jobs));
}

void WriteResponses::finish(grpc::CallPtr call, apply::Outcome outcome) {
  apply::ResponseBudget* budget = outcome.budget.get();
  const bool hasRecords = budget != nullptr && !budget->isExhausted() && !outcome.refusal;
  if (!hasRecords || (isMedium(*budget) && budget->tryAcquire())) {
    return respond_(*call, std::move(outcome));
  }
  ++unencoded_;
  (isMedium(*budget) ? appliedMedium_ : appliedLarge_)
      .add({std::move(call), std::move(outcome)});
}

void WriteResponses::respondWithMemory(Applied applied) {
  auto& [call, outcome] = applied;
  apply::ResponseBudget& budget = *outcome.budget;
  if (waitUntil(service_, *call, [&budget] { return budget.tryAcquire(); })) {
    respond_(*call, std::move(outcome));
  }
  --unencoded_;
}

}  // namespace etcdserver
