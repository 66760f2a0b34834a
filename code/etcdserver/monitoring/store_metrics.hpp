// The metrics of raftetcd's version, store, leases and watchers.
//
// etcd: metrics.go in server/storage/mvcc and in server/lease. Tested by
// etcdserver/monitoring/metrics_test.cpp.
#pragma once

#include <string>

#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// Returns these metrics in Prometheus's text format. Any thread may call it.
std::string storeMetricsOf(const Service& service);

}  // namespace etcdserver
