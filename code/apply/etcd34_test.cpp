// Tests the entries that only a real etcd writes.
#include "apply/etcd34.hpp"

#include <gtest/gtest.h>

#include "apply/requests_test.hpp"

namespace apply::test {
namespace {

using namespace std::string_literals;

// INV-JOIN_ETCD-4
TEST(EtcdEntries, ANestedPutPassesNoSpaceOnlyAtClusterVersion34) {
  State state;
  state.alarms.insert({1, pb::AlarmType::NoSpace});
  raftpb::Index index = 0;
  const auto refusalOf = [&](const pb::Request& request) {
    return applyEntry(state, entryOf(++index, request))->outcome.refusal;
  };
  const pb::TxnRequest plain = txnOf({}, {{putOf("k", "1")}});
  const pb::TxnRequest nested = txnOf({}, {{plain}});
  const std::string to34 = "\x12\x03PUT\x1a\x0a/0/version\x22\x05" + "3.4.0"s;
  ASSERT_TRUE(applyEntry(state, {.index = ++index, .data = to34}));
  EXPECT_EQ(refusalOf(plain), pb::Errc::NoSpace);
  EXPECT_FALSE(refusalOf(nested));
  EXPECT_EQ(keysOf(state), "k=1 ");
  const std::string to35 = "\xa2\x51\x07\x0a\x05" + "3.5.0"s;
  ASSERT_TRUE(applyEntry(state, {.index = ++index, .data = to35}));
  EXPECT_EQ(refusalOf(nested), pb::Errc::NoSpace);
}

TEST(EtcdEntries, MayHaveUnknownFieldsInsideARequest) {
  State state;
  const std::string unknownField = "\x22\x05\x0a\x01k\x38\x01";
  const std::string valueAsNumber = "\x22\x05\x0a\x01l\x10\x01";
  EXPECT_TRUE(applyEntry(state, {.index = 1, .data = unknownField}));
  EXPECT_TRUE(applyEntry(state, {.index = 2, .data = valueAsNumber}));
  EXPECT_EQ(keysOf(state), "k= l= ");
}

}  // namespace
}  // namespace apply::test
