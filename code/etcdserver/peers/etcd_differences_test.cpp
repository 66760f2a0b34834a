// Tests which requests the releases of etcd apply differently, and the warnings about
// them.
#include "etcdserver/peers/etcd_differences.hpp"

#include <gmock/gmock.h>

#include <string>
#include <utility>
#include <vector>

#include "apply/requests_test.hpp"
#include "etcdserverpb/error.hpp"
#include "server/testing/known_peers_test.hpp"

namespace etcdserver {
namespace {

using apply::test::putOf;
using apply::test::txnOf;
using server::EtcdFix;
using server::warningsAbout;
using server::test::etcd;

TEST(EtcdDifferences, EachMinorVersionHasItsOwnFirstPatch) {
  EXPECT_FALSE(hasFix({{3, 5}, 32}, EtcdFix::NestedPutNeedsSpace));
  EXPECT_TRUE(hasFix({{3, 5}, 33}, EtcdFix::NestedPutNeedsSpace));
  EXPECT_FALSE(hasFix({{3, 6}, 13}, EtcdFix::NestedPutNeedsSpace));
  EXPECT_FALSE(hasFix({{3, 3}, 99}, EtcdFix::PermissionRange));
  EXPECT_TRUE(hasFix({{3, 8}, 0}, EtcdFix::RangeInWrite));
  EXPECT_THAT(warningsAbout({{3, 7}, 1}), testing::IsEmpty());
  EXPECT_THAT(warningsAbout({{3, 7}, 0}),
              testing::ElementsAre(testing::EndsWith("3.5.33 or 3.6.14 or 3.7.1")));
  EXPECT_THAT(warningsAbout({{3, 6}, 99}),
              testing::Contains(testing::HasSubstr("checks permissions differently")));
  EXPECT_THAT(warningsAbout({{3, 4}, 23}),
              testing::Contains(testing::HasSubstr("more than 72 bytes")));
}

// INV-JOIN_ETCD-4
TEST(EtcdDifferences, AWriteMayNotReadAtARevisionBesideAnEtcdBefore37) {
  const etcdserverpb::RangeRequest past{.key = "k", .revision = 5};
  const etcdserverpb::RangeRequest present{.key = "k"};
  const auto write = txnOf({}, {{putOf("k", "1")}}, {{past}});
  const server::Versions mixed{{3, 6}, {etcd(6)}};
  EXPECT_THAT(disagreementAbout(mixed, write), testing::EndsWith("at least 3.7.0"));
  EXPECT_EQ(disagreementAbout(mixed, txnOf({}, {{putOf("k", "1")}, {present}})), "");
  EXPECT_EQ(disagreementAbout(mixed, txnOf({}, {{past}})), "");
  EXPECT_EQ(disagreementAbout({{3, 7}, {etcd(7)}}, write), "");
  EXPECT_EQ(disagreementAbout({{3, 6}, {server::test::kUpdated}}, write), "");
  EXPECT_NE(disagreementAbout({{3, 6}, {server::test::kDown}}, write), "");
}

// INV-JOIN_ETCD-4
TEST(EtcdDifferences, NestedPutsNeedTheSameRuleOnAllMembers) {
  const auto nested = txnOf({}, {{txnOf({}, {{putOf("k", "1")}})}});
  EXPECT_EQ(disagreementAbout({{3, 4}, {etcd(4)}}, nested), "")
      << "this member follows the rules of etcd 3.4";
  EXPECT_NE(disagreementAbout({{3, 4}, {etcd(4), etcd(5, 33)}}, nested), "");
  EXPECT_NE(disagreementAbout({{3, 5}, {etcd(5, 16)}}, nested), "");
  EXPECT_EQ(disagreementAbout({{3, 5}, {etcd(5, 33)}}, nested), "");
}

TEST(EtcdDifferences, AComparisonKeepsOnlyTheOperandOfItsTarget) {
  const etcdserverpb::Compare both{.key = "k", .version = 1, .modRevision = 3};
  etcdserverpb::Request request = txnOf({}, {}, {{txnOf({both}, {})}});
  ASSERT_FALSE(prepareForEtcd(request));
  const auto& outer = std::get<etcdserverpb::TxnRequest>(request);
  const auto& inner = std::get<etcdserverpb::TxnRequest>(outer.failure.at(0).request);
  EXPECT_EQ(inner.compare.at(0).version, 1);
  EXPECT_EQ(inner.compare.at(0).modRevision, 0);
}

TEST(EtcdDifferences, APutCannotKeepTheValueOfAKeyThatItsTransactionHasDeleted) {
  const etcdserverpb::DeleteRangeRequest fromK{"k", std::string(1, '\0')};
  const etcdserverpb::PutRequest keepK{.key = "k", .ignoreValue = true};
  const etcdserverpb::PutRequest keepA{.key = "a", .ignoreLease = true};
  EXPECT_TRUE(keepsDeletedKey(txnOf({}, {{fromK}, {keepK}})));
  EXPECT_TRUE(
      keepsDeletedKey(txnOf({}, {{txnOf({}, {}, {{fromK}})}, {txnOf({}, {{keepK}})}})));
  EXPECT_FALSE(keepsDeletedKey(txnOf({}, {{keepK}, {fromK}})));
  EXPECT_FALSE(keepsDeletedKey(txnOf({}, {{fromK}}, {{keepK}})));
  EXPECT_FALSE(keepsDeletedKey(txnOf({}, {{fromK}, {keepA}, {putOf("k", "1")}})));
}

TEST(EtcdDifferences, APutCannotFollowADeletionToTheEndOfTheKeyspace) {
  using Steps = std::vector<etcdserverpb::RequestOp>;
  const std::string zero(1, '\0');
  const auto from = [&](const std::string& key) {
    return etcdserverpb::RequestOp{etcdserverpb::DeleteRangeRequest{key, zero}};
  };
  const auto put = [](const std::string& key) {
    return etcdserverpb::RequestOp{putOf(key, "1")};
  };
  const auto nested = [](Steps success, Steps failure = {}) {
    return etcdserverpb::RequestOp{txnOf({}, std::move(success), std::move(failure))};
  };
  const std::pair<Steps, bool> isRejected[] = {
      {{from("k"), put("k")}, true},
      {{from("k"), put("\xff")}, true},
      {{from(zero), put(zero)}, true},  // the prefix "" is sent as this range
      {{from("x"), from("k"), from("y"), put("m")}, true},
      {{from("k"), put("m"), from("k")}, true},
      {{from("k"), nested({}, {nested({put("m")})})}, true},
      {{nested({}, {nested({from("k")})}), put("m")}, true},
      {{nested({from("k")}), nested({}, {put("m")})}, true},
      {{nested({from("k"), put("m")})}, true},
      {{from("k"), put("j")}, false},
      {{put("m"), from("k")}, false},
      {{nested({put("m")}), nested({from("k")})}, false},
      {{nested({from("k")}, {put("m")})}, false}};
  for (int row = 0; const auto& [steps, expected] : isRejected) {
    for (etcdserverpb::Request request : {txnOf({}, steps), txnOf({}, {}, steps)}) {
      EXPECT_EQ(prepareForEtcd(request) == etcdserverpb::Errc::DuplicateKey, expected)
          << "row " << row;
    }
    ++row;
  }
}

TEST(EtcdDifferences, FindsAReversedRangeAtAnyDepth) {
  const auto deleting = [](const std::string& end) {
    const etcdserverpb::DeleteRangeRequest range{.key = "m", .rangeEnd = end};
    return txnOf({}, {}, {{txnOf({}, {{range}})}});
  };
  EXPECT_TRUE(writesWithReversedRange(deleting("a")));
  for (const std::string& end : {std::string(), std::string(1, '\0'), std::string("z")}) {
    EXPECT_FALSE(writesWithReversedRange(deleting(end)));
  }
}

TEST(EtcdDifferences, PasswordsArePlainWhileAnEtcd34CouldApplyThem) {
  EXPECT_TRUE(needsPlainPassword({{3, 4}, {}}));
  EXPECT_TRUE(needsPlainPassword({{}, {etcd(5), etcd(4)}}));
  EXPECT_FALSE(needsPlainPassword({{3, 5}, {etcd(5)}}));
  EXPECT_FALSE(needsPlainPassword({}));
}

#if STAGE >= PLANTED_BUGS
namespace pb = etcdserverpb;

TEST(EtcdDifferenceBoundaries, TheOldestAndNewestVersionsHaveTheirOwnFirstPatches) {
  EXPECT_FALSE(hasFix({{3, 4}, 24}, EtcdFix::PermissionRange));
  EXPECT_TRUE(hasFix({{3, 4}, 25}, EtcdFix::PermissionRange));
  EXPECT_FALSE(hasFix({{3, 7}, 0}, EtcdFix::NestedPutNeedsSpace));
  EXPECT_TRUE(hasFix({{3, 7}, 1}, EtcdFix::NestedPutNeedsSpace));
  EXPECT_EQ(
      server::warningsAbout({{3, 7}, 0}),
      std::vector<std::string>{
          "members can diverge if a client sends a put in a nested transaction under "
          "the NOSPACE alarm to etcd 3.7.0; to prevent that, upgrade to at least "
          "3.5.33 or 3.6.14 or 3.7.1"});
}

TEST(EtcdDifferenceBoundaries, ANestedTransactionWritesOnlyIfOneOfItsStepsDoes) {
  const server::Versions mixed{{3, 6}, {server::test::etcd(6)}};
  const pb::RangeRequest past{.key = "k", .revision = 5};
  const pb::TxnRequest reads = txnOf({}, {{pb::RangeRequest{"k"}}});
  const pb::TxnRequest deletes = txnOf({}, {}, {{pb::DeleteRangeRequest{"k"}}});
  EXPECT_EQ(disagreementAbout(mixed, txnOf({}, {{past}, {reads}})), "");
  EXPECT_NE(disagreementAbout(mixed, txnOf({}, {{past}, {deletes}})), "");
}

TEST(EtcdDifferenceBoundaries, AReversedRangeCountsOnlyInATransactionThatWrites) {
  const pb::Compare reversed{.key = "m", .rangeEnd = "a"};
  const pb::Compare empty{.key = "m", .rangeEnd = "m"};
  EXPECT_TRUE(writesWithReversedRange(txnOf({reversed}, {{putOf("k", "1")}})));
  EXPECT_FALSE(writesWithReversedRange(txnOf({empty}, {{putOf("k", "1")}})));
  EXPECT_FALSE(writesWithReversedRange(txnOf({reversed}, {{pb::RangeRequest{"k"}}})));
  EXPECT_FALSE(writesWithReversedRange(pb::DeleteRangeRequest{"m", "a"}));
}
#endif

}  // namespace
}  // namespace etcdserver
