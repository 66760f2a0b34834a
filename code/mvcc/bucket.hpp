// Bucket: a store's records in revision order, kept so that a copy is cheap.
//
//   [256 records] [256 records] [256 records] [17 records]
//   '------- sealed, shared by copies ------' private to this copy
//
// New records are appended, and old records never change. A full chunk is therefore
// sealed: it is never written again, and all copies of the bucket share it. Any thread
// can read its own copy without a lock. Erasing builds new chunks, and an old chunk is
// freed when the last copy that uses it is destroyed.
//
// etcd gets the same effect from a read transaction of its database. Tested by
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

/// A value type: changing a Bucket never affects its copies.
class Bucket {
 public:
  using Record = std::pair<BucketKey, KeyValue>;  ///< A change and its result.

  /// Visits the records in revision order. Changing the bucket invalidates the iterator.
  struct Iterator {
    const Bucket* bucket;
    std::size_t chunk;
    std::size_t record;

    /// Returns the record.
    const Record& operator*() const { return bucket->chunk(chunk)[record]; }
    Iterator& operator++();  ///< Moves to the next record.
    bool operator==(const Iterator&) const = default;
  };

  /// Returns the oldest record.
  Iterator begin() const { return {this, 0, 0}; }

  /// Marks the end of the records.
  Iterator end() const { return {this, sealed_.size(), newest_.size()}; }

  /// Returns the oldest record that is not older than `key`.
  Iterator lowerBound(BucketKey key) const;
#if STAGE >= WATCH

  /// Returns the oldest record of `revision` or of a later revision.
  Iterator from(std::int64_t revision) const { return lowerBound({{revision, 0}}); }
#endif

  /// Appends a record, which must be newer than all others.
  void emplace(BucketKey at, KeyValue kv);

  /// Returns the record at `key`, which must exist.
  const KeyValue& at(BucketKey key) const;

  /// Removes the listed records, which may be in any order. The cost is proportional to
  /// the number of records between the oldest and the newest of them.
  void erase(std::vector<BucketKey> gone);

  std::size_t size() const { return size_; }  ///< Returns the number of records.
  /// Returns the size of the records in the database file, in bytes.
  std::uint64_t bytes() const { return bytes_; }
  /// Returns the sum of the records' checksums.
  std::uint64_t sum() const { return sum_; }

 private:
  using Chunk = std::vector<Record>;
  struct Sealed {
    explicit Sealed(Chunk chunk);

    BucketKey last;  // kept here so that a search need not visit the chunks
    std::shared_ptr<const Chunk> records;
  };

  const Chunk& chunk(std::size_t i) const {
    return i < sealed_.size() ? *sealed_[i].records : newest_;
  }
  void count(const Record& record, int times);

  std::vector<Sealed> sealed_;  // no sealed chunk is empty
  Chunk newest_;
  std::size_t size_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t sum_ = 0;
};

}  // namespace mvcc
