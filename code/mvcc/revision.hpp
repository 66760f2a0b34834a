// Revision: the number that a change of the store has, and by which it is found again.
//
// Each change of the store takes the next main revision. A deletion may take several keys
// at once: they share it, and `sub` tells them apart. The first change has the revision
// 2, as in etcd: an empty store is at 1.
//
// etcd: server/storage/mvcc/revision.go. Tested by mvcc/revision_test.cpp.
#pragma once

#include <compare>
#include <cstdint>
#if STAGE >= DATABASE_FILE
#include <optional>
#endif
#include <string>
#if STAGE >= DATABASE_FILE
#include <string_view>
#endif

namespace mvcc {

/// When a key was changed. The order of revisions is the order of changes.
struct Revision {
  std::int64_t main = 0;  ///< of the change
  std::int64_t sub = 0;   ///< of the key, among those that were changed with it; from 0

  auto operator<=>(const Revision&) const = default;
};

/// A revision, and whether it took the key away: such a change is called a tombstone.
struct BucketKey {
  Revision revision = {};
  bool isTombstone = false;

  auto operator<=>(const BucketKey&) const = default;

  /// As etcd's database has it: both numbers with the highest byte first, so that bytes
  /// have the order of revisions, and a `t` behind a tombstone.
  std::string encode() const;
#if STAGE >= DATABASE_FILE

  static std::optional<BucketKey> decode(std::string_view bytes);  ///< if they are one
#endif
};

}  // namespace mvcc
