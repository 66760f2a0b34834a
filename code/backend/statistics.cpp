// Tested by etcdserver/monitoring/metrics_test.cpp.
#include "backend/statistics.hpp"

#include <string>
#include <variant>

#include "base/check.hpp"

namespace backend {
namespace {

struct Operations {
  std::uint64_t puts = 0;
  std::uint64_t deletes = 0;
  std::uint64_t ranges = 0;

  // A response has one part for each executed operation, even if its records are omitted.
  template <class Variant>
  void add(const Variant& response) {
    if (std::holds_alternative<apply::pb::PutResponse>(response)) ++puts;
    if (std::holds_alternative<apply::pb::DeleteRangeResponse>(response)) ++deletes;
    if (std::holds_alternative<apply::pb::RangeResponse>(response)) ++ranges;
    if (const auto* txn = std::get_if<apply::pb::TxnResponse>(&response)) {
      for (const apply::pb::ResponseOp& step : txn->responses) add(step.response);
    }
  }
};

void increase(csp::Atomic<std::uint64_t>& count, std::uint64_t amount) {
  if (amount > 0) count.fetch_add(amount, std::memory_order_relaxed);
}

}  // namespace

// As in etcd, revoking a lease counts as one delete operation for each of its keys.
void Statistics::countOperations(const apply::pb::Response& response,
                                 std::uint64_t deletedKeys) {
  Operations done;
  done.add(response);
  if (std::holds_alternative<apply::pb::LeaseGrantResponse>(response)) {
    increase(grants_, 1);
  }
  if (std::holds_alternative<apply::pb::LeaseRevokeResponse>(response)) {
    increase(revocations_, 1);
    done.deletes = deletedKeys;
  }
  increase(puts_, done.puts);
  increase(deletes_, done.deletes);
  increase(ranges_, done.ranges);
  if (done.puts + done.deletes + done.ranges > 1) increase(txns_, 1);
}

// Only the records tell whether a put has created its key: the first version is 1.
void Statistics::countEntry(const mvcc::Store& kv, const apply::pb::Response& response) {
  std::uint64_t created = 0;
  std::uint64_t deleted = 0;
  std::uint64_t putBytes = 0;
  const mvcc::Bucket& bucket = kv.bucket();
  for (auto i = bucket.lowerBound({{countedRev_ + 1, 0}}); i != bucket.end(); ++i) {
    const auto& [at, record] = *i;
    if (at.isTombstone) {
      ++deleted;
      continue;
    }
    if (record.version == 1) ++created;
    putBytes += record.key.size() + record.value.size();
  }
  countedRev_ = kv.currentRev();
  const std::uint64_t keys = keys_.load(std::memory_order_relaxed) + created;
  RAFT_CHECK(deleted <= keys, "only a key that was counted can be deleted");
  keys_.store(keys - deleted, std::memory_order_relaxed);
  increase(putBytes_, putBytes);
  countOperations(response, deleted);
}

void Statistics::countRestoredKeys(const mvcc::Store& kv) {
  const auto all = kv.view({.key = "", .end = std::string(1, '\0')}, 0, 0);
  RAFT_CHECK(all, "the current revision is always readable");
  keys_ = static_cast<std::uint64_t>(all->count);
  countedRev_ = kv.currentRev();
}

Statistics::Counts Statistics::counts() const {
  return {keys_, putBytes_, puts_, deletes_, ranges_, txns_, grants_, revocations_};
}

}  // namespace backend
