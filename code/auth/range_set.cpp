// Tested by auth/range_set_test.cpp.
#include "auth/range_set.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/check.hpp"

namespace auth {

Interval intervalOf(std::string_view key, std::string_view rangeEnd) {
  // Appending a zero byte gives the smallest key that is greater than `key`.
  if (rangeEnd.empty()) return {std::string(key), std::string(key) + '\0'};
  if (rangeEnd == std::string_view("\0", 1)) return {std::string(key), std::nullopt};
  return {std::string(key), std::string(rangeEnd)};
}

bool isValidPermissionRange(std::string_view key, std::string_view rangeEnd) {
  return !key.empty() && !intervalOf(key, rangeEnd).endsBy(key);
}

RangeSet::RangeSet(std::vector<Interval> intervals) {
  std::ranges::sort(intervals, {}, &Interval::begin);
  for (Interval& next : intervals) {
    RAFT_CHECK(!next.endsBy(next.begin), "an interval of a set contains a key");
    Interval* last = intervals_.empty() ? nullptr : &intervals_.back();
    if (last == nullptr || (last->end && *last->end < next.begin)) {
      intervals_.push_back(std::move(next));
    } else if (last->end && !next.endsBy(*last->end)) {
      last->end = std::move(next.end);
    }
  }
}

const Interval* RangeSet::find(std::string_view key) const {
  const auto after = std::ranges::upper_bound(intervals_, key, {}, &Interval::begin);
  if (after == intervals_.begin() || std::prev(after)->endsBy(key)) return nullptr;
  return &*std::prev(after);
}

// `next` is the first key that is not yet known to be covered. Each round moves it to the
// end of an interval that contains it, so no interval is used twice.
bool covers(std::span<const RangeSet* const> sets, const Interval& wanted) {
  std::string_view next = wanted.begin;
  do {
    const Interval* found = nullptr;
    for (const RangeSet* set : sets) {
      found = set->find(next);
      if (found != nullptr) break;
    }
    if (found == nullptr) return false;
    if (!found->end) return true;
    next = *found->end;
  } while (!wanted.endsBy(next));
  return true;
}

}  // namespace auth
