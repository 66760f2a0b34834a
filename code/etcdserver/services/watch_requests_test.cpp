// How Watches reads the requests of a stream, and when it ends a stream.
#include <gmock/gmock.h>

#include "etcdserver/services/watches.hpp"
#include "etcdserver/testing/solo_member_test.hpp"

namespace etcdserver::test {
namespace {

struct WatchesOfSolo : SoloPart<Watches> {
  using SoloPart::SoloPart;

  RecordingPtr open(const pb::WatchCreateRequest& create) {
    RecordingPtr client = recordingOf(pb::marshal(pb::WatchRequest{create}));
    add(recordedCall(client));
    EXPECT_TRUE(client->receives(1));
    return client;
  }
};

TEST(WatchRequests, AreReadAThousandAtATimeUntilNoneIsLeft) {
  SoloMember member;
  WatchesOfSolo watches(member);
  const std::string create = pb::marshal(pb::WatchRequest{pb::WatchCreateRequest{"a"}});
  const RecordingPtr client = recordingOf(create);
  client->say(create, 1001);
  watches.add(recordedCall(client));
  ASSERT_TRUE(client->receives(1002));
  EXPECT_EQ(client->seen().unreceivedAtFirstMessage, 2U);
  const auto last = client->response<pb::WatchResponse>(1001);
  EXPECT_EQ(last.watchId, 1001);
  EXPECT_EQ(responseHeaderText(last.header), "7/1/1/2");
}

TEST(WatchRequests, AnUndecodableOneEndsTheStreamAndItsWatchers) {
  SoloMember member;
  WatchesOfSolo watches(member);
  const RecordingPtr client = watches.open({"a"});
  client->say(kUndecodable);
  EXPECT_EQ(client->status().code, Code::Internal);
  EXPECT_TRUE(eventually([&] {
    return member.store.withWatchers([](auto& all, auto&) { return all.census(); })
               .watchers == 0;
  }));
}

TEST(WatchResponses, AreFragmentedAtTheRequestLimitAndReportNoProgressEarly) {
  SoloMember member({.flags = {.maxRequestBytes = 1500}});
  WatchesOfSolo watches(member);
  const RecordingPtr idle = watches.open({.key = "x", .progressNotify = true});
  const RecordingPtr client =
      watches.open({.key = "a", .rangeEnd = "c", .fragment = true});
  const std::string value(1000, 'v');
  member.write(txnOf({}, {{putOf("a", value.c_str())}, {putOf("b", value.c_str())}}));
  ASSERT_TRUE(client->receives(3));
  EXPECT_TRUE(client->response<pb::WatchResponse>(1).fragment);
  EXPECT_FALSE(client->response<pb::WatchResponse>(2).fragment);
  EXPECT_EQ(idle->seen().messages.size(), 1U);
}

TEST(WatchResponses, ReportProgressNoMoreOftenThanTheInterval) {
  SoloMember member({.flags = {.watchProgressNotifyInterval = 20}});
  const csp::TimePoint start = csp::Clock::now();
  WatchesOfSolo watches(member);
  const RecordingPtr client = watches.open({.key = "x", .progressNotify = true});
  ASSERT_TRUE(eventually([&] {
    client->say("", 0);  // wakes the thread
    return client->seen().messages.size() >= 4;
  }));
  EXPECT_GE(csp::Clock::now() - start, 3 * 20ms);
}

// The client stops reading as soon as it has been sent an event.
class StallingWatchCall final : public grpc::Call {
 public:
  explicit StallingWatchCall(const RecordingPtr& client)
      : call_(client), client_(client) {}

  const grpc::Request& request() const override { return call_.request(); }
  void answer(std::string_view message) override { call_.answer(message); }
  void end(Status status) override { call_.end(std::move(status)); }
  bool send(std::string_view message) override {
    if (message.size() > 100) client_->hasRoom = false;
    return call_.send(message);
  }
  bool isOver() const override { return call_.isOver(); }
  bool postpone() override { return false; }
  bool hasRoom() override { return call_.hasRoom(); }
  void holdUntilSent(const std::shared_ptr<void>& it) override {
    call_.holdUntilSent(it);
  }

 private:
  RecordedCall call_;
  const RecordingPtr client_;
};

// The two events are exactly as large as a small slice and the total may be.
TEST(WatchResponses, ThatFillTheMediumTotalEndTheirStreamAfterTheTimeAndStayCounted) {
  SoloMember member;
  const pb::PutRequest small = putOf("small", std::string(500, 'v').c_str());
  const pb::PutRequest medium = putOf("medium", std::string(5000, 'v').c_str());
  const auto bytesOfEvent = [&](const pb::PutRequest& put, std::int64_t revision) {
    const pb::Event event{.kv = {put.key, revision, revision, 1, put.value}};
    return pb::marshal(pb::WatchResponse{.header = member.service.header(revision),
                                         .events = {event}})
        .size();
  };
  WatchesOfSolo watches(member, WatchLimits{bytesOfEvent(small, 2), 10'000,
                                            bytesOfEvent(medium, 3), 150ms});
  const auto stallAt = [&](const pb::PutRequest& put) {
    RecordingPtr client =
        recordingOf(pb::marshal(pb::WatchRequest{pb::WatchCreateRequest{put.key}}));
    watches.add(std::make_unique<StallingWatchCall>(client));
    EXPECT_TRUE(client->receives(1));
    member.write(put);
    EXPECT_TRUE(client->receives(2));
    return client;
  };
  const RecordingPtr harmless = stallAt(small);
  const csp::TimePoint start = csp::Clock::now();
  const RecordingPtr stalled = stallAt(medium);
  EXPECT_EQ(stalled->status().code, Code::Unavailable);
  EXPECT_GE(csp::Clock::now() - start, 150ms);
  EXPECT_EQ(stalled->seen().held.size(), 1U);
  EXPECT_FALSE(harmless->seen().status);
}

}  // namespace
}  // namespace etcdserver::test
