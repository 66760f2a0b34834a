// Tests the conversion between our snapshots and those of etcd.
#include "server/version/etcd_snapshot.hpp"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "rafthttp/merge.hpp"
#include "server/testing/driver_test.hpp"

namespace server::test {
namespace {

void fillMixedCluster(Cluster& cluster) {
  cluster.restore(R"({"removed":[12],"members":[
      {"id":10,"name":"a","peerURLs":["http://a:1"],"clientURLs":["http://a:2"],
       "isPromoted":true},
      {"id":11,"peerURLs":["http://b:1"],"isLearner":true}]})");
  cluster.applyEntry({.version = rafthttp::Version{3, 6},
                      .attributes = PublishedAttributes{10, "a", {"http://a:2"}, true},
                      .downgradeTarget = rafthttp::Version{3, 5}});
}

// INV-JOIN_ETCD-2
TEST(EtcdSnapshot, HasTheV2StoreThatEtcdReads) {
  Cluster cluster;
  fillMixedCluster(cluster);
  const auto root = nlohmann::json::parse(storeV2Of(cluster)).at("Root").at("Children");
  const auto own = root.at("0").at("Children");
  const auto learner = own.at("members").at("Children").at("b").at("Children");
  EXPECT_EQ(learner.at("raftAttributes").at("Path"), "/0/members/b/raftAttributes");
  EXPECT_EQ(learner.at("raftAttributes").at("Value"),
            R"({"isLearner":true,"peerURLs":["http://b:1"]})");
  EXPECT_EQ(own.at("removed_members").at("Children").at("c").at("Path"),
            "/0/removed_members/c");
  EXPECT_EQ(own.at("version").at("Value"), "3.6.0");
  EXPECT_EQ(root.at("1").dump(), R"({"Children":{},"Path":"/1"})");
}

TEST(EtcdSnapshot, RestoresTheWholeCluster) {
  Cluster before;
  fillMixedCluster(before);
  Cluster after;
  after.restore(storeV2Of(before));
  after.restoreRecords(storeV2Of(before));
  EXPECT_EQ(after.save(), before.save());
  EXPECT_EQ(after.downgradeTarget(), before.downgradeTarget());
  EXPECT_EQ(after.raftetcds(), std::set<NodeId>{10});
}

// INV-JOIN_ETCD-2
TEST(EtcdSnapshot, HasTheBucketsThatEtcdReads) {
  Cluster cluster;
  fillMixedCluster(cluster);
  Buckets buckets = bucketsOf(cluster, {{.voters = {10}, .learners = {11}}, 0x102, 3});
  EXPECT_EQ(buckets["members"].size(), 2U);
  EXPECT_EQ(buckets["members"]["b"],
            R"({"id":11,"isLearner":true,"peerURLs":["http://b:1"]})");
  EXPECT_EQ(buckets["members_removed"]["c"], "removed");
  EXPECT_EQ(buckets["cluster"]["clusterVersion"], "3.6.0");
  EXPECT_EQ(buckets["cluster"]["downgrade"],
            R"({"enabled":true,"target-version":"3.5.0"})");
  EXPECT_EQ(buckets["meta"]["consistent_index"], std::string(6, '\0') + "\x01\x02");
  EXPECT_EQ(buckets["meta"]["term"], std::string(7, '\0') + "\x03");
  EXPECT_EQ(buckets["meta"]["confState"],
            R"({"auto_leave":false,"learners":[11],"voters":[10]})");
}

TEST(EtcdSnapshot, IsRejectedWithV2KeysOrANewerVersion) {
  Cluster cluster;
  fillMixedCluster(cluster);
  EXPECT_FALSE(checkStoreV2(storeV2Of(cluster)));
  EXPECT_FALSE(checkStoreV2(cluster.save()));
  EXPECT_EQ(checkStoreV2(R"({"Root":{"Children":{"1":{"Children":{"k":{}}}}}})"),
            errorOf(Unsupported::V2Keys));
  cluster.applyEntry({.version = rafthttp::Version{3, 8}});
  EXPECT_EQ(checkStoreV2(storeV2Of(cluster)), errorOf(Unsupported::NewerCluster));
}

class EtcdDrivers : public Drivers {
 protected:
  EtcdDrivers() {
    limits_.isEtcdMember = true;
    limits_.snapshotCount = 4;
  }
};

// INV-JOIN_ETCD-2
TEST_F(EtcdDrivers, WriteEverySnapshotWithTheV2Store) {
  start();
  for (int i = 0; i < 3; ++i) put("a");
  ASSERT_GT(snapshotIndex(1), kFirstSnapshot);
  const auto snapshot = log(1).snapshot();
  EXPECT_EQ(rafthttp::split(snapshot->data.view()).members, storeV2Of(at(1).cluster));
}

TEST_F(EtcdDrivers, StopBeforeANewerClusterVersionIsApplied) {
  start(1);
  put(versionEntry({3, 7}, 1));
  EXPECT_FALSE(at(1).error);
  put(versionEntry({3, 8}, 2));
  EXPECT_EQ(at(1).error, errorOf(Unsupported::NewerCluster));
  EXPECT_NE(remedyForUnsupported(at(1).error), "");
  EXPECT_EQ(at(1).cluster.version(), (rafthttp::Version{3, 7}));
}

}  // namespace
}  // namespace server::test
