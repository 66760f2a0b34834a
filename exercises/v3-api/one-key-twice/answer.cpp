// One key, twice: your tests go here.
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

// Your turn.
