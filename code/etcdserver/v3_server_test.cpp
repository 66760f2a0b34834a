// Tests etcd's API on running members.
#include <gtest/gtest.h>

#include "etcdserver/encoding/json.hpp"
#include "etcdserver/testing/members_test.hpp"
#include "etcdserverpb/maintenance.hpp"
#include "rafthttp/http.hpp"
#if STAGE >= PLANTED_BUGS
#include "etcdserver/testing/solo_member_test.hpp"
#include "etcdserver/v3_server.hpp"
#endif

namespace etcdserver {
namespace {

using namespace test;

TEST(V3, WriteAtOneMemberIsReadAtAnother) {
  Etcds etcds(3);
  etcds.put(1, "a", "1");
  const auto swap = txnOf({valueIs("a", "1")}, {{putOf("a", "2")}, {putOf("b", "3")}});
  const auto told = etcds.ask<pb::TxnResponse>(2, kTxn, swap);
  EXPECT_TRUE(told.succeeded);
  EXPECT_EQ(told.header.memberId, 2U);
  EXPECT_EQ(told.header.clusterId, 7U);
  EXPECT_GE(told.header.raftTerm, 2U);
  EXPECT_EQ(etcds.get(3), "a=2 b=3 ");
}

TEST(V3, ConcurrentRequestsEachGetTheirOwnResult) {
  Etcds etcds(1);
  const auto client = etcds.client(1);
  std::set<std::int64_t> revisions;
  int refused = 0;
  for (int i = 0; i < 300; ++i) {
    const auto r = putOf(i % 3 == 2 ? "" : "a", "1", i % 3);  // valid, bad lease, no key
    client->ask(kPut, pb::marshal(r), [&, i](const grpc::Reply& reply) {
      const std::array codes = {Code::Ok, Code::NotFound, Code::InvalidArgument};
      ASSERT_EQ(reply.status.code, codes.at(static_cast<std::size_t>(i % 3)));
      if (reply.messages.empty()) return void(++refused);
      revisions.insert(
          pb::unmarshal<pb::PutResponse>(reply.messages[0])->header.revision);
    });
  }
  EXPECT_TRUE(eventually([&] {
    return client->write() && client->read() && refused == 200 && revisions.size() == 100;
  }));
}

// INV-API-4
TEST(V3, UnsupportedOrInvalidRequestsAreNeverProposed) {
  Etcds etcds(1, {.maxRequestBytes = 1000});
  etcds.put(1, "a", "1");
  const raft::Index before = etcds.server(1).status().hardState.commit;
#if STAGE >= AUTH
  EXPECT_EQ(
      etcds.status(1, "/etcdserverpb.KV/Move", pb::EmptyRequest()),
      (Status{Code::Unimplemented, "raftetcd does not serve /etcdserverpb.KV/Move"}));
#else
  EXPECT_EQ(etcds.status(1, "/etcdserverpb.Auth/AuthEnable", pb::EmptyRequest()),
            (Status{Code::Unimplemented,
                    "raftetcd does not serve /etcdserverpb.Auth/AuthEnable"}));
#endif
  EXPECT_EQ(etcds.status(1, kPut, pb::PutRequest{.key = std::string(1000, 'k')}).message,
            "etcdserver: request is too large");
  EXPECT_EQ(etcds.client(1)->call(kPut, "no message").status.code, Code::Internal);
  EXPECT_EQ(etcds.status(1, kTxn, txnOf({}, {{pb::RangeRequest{.key = "a"}}})), Status());
  EXPECT_EQ(etcds.server(1).status().hardState.commit, before);

  const std::string ofANewerClient = pb::marshal(putOf("b", "2")) + "\x38\x01";
  EXPECT_EQ(etcds.client(1)->call(kPut, ofANewerClient).status, Status());
  EXPECT_EQ(etcds.get(1), "a=1 b=2 ");
}

// Each wrapper adds two messages: a transaction and its only step.
pb::TxnRequest wrapped(pb::TxnRequest txn, int wrappers) {
  for (int i = 0; i < wrappers; ++i) txn = txnOf({}, {{std::move(txn)}});
  return txn;
}

// INV-API-4
TEST(V3, ATransactionIsAcceptedOnlyIfItsEntryCanBeDecoded) {
  Etcds etcds(1, {.maxTxnOps = 10'000});
  etcds.put(1, "a", "1");
  httplib::Client curl("127.0.0.1", etcds.port(1));
  const Status tooDeep{Code::InvalidArgument,
                       "etcdserver: too many operations in txn request"};
  const std::vector<std::pair<pb::TxnRequest, int>> innermostAndDepth = {
      {txnOf({}, {}), 1},
      {txnOf({valueIs("a", "1")}, {}), 2},
      {txnOf({}, {{pb::RangeRequest{.key = "a"}}}), 3}};
  for (const auto& [innermost, depth] : innermostAndDepth) {
    for (const int wrappers : {130, 131, 132}) {
      SCOPED_TRACE(2 * wrappers + depth);
      const bool fits = 2 * wrappers + depth + 1 <= pb::kDeepest;
      const pb::TxnRequest txn = wrapped(innermost, wrappers);
      EXPECT_EQ(etcds.status(1, kTxn, txn), fits ? Status() : tooDeep);
      const auto response = curl.Post("/v3/kv/txn", toJson(txn).dump(), "text/plain");
      ASSERT_TRUE(response);
      EXPECT_EQ(response->status, fits ? 200 : 400);
    }
  }
  EXPECT_EQ(etcds.get(1), "a=1 ");
}

TEST(V3, TheDeepestEntryOfAnOlderReleaseIsApplied) {
  const pb::TxnRequest txn = wrapped(txnOf({valueIs("a", "1")}, {}), 131);
  const std::string entry = pb::marshal(pb::InternalRaftRequest{.request = txn});
  ASSERT_EQ(pb::unmarshal<pb::InternalRaftRequest>(entry).error(),
            base::Errc::NestedTooDeep);
  apply::State state;
  EXPECT_FALSE(apply::applyEntry(state, {.index = 1, .data = entry}).error());
  EXPECT_EQ(state.consistentIndex, 1U);
}

TEST(V3, FullDatabaseRaisesAnAlarmThatStaysUntilDisarmed) {
  Etcds etcds(1, {.quotaBytes = 10'000});
  const pb::PutRequest large{.key = "a", .value = std::string(3000, 'x')};
  for (int round = 0; round < 2; ++round) {
    int taken = 0;
    while (etcds.status(1, kPut, large) == Status()) ++taken;
    EXPECT_EQ(taken, 3);
    const auto gone =
        etcds.ask<pb::DeleteRangeResponse>(1, kDeleteRange, pb::DeleteRangeRequest{"a"});
    EXPECT_EQ(etcds.status(1, kCompact, pb::CompactionRequest{gone.header.revision}),
              Status());
    EXPECT_EQ(etcds.status(1, kPut, large).code, Code::ResourceExhausted);
    const pb::AlarmRequest disarm{pb::AlarmAction::Deactivate, 1, pb::AlarmType::NoSpace};
    EXPECT_EQ(etcds.ask<pb::AlarmResponse>(1, kAlarm, disarm).alarms.size(), 1U);
  }
}

// INV-API-2
TEST(V3, ReadsAreAnsweredWhileTheLeadersDiskWrites) {
  Etcds etcds(3, {}, false, 1h);  // after an election timeout, the confirmer would close
  const NodeId lead = etcds.leader();
  etcds.put(lead, "a", "1");
  EXPECT_EQ(etcds.get(lead), "a=1 ");
  const raft::Index last = etcds.server(lead).status().progress.at(lead).match();
  const auto writer = etcds.client(lead);
  bool isWritten = false;
  etcds.isHeldUp = lead;
  writer->ask(kPut, pb::marshal(putOf("a", "2")), [&](const auto&) { isWritten = true; });
  ASSERT_TRUE(eventually([&] {
    return writer->write() && etcds.server(lead).status().hardState.commit > last;
  }));
  for (const NodeId id : {1U, 2U, 3U})
    EXPECT_EQ(etcds.get(id), "a=1 ") << "the pending write is not acknowledged yet";
  etcds.isHeldUp = raft::kNone;
  ASSERT_TRUE(eventually([&] { return writer->read() && isWritten; }));
  for (const NodeId id : {1U, 2U, 3U}) EXPECT_EQ(etcds.get(id), "a=2 ");
}

// INV-API-2
TEST(V3, LeaderWithoutAQuorumServesOnlySerializableReads) {
  Etcds etcds(3);
  const NodeId lead = etcds.leader();
  etcds.put(lead, "a", "1");
  for (const NodeId id : {1U, 2U, 3U}) {
    if (id != lead) etcds.kill(id);
  }
  const std::string read = pb::marshal(pb::RangeRequest{.key = "a"});
  EXPECT_EQ(
      etcds.client(lead)->call(kRange, read, {{"grpc-timeout", "200m"}}).status.code,
      Code::DeadlineExceeded);
  EXPECT_EQ(etcds.get(lead, true), "a=1 ");
  etcds.depose();
  EXPECT_EQ(etcds.client(lead)->call(kRange, read, {{"hasleader", "true"}}).status,
            (Status{Code::Unavailable, "etcdserver: no leader"}));
}

// Delays each snapshot that begins while `areHeldUp` is set, until the flag is cleared.
struct SlowFiles final : snap::Aside {
  std::shared_ptr<void> begin(std::function<void()> work) override {
    if (!areHeldUp) return snap::OnAThread().begin(std::move(work));
    ++waiting;
    return snap::OnAThread().begin([this, work] {
      while (areHeldUp) (void)csp::after(1ms).recv();
      --waiting;
      work();
    });
  }
  csp::Atomic<bool> areHeldUp = false;
  csp::Atomic<int> waiting = 0;
};

TEST(V3, RestartedMemberGetsTheSnapshotOnceItIsWritten) {
  SlowFiles files;
  const server::Limits limits{
      .snapshotCount = 5, .catchUpEntries = 1, .savesAside = true, .aside = &files};
  Etcds etcds(3, {.limits = limits}, true);
  const NodeId lead = etcds.leader();
  const NodeId away = lead % 3 + 1;
  for (const char* value : {"1", "2"}) {
    etcds.kill(away);
    for (int i = 0; i < 10; ++i) etcds.put(lead, "a", value);
    files.areHeldUp = true;
    // A member begins its next snapshot only after it has written the previous one.
    EXPECT_TRUE(eventually([&] {
      etcds.put(lead, "a", value);
      return files.waiting == 2;
    }));
    etcds.start(away);
    EXPECT_TRUE(eventually([&] {
      return etcds.server(lead).status().progress.at(away).state() ==
             raft::tracker::StateType::StateSnapshot;
    }));
    etcds.put(lead, "b", value);  // the Ready with the snapshot has been processed
    files.areHeldUp = false;
    EXPECT_TRUE(eventually([&] {
      return etcds.get(away, true) == base::text("a=", value, " b=", value, " ");
    }));
  }
}

TEST(V3, LaggingMemberGetsASnapshotAfterEachRestart) {
  Etcds etcds(
      3, {.limits = {.snapshotCount = 5, .catchUpEntries = 1, .savesAside = true}}, true);
  for (const char* key : {"a", "b"}) {
    const NodeId lead = etcds.leader();
    const NodeId away = lead % 3 + 1;
    etcds.kill(away);
    for (int i = 0; i < 30; ++i) etcds.put(lead, key, std::to_string(i));
    etcds.start(away);
    EXPECT_TRUE(
        eventually([&] { return etcds.get(away, true) == etcds.get(lead, true); }));
    EXPECT_NE(etcds.server(away).events().since(0).find("Snap"), std::string::npos);
  }
}

#if STAGE >= PLANTED_BUGS
// The checks and queues through which V3Server passes each call.

struct V3OfSolo : SoloPart<V3Server> {
  using SoloPart::SoloPart;

  RecordingPtr dispatch(RecordingPtr client) {
    take(recordedCall(client));
    return client;
  }
};

TEST(V3Dispatch, KnowsWhichMethodsStayOpen) {
  for (const char* method : {kLeaseKeepAlive, kHealthWatch}) {
    EXPECT_EQ(kindOf(method), grpc::CallKind::KeepAlive) << method;
  }
  for (const char* method :
       {kWatch, kRangeStream, kLock, kCampaign, kObserve, kSnapshot}) {
    EXPECT_EQ(kindOf(method), grpc::CallKind::LongLived) << method;
  }
  for (const char* method : {kPut, kUnlock, kLeaseGrant, "/unknown"}) {
    EXPECT_EQ(kindOf(method), grpc::CallKind::Short) << method;
  }
  EXPECT_TRUE(hasRequestStream(kWatch) && hasRequestStream(kLeaseKeepAlive));
  EXPECT_FALSE(hasRequestStream(kRangeStream));
}

TEST(V3Dispatch, RejectsUnknownMethodsAndMissingMessagesAndSkipsAbandonedCalls) {
  SoloMember member;
  V3OfSolo v3(member);
  EXPECT_EQ(v3.dispatch(recordingOf("", "/a/B"))->status(),
            (Status{Code::Unimplemented, "raftetcd does not serve /a/B"}));
  const RecordingPtr empty = recordingOf("", kStatus);
  empty->request.hasMessage = false;
  EXPECT_EQ(v3.dispatch(empty)->status(),
            (Status{Code::Internal, "grpc: the request has no message"}));
  const RecordingPtr gone = recordingOf("", kStatus);
  gone->hasLeft = true;
  v3.dispatch(gone);
  ASSERT_TRUE(eventually([&] { return gone->isDestroyed.load(); }));
  EXPECT_FALSE(gone->seen().status);
  EXPECT_FALSE(v3.hasInnerCalls());
}

TEST(V3Dispatch, RestartsTheTimeoutOnlyOfCallsThatQueueBehindBackpressure) {
  SoloMember member;
  V3OfSolo v3(member);
  const auto restarts = [&](const char* method, std::string message) {
    const RecordingPtr client = v3.dispatch(recordingOf(std::move(message), method));
    client->status();
    return client->timeoutRestarts.load();
  };
  EXPECT_EQ(restarts(kLeaseTimeToLive, pb::marshal(pb::LeaseTimeToLiveRequest{7, true})),
            1);
  EXPECT_EQ(restarts(kLeaseTimeToLive, pb::marshal(pb::LeaseTimeToLiveRequest{7})), 0);
  EXPECT_EQ(restarts(kLeaseTimeToLive, kUndecodable), 0);
  EXPECT_EQ(restarts(kRangeStream, pb::marshal(pb::RangeRequest{"a"})), 1);
}

TEST(V3Dispatch, RejectsACallThatNeedsALeaderOnlyWhileThereIsNone) {
  SoloWithoutLeader member;
  V3OfSolo v3(member);
  const auto statusIf = [&](bool needsLeader) {
    const RecordingPtr client = recordingOf("", kStatus);
    client->request.needsLeader = needsLeader;
    return v3.dispatch(client)->status();
  };
  EXPECT_EQ(statusIf(true), kNoLeaderStatus);
  EXPECT_EQ(statusIf(false), Status());
  member.follow();
  EXPECT_EQ(statusIf(true), Status());
}

TEST(V3Dispatch, ALearnerGivesItsHashToPeersButNotToClients) {
  const server::test::FakePeer leader("3.6.0");
  SoloMember member({.urlsOfVoter9 = {leader.url()}, .isLearner = true});
  ASSERT_TRUE(eventually([&] { return member.server.isLearner(); }));
  V3OfSolo v3(member);
  const auto fromPeer = [&](const char* method) {
    const RecordingPtr client = recordingOf("", method);
    v3.takeFromPeer(recordedCall(client));
    return client->status();
  };
  const Status rejected{Code::FailedPrecondition,
                        "etcdserver: rpc not supported for learner"};
  EXPECT_EQ(v3.dispatch(recordingOf("", kStatus))->status(), Status());
  EXPECT_EQ(v3.dispatch(recordingOf("", kHashKV))->status(), rejected);
  EXPECT_EQ(fromPeer(kHashKV), Status());
  EXPECT_EQ(fromPeer(kMemberPromote), rejected);
}

TEST(ServiceQuota, IsTwoGibibytesByDefaultAndOffIfNegative) {
  SoloMember member;
  const auto quotaFor = [&](std::int64_t flag) {
    const raftdaemon::Flags flags{.quotaBytes = flag};
    return Service{flags, member.server, member.store}.quota();
  };
  EXPECT_EQ(quotaFor(0), 2LL << 30U);
  EXPECT_EQ(quotaFor(5), 5);
  EXPECT_EQ(quotaFor(-1), 0);
  EXPECT_EQ((Job{recordedCall(recordingOf("abc"))}.size()), 4U)
      << "every job counts at least one byte";
}
#endif

}  // namespace
}  // namespace etcdserver
