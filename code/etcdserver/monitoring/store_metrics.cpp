// Formats the metrics of the version, the store, the leases and the watchers. Tested by
// etcdserver/monitoring/metrics_test.cpp.
#include "etcdserver/monitoring/store_metrics.hpp"

#include "base/text.hpp"
#if STAGE >= JOIN_ETCD
#include "etcdserver/peers/mixed_cluster.hpp"
#endif
#if STAGE >= LEASE
#include "etcdserver/peers/primary.hpp"
#endif
#include "raftdaemon/metrics.hpp"
#include "rafthttp/version.hpp"

namespace etcdserver {
namespace {

using base::text;
using raftdaemon::metricLines;

std::string versionMetrics([[maybe_unused]] const Service& service) {
#if STAGE >= JOIN_ETCD
  const auto [server, cluster] = clientVersions(service.server);
#else
  // All members report the same etcd version, so it is also the version of the cluster.
  const std::string_view server = rafthttp::kVersion;
  const std::string_view cluster = server;
#endif
  return metricLines("gauge", "etcd_server_version", 1,
                     text("server_version=\"", server, "\"")) +
         metricLines(
             "gauge", "etcd_cluster_version", 1,
             text("cluster_version=\"", cluster.substr(0, cluster.rfind('.')), "\""));
}

std::string sizeMetrics(const Service& service) {
  const std::int64_t size = service.size();
  std::string lines =
      metricLines("gauge", "etcd_mvcc_db_total_size_in_bytes", size) +
      metricLines("gauge", "etcd_mvcc_db_total_size_in_use_in_bytes", size) +
      metricLines("gauge", "etcd_debugging_mvcc_current_revision", service.revision()) +
      metricLines("gauge", "etcd_debugging_mvcc_compact_revision",
                  service.backend.summary().compactRev);
  // Alerts divide by the quota, so it is omitted if there is none.
  if (service.quota() > 0) {
    lines += metricLines("gauge", "etcd_server_quota_backend_bytes", service.quota());
  }
  return lines;
}

#if STAGE >= LEASE
std::string operationMetrics(const Service& service) {
  const backend::Statistics::Counts counts = service.backend.statistics.counts();
  return metricLines("gauge", "etcd_debugging_mvcc_keys_total", counts.keys) +
         metricLines("gauge", "etcd_debugging_mvcc_total_put_size_in_bytes",
                     counts.putBytes) +
         metricLines("counter", "etcd_mvcc_put_total", counts.puts) +
         metricLines("counter", "etcd_mvcc_delete_total", counts.deletes) +
         metricLines("counter", "etcd_mvcc_range_total", counts.ranges) +
         metricLines("counter", "etcd_mvcc_txn_total", counts.txns) +
         metricLines("counter", "etcd_debugging_lease_granted_total", counts.grants) +
         metricLines("counter", "etcd_debugging_lease_revoked_total", counts.revocations);
}

std::string leaseMetrics(const Service& service) {
  return metricLines("gauge", "raftkv_leases", service.backend.summary().leaseCount) +
         metricLines("counter", "etcd_debugging_lease_renewed_total",
                     service.primary->renewals()) +
         metricLines("counter", "etcd_debugging_server_lease_expired_total",
                     service.primary->expiries());
}

#endif
#if STAGE >= WATCH
std::string watchMetrics(const Service& service) {
  const auto [streams, watchers, unsynced] =
      service.backend.withWatchers([](auto& all, auto&) { return all.census(); });
  return metricLines("gauge", "etcd_debugging_mvcc_watch_stream_total", streams) +
         metricLines("gauge", "etcd_debugging_mvcc_watcher_total", watchers) +
         metricLines("gauge", "etcd_debugging_mvcc_slow_watcher_total", unsynced);
}

#endif
#if STAGE >= AUTH
std::string authMetrics(const Service& service) {
  return metricLines("gauge", "etcd_debugging_auth_revision",
                     service.backend.authStore()->revision());
}

#endif
constexpr std::string (*kMetricGroups[])(const Service&) = {
    versionMetrics,
#if STAGE >= LEASE
    operationMetrics, leaseMetrics,
#endif
#if STAGE >= WATCH
    watchMetrics,
#endif
#if STAGE >= AUTH
    authMetrics,
#endif
    sizeMetrics,
};

}  // namespace

std::string storeMetricsOf(const Service& service) {
  std::string lines;
  for (const auto group : kMetricGroups) lines += group(service);
  return lines;
}

}  // namespace etcdserver
