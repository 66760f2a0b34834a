// Statistics: counts the keys of a store and the operations on it, for the metrics.
//
// The counts are not part of the replicated state. The counts of operations start at zero
// in each process, and include the entries that the member replays from its log.
//
// etcd: server/storage/mvcc/metrics_txn.go. Tested by
// etcdserver/monitoring/metrics_test.cpp.
#pragma once

#include <cstdint>

#include "apply/apply.hpp"
#include "csp/machine.hpp"

namespace backend {

/// The counters of one store. Any thread may call countRead() and counts(), but only one
/// thread at a time may call the other functions.
class Statistics {
 public:
  /// The values of the counters.
  struct Counts {
    std::uint64_t keys = 0;      ///< The keys that exist at the current revision.
    std::uint64_t putBytes = 0;  ///< The size of all keys and values that were put.
    std::uint64_t puts = 0;
    std::uint64_t deletes = 0;  ///< Delete operations, and keys of revoked leases.
    std::uint64_t ranges = 0;
    std::uint64_t txns = 0;  ///< Requests that executed more than one operation.
    std::uint64_t grants = 0;
    std::uint64_t revocations = 0;
  };

  /// Counts the operations of a range or a read-only transaction.
  void countRead(const apply::pb::Response& response) { countOperations(response, 0); }

  /// Counts the entry that has just been applied to `kv` with this response.
  void countEntry(const mvcc::Store& kv, const apply::pb::Response& response);

  /// Counts the keys of `kv`, which has replaced the previous store.
  void countRestoredKeys(const mvcc::Store& kv);

  Counts counts() const;  ///< Returns the current values.

 private:
  using Count = csp::Atomic<std::uint64_t>;

  void countOperations(const apply::pb::Response& response, std::uint64_t deletedKeys);

  std::int64_t countedRev_ = 1;  // keys_ includes the records up to this revision
  Count keys_ = 0;
  Count putBytes_ = 0;
  Count puts_ = 0;
  Count deletes_ = 0;
  Count ranges_ = 0;
  Count txns_ = 0;
  Count grants_ = 0;
  Count revocations_ = 0;
};

}  // namespace backend
