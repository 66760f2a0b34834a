// Prober: measures the round-trip time to each peer.
//
// It sends a probe to each peer every few seconds. The peer responds without using its
// disk or Raft, so the result is the network latency alone. If a peer is slow although
// its round-trip time is short, check its disk.
//
// etcd: probing_status.go in server/etcdserver/api/rafthttp. Tested by
// server/metrics/metrics_test.cpp.
#pragma once

#include "csp/context.hpp"
#include "csp/thread_safety.hpp"
#include "csp/timer.hpp"
#include "rafthttp/caller.hpp"
#include "server/membership/cluster.hpp"
#include "server/metrics/metrics.hpp"

namespace server {

/// Probes the peers on its own thread until it is stopped. The constructor's arguments
/// must outlive it.
class Prober {
 public:
  Prober(const rafthttp::Config& config, const Cluster& cluster, Metrics& metrics,
         csp::Duration interval);
  ~Prober() { stop(); }
  Prober(const Prober&) = delete;

  void stop();  ///< Stops probing and joins the thread. It may be called repeatedly.

 private:
  void run();
  void probe(const MemberInfo& peer);

  const rafthttp::Config& config_;
  const Cluster& cluster_;
  Metrics& metrics_;
  const csp::Duration interval_;
  const csp::Cancellable until_ = csp::withCancel({});
  csp::AnnotatedMutex lock_;
  rafthttp::Caller* caller_ RAFT_GUARDED_BY(lock_) = nullptr;  // for the probe in flight
  csp::Thread thread_;
};

}  // namespace server
