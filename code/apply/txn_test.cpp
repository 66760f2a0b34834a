// Transactions: all of it or nothing, and the same on every member.
#include "apply/txn.hpp"

#include <gtest/gtest.h>

#include "apply/compare.hpp"
#include "apply/naive.hpp"
#include "apply/requests_test.hpp"

namespace apply {
namespace {

using namespace test;
using pb::CompareResult;
using pb::CompareTarget;

pb::TxnRequest putAndReadTheFuture() {
  return txnOf({}, {{putOf("a", "1")}, {pb::RangeRequest{.key = "a", .revision = 99}}});
}

TEST(Naive, OneMemberRefusesWhatTheOthersWrite) {
  State asked, other;
  EXPECT_EQ(naiveTxn(asked, putAndReadTheFuture(), true).error(), mvcc::Errc::FutureRev);
  EXPECT_TRUE(naiveTxn(other, putAndReadTheFuture(), false));
  EXPECT_EQ(keysOf(asked), "");
  EXPECT_EQ(keysOf(other), "a=1 ");
}

TEST(Txn, DoesOneThingOrTheOther) {
  State state;
  const auto swap = txnOf({valueIs("lock", "free")}, {{putOf("lock", "mine")}},
                          {{pb::RangeRequest{.key = "lock"}}});
  state.kv.put("lock", "free");
  EXPECT_TRUE(txn(state, swap)->succeeded);
  const pb::TxnResponse second = *txn(state, swap);
  EXPECT_FALSE(second.succeeded);
  EXPECT_EQ(wordsOf(std::get<pb::RangeResponse>(second.responses.at(0).response).kvs),
            "lock=mine ");
  EXPECT_EQ(second.header.revision, 3) << "it has written nothing";
}

// INV-APPLY-2
TEST(Txn, AllStepsHaveOneRevisionAndReadsSeeThoseBefore) {
  State state;
  const pb::RangeRequest all{.key = "a", .rangeEnd = "z"};
  const auto r = txnOf({}, {{all}, {putOf("a", "1")}, {all}, {putOf("b", "2")}});
  const pb::TxnResponse response = *txn(state, r);
  EXPECT_EQ(std::get<pb::RangeResponse>(response.responses[0].response).count, 0);
  EXPECT_EQ(std::get<pb::RangeResponse>(response.responses[2].response).count, 1);
  EXPECT_EQ(response.header.revision, 2);
  EXPECT_EQ(state.kv.range({.key = "b"})->front().modRevision, 2);
}

// INV-APPLY-2
TEST(Txn, ARefusalOfTheLastStepLeavesTheFirstUndone) {
  const std::vector<std::pair<pb::RequestOp, Error>> wrong = {
      {{pb::RangeRequest{.key = "a", .revision = 4}}, mvcc::Errc::FutureRev},
      {{pb::RangeRequest{.key = "a", .revision = 2}}, mvcc::Errc::Compacted},
      {{putOf("b", "2", 7)}, pb::Errc::LeaseNotFound},
      {{pb::PutRequest{.key = "b", .ignoreValue = true}}, pb::Errc::KeyNotFound},
      {{txnOf({}, {{putOf("b", "2", 7)}})}, pb::Errc::LeaseNotFound}};
  for (const auto& [step, why] : wrong) {
    State state;
    state.kv.put("old", "1");
    state.kv.put("old", "2");
    ASSERT_FALSE(state.kv.compact(3));
    EXPECT_EQ(txn(state, txnOf({}, {{putOf("a", "1")}, step})).error(), why);
    EXPECT_EQ(keysOf(state), "old=2 ");
    EXPECT_EQ(state.kv.currentRev(), 3);
  }
}

TEST(Txn, ThePathThatIsNotTakenIsNotChecked) {
  State state;
  EXPECT_TRUE(txn(state, txnOf({}, {{putOf("a", "1")}}, {{putOf("b", "2", 7)}})));
}

TEST(Txn, InnerComparesSeeTheStoreAsItWasBefore) {
  State state;
  const auto inner =
      txnOf({valueIs("a", "1")}, {{putOf("saw", "new")}}, {{putOf("saw", "old")}});
  ASSERT_TRUE(txn(state, txnOf({}, {{putOf("a", "1")}, {inner}})));
  EXPECT_EQ(keysOf(state), "a=1 saw=old ");
}

TEST(Txn, APutMayKeepWhatTheKeyHasAndTellWhatItHad) {
  State state;
  state.leases[7] = {};
  ASSERT_FALSE(applyRequest(state, putOf("a", "1", 7)).refusal);
  const pb::PutRequest renew{
      .key = "a", .value = "2", .prevKv = true, .ignoreLease = true};
  const auto told = std::get<pb::PutResponse>(applyRequest(state, renew).response);
  EXPECT_EQ(told.prevKv->value, "1");
  EXPECT_EQ(state.kv.range({.key = "a"})->front().lease, 7);
  applyRequest(state, pb::PutRequest{.key = "a", .ignoreValue = true});
  EXPECT_EQ(keysOf(state), "a=2 ");
  EXPECT_TRUE(state.leases[7].keys.empty());
}

TEST(Compare, AKeyThatIsNotThereHasZerosButNoValue) {
  const mvcc::Store kv;
  EXPECT_TRUE(holds(kv, {.target = CompareTarget::Create, .key = "a"}));
  EXPECT_TRUE(holds(kv, {.result = CompareResult::Less, .key = "a", .version = 1}));
  EXPECT_FALSE(holds(kv, valueIs("a", "")));
  pb::Compare differs = valueIs("a", "1");
  differs.result = CompareResult::NotEqual;
  EXPECT_FALSE(holds(kv, differs));
}

TEST(Compare, OfARangeHasToHoldForEveryKey) {
  mvcc::Store kv;
  kv.put("a", "1", 5);
  kv.put("b", "1");
  const auto changedAfter = [&](std::int64_t revision) {
    return holds(kv, {.result = CompareResult::Greater,
                      .target = CompareTarget::Mod,
                      .key = "a",
                      .modRevision = revision,
                      .rangeEnd = "z"});
  };
  EXPECT_TRUE(changedAfter(1));
  EXPECT_FALSE(changedAfter(2));
  EXPECT_TRUE(holds(kv, {.target = CompareTarget::Lease, .key = "a", .lease = 5}));
}

}  // namespace
}  // namespace apply
