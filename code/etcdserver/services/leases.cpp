// Completes lease grants, answers queries about leases, and serves the keep-alive
// streams. Tested by etcdserver/services/leases_test.cpp.
#include "etcdserver/services/leases.hpp"

#include <algorithm>
#include <limits>
#include <utility>
#include <variant>

#include "base/check.hpp"
#include "csp/select.hpp"
#if STAGE >= AUTH
#include "etcdserver/access/key_access.hpp"
#endif
#include "etcdserver/rpc/responses.hpp"

namespace etcdserver {
namespace {

constexpr std::size_t kMaxBatchKeepAlives = 20'000;

// The leader supplies the keys, so this member's copy of the lease is only an estimate.
std::size_t costOfKeys(const apply::State& state, const pb::LeaseTimeToLiveRequest& r) {
  const auto lease = state.leases.find(r.id);
  if (!r.keys || lease == state.leases.end()) return 0;
  std::size_t bytes = 0;
  for (const std::string& key : lease->second.keys)
    bytes += apply::responseCost(key.size());
  return bytes;
}

}  // namespace

// etcd raises the TTL when it applies the entry. Here the TTL is raised earlier, because
// the effect of an entry must not depend on a member's flags.
void complete(pb::Request& request, std::uint64_t id, const raftdaemon::Flags& flags) {
  auto* grant = std::get_if<pb::LeaseGrantRequest>(&request);
  if (grant == nullptr) return;
  constexpr std::uint64_t kPositive = std::numeric_limits<std::int64_t>::max();
  if (grant->id == 0) grant->id = static_cast<std::int64_t>(id & kPositive);
  const std::int64_t least = (flags.electionTimeout * 3 / 2 + 999) / 1000;
  grant->ttl = std::max(grant->ttl, least);
}

void answerTimeToLive(const Service& service, grpc::Call& call) {
  const auto request = pb::unmarshal<pb::LeaseTimeToLiveRequest>(call.request().message);
  if (!request) return call.end(statusOf(request.error()));
  const auto reservation = buildOrReject(service, call, [&](auto& budget) {
    budget.reserve(
        service.backend.read([&](auto& state) { return costOfKeys(state, *request); }));
  });
  if (!reservation) return;
  auto answers = service.primary->ask(Deadline(call).ctx, {.timeToLive = *request});
  if (!answers) return call.end(statusOf(answers.error()));
#if STAGE >= AUTH
  const Error error =  // the leader may know keys that this member does not have yet
      checkKeys(service, call.request().credentials, answers->timeToLive.keys);
  if (error) return call.end(statusOf(error));
#endif
  answers->timeToLive.header.revision = service.revision();
  answerWithin(service, call, std::move(answers->timeToLive), reservation);
}

void answerLeases(const Service& service, grpc::Call& call) {
#if STAGE >= AUTH
  const Error error = checkAllLeases(service, call.request().credentials);
  if (error) return call.end(statusOf(error));
#endif
  pb::LeaseLeasesResponse response;
  const auto reservation = buildOrReject(service, call, [&](auto& budget) {
    service.backend.read([&](const apply::State& state) {
      if (!budget.reserve(state.leases.size() * apply::responseCost(0))) return;
      response.header.revision = state.kv.currentRev();
      for (const auto& [id, lease] : state.leases) response.leases.push_back({id});
    });
  });
  if (reservation) answerWithin(service, call, std::move(response), reservation);
}

KeepAlives::KeepAlives(Service service)
    : service_(service),
      streams_(service),
      thread_([this] { run(); }),
      forwarder_([this] { forwardBatches(); }) {}

KeepAlives::~KeepAlives() {
  thread_.join();
  forwarder_.join();
}

void KeepAlives::run() {
  std::set<Streams::Id> ready;  // streams to read when no batch is in flight
  while (auto news = streams_.wait(hasResult_)) {
    ready.merge(news->woken);
    for (const Streams::Id id : news->gone) ready.erase(id);
    if (results_.size() > 0) {
      respond(*results_.recv());
      ready.insert(senders_.begin(), senders_.end());  // they may have half-closed
      senders_.clear();
    }
    if (senders_.empty()) startBatch(std::exchange(ready, {}));
  }
  batches_.close();
}

// A half-closed stream ends only after all of its keep-alives have been answered.
void KeepAlives::startBatch(const std::set<Streams::Id>& ready) {
  Questions batch;
  for (const Streams::Id id : ready) {
    const std::size_t before = senders_.size();
    receive(id, batch);
    if (senders_.size() == before && streams_.hasSaidAll(id)) streams_.end(id, {});
  }
  if (!senders_.empty()) batches_.send(std::move(batch));
}

// A client that does not read its responses gets backpressure. Once the batch is full,
// each stream still adds one keep-alive, so that a busy stream cannot starve the others.
void KeepAlives::receive(Streams::Id id, Questions& batch) {
  if (streams_.withRoom(id) == nullptr) return;
  while (const auto message = streams_.receive(id)) {
    const auto request = pb::unmarshal<pb::LeaseKeepAliveRequest>(*message);
    if (!request) return streams_.end(id, statusOf(request.error()));
#if STAGE >= AUTH
    const grpc::Credentials& credentials = streams_.find(id)->request().credentials;
    const Error error = checkKeepAlive(service_, credentials, request->id);
    if (error) return streams_.end(id, statusOf(error));
#endif
    batch.keepAlives.push_back(*request);
    senders_.push_back(id);
    if (senders_.size() >= kMaxBatchKeepAlives) return;
  }
}

void KeepAlives::respond(const Result<Answers>& answers) {
  RAFT_CHECK(!answers || answers->keepAlives.size() == senders_.size(),
             "the leader answers every keep-alive of a batch");
  for (std::size_t i = 0; i < senders_.size(); ++i) {
    if (!answers) {
      streams_.end(senders_[i], statusOf(answers.error()));
    } else if (grpc::Call* call = streams_.find(senders_[i])) {
      call->push(pb::marshal(answers->keepAlives[i]));
    }
  }
}

// The header is read before the renewal, so that a successful response never carries a
// revision at which the lease was already revoked.
void KeepAlives::forwardBatches() {
  while (const std::optional<Questions> batch = batches_.recv()) {
    const pb::ResponseHeader header = service_.header(service_.revision());
    const auto [ctx, cancel] = csp::withTimeout({}, raftnet::kRequestTimeout);
    Result<Answers> answers = service_.primary->ask(ctx, *batch);
    cancel();
    if (answers) {
      for (pb::LeaseKeepAliveResponse& each : answers->keepAlives) each.header = header;
    }
    results_.send(std::move(answers));
    csp::select(csp::send(hasResult_, csp::Unit(), [] {}), csp::otherwise([] {}));
  }
}

}  // namespace etcdserver
