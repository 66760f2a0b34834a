// Changes, reads and compaction. Tested by mvcc/store_test.cpp and mvcc/history_test.cpp.
#include "mvcc/store.hpp"

#include <utility>

namespace mvcc {

bool KeyRange::has(std::string_view other) const {
  using namespace std::string_view_literals;
  if (end.empty()) return other == key;
  return other >= key && (end == "\0"sv || other < end);
}

std::int64_t Store::put(const std::string& key, base::Bytes value, std::int64_t lease) {
#if STAGE >= APPLY
  const Revision next = takeRevision();
#else
  const Revision next{.main = ++currentRev_};
#endif
  KeyValue kv{.key = key,
              .createRevision = next.main,
              .modRevision = next.main,
              .version = 1,
              .value = std::move(value),
              .lease = lease};
  KeyIndex& changes = index_[key];
  if (const auto before = changes.get(currentRev_)) {
    const KeyValue& old = bucket_.at(*before);
    kv.createRevision = old.createRevision;
    kv.version = old.version + 1;
  }
  changes.add({.revision = next});
  bucket_.emplace(BucketKey{.revision = next}, std::move(kv));
  return currentRev_;
}

#if STAGE >= APPLY
std::int64_t Store::deleteRange(const KeyRange& keys) {
  std::vector<std::string> there;  // a tombstone needs no record, only the key
  for (auto i = index_.lower_bound(keys.key); i != index_.end(); ++i) {
    if (!keys.has(i->first)) break;
    if (i->second.get(currentRev_)) there.push_back(i->first);
  }
  together([&] {
    for (std::string& key : there) {
      add({.revision = takeRevision(), .isTombstone = true}, {.key = std::move(key)});
    }
  });
  return std::ssize(there);
}

#else
std::int64_t Store::deleteRange(const KeyRange& keys) {
  const std::vector<KeyValue> there = *range(keys);
  Revision next{.main = currentRev_ + 1};
  for (const KeyValue& kv : there) {
    add({.revision = next, .isTombstone = true}, {.key = kv.key});
    ++next.sub;
  }
  if (!there.empty()) currentRev_ = next.main;
  return next.sub;
}

#endif
void Store::add(BucketKey at, KeyValue kv) {
  index_[kv.key].add(at);
  bucket_.emplace(at, std::move(kv));
}

Result<std::vector<KeyValue>> Store::range(const KeyRange& keys,
                                           std::int64_t atRev) const {
  const auto revision = readable(atRev);
  if (!revision) return revision.error();
  std::vector<KeyValue> found;
  for (auto i = index_.lower_bound(keys.key); i != index_.end(); ++i) {
    if (!keys.has(i->first)) break;
    if (const auto at = i->second.get(*revision)) found.push_back(bucket_.at(*at));
  }
  return found;
}

Result<std::int64_t> Store::readable(std::int64_t atRev) const {
  if (atRev > currentRev_) return make_error_code(Errc::FutureRev);
  if (atRev <= 0) return currentRev_;
  if (atRev < compactRev_) return make_error_code(Errc::Compacted);
  return atRev;
}

Error Store::compact(std::int64_t atRev) {
  if (atRev <= compactRev_) return Errc::Compacted;
  if (atRev > currentRev_) return Errc::FutureRev;
  compactRev_ = atRev;
#if STAGE >= DATABASE_FILE
  while (!defersRemoval_ && compactSlice()) {
  }
#else
  for (auto i = index_.begin(); i != index_.end();) {
    for (const BucketKey& gone : i->second.compact(atRev)) bucket_.erase(gone);
    i = i->second.isEmpty() ? index_.erase(i) : std::next(i);
  }
#endif
  return {};
}

}  // namespace mvcc
