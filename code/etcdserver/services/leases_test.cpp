// Tests leases on running members. Raft uses the real clock, but leases use a fake clock.
#include "etcdserver/services/leases.hpp"

#include <gmock/gmock.h>

#include "csp/select.hpp"
#include "etcdserver/testing/talk_test.hpp"
#include "node/locked_storage.hpp"
#if STAGE >= PLANTED_BUGS
#include "etcdserver/testing/solo_member_test.hpp"
#endif

namespace etcdserver {
namespace {

using namespace test;
using testing::HasSubstr;
using Renewer = Talk<pb::LeaseKeepAliveResponse>;

std::int64_t secondsLeft(Etcds& etcds, NodeId at, std::int64_t id) {
  const pb::LeaseTimeToLiveRequest r{id};
  return etcds.ask<pb::LeaseTimeToLiveResponse>(at, kLeaseTimeToLive, r).ttl;
}

std::int64_t renew(Etcds& etcds, NodeId at, std::int64_t id) {
  return Renewer(etcds.client(at), kLeaseKeepAlive, pb::LeaseKeepAliveRequest{id})
      .next()
      .ttl;
}

// Stops the lease clock and grants a lease. The query runs the round that starts the TTL.
void grantNow(Etcds& etcds, NodeId at, std::int64_t id, std::int64_t seconds) {
  etcds.advanceLeaseClock(0ms);
  grant(etcds, at, id, seconds);
  EXPECT_GE(secondsLeft(etcds, at, id), seconds - 1);
}

// Holds the lock that a large entry holds, so that the member applies nothing meanwhile.
template <class Call>
void whileApplyIsBlocked(Etcds& etcds, NodeId id, Call call) {
  const auto blocked = csp::Channel<csp::Unit>::make(1, "blocked");
  const auto finished = csp::Channel<csp::Unit>::make(1, "finished");
  csp::Thread holder([&] {
    etcds.store(id).read([&](auto&) {
      blocked.send({});
      csp::select(csp::recv(finished, [] {}), csp::recv(csp::after(20s), [] {
                    ADD_FAILURE() << "a request waits for the state machine";
                  }));
    });
  });
  std::ignore = blocked.recv();
  call();
  finished.send({});
  holder.join();
}

TEST(LeaderApplyLag, DoesNotDelayKeepAlivesHealthOrStatus) {
  Etcds etcds(3, {}, false, 2s);
  const NodeId lead = etcds.leader();
  const NodeId follower = lead % 3 + 1;
  grantNow(etcds, lead, 7, 10);
  whileApplyIsBlocked(etcds, lead, [&] {
    etcds.put(follower, "a", "1");
    for (const NodeId at : {lead, follower}) {
      etcds.advanceLeaseClock(9s);
      EXPECT_EQ(renew(etcds, at, 7), 10);
    }
    httplib::Client curl("127.0.0.1", etcds.port(lead));
    curl.set_read_timeout(60s);
    EXPECT_EQ(curl.Get("/health?serializable=true")->status, 200);
    EXPECT_EQ(curl.Post("/v3/maintenance/status", "{}", "text/plain")->status, 200);
  });
  EXPECT_EQ(secondsLeft(etcds, follower, 7), 9);
}

TEST(LeaderApplyLag, DoesNotRenewALeaseAfterItsRevocationIsAcknowledged) {
  Etcds etcds(3, {}, false, 2s);
  const NodeId lead = etcds.leader();
  grantNow(etcds, lead, 7, 10);
  whileApplyIsBlocked(etcds, lead, [&] {
    ASSERT_EQ(etcds.status(lead % 3 + 1, kLeaseRevoke, pb::LeaseRevokeRequest{7}),
              Status());
    const auto [soon, cancel] = csp::withTimeout({}, 250ms);
    EXPECT_FALSE(etcds.primary(lead).ask(soon, {.keepAlives = {{7}}}));
    cancel();
  });
  EXPECT_EQ(renew(etcds, lead, 7), 0);
}

// A later leader can truncate the log between two calls of Backlog::update to the
// storage.
TEST(LeaseBacklog, CanAskASharedLogForEntriesThatNoLongerExist) {
  const auto log = node::memoryOf({1});
  const raftpb::Index next = log->lastIndex() + 1;
  EXPECT_EQ(log->entries(next, next + 1, 1).error(), base::Errc::Unavailable);
}

TEST(LeaseQuota, GrantsRaiseTheAlarmAndRevocationsFreeSpace) {
  Etcds etcds(1, {.quotaBytes = 2000});
  const auto grantLease = [&](std::int64_t id) {
    return etcds.status(1, kLeaseGrant, pb::LeaseGrantRequest{600, id}).code;
  };
  grant(etcds, 1, 1, 600);
  std::int64_t granted = 1;
  while (granted < 100 && grantLease(granted + 1) == Code::Ok) ++granted;
  EXPECT_EQ(granted, 28) << "28 * 64 bytes, and 261 bytes for the next request";
  EXPECT_EQ(grantLease(100), Code::ResourceExhausted);
  EXPECT_EQ(etcds.status(1, kLeaseRevoke, pb::LeaseRevokeRequest{1}), Status());
  const pb::AlarmRequest disarm{pb::AlarmAction::Deactivate, 1, pb::AlarmType::NoSpace};
  EXPECT_EQ(etcds.ask<pb::AlarmResponse>(1, kAlarm, disarm).alarms.size(), 1U);
  EXPECT_EQ(grantLease(100), Code::Ok);
}

// INV-LEASE-1, INV-LEASE-2
TEST(Leases, AreRenewedThroughAFollowerAndExpireUnderTheNextLeader) {
  Etcds etcds(3);
  const NodeId follower = etcds.leader() % 3 + 1;
  grantNow(etcds, follower, 7, 100);
  grantNow(etcds, follower, 8, 100);
  etcds.advanceLeaseClock(90s);
  Renewer renewals(etcds.client(follower), kLeaseKeepAlive, pb::LeaseKeepAliveRequest{7});
  EXPECT_EQ(renewals.next().ttl, 100);
  EXPECT_GE(secondsLeft(etcds, follower, 7), 99);

  etcds.kill(etcds.leader());
  renewals.say(pb::LeaseKeepAliveRequest{7});
  etcds.elect();
  EXPECT_EQ(renewals.next().ttl, 100);
  EXPECT_GE(secondsLeft(etcds, follower, 8), 9);
  ASSERT_TRUE(eventually([&] {
    etcds.advanceLeaseClock(101s);
    return secondsLeft(etcds, follower, 8) == -1;
  }));
  renewals.say(pb::LeaseKeepAliveRequest{8});
  renewals.finish();
  EXPECT_EQ(renewals.next().ttl, 0);
  EXPECT_EQ(renewals.end(), Status());
}

// INV-LEASE-1: the leader gets a second voter that never responds. The election timeout
// is so long that the leader does not step down during the test.
TEST(Leases, AreNotRenewedByALeaderWithoutAQuorum) {
  const auto silent =
      *rafthttp::Listener::open("http://127.0.0.1:0", rafthttp::newServer({}));
  const server::MemberInfo voter{
      .id = 2, .peerUrls = {base::text("http://127.0.0.1:", silent->port())}};
  const Questions known{.keepAlives = {{7}}};
  const std::pair<Questions, std::chrono::milliseconds> needConfirmation[] = {
      {known, 100ms},
      {{.keepAlives = {{8}}}, 0ms},
      {{.timeToLive = pb::LeaseTimeToLiveRequest{7}}, 0ms},
      {{.learner = 3}, 0ms}};
  for (const auto& [questions, age] : needConfirmation) {
    Etcds etcds(1, {}, false, 5min);
    grantNow(etcds, 1, 7, 600);
    ASSERT_FALSE(etcds.server(1).changeMembers(
        {}, raftpb::ConfChangeType::ConfChangeAddNode, voter));
    EXPECT_EQ(renew(etcds, 1, 7), 600) << "within the grace period";
    etcds.advanceLeaseClock(age);
    const auto [soon, cancel] = csp::withTimeout({}, 250ms);
    EXPECT_FALSE(etcds.primary(1).ask(soon, questions));
    cancel();
    EXPECT_EQ(etcds.server(1).lead(), 1U);
  }
}

// The first stream's keep-alive waits for a leader for seven seconds. The member must not
// wait that long to release the clients that asked for a leader.
TEST(Leases, StreamsThatNeedALeaderEndWhileAKeepAliveIsBeingForwarded) {
  Etcds etcds(3, {}, false, 300ms);
  grantNow(etcds, 1, 7, 600);
  const NodeId follower = etcds.leader() % 3 + 1;
  const pb::LeaseKeepAliveRequest request{7};
  Renewer patient(etcds.client(follower), kLeaseKeepAlive, request);
  EXPECT_EQ(patient.next().ttl, 600);
  Renewer strict(etcds.client(follower), kLeaseKeepAlive, request,
                 {{"hasleader", "true"}});
  EXPECT_EQ(strict.next().ttl, 600);
  for (const NodeId id : {1U, 2U, 3U}) {
    if (id != follower) etcds.kill(id);
  }
  for (Renewer* each : {&patient, &strict}) {
    each->say(request);
    EXPECT_FALSE(each->hasHeard());
  }
  etcds.depose();
  EXPECT_EQ(strict.end(), statusOf(pb::Errc::NoLeader));
  EXPECT_TRUE(patient.isOpen());

  // A JSON client asks for a leader with an HTTP header.
  httplib::Client curl("127.0.0.1", etcds.port(follower));
  const auto read = [&](const char* needsLeader) {
    return curl.Post("/v3/kv/range", {{"grpc-metadata-hasleader", needsLeader}},
                     R"({"key": "YQ==", "serializable": true})", "text/plain");
  };
  EXPECT_THAT(read("true")->body, HasSubstr("etcdserver: no leader"));
  EXPECT_EQ(read("false")->status, 200);
}

TEST(Leases, StreamsGetTheirOwnResponsesInOrderAndEndAfterAHalfClose) {
  Etcds etcds(1);
  for (const std::int64_t id : {1, 2}) grantNow(etcds, 1, id, 100 * id);
  Renewer one(etcds.client(1), kLeaseKeepAlive, pb::LeaseKeepAliveRequest{1});
  Renewer two(etcds.client(1), kLeaseKeepAlive, pb::LeaseKeepAliveRequest{2});
  for (std::int64_t id = 10; id < 30; ++id) {
    one.say(pb::LeaseKeepAliveRequest{id});
    two.say(pb::LeaseKeepAliveRequest{-id});
  }
  one.finish();  // with keep-alives in flight
  const pb::LeaseKeepAliveResponse first = one.next();
  EXPECT_EQ(first.ttl, 100);
  EXPECT_EQ(first.header.revision, 1);
  EXPECT_EQ(two.next().ttl, 200);
  for (std::int64_t id = 10; id < 30; ++id) {
    EXPECT_EQ(one.next().id, id);
    EXPECT_EQ(two.next().id, -id);
  }
  two.finish();  // while idle
  EXPECT_EQ(one.end(), Status());
  EXPECT_EQ(two.end(), Status());
}

// INV-LEASE-1, INV-LEASE-2: a long election timeout keeps a slow machine from causing a
// timeout, which would suspend expiry.
TEST(Leases, ExpireOneGracePeriodAfterTheirTtl) {
  Etcds etcds(1, {}, false, 5s);
  grantNow(etcds, 1, 7, 10);
  etcds.advanceLeaseClock(9s);
  EXPECT_EQ(renew(etcds, 1, 7), 10);
  etcds.advanceLeaseClock(10'100ms);
  EXPECT_EQ(secondsLeft(etcds, 1, 7), 0);
  etcds.advanceLeaseClock(1ms);
  EXPECT_TRUE(eventually([&] {  // no request triggers this round
    return etcds.store(1).read([](auto& state) { return state.leases.empty(); });
  }));
}

// INV-LEASE-1
TEST(Leases, AreExtendedByAnElectionTimeoutByEachNewLeader) {
  Etcds etcds(1, {}, false, 20s);
  grantNow(etcds, 1, 7, 100);
  for (int restart = 0; restart < 2; ++restart) {
    etcds.advanceLeaseClock(50s);
    etcds.kill(1);
    etcds.start(1);
    EXPECT_EQ(secondsLeft(etcds, 1, 7), 119);
  }
}

// INV-LEASE-1, INV-LEASE-2
TEST(Leases, AreRenewedDuringTheCorruptAlarmAndExpireAfterIt) {
  Etcds etcds(1, {}, false, 2s);
  grantNow(etcds, 1, 7, 3);
  grantNow(etcds, 1, 8, 3);
  const auto alarm = [&](pb::AlarmAction action) {
    return etcds.status(1, kAlarm, pb::AlarmRequest{action, 1, pb::AlarmType::Corrupt});
  };
  ASSERT_EQ(alarm(pb::AlarmAction::Activate), Status());
  for (int round = 0; round < 3; ++round) {
    etcds.advanceLeaseClock(2s);
    ASSERT_EQ(renew(etcds, 1, 7), 3);
  }
  EXPECT_EQ(secondsLeft(etcds, 1, 8), 0);
  ASSERT_EQ(alarm(pb::AlarmAction::Deactivate), Status());
  EXPECT_EQ(secondsLeft(etcds, 1, 8), -1);
  EXPECT_EQ(secondsLeft(etcds, 1, 7), 2);
}

// INV-LEASE-2: the leader drops the revocation until the transfer is abandoned. The query
// waits for that round, and would time out if the round did not propose again.
TEST(Leases, ExpireSoonAfterAFailedLeadershipTransfer) {
  const NodeId lead = 1;
  const NodeId gone = 2;
  csp::Atomic<bool> hasDropped = false;
  Etcds etcds(3);
  etcds.logger = [&](raft::Level, const std::string& line) {
    if (line.ends_with("in progress; dropping proposal")) hasDropped = true;
  };
  for (const NodeId id : {lead, gone}) etcds.kill(id);
  etcds.start(lead);
  etcds.elect(lead);
  grantNow(etcds, lead, 7, 10);
  ASSERT_FALSE(etcds.server(lead).process(
      {}, {.type = raftpb::MessageType::MsgTransferLeader, .to = lead, .from = gone}));
  ASSERT_TRUE(
      eventually([&] { return etcds.server(lead).status().leadTransferee == gone; }));
  ASSERT_TRUE(eventually([&] {
    etcds.advanceLeaseClock(11s);
    return hasDropped.load();
  }));
  ASSERT_FALSE(etcds.server(lead).moveLeader({}, lead));  // abandons the transfer
  EXPECT_TRUE(eventually([&] {
    etcds.advanceLeaseClock(11s);
    return secondsLeft(etcds, lead, 7) == -1;
  }));
}

// INV-LEASE-2, INV-LEASE-3
TEST(Leases, DeleteTheirKeysWhenTheyEndEvenAfterARestart) {
  Etcds etcds(1);
  grantNow(etcds, 1, 7, 600);
  etcds.put(1, "a", "1");
  const auto brief =
      etcds.ask<pb::LeaseGrantResponse>(1, kLeaseGrant, pb::LeaseGrantRequest{-5});
  EXPECT_GT(brief.id, 0);
  EXPECT_EQ(brief.ttl, 1);
  EXPECT_EQ(etcds.status(1, kPut, putOf("b", "2", brief.id)), Status());
  EXPECT_EQ(etcds.status(1, kPut, putOf("c", "3", 7)), Status());
  etcds.kill(1);
  etcds.start(1);
  etcds.put(1, "a", "1");
  EXPECT_EQ(secondsLeft(etcds, 1, brief.id), 1);
  etcds.advanceLeaseClock(2s);
  EXPECT_EQ(secondsLeft(etcds, 1, brief.id), -1);
  EXPECT_EQ(etcds.get(1), "a=1 c=3 ");
  EXPECT_EQ(etcds.status(1, kLeaseRevoke, pb::LeaseRevokeRequest{7}), Status());
  EXPECT_EQ(etcds.status(1, kLeaseRevoke, pb::LeaseRevokeRequest{7}).code,
            Code::NotFound);
  EXPECT_EQ(etcds.get(1), "a=1 ");
}

TEST(Leases, ReportTheirKeysOnRequest) {
  Etcds etcds(1);
  grantNow(etcds, 1, 7, 600);
  EXPECT_EQ(etcds.status(1, kPut, putOf("a", "1", 7)), Status());
  const pb::LeaseTimeToLiveRequest r{.id = 7, .keys = true};
  EXPECT_THAT(etcds.ask<pb::LeaseTimeToLiveResponse>(1, kLeaseTimeToLive, r).keys,
              testing::ElementsAre("a"));
}

TEST(LeaseTtls, FollowTheLogAndARestoredSnapshot) {
  backend::Backend source;
  const std::vector<pb::Request> requests = {
      pb::LeaseGrantRequest{600, 7},
      pb::LeaseGrantRequest{600, 8},
      putOf("a", "1", 7),
      pb::LeaseCheckpointRequest{{{7, 20}}},
      pb::LeaseRevokeRequest{8},
      pb::AlarmRequest{pb::AlarmAction::Activate, 1, pb::AlarmType::NoSpace}};
  raft::Index index = 0;
  for (raftpb::Entry& entry : lease::entriesOf(requests, 0)) {
    entry.index = ++index;
    entry.term = 1;
    source.apply(entry);
  }
  fs::MemoryDisk disk;
  const auto file = *disk.create("db");
  ASSERT_FALSE(source.saveFile()(*file));
  backend::Backend restored;
  ASSERT_FALSE(restored.restoreFile(*file));
  for (backend::Backend* each : {&source, &restored}) {
    const auto leases = each->withLeaseTtls([](auto&, auto& all) { return all; });
    ASSERT_EQ(leases.size(), 1U);
    EXPECT_EQ(leases.at(7).ttl, 600);
    EXPECT_EQ(leases.at(7).remainingTtl, 20);
    EXPECT_EQ(each->summary().leaseCount, 1U);
    EXPECT_EQ(each->summary().alarms.size(), 1U);
  }
}

TEST(Leases, AreServedInJson) {
  Etcds etcds(1);
  EXPECT_THAT(post(etcds, "/v3/lease/grant", R"({"TTL": 600, "ID": 7})"),
              HasSubstr(R"("ID":"7","TTL":"600")"));
  for (int round = 0; round < 2; ++round) {
    EXPECT_THAT(post(etcds, "/v3/lease/keepalive", R"({"ID": "7"})"),
                testing::MatchesRegex(R"(."result".*"ID":"7","TTL":"600"...)"));
  }
  EXPECT_THAT(post(etcds, "/v3/lease/leases", ""), HasSubstr(R"("leases":[{"ID":"7"}])"));
  EXPECT_THAT(post(etcds, "/v3/kv/lease/revoke", R"({"ID": 7})"), HasSubstr("header"));
  EXPECT_THAT(post(etcds, "/v3/lease/timetolive", R"({"ID": 7})"), HasSubstr(R"("-1")"));
}

#if STAGE >= PLANTED_BUGS
// The Lease service and the leader's rounds, called directly.

std::string keepAliveFor(std::int64_t id) {
  return pb::marshal(pb::LeaseKeepAliveRequest{id});
}

TEST(LeaseGrant, LastsAtLeastOneAndAHalfElectionTimeouts) {
  const auto ttlOf = [](std::int64_t requested, unsigned electionTimeout) {
    pb::Request request = pb::LeaseGrantRequest{requested, 7};
    complete(request, 99, {.electionTimeout = electionTimeout});
    EXPECT_EQ(std::get<pb::LeaseGrantRequest>(request).id, 7);
    return std::get<pb::LeaseGrantRequest>(request).ttl;
  };
  EXPECT_EQ(ttlOf(0, 667), 1);
  EXPECT_EQ(ttlOf(0, 668), 2);
  EXPECT_EQ(ttlOf(2, 2000), 3);
  EXPECT_EQ(ttlOf(4, 2000), 4);
}

TEST(LeaseGrant, WithoutAnIdGetsAPositiveIdFromTheRequestId) {
  pb::Request request = pb::LeaseGrantRequest{60, 0};
  complete(request, (1ULL << 63U) + 5, {});
  EXPECT_EQ(std::get<pb::LeaseGrantRequest>(request).id, 5);
}

TEST(LeaseCalls, TimeToLiveReservesMemoryOnlyForRequestedKeys) {
  SoloMember member;
  member.write(pb::LeaseGrantRequest{600, 7});
  for (const char letter : {'a', 'b'})
    member.write(putOf(std::string(2500, letter), "", 7));
  const auto ask = [&](std::int64_t id, bool keys) {
    return member.serve(answerTimeToLive,
                        recordingOf(pb::marshal(pb::LeaseTimeToLiveRequest{id, keys})));
  };
  const RecordingPtr withKeys = ask(7, true);
  const auto response = withKeys->response<pb::LeaseTimeToLiveResponse>();
  EXPECT_EQ(responseHeaderText(response.header), "7/1/3/2");
  EXPECT_EQ(response.grantedTtl, 600);
  EXPECT_EQ(response.keys.size(), 2U);
  EXPECT_FALSE(withKeys->seen().held.empty());
  EXPECT_TRUE(ask(7, false)->seen().held.empty());
  EXPECT_EQ(ask(8, true)->response<pb::LeaseTimeToLiveResponse>().ttl, -1);
  EXPECT_EQ(member.serve(answerTimeToLive, recordingOf(kUndecodable))->status().code,
            Code::Internal);
}

TEST(LeaseCalls, TimeToLiveNeedsALeaderButTheListDoesNot) {
  SoloWithoutLeader member;
  EXPECT_EQ(member.serve(answerTimeToLive, expiredRecordingOf())->status(),
            kNoLeaderStatus);
  EXPECT_EQ(member.serve(answerLeases, expiredRecordingOf())->status(), Status());
}

TEST(LeaseCalls, ALongListOfLeasesReservesMemory) {
  SoloMember member;
  member.write(putOf("a", "1"));
  constexpr std::int64_t kSmallList =
      backend::kSmallResponseBytes / apply::responseCost(0);
  for (std::int64_t id = 1; id <= kSmallList; ++id) {
    member.write(pb::LeaseGrantRequest{600, id});
  }
  EXPECT_TRUE(member.serve(answerLeases, recordingOf())->seen().held.empty());
  member.write(pb::LeaseGrantRequest{600, 1000});
  const RecordingPtr client = member.serve(answerLeases, recordingOf());
  EXPECT_FALSE(client->seen().held.empty());
  const auto response = client->response<pb::LeaseLeasesResponse>();
  EXPECT_EQ(responseHeaderText(response.header), "7/1/2/2");
  ASSERT_EQ(std::ssize(response.leases), kSmallList + 1);
  EXPECT_EQ(response.leases.back().id, 1000);
}

TEST(LeaseKeepAlives, AreNotReadWhileTheClientDoesNotReadItsResponses) {
  SoloMember member;
  member.write(pb::LeaseGrantRequest{600, 7});
  SoloPart<KeepAlives> keepAlives(member);
  const RecordingPtr stalled = recordingOf(keepAliveFor(7));
  const RecordingPtr other = recordingOf(keepAliveFor(7));
  stalled->hasRoom = false;
  keepAlives.add(recordedCall(stalled));
  keepAlives.add(recordedCall(other));
  ASSERT_TRUE(other->receives(1));
  EXPECT_EQ(member.primary.renewals(), 1U);
  EXPECT_EQ(responseHeaderText(other->response<pb::LeaseKeepAliveResponse>().header),
            "7/1/1/2");
  stalled->hasRoom = true;
  ASSERT_TRUE(stalled->receives(1));
  EXPECT_EQ(member.primary.renewals(), 2U);
}

TEST(LeaseKeepAlives, OfOneStreamShareABatchAndAreAnsweredBeforeTheStreamEnds) {
  SoloMember member;
  SoloPart<KeepAlives> keepAlives(member);
  const RecordingPtr client = recordingOf(keepAliveFor(7));
  client->say(keepAliveFor(8), 5);
  client->hasClosedItsSide = true;
  keepAlives.add(recordedCall(client));
  EXPECT_EQ(client->status(), Status());
  EXPECT_EQ(client->seen().messages.size(), 6U);
  EXPECT_EQ(client->seen().unreceivedAtFirstMessage, 0U);
}

TEST(LeaseKeepAlives, AnUndecodableMessageEndsOnlyItsStream) {
  SoloMember member;
  SoloPart<KeepAlives> keepAlives(member);
  const RecordingPtr broken = recordingOf(keepAliveFor(7));
  broken->say(kUndecodable);
  const RecordingPtr other = recordingOf(keepAliveFor(8));
  keepAlives.add(recordedCall(broken));
  keepAlives.add(recordedCall(other));
  EXPECT_EQ(broken->status().code, Code::Internal);
  ASSERT_TRUE(other->receives(1));
  EXPECT_EQ(other->response<pb::LeaseKeepAliveResponse>().id, 8);
  EXPECT_FALSE(other->seen().status);
}

// The Primary has a store of its own here, so that its lock does not stop the member.
TEST(LeaseRounds, TimeToLiveWithoutKeysDoesNotWaitForALargeEntry) {
  SoloMember member;
  backend::Backend store;
  store.apply(entryOf(1, pb::LeaseGrantRequest{600, 7}));
  const auto routes = rafthttp::newServer({});
  Primary primary({member.flags, member.server, store}, *routes);
  const raftnet::Deadline deadline(csp::Clock::now());
  const Result<Answers> answers = store.read([&](const auto&) {
    return primary.ask(deadline.ctx, {.timeToLive = pb::LeaseTimeToLiveRequest{7}});
  });
  member.server.stop();
  ASSERT_TRUE(answers);
  EXPECT_EQ(answers->timeToLive.grantedTtl, 600);
}

TEST(LeaseRounds, RaiseAShortTtlThatAnEtcdHasLogged) {
  for (const auto& [electionTimeout, ttl] : {std::pair(2000U, 3), std::pair(2001U, 4)}) {
    SoloMember member({.flags = {.electionTimeout = electionTimeout}});
    member.write(pb::LeaseGrantRequest{1, 7});
    EXPECT_EQ(member.primary.ask({}, {.keepAlives = {{7}}})->keepAlives.at(0).ttl, ttl);
  }
}

TEST(LeaseRounds, WriteNoCheckpointForAMinuteAfterARequestToClearThem) {
  SoloMember member({.flags = {.electionTimeout = 20'000}});
  member.write(pb::LeaseGrantRequest{1000, 7});
  const auto checkpointAfter = [&](lease::Millis millis, bool clears = false) {
    member.leaseTime += millis;
    EXPECT_TRUE(member.primary.ask({}, {.clearsCheckpoints = clears}));
    return member.store.read([](auto& state) { return state.leases.at(7).remainingTtl; });
  };
  EXPECT_EQ(checkpointAfter(0), 0);
  EXPECT_EQ(checkpointAfter(290'000, true), 0);
  EXPECT_EQ(checkpointAfter(59'999), 0);
  EXPECT_GT(checkpointAfter(1), 0);
  EXPECT_EQ(member.primary.expiries(), 0U) << "a checkpoint is not an expiry";
  EXPECT_EQ(checkpointAfter(0, true), 0);
}
#endif

}  // namespace
}  // namespace etcdserver
