// The Lease service and the leader's rounds, called directly.
#include <gmock/gmock.h>

#include "etcdserver/services/leases.hpp"
#include "etcdserver/testing/solo_member_test.hpp"

namespace etcdserver::test {
namespace {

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

}  // namespace
}  // namespace etcdserver::test
