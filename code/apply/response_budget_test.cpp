// A response budget limits what is copied into a response, and affects nothing else.
#include "apply/response_budget.hpp"

#include <gtest/gtest.h>

#include "apply/range.hpp"
#include "apply/requests_test.hpp"
#include "apply/txn.hpp"

namespace apply {
namespace {

using namespace test;

// A budget for `count` records with a one-byte key and a one-byte value.
class Records final : public ResponseBudget {
 public:
  explicit Records(std::size_t count) : leftBytes_(count * responseCost(2)) {}

 private:
  bool tryReserve(std::size_t bytes) override {
    if (bytes > leftBytes_) return false;
    leftBytes_ -= bytes;
    return true;
  }

  std::size_t leftBytes_;
};

State threeLeasedKeys() {
  State state;
  state.leases[7].ttl = 60;
  for (const char* key : {"a", "b", "c"}) applyRequest(state, putOf(key, "1", 7));
  return state;
}

TEST(ResponseBudget, EveryBudgetLeavesTheSameState) {
  const pb::RangeRequest all{.key = "a", .rangeEnd = "z"};
  const pb::PutRequest put{.key = "a", .prevKv = true, .ignoreValue = true};
  const pb::DeleteRangeRequest erase{.key = "b", .rangeEnd = "z", .prevKv = true};
  const auto request = txnOf({}, {{all}, {txnOf({}, {{put}, {all}})}, {erase}});
  constexpr std::size_t kRecords = 3 + 1 + 3 + 2;
  State unlimited = threeLeasedKeys();
  ASSERT_TRUE(txn(unlimited, request));
  for (std::size_t count = 0; count <= kRecords; ++count) {
    State state = threeLeasedKeys();
    Records budget(count);
    ASSERT_TRUE(txn(state, request, &budget));
    EXPECT_EQ(budget.isExhausted(), count < kRecords) << count;
    EXPECT_EQ(state.kv.hashByRev(), unlimited.kv.hashByRev()) << count;
    EXPECT_TRUE(state.leases[7].keys.empty()) << count;
  }
}

TEST(ResponseBudget, ASkippedReadStillRefusesItsTransaction) {
  State state;
  ResponseBudget budget;
  budget.exhaust();
  const pb::RangeRequest future{.key = "a", .revision = 99};
  EXPECT_EQ(txn(state, txnOf({}, {{putOf("a", "1")}, {future}}), &budget).error(),
            mvcc::Errc::FutureRev);
  EXPECT_EQ(keysOf(state), "");
}

TEST(ResponseBudget, OnlyTheReturnedRecordsOfASortedRangeCount) {
  Records budget(1);
  const pb::RangeRequest last{
      .key = "a", .rangeEnd = "z", .limit = 1, .sortOrder = pb::SortOrder::Descend};
  EXPECT_EQ(wordsOf(range(threeLeasedKeys().kv, last, &budget)->kvs), "c=1 ");
  EXPECT_FALSE(budget.isExhausted());
}

#if STAGE >= PLANTED_BUGS
TEST(ResponseBudget, DoesNotCountValuesThatTheResponseOmits) {
  mvcc::Store kv;
  kv.put("a", std::string(10'000, 'v'));
  Records budget(1);
  EXPECT_EQ(wordsOf(range(kv, {.key = "a", .keysOnly = true}, &budget)->kvs), "a= ");
  EXPECT_FALSE(budget.isExhausted());
}

TEST(ResponseBudget, OnceExhaustedSparesTheWorkOfARange) {
  Records budget(1);
  budget.exhaust();
  EXPECT_EQ(range(threeLeasedKeys().kv, {.key = "a"}, &budget)->count, 0);
}

TEST(ResponseBudget, IsNotUsedByAPutThatFindsNoPreviousValue) {
  State state;
  Records budget(0);
  applyRequest(state, pb::PutRequest{.key = "a", .prevKv = true}, &budget);
  EXPECT_FALSE(budget.isExhausted());
}
#endif

}  // namespace
}  // namespace apply
