// KeyIndex: the revisions at which one key was changed.
//
//   colour:  2 put   4 put   5 tombstone   7 put
//
// At revision 4 this key had the value that was put at 4; at 5 and 6 the key did not
// exist. etcd splits the list after each tombstone, and calls the parts generations.
//
// etcd: server/storage/mvcc/key_index.go. Tested by mvcc/key_index_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "mvcc/revision.hpp"

namespace mvcc {

/// The changes of one key that have not been compacted, oldest first.
class KeyIndex {
 public:
  void add(BucketKey change);  ///< Appends a change, which must be the newest.

  /// Returns the put that holds the key's value at `atRev`, or nothing if the key did not
  /// exist at that revision.
  std::optional<BucketKey> get(std::int64_t atRev) const;

  /// Removes and returns the changes that no read at `atRev` or later needs.
  std::vector<BucketKey> compact(std::int64_t atRev);

  /// Returns whether the index lists no changes.
  bool isEmpty() const { return changes_.empty(); }
#if STAGE >= DATABASE_FILE

  /// Returns whether the index still lists `change`.
  bool contains(BucketKey change) const;
#endif

 private:
  using Changes = std::vector<BucketKey>;
  Changes::const_iterator firstAfter(std::int64_t atRev) const;

  Changes changes_;
};

}  // namespace mvcc
