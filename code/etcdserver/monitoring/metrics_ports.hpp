// The ports of --listen-metrics-urls, which serve monitoring routes and nothing else.
//
// These ports often have no TLS, so that a kubelet or Prometheus needs no certificate.
//
// Invariant: no request at such a port can read a key or change the cluster.
//
// etcd: serveMetrics in server/embed/etcd.go. Tested by etcdserver/listeners_test.cpp.
#pragma once

#include <memory>
#include <vector>

#include "raftdaemon/flags.hpp"
#include "raftnet/http_server.hpp"

namespace etcdserver {

/// Starts one server for each address in --listen-metrics-urls. GET requests for
/// /metrics, /health, /livez and /readyz go to `handle`, and all others get status 404.
/// Exits the program if an address cannot be bound.
std::vector<std::unique_ptr<raftnet::HttpServer>> openMetricsPorts(
    const raftdaemon::Flags& flags, const raftnet::HttpServer::Handle& handle);

}  // namespace etcdserver
