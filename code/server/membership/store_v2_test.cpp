// Tests the members in etcd's v2 store format.
#include "server/membership/store_v2.hpp"

#include <gtest/gtest.h>

#include "server/membership/cluster.hpp"

namespace server {
namespace {

// A v2 store as etcd 3.4 writes it, without the indexes and times that we do not read.
const char* const kTree = R"({"Root":{"Path":"/","Children":{
  "0":{"Path":"/0","Children":{
    "members":{"Children":{
      "2":{"Children":{
        "attributes":{"Value":"{\"name\":\"two\",\"clientURLs\":[\"http://b:2379\"]}"},
        "raftAttributes":{"Value":"{\"peerURLs\":[\"http://b:2380\"]}"}}},
      "ddd67b312462fd7b":{"Children":{
        "raftAttributes":{
          "Value":"{\"peerURLs\":[\"http://a:2380\"],\"isLearner\":true}"}}}}},
    "removed_members":{"Children":{"7":{"Value":""}}},
    "version":{"Value":"3.4.0","Children":null}}},
  "1":{"Path":"/1","Children":{}}}},"CurrentVersion":2})";

// INV-SEAT-2
TEST(StoreV2, HasTheMembersOfEtcd) {
  Cluster cluster;
  cluster.restore(kTree);
  const std::vector<MemberInfo> members = {
      {.id = 2,
       .name = "two",
       .peerUrls = {"http://b:2380"},
       .clientUrls = {"http://b:2379"}},
      {.id = 0xddd67b312462fd7b, .peerUrls = {"http://a:2380"}, .isLearner = true}};
  EXPECT_EQ(cluster.members(), members);
  EXPECT_TRUE(cluster.isIdRemoved(7));
}

TEST(StoreV2, EmptyTreeHasNoMembers) {
  EXPECT_EQ(membersInStore(R"({"Root":{"Children":{}}})"),
            R"({"members":[],"removed":[]})");
}

TEST(StoreV2, LeavesTheNativeFormatUnchanged) {
  Cluster cluster;
  const std::string ours = cluster.save();
  EXPECT_EQ(membersInStore(ours), ours);
}

}  // namespace
}  // namespace server
