// Runs the corruption checks between real members, and against stand-ins for etcd.
#include "etcdserver/monitoring/corruption_monitor.hpp"

#include <gmock/gmock.h>

#include "etcdserver/peers/peer_routes.hpp"
#include "etcdserver/testing/members_test.hpp"
#include "rafthttp/client_pool.hpp"
#include "server/testing/fake_peer_test.hpp"

namespace etcdserver::test {
namespace {

// The entry has such a high index that the member skips all later entries of the log.
void applyOnlyAt(Etcds& etcds, NodeId id, const pb::Request& request) {
  const raft::Index last =
      etcds.store(id).read([](auto& s) { return s.consistentIndex; });
  etcds.store(id).apply(entryOf(last + 1'000'000, request));
}

Comparison compareOnce(Etcds& etcds, CorruptionCheck check,
                       const server::MemberInfo& peer, std::vector<Digest> hashes = {}) {
  const raftdaemon::Flags flags{.electionTimeout = 10'000};
  const Service service{flags, etcds.server(1), etcds.store(1)};
  return PeerDigests(service, check, std::move(hashes)).compareWith(peer);
}

std::string metricsAt(Etcds& etcds, NodeId id) {
  const auto result = httplib::Client("127.0.0.1", etcds.port(id)).Get("/metrics");
  return result ? result->body : "";
}

bool exportsSoon(Etcds& etcds, NodeId id, const std::string& text) {
  return eventually([&] { return metricsAt(etcds, id).find(text) != std::string::npos; });
}

TEST(PeerDigests, FindAnotherValueAtTheSameRevision) {
  Etcds etcds(3);
  applyOnlyAt(etcds, 3, putOf("account", "9000"));
  etcds.put(2, "account", "1000");
  const auto members = etcds.server(1).members();
  for (const auto check :
       {CorruptionCheck::Default, CorruptionCheck::Initial, CorruptionCheck::Periodic}) {
    EXPECT_TRUE(eventually(
        [&] { return compareOnce(etcds, check, members[1]).keys.revision == 2; }));
    EXPECT_EQ(compareOnce(etcds, check, members[1]).agreement(), Agreement::Equal);
    EXPECT_THAT(compareOnce(etcds, check, members[2]).keys.reason,
                testing::StartsWith("its keys have the hash"));
  }
  etcds.kill(3);
  EXPECT_EQ(compareOnce(etcds, CorruptionCheck::Default, members[2]).agreement(),
            Agreement::Skipped);
}

TEST(PeerDigests, CompareAnIdleStoreThatIsCompactedAtItsCurrentRevision) {
  Etcds etcds(2);
  etcds.put(1, "a", "1");
  ASSERT_EQ(etcds.status(2, kCompact, pb::CompactionRequest{2}), Status());
  EXPECT_TRUE(eventually([&] {
    return compareOnce(etcds, CorruptionCheck::Periodic, etcds.server(1).members()[1])
               .agreement() == Agreement::Equal;
  }));
}

// Responds to every request for a hash with a wrong one, and records the requests.
class EtcdWithOtherKeys {
 public:
  explicit EtcdWithOtherKeys(std::string cluster) : cluster_(std::move(cluster)) {}

  server::MemberInfo member() const { return {.id = 9, .peerUrls = {peer_.url()}}; }

  csp::Atomic<int> requests = 0;

 private:
  const std::string cluster_;
  const server::test::FakePeer peer_{
      "3.4.23", [this](httplib::Server& routes) {
        routes.Post(rafthttp::kHashPath,
                    [this](const auto&, httplib::Response& response) {
                      ++requests;
                      response.set_header("X-Etcd-Cluster-ID", cluster_);
                      response.set_content(
                          R"({"header":{"revision":1},"hash":1,"compact_revision":-1})",
                          "application/json");
                    });
      }};
};

TEST(PeerDigests, IgnoreAnEtcdOfAnotherCluster) {
  Etcds etcds(1);
  for (const auto& [cluster, agreement] :
       {std::pair("7", Agreement::Different), std::pair("8", Agreement::Skipped)}) {
    const EtcdWithOtherKeys etcd(cluster);
    EXPECT_EQ(compareOnce(etcds, CorruptionCheck::Default, etcd.member()).agreement(),
              agreement);
  }
}

TEST(PeerDigests, ByDefaultNoEtcdHashesALargeStore) {
  Etcds etcds(1);
  const EtcdWithOtherKeys etcd("7");
  compareOnce(etcds, CorruptionCheck::Default, etcd.member());
  EXPECT_EQ(etcd.requests, 1);
  const std::string value(kMaxBytesForDefaultHash, 'x');
  applyOnlyAt(etcds, 1, pb::PutRequest{.key = "a", .value = value});
  compareOnce(etcds, CorruptionCheck::Default, etcd.member());
  EXPECT_EQ(etcd.requests, 1);
}

TEST(PeerDigests, ByDefaultAMemberThatMayBeBehindAsksNoEtcd) {
  Etcds etcds(2);
  etcds.kill(2);
  etcds.depose();
  const EtcdWithOtherKeys etcd("7");
  compareOnce(etcds, CorruptionCheck::Default, etcd.member());
  EXPECT_EQ(etcd.requests, 0);
}

// The peer may have applied entries that the failed read would have waited for.
TEST(PeerDigests, APeerThatIsAheadDiffersOnlyIfTheReadSucceeds) {
  Etcds etcds(2);
  const server::test::FakePeer ahead("3.5.1", [](httplib::Server& routes) {
    routes.Post(rafthttp::kHashPath, [](const auto&, httplib::Response& response) {
      response.set_content(R"({"header":{"revision":9},"hash":1,"compact_revision":5})",
                           "application/json");
    });
  });
  const server::MemberInfo peer{.id = 9, .peerUrls = {ahead.url()}};
  raftdaemon::Flags flags{.electionTimeout = 10'000};
  const Service service{flags, etcds.server(1), etcds.store(1)};
  PeerDigests digests(service, CorruptionCheck::Periodic, {});
  EXPECT_EQ(digests.compareWith(peer).agreement(), Agreement::Different);
  etcds.kill(2);
  flags.electionTimeout = 10;
  EXPECT_EQ(digests.compareWith(peer).agreement(), Agreement::Skipped);
}

TEST(CorruptionMonitor, TheInitialCheckIncludesASlowPeer) {
  const server::test::FakePeer slow("", [](httplib::Server& routes) {
    routes.Get("/version", [](const auto&, auto&) {
      (void)csp::after(rafthttp::kSilentPeersWait + rafthttp::kSlowPeerWait / 2).recv();
    });
  });
  Etcds etcds(1, {.corruption = {.comparisonMillis = 0}});
  ASSERT_FALSE(etcds.server(1).changeMembers(
      {}, raftpb::ConfChangeType::ConfChangeAddLearnerNode,
      {.id = 9, .peerUrls = {slow.url()}, .isLearner = true}));
  raftdaemon::Flags flags{.corruption = {.comparisonMillis = 0}};
  flags.corruption.checksAtStart = true;
  const Service service{flags, etcds.server(1), etcds.store(1)};
  const Hashes hashes(service);
  const CorruptionMonitor monitor(service, hashes);
  EXPECT_EQ(slow.requests(kSumPath), 1);
  etcds.server(1).stop();
}

TEST(CorruptionMonitor, ByDefaultAMismatchSetsAMetricButRaisesNoAlarm) {
  Etcds etcds(3, {.corruption = {.comparisonMillis = 20}});
  ASSERT_TRUE(exportsSoon(etcds, 1, "raftkv_peer_data_mismatch{To=\"3\"} 0"));
  applyOnlyAt(etcds, 3, putOf("account", "9000"));
  etcds.put(1, "account", "1000");
  EXPECT_TRUE(exportsSoon(etcds, 1, "raftkv_peer_data_mismatch{To=\"3\"} 1"));
  EXPECT_TRUE(exportsSoon(etcds, 2, "raftkv_peer_data_mismatch{To=\"3\"} 1"));
  EXPECT_TRUE(exportsSoon(etcds, 1, "raftkv_peer_data_mismatch{To=\"2\"} 0"));
  etcds.put(1, "still", "writable");
  EXPECT_THAT(etcds.store(1).summary().alarms, testing::IsEmpty());
}

TEST(CorruptionMonitor, TheCompactHashCheckRaisesTheAlarm) {
  Etcds etcds(3,
              {.limits = {.isEtcdMember = true},
               .corruption = {.compactMillis = 20, .checksCompactions = true}},
              false, 2000ms);
  const NodeId leader = etcds.leader();
  const NodeId altered = leader % 3 + 1;
  applyOnlyAt(etcds, altered, putOf("account", "9000"));
  etcds.put(leader, "account", "1000");
  applyOnlyAt(etcds, altered, pb::CompactionRequest{2});
  ASSERT_EQ(etcds.status(leader, kCompact, pb::CompactionRequest{2}), Status());
  EXPECT_TRUE(eventually([&] {
    return etcds.store(leader).summary().alarms.contains(
        {altered, pb::AlarmType::Corrupt});
  }));
}

// The number is from etcd 3.5.37, 3.6.17 and 3.7.4, whose leaders would raise the alarm.
TEST(Hashes, OfACompactionThatLeavesNoKeyEqualEtcds) {
  Etcds etcds(1);
  etcds.put(1, "a", "1");
  ASSERT_EQ(etcds.status(1, kCompact, pb::CompactionRequest{2}), Status());
  ASSERT_EQ(etcds.status(1, kDeleteRange, pb::DeleteRangeRequest{.key = "a"}), Status());
  ASSERT_EQ(etcds.status(1, kCompact, pb::CompactionRequest{3}), Status());
  EXPECT_TRUE(eventually([&] {
    const auto response = etcds.ask<pb::HashKVResponse>(1, kHashKV, pb::HashKVRequest{3});
    return response.hash == 3'681'333'679;
  }));
}

}  // namespace
}  // namespace etcdserver::test
