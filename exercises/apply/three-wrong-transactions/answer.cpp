// Three wrong transactions: your tests go here.
#include <gtest/gtest.h>

#include "apply/requests_test.hpp"
#include "apply/txn.hpp"

using namespace apply::test;

TEST(Transaction, Writes) {
  apply::State state;
  ASSERT_TRUE(apply::txn(state, txnOf({}, {{putOf("a", "1")}})));
  EXPECT_EQ(keysOf(state), "a=1 ");
}

// Your turn.
