// Revision: the number that identifies a change of the store.
//
// Each change of the store gets the next main revision. A deletion may remove several
// keys at once. Those keys share the main revision, and `sub` distinguishes them. As in
// etcd, an empty store is at revision 1, so the first change has revision 2.
//
// etcd: server/storage/mvcc/revision.go. Tested by mvcc/revision_test.cpp.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mvcc {

/// Identifies one change of one key. Revisions sort in the order of their changes.
struct Revision {
  std::int64_t main = 0;  ///< The revision of the whole store after the change.
  std::int64_t sub = 0;   ///< The key's position among the keys changed together, from 0.

  auto operator<=>(const Revision&) const = default;
};

/// The key of a record: its revision, and whether the record is a tombstone, which marks
/// the deletion of a key.
struct BucketKey {
  Revision revision = {};
  bool isTombstone = false;

  auto operator<=>(const BucketKey&) const = default;

  /// Returns the key in etcd's database format. Both numbers are big-endian, so that
  /// encoded keys sort in revision order, and a tombstone ends with `t`.
  std::string encode() const;
#if STAGE >= DATABASE_FILE

  /// Parses the result of encode(). Returns nothing if `bytes` is not a valid key.
  static std::optional<BucketKey> decode(std::string_view bytes);
#endif
};

}  // namespace mvcc
