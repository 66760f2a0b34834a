// Tests request validation, and of the path that a valid request takes.
#include "etcdserver/rpc/checks.hpp"

#include <gtest/gtest.h>

#include <vector>

#include "apply/requests_test.hpp"

namespace etcdserver {
namespace {

namespace pb = etcdserverpb;
using namespace apply::test;
using pb::Errc;

// INV-API-4
TEST(Checks, InvalidRequestsAreRejected) {
  const pb::DeleteRangeRequest aToC{.key = "a", .rangeEnd = "c"};
  const pb::RequestOp a{putOf("a", "1")};
  const std::vector<std::pair<pb::Request, base::Error>> table = {
      {pb::RangeRequest(), Errc::EmptyKey},
      {pb::RangeRequest{.key = "a", .sortOrder = pb::SortOrder(3)},
       Errc::InvalidSortOption},
      {pb::DeleteRangeRequest(), Errc::EmptyKey},
      {pb::PutRequest{.key = "a", .value = "1", .ignoreValue = true},
       Errc::ValueProvided},
      {pb::PutRequest{.key = "a", .lease = 1, .ignoreLease = true}, Errc::LeaseProvided},
      {txnOf({{}}, {}), Errc::EmptyKey},
      {txnOf({}, {}, {{txnOf({}, {{putOf("", "")}})}}), Errc::EmptyKey},
      {txnOf({}, {{}}), Errc::KeyNotFound},
      {txnOf({}, {a, a}), Errc::DuplicateKey},
      {txnOf({}, {}, {a, {aToC}}), Errc::DuplicateKey},
      {txnOf({}, {a, {txnOf({}, {}, {a})}}), Errc::DuplicateKey},
      {txnOf({}, {a, {txnOf({}, {{aToC}})}}), Errc::DuplicateKey},
      {txnOf({}, {a, {txnOf({}, {}, {{aToC}})}}), Errc::DuplicateKey},
      {txnOf({}, {a, {txnOf({}, {a})}}), Errc::DuplicateKey},
      {txnOf({}, {{txnOf({}, {a, a})}}), Errc::DuplicateKey},
      {txnOf({}, {{txnOf({}, {}, {a, a})}}), Errc::DuplicateKey},
      {txnOf({}, {{aToC}, {txnOf({}, {}, {a})}}), Errc::DuplicateKey},
      {txnOf({}, {{txnOf({}, {}, {{aToC}})}, {txnOf({}, {a})}}), Errc::DuplicateKey},
      {txnOf({}, {a, {pb::DeleteRangeRequest{.key = "a"}}}), Errc::DuplicateKey},
      {txnOf({}, {a}, {a}), {}},
      {txnOf({}, {{txnOf({}, {a}, {a})}}), {}},
      {txnOf({}, {{aToC}, {aToC}, {putOf("c", "1")}}), {}}};
  for (std::size_t row = 0; row < table.size(); ++row) {
    EXPECT_EQ(check(table[row].first, 128), table[row].second) << "row " << row;
  }
}

TEST(Checks, NestedTransactionsShareTheOperationLimit) {
  const pb::RequestOp read{pb::RangeRequest{.key = "a"}};
  const auto r = txnOf({}, {read, {txnOf({}, {read, read, read})}});
  EXPECT_FALSE(check(r, 5));
  EXPECT_EQ(check(r, 4), Errc::TooManyOps);
  EXPECT_EQ(check(txnOf({}, {}, {read, read}), 1), Errc::TooManyOps);
  EXPECT_EQ(check(txnOf({valueIs("a", ""), valueIs("a", "")}, {}), 1), Errc::TooManyOps);
}

TEST(Checks, OnlyRequestsThatMayWriteGoThroughTheLog) {
  const pb::RangeRequest fresh{.key = "a"}, any{.key = "a", .serializable = true};
  EXPECT_EQ(wayOf(any), Way::Serializable);
  EXPECT_EQ(wayOf(fresh), Way::Linearizable);
  EXPECT_EQ(wayOf(txnOf({}, {{any}}, {{any}})), Way::Serializable);
  EXPECT_EQ(wayOf(txnOf({}, {{any}}, {{fresh}})), Way::Linearizable);
  EXPECT_EQ(wayOf(txnOf({}, {{fresh}}, {{putOf("a", "1")}})), Way::ByTheLog);
  EXPECT_EQ(wayOf(pb::CompactionRequest()), Way::ByTheLog);
}

#if STAGE >= PLANTED_BUGS
TEST(CheckBoundaries, EveryNamedSortOptionIsValidAndNoOtherIs) {
  for (int order = -1; order <= 3; ++order) {
    for (int target = -1; target <= 5; ++target) {
      const pb::RangeRequest range{.key = "a",
                                   .sortOrder = static_cast<pb::SortOrder>(order),
                                   .sortTarget = static_cast<pb::SortTarget>(target)};
      const bool isValid = order != -1 && order != 3 && target != -1 && target != 5;
      EXPECT_EQ(check(range, 1), isValid ? base::Error() : pb::Errc::InvalidSortOption)
          << order << " " << target;
    }
  }
}

TEST(CheckBoundaries, RequestsBesideTheInvalidOnesAreAccepted) {
  const pb::DeleteRangeRequest bToD{"b", "d"};
  const std::vector<pb::Request> valid = {
      pb::PutRequest{.key = "a", .lease = 1, .ignoreValue = true},
      pb::PutRequest{.key = "a", .value = "1", .ignoreLease = true},
      txnOf({}, {{bToD}, {putOf("a", "1")}, {putOf("d", "1")}}),
      txnOf({}, {{pb::DeleteRangeRequest{"b"}}, {putOf("a", "1")}, {putOf("c", "1")}}),
      txnOf({}, {{txnOf({}, {{bToD}}, {{putOf("c", "1")}})}})};
  for (std::size_t row = 0; row < valid.size(); ++row) {
    EXPECT_FALSE(check(valid[row], 128)) << "row " << row;
  }
}
#endif

}  // namespace
}  // namespace etcdserver
