// Three wrong transactions: one test for each guarantee.
#include <gtest/gtest.h>

#include "apply/requests_test.hpp"
#include "apply/txn.hpp"

using namespace apply::test;

TEST(Transaction, Writes) {
  apply::State state;
  ASSERT_TRUE(apply::txn(state, txnOf({}, {{putOf("a", "1")}})));
  EXPECT_EQ(keysOf(state), "a=1 ");
}

TEST(Transaction, NeedsAllItsCompares) {
  apply::State state;
  state.kv.put("a", "1");
  EXPECT_FALSE(
      apply::txn(state, txnOf({valueIs("a", "1"), valueIs("a", "2")}, {}))->succeeded);
}

TEST(Transaction, HasOneRevision) {
  apply::State state;
  ASSERT_TRUE(apply::txn(state, txnOf({}, {{putOf("a", "1")}, {putOf("b", "2")}})));
  EXPECT_EQ(state.kv.currentRev(), 2);
}

TEST(Transaction, IsRejectedIfANestedOperationIsInvalid) {
  apply::State state;
  const auto inner = txnOf({}, {{putOf("b", "2", 7)}});
  EXPECT_FALSE(apply::txn(state, txnOf({}, {{putOf("a", "1")}, {inner}})));
  EXPECT_EQ(keysOf(state), "");
}
