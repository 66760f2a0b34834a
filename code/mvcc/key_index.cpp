// The changes of one key. Tested by mvcc/key_index_test.cpp.
#include "mvcc/key_index.hpp"

#include <algorithm>

#include "base/check.hpp"

namespace mvcc {

void KeyIndex::add(BucketKey change) {
#if STAGE >= APPLY
  RAFT_CHECK(changes_.empty() || changes_.back().revision < change.revision,
             "a key never changes in the past");
#else
  RAFT_CHECK(changes_.empty() || changes_.back().revision.main < change.revision.main,
             "a key changes once in a revision, and never in the past");
#endif
  changes_.push_back(change);
}

std::optional<BucketKey> KeyIndex::get(std::int64_t atRev) const {
  const auto after = firstAfter(atRev);
  if (after == changes_.begin()) return std::nullopt;  // the key did not exist yet
  const BucketKey last = *std::prev(after);
  return last.isTombstone ? std::nullopt : std::optional(last);
}

// The last change at or before `atRev` is kept, because it holds the key's value at that
// revision. A tombstone is kept only if its revision is exactly `atRev`, because a
// watcher that starts at that revision must still receive the deletion.
std::vector<BucketKey> KeyIndex::compact(std::int64_t atRev) {
  auto kept = firstAfter(atRev);
  if (kept != changes_.cbegin()) {
    const BucketKey last = *std::prev(kept);
    if (!last.isTombstone || last.revision.main == atRev) --kept;
  }
  const Changes gone(changes_.cbegin(), kept);
  changes_.erase(changes_.cbegin(), kept);
  if (changes_.size() < changes_.capacity() / 2) changes_.shrink_to_fit();
  return gone;
}

#if STAGE >= DATABASE_FILE
bool KeyIndex::contains(BucketKey change) const {
  return std::ranges::binary_search(changes_, change);
}

#endif
KeyIndex::Changes::const_iterator KeyIndex::firstAfter(std::int64_t atRev) const {
  return std::ranges::partition_point(
      changes_, [&](const BucketKey& change) { return change.revision.main <= atRev; });
}

}  // namespace mvcc
