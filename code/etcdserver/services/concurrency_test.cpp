// Tests of the Lock and Election services.
#include "etcdserverpb/concurrency.hpp"

#include <gmock/gmock.h>

#include "etcdserver/testing/talk_test.hpp"
#include "etcdserverpb/cluster.hpp"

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

}  // namespace
}  // namespace etcdserver
