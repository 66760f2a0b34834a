// Tests watchers and RangeStream on running members.
#include "etcdserver/services/watches.hpp"

#include <gmock/gmock.h>

#include "etcdserver/testing/talk_test.hpp"
#include "watch/watched_test.hpp"
#if STAGE >= PLANTED_BUGS
#include "etcdserver/testing/solo_member_test.hpp"
#endif

namespace etcdserver {
namespace {

using namespace test;
using Events = Talk<pb::WatchResponse>;

pb::WatchRequest from(std::int64_t revision) {
  return {pb::WatchCreateRequest{.key = "a", .rangeEnd = "z", .startRevision = revision}};
}

watch::Census censusOf(Etcds& etcds) {
  return etcds.store(1).withWatchers([](auto& all, auto&) { return all.census(); });
}

// Reads events up to the current revision of member `at`. Returns the last revision read.
std::int64_t readOn(Events& events, std::int64_t seen, Etcds& etcds, NodeId at) {
  const auto now =
      etcds.store(at).read([](auto& state) { return state.kv.currentRev(); });
  while (seen < now && !testing::Test::HasFailure()) {
    for (const auto& event : events.next().events)
      EXPECT_EQ(event.kv.modRevision, ++seen);
  }
  return seen;
}

// INV-WATCH-1
TEST(Watches, ResumeAtAnotherMemberWithoutAGap) {
  Etcds etcds(3);
  std::int64_t seen = 1;
  for (const NodeId id : {1U, 2U, 3U}) {
    const NodeId other = id % 3 + 1;
    Events events(etcds.client(id), kWatch, from(seen + 1));
    EXPECT_TRUE(events.next().created);
    etcds.put(other, "a", "while it watches");
    seen = readOn(events, seen, etcds, other);
    etcds.kill(id);
    EXPECT_EQ(events.end().code, Code::Unavailable);
    etcds.elect();
    etcds.put(other, "b", "while it doesn't");
    etcds.start(id);
    etcds.settle();
  }
  EXPECT_GE(seen, 6);
}

// INV-WATCH-1, INV-WATCH-4
TEST(Watches, SlowWatcherFallsBehindWithoutBlockingOthers) {
  Etcds etcds(1);
  {
    Events slow(etcds.client(1), kWatch, from(0));
    EXPECT_TRUE(slow.next().created);
    bool isBehind = false;  // a second census could find that the watcher has caught up
    for (int i = 0; i < 100 && !isBehind; ++i) {
      etcds.put(1, "a", std::string(400'000, 'x'));
      isBehind = censusOf(etcds).unsynced == 1;
    }
    EXPECT_TRUE(isBehind);
    Events other(etcds.client(1), kWatch, from(0));
    EXPECT_TRUE(other.next().created);
    etcds.put(1, "b", "1");
    EXPECT_EQ(other.next().events.at(0).kv.key, "b");

    slow.say(pb::WatchRequest{pb::WatchProgressRequest()});
    const std::int64_t seen = readOn(slow, 1, etcds, 1);
    EXPECT_EQ(watch::test::wordsOf({slow.next()}), base::text("-1 at ", seen, "; "));
  }
  EXPECT_TRUE(eventually([&] { return censusOf(etcds).streams == 0; }));
}

// INV-WATCH-2
TEST(Watches, StreamThatRequiresALeaderEndsWithoutOne) {
  Etcds etcds(3);
  etcds.put(1, "a", "1");
  Events events(etcds.client(1), kWatch, from(0), {{"hasleader", "true"}});
  EXPECT_TRUE(events.next().created);
  etcds.kill(2);
  etcds.kill(3);
  etcds.depose();
  EXPECT_EQ(events.end(), (Status{Code::Unavailable, "etcdserver: no leader"}));
}

// INV-WATCH-3
TEST(Watches, JsonWatchReportsProgressUntilTheClientDisconnects) {
  Etcds etcds(1, {.watchProgressNotifyInterval = 100});
  etcds.put(1, "a", "1");
  for (int round = 0; round < 2; ++round) {
    httplib::Request request;
    request.method = "POST";
    request.path = "/v3/watch";
    request.body = R"({"create_request": {"key": "YQ==", "start_revision": 2,
                       "filters": ["NODELETE"], "progress_notify": true}})";
    std::string lines;
    request.content_receiver = [&](const char* data, std::size_t size, auto, auto) {
      return std::ranges::count(lines.append(data, size), '\n') < 3;
    };
    httplib::Client curl("127.0.0.1", etcds.port(1));
    curl.set_read_timeout(60s);
    (void)curl.send(request);
    EXPECT_THAT(lines, testing::ContainsRegex(R"("created":true.*"value":"MQ==".*)"
                                              R"("revision":"2","raft_term":"2"\}\}\})"));
    EXPECT_TRUE(eventually([&] { return censusOf(etcds).streams == 0; }));
  }
}

TEST(Watches, ReceiveALargeDeleteInOneResponseAndContinue) {
  Etcds etcds(1);
  for (int first = 0; first < 1250; first += 125) {
    pb::TxnRequest puts;
    for (int i = first; i < first + 125; ++i) {
      puts.success.push_back({putOf(base::text("k", i), "")});
    }
    ASSERT_EQ(etcds.status(1, kTxn, puts), Status());
  }
  Events events(etcds.client(1), kWatch, from(0));
  EXPECT_TRUE(events.next().created);
  ASSERT_EQ(etcds.status(1, kDeleteRange, pb::DeleteRangeRequest{"a", "z"}), Status());
  EXPECT_EQ(events.next().events.size(), 1250U);
  etcds.put(1, "a", "1");
  EXPECT_EQ(events.next().events.at(0).kv.modRevision, 13);
}

TEST(RangeStream, MergedChunksEqualTheRangeResponse) {
  Etcds etcds(1);
  for (const char* key : {"a", "b", "c", "d"})
    etcds.put(1, key, std::string(600'000, 'x'));
  pb::RangeRequest r{.key = "a", .rangeEnd = "z", .limit = 3};
  const grpc::Reply reply = etcds.client(1)->call(kRangeStream, pb::marshal(r));
  ASSERT_EQ(reply.messages.size(), 2U);
  std::string merged;
  for (const std::string& each : reply.messages) {
    raftpb::Reader in(each);
    in.tag();
    merged += in.bytes();
  }
  EXPECT_TRUE(pb::marshal(*pb::unmarshal<pb::RangeResponse>(merged)) ==
              etcds.client(1)->call(kRange, pb::marshal(r)).messages.at(0));
  r.sortOrder = pb::SortOrder::Descend;
  EXPECT_EQ(etcds.status(1, kRangeStream, r).code, Code::Unimplemented);
}

TEST(RangeStream, IsLinearizableUnlessTheClientAsksOtherwise) {
  Etcds etcds(3);
  const NodeId lead = etcds.leader();
  etcds.put(lead, "a", "1");
  for (const NodeId id : {1U, 2U, 3U}) {
    if (id != lead) etcds.kill(id);
  }
  pb::RangeRequest r{.key = "a"};
  const grpc::Reply reply =
      etcds.client(lead)->call(kRangeStream, pb::marshal(r), {{"grpc-timeout", "200m"}});
  EXPECT_EQ(reply.status.code, Code::DeadlineExceeded);
  r.serializable = true;
  EXPECT_EQ(etcds.status(lead, kRangeStream, r), Status());
}

TEST(RangeStream, RejectsWhatRangeRejects) {
  Etcds etcds(1);
  for (const char* value : {"1", "2", "3"}) etcds.put(1, "a", value);
  ASSERT_EQ(etcds.status(1, kCompact, pb::CompactionRequest{3}), Status());
  for (const std::int64_t revision : {2, 3, 4, 5}) {
    const pb::RangeRequest r{.key = "a", .revision = revision};
    const Status status = etcds.status(1, kRangeStream, r);
    EXPECT_EQ(status, etcds.status(1, kRange, r));
    EXPECT_EQ(status == Status(), revision == 3 || revision == 4);
  }
  EXPECT_EQ(etcds.status(1, kRangeStream, pb::RangeRequest()).code,
            Code::InvalidArgument);
}

#if STAGE >= PLANTED_BUGS
// How Watches reads the requests of a stream, and when it ends a stream.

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

// Catching up takes several slices. The first ones have no event, and neither the client
// nor a write wakes the stream between them.
TEST(WatchResponses, ArriveFromAHistoryThatTakesSeveralSlices) {
  SoloMember member;
  const std::vector<pb::RequestOp> puts = [] {
    std::vector<pb::RequestOp> all;
    for (int i = 0; i < 500; ++i) all.push_back({putOf(base::text("other", i), "")});
    return all;
  }();
  for (int round = 0; round < 10; ++round) member.write(txnOf({}, puts));
  member.write(putOf("a", "last"));
  WatchesOfSolo watches(member);
  const RecordingPtr client = watches.open({.key = "a", .startRevision = 1});
  ASSERT_TRUE(client->receives(2));
  EXPECT_EQ(client->response<pb::WatchResponse>(1).events.at(0).kv.value.view(), "last");
}

TEST(WatchResponses, AreNotLookedForWhileAStreamIsIdle) {
  SoloMember member;
  csp::Atomic<int> visits = 0;
  WatchesOfSolo watches(member);
  const RecordingPtr client =
      recordingOf(pb::marshal(pb::WatchRequest{pb::WatchCreateRequest{"a"}}));
  client->onHasRoom = [&] { ++visits; };
  watches.add(recordedCall(client));
  ASSERT_TRUE(client->receives(1));
  (void)csp::after(100ms).recv();
  EXPECT_LE(visits.load(), 5);
}
#endif

}  // namespace
}  // namespace etcdserver
