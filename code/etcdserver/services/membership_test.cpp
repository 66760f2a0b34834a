// Tests of membership changes and their error texts, which must match etcd's.
#include "etcdserver/services/membership.hpp"

#include <gmock/gmock.h>

#include "etcdserver/testing/talk_test.hpp"
#include "etcdserverpb/cluster.hpp"
#include "etcdserverpb/downgrade.hpp"

namespace etcdserver {
namespace {

using namespace test;

// A loopback URL at which no server listens, because only root could open its port.
constexpr const char* kNowhere = "http://127.3.0.1:1";

// The member's disk is so slow that persisting a vote takes several ticks.
TEST(Cluster, SingleMemberLeadsWithoutAnElectionTimeout) {
  fs::MemoryDisk disk;
  disk.afterEachChange([] { (void)csp::after(10ms).recv(); });
  const server::Options options{.peer = {.id = 1, .clusterId = 7, .urls = {kNowhere}},
                                .members = {{.id = 1, .peerUrls = {kNowhere}}},
                                .heartbeatInterval = 2ms,
                                .electionTimeout = 1h};
  for (const raft::Term term : {2U, 3U}) {
    backend::Backend backend;
    const auto server = *server::Server::start(disk, options, backend);
    ASSERT_TRUE(eventually([&] { return server->lead() == 1; }));
    EXPECT_EQ(server->term(), term);
  }
}

TEST(Cluster, AddsUpdatesAndRemovesALearnerTwice) {
  Etcds etcds(1);
  const auto said = [&](const char* method, const auto& request) {
    return etcds.status(1, method, request).message;
  };
  EXPECT_EQ(said(kMemberAdd, pb::MemberAddRequest{{"http://\xc3\xa9:1"}}),
            "etcdserver: given member URLs are invalid");
  for (int round = 0; round < 2; ++round) {
    const pb::MemberAddRequest learner{{kNowhere}, true};
    const auto added = etcds.ask<pb::MemberAddResponse>(1, kMemberAdd, learner);
    const pb::MemberRequest it{added.member.id, {"http://127.3.0.1:2"}};
    EXPECT_EQ(added.members.size(), 2U);
    EXPECT_EQ(said(kMemberAdd, learner), "etcdserver: Peer URLs already exists");
    EXPECT_EQ(said(kMemberUpdate, it), "");
    EXPECT_EQ(said(kMemberAdd, learner),
              "etcdserver: too many learner members in cluster");
    EXPECT_THAT(said(kMemberPromote, it), testing::EndsWith("in sync with leader"));
    EXPECT_EQ(said(kMoveLeader, it), "etcdserver: bad leader transferee");
    EXPECT_EQ(said(kMemberRemove, it), "");
    EXPECT_EQ(said(kMemberRemove, it), "etcdserver: member not found");
  }
  const pb::MemberRequest last{1};
  EXPECT_EQ(said(kMemberPromote, last), "etcdserver: can only promote a learner member");
  EXPECT_THAT(said(kMemberRemove, last), testing::EndsWith("not enough started members"));
}

TEST(Cluster, TransfersLeadershipAndProtectsItsQuorum) {
  Etcds etcds(3, {}, false, 2s);
  const NodeId first = etcds.leader();
  const NodeId next = first % 3 + 1;
  const pb::MoveLeaderRequest move{next};
  EXPECT_EQ(etcds.status(next, kMoveLeader, move).message, "etcdserver: not leader");
  NodeId asked = first;
  ASSERT_TRUE(eventually([&] {  // on a busy machine, Raft may abort the transfer
    asked = etcds.leader();
    return etcds.status(asked, kMoveLeader, move) == Status();
  }));
  EXPECT_EQ(etcds.server(asked).lead(), next);

  etcds.kill(first);
  ASSERT_TRUE(eventually([&] { return !etcds.server(next).isActive(first); }));
  const Status unhealthy{Code::Unavailable, "etcdserver: unhealthy cluster"};
  EXPECT_EQ(etcds.status(next, kMemberAdd, pb::MemberAddRequest{{kNowhere}}), unhealthy);
  EXPECT_EQ(etcds.status(next, kMemberRemove, pb::MemberRequest{next}), unhealthy);
  EXPECT_EQ(etcds.status(next, kMemberRemove, pb::MemberRequest{first}), Status());
}

TEST(Cluster, LearnerServesOnlyRequestsThatAllowStaleData) {
  const auto serves = [](const char* method, bool serializable) {
    const pb::RangeRequest r{.key = "a", .serializable = serializable};
    return !refusalOfLearner({.method = method, .message = pb::marshal(r)});
  };
  EXPECT_TRUE(serves(kRange, true));
  EXPECT_TRUE(serves(kStatus, false));
  EXPECT_FALSE(serves(kRange, false));
  EXPECT_FALSE(serves(kPut, true));
  EXPECT_FALSE(serves(kLeaseKeepAlive, true));
}

TEST(Cluster, DowngradeIsRejectedWithTheReason) {
  Etcds etcds(1);
  const auto reason = [&](const char* version) {
    return etcds.status(1, kDowngrade, pb::DowngradeRequest{{}, version}).message;
  };
  EXPECT_EQ(reason("3"), "etcdserver: wrong downgrade target version format");
  EXPECT_EQ(reason("3.0"), "etcdserver: invalid downgrade target version");
  EXPECT_TRUE(reason("3.5.16").starts_with("raftetcd does not support downgrades"));
}

}  // namespace
}  // namespace etcdserver
