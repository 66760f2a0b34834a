#include <gtest/gtest.h>

#include <map>

#include "apiserver/compactor.hpp"
#include "apiserver/lease_manager.hpp"
#include "apiserver/pods_test.hpp"

namespace apiserver::test {
namespace {

// INV-KUBERNETES-4
TEST(LeaseManager, EveryWriteGetsAtLeastItsTtl) {
  struct Case {
    std::int64_t ttl, reuseSeconds, leasesIn180Seconds;
  };
  for (const Case& c : {Case{3600, 60, 3}, Case{200, 10, 18}, Case{10, 0, 180}}) {
    InProcessEtcd etcd;
    std::int64_t now = 0;
    LeaseManager leases(etcd, c.ttl, [&] { return now; });
    std::map<std::int64_t, std::int64_t> expiries;  // by lease ID
    for (; now < 180; ++now) {
      const std::int64_t id = *leases.getLease();
      expiries.try_emplace(id, now + etcd.state().leases.at(id).ttl);
      ASSERT_GE(expiries[id] - now, c.ttl);
      ASSERT_LE(expiries[id] - now, c.ttl + c.reuseSeconds);
    }
    EXPECT_EQ(std::ssize(expiries), c.leasesIn180Seconds);
  }
}

TEST(LeaseManager, LimitsTheWritesPerLease) {
  InProcessEtcd etcd;
  LeaseManager leases(etcd, 3600, [] { return 0; });
  for (std::int64_t i = 0; i <= 2 * kMaxWritesPerLease; ++i) {
    ASSERT_EQ(*leases.getLease(), 1 + i / kMaxWritesPerLease);
  }
}

TEST(LeaseManager, GrantsAgainAfterAFailure) {
  InProcessEtcd etcd;
  LeaseManager leases(etcd, 3600, [] { return 0; });
  Storage events(etcd, "/registry/events/", &leases);
  etcd.nextError = base::Errc::DeadlineExceeded;
  EXPECT_EQ(events.create("a", "1").error(), base::Errc::DeadlineExceeded);
  EXPECT_EQ(wordsOf(events.create("a", "1")), "a=1@2");
  EXPECT_EQ(etcd.takeCalls(), "LeaseGrant LeaseGrant Txn ");
}

// INV-KUBERNETES-4
TEST(LeaseManager, AnUpdatedEventOutlivesItsFirstLease) {
  InProcessEtcd etcd;
  etcd.beforeCall = retryLimit();
  std::int64_t now = 0;
  LeaseManager leases(etcd, 3600, [&] { return now; });
  Storage events(etcd, "/registry/events/", &leases);
  for (const char* name : {"a", "b"}) ASSERT_TRUE(events.create(name, "1"));
  now = 1000;
  ASSERT_TRUE(events.update({"b", "2", 3}));
  etcd.execute(pb::LeaseRevokeRequest{.id = 1});
  EXPECT_EQ(wordsOf(events.list()), "at 5: b=2@4");
  etcd.execute(pb::LeaseRevokeRequest{.id = 2});
  EXPECT_EQ(wordsOf(events.list()), "at 6:");
}

// INV-KUBERNETES-4
TEST(Compactor, KeepsTheHistoryOfTheLastInterval) {
  Pods pods;
  Compactor compactor(pods.etcd);
  ASSERT_FALSE(compactor.tick());
  EXPECT_EQ(pods.etcd.takeCalls(), "Txn ");
  for (int interval = 0; interval < 3; ++interval) {
    const std::int64_t start = pods.etcd.revision();
    for (const char* data : {"1", "2"}) pods.put("web", data);
    ASSERT_FALSE(compactor.tick());
    EXPECT_EQ(pods.etcd.state().kv.compactRev(), start)
        << "the compactor must keep the revisions of the last interval";
    EXPECT_EQ(pods.etcd.range({.key = kCompactRevKey})->kvs.at(0).value.view(),
              std::to_string(start));
  }
}

// INV-KUBERNETES-4
TEST(Compactor, OneOfTwoCompactsAndTheOtherTakesOver) {
  Pods pods;
  Compactor first(pods.etcd);
  Compactor second(pods.etcd);
  for (const char* calls : {"Txn Txn ", "Txn Compact Txn ", "Txn Compact Txn "}) {
    ASSERT_FALSE(first.tick());
    pods.putNode();
    ASSERT_FALSE(second.tick());
    EXPECT_EQ(pods.etcd.takeCalls(), calls);
  }
  const std::int64_t seenBySecond = pods.etcd.revision();
  pods.putNode();
  ASSERT_FALSE(second.tick());
  EXPECT_EQ(pods.etcd.state().kv.compactRev(), seenBySecond);
}

TEST(Compactor, RecoversFromALostResponseAndFromADeletedKey) {
  Pods pods;
  Compactor compactor(pods.etcd);
  pods.etcd.nextError = base::Errc::DeadlineExceeded;
  EXPECT_EQ(compactor.tick(), base::Errc::DeadlineExceeded);
  for (int i = 0; i < 2; ++i) ASSERT_FALSE(compactor.tick());
  EXPECT_EQ(pods.etcd.takeCalls(), "Txn Txn Txn Compact ");
  pods.etcd.execute(pb::DeleteRangeRequest{.key = kCompactRevKey});
  for (int i = 0; i < 2; ++i) ASSERT_FALSE(compactor.tick());
  EXPECT_EQ(pods.etcd.takeCalls(), "Txn Txn Compact ");
}

}  // namespace
}  // namespace apiserver::test
