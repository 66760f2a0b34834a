// The routes that read and write keys. Tested by kv/api_test.cpp.
#include "kv/api.hpp"

#if STAGE >= API
#include <algorithm>
#endif
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "kv/state_api.hpp"
#include "kv/store_metrics.hpp"
#include "raftdaemon/admin_api.hpp"
#include "raftnet/batcher.hpp"
#include "raftnet/responses.hpp"
#if STAGE >= API
#include "server/offer.hpp"
#endif
#include "server/propose.hpp"

namespace kv {
namespace {

using raftdaemon::Flags;
using raftnet::Batcher;
using raftnet::HttpCall;
using raftnet::HttpRequest;
using raftnet::HttpResponse;
using raftnet::WorkClass;
using server::Error;
using server::RequestType;

constexpr std::string_view kKeys = "/kv/";

constexpr const char* kPaths =
    R"(PUT /kv/KEY                  set the key to the request body
DELETE /kv/KEY               delete the key
GET /kv/KEY                  read the key; ?serializable reads locally and may be stale
GET /keys                    list keys; optional: ?prefix=P&after=KEY&limit=N
GET /snapshot                download a backup for `raftkv snapshot restore`
)";

using Pool = std::shared_ptr<raftnet::WorkerPool>;
using Queue = std::shared_ptr<Batcher<HttpCall>>;

// While some workers wait for Raft, another one takes the requests that have arrived.
Queue newBatchingQueue(const Pool& pool, WorkClass workClass,
                       Batcher<HttpCall>::Serve serve) {
  const raftnet::BatchOptions options{workClass, 4, raftnet::kMaxBatchBytes};
  return std::make_shared<Batcher<HttpCall>>(pool, options, std::move(serve));
}

// For requests whose cost grows with the store. They are served one at a time.
Queue newSlowQueue(const Pool& pool,
                   const std::function<HttpResponse(const HttpRequest&)>& respond) {
  const raftnet::BatchOptions options{.workClass = WorkClass::Slow};
  const auto serve = [respond](auto calls) {
    calls.front().answer(respond(calls.front().request()));
  };
  const Queue queue = std::make_shared<Batcher<HttpCall>>(pool, options, serve);
#if STAGE >= API
  return raftdaemon::withoutDeparted(queue);
#else
  return queue;
#endif
}

Change changeIn(HttpRequest& request) {
  Change change{.key = request.path.substr(kKeys.size())};
  if (request.method == "PUT") change.value = std::move(request.body);
  return change;
}

HttpResponse get(const HttpRequest& request, const Store& store) {
  const auto value = store.get(request.path.substr(kKeys.size()));
  if (!value) return raftnet::textResponse(404, "key not found");
  return {.body = *value, .type = "application/octet-stream"};
}

// Records the metrics first, because answer() destroys the request.
void answerAll(std::vector<HttpCall>& calls, server::Server& server,
               const std::function<HttpResponse(HttpRequest&)>& answerOf) {
  const auto now = csp::Clock::now();
  for (HttpCall& call : calls) {
    HttpRequest& request = call.request();
    const RequestType type = request.method == "PUT"   ? RequestType::Put
                             : request.method == "GET" ? RequestType::Range
                                                       : RequestType::DeleteRange;
    HttpResponse response = answerOf(request);
    server.metrics().answered(type, response.status < 500, now - request.came);
    call.answer(std::move(response));
  }
}

#if STAGE >= API
// Proposes `together`, which has one change for each call, and waits until it is applied.
// A call whose client leaves before the event loop takes the entry is removed from both.
base::Result<csp::Unit> offerChanges(const csp::Context& ctx, server::Server& server,
                                     Store& store, Request& together,
                                     std::vector<HttpCall>& calls) {
  const auto isDeparted = [&](const HttpCall& call) {
    return server.hasLeft(call.request(), call.request().came);
  };
  const auto dropDeparted = [&] {
    for (auto i = std::ssize(calls); i-- > 0;) {
      const auto call = calls.begin() + i;
      if (!isDeparted(*call)) continue;
      call->answer(raftnet::responseFor(base::Errc::Canceled));
      calls.erase(call);
      together.changes.erase(together.changes.begin() + i);
    }
    return !calls.empty();
  };
  return server::offerAndWait(
      ctx, server, store.applied, together.id,
      [&] { return together.encode(server.format()); },
      [&] { return std::ranges::none_of(calls, isDeparted); }, dropDeparted);
}

#endif
Queue newWriters(const Pool& pool, server::Server& server, Store& store) {
  const auto ids = std::make_shared<server::RequestIds>(server.status().id);
  const auto write = [&server, &store, ids](std::vector<HttpCall> calls) {
    const raftnet::Deadline deadline(calls.front().request());
    Request together{.id = ids->next()};
    for (HttpCall& call : calls) together.changes.push_back(changeIn(call.request()));
#if STAGE >= API
    const auto applied = offerChanges(deadline.ctx, server, store, together, calls);
#else
    const auto applied =
        server::proposeAndWait(deadline.ctx, server, store.applied, together.id,
                               together.encode(server.format()));
#endif
    answerAll(calls, server,
              [&](HttpRequest&) { return raftnet::responseFor(applied.error()); });
  };
  return newBatchingQueue(pool, WorkClass::Consensus, write);
}

Queue newReaders(const Pool& pool, server::Server& server, Store& store) {
  const auto read = [&server, &store](std::vector<HttpCall> calls) {
    const raftnet::Deadline deadline(calls.front().request());
    const Error error = server.linearizableReadNotify(deadline.ctx);
    answerAll(calls, server, [&](HttpRequest& request) {
      return error ? raftnet::responseFor(error) : get(request, store);
    });
  };
  return newBatchingQueue(pool, WorkClass::Consensus, read);
}

// Returns the error response for a put that would exceed the quota.
std::optional<HttpResponse> quotaError(const HttpCall& call, const Flags& flags,
                                       const Store& store) {
  if (flags.quotaBytes <= 0 || call.request().method != "PUT") return std::nullopt;
  const auto most = static_cast<std::uint64_t>(flags.quotaBytes);
  if (store.size().bytes + call.size() <= most) return std::nullopt;
  return raftnet::textResponse(
      507, "storage quota exceeded: delete keys, or raise --quota-backend-bytes");
}

// The parameter alone asks for a local read, but `?serializable=false` must not get one.
bool isSerializable(const HttpRequest& request) {
  const auto found = request.query.find("serializable");
  if (found == request.query.end()) return false;
  return !std::set<std::string>{"false", "False", "FALSE", "0", "no"}.contains(
      found->second);
}

}  // namespace

raftnet::HttpServer::Handle newApi(const Flags& flags, server::Server& server,
                                   Store& store, std::function<bool()> isDataDeleted) {
  const Pool pool = std::make_shared<raftnet::WorkerPool>();
  const auto metrics = [flags, &store] { return metricsOf(flags, store); };
  const auto others = raftdaemon::newMemberApi(
      flags, server, {.paths = kPaths, .metrics = metrics, .workers = pool});
#if STAGE >= API
  const Queue writers = raftdaemon::withoutDeparted(
      newWriters(pool, server, store),
      [&server](const auto& request) { return server.hasLeft(request, request.came); });
  const Queue readers = raftdaemon::withoutDeparted(newReaders(pool, server, store));
#else
  const Queue writers = newWriters(pool, server, store);
  const Queue readers = newReaders(pool, server, store);
#endif
  const Queue local = newBatchingQueue(pool, WorkClass::Short, [&store](auto calls) {
    for (HttpCall& call : calls) call.answer(get(call.request(), store));
  });
  const Queue listings =
      newSlowQueue(pool, [&server, &store](const HttpRequest& request) {
        return answerKeys(request, server, store);
      });
  const Queue backups = newSlowQueue(pool, [&server](const HttpRequest& request) {
    return answerSnapshot(request, server);
  });
  return [=, &store](HttpCall call) {
    const HttpRequest& request = call.request();
    const bool isRead = request.method == "GET";
    if (isRead && request.path == "/keys") return listings->add(std::move(call));
    if (isRead && request.path == "/snapshot") return backups->add(std::move(call));
    if (!request.path.starts_with(kKeys)) return others(std::move(call));
    if (!isRead && request.method != "PUT" && request.method != "DELETE") {
      return call.answer(raftnet::notFound());
    }
    if (!isRead && isDataDeleted && isDataDeleted()) {
      return call.answer(raftnet::textResponse(507, raftdaemon::kDataDeleted));
    }
    if (auto refusal = quotaError(call, flags, store)) return call.answer(*refusal);
    const auto& read = isSerializable(request) ? local : readers;
    (isRead ? read : writers)->add(std::move(call));
  };
}

raftnet::HttpServer::Handle newApi(const std::string& name, server::Server& server,
                                   Store& store) {
  return newApi(Flags{.name = name}, server, store);
}

}  // namespace kv
