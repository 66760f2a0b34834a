// Three wrong predicates: a solution.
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

TEST(NestedPuts, NeedAtLeastOnePut) {
  EXPECT_FALSE(hasOnlyNestedPuts(txnOf({}, {})));
}

TEST(NestedPuts, DoNotCountBesideADirectPutInEitherBranch) {
  const auto inner = txnOf({}, {{putOf("k", "1")}});
  EXPECT_FALSE(hasOnlyNestedPuts(txnOf({}, {{inner}, {putOf("l", "1")}})));
  EXPECT_FALSE(hasOnlyNestedPuts(txnOf({}, {{inner}}, {{putOf("l", "1")}})));
}
