// Three wrong predicates: your tests go here.
#include <gtest/gtest.h>

#include "apply/etcd34.hpp"
#include "apply/requests_test.hpp"

using apply::hasOnlyNestedPuts;
using apply::test::putOf;
using apply::test::txnOf;

TEST(NestedPuts, AreFoundInTheSuccessBranch) {
  const auto inner = txnOf({}, {{putOf("k", "1")}});
  EXPECT_TRUE(hasOnlyNestedPuts(txnOf({}, {{inner}})));
}

// Your turn.
