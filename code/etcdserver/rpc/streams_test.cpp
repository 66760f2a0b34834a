// Tests the set of open streams, with the test as the thread that serves them.
#include "etcdserver/rpc/streams.hpp"

#include <gmock/gmock.h>

#include "etcdserver/rpc/pacer.hpp"
#include "etcdserver/testing/solo_member_test.hpp"

namespace etcdserver::test {
namespace {

using StreamIds = std::vector<Streams::Id>;

// Returns the news without waiting.
Streams::News streamNewsOf(Streams& streams) {
  const auto ready = csp::Channel<csp::Unit>::make(1);
  ready.send({});
  return streams.wait(ready).value();
}

RecordingPtr openStreamIn(Streams& streams, bool needsLeader = false) {
  RecordingPtr client = recordingOf("first");
  client->request.needsLeader = needsLeader;
  streams.add(recordedCall(client));
  return client;
}

// Serves the streams until the periodic check has ended the client's call.
Status statusAfterSweeps(Streams& streams, const RecordingPtr& client) {
  EXPECT_TRUE(eventually([&] { return streams.wait() && client->seen().status; }));
  return client->seen().status.value_or(Status());
}

TEST(StreamSet, ReportsEachStartWakeAndEndOnce) {
  SoloMember member;
  Streams streams(member.service);
  const RecordingPtr one = openStreamIn(streams);
  const RecordingPtr two = openStreamIn(streams);
  Streams::News news = streamNewsOf(streams);
  EXPECT_EQ(news.begun, (StreamIds{1, 2}));
  EXPECT_THAT(news.woken, testing::ElementsAre(1, 2));

  two->say("second");
  streams.end(1, kNoLeaderStatus);
  streams.end(1, {});
  news = streamNewsOf(streams);
  EXPECT_THAT(news.woken, testing::ElementsAre(2));
  EXPECT_EQ(news.gone, StreamIds{1});
  EXPECT_EQ(one->seen().status, kNoLeaderStatus);
  EXPECT_TRUE(one->isDestroyed.load());
  EXPECT_TRUE(!streams.find(1) && !streams.withRoom(1) && !streams.hasSaidAll(1));

  news = streamNewsOf(streams);
  EXPECT_TRUE(news.begun.empty() && news.woken.empty() && news.gone.empty());
  streams.wake(2);
  EXPECT_THAT(streamNewsOf(streams).woken, testing::ElementsAre(2));
}

TEST(StreamSet, ReceivesTheMessageOfTheRequestFirstIfThereIsOne) {
  SoloMember member;
  Streams streams(member.service);
  const RecordingPtr client = openStreamIn(streams);
  client->hasClosedItsSide = true;
  const RecordingPtr empty = recordingOf();
  empty->request.hasMessage = false;
  streams.add(recordedCall(empty));
  streamNewsOf(streams);
  EXPECT_FALSE(streams.hasSaidAll(1)) << "the first message has not been received";
  client->say("second");
  EXPECT_EQ(streams.receive(1), "first");
  EXPECT_EQ(streams.receive(1), "second");
  EXPECT_TRUE(streams.hasSaidAll(1));
  EXPECT_FALSE(streams.receive(2));
  EXPECT_FALSE(streams.hasSaidAll(2));
}

TEST(StreamSet, WakesAFullStreamOnceAndLeavesALentStreamAlone) {
  SoloMember member;
  Streams streams(member.service);
  const RecordingPtr full = openStreamIn(streams);
  const RecordingPtr lent = openStreamIn(streams);
  const RecordingPtr leaving = openStreamIn(streams);
  streamNewsOf(streams);
  EXPECT_EQ(streams.receive(2), "first");
  grpc::CallPtr call = streams.lend(2);
  lent->hasLeft = lent->hasClosedItsSide = true;
  EXPECT_TRUE(!streams.find(2) && !streams.hasSaidAll(2));
  full->hasRoom = false;
  EXPECT_EQ(streams.withRoom(1), nullptr);
  EXPECT_NE(streams.withRoom(3), nullptr);
  leaving->hasLeft = true;
  Streams::News news;
  ASSERT_TRUE(eventually([&] { return !(news = *streams.wait()).gone.empty(); }));
  EXPECT_THAT(news.woken, testing::ElementsAre(1));
  EXPECT_EQ(news.gone, StreamIds{3});
  EXPECT_EQ(leaving->seen().status, (Status{Code::Canceled, "context canceled"}));

  streams.giveBack(2, std::move(call));
  ASSERT_TRUE(eventually([&] { return !(news = *streams.wait()).gone.empty(); }));
  EXPECT_TRUE(news.woken.empty());
  EXPECT_EQ(news.gone, StreamIds{2});
}

TEST(StreamSet, EndsAllStreamsWhileTheMemberDrainsAndDropsThemOnceItHasStopped) {
  SoloMember member;
  Streams streams(member.service);
  *member.service.isDraining = true;
  EXPECT_EQ(statusAfterSweeps(streams, openStreamIn(streams)), kStoppedStatus);
  *member.service.isDraining = false;
  const RecordingPtr open = openStreamIn(streams);
  streamNewsOf(streams);
  member.server.stop();
  ASSERT_TRUE(eventually([&] { return !streams.wait(); }));
  EXPECT_TRUE(open->isDestroyed.load());
  EXPECT_TRUE(openStreamIn(streams)->isDestroyed.load());
}

TEST(StreamSet, EndsTheStreamsThatNeedALeaderOnlyAfterALongTimeWithoutOne) {
  SoloWithoutLeader member;
  const auto endsAtTheFirstSweep = [&](unsigned electionTimeout, bool needsLeader) {
    const raftdaemon::Flags flags{.electionTimeout = electionTimeout};
    Streams streams({flags, member.server, member.store});
    const RecordingPtr client = openStreamIn(streams, needsLeader);
    const RecordingPtr sentinel = recordingOf();
    sentinel->hasLeft = true;
    streams.add(recordedCall(sentinel));
    statusAfterSweeps(streams, sentinel);
    return client->seen().status == kNoLeaderStatus;
  };
  EXPECT_TRUE(endsAtTheFirstSweep(0, true));
  EXPECT_FALSE(endsAtTheFirstSweep(0, false));
  EXPECT_FALSE(endsAtTheFirstSweep(3'600'000, true));
  member.follow();
  EXPECT_FALSE(endsAtTheFirstSweep(0, true));
}

TEST(PacerOfALoop, SleepsAfterAnIntervalOfWorkButNotTwiceInARow) {
  // A busy machine can delay the second call, so one quick attempt suffices.
  EXPECT_TRUE(eventually([] {
    Pacer pacer;
    const csp::TimePoint start = csp::Clock::now();
    pacer.betweenSlices();
    const csp::TimePoint resumed = csp::Clock::now();
    pacer.betweenSlices();
    const csp::TimePoint end = csp::Clock::now();
    EXPECT_GE(resumed - start, Pacer::kInterval);
    return end - resumed < Pacer::kInterval;
  }));
}

}  // namespace
}  // namespace etcdserver::test
