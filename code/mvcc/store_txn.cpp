// The store operations that transactions need: several changes in one revision, and reads
// with a limit.
//
// etcd: server/storage/mvcc/kvstore_txn.go. Tested by mvcc/store_txn_test.cpp.
#include "mvcc/store.hpp"

namespace mvcc {

void Store::together(const std::function<void()>& write) {
  if (next_) return write();  // a nested call shares the outer call's revision
  next_ = Revision{.main = currentRev_ + 1};
  write();
  next_.reset();
}

// Only a change advances currentRev_, so a transaction without changes uses no revision.
Revision Store::takeRevision() {
  const Revision taken = next_.value_or(Revision{.main = currentRev_ + 1});
  if (next_) ++next_->sub;
  currentRev_ = taken.main;
  return taken;
}

Result<RangeResult> Store::rangeKeys(const KeyRange& keys, std::int64_t atRev,
                                     std::size_t limit) const {
  const auto found = view(keys, atRev, limit);
  if (!found) return found.error();
  RangeResult copies{.count = found->count};
  for (const KeyValue* kv : found->kvs) copies.kvs.push_back(*kv);
  return copies;
}

Result<RangeView> Store::view(const KeyRange& keys, std::int64_t atRev,
                              std::size_t limit) const {
  const auto revision = readable(atRev);
  if (!revision) return revision.error();
  RangeView found;
  for (auto i = index_.lower_bound(keys.key); i != index_.end(); ++i) {
    if (!keys.has(i->first)) break;
    const auto at = i->second.get(*revision);
    if (!at) continue;
    ++found.count;
    if (found.kvs.size() < limit) found.kvs.push_back(&bucket_.at(*at));
  }
  return found;
}

#if STAGE >= DATABASE_FILE
// Deleted keys count too, because they stay in the index until they are compacted.
std::size_t Store::countIndexed(const KeyRange& keys, std::size_t limit) const {
  std::size_t count = 0;
  for (auto i = index_.lower_bound(keys.key); i != index_.end(); ++i) {
    if (count == limit || !keys.has(i->first)) break;
    ++count;
  }
  return count;
}

#endif
}  // namespace mvcc
