// The checks and queues through which V3Server passes each call.
#include <gtest/gtest.h>

#include "etcdserver/testing/solo_member_test.hpp"
#include "etcdserver/v3_server.hpp"

namespace etcdserver::test {
namespace {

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
      << "every job counts one extra byte";
}

}  // namespace
}  // namespace etcdserver::test
