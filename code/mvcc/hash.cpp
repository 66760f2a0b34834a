// HashKV: the hash that members compare to check that their stores have not diverged.
//
// The hash must not depend on how many compacted records a member has removed so far, or
// on the member's version. Among the records up to the compaction revision, the hash
// therefore covers only values that were still current at the requested revision. It
// skips their tombstones, because older versions of etcd remove one more tombstone.
//
// etcd: server/storage/mvcc/hash.go. Tested by mvcc/hash_test.cpp.
#include <algorithm>

#include "base/crc32c.hpp"
#include "mvcc/store.hpp"

namespace mvcc {

Result<std::uint32_t> Store::hashByRev(std::int64_t atRev) const {
  const auto revision = readable(atRev);
  if (!revision) return revision.error();

  const bool isAnythingLeft =
      std::any_of(index_.begin(), index_.end(),
                  [&](const auto& key) { return key.second.get(*revision).has_value(); });
  const auto counts = [&](const BucketKey& at, const KeyValue& kv) {
    if (at.revision.main > compactRev_) return true;
    // get() never returns a tombstone, or a record that is waiting to be removed.
    const auto key = index_.find(kv.key);
    return key != index_.end() &&
           key->second.get(isAnythingLeft ? *revision : compactRev_) == at;
  };

  std::uint32_t sum = base::crc32c(0, "key");  // the name of the bucket in the database
  for (const auto& [at, kv] : bucket_) {
    if (at.revision.main > *revision) break;
    if (counts(at, kv)) sum = base::crc32c(base::crc32c(sum, at.encode()), kv.encode());
  }
  return sum;
}

}  // namespace mvcc
