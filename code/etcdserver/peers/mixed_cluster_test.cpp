// Tests a member whose only peer is a learner that reports the version of an etcd.
#include "etcdserver/peers/mixed_cluster.hpp"

#include <gmock/gmock.h>

#include <optional>
#include <string>
#include <vector>

#include "etcdserver/testing/members_test.hpp"
#include "etcdserverpb/cluster.hpp"
#include "rafthttp/dial.hpp"
#include "server/testing/fake_peer_test.hpp"
#include "server/testing/servers_test.hpp"
#if STAGE >= PLANTED_BUGS
#include "etcdserver/peers/etcd_differences.hpp"
#include "etcdserver/testing/raw_http_test.hpp"
#include "etcdserver/testing/solo_member_test.hpp"
#endif

namespace etcdserver::test {
namespace {

void respondAsWitness(httplib::Server& routes) {
  routes.Get("/members", [](const auto&, httplib::Response& response) {
    response.set_header(server::kTermHeader, "1");
    response.set_content("[]", "application/json");
  });
}

class AmongEtcds : public testing::Test {
 protected:
  AmongEtcds() {
    EXPECT_TRUE(eventually([&] { return etcds_.server(1).versions().isRecorded(); }));
  }

  void addEtcd(const std::string& version) {
    const pb::MemberAddRequest request{{etcd_.emplace(version).url()}, true};
    EXPECT_EQ(etcds_.status(1, kMemberAdd, request).message, "");
  }
  void awaitEtcd() {
    ASSERT_TRUE(eventually([&] { return !etcds_.server(1).versions().etcds().empty(); }));
  }
  // Proposes `request` as an etcd would, past this member's own checks.
  void proposeAsEtcd(const pb::Request& request) {
    ASSERT_FALSE(
        etcds_.server(1).propose({}, std::string(entryOf(1, request).data.view())));
  }
  void grantLeaseWithCheckpoint() {
    etcds_.ask<pb::LeaseGrantResponse>(1, kLeaseGrant, pb::LeaseGrantRequest{1000, 7});
    proposeAsEtcd(pb::LeaseCheckpointRequest{{{7, 900}}});
    ASSERT_TRUE(eventually([&] { return remainingTtl() == 900; }));
  }
  std::int64_t remainingTtl() {
    return etcds_.store(1).read(
        [](auto& state) { return state.leases.at(7).remainingTtl; });
  }

  std::optional<server::test::FakePeer> etcd_;
  Etcds etcds_{1,
               {.strictReconfigCheck = false,
                .limits = {.isEtcdMember = true},
                .quotaBytes = 10'000}};
};

// INV-JOIN_ETCD-1
TEST_F(AmongEtcds, TheLeaderRaisesTheVersionToThatOfTheEtcd) {
  EXPECT_EQ(clientVersions(etcds_.server(1)).cluster, "3.6.0");
  addEtcd("3.7.4");
  EXPECT_TRUE(
      eventually([&] { return clientVersions(etcds_.server(1)).cluster == "3.7.0"; }));
  EXPECT_EQ(etcds_.ask<pb::StatusResponse>(1, kStatus, pb::HashKVRequest()).version,
            "3.7.0");
}

// INV-JOIN_ETCD-3
TEST_F(AmongEtcds, CheckpointsAreGoneBeforeAMemberIsAdded) {
  grantLeaseWithCheckpoint();
  addEtcd("3.6.17");
  EXPECT_EQ(remainingTtl(), 0);
}

// INV-JOIN_ETCD-3
TEST_F(AmongEtcds, AClusterOfVersion35KeepsNoCheckpointsEvenWithoutAnEtcd) {
  grantLeaseWithCheckpoint();
  ASSERT_FALSE(etcds_.server(1).propose({}, server::versionEntry({3, 5}, 1)));
  EXPECT_TRUE(eventually([&] { return remainingTtl() == 0; }));
}

// INV-JOIN_ETCD-4
TEST_F(AmongEtcds, ARequestThatTheEtcdAppliesDifferentlyIsNotProposed) {
  const pb::RangeRequest future{.key = "k", .revision = 99};
  const pb::TxnRequest txn = txnOf({}, {{putOf("k", "1")}, {future}});
  EXPECT_EQ(etcds_.status(1, kTxn, txn).code, Code::OutOfRange);
  addEtcd("3.6.17");
  awaitEtcd();
  const Status status = etcds_.status(1, kTxn, txn);
  EXPECT_EQ(status.code, Code::FailedPrecondition);
  EXPECT_THAT(status.message, testing::HasSubstr("3.7.0"));
}

TEST_F(AmongEtcds, AWriteThatAnEtcdAdmittedRaisesTheAlarm) {
  addEtcd("3.6.17");
  awaitEtcd();
  proposeAsEtcd(pb::PutRequest{.key = "k", .value = std::string(20'000, 'v')});
  EXPECT_TRUE(eventually([&] {
    return etcds_.store(1).summary().alarms.contains({1, pb::AlarmType::NoSpace});
  }));
}

TEST_F(AmongEtcds, APutAfterAnOpenEndedDeletionIsNotProposedButIsAppliedFromTheLog) {
  const pb::DeleteRangeRequest fromA{"a", std::string(1, '\0')};
  const pb::TxnRequest txn = txnOf({}, {{fromA}, {putOf("b", "new")}});
  etcds_.put(1, "b", "old");
  etcds_.put(1, "c", "old");
  EXPECT_EQ(etcds_.status(1, kTxn, txn), statusOf(pb::Errc::DuplicateKey));
  EXPECT_EQ(etcds_.get(1), "b=old c=old ");
  proposeAsEtcd(txn);
  EXPECT_TRUE(eventually([&] { return etcds_.get(1) == "b=new "; }));
}

TEST(MemberQuota, AWriteThatAnotherRaftetcdAdmittedRaisesTheAlarm) {
  Etcds etcds(2, {.limits = {.isEtcdMember = true}, .quotaBytes = 10'000});
  const pb::PutRequest put{.key = "k", .value = std::string(20'000, 'v')};
  ASSERT_FALSE(etcds.server(1).propose({}, std::string(entryOf(1, put).data.view())));
  EXPECT_TRUE(eventually([&] { return !etcds.store(2).summary().alarms.empty(); }));
}

TEST(LearnerUpdate, IsAppliedAsTheEtcdsApplyIt) {
  using enum raftpb::ConfChangeType;
  const auto isLearnerAfter = [](const char* context, std::optional<bool> lacksFix) {
    server::Cluster cluster;
    server::test::Lines application;
    server::State state(cluster, application);
    state.askEtcds = [lacksFix](server::EtcdFix) { return lacksFix; };
    const auto ofRaft = [](const auto&) { return raftpb::ConfState(); };
    state.applyConfChange({.changes = {{ConfChangeAddLearnerNode, 9}}}, ofRaft);
    state.applyConfChange({.changes = {{ConfChangeUpdateNode, 9}}, .context = context},
                          ofRaft);
    const bool isOfEtcd = std::string(context).find("isLearner") == std::string::npos;
    EXPECT_EQ(state.needsSnapshot.load(), isOfEtcd);
    return cluster.members().at(0).isLearner;
  };
  const char* const ofEtcd = R"({"id":9,"peerURLs":["http://a:1"]})";
  EXPECT_FALSE(isLearnerAfter(ofEtcd, true));
  EXPECT_TRUE(isLearnerAfter(ofEtcd, false));
  EXPECT_TRUE(isLearnerAfter(ofEtcd, std::nullopt));
  EXPECT_TRUE(
      isLearnerAfter(R"({"id":9,"peerURLs":["http://a:1"],"isLearner":true})", true));
}

// Without the mark, a member that restarts while the witness is down takes it for an
// etcd.
TEST_F(AmongEtcds, APeerThatIsNoEtcdIsMarkedInTheLog) {
  const server::test::FakePeer witness("3.6.0", respondAsWitness);
  server::Server& member = etcds_.server(1);
  const server::MemberInfo info{
      .id = 9, .peerUrls = {witness.url()}, .clientUrls = {"http://witness"}};
  ASSERT_FALSE(
      member.changeMembers({}, raftpb::ConfChangeType::ConfChangeAddLearnerNode, info));
  EXPECT_TRUE(eventually([&] { return member.versions().peers.at(0).isRaftetcd; }));
  EXPECT_EQ(member.members().at(1).clientUrls, info.clientUrls);
}

// The snapshots of the first release omit the version. An entry with version 0.0 has the
// same effect. The peer forwards `/version` to a real member that still has version 3.5.
TEST(RecordedVersion, IsRestoredFromAPeerAfterARollback) {
  const raftdaemon::Flags flags{.limits = {.isEtcdMember = true}};
  Etcds intact(1, flags);
  Etcds etcds(1, flags);
  const auto record = [](Etcds& cluster, rafthttp::Version version) {
    server::Server& server = cluster.server(1);
    ASSERT_TRUE(eventually([&] { return server.versions().isRecorded(); }));
    ASSERT_FALSE(server.propose({}, server::versionEntry(version, 1)));
    cluster.put(1, "k", "applied after the version");
  };
  record(intact, server::kEtcd35);
  const server::test::FakePeer peer("", [&](httplib::Server& routes) {
    routes.Get("/version", [&](const auto&, httplib::Response& response) {
      const auto real =
          rafthttp::getFromPeer(intact.server(1).peer().urls, {}, "/version");
      if (real) response = *real;
    });
  });
  ASSERT_FALSE(
      etcds.server(1).changeMembers({}, raftpb::ConfChangeType::ConfChangeAddLearnerNode,
                                    {.id = 9, .peerUrls = {peer.url()}}));
  record(etcds, {});
  ASSERT_TRUE(eventually([&] { return etcds.server(1).versions().isRecorded(); }));
  EXPECT_EQ(clientVersions(etcds.server(1)).cluster, "3.5.0");
}

// A witness reads attributes only from membership changes.
TEST(Publishing, UsesAMembershipChangeBesideAWitnessThatIsNotYetMarked) {
  csp::Atomic<bool> isWitnessUp = false;
  const server::test::FakePeer witness("3.6.0", [&](httplib::Server& routes) {
    routes.Get("/version", [&](const auto&, httplib::Response& response) {
      response.status = isWitnessUp ? 200 : 503;
      response.set_content(R"({"etcdserver":"3.6.0"})", "application/json");
    });
    respondAsWitness(routes);
  });
  fs::MemoryDisk disk;
  server::test::Lines application;
  server::Options options{
      .peer = {.id = 1, .clusterId = 7, .urls = {"http://127.0.0.1:0"}},
      .clientUrls = {"http://before"},
      .heartbeatInterval = 10ms,
      .electionTimeout = 100ms,
      .limits = {.isEtcdMember = true}};
  options.members = {{.id = 1, .peerUrls = options.peer.urls}};
  auto member = *server::Server::start(disk, options, application);
  ASSERT_TRUE(eventually([&] { return member->versions().isRecorded(); }));
  ASSERT_FALSE(member->changeMembers(
      {}, raftpb::ConfChangeType::ConfChangeAddLearnerNode,
      {.id = 9, .peerUrls = {witness.url()}, .clientUrls = {"http://witness"}}));
  member.reset();

  isWitnessUp = true;
  options.clientUrls = {"http://after"};
  member = *server::Server::start(disk, options, application);
  ASSERT_TRUE(eventually([&] {
    const auto all = member->members();
    return !all.empty() && all.front().clientUrls == options.clientUrls;
  }));
  const raft::Storage& log = member->log();
  const auto entries = log.entries(log.firstIndex(), log.lastIndex() + 1, UINT64_MAX);
  EXPECT_TRUE(std::ranges::any_of(*entries, [](const raftpb::Entry& entry) {
    return entry.type == raftpb::EntryType::EntryConfChange &&
           entry.data.view().find("http://after") != std::string_view::npos;
  }));
}

#if STAGE >= PLANTED_BUGS
// A store with two revisions, and an EtcdMonitor that records its requests for an alarm.
struct MonitoredStore : UnreplicatedStore {
  // The quota is `spareBytes` above the store's size.
  MonitoredStore(server::Server& member, std::int64_t spareBytes)
      : service{flags, member, backend} {
    for (const char* value : {"1", "2"}) write(putOf("a", value));
    flags.quotaBytes = service.size() + spareBytes;
  }
  void start(bool keepsGrowing = false) {
    monitor.emplace(service, [this, keepsGrowing](grpc::CallPtr call) {
      if (alarms.size() < alarms.capacity()) alarms.send(call->request().message);
      if (keepsGrowing) write(putOf("a", "3"));
    });
  }

  raftdaemon::Flags flags{.limits = {.isEtcdMember = true}};
  const Service service;
  const csp::Channel<std::string> alarms = csp::Channel<std::string>::make(4);
  std::optional<EtcdMonitor> monitor;
};

TEST(EtcdMonitorRounds, WarnOnceAndRaiseTheAlarmOnlyWhenTheStoreGrowsToTheQuota) {
  const server::test::FakePeer etcd("3.6.13");
  CollectedLines log;
  SoloMember solo({.flags = {.limits = {.isEtcdMember = true}}, .logger = log.logger()});
  server::Server& member = solo.server;
  addReportingLearner(member, etcd);

  const pb::AlarmRequest alarm{pb::AlarmAction::Activate, 1, pb::AlarmType::NoSpace};
  MonitoredStore full(member, 0), growing(member, 0), below(member, 1);
  MonitoredStore unlimited(member, 0), alarmed(member, 0), shrinking(member, 0);
  unlimited.flags.quotaBytes = -1;
  alarmed.write(pb::AlarmRequest{pb::AlarmAction::Activate, 9, pb::AlarmType::NoSpace});
  startStalledCompaction(shrinking.backend);
  for (MonitoredStore* each : {&full, &below, &unlimited, &alarmed, &shrinking}) {
    each->start();
  }
  growing.start(true);
  EXPECT_EQ(*full.alarms.recv(), pb::marshal(alarm));
  const std::string afterFirstRound = log.text();
  EXPECT_TRUE(eventually([&] { return growing.alarms.size() >= 2; }));
  member.stop();
  for (MonitoredStore* each : {&full, &below, &unlimited, &alarmed, &shrinking}) {
    each->monitor.reset();
    EXPECT_EQ(each->alarms.size(), 0U);
  }

  std::vector<std::string> warnings = server::warningsAbout({{3, 6}, 13});
  warnings.emplace_back("an etcd is a member: lease checkpoints are off");
  for (const std::string& warning : warnings) {
    EXPECT_GE(countOf(warning, afterFirstRound), 1U) << warning;
    EXPECT_LE(countOf(warning, log.text()), 6U) << "once for each monitor";
  }
  EXPECT_EQ(countOf("first release of raftetcd, whose", log.text()), 0U);
}

// A member that cannot complete a read may be replaying entries from before a compaction.
TEST(EtcdMonitorRounds, RaiseNoAlarmUntilTheMemberHasCaughtUp) {
  Etcds etcds(2, {.limits = {.isEtcdMember = true}});
  etcds.depose();
  MonitoredStore full(etcds.server(1), 0);
  full.start();
  std::ignore = csp::after(600ms).recv();  // two rounds
  EXPECT_EQ(full.alarms.size(), 0U);
  etcds.elect(1);
  EXPECT_TRUE(eventually([&] { return full.alarms.size() == 1; }));
  etcds.server(1).stop();
}
#endif

}  // namespace
}  // namespace etcdserver::test
