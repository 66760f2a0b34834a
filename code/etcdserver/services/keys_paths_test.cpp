// Follows single calls through the queues of Keys: their limits, metrics and errors.
#include <gtest/gtest.h>

#include <string>

#include "etcdserver/services/keys.hpp"
#include "etcdserver/testing/call_probe_test.hpp"

namespace etcdserver::test {
namespace {

class KeysPaths : public testing::Test {
 protected:
  // Returns the result of the call that `probe` describes, and replaces the probe.
  template <class Request>
  std::string run(const char* method, const Request& request, csp::Duration age = {}) {
    return runEncoded(method, pb::marshal(request), decode<Request>, age);
  }
  std::string runEncoded(const char* method, const std::string& message,
                         decltype(Job::decode) decoder, csp::Duration age = {}) {
    last = std::exchange(probe, newCallProbe());
    const grpc::Request request{
        .method = method, .message = message, .credentials = {.isMember = true}};
    keys.ask({probedCall(last, request, age), decoder});
    return last->result();
  }

  // Lists the kinds of results that the latency histograms have recorded.
  std::string recorded() {
    std::string all;
    for (std::size_t type = 0; type < server::kRequestTypeNames.size(); ++type) {
      const auto& [failed, succeeded] = member.metrics().requests[type];
      if (!succeeded.isEmpty()) all += base::text(server::kRequestTypeNames[type], "+ ");
      if (!failed.isEmpty()) all += base::text(server::kRequestTypeNames[type], "- ");
    }
    return all;
  }

  // Stores a value of 100 kB. Reading it once is a medium response.
  void putMediumValue() {
    const pb::PutRequest put{.key = "a", .value = std::string(100'000, 'x')};
    ASSERT_EQ(run(kPut, put), "ok");
  }
  static pb::TxnRequest largeRead(const pb::RangeRequest& range = {"a"}) {
    return txnOf({}, std::vector<pb::RequestOp>(25, {range}));
  }
  // Runs a read whose response does not get its memory at the first attempt.
  std::string runWaitingRead(bool isLarge) {
    if (isLarge) return run(kTxn, largeRead());
    probe->maxResponseBytes = 1000;
    return run(kRange, pb::RangeRequest{"a"});
  }

  void manage(pb::AuthRequest request) {
    const pb::RequestHeader asRoot{.id = ++authRequests, .username = "root"};
    const pb::InternalRaftRequest entry{.header = asRoot, .auth = std::move(request)};
    const auto outcome = server::proposeAndWait({}, member, solo.store.applied, asRoot.id,
                                                pb::marshal(entry));
    EXPECT_TRUE(outcome && !outcome->refusal);
  }

  // Returns the highest quota that rejects `put`, which counts with 256 extra bytes.
  std::int64_t quotaReachedBy(const pb::PutRequest& put) const {
    return service.size() + 256 + std::ssize(pb::marshal(put));
  }

  static constexpr const char* kNoSpace = "etcdserver: mvcc: database space exceeded";
  static constexpr const char* kTimedOut = "etcdserver: request timed out";
  // A read that sorts a range by value always leaves its batch.
  const pb::RangeRequest sorted{
      .key = "a", .rangeEnd = "b", .sortTarget = pb::SortTarget::Value};

  SoloMember solo;
  server::Server& member = solo.server;
  raftdaemon::Flags flags;
  const Service service{flags, member, solo.store};
  std::uint64_t authRequests = 0;
  CallProbePtr probe = newCallProbe();
  CallProbePtr last;
  Keys keys{service};
};

TEST_F(KeysPaths, EachCallIsRecordedUnderItsTypeAndResult) {
  run(kRange, pb::RangeRequest());
  EXPECT_EQ(recorded(), "Range- ");
  run(kPut, putOf("a", "1"));
  run(kDeleteRange, pb::DeleteRangeRequest());
  EXPECT_EQ(recorded(), "Range- Put+ DeleteRange- ");
  run(kTxn, txnOf({}, {{putOf("a", "2", 9)}}));
  run(kTxn, txnOf({}, {{pb::RangeRequest{"a"}}}));
  run(kCompact, pb::CompactionRequest{2});
  run(kLeaseGrant, pb::LeaseGrantRequest{600});
  EXPECT_NE(last->next<pb::LeaseGrantResponse>().id, 0) << "the member chooses the ID";
  EXPECT_EQ(recorded(),
            "Range- Put+ DeleteRange- Txn- ReadonlyTxn+ Compaction+ LeaseGrant+ ");
  run(kLeaseRevoke, pb::LeaseRevokeRequest{9});
  run(kAlarm, pb::AlarmRequest());
  EXPECT_EQ(recorded(),
            "Range- Put+ DeleteRange- Txn- ReadonlyTxn+ Compaction+ LeaseGrant+ "
            "LeaseRevoke- Alarm+ ");
  EXPECT_EQ(member.metrics().proposalsPending.load(), 0U);
  EXPECT_EQ(member.metrics().proposalsFailed.load(), 0U);
}

TEST_F(KeysPaths, AnInvalidOrAbandonedCallIsNotExecuted) {
  EXPECT_EQ(run(kRange, pb::RangeRequest()), "etcdserver: key is not provided");
  EXPECT_EQ(runEncoded(kRange, "\x08\x01", decode<pb::RangeRequest>),
            statusOf(base::Errc::WrongWireType).message);
  probe->isOver = [] { return true; };
  EXPECT_EQ(run(kRange, pb::RangeRequest{"a"}), "dropped");
  probe->isOver = [] { return true; };
  EXPECT_EQ(run(kPut, putOf("a", "1")), "dropped");
  EXPECT_EQ(service.revision(), 1);
}

TEST_F(KeysPaths, AWriteMustBeSmallerThanTheRequestLimit) {
  const pb::PutRequest put = putOf("a", "1");
  flags.maxRequestBytes = pb::marshal(put).size();
  EXPECT_EQ(run(kPut, put), "etcdserver: request is too large");
  ++flags.maxRequestBytes;
  EXPECT_EQ(run(kPut, put), "ok");
}

TEST_F(KeysPaths, CallsThatCannotReachTheLogReturnTheReason) {
  EXPECT_EQ(run(kPut, putOf("a", "1"), 1min), kTimedOut);
  EXPECT_EQ(member.metrics().proposalsFailed.load(), 1U);
  EXPECT_EQ(member.metrics().proposalsPending.load(), 0U);
  member.stop();
  EXPECT_EQ(run(kRange, pb::RangeRequest{"a"}), "etcdserver: server stopped");
  EXPECT_EQ(run(kRange, pb::RangeRequest{.key = "a", .serializable = true}), "ok");
}

TEST_F(KeysPaths, AWriteThatWouldReachTheQuotaRaisesTheAlarmOnce) {
  const pb::PutRequest put = putOf("a", "1");
  flags.quotaBytes = -1;  // no limit
  EXPECT_EQ(run(kPut, put), "ok");
  flags.quotaBytes = quotaReachedBy(put) + 1;
  EXPECT_EQ(run(kPut, put), "ok");
  flags.quotaBytes = quotaReachedBy(put);
  EXPECT_EQ(run(kPut, put), kNoSpace);
  EXPECT_TRUE(service.backend.read([](const apply::State& state) {
    return state.alarms.contains({1, pb::AlarmType::NoSpace});
  }));
  const auto lastApplied = [&] {
    return service.backend.read([](const apply::State& s) { return s.consistentIndex; });
  };
  const raft::Index alarm = lastApplied();
  EXPECT_EQ(run(kPut, put), kNoSpace);
  EXPECT_EQ(lastApplied(), alarm);
  EXPECT_EQ(run(kDeleteRange, pb::DeleteRangeRequest{"a"}), "ok");
}

// The write is old, so it times out as soon as it waits.
TEST_F(KeysPaths, AWriteAtTheQuotaWaitsForACompactionInsteadOfRaisingTheAlarm) {
  const pb::PutRequest put = putOf("a", "1");
  for (int i = 0; i < 3; ++i) ASSERT_EQ(run(kPut, put), "ok");
  startStalledCompaction(service.backend);
  flags.quotaBytes = quotaReachedBy(put);
  EXPECT_EQ(run(kPut, put, 1min), kTimedOut);
  EXPECT_TRUE(service.backend.summary().alarms.empty());
  member.stop();
  EXPECT_EQ(run(kPut, put), "etcdserver: server stopped");
}

TEST_F(KeysPaths, AReadThatWaitsForMemoryKeepsItUntilTheResponseIsSent) {
  putMediumValue();
  EXPECT_EQ(runWaitingRead(false), "ok");
  EXPECT_EQ(last->next<pb::RangeResponse>().kvs.size(), 1U);
  EXPECT_TRUE(last->held);
  EXPECT_EQ(runWaitingRead(true), "ok");
  EXPECT_EQ(last->next<pb::TxnResponse>().responses.size(), 25U);
  ASSERT_TRUE(last->held);
  EXPECT_LT(static_cast<apply::ResponseBudget*>(last->held.get())->requestedBytes(),
            backend::kMaxMediumResponseBytes)
      << "the memory for encoding the response has been released";
}

TEST_F(KeysPaths, AWaitingReadStopsIfItsClientLeavesOrHasUnreadResponses) {
  putMediumValue();
  for (const bool isLarge : {false, true}) {
    for (const int postponedAt : {1, 2}) {  // before it is queued, and afterwards
      probe->postpone = [left = postponedAt]() mutable { return --left == 0; };
      EXPECT_EQ(runWaitingRead(isLarge), "postponed") << isLarge << postponedAt;
    }
    bool hasLeft = false;
    probe->postpone = [&] { return !(hasLeft = true); };
    probe->isOver = [&] { return hasLeft; };
    EXPECT_EQ(runWaitingRead(isLarge), "dropped") << isLarge;
  }
}

TEST_F(KeysPaths, AWriteWhoseResponseIsOmittedIsRecordedAsFailed) {
  ASSERT_EQ(run(kPut, pb::PutRequest{"a", std::string(600'000, 'x')}), "ok");
  pb::TxnRequest txn =
      txnOf({}, std::vector<pb::RequestOp>(120, {pb::RangeRequest{"a"}}));
  txn.success.push_back({putOf("b", "1")});
  EXPECT_TRUE(run(kTxn, txn).starts_with("the request was applied at revision 3"));
  EXPECT_EQ(recorded(), "Put+ Txn- ");
}

TEST_F(KeysPaths, AReadOfManyKeysIsPostponedOnlyIfItsConnectionHasABacklog) {
  putMediumValue();
  probe->postpone = [] { return true; };
  EXPECT_EQ(run(kTxn, largeRead(sorted)), "ok");
  probe->postpone = [] { return true; };
  probe->maxResponseBytes = 1000;
  EXPECT_EQ(run(kRange, sorted), "postponed");
}

TEST_F(KeysPaths, AWaitingReadFailsIfPermissionsChangeBeforeItRuns) {
  putMediumValue();
  manage(pb::AuthUserAddRequest{.name = "root", .options = {{.noPassword = true}}});
  manage(pb::AuthUserGrantRoleRequest{"root", "root"});
  manage(pb::AuthEnableRequest());
  for (const bool isLarge : {false, true}) {
    EXPECT_EQ(runWaitingRead(isLarge), "ok");
    probe->postpone = [&] {
      manage(pb::AuthRoleAddRequest{base::text("role", authRequests)});
      return false;
    };
    EXPECT_EQ(runWaitingRead(isLarge), "etcdserver: revision of auth store is old");
  }
}

}  // namespace
}  // namespace etcdserver::test
