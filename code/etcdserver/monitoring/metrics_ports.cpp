// Opens the metrics ports, and restricts them to the monitoring routes. Tested by
// etcdserver/listeners_test.cpp.
#include "etcdserver/monitoring/metrics_ports.hpp"

#include <string>
#include <utility>

#include "raftdaemon/listeners.hpp"

namespace etcdserver {
namespace {

bool isMonitoringRequest(const raftnet::HttpRequest& request) {
  const std::string& path = request.path;
  const auto isAtOrBelow = [&](const std::string& route) {
    return path == route || path.starts_with(route + "/");
  };
  return request.method == "GET" && (path == "/metrics" || path == "/health" ||
                                     isAtOrBelow("/livez") || isAtOrBelow("/readyz"));
}

}  // namespace

std::vector<std::unique_ptr<raftnet::HttpServer>> openMetricsPorts(
    const raftdaemon::Flags& flags, const raftnet::HttpServer::Handle& handle) {
  const auto filter = [handle](raftnet::HttpCall call) {
    if (isMonitoringRequest(call.request())) return handle(std::move(call));
    call.answer({.status = 404,
                 .body = "this port serves only GET /metrics, /health, /livez and "
                         "/readyz\n"});
  };
  return raftdaemon::listenForHttp(
      raftdaemon::listenAddresses("--listen-metrics-urls", flags.listenMetricsUrl),
      flags.clientTls, filter);
}

}  // namespace etcdserver
