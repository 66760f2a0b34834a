// Tests the inner calls of locks and elections one at a time. The test plays the KV,
// Lease and Watch services.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "etcdserver/rpc/inner_call.hpp"
#include "etcdserver/services/concurrency.hpp"
#include "etcdserver/testing/call_probe_test.hpp"
#include "etcdserverpb/concurrency.hpp"

namespace etcdserver::test {
namespace {

class ConcurrencySteps : public testing::Test {
 protected:
  ConcurrencySteps() {
    for (const std::int64_t id : {1, 2}) store.write(pb::LeaseGrantRequest{600, id});
    concurrency.emplace(Service{solo.flags, solo.server, store.backend},
                        [this](grpc::CallPtr call) {
                          onDispatch();
                          inner.push_back(std::move(call));
                        });
  }
  ~ConcurrencySteps() override { concurrency.reset(); }

  template <class Request>
  void start(const char* method, const Request& request) {
    client = newCallProbe();
    client->isOver = [this] { return hasLeft; };
    concurrency->take(probedCall(client, {method, pb::marshal(request)}));
  }
  // Returns the result of the client's call, or "open" if it has none yet.
  std::string result() const {
    return client->results.size() == 0 ? "open" : *client->results.recv();
  }

  // Responds to the newest inner call, and returns whether it wants another response.
  template <class Response>
  bool respond(const Response& response) {
    grpc::Call& call = *inner.back();
    call.answer(pb::marshal(response));
    return !call.isOver();
  }
  pb::TxnResponse applyTxn() {
    EXPECT_EQ(inner.back()->request().method, kTxn);
    const std::string& bytes = inner.back()->request().message;
    return std::get<pb::TxnResponse>(store.write(*pb::unmarshal<pb::TxnRequest>(bytes)));
  }
  void runTxn() { EXPECT_FALSE(respond(applyTxn())); }
  bool sendEventAt(std::int64_t revision) {
    return respond(pb::WatchResponse{.events = {{.kv = {.modRevision = revision}}}});
  }
  std::string keys() {
    return store.backend.read([](const apply::State& state) { return keysOf(state); });
  }

  SoloMember solo;
  UnreplicatedStore store;
  bool hasLeft = false;
  std::function<void()> onDispatch = [] {};
  CallProbePtr client;
  std::vector<grpc::CallPtr> inner;
  std::optional<Concurrency> concurrency;
};

TEST_F(ConcurrencySteps, EachStepTakesOneResponseAndThenReleasesTheClient) {
  start(kCampaign, pb::CampaignRequest{.name = "e", .value = "Ada"});
  EXPECT_TRUE(concurrency->isBusy());
  EXPECT_EQ(inner.back()->request().message, pb::marshal(pb::LeaseGrantRequest{60}));
  EXPECT_FALSE(respond(pb::LeaseGrantResponse{.id = 1}));
  runTxn();
  EXPECT_EQ(result(), "ok");
  pb::LeaderKey leader = client->next<pb::CampaignResponse>().leader;
  EXPECT_EQ(pb::marshal(leader), pb::marshal(pb::LeaderKey{"e", "e/1", 2, 1}));

  leader.lease = 0;
  start(kProclaim, pb::ProclaimRequest{leader, "Ada, still"});
  EXPECT_FALSE(respond(pb::LeaseGrantResponse{.id = 2}));
  runTxn();
  EXPECT_EQ(result(), "ok");
  EXPECT_EQ(keys(), "e/1=Ada, still ");

  start(kLeader, pb::LeaderRequest{"e"});
  EXPECT_FALSE(respond(pb::RangeResponse{.kvs = {{"e/1"}}}));
  EXPECT_EQ(client->next<pb::LeaderResponse>().kv.key, "e/1");

  for (int round = 0; round < 2; ++round) {  // it needs no lease, and may be repeated
    start(kResign, pb::ProclaimRequest{leader});
    runTxn();
    EXPECT_EQ(result(), "ok");
    EXPECT_EQ(keys(), "");
  }
  start(kUnlock, pb::UnlockRequest{"l/1"});
  EXPECT_FALSE(respond(pb::DeleteRangeResponse()));
  EXPECT_EQ(result(), "ok");
  EXPECT_FALSE(concurrency->isBusy());
}

TEST_F(ConcurrencySteps, MalformedMessagesAndFailedStepsEndTheClientsCall) {
  const std::string malformed = statusOf(base::Errc::WrongWireType).message;
  const pb::CompactionRequest mistyped{1};  // its first field is a number
  start(kLock, mistyped);
  EXPECT_EQ(result(), malformed);
  start(kResign, pb::ProclaimRequest());
  EXPECT_EQ(result(), R"("leader" field must be provided)");
  EXPECT_TRUE(inner.empty());

  start(kLock, pb::LockRequest{"l", 1});
  EXPECT_FALSE(respond(mistyped));
  EXPECT_EQ(result(), malformed);
  start(kLock, pb::LockRequest{"l", 1});
  inner.back()->end({Code::Unavailable, "no quorum"});
  EXPECT_EQ(result(), "no quorum");
  EXPECT_EQ(inner.size(), 2U) << "neither call knows a key that it could delete";
}

TEST_F(ConcurrencySteps, AWaiterWatchesOnlyForTheDeletionOfItsPredecessor) {
  store.write(putOf("l/a", ""));
  store.write(putOf("l/b", ""));
  start(kLock, pb::LockRequest{"l", 1});
  runTxn();
  const pb::WatchCreateRequest deletion{
      .key = "l/b", .startRevision = 5, .filters = {pb::FilterType::NoPut}};
  EXPECT_EQ(inner.back()->request().message, pb::marshal(pb::WatchRequest{deletion}));
  EXPECT_TRUE(respond(pb::WatchResponse{.created = true}));
  EXPECT_EQ(inner.size(), 2U);
  store.write(pb::DeleteRangeRequest{"l/a", "l/c"});
  EXPECT_FALSE(sendEventAt(5));
  EXPECT_EQ(result(), "ok");
  EXPECT_EQ(inner.size(), 2U);
}

TEST_F(ConcurrencySteps, AKeyThatWasDeletedAndCreatedAgainDoesNotGrantTheLock) {
  start(kLock, pb::LockRequest{"l", 1});
  const pb::TxnResponse put = applyTxn();
  store.write(pb::DeleteRangeRequest{"l/1"});
  store.write(putOf("l/1", "newer"));
  respond(put);
  EXPECT_EQ(result(), "mutex: session is expired");
  runTxn();
  EXPECT_EQ(keys(), "l/1=newer ") << "the cleanup deletes only its own revision";
}

TEST_F(ConcurrencySteps, AClientThatLeavesLosesOnlyALockThatItCannotKnowOf) {
  hasLeft = true;
  start(kLock, pb::LockRequest{"l", 1});
  runTxn();
  EXPECT_EQ(result(), "open");
  EXPECT_TRUE(concurrency->isBusy());
  runTxn();
  EXPECT_EQ(keys(), "");
  EXPECT_FALSE(concurrency->isBusy());

  store.write(putOf("l/1", "", 1));  // an earlier call may have reported success
  start(kLock, pb::LockRequest{"l", 1});
  runTxn();
  EXPECT_FALSE(concurrency->isBusy());
  EXPECT_EQ(keys(), "l/1= ");
}

TEST_F(ConcurrencySteps, ARetryThatHasWaitedDeletesItsKeyWhenItFails) {
  store.write(putOf("l/a", ""));
  store.write(putOf("l/1", "", 1));
  start(kLock, pb::LockRequest{"l", 1});
  runTxn();
  inner.back()->end({Code::Unavailable, "stopped"});
  runTxn();
  EXPECT_EQ(keys(), "l/a= ");
}

TEST_F(ConcurrencySteps, AnObserverReportsEachChangeOfTheLeaderOnce) {
  start(kObserve, pb::LeaderRequest{"e"});
  EXPECT_TRUE(respond(pb::WatchResponse{.header = {.revision = 1}, .created = true}));
  store.write(putOf("e/1", "Ada"));
  store.write(putOf("e/2", "Bob"));
  store.write(txnOf({}, {{putOf("e/1", "Ada 2")}, {putOf("e/2", "Bob 2")}}));
  store.write(pb::DeleteRangeRequest{"e/1"});
  store.write(pb::DeleteRangeRequest{"e/2"});
  for (const std::int64_t revision : {2, 3, 4, 4, 5, 6}) {
    EXPECT_TRUE(sendEventAt(revision)) << revision;
  }
  std::string reports;
  while (client->messages.size() > 0) {
    const auto report = client->next<pb::LeaderResponse>();
    reports += base::text(report.kv.value.view(), " at ", report.header.revision, "; ");
  }
  EXPECT_EQ(reports, "Ada at 2; Ada 2 at 4; Bob 2 at 5; ");
}

TEST_F(ConcurrencySteps, AnObserverReleasesItsWatcherWhenEitherSideEnds) {
  store.write(putOf("e/1", "Ada"));
  start(kObserve, pb::LeaderRequest{"e"});
  EXPECT_FALSE(respond(pb::WatchResponse{.canceled = true, .compactRevision = 1}));
  EXPECT_FALSE(respond(pb::WatchResponse{.canceled = true, .cancelReason = "too many"}));
  EXPECT_EQ(result(), "too many");

  start(kObserve, pb::LeaderRequest{"e"});
  EXPECT_FALSE(sendEventAt(99));
  EXPECT_EQ(result(), statusOf(mvcc::Errc::FutureRev).message);

  start(kObserve, pb::LeaderRequest{"e"});
  hasLeft = true;
  sendEventAt(2);
  EXPECT_EQ(client->messages.size(), 0U);
  EXPECT_EQ(client.use_count(), 1) << "the client's call has been destroyed";
}

TEST_F(ConcurrencySteps, TheDestructorWaitsForARunningDispatchAndPreventsLaterOnes) {
  start(kLock, pb::LockRequest{"l"});
  const auto destroyed = csp::Channel<csp::Unit>::make(1);
  csp::Thread destroyer;
  onDispatch = [&] {
    destroyer = csp::Thread([&] {
      concurrency.reset();
      destroyed.send({});
    });
    (void)csp::after(20ms)
        .recv();  // gives a destructor that does not wait time to return
    EXPECT_EQ(destroyed.size(), 0U);
  };
  respond(pb::LeaseGrantResponse{.id = 1});
  destroyer.join();
  onDispatch = [] {};
  hasLeft = true;
  runTxn();
  EXPECT_EQ(inner.size(), 2U) << "the waiter's cleanup is not dispatched";
}

TEST(InnerCallState, FollowsTheOuterCall) {
  const CallProbePtr probe = newCallProbe();
  const grpc::Request asked{.needsLeader = true, .credentials = {.token = "token"}};
  bool isSlow = false;
  InnerCall call(
      probedCall(probe, asked), kRange, "request", [](std::string_view) { return true; },
      [&] { return isSlow; });
  EXPECT_TRUE(call.request().needsLeader);
  EXPECT_EQ(call.request().credentials.token, "token");
  EXPECT_FALSE(call.request().credentials.isMember);
  EXPECT_FALSE(call.postpone());
  for (const bool value : {false, true}) {
    probe->hasRoom = isSlow = value;
    probe->isOver = [value] { return value; };
    EXPECT_EQ(call.hasRoom(), value);
    EXPECT_EQ(call.isSlow(), value);
    EXPECT_EQ(call.isOver(), value);
  }
  call.end({Code::NotFound, "missing"});
  EXPECT_EQ(probe->result(), "missing");
  EXPECT_TRUE(call.isOver());
  EXPECT_FALSE(call.isSlow());
}

TEST(InnerCallState, WithoutAClientItAcceptsResponsesUntilTheCallbackDeclines) {
  std::string received;
  InnerCall call(nullptr, kRange, "", [&](std::string_view message) {
    received += message;
    return message != "b";
  });
  EXPECT_TRUE(call.request().credentials.isMember);
  EXPECT_TRUE(call.hasRoom());
  EXPECT_FALSE(call.isSlow());
  EXPECT_TRUE(call.send("a"));
  EXPECT_FALSE(call.isOver());
  EXPECT_TRUE(call.send("b"));
  EXPECT_TRUE(call.isOver());
  EXPECT_FALSE(call.send("c"));
  EXPECT_EQ(received, "ab");
}

}  // namespace
}  // namespace etcdserver::test
