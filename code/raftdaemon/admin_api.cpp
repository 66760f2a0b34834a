// Tested by kv/api_test.cpp.
#include "raftdaemon/admin_api.hpp"

#include <memory>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>
#include <vector>

#include "raftdaemon/health.hpp"
#include "raftdaemon/members_api.hpp"
#include "raftdaemon/metrics.hpp"
#include "raftnet/batcher.hpp"
#include "raftnet/responses.hpp"
#include "server/membership/json_text.hpp"
#if STAGE >= API
#include "server/offer.hpp"
#endif

namespace raftdaemon {
namespace {

using raftnet::Batcher;
using raftnet::HttpCall;
using raftnet::WorkClass;

constexpr const char* kMemberPaths =
    R"(GET /members                 list the members
POST /members                add a member: {"name": "four", "peerURLs": ["http://h:2380"]}
                             with "isLearner": true, it does not vote until promoted
PUT /members/ID              change a member's URL: {"peerURLs": ["http://h:2380"]}
DELETE /members/ID           remove a member
POST /members/ID/promote     promote a learner to a voting member
GET /status                  show this member's Raft state
GET /health                  check that this member can serve requests
GET /metrics                 show metrics in the Prometheus text format
GET /events?since=N          list recent Raft messages and role changes after event N
)";

std::string status(const std::string& name, const server::Server& server) {
  auto said = nlohmann::json::parse(raft::marshalJSON(server.status()));
  said["name"] = name;
  said["members"] = nlohmann::json::parse(membersToJson(server.members()));
  if (const auto state = server.stateHash()) {
    said["stateHash"] = {{"applied", state->applied}, {"hash", raft::hex(state->hash)}};
  }
  return server::jsonText(said);
}

raftnet::HttpResponse answer(const raftnet::HttpRequest& request, const Flags& flags,
                             server::Server& server, const ApplicationInfo& application) {
  const std::string& path = request.path;
  if (path.starts_with("/members")) return answerMembers(request, server);
  if (request.method != "GET") return raftnet::notFound();
  if (path == "/") return {.body = application.paths + kMemberPaths};
  if (path == "/status") return raftnet::jsonResponse(200, status(flags.name, server));
  if (path == "/events") {
    std::uint64_t since = 0;
    const auto told = request.query.find("since");
    if (told != request.query.end()) std::istringstream(told->second) >> since;
    return raftnet::jsonResponse(200, server.events().since(since));
  }
  if (path != "/metrics") return raftnet::notFound();
  return {.body = metricsOf(flags, server) + application.metrics(),
          .type = "text/plain; version=0.0.4"};
}

}  // namespace

#if STAGE >= API
HttpQueue withoutDeparted(
    const HttpQueue& queue,
    const std::function<bool(const raftnet::HttpRequest&)>& hasLeft) {
  const auto sweep = [queue, hasLeft] {
    const auto isDeparted = [&](const HttpCall& call) { return hasLeft(call.request()); };
    for (HttpCall& call : queue->extract(isDeparted)) {
      call.answer(raftnet::responseFor(base::Errc::Canceled));
    }
  };
  const auto timer = std::make_shared<csp::RepeatingTimer>(server::kMaxOfferTime, sweep);
  return {timer, queue.get()};  // the result owns the timer, which owns the queue
}

#endif
raftnet::HttpServer::Handle newMemberApi(const Flags& flags, server::Server& server,
                                         const ApplicationInfo& application) {
  const auto serve = [&server, flags, application](std::vector<HttpCall> calls) {
    for (HttpCall& call : calls) {
      call.answer(answer(call.request(), flags, server, application));
    }
  };
  const auto check = [&server](auto calls) { answerHealth(std::move(calls), server); };
  const auto newQueue = [&](raftnet::BatchOptions options, Batcher<HttpCall>::Serve use) {
    const auto queue =
        std::make_shared<Batcher<HttpCall>>(application.workers, options, std::move(use));
#if STAGE >= API
    if (options.workClass != WorkClass::Short) return withoutDeparted(queue);
#endif
    return queue;
  };
  const auto readers = newQueue({WorkClass::Short, 2}, serve);
  const auto changes = newQueue({WorkClass::Slow, 4}, serve);
  const auto health = newQueue({WorkClass::Consensus, 1, raftnet::kMaxBatchBytes}, check);
  return [=](HttpCall call) {
    const raftnet::HttpRequest& request = call.request();
    if (request.method != "GET") return changes->add(std::move(call));
    if (request.path != "/health") return readers->add(std::move(call));
    if (!isLocalHealthCheck(request)) return health->add(std::move(call));
    std::vector<HttpCall> local;  // it never blocks, so it needs no worker
    local.push_back(std::move(call));
    check(std::move(local));
  };
}

}  // namespace raftdaemon
