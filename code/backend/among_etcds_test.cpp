// Tests what a Backend asks about the etcds, and when it wants a snapshot.
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <string>
#include <vector>

#include "apply/etcd_limits.hpp"
#include "backend/backend.hpp"
#include "etcdserverpb/codec.hpp"
#include "server/version/etcd_fixes.hpp"

namespace backend {
namespace {

namespace pb = etcdserverpb;

class BackendAmongEtcds : public testing::Test {
 protected:
  BackendAmongEtcds() { needsSnapshot({.auth = pb::AuthRoleAddRequest{"r"}}); }

  bool needsSnapshot(const pb::InternalRaftRequest& request) {
    const auto ask = [this](server::EtcdFix fix) {
      asked.push_back(fix);
      return lacksFix;
    };
    return store.applyAmongEtcds({.index = ++index, .data = pb::marshal(request)}, ask);
  }
  void putWithAuthRevision(std::uint64_t revision) {
    needsSnapshot({.header = {0, "u", revision}, .request = pb::PutRequest{.key = "k"}});
  }

  const pb::InternalRaftRequest reversed{
      .auth = pb::AuthRoleGrantPermissionRequest{"r", {{.key = "b", .rangeEnd = "a"}}}};
  Backend store{[](raftpb::Index, Error why) {
    std::fputs(why.message().c_str(), stderr);
    std::_Exit(1);
  }};
  raftpb::Index index = 0;
  std::optional<bool> lacksFix;
  std::vector<server::EtcdFix> asked;
};

TEST_F(BackendAmongEtcds, AnEntryThatFollowedAnOldRuleIsNotReplayed) {
  EXPECT_TRUE(asked.empty());
  lacksFix = true;
  EXPECT_TRUE(needsSnapshot(reversed));
  EXPECT_EQ(asked, std::vector{server::EtcdFix::PermissionRange});
  EXPECT_EQ(store.authStore()->revision(), 3U);
  lacksFix = false;
  EXPECT_FALSE(needsSnapshot(reversed));
  EXPECT_EQ(store.authStore()->revision(), 3U);
}

TEST_F(BackendAmongEtcds, AnEntryThatWouldStopAnEtcdIsNotReplayed) {
  EXPECT_TRUE(needsSnapshot({.auth = pb::AuthUserGetRequest{"jos\xe9"}}));
  EXPECT_TRUE(needsSnapshot({.header = {0, "jos\xe9"}, .request = pb::PutRequest{"k"}}));
  EXPECT_FALSE(needsSnapshot({.header = {0, "ada"}, .request = pb::PutRequest{"\xe9"}}));
}

// The revision comes from the client's token, which may be from before a restore.
TEST_F(BackendAmongEtcds, AppliesAnEntryWhoseAuthRevisionIsAhead) {
  lacksFix = false;
  needsSnapshot(reversed);
  putWithAuthRevision(store.authStore()->revision() + 1);
  EXPECT_EQ(store.view().currentRev(), 2);
}

struct EncodedTxn {
  std::string success = {};
  std::string txnInOp = {};
  std::string txnInEntry = {};

  static void fields(auto& m, auto field) {
    field(2, "success", m.success);
    field(4, "request_txn", m.txnInOp);
    field(6, "txn", m.txnInEntry);
  }
};

// Wraps the bytes in a loop, because encoding a deep request would need a deep stack too.
std::string entryWithNestedTxns(int count) {
  std::string txn = pb::marshal(pb::TxnRequest{{}, {{pb::PutRequest{"k", "1"}}}, {}});
  for (int i = 1; i < count; ++i) {
    txn = pb::marshal(EncodedTxn{.success = pb::marshal(EncodedTxn{.txnInOp = txn})});
  }
  return pb::marshal(EncodedTxn{.txnInEntry = txn});
}

TEST_F(BackendAmongEtcds, AppliesNestedTransactionsUpToTheLimit) {
  // With AddressSanitizer, the frames are four times as large and exceed 8 MiB.
  rlimit stack{};
  ::getrlimit(RLIMIT_STACK, &stack);
  stack.rlim_cur = std::clamp<rlim_t>(64U << 20U, stack.rlim_cur, stack.rlim_max);
  ASSERT_EQ(::setrlimit(RLIMIT_STACK, &stack), 0);

  store.apply({.index = ++index, .data = entryWithNestedTxns(apply::kMaxNestedTxns)});
  EXPECT_EQ(store.view().currentRev(), 2);
  const raftpb::Entry deeper{.data = entryWithNestedTxns(apply::kMaxNestedTxns + 1)};
  EXPECT_EQ(apply::requestIn(deeper).error(), base::Errc::NestedTooDeep);
}

}  // namespace
}  // namespace backend
