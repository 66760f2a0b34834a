// Tests which change of a key is visible at a revision, and which survive a compaction.
#include "mvcc/key_index.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace mvcc {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

constexpr bool kGone = true;

// Put at 2 and 4, deleted at 5, put at 7, deleted at 9.
KeyIndex index() {
  KeyIndex index;
  for (const std::int64_t main : {2, 4, 5, 7, 9}) {
    index.add({.revision = {.main = main}, .isTombstone = main == 5 || main == 9});
  }
  return index;
}

// Returns the revision of the put that is visible at `atRev`, or 0 if there is none.
std::int64_t heldAt(const KeyIndex& index, std::int64_t atRev) {
  const auto found = index.get(atRev);
  return found ? found->revision.main : 0;
}

std::vector<std::int64_t> revisions(const std::vector<BucketKey>& changes) {
  std::vector<std::int64_t> found;
  for (const BucketKey& change : changes) found.push_back(change.revision.main);
  return found;
}

// INV-MVCC-1
TEST(KeyIndex, HasTheLastPutUntilTheKeyIsDeleted) {
  const std::int64_t expected[] = {0, 0, 2, 2, 4, 0, 0, 7, 7, 0, 0};
  for (std::int64_t at = 0; at <= 10; ++at) {
    EXPECT_EQ(heldAt(index(), at), expected[at])
        << "a read must see the key's last put, unless a deletion follows it, at "
           "revision "
        << at;
  }
}

// etcd's keyIndex removes the same changes.
TEST(KeyIndex, CompactRemovesOnlyChangesThatNoReadNeeds) {
  const struct {
    std::int64_t at;
    std::vector<std::int64_t> gone;
  } table[] = {
      {1, {}},           {2, {}},
      {3, {}},           {4, {2}},
      {5, {2, 4}},       {6, {2, 4, 5}},
      {7, {2, 4, 5}},    {8, {2, 4, 5}},
      {9, {2, 4, 5, 7}}, {10, {2, 4, 5, 7, 9}},
  };
  for (const auto& [at, gone] : table) {
    KeyIndex some = index();
    EXPECT_EQ(revisions(some.compact(at)), gone)
        << "compaction must remove exactly the versions that no read or watch needs, at "
           "revision "
        << at;
    EXPECT_EQ(some.isEmpty(), at == 10) << "at revision " << at;
  }
}

// INV-MVCC-2
TEST(KeyIndex, CompactDoesNotAffectReadsFromItsRevisionOn) {
  for (std::int64_t compacted = 0; compacted <= 10; ++compacted) {
    KeyIndex some = index();
    (void)some.compact(compacted);
    for (std::int64_t at = compacted; at <= 10; ++at) {
      EXPECT_EQ(heldAt(some, at), heldAt(index(), at))
          << "compaction must keep the version that a read sees at revision " << at
          << ", compacted at " << compacted;
    }
  }
}

}  // namespace
}  // namespace mvcc
