// Tests the entries that change the cluster's version and the attributes of members.
#include "server/membership/cluster_entries.hpp"

#include <gtest/gtest.h>

#if STAGE >= JOIN_ETCD
#include "server/membership/attributes.hpp"
#endif
#include "server/testing/driver_test.hpp"

namespace server::test {
namespace {

using namespace std::string_literals;

TEST(ClusterEntries, EncodeTheVersionAsEtcdDoes) {
  const std::string entry = "\x08\x07\xa2\x51\x07\x0a\x05" + "3.6.0"s;
  EXPECT_EQ(versionEntry({3, 6}, 7), entry);
  EXPECT_EQ(clusterEntryIn(entry).version, (rafthttp::Version{3, 6}));
}

TEST(ClusterEntries, OtherEntriesChangeNothing) {
  for (const std::string& data : {""s, "\x22\x03\x0a\x01k"s, "\xa2\x51\x07\x0a"s, "\xff"s,
                                  "\xa2\x51\x03\x0a\x01x"s}) {
    EXPECT_EQ(clusterEntryIn(data), ClusterEntry());
  }
}

class ClusterEntryDrivers : public Drivers {
 protected:
  ClusterEntryDrivers() {
    limits_.isEtcdMember = true;
    limits_.snapshotCount = 4;
    limits_.catchUpEntries = 1;
  }
};

TEST_F(ClusterEntryDrivers, KeepTheVersionInSnapshots) {
  start();
  partition({3});
  put(versionEntry({3, 6}, 1));
  for (int i = 0; i < 10; ++i) put("a");
  isLost_ = nullptr;
  heartbeat();
  restart(2);
  for (const NodeId id : {1U, 2U, 3U}) {
    EXPECT_EQ(at(id).cluster.version(), (rafthttp::Version{3, 6})) << id;
  }
}

TEST_F(ClusterEntryDrivers, IgnoreThemInTheLogOfAnotherApplication) {
  limits_.isEtcdMember = false;
  start();
  put(versionEntry({3, 6}, 1));
  EXPECT_EQ(at(1).cluster.version(), rafthttp::Version());
}
#if STAGE >= JOIN_ETCD

TEST(ClusterEntries, UseTheV2StoreBefore35) {
  const std::string entry = "\x08\x07\x12\x03PUT\x1a\x0a/0/version\x22\x05" + "3.4.0"s;
  EXPECT_EQ(versionEntry({3, 4}, 7), entry);
  EXPECT_EQ(clusterEntryIn(entry).version, (rafthttp::Version{3, 4}));
  EXPECT_TRUE(clusterEntryIn("\x12\x03PUT\x1a\x04/1/k").writesV2Key);
  EXPECT_EQ(clusterEntryIn("\x12\x04QGET\x1a\x04/1/k"), ClusterEntry());
}

// A witness encodes its attributes exactly as etcd does.
TEST(ClusterEntries, CarryAttributesInBothForms) {
  const PublishedAttributes ours{0xab, "one", {"http://a:1", "http://b:2"}, true};
  PublishedAttributes theirs = ours;
  theirs.isRaftetcd = false;
  const MemberInfo member{
      .id = ours.id, .name = ours.name, .clientUrls = ours.clientUrls};
  for (const int minor : {4, 5}) {
    const std::string ofEtcd = attributesOf(member, 7, base::text("3.", minor, ".0"));
    EXPECT_EQ(attributesEntry(theirs, {3, minor}, 7), ofEtcd);
    EXPECT_EQ(clusterEntryIn(ofEtcd).attributes, theirs);
    EXPECT_EQ(clusterEntryIn(attributesEntry(ours, {3, minor}, 7)).attributes, ours);
  }
}

TEST(ClusterEntries, ReplaceInvalidUtf8InAName) {
  const ClusterEntry entry = clusterEntryIn(attributesEntry({1, "a\xff"}, {3, 5}, 7));
  EXPECT_EQ(entry.attributes.value_or(PublishedAttributes()).name, "a\xef\xbf\xbd");
}

TEST(ClusterEntries, BeginAndEndADowngrade) {
  Cluster cluster;
  cluster.applyEntry(clusterEntryIn("\xb2\x51\x09\x08\x01\x12\x05" + "3.5.0"s));
  EXPECT_EQ(cluster.downgradeTarget(), (rafthttp::Version{3, 5}));
  cluster.applyEntry(clusterEntryIn(downgradeEndEntry(7)));
  EXPECT_EQ(cluster.downgradeTarget(), rafthttp::Version());
}

TEST_F(ClusterEntryDrivers, ApplyAttributesAndChangesInLogOrder) {
  limits_.snapshotCount = limits_.catchUpEntries = 100;
  start();
  partition({3});
  put(attributesEntry({4, "too early"}, {3, 6}, 1));
  change(raftpb::ConfChangeType::ConfChangeAddLearnerNode, 4);
  put(attributesEntry({2, "two", {}, true}, {3, 6}, 2));
  change(raftpb::ConfChangeType::ConfChangeAddLearnerNode, 5);
  put(attributesEntry({5, "five"}, {3, 4}, 3));
  isLost_ = nullptr;
  heartbeat();  // member 3 gets all five entries in one batch
  const std::vector<MemberInfo> members = at(3).cluster.members();
  ASSERT_EQ(members, at(1).cluster.members());
  EXPECT_EQ(members.at(1).name + members.at(3).name + members.at(4).name, "twofive");
  EXPECT_EQ(at(3).cluster.raftetcds(), std::set<NodeId>{2});
}

TEST(ClusterEntries, LimitLearnersAsEtcdDoes) {
  const auto type = raftpb::ConfChangeType::ConfChangeAddLearnerNode;
  Cluster cluster(3);
  cluster.apply({.changes = {{type, 1}}});
  const auto allowsOurs = [&] {
    return cluster.allows({type, 2}, cluster.contextOf(type, {.id = 2}));
  };
  EXPECT_TRUE(allowsOurs());
  cluster.limitProposalsToOneLearner(true);
  EXPECT_FALSE(allowsOurs());
  cluster.applyEntry({.version = rafthttp::Version{3, 6}});
  EXPECT_TRUE(cluster.allows({type, 2}, "{}")) << "etcd 3.6 has the same flag";
  cluster.applyEntry({.version = rafthttp::Version{3, 5}});
  EXPECT_FALSE(cluster.allows({type, 2}, "{}"));
}
#endif

}  // namespace
}  // namespace server::test
