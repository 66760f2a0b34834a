// RangeSet: the keys that one role may read or write, and the test whether several such
// sets together cover a range.
//
// Invariant: the intervals of a set are sorted, and no two of them overlap or touch.
//
// etcd: server/auth/range_perm_cache.go, which keeps two interval trees for each user.
// Tested by auth/range_set_test.cpp.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace auth {

/// The keys from `begin` up to, but not including, `end`.
struct Interval {
  std::string begin = {};
  std::optional<std::string> end = {};  ///< Absent if the interval has no upper bound.

  /// Returns whether the interval ends at or before `key`.
  bool endsBy(std::string_view key) const { return end && *end <= key; }
};

/// Converts a range of etcd's API. An empty `rangeEnd` means the single key `key`, and a
/// `rangeEnd` of one zero byte means every key from `key` on.
Interval intervalOf(std::string_view key, std::string_view rangeEnd);

/// Returns whether a permission may have this range, which must contain at least one key.
bool isValidPermissionRange(std::string_view key, std::string_view rangeEnd);

/// An immutable set of keys, stored as intervals.
class RangeSet {
 public:
  RangeSet() = default;

  /// Builds the union of `intervals`, none of which may be empty.
  explicit RangeSet(std::vector<Interval> intervals);

  /// Returns the interval that contains `key`, or null. The set owns the result.
  const Interval* find(std::string_view key) const;

 private:
  std::vector<Interval> intervals_;
};

/// Returns whether every key of `wanted` is in at least one of `sets`. An interval that
/// ends at or before its first key counts as that key alone. etcd does the same, but also
/// rejects some reversed intervals, depending on the shape of its tree.
bool covers(std::span<const RangeSet* const> sets, const Interval& wanted);

}  // namespace auth
