// Tested by etcdserver/v3_server_test.cpp and etcdserver/responses_test.cpp.
#include "etcdserver/keys.hpp"

#include <optional>
#include <variant>

#include "apply/alarm.hpp"
#include "apply/range.hpp"
#include "apply/txn.hpp"
#include "etcdserver/checks.hpp"
#if STAGE >= LEASE
#include "etcdserver/leases.hpp"
#endif
#include "etcdserver/methods.hpp"
#include "etcdserver/responses.hpp"
#include "server/propose.hpp"

namespace etcdserver {
namespace {

using csp::recv;
using server::RequestType;

constexpr std::size_t kTogether = 1U << 20U;  // bytes; one more request may come on top
constexpr int kClerks = 4;
constexpr std::int64_t kOverhead = 256;  // bytes that etcd reckons with for each write

std::string entryOf(std::uint64_t id, pb::Request request) {
  return pb::marshal(
      pb::InternalRaftRequest{.header = {.id = id}, .request = std::move(request)});
}

// A read changes nothing, so it needs no entry, and no alarm forbids it.
apply::Outcome read(apply::State& state, const pb::Request& request,
                    apply::ResponseBudget& budget) {
  if (const auto* r = std::get_if<pb::RangeRequest>(&request)) {
    return apply::outcomeOf(apply::range(state.kv, *r, &budget));
  }
  return apply::outcomeOf(apply::txn(state, std::get<pb::TxnRequest>(request), &budget));
}

std::optional<RequestType> typeOf(const grpc::Request& request) {
  if (request.method == kRange) return RequestType::Range;
  if (request.method == kPut) return RequestType::Put;
  if (request.method == kDeleteRange) return RequestType::DeleteRange;
  return std::nullopt;
}

}  // namespace

struct Keys::Proposed {
  grpc::CallPtr call;
  std::uint64_t id;
  csp::Channel<apply::Outcome> applied;
};

Keys::Keys(Service service)
    : service_(service),
      ids_(service.server.peer().id),
      large_(1, 0, kRoom, [this](auto jobs) { readLarge(jobs.front()); }),
      local_(2, kTogether, kRoom, [this](auto jobs) { readAll(jobs); }),
      readers_(kClerks, kTogether, kRoom,
               [this](auto jobs) { confirmAndRead(std::move(jobs)); }),
      writers_(kClerks, kTogether, kRoom,
               [this](auto jobs) { writeAll(std::move(jobs)); }) {}

void Keys::ask(Job job) {
  const Result<pb::Request> request = job.decode(job.call->request().message);
  if (!request) return job.call->end(statusOf(request.error()));
  switch (wayOf(*request)) {
    case Way::Serializable:
      return local_.add(std::move(job));
    case Way::Linearizable:
      return readers_.add(std::move(job));
    case Way::ByTheLog:
      return write(std::move(job));
  }
}

void Keys::write(Job job) {
  writers_.add(std::move(job));
}

// What we don't know of it is lost here, so no entry ever has an unknown field.
Result<pb::Request> Keys::requestOf(const Job& job) const {
  Result<pb::Request> request = job.decode(job.call->request().message);
  if (!request) return request;
  if (const Error error = check(*request, service_.flags.maxTxnOps)) return error;
  return request;
}

void Keys::finish(grpc::Call& call, apply::Outcome outcome) {
  const bool isOmitted = outcome.budget && outcome.budget->isExhausted();
  if (const auto type = typeOf(call.request())) {
    const csp::Duration took = csp::Clock::now() - call.request().came;
    service_.server.metrics().answered(*type, !outcome.refusal && !isOmitted, took);
  }
  const auto answer = [&](auto& response) {
    if constexpr (requires { response.header; }) {
      answerWithin(service_, call, std::move(response), outcome.budget);
    }
  };
  if (outcome.refusal) return call.end(statusOf(outcome.refusal));
  if (isOmitted) return call.end(statusOfOmitted(outcome.response));
  std::visit(answer, outcome.response);
}

void Keys::readAll(std::vector<Job>& jobs) {
  for (Job& job : jobs) {
    if (job.call->isOver() || job.call->postpone()) continue;
    const Result<pb::Request> request = requestOf(job);
    if (!request) {
      finish(*job.call, {.refusal = request.error()});
      continue;
    }
    const auto budget = service_.backend.newReservation();
    apply::Outcome outcome = service_.backend.read(
        [&](apply::State& state) { return read(state, *request, *budget); });
    outcome.budget = budget;
    if (!budget->isExhausted()) {
      finish(*job.call, std::move(outcome));
    } else if (budget->isTooLarge()) {
      job.call->end(statusOfTooLarge());
    } else {
      large_.add(std::move(job));  // waiting here would delay the small reads
    }
  }
}

// A linearizable read was confirmed before it came here, so a later state serves it too.
void Keys::readLarge(Job& job) {
  if (job.call->isOver() || job.call->postpone()) return;
  const Result<pb::Request> request = requestOf(job);
  apply::Outcome outcome;
  const auto build = [&](apply::ResponseBudget& budget) {
    outcome = service_.backend.read(
        [&](apply::State& state) { return read(state, *request, budget); });
    if (budget.isExhausted()) outcome = {};  // frees the records before the wait
  };
  const auto budget = buildOrReject(service_, *job.call, build);
  if (!budget) return;
  outcome.budget = budget;
  finish(*job.call, std::move(outcome));
}

void Keys::confirmAndRead(std::vector<Job> jobs) {
  const Deadline deadline(*jobs.front().call);
  const Error error = service_.server.linearizableReadNotify(deadline.ctx);
  if (!error) return readAll(jobs);
  for (Job& job : jobs) finish(*job.call, {.refusal = error});
}

// Refuses what is not to be proposed, and makes an entry of everything else.
std::vector<Keys::Proposed> Keys::admit(const csp::Context& ctx, std::vector<Job> jobs,
                                        raftpb::Entries& entries) {
  std::vector<Proposed> proposed;
  std::int64_t size = service_.size();
  for (Job& job : jobs) {
    if (job.call->isOver()) continue;
    Result<pb::Request> request = requestOf(job);
    Error refusal = request.error();
    if (!refusal && job.size() > service_.flags.maxRequestBytes)
      refusal = pb::Errc::RequestTooLarge;
    if (!refusal && service_.quota() > 0 && apply::grows(*request)) {
      size += kOverhead + std::ssize(job.call->request().message);
      if (size >= service_.quota()) refusal = pb::Errc::NoSpace;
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
    proposed.push_back({std::move(job.call), id, service_.backend.applied.add(id)});
    entries.push_back({.data = entryOf(id, *std::move(request))});
  }
  return proposed;
}

// Whoever is refused is to find the alarm. If it gets lost, the next one raises it again.
void Keys::raiseNoSpace(const csp::Context& ctx) {
  const pb::AlarmMember ours{service_.server.peer().id, pb::AlarmType::NoSpace};
  if (service_.backend.read([&](auto& state) { return state.alarms.contains(ours); }))
    return;
  const std::uint64_t id = ids_.next();
  const pb::AlarmRequest alarm{pb::AlarmAction::Activate, ours.memberId, ours.alarm};
  (void)server::proposeAndWait(ctx, service_.server, service_.backend.applied, id,
                               entryOf(id, alarm));
}

// The last entry is applied last, so one wait serves all. Whoever has no outcome by then
// is told that nobody knows.
void Keys::writeAll(std::vector<Job> jobs) {
  server::Server& server = service_.server;
  const Deadline deadline(*jobs.front().call);
  raftpb::Entries entries;
  const std::vector<Proposed> all = admit(deadline.ctx, std::move(jobs), entries);
  if (all.empty()) return;
  server.metrics().proposalsPending += all.size();
  Error error = deadline.ctx.err();  // their time may be over before it is their turn
  if (!error) error = server.proposeAll(deadline.ctx, std::move(entries));
  if (!error) {
    const auto putBack = [&](apply::Outcome last) {
      all.back().applied.send(std::move(last));
    };
    error = base::Errc::ProposalDropped;
    csp::select(recv(all.back().applied, putBack), recv(server.termIsOver(), [] {}),
                recv(deadline.ctx.done(), [&] { error = deadline.ctx.err(); }),
                recv(server.done(), [&] { error = base::Errc::Stopped; }));
  }
  server.metrics().proposalsPending -= all.size();
  for (const Proposed& each : all) {
    const auto known = [&](apply::Outcome outcome) {
      finish(*each.call, std::move(outcome));
    };
    csp::select(recv(each.applied, known), csp::otherwise([&] {
                  service_.backend.applied.remove(each.id);
                  ++server.metrics().proposalsFailed;
                  finish(*each.call, {.refusal = error});
                }));
  }
}

}  // namespace etcdserver
