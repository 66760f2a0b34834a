// Restores a store from its records. The index is not saved, so it is rebuilt here.
//
// etcd: restore in server/storage/mvcc/kvstore.go. Tested by mvcc/bucket_test.cpp.
#include <algorithm>
#include <tuple>
#include <utility>

#include "mvcc/store.hpp"

namespace mvcc {

// The newest changes may have been deletions whose tombstones a compaction has removed.
// In that case only the compaction revision shows which revision the store had reached
// (etcd#17780). etcd may also have stopped during a compaction, so the constructor
// repeats the compaction.
Store::Store(Bucket bucket, std::int64_t compactRev) : bucket_(std::move(bucket)) {
  for (const auto& [at, kv] : bucket_) {
    index_[kv.key].add(at);
    currentRev_ = at.revision.main;
  }
  currentRev_ = std::max(currentRev_, compactRev);
  if (compactRev >= 0) std::ignore = compact(compactRev);
}

}  // namespace mvcc
