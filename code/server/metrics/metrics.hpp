// Metrics: the counters and histograms that a member updates as it runs. Current values,
// such as the leader's ID, are not stored here but queried on demand.
//
// etcd: metrics.go in server/etcdserver, in its api/rafthttp and in server/storage/wal.
// Tested by server/metrics/metrics_test.cpp and kv/metrics_test.cpp.
#pragma once

#include <array>
#include <cstddef>
#include <map>

#include "csp/thread_safety.hpp"
#include "raft/util.hpp"
#include "server/metrics/histogram.hpp"

namespace server {

/// The types of client requests, with etcd's names.
enum class RequestType : std::uint8_t {
  Range,
  Put,
  DeleteRange,
  Txn,
  ReadonlyTxn,
  Compaction,
  LeaseGrant,
  LeaseRevoke,
  Alarm,
};

/// The name of each RequestType, in the order of the enumerators.
inline constexpr std::array kRequestTypeNames = {
    "Range",      "Put",        "DeleteRange", "Txn",  "ReadonlyTxn",
    "Compaction", "LeaseGrant", "LeaseRevoke", "Alarm"};

/// The counters and histograms of one member. Any thread may update them.
struct Metrics {
  using Count = csp::Atomic<std::uint64_t>;

  Histogram walSync;       ///< The fsync latency of the write-ahead log.
  Histogram snapshotSync;  ///< The fsync latency of snapshot files.
  Count walBytes = 0;      ///< The bytes written to the write-ahead log.
  Count leaderChanges = 0;
  Count proposalsPending = 0;  ///< Proposals whose callers are waiting.
  Count proposalsFailed = 0;

  /// Request latency, indexed by RequestType and then by success (1) or failure (0).
  std::array<std::array<Histogram, 2>, kRequestTypeNames.size()> requests;

  /// Records the latency of a finished request. `isGranted` is true if it succeeded.
  void answered(RequestType type, bool isGranted, csp::Duration took) {
    requests[static_cast<std::size_t>(type)][isGranted ? 1 : 0].add(took);
  }

  /// The metrics of one peer.
  struct OfPeer {
    std::uint64_t sendFailures = 0;
    Histogram roundTrip{std::chrono::microseconds(100), 16};
  };

  /// Calls `use` with the metrics of `peer` under a lock, and returns its result.
  template <class Use>
  auto with(raft::NodeId peer, Use use) {
    const csp::MutexLock lock(lock_);
    return use(peers_[peer]);
  }

 private:
  csp::AnnotatedMutex lock_;
  std::map<raft::NodeId, OfPeer> peers_ RAFT_GUARDED_BY(lock_);
};

}  // namespace server
