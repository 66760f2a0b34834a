// Bucket: a store's records in the order of their revisions, in a way that makes a copy
// cheap.
//
//   [256 records] [256 records] [256 records] [17]
//    never changed again, and shared by copies  ours
//
// New records come at the end, and old ones never change. So a full chunk is never
// written to again, and a copy of the bucket shares it. Whoever has a copy reads it on
// any thread, without a lock, for as long as it takes: compaction makes new chunks, and
// the old ones go with their last reader.
//
// etcd has the same from a read transaction of its database. Tested by
// mvcc/bucket_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "mvcc/key_value.hpp"
#include "mvcc/revision.hpp"

namespace mvcc {

/// A value: what is done to one leaves its copies alone.
class Bucket {
 public:
  using Record = std::pair<BucketKey, KeyValue>;  ///< a change, and what it left

  /// For loops over all records.
  struct Iterator {
    const Bucket* bucket;
    std::size_t chunk;
    std::size_t record;

    const Record& operator*() const {
      return bucket->chunk(chunk)[record];
    }                        ///< this one
    Iterator& operator++();  ///< to the next
    bool operator==(const Iterator&) const = default;
  };
  Iterator begin() const { return {this, 0, 0}; }                        ///< the oldest
  Iterator end() const { return {this, full_.size(), newest_.size()}; }  ///< behind all
#if STAGE >= WATCH
  Iterator from(std::int64_t revision) const;  ///< the oldest of it, or of a later one
#endif

  void emplace(BucketKey at, KeyValue kv);  ///< newer than all others
  const KeyValue& at(BucketKey key) const;  ///< it has to be there
  void erase(std::vector<BucketKey> gone);  ///< in any order

  std::size_t size() const { return size_; }      ///< how many records
  std::uint64_t bytes() const { return bytes_; }  ///< that they take in the database
  std::uint64_t sum() const { return sum_; }      ///< the same for the same records

 private:
  using Chunk = std::vector<Record>;

  const Chunk& chunk(std::size_t i) const {
    return i < full_.size() ? *full_[i] : newest_;
  }
  Chunk without(const Chunk& chunk, const std::vector<BucketKey>& gone);
  void count(const Record& record, int times);

  std::vector<std::shared_ptr<const Chunk>> full_;  // none is empty
  Chunk newest_;
  std::size_t size_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t sum_ = 0;
};

}  // namespace mvcc
