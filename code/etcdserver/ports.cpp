// Opens the client ports, routes their HTTP requests, and drains them before a shutdown,
// while the member still runs Raft.
//
// etcd: Close in server/embed/etcd.go. Tested by etcdserver/v3_server_test.cpp,
// etcdserver/gateway/gateway_test.cpp and etcdserver/shutdown_test.cpp.
#include "etcdserver/ports.hpp"

#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>
#include <tuple>

#include "csp/select.hpp"
#include "csp/timer.hpp"
#if STAGE >= JOIN_ETCD
#include "etcdserver/peers/mixed_cluster.hpp"
#endif
#include "etcdserver/client_listeners.hpp"
#include "etcdserver/gateway/gateway.hpp"
#include "etcdserver/monitoring/call_metrics.hpp"
#include "etcdserver/monitoring/metrics_ports.hpp"
#include "etcdserver/monitoring/store_metrics.hpp"
#include "etcdserver/services/diagnostics.hpp"
#include "etcdserverpb/names.hpp"
#include "raftdaemon/listeners.hpp"
#include "raftdaemon/metrics.hpp"

namespace etcdserver {
namespace {

// The gRPC size limit is this many bytes above the request limit, so that a slightly
// oversized request gets etcd's error text instead of gRPC's.
constexpr std::size_t kSlack = 512U << 10U;

raftnet::HttpResponse objectResponse(int status, const nlohmann::ordered_json& object) {
  return raftnet::jsonResponse(status, object.dump());
}

std::shared_ptr<grpc::Totals> newTotals(const Service& service) {
  const backend::ResponseMemory& memory = service.backend.responseMemory();
  return std::shared_ptr<grpc::Totals>(new grpc::Totals{
      .limits = withStreamLimit({.message = service.flags.maxRequestBytes + kSlack},
                                service.flags),
      .kindOf =
          [](std::string_view path) {
            return kindOf(isOfGateway(path) ? methodOfRoute(path) : path);
          },
      .isReservedMemoryNeeded = [&memory] { return memory.hasWaiters(); },
      .stats = newCallStats(service.flags.extensiveMetrics)});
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
  const auto serveHttp = [this](raftnet::HttpCall call) {
    if (access_.admit(call)) take(std::move(call));
  };
  auto http = raftnet::HttpServer::withoutPort(
      serveHttp, grpc::maxBodyBytes(totals_->limits), totals_->maxConnections);
  if (!http) raftdaemon::failToListen(flags.listenClientUrl, http.error());
  http_ = *std::move(http);
  http_->passRejections();
  const grpc::Handlers handlers{
      .call = [this](grpc::CallPtr call) { dispatch(std::move(call)); },
      .http = [this](int socket) { http_->adopt(socket); },
      .closeIdleHttp = [this] { http_->closeIdle(); },
      .describeHttp = [this](int socket, bool tls) { access_.describe(socket, tls); },
      .http2 = serveHttp,
      .setHttpClient = [this](int socket, auto its) { http_->setClient(socket, its); }};
  servers_ = openClientListeners(flags, handlers, totals_);
  metricsPorts_ =
      openMetricsPorts(flags, [this](raftnet::HttpCall call) { take(std::move(call)); });
  announcer_ = csp::Thread([this] { announce(); });
}

Ports::~Ports() {
  announcer_.join();
}

// Streams end only after the transfer, so that their clients do not reach another member
// during the election. Every short call that is running now has ended by the deadline.
void Ports::drain() {
  constexpr std::chrono::milliseconds kDrainPollInterval{5};
  const csp::TimePoint deadline = csp::fromNow(raftnet::kRequestTimeout);
  http_->drain();
  for (const auto& server : servers_) server->drain();
  service_.server.tryTransferLeadershipOnShutdown();
  *service_.isDraining = true;
  const auto isDrained = [](const auto& server) { return server->isDrained(); };
  while (!std::ranges::all_of(servers_, isDrained) || v3_.hasInnerCalls()) {
    if (csp::Clock::now() >= deadline) {
      return service_.server.peer().logger(
          raft::Level::Warning,
          "some client requests have not finished in time; stopping anyway");
    }
    std::ignore = csp::after(kDrainPollInterval).recv();
  }
}

void Ports::dispatch(grpc::CallPtr call) {
#if STAGE >= AUTH
  v3_.takeFromClient(std::move(call));
#else
  v3_.take(std::move(call));
#endif
}

void Ports::take(raftnet::HttpCall call) {
  const std::string& path = call.request().path;
  if (isOfGateway(path) && service_.flags.enableGrpcGateway) {
    if (call.http2Stream() != nullptr) {  // the session has taken the stream's slots
      return passOn(std::move(call), [this](grpc::CallPtr its) {
        dispatch(counted(std::move(its), totals_->stats));
      });
    }
    return passOn(
        std::move(call), [this](grpc::CallPtr its) { takeHttp1Json(std::move(its)); },
        [this] { return takeHttp1Slot(); });
  }
#if STAGE >= AUTH
  guard_.take(std::move(call));
#else
  route(std::move(call));
#endif
}

void Ports::route(raftnet::HttpCall call) {
  const std::string& path = call.request().path;
  if (path == "/debug/vars") return metrics_.add(std::move(call));
  if (path == "/metrics") return metrics_.add(std::move(call));
  if (isProbePath(path)) return livezAndReadyz_.take(std::move(call));
  if (path == "/health" || path == "/version") return probes_.add(std::move(call));
  others_(std::move(call));
}

// Over HTTP/1, a long-lived JSON call occupies a whole connection.
grpc::Slot Ports::takeHttp1Slot() {
  return totals_->longLivedConnections.take(grpc::CallKind::LongLived);
}

// The gateway itself takes the slot for a stream of several keep-alives.
void Ports::takeHttp1Json(grpc::CallPtr call) {
  call = counted(std::move(call), totals_->stats);
  if (kindOf(call->request().method) == grpc::CallKind::LongLived) {
    const grpc::Slot slot = takeHttp1Slot();
    if (!slot) {
      return call->end({grpc::Code::ResourceExhausted, "etcdserver: too many requests"});
    }
    call->holdUntilSent(slot);
  }
  dispatch(std::move(call));
}

void Ports::answer(raftnet::HttpCall call) {
  const raftnet::HttpRequest& request = call.request();
  if (request.method != "GET") {
    call.responseHeaders().emplace_back("Allow", "GET");
    return call.answer(raftnet::textResponse(405, "Method Not Allowed"));
  }
  if (request.path == "/debug/vars") return call.answer(debugVars(service_));
  if (request.path == "/metrics") {
    return call.answer({.body = metrics(), .type = "text/plain; version=0.0.4"});
  }
  if (request.path == "/version") {
#if STAGE >= JOIN_ETCD
    const auto [server, cluster] = clientVersions(service_.server);
    return call.answer(objectResponse(
        200, {{"etcdserver", server}, {"etcdcluster", cluster}, {"storage", cluster}}));
#else
    return call.answer(objectResponse(
        200, {{"etcdserver", rafthttp::kVersion}, {"etcdcluster", rafthttp::kVersion}}));
#endif
  }
  for (const auto& [id, alarm] : service_.backend.summary().alarms) {
    const std::string name = nameOf(alarm);
    if (isExcluded(request, name)) continue;
    return call.answer(
        objectResponse(503, {{"health", "false"}, {"reason", "ALARM " + name}}));
  }
  others_(std::move(call));
}

std::string Ports::metrics() const {
  std::string lines =
      raftdaemon::metricsOf(service_.flags, service_.server) + storeMetricsOf(service_);
#if STAGE >= JOIN_ETCD
  lines += corruption_.metrics();
#endif
  return lines + metricsOf(totals_->stats);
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
