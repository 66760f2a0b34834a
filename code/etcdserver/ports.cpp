// Tested by etcdserver/v3_server_test.cpp and etcdserver/gateway_test.cpp.
#include "etcdserver/ports.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "csp/select.hpp"
#include "etcdserver/gateway.hpp"
#include "etcdserverpb/names.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/listeners.hpp"
#include "raftdaemon/metrics.hpp"

namespace etcdserver {
namespace {

using base::text;

// The gRPC size limit is this many bytes above the request limit, so that a slightly
// oversized request gets etcd's error text instead of gRPC's.
constexpr std::size_t kSlack = 512U << 10U;

raftnet::HttpResponse objectResponse(int status, const nlohmann::ordered_json& object) {
  return raftnet::jsonResponse(status, object.dump());
}

std::shared_ptr<grpc::Totals> newTotals(const Service& service) {
  const backend::ResponseMemory& memory = service.backend.responseMemory();
  return std::shared_ptr<grpc::Totals>(new grpc::Totals{
      .limits = {.message = service.flags.maxRequestBytes + kSlack},
      .kindOf = kindOf,
      .isReservedMemoryNeeded = [&memory] { return memory.hasWaiters(); }});
}

}  // namespace

Ports::Ports(Service service, raftnet::HttpServer::Handle others)
    : service_(service),
      others_(std::move(others)),
      totals_(newTotals(service)),
      v3_(service),
      metrics_(service.workers, {}, [this](auto calls) { answer(std::move(calls[0])); }),
      probes_(service.workers, {}, [this](auto calls) { answer(std::move(calls[0])); }) {
  const raftdaemon::Flags& flags = service.flags;
  auto http = raftnet::HttpServer::withoutPort(
      [this](raftnet::HttpCall call) { take(std::move(call)); },
      totals_->limits.message / 3 * 4);  // base64 expands 3 bytes to 4
  if (!http) raftdaemon::failToListen(flags.listenClientUrl, http.error());
  http_ = *std::move(http);
  longLivedHttp_.emplace(http_->maxConnections());
  const grpc::Handlers handlers{
      .call = [this](grpc::CallPtr call) { v3_.take(std::move(call)); },
      .http = [this](int socket) { http_->adopt(socket); },
      .closeIdleHttp = [this] { http_->closeIdle(); }};
  for (const std::string& url : raftdaemon::urlsIn(flags.listenClientUrl)) {
    auto server = grpc::Server::open(url, handlers, totals_, flags.clientTls);
    if (!server) raftdaemon::failToListen(url, server.error());
    servers_.push_back(*std::move(server));
  }
  announcer_ = csp::Thread([this] { announce(); });
}

Ports::~Ports() {
  announcer_.join();
}

void Ports::take(raftnet::HttpCall call) {
  const std::string& path = call.request().path;
  if (isOfGateway(path)) {
    return passOn(
        std::move(call), [this](grpc::CallPtr its) { takeJson(std::move(its)); },
        [this] { return takeJsonSlot(); });
  }
  if (path == "/metrics") return metrics_.add(std::move(call));
  if (path == "/health" || path == "/version") return probes_.add(std::move(call));
  others_(std::move(call));
}

// A long-lived JSON call occupies a whole connection, of the port and of the HTTP server.
grpc::Slot Ports::takeJsonSlot() {
  constexpr grpc::CallKind kKind = grpc::CallKind::LongLived;
  const auto slots = std::make_shared<std::array<grpc::Slot, 2>>();
  *slots = {totals_->longLivedConnections.take(kKind), longLivedHttp_->take(kKind)};
  return std::ranges::count(*slots, nullptr) > 0 ? nullptr : slots;
}

// A JSON keep-alive has only one message, so it is short.
void Ports::takeJson(grpc::CallPtr call) {
  if (kindOf(call->request().method) == grpc::CallKind::LongLived) {
    const grpc::Slot slot = takeJsonSlot();
    if (!slot) {
      return call->end({grpc::Code::ResourceExhausted, "etcdserver: too many requests"});
    }
    call->holdUntilSent(slot);
  }
  v3_.take(std::move(call));
}

void Ports::answer(raftnet::HttpCall call) {
  const raftnet::HttpRequest& request = call.request();
  if (request.method != "GET") return call.answer(raftnet::notFound());
  if (request.path == "/metrics") {
    return call.answer({.body = metrics(), .type = "text/plain; version=0.0.4"});
  }
  if (request.path == "/version") {
    return call.answer(objectResponse(
        200, {{"etcdserver", rafthttp::kVersion}, {"etcdcluster", rafthttp::kVersion}}));
  }
  const auto excluded = request.query.find("exclude");
  for (const auto& [id, alarm] : service_.backend.summary().alarms) {
    const std::string name = nameOf(alarm);
    if (excluded != request.query.end() && excluded->second == name) continue;
    return call.answer(
        objectResponse(503, {{"health", "false"}, {"reason", "ALARM " + name}}));
  }
  others_(std::move(call));
}

std::string Ports::metrics() const {
  std::string lines = raftdaemon::metricsOf(service_.flags, service_.server);
  const auto gauge = [&](const char* name, std::int64_t value) {
    lines += text(raftdaemon::metricHeader("gauge", name), name, " ", value, "\n");
  };
  gauge("etcd_mvcc_db_total_size_in_bytes", service_.size());
  gauge("etcd_mvcc_db_total_size_in_use_in_bytes", service_.size());
  gauge("etcd_debugging_mvcc_current_revision", service_.revision());
  gauge("etcd_debugging_mvcc_compact_revision",
        service_.backend.readKeys([](auto& kv) { return kv.compactRev(); }));
#if STAGE >= WATCH
  const auto [streams, watchers, unsynced] =
      service_.backend.withWatchers([](auto& all, auto&) { return all.census(); });
  gauge("etcd_debugging_mvcc_watch_stream_total", static_cast<std::int64_t>(streams));
  gauge("etcd_debugging_mvcc_watcher_total", static_cast<std::int64_t>(watchers));
  gauge("etcd_debugging_mvcc_slow_watcher_total", static_cast<std::int64_t>(unsynced));
#endif
  if (service_.quota() > 0) gauge("etcd_server_quota_backend_bytes", service_.quota());
  return lines;
}

// Logs etcd's readiness message, for which scripts wait, once a leader exists and this
// member has published its client URLs.
void Ports::announce() const {
  server::Server& server = service_.server;
  const auto isKnown = [&](const server::MemberInfo& member) {
    return member.id == server.peer().id && !member.clientUrls.empty();
  };
  while (server.lead() == raft::kNone ||
         std::ranges::none_of(server.members(), isKnown)) {
    const bool hasStopped = csp::select(
        csp::recv(server.done(), [] { return true; }),
        csp::recv(csp::after(std::chrono::milliseconds(20)), [] { return false; }));
    if (hasStopped) return;
  }
  server.peer().logger(raft::Level::Info, "ready to serve client requests");
}

}  // namespace etcdserver
