// Keys, values, and how the member is. Tested by kv/api_test.cpp.
#include "kv/api.hpp"

#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>
#include <vector>

#include "kv/answers.hpp"
#include "kv/desk.hpp"
#include "kv/health.hpp"
#include "kv/members_api.hpp"
#include "kv/metrics.hpp"
#include "kv/state_api.hpp"
#include "server/propose.hpp"

namespace kv {
namespace {

using server::Error;
using server::RequestType;

constexpr std::string_view kKeys = "/kv/";
constexpr std::size_t kTogether = 1U << 20U;  // bytes; one more request may come on top
constexpr std::size_t kAlone = 0;

constexpr const char* kPaths =
    R"(PUT /kv/KEY                  set the key to the request body
DELETE /kv/KEY               delete the key
GET /kv/KEY                  read the key; ?serializable reads locally and may be stale
GET /keys                    list keys; optional: ?prefix=P&after=KEY&limit=N
GET /snapshot                download a backup for `raftkv snapshot restore`
)";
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

// Clerks: while some wait for the disks, others gather what comes. There is room for all
// connections, so the server's thread never waits.
std::shared_ptr<Desk<Call>> newDesk(std::size_t most, Desk<Call>::Serve serve,
                                    int clerks = 4) {
  return std::make_shared<Desk<Call>>(clerks, most, kConnections, std::move(serve));
}

Change changeIn(HttpRequest& request) {
  Change change{.key = request.path.substr(kKeys.size())};
  if (request.method == "PUT") change.value = std::move(request.body);
  return change;
}

HttpResponse get(const HttpRequest& request, const Store& store) {
  const auto value = store.get(request.path.substr(kKeys.size()));
  if (!value) return line(404, "key not found");
  return {.body = *value, .type = "application/octet-stream"};
}

std::string status(const std::string& name, const server::Server& server) {
  auto said = nlohmann::json::parse(raft::marshalJSON(server.status()));
  said["name"] = name;
  said["members"] = nlohmann::json::parse(listOf(server.members()));
  if (const auto state = server.stateHash()) {
    said["stateHash"] = {{"applied", state->applied}, {"hash", raft::hex(state->hash)}};
  }
  return said.dump();
}

// What the application has to say besides.
struct Application {
  std::string paths = {};
  std::function<std::string()> metrics = [] { return std::string(); };
};

// Whatever is not about keys.
HttpResponse answer(const HttpRequest& request, const Flags& flags,
                    server::Server& server, const Application& application) {
  const std::string& path = request.path;
  if (path.starts_with("/members")) return answerMembers(request, server);
  if (request.method != "GET") return nobody();
  if (path == "/") return {.body = application.paths + kMemberPaths};
  if (path == "/status") return json(200, status(flags.name, server));
  if (path == "/events") {
    std::uint64_t since = 0;
    const auto told = request.query.find("since");
    if (told != request.query.end()) std::istringstream(told->second) >> since;
    return json(200, server.events().since(since));
  }
  if (path != "/metrics") return nobody();
  return {.body = metricsOf(flags, server) + application.metrics(),
          .type = "text/plain; version=0.0.4"};
}

HttpServer::Handle memberApi(const Flags& flags, server::Server& server,
                             const Application& application) {
  const auto serve = [&server, flags, application](std::vector<Call> calls) {
    for (Call& call : calls) {
      call.answer(answer(call.request(), flags, server, application));
    }
  };
  const auto readers = newDesk(kAlone, serve);
  const auto writers = newDesk(kAlone, serve);  // while nobody leads, they only wait
  const auto health = newDesk(
      kTogether, [&server](auto calls) { answerHealth(std::move(calls), server); }, 1);
  return [=](Call call) {
    const bool isRead = call.request().method == "GET";
    if (isRead && call.request().path == "/health") return health->add(std::move(call));
    (isRead ? readers : writers)->add(std::move(call));
  };
}

// Counts before it answers: then the request is gone.
void answerAll(std::vector<Call>& calls, server::Server& server,
               const std::function<HttpResponse(HttpRequest&)>& answerOf) {
  const auto now = csp::Clock::now();
  for (Call& call : calls) {
    HttpRequest& request = call.request();
    const RequestType type = request.method == "PUT"   ? RequestType::Put
                             : request.method == "GET" ? RequestType::Range
                                                       : RequestType::DeleteRange;
    HttpResponse response = answerOf(request);
    server.metrics().answered(type, response.status < 500, now - request.came);
    call.answer(std::move(response));
  }
}

std::shared_ptr<Desk<Call>> newWriters(server::Server& server, Store& store) {
  const auto ids = std::make_shared<server::RequestIds>(server.status().id);
  return newDesk(kTogether, [&server, &store, ids](std::vector<Call> calls) {
    const Deadline deadline(calls.front().request());
    Request together{.id = ids->next()};
    for (Call& call : calls) together.changes.push_back(changeIn(call.request()));
    const auto applied =
        server::proposeAndWait(deadline.ctx, server, store.applied, together.id,
                               together.encode(server.format()));
    answerAll(calls, server, [&](HttpRequest&) { return done(applied.error()); });
  });
}

std::shared_ptr<Desk<Call>> newReaders(server::Server& server, Store& store) {
  return newDesk(kTogether, [&server, &store](std::vector<Call> calls) {
    const Deadline deadline(calls.front().request());
    const Error error = server.linearizableReadNotify(deadline.ctx);
    answerAll(calls, server, [&](HttpRequest& request) {
      return error ? done(error) : get(request, store);
    });
  });
}

// Why this can't be written, whoever leads; or nothing.
std::optional<HttpResponse> refusalOf(const Call& call, const Flags& flags,
                                      const Store& store) {
  if (flags.quotaBytes <= 0 || call.request().method != "PUT") return std::nullopt;
  const auto most = static_cast<std::uint64_t>(flags.quotaBytes);
  if (store.size().bytes + call.size() <= most) return std::nullopt;
  return line(507, "storage quota exceeded: delete keys, or raise --quota-backend-bytes");
}

}  // namespace

HttpServer::Handle newMemberApi(const Flags& flags, server::Server& server) {
  return memberApi(flags, server, {});
}

HttpServer::Handle newMemberApi(const std::string& name, server::Server& server) {
  return newMemberApi(Flags{.name = name}, server);
}

HttpServer::Handle newApi(const Flags& flags, server::Server& server, Store& store) {
  const auto others = memberApi(
      flags, server,
      {.paths = kPaths, .metrics = [flags, &store] { return metricsOf(flags, store); }});
  const auto writers = newWriters(server, store);
  const auto readers = newReaders(server, store);
  const auto local = newDesk(kTogether, [&store](std::vector<Call> calls) {
    for (Call& call : calls) call.answer(get(call.request(), store));
  });
  const auto all = newDesk(
      kAlone,
      [&server, &store](std::vector<Call> calls) {
        HttpRequest& request = calls.front().request();
        calls.front().answer(request.path == "/keys" ? answerKeys(request, server, store)
                                                     : answerSnapshot(request, server));
      },
      1);
  return [=, &store](Call call) {
    const HttpRequest& request = call.request();
    const bool isRead = request.method == "GET";
    const bool isOfAll = request.path == "/keys" || request.path == "/snapshot";
    if (isRead && isOfAll) return all->add(std::move(call));
    if (!request.path.starts_with(kKeys)) return others(std::move(call));
    if (!isRead && request.method != "PUT" && request.method != "DELETE") {
      return call.answer(nobody());
    }
    if (auto refusal = refusalOf(call, flags, store)) return call.answer(*refusal);
    const auto& read = request.query.contains("serializable") ? local : readers;
    (isRead ? read : writers)->add(std::move(call));
  };
}

HttpServer::Handle newApi(const std::string& name, server::Server& server, Store& store) {
  return newApi(Flags{.name = name}, server, store);
}

}  // namespace kv
