// Store: the keys, their current values, and their earlier values.
//
// No record is overwritten. A put adds a record under the next revision, a delete adds a
// tombstone, and an index lists the records of each key. A read can therefore ask for any
// revision, and later changes do not affect its result. This is multi-version concurrency
// control (MVCC).
//
// Compaction limits the growth of the history: it removes the records that only reads
// before a given revision would need, and such reads then fail with Errc::Compacted.
//
// Not thread-safe. etcd: server/storage/mvcc/kvstore.go. Tested by mvcc/store_test.cpp,
// mvcc/history_test.cpp and mvcc/hash_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#if STAGE >= DATABASE_FILE
#include "mvcc/bucket.hpp"
#endif
#include "mvcc/error.hpp"
#include "mvcc/key_index.hpp"
#include "mvcc/key_value.hpp"
#include "mvcc/revision.hpp"
#if STAGE >= DATABASE_FILE
#include "mvcc/tree_index.hpp"
#endif

namespace mvcc {

using base::Result;

/// The half-open range of keys [key, end).
struct KeyRange {
  std::string key = {};
  /// If empty, the range is `key` alone. If one zero byte, the range has no upper bound.
  std::string end = {};

  /// Returns whether the range contains the key `other`.
  bool has(std::string_view other) const;
};

#if STAGE >= APPLY
/// The first keys of a range, and the total number of keys in the range.
struct RangeResult {
  std::vector<KeyValue> kvs = {};
  std::int64_t count = 0;
};

/// A RangeResult that points into the store. It is valid until the store changes.
struct RangeView {
  std::vector<const KeyValue*> kvs = {};
  std::int64_t count = 0;
};

#endif
#if STAGE >= DATABASE_FILE
/// The number of records that one slice of a compaction visits by default.
inline constexpr std::size_t kMaxRecordsPerSlice = 1000;

#endif
/// A key-value store that keeps the earlier versions of each key.
class Store {
 public:
#if STAGE >= DATABASE_FILE
  Store() = default;

  /// Restores a store from its records and its compaction revision, which is -1 if the
  /// store was never compacted.
  Store(Bucket bucket, std::int64_t compactRev);

  const Bucket& bucket() const { return bucket_; }  ///< Returns all records.

  /// Chooses whether compact() leaves the removal of records to compactSlice(). By
  /// default, compact() removes them before it returns.
  void deferRemoval(bool defers) { defersRemoval_ = defers; }

  /// Visits at most `maxRecords` compacted records and removes the obsolete ones. Returns
  /// whether another slice is needed.
  bool compactSlice(std::size_t maxRecords = kMaxRecordsPerSlice);

  /// Returns the revision of the last compaction whose records are all removed, or -1.
  std::int64_t finishedCompactRev() const { return finishedCompactRev_; }

  /// Returns whether compacted records may still be waiting for their removal.
  bool isCompacting() const { return finishedCompactRev_ < compactRev_; }

  /// Returns how many index entries a read of `keys` visits, but at most `limit`.
  std::size_t countIndexed(const KeyRange& keys, std::size_t limit) const;

#endif
  /// Sets the value of `key`, with `lease` unless that is 0. Returns the new revision.
  std::int64_t put(const std::string& key, base::Bytes value, std::int64_t lease = 0);

  /// Deletes the keys of a range in one revision, and returns their number. If the range
  /// contains no keys, the revision does not change.
  std::int64_t deleteRange(const KeyRange& keys);

  /// Returns the keys of a range as they were at `atRev`; 0 means the current revision.
  Result<std::vector<KeyValue>> range(const KeyRange& keys, std::int64_t atRev = 0) const;
#if STAGE >= APPLY

  /// Like range(), but returns at most `limit` keys, together with the total count.
  Result<RangeResult> rangeKeys(const KeyRange& keys, std::int64_t atRev,
                                std::size_t limit) const;

  /// Finds the same keys as rangeKeys, but copies none of them.
  Result<RangeView> view(const KeyRange& keys, std::int64_t atRev = 0,
                         std::size_t limit = SIZE_MAX) const;

  /// Calls `write` and gives all of its changes the same main revision. Reads inside
  /// `write` see those changes.
  void together(const std::function<void()>& write);
#endif

  /// Discards the history before `atRev`. The revision `atRev` itself remains readable.
  Error compact(std::int64_t atRev);

  /// Returns a hash of all changes up to `atRev`; 0 means the current revision. Members
  /// that applied the same changes and compacted at the same revision return the same
  /// hash. etcd: HashKV.
  Result<std::uint32_t> hashByRev(std::int64_t atRev = 0) const;

  /// Returns the revision of the latest change.
  std::int64_t currentRev() const { return currentRev_; }
  /// Returns the revision of the last compaction, the oldest readable revision, or -1.
  std::int64_t compactRev() const { return compactRev_; }
  std::size_t size() const { return bucket_.size(); }  ///< Returns the number of records.

 private:
  Result<std::int64_t> readable(std::int64_t atRev) const;
  void add(BucketKey at, KeyValue kv);
#if STAGE >= APPLY
  Revision takeRevision();
#endif

#if STAGE >= DATABASE_FILE
  // The removal that is in progress: see compaction.cpp.
  struct Pass {
    std::int64_t revision = 0;
    BucketKey next = {};  // the first record that the pass has not visited
  };
  bool keepsAfterCompaction(const std::string& key, BucketKey at, std::int64_t revision);

  // A copy shares nearly all of the bucket and the index, so copying a Store is cheap.
  Bucket bucket_;
  TreeIndex index_;
  bool defersRemoval_ = false;
  std::optional<Pass> pass_;
  std::int64_t finishedCompactRev_ = -1;
#else
  std::map<BucketKey, KeyValue> bucket_;
  std::map<std::string, KeyIndex, std::less<>> index_;
#endif
  std::int64_t currentRev_ = 1;
  std::int64_t compactRev_ = -1;  // -1 until the first compaction
#if STAGE >= APPLY
  std::optional<Revision> next_;  // the next change's revision, inside together()
#endif
};

}  // namespace mvcc
