// Tested by etcdserver/leases_test.cpp.
#include "etcdserver/leases.hpp"

#include <algorithm>
#include <limits>
#include <variant>

namespace etcdserver {
namespace {

constexpr std::size_t kMostKeepAlives =
    20'000;  // keep-alives; and one more for each stream

}  // namespace

// etcd raises the time when it applies the entry. Here no flag decides what an entry
// does.
void complete(pb::Request& request, std::uint64_t id, const kv::Flags& flags) {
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
  auto answers = service.primary->ask(Deadline(call).ctx, {.timeToLive = *request});
  if (!answers) return call.end(statusOf(answers.error()));
  answers->timeToLive.header.revision = service.revision();
  service.answer(call, std::move(answers->timeToLive));
}

void answerLeases(const Service& service, grpc::Call& call) {
  service.answer(call, service.backend.read([](const apply::State& state) {
    pb::LeaseLeasesResponse response{.header = {.revision = state.kv.currentRev()}};
    for (const auto& [id, lease] : state.leases) response.leases.push_back({id});
    return response;
  }));
}

void KeepAlives::run() {
  while (const auto news = streams_.wait()) {
    Questions questions;
    std::vector<Streams::Id> askers;  // one for each keep-alive
    for (const Streams::Id id : news->woken) listen(id, questions, askers);
    if (!askers.empty()) renew(questions, askers);
    for (const Streams::Id id : news->woken) {
      if (streams_.hasSaidAll(id)) streams_.end(id, {});
    }
  }
}

// Whoever doesn't read its answers is not listened to.
void KeepAlives::listen(Streams::Id id, Questions& questions,
                        std::vector<Streams::Id>& askers) {
  if (streams_.withRoom(id) == nullptr) return;
  while (const auto message = streams_.receive(id)) {
    const auto request = pb::unmarshal<pb::LeaseKeepAliveRequest>(*message);
    if (!request) return streams_.end(id, statusOf(request.error()));
    questions.keepAlives.push_back(*request);
    askers.push_back(id);
    if (askers.size() >= kMostKeepAlives) return streams_.wake(id);
  }
}

void KeepAlives::renew(const Questions& questions,
                       const std::vector<Streams::Id>& askers) {
  const pb::ResponseHeader header = service_.header(service_.revision());
  const auto [ctx, cancel] = csp::withTimeout({}, kv::kRequestTimeout);
  Result<Answers> answers = service_.primary->ask(ctx, questions);
  cancel();
  for (std::size_t i = 0; i < askers.size(); ++i) {
    if (!answers) streams_.end(askers[i], statusOf(answers.error()));
    grpc::Call* call = streams_.find(askers[i]);
    if (call == nullptr) continue;
    answers->keepAlives[i].header = header;
    call->push(pb::marshal(answers->keepAlives[i]));
  }
}

}  // namespace etcdserver
