// The metrics of calls: grpc_server_* and the bytes exchanged with clients.
//
// grpc::Session counts the calls that arrive as gRPC. A JSON call is counted under the
// same method, as in etcd, whose gateway turns it into a gRPC call. The calls that a
// member makes to itself, for locks and elections, are not counted.
//
// etcd: server/etcdserver/api/v3rpc/grpc.go. Tested by
// etcdserver/monitoring/metrics_test.cpp.
#pragma once

#include <string>

#include "grpc/call.hpp"
#include "grpc/call_stats.hpp"

namespace etcdserver {

/// Returns zeroed counters for every method of etcd's API, including the methods that
/// raftetcd rejects as unimplemented.
grpc::CallStats newCallStats(bool measuresLatency);

/// Returns a call that forwards to the JSON call `call` and counts it in `stats`, which
/// must outlive the result.
grpc::CallPtr counted(grpc::CallPtr call, grpc::CallStats& stats);

/// Returns the metrics of `stats` in Prometheus's text format. `stats` must come from
/// newCallStats.
std::string metricsOf(const grpc::CallStats& stats);

}  // namespace etcdserver
