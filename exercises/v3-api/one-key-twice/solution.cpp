// One key, twice: duplicates in either branch are rejected, and valid requests are not.
#include <gtest/gtest.h>

#include "apply/requests_test.hpp"
#include "etcdserver/rpc/checks.hpp"

using namespace apply::test;
using etcdserverpb::RequestOp;

const RequestOp kPutB{putOf("b", "1")};

bool isRefused(const etcdserverpb::TxnRequest& txn) {
  return etcdserver::check(txn, 128) == etcdserverpb::Errc::DuplicateKey;
}

TEST(OneKey, IsNotPutTwice) {
  EXPECT_TRUE(isRefused(txnOf({}, {kPutB, kPutB})));
}

TEST(OneKey, IsNotPutTwiceInTheFailureBranch) {
  EXPECT_TRUE(isRefused(txnOf({}, {}, {kPutB, kPutB})));
  EXPECT_TRUE(isRefused(txnOf({}, {kPutB, {txnOf({}, {}, {kPutB})}})));
}

TEST(OneKey, MayBePutAtTheEndOfADeletedRange) {
  const etcdserverpb::DeleteRangeRequest upToB{.key = "a", .rangeEnd = "b"};
  EXPECT_FALSE(isRefused(txnOf({}, {{upToB}, kPutB})));
}
