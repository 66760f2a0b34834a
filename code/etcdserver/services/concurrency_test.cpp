// Tests the Lock and Election services.
#include "etcdserverpb/concurrency.hpp"

#include <gmock/gmock.h>

#include <optional>
#include <string>
#include <vector>

#include "etcdserver/testing/talk_test.hpp"
#include "etcdserverpb/cluster.hpp"
#if STAGE >= PLANTED_BUGS
#include "etcdserver/rpc/inner_call.hpp"
#include "etcdserver/services/concurrency.hpp"
#include "etcdserver/testing/solo_member_test.hpp"
#endif

namespace etcdserver {
namespace {

using namespace test;

struct Line : Etcds {
  Line() : Etcds(1) {
    for (const std::int64_t id : {1, 2, 3, 4}) grant(*this, 1, id, 600);
  }
  bool becomes(const std::string& keys) {
    return eventually([&] { return get(1) == keys; });
  }
};

TEST(Lock, IsGrantedInOrderAndSkipsWaitersThatLeft) {
  Line line;
  using Contender = Talk<pb::LockResponse>;
  Contender first(line.client(1), kLock, pb::LockRequest{"l", 1});
  EXPECT_EQ(first.next().key, "l/1");
  std::optional<Contender> impatient;
  impatient.emplace(line.client(1), kLock, pb::LockRequest{"l", 2});
  ASSERT_TRUE(line.becomes("l/1= l/2= "));
  Contender expired(line.client(1), kLock, pb::LockRequest{"l", 3});
  ASSERT_TRUE(line.becomes("l/1= l/2= l/3= "));
  Contender last(line.client(1), kLock, pb::LockRequest{"l", 4});
  ASSERT_TRUE(line.becomes("l/1= l/2= l/3= l/4= "));

  impatient.reset();
  EXPECT_EQ(line.status(1, kLeaseRevoke, pb::LeaseRevokeRequest{3}), Status());
  ASSERT_TRUE(line.becomes("l/1= l/4= "));
  EXPECT_FALSE(last.hasHeard());
  EXPECT_EQ(line.status(1, kUnlock, pb::UnlockRequest{"l/1"}), Status());
  EXPECT_EQ(last.next().key, "l/4");
  EXPECT_EQ(expired.end().message, "mutex: session is expired");
  EXPECT_EQ(line.status(1, kLock, pb::LockRequest{"l", 4}), Status());
  EXPECT_EQ(line.status(1, kLock, pb::LockRequest{"l", 9}).code, Code::NotFound);
  EXPECT_THAT(post(line, "/v3/lock/lock", R"({"name": "bQ=="})"),
              testing::HasSubstr("key"));
}

TEST(Lock, KeyOfANegativeLeaseHasASign) {
  Line line;
  for (const std::int64_t id : {std::int64_t{-26}, INT64_MIN}) grant(line, 1, id, 600);
  EXPECT_EQ(line.ask<pb::LockResponse>(1, kLock, pb::LockRequest{"l", -26}).key, "l/-1a");
  EXPECT_EQ(line.ask<pb::CampaignResponse>(1, kCampaign,
                                           pb::CampaignRequest{"e", INT64_MIN, "v"})
                .leader.key,
            "e/-8000000000000000");
}

TEST(Election, ProclaimWithoutALeaseGivesTheKeyANewLease) {
  Line line;
  pb::LeaderKey leader =
      line.ask<pb::CampaignResponse>(1, kCampaign, pb::CampaignRequest{"e", 1, "v"})
          .leader;
  leader.lease = 0;
  EXPECT_EQ(line.status(1, kProclaim, pb::ProclaimRequest{leader, "w"}), Status());
  const pb::KeyValue kv =
      line.ask<pb::RangeResponse>(1, kRange, pb::RangeRequest{"e/1"}).kvs.at(0);
  EXPECT_EQ(std::string_view(kv.value), "w");
  EXPECT_NE(kv.lease, 0);
  EXPECT_NE(kv.lease, 1);
}

// The member takes up to 100 ms to detect that a client has abandoned its call.
TEST(Lock, ClientKeepsItsPositionWhenItCancelsAndRetries) {
  Line line;
  using Contender = Talk<pb::LockResponse>;
  EXPECT_EQ(line.status(1, kLock, pb::LockRequest{"l", 1}), Status());
  std::optional<Contender> bob;
  for (int round = 0; round < 3; ++round) {
    bob.emplace(line.client(1), kLock, pb::LockRequest{"l", 2});
    Contender(line.client(1), kLock, pb::LockRequest{"l", 1});  // the holder, too
    (void)csp::after(150ms).recv();
    EXPECT_TRUE(line.becomes("l/1= l/2= "));
  }
  EXPECT_EQ(line.status(1, kUnlock, pb::UnlockRequest{"l/1"}), Status());
  EXPECT_EQ(bob->next().key, "l/2");
  EXPECT_EQ(line.get(1), "l/2= ");
}

// If the key is deleted first, the waiting call fails. It never succeeds without a key.
TEST(Lock, IsNotRevokedByALaterCallThatIsCancelled) {
  Line line;
  using Contender = Talk<pb::CampaignResponse>;
  for (int round = 0; round < 3; ++round) {
    EXPECT_EQ(line.status(1, kLock, pb::LockRequest{"l", 1}), Status());
    Contender patient(line.client(1), kCampaign, pb::CampaignRequest{"l", 2, "first"});
    ASSERT_TRUE(line.becomes("l/1= l/2=first "));
    {
      const Contender later(line.client(1), kCampaign,
                            pb::CampaignRequest{"l", 2, "later"});
      ASSERT_TRUE(line.becomes("l/1= l/2=later "));
    }
    EXPECT_EQ(line.status(1, kUnlock, pb::UnlockRequest{"l/1"}), Status());
    const bool isGranted = patient.end() == Status();
    (void)csp::after(150ms).recv();
    EXPECT_EQ(line.get(1), isGranted ? "l/2=later " : "");
    EXPECT_EQ(line.status(1, kUnlock, pb::UnlockRequest{"l/2"}), Status());
  }
}

TEST(Election, IsObservedFromOneLeaderToTheNext) {
  Line line;
  const pb::LeaderRequest name{"e"};
  EXPECT_EQ(line.status(1, kLeader, name).message, "election: no leader");
  const auto ada =
      line.ask<pb::CampaignResponse>(1, kCampaign, pb::CampaignRequest{"e", 1, "Ada"});
  Talk<pb::LeaderResponse> observer(line.client(1), kObserve, name);
  EXPECT_EQ(observer.next().kv.value, "Ada");
  Talk<pb::CampaignResponse> bob(line.client(1), kCampaign,
                                 pb::CampaignRequest{"e", 2, "Bob"});
  ASSERT_TRUE(line.becomes("e/1=Ada e/2=Bob "));

  const pb::ProclaimRequest again{ada.leader, "Ada, still"};
  EXPECT_EQ(line.status(1, kProclaim, again), Status());
  EXPECT_EQ(line.status(1, kResign, again), Status());
  EXPECT_EQ(line.status(1, kProclaim, again).message, "election: not leader");
  EXPECT_EQ(bob.next().leader.key, "e/2");
  EXPECT_EQ(observer.next().kv.value, "Ada, still");
  EXPECT_EQ(observer.next().kv.value, "Bob");
  EXPECT_EQ(line.ask<pb::LeaderResponse>(1, kLeader, name).kv.value, "Bob");
  EXPECT_THAT(post(line, "/v3/election/leader", R"({"name": "ZQ==", "lease": 1})"),
              testing::HasSubstr("Qm9i"));
}

// Runs one call of a client. The test plays the Watch service, so it can delay or cancel
// the call's watchers. The member answers the call's transactions. `meanwhile` runs after
// the first transaction is applied and before the call receives its result.
class ScriptedWatch {
 public:
  template <class Request>
  ScriptedWatch(Etcds& etcds, const char* method, const Request& request,
                std::function<void()> meanwhile = {})
      : meanwhile_(std::move(meanwhile)),
        concurrency_({flags_, etcds.server(1), etcds.store(1)}, [&](grpc::CallPtr call) {
          if (call->request().method == kWatch)
            return watchers.push_back(std::move(call));
          const grpc::Request& inner = call->request();
          const grpc::Reply reply = etcds.client(1)->call(inner.method, inner.message);
          if (meanwhile_) std::exchange(meanwhile_, {})();
          call->answer(reply.messages.at(0));
        }) {
    concurrency_.take(std::make_unique<Recorder>(
        *this, grpc::Request{.method = method, .message = pb::marshal(request)}));
  }

  void send(const pb::WatchResponse& response) {
    watchers.back()->push(pb::marshal(response));
  }
  void sendEventAt(std::int64_t revision) {
    send({.events = {{.kv = {.modRevision = revision}}}});
  }
  std::vector<std::string> leaders() const {
    std::vector<std::string> values;
    for (const std::string& bytes : responses) {
      values.emplace_back(pb::unmarshal<pb::LeaderResponse>(bytes)->kv.value.view());
    }
    return values;
  }

  std::vector<std::string> responses;
  std::optional<Status> status;
  std::vector<grpc::CallPtr> watchers;

 private:
  struct Recorder final : grpc::Call {
    Recorder(ScriptedWatch& owner, grpc::Request request)
        : script(owner), asked(std::move(request)) {}
    const grpc::Request& request() const override { return asked; }
    void answer(std::string_view message) override { send(message); }
    void end(Status result) override { script.status = result; }
    bool send(std::string_view message) override {
      script.responses.emplace_back(message);
      return true;
    }
    bool isOver() const override { return script.status.has_value(); }
    bool postpone() override { return false; }

    ScriptedWatch& script;
    const grpc::Request asked;
  };

  const raftdaemon::Flags flags_{};
  std::function<void()> meanwhile_;
  Concurrency concurrency_;
};

// Ada leads from revision 2, and Bob from revision 4. Bob proclaims at revisions 5 and 6.
void changeLeaderAndCompact(Line& line) {
  line.put(1, "e/1", "Ada");
  line.put(1, "e/2", "Bob");
  EXPECT_EQ(line.status(1, kUnlock, pb::UnlockRequest{"e/1"}), Status());
  line.put(1, "e/2", "Bob 2");
  line.put(1, "e/2", "Bob 3");
  EXPECT_EQ(line.status(1, kCompact, pb::CompactionRequest{5}), Status());
}

const pb::WatchResponse kCreatedAtOne{.header = {.revision = 1}, .created = true};
const pb::WatchResponse kCompactedAway{.canceled = true, .compactRevision = 5};

TEST(Election, ObserverSkipsToTheCurrentLeaderIfAnEventIsCompacted) {
  Line line;
  ScriptedWatch observer(line, kObserve, pb::LeaderRequest{"e"});
  observer.send(kCreatedAtOne);
  changeLeaderAndCompact(line);
  observer.sendEventAt(4);
  EXPECT_THAT(observer.leaders(), testing::ElementsAre("Bob 3"));
  observer.sendEventAt(5);  // still readable, but older than the last response
  observer.sendEventAt(6);
  line.put(1, "e/2", "Bob 4");
  observer.sendEventAt(7);
  EXPECT_THAT(observer.leaders(), testing::ElementsAre("Bob 3", "Bob 4"));
}

TEST(Election, ObserverReplacesEachCompactedWatcher) {
  Line line;
  ScriptedWatch observer(line, kObserve, pb::LeaderRequest{"e"});
  changeLeaderAndCompact(line);
  observer.send(kCreatedAtOne);
  EXPECT_THAT(observer.leaders(), testing::ElementsAre("Bob 3"));
  line.put(1, "e/2", "Bob 4");
  for (const std::size_t watchers : {2U, 3U}) {
    observer.send(kCompactedAway);
    ASSERT_EQ(observer.watchers.size(), watchers);
    observer.send({.header = {.revision = 7}, .created = true});
    EXPECT_THAT(observer.leaders(), testing::ElementsAre("Bob 3", "Bob 4"));
  }
  EXPECT_FALSE(observer.status);
}

TEST(Lock, WaiterChecksTheQueueAgainIfItsWatcherIsCompacted) {
  Line line;
  EXPECT_EQ(line.status(1, kLock, pb::LockRequest{"l", 1}), Status());
  ScriptedWatch waiter(line, kLock, pb::LockRequest{"l", 2});
  waiter.send(kCompactedAway);
  EXPECT_THAT(waiter.responses, testing::IsEmpty());
  EXPECT_EQ(line.status(1, kUnlock, pb::UnlockRequest{"l/1"}), Status());
  waiter.send(kCompactedAway);
  EXPECT_EQ(waiter.responses.size(), 1U);
}

// The later retry puts the key last, sees a predecessor, and is then abandoned.
TEST(Lock, GrantedRetryIsNotRevokedByTheCleanupOfAnOverlappingRetry) {
  Line line;
  const pb::LockRequest bob{"l", 2};
  for (const bool compacts : {false, true}) {
    EXPECT_EQ(line.status(1, kLock, pb::LockRequest{"l", 1}), Status());
    const ScriptedWatch first(line, kLock, bob);
    std::optional<ScriptedWatch> later;
    const ScriptedWatch retry(line, kLock, bob, [&] {
      later.emplace(line, kLock, bob);
      const auto unlocked =
          line.ask<pb::EmptyResponse>(1, kUnlock, pb::UnlockRequest{"l/1"});
      const pb::CompactionRequest history{unlocked.header.revision};
      EXPECT_TRUE(!compacts || line.status(1, kCompact, history) == Status());
    });
    EXPECT_EQ(retry.responses.size(), 1U);
    later->watchers.clear();
    EXPECT_EQ(line.get(1), "l/2= ");
    EXPECT_EQ(line.status(1, kUnlock, pb::UnlockRequest{"l/2"}), Status());
  }
}

// Otherwise two calls with the same lease could take the key from each other forever.
TEST(Lock, KeyIsNotPutAgainIfTheLaterCallHadNoPredecessor) {
  Line line;
  const pb::LockRequest ada{"l", 1};
  std::int64_t revision = 0;
  const ScriptedWatch first(line, kLock, ada, [&] {
    revision = line.ask<pb::LockResponse>(1, kLock, ada).header.revision;
  });
  ASSERT_EQ(first.responses.size(), 1U);
  EXPECT_EQ(pb::unmarshal<pb::LockResponse>(first.responses[0])->header.revision,
            revision);
}

TEST(Lock, CallsFailWithTheReasonIfTheirWatcherIsRejected) {
  Line line;
  EXPECT_EQ(line.status(1, kLock, pb::LockRequest{"l", 1}), Status());
  for (const char* method : {kLock, kCampaign, kObserve}) {
    ScriptedWatch call(line, method, pb::LockRequest{"l", 2});
    call.send({.created = true, .canceled = true, .cancelReason = "too many"});
    EXPECT_EQ(call.status, (Status{Code::Unavailable, "too many"})) << method;
    EXPECT_EQ(call.watchers.size(), 1U) << method;
    EXPECT_EQ(line.get(1), "l/1= ") << method;
  }
}

#if STAGE >= PLANTED_BUGS
// Tests the inner calls of locks and elections one at a time. The test plays the KV,
// Lease and Watch services.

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
    client = recordingOf();
    client->onIsOver = [this, &left = client->hasLeft] { left = hasLeft; };
    concurrency->take(recordedCall(client, {method, pb::marshal(request)}));
  }
  // Returns the result of the client's call, or "open" if it has none yet.
  std::string result() const {
    const std::string outcome = client->seen().outcome;
    return outcome.empty() ? "open" : outcome;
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
  RecordingPtr client;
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
  pb::LeaderKey leader = client->response<pb::CampaignResponse>().leader;
  EXPECT_EQ(pb::marshal(leader), pb::marshal(pb::LeaderKey{"e", "e/1", 2, 1}));

  leader.lease = 0;
  start(kProclaim, pb::ProclaimRequest{leader, "Ada, still"});
  EXPECT_FALSE(respond(pb::LeaseGrantResponse{.id = 2}));
  runTxn();
  EXPECT_EQ(result(), "ok");
  EXPECT_EQ(keys(), "e/1=Ada, still ");

  start(kLeader, pb::LeaderRequest{"e"});
  EXPECT_FALSE(respond(pb::RangeResponse{.kvs = {{"e/1"}}}));
  EXPECT_EQ(client->response<pb::LeaderResponse>().kv.key, "e/1");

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
  for (const std::string& message : client->seen().messages) {
    const auto report = *pb::unmarshal<pb::LeaderResponse>(message);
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
  EXPECT_EQ(client->seen().messages.size(), 0U);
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
  const RecordingPtr client = recordingOf();
  const grpc::Request asked{.needsLeader = true, .credentials = {.token = "token"}};
  bool isSlow = false;
  InnerCall call(
      recordedCall(client, asked), kRange, "request",
      [](std::string_view) { return true; }, [&] { return isSlow; });
  EXPECT_TRUE(call.request().needsLeader);
  EXPECT_EQ(call.request().credentials.token, "token");
  EXPECT_FALSE(call.request().credentials.isMember);
  EXPECT_FALSE(call.postpone());
  for (const bool value : {false, true}) {
    isSlow = value;
    client->hasRoom = value;
    client->hasLeft = value;
    EXPECT_EQ(call.hasRoom(), value);
    EXPECT_EQ(call.isSlow(), value);
    EXPECT_EQ(call.isOver(), value);
  }
  call.end({Code::NotFound, "missing"});
  EXPECT_EQ(client->result(), "missing");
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
#endif

}  // namespace
}  // namespace etcdserver
