// Tests range requests with limits, filters and sort orders.
#include "apply/range.hpp"

#include <gtest/gtest.h>

#include "apply/requests_test.hpp"

namespace apply {
namespace {

using pb::SortOrder;
using pb::SortTarget;

//      created  changed  version  value
//   a     3        7        3       y
//   b     4        4        1       z
//   c     2        5        2       x
mvcc::Store threeKeys() {
  mvcc::Store kv;
  kv.put("c", "-");
  kv.put("a", "-");
  kv.put("b", "z");
  kv.put("c", "x");
  kv.put("a", "-");
  kv.put("a", "y");
  return kv;
}

std::string found(pb::RangeRequest r) {
  r.key = "a";
  r.rangeEnd = "z";
  const auto response = range(threeKeys(), r);
  if (!response) return response.error().message();
  EXPECT_EQ(response->header.revision, 7) << "the header always has the current revision";
  return test::wordsOf(response->kvs) + (response->more ? "and more " : "") + "of " +
         std::to_string(response->count);
}

TEST(Range, SortsByEachOfFiveTargets) {
  const auto by = [](SortTarget target, SortOrder order) {
    return found({.sortOrder = order, .sortTarget = target, .keysOnly = true});
  };
  EXPECT_EQ(by(SortTarget::Key, SortOrder::None), "a= b= c= of 3");
  EXPECT_EQ(by(SortTarget::Key, SortOrder::Descend), "c= b= a= of 3");
  EXPECT_EQ(by(SortTarget::Version, SortOrder::Ascend), "b= c= a= of 3");
  EXPECT_EQ(by(SortTarget::Create, SortOrder::None), "c= a= b= of 3");
  EXPECT_EQ(by(SortTarget::Mod, SortOrder::Descend), "a= c= b= of 3");
  EXPECT_EQ(by(SortTarget::Value, SortOrder::Descend), "b= a= c= of 3");
}

TEST(Range, AppliesTheLimitAfterFilteringAndSorting) {
  EXPECT_EQ(found({.limit = 2}), "a=y b=z and more of 3");
  EXPECT_EQ(found({.limit = 3}), "a=y b=z c=x of 3");
  EXPECT_EQ(found({.limit = 1, .sortOrder = SortOrder::Descend}), "c=x and more of 3");
  EXPECT_EQ(found({.limit = 1, .maxCreateRevision = 2}), "c=x of 3");
}

TEST(Range, ATargetWithoutAnOrderSortsTheFirstKeysOnlyAsInEtcd) {
  EXPECT_EQ(found({.limit = 1, .sortTarget = SortTarget::Value}), "a=y and more of 3");
}

TEST(Range, RevisionFiltersAreInclusive) {
  EXPECT_EQ(found({.minModRevision = 5}), "a=y c=x of 3");
  EXPECT_EQ(found({.maxModRevision = 5}), "b=z c=x of 3");
  EXPECT_EQ(found({.minCreateRevision = 3, .maxCreateRevision = 3}), "a=y of 3");
}

TEST(Range, SupportsCountOnlyAndEarlierRevisions) {
  EXPECT_EQ(found({.limit = 1, .countOnly = true}), "of 3");
  EXPECT_EQ(found({.revision = 3}), "a=- c=- of 2");
  EXPECT_EQ(found({.revision = 8}), "mvcc: required revision is a future revision");
}

#if STAGE >= PLANTED_BUGS
TEST(Range, AppliesTheLimitAfterEachFilterAndEachAscendingSort) {
  EXPECT_EQ(found({.limit = 1, .minModRevision = 5}), "a=y and more of 3");
  EXPECT_EQ(found({.limit = 1, .maxModRevision = 5}), "b=z and more of 3");
  EXPECT_EQ(
      found(
          {.limit = 1, .sortOrder = SortOrder::Ascend, .sortTarget = SortTarget::Value}),
      "c=x and more of 3");
  mvcc::Store kv;
  for (const char* key : {"a", "b", "c"}) kv.put(key, "1");
  const pb::RangeRequest newest{
      .key = "a", .rangeEnd = "z", .limit = 1, .minCreateRevision = 4};
  EXPECT_EQ(test::wordsOf(range(kv, newest)->kvs), "c=1 ");
}
#endif

}  // namespace
}  // namespace apply
