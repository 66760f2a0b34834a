// Tests that transactions are atomic and have the same result on every member.
#include "apply/txn.hpp"

#include <gtest/gtest.h>

#include "apply/compare.hpp"
#include "apply/naive.hpp"
#include "apply/range.hpp"
#include "apply/requests_test.hpp"
#include "apply/write.hpp"

namespace apply {
namespace {

using namespace test;
using pb::CompareResult;
using pb::CompareTarget;

pb::TxnRequest putAndReadTheFuture() {
  return txnOf({}, {{putOf("a", "1")}, {pb::RangeRequest{.key = "a", .revision = 99}}});
}

TEST(Naive, SkippingReadsMakesMembersDiverge) {
  State asked, other;
  EXPECT_EQ(naiveTxn(asked, putAndReadTheFuture(), true).error(), mvcc::Errc::FutureRev);
  EXPECT_TRUE(naiveTxn(other, putAndReadTheFuture(), false));
  EXPECT_EQ(keysOf(asked), "");
  EXPECT_EQ(keysOf(other), "a=1 ");
}

TEST(Txn, RunsTheBranchThatTheComparesSelect) {
  State state;
  const auto swap = txnOf({valueIs("lock", "free")}, {{putOf("lock", "mine")}},
                          {{pb::RangeRequest{.key = "lock"}}});
  state.kv.put("lock", "free");
  EXPECT_TRUE(txn(state, swap)->succeeded)
      << "a transaction whose compares hold must run its success branch";
  const pb::TxnResponse second = *txn(state, swap);
  EXPECT_FALSE(second.succeeded)
      << "a transaction with a false compare must run its failure branch";
  EXPECT_EQ(wordsOf(std::get<pb::RangeResponse>(second.responses.at(0).response).kvs),
            "lock=mine ");
  EXPECT_EQ(second.header.revision, 3) << "a read-only branch adds no revision";
}

// INV-APPLY-2
TEST(Txn, StepsShareOneRevisionAndReadsSeeEarlierWrites) {
  State state;
  const pb::RangeRequest all{.key = "a", .rangeEnd = "z"};
  const auto r = txnOf({}, {{all}, {putOf("a", "1")}, {all}, {putOf("b", "2")}});
  const pb::TxnResponse response = *txn(state, r);
  EXPECT_EQ(std::get<pb::RangeResponse>(response.responses[0].response).count, 0);
  EXPECT_EQ(std::get<pb::RangeResponse>(response.responses[2].response).count, 1);
  EXPECT_EQ(response.header.revision, 2)
      << "all writes of a transaction must share one revision";
  EXPECT_EQ(state.kv.range({.key = "b"})->front().modRevision, 2);
}

// INV-APPLY-2
TEST(Txn, AnInvalidLastStepPreventsAllWrites) {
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
    EXPECT_EQ(txn(state, txnOf({}, {{putOf("a", "1")}, step})).error(), why)
        << "a transaction with an invalid operation must be rejected";
    EXPECT_EQ(keysOf(state), "old=2 ") << "a rejected transaction must write nothing";
    EXPECT_EQ(state.kv.currentRev(), 3);
  }
}

// Returns the encoded response of a range, or the text of its error.
std::string describeRange(const Result<pb::TxnResponse>& response) {
  if (!response) return response.error().message();
  return pb::marshal(std::get<pb::RangeResponse>(response->responses.at(0).response));
}

TEST(Txn, ARangeInEitherBranchIsTheSameAsTheRangeAlone) {
  State state;
  for (const char* value : {"1", "2", "3"}) state.kv.put("a", value);
  ASSERT_FALSE(state.kv.compact(3));
  for (const std::int64_t revision : {0, 2, 3, 4, 5}) {
    const pb::RangeRequest read{.key = "a", .revision = revision};
    const auto alone = range(state.kv, read);
    EXPECT_EQ(static_cast<bool>(alone), revision != 2 && revision != 5);
    const std::string expected = alone ? pb::marshal(*alone) : alone.error().message();
    for (const auto& r : {txnOf({valueIs("a", "3")}, {{read}}),
                          txnOf({valueIs("a", "3"), valueIs("a", "0")}, {}, {{read}})}) {
      EXPECT_EQ(describeRange(txn(state, r)), expected) << revision;
      EXPECT_EQ(describeRange(readOnlyTxn(state.kv, r)), expected) << revision;
      if (!alone) continue;
      EXPECT_EQ(pb::marshal(*readOnlyTxn(state.kv, r)), pb::marshal(*txn(state, r)));
    }
  }
}

TEST(Txn, BothBranchesAreCheckedAndCountAsWrites) {
  State state;
  const pb::RequestOp bad{putOf("b", "2", 7)};
  const pb::RequestOp inner{txnOf({valueIs("a", "1")}, {}, {bad})};
  for (const pb::RequestOp& step : {bad, inner}) {
    for (const auto& r : {txnOf({}, {step}), txnOf({valueIs("a", "1")}, {}, {step})}) {
      EXPECT_EQ(txn(state, r).error(), pb::Errc::LeaseNotFound)
          << "a put with an unknown lease must be rejected";
      EXPECT_TRUE(hasPut(r));
    }
  }
}

// Writes take another path as soon as any lease exists.
TEST(Writes, ReturnPreviousValuesOnlyOnRequestWithAndWithoutLeases) {
  for (const bool hasLease : {false, true}) {
    for (const bool prevKv : {false, true}) {
      SCOPED_TRACE(testing::Message() << "lease " << hasLease << ", prevKv " << prevKv);
      State state;
      if (hasLease) state.leases[7] = {};
      for (const char* key : {"a", "b"})
        applyRequest(state, putOf(key, "1", hasLease * 7));
      const auto written = put(state, {.key = "a", .value = "2", .prevKv = prevKv});
      EXPECT_EQ(written.prevKv.has_value(), prevKv);
      const auto deleted =
          deleteRange(state, {.key = "a", .rangeEnd = "z", .prevKv = prevKv});
      EXPECT_EQ(wordsOf(deleted.prevKvs), prevKv ? "a=2 b=1 " : "");
      EXPECT_EQ(deleted.deleted, 2);
      EXPECT_EQ(deleted.header.revision, 5);
      EXPECT_TRUE(state.leases[7].keys.empty())
          << "a deleted key must be detached from its lease";
      EXPECT_EQ(deleteRange(state, {.key = "a", .rangeEnd = "z"}).deleted, 0);
    }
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
  EXPECT_EQ(keysOf(state), "a=1 saw=old ")
      << "a nested compare must see the store as it was before the transaction";
}

TEST(Txn, PutSupportsIgnoreValueIgnoreLeaseAndPrevKv) {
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
  EXPECT_TRUE(state.leases[7].keys.empty())
      << "a put without a lease must detach the key from its old lease";
}

TEST(Txn, PutWithIgnoreValueOrIgnoreLeaseRejectsAMissingKey) {
  for (const pb::PutRequest& put : {pb::PutRequest{.key = "a", .ignoreValue = true},
                                    pb::PutRequest{.key = "a", .ignoreLease = true}}) {
    State state;
    EXPECT_EQ(applyRequest(state, put).refusal, pb::Errc::KeyNotFound);
    EXPECT_EQ(applyRequest(state, txnOf({}, {{put}})).refusal, pb::Errc::KeyNotFound);
    EXPECT_EQ(keysOf(state), "");
  }
}

TEST(Compare, AMissingKeyHasZeroRevisionsAndNoValue) {
  const mvcc::Store kv;
  EXPECT_TRUE(holds(kv, {.target = CompareTarget::Create, .key = "a"}));
  EXPECT_TRUE(holds(kv, {.result = CompareResult::Less, .key = "a", .version = 1}));
  EXPECT_FALSE(holds(kv, valueIs("a", "")))
      << "a compare of a missing key's value must be false";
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
  EXPECT_FALSE(changedAfter(2))
      << "a compare of a range must hold for every key in the range";
  EXPECT_TRUE(holds(kv, {.target = CompareTarget::Lease, .key = "a", .lease = 5}));
}

}  // namespace
}  // namespace apply
