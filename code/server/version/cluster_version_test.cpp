// Tests how the cluster's version follows from the versions of its members.
#include "server/version/cluster_version.hpp"

#include <gtest/gtest.h>

#include "rafthttp/listener.hpp"

namespace server {
namespace {

// A fake member that serves only /version.
class Old {
 public:
  explicit Old(std::string answer) {
    auto server = rafthttp::newServer({});
    server->Get("/version",
                [answer](const httplib::Request&, httplib::Response& response) {
                  response.set_content(answer, "application/json");
                });
    listener_ = *rafthttp::Listener::open("http://127.0.0.1:0", std::move(server));
  }
  MemberInfo member() const {
    return {.peerUrls = {"http://127.0.0.1:" + std::to_string(listener_->port())}};
  }

 private:
  std::unique_ptr<rafthttp::Listener> listener_;
};

TEST(ClusterVersion, IsThatOfTheOldest) {
  const Old older(R"({"etcdserver":"3.4.23","etcdcluster":"3.4.0"})");
  const Old newer(R"({"etcdserver":"3.7.1","etcdcluster":"3.4.0"})");
  EXPECT_EQ(decideClusterVersion({older.member(), newer.member()}, {}), "3.4.23");
  EXPECT_EQ(decideClusterVersion({newer.member()}, {}), rafthttp::kVersion);
}

TEST(ClusterVersion, IsTheOldestRegardlessOfOrder) {
  const Old oldest(R"({"etcdserver":"3.4.23"})");
  const Old older(R"({"etcdserver":"3.5.1"})");
  EXPECT_EQ(decideClusterVersion({oldest.member(), older.member()}, {}), "3.4.23");
}

TEST(ClusterVersion, IsUnknownWhileAMemberIsUnreachable) {
  const Old newer(R"({"etcdserver":"3.7.1","etcdcluster":"3.4.0"})");
  const Old strange("etcd");
  const Old silent(R"({"etcdserver":[]})");
  const MemberInfo absent{.peerUrls = {"http://127.0.0.1:1"}};
  for (const MemberInfo& other : {strange.member(), silent.member(), absent}) {
    EXPECT_EQ(decideClusterVersion({newer.member(), other}, {}), std::nullopt)
        << "the cluster version must not be decided while a member's version is unknown";
  }
}

TEST(ClusterVersion, DetectsPeersWithAnotherKindOfData) {
  const Old etcd(R"({"etcdserver":"3.7.1+git","etcdcluster":"3.7.0"})");
  const Old ours(R"({"etcdserver":"3.6.0+raftkv","etcdcluster":"3.6.0"})");
  const MemberInfo absent{.peerUrls = {"http://127.0.0.1:1"}};
  EXPECT_TRUE(haveOtherData({etcd.member(), absent}, {}, "+raftkv"));
  EXPECT_FALSE(haveOtherData({etcd.member(), ours.member()}, {}, "+raftkv"));
  EXPECT_FALSE(haveOtherData({absent}, {}, "+raftkv")) << "no peer is reachable yet";
}

}  // namespace
}  // namespace server
