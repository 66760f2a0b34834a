// Tests that calls that share a batch or a worker do not harm each other.
#include "etcdserver/services/keys.hpp"

#include <gtest/gtest.h>

#include <string>

#include "etcdserver/rpc/deadline_groups.hpp"
#include "etcdserver/testing/members_test.hpp"
#if STAGE >= PLANTED_BUGS
#include "etcdserver/testing/solo_member_test.hpp"
#endif

namespace etcdserver {
namespace {

using namespace test;

// A call without a connection. It runs `onAnswer`, and sends its status to a channel.
struct DirectCall final : grpc::Call {
  const grpc::Request& request() const override { return asked; }
  void answer(std::string_view /*message*/) override {
    if (onAnswer) onAnswer();
    end({});
  }
  void end(Status result) override { status.send(std::move(result)); }
  bool send(std::string_view /*message*/) override { return true; }
  bool isOver() const override { return false; }
  bool postpone() override { return false; }

  grpc::Request asked;
  std::function<void()> onAnswer;
  csp::Channel<Status> status = csp::Channel<Status>::make(1, "status");
};

// Counts the Ok statuses. It waits for all calls.
int countOk(const std::vector<csp::Channel<Status>>& calls) {
  int count = 0;
  for (const auto& each : calls) count += each.recv() == Status() ? 1 : 0;
  return count;
}

// One member, and a Keys that the test calls directly.
struct DirectKeys {
  explicit DirectKeys(std::int64_t quotaBytes = 0) : flags{.quotaBytes = quotaBytes} {}

  template <class Request>
  csp::Channel<Status> ask(const Request& r, csp::Duration age = {},
                           std::function<void()> onAnswer = {}) {
    auto call = std::make_unique<DirectCall>();
    call->asked = {.message = pb::marshal(r), .came = csp::Clock::now() - age};
    call->onAnswer = std::move(onAnswer);
    const csp::Channel<Status> status = call->status;
    keys.ask({std::move(call), decode<Request>});
    return status;
  }

  // Blocks all four workers for writes, so that the next writes form one batch.
  void blockWriters() {
    etcds.put(1, "first", "");
    etcds.isHeldUp = 1;
    for (unsigned i = 1; i <= 4; ++i) {
      ask(putOf("blocker", ""));
      ASSERT_TRUE(
          eventually([&] { return etcds.server(1).metrics().proposalsPending == i; }));
    }
  }

  // Writes 5,000 records, of which 1,250 are current.
  void fill() {
    for (int first = 0; first < 5000; first += 125) {
      pb::TxnRequest puts;
      for (int i = first; i < first + 125; ++i) {
        puts.success.push_back({putOf(base::text("k", i % 1250), "v")});
      }
      ASSERT_EQ(ask(puts).recv(), Status());
    }
  }

  const raftdaemon::Flags flags;
  Etcds etcds{1};
  Keys keys{{flags, etcds.server(1), etcds.store(1)}};
};

#if STAGE >= AUTH
// Keys decodes a large read in ask(), in readAll() and in readLarge().
TEST(LargeRead, ReturnsTheErrorOfItsLastCheck) {
  static csp::Atomic<int> decodings;
  decodings = 0;
  const auto failsThirdTime = [](std::string_view bytes) -> Result<pb::Request> {
    if (++decodings == 3) return Error(pb::Errc::TooManyOps);
    return decode<pb::RangeRequest>(bytes);
  };
  DirectKeys member;
  member.fill();
  auto call = std::make_unique<DirectCall>();
  call->asked = {.message = pb::marshal(pb::RangeRequest{.key = "k", .rangeEnd = "l"}),
                 .came = csp::Clock::now()};
  const csp::Channel<Status> status = call->status;
  member.keys.ask({std::move(call), failsThirdTime});
  EXPECT_EQ(status.recv(), statusOf(pb::Errc::TooManyOps));
}

#endif
TEST(WriteBatch, CountsItsWritesTogetherAgainstTheQuota) {
  DirectKeys member(100'000);
  member.blockWriters();
  std::vector<csp::Channel<Status>> calls;
  const pb::PutRequest put{.key = "a", .value = std::string(9000, 'x')};
  for (int i = 0; i < 60; ++i) calls.push_back(member.ask(put));
  member.etcds.isHeldUp = raft::kNone;
  const int accepted = countOk(calls);
  EXPECT_LE(accepted, 40) << "each of four workers admits at most ten";
  EXPECT_FALSE(member.etcds.store(1).read([](auto& s) { return s.alarms.empty(); }));
}

TEST(WriteBatch, AnExpiredCallDoesNotMakeTheOthersTimeOut) {
  DirectKeys member;
  member.blockWriters();
  std::vector<csp::Channel<Status>> expired, fresh;
  for (int i = 0; i < 10; ++i) {
    expired.push_back(member.ask(putOf("expired", "1"), 1min));
    fresh.push_back(member.ask(putOf("fresh", "1")));
  }
  member.etcds.isHeldUp = raft::kNone;
  EXPECT_EQ(countOk(fresh), 10);
  EXPECT_EQ(countOk(expired), 0);
  EXPECT_EQ(member.etcds.get(1), "blocker= first= fresh=1 ");
}

TEST(DeadlineGroups, HaveTheDeadlineOfTheirNewestCall) {
  const csp::TimePoint limit = csp::Clock::now() - raftnet::kRequestTimeout;
  std::vector<Job> jobs;
  for (const csp::Duration left :
       {csp::Duration(1h), csp::Duration(-1h), csp::Duration(1h + 500ms),
        csp::Duration(1h + 501ms)}) {
    auto call = std::make_unique<DirectCall>();
    call->asked.came = limit + left;
    jobs.push_back({std::move(call)});
  }
  std::string groups;
  serveByDeadline(std::move(jobs), [&](const csp::Context& ctx, std::vector<Job> group) {
    groups += base::text(group.size(), ctx.err() ? " expired; " : " open; ");
    EXPECT_EQ(ctx.deadline(),
              group.back().call->request().came + raftnet::kRequestTimeout);
  });
  EXPECT_EQ(groups, "1 expired; 2 open; 1 open; ");
}

TEST(ReadBatch, ASmallReadDoesNotWaitForLargeOnes) {
  for (const bool serializable : {false, true}) {
    DirectKeys member;
    member.fill();
    const auto gate = csp::Channel<csp::Unit>::make(0, "gate");
    const auto block = [gate] { std::ignore = gate.recv(); };
    const pb::RangeRequest all{
        .key = "k", .rangeEnd = "l", .serializable = serializable, .countOnly = true};
    std::vector<csp::Channel<Status>> large;
    for (int i = 0; i < 20; ++i) {
      large.push_back(member.ask(all, {}, block));
      large.push_back(member.ask(txnOf({}, {{all}}), {}, block));
    }
    const auto small =
        member.ask(pb::RangeRequest{.key = "k1", .serializable = serializable});
    EXPECT_TRUE(eventually([&] { return small.size() == 1; }));
    gate.close();
    EXPECT_EQ(countOk(large), 40);
  }
}

TEST(ReadBatch, APageOfALongListDoesNotWaitForMemoryThatOthersNeed) {
  DirectKeys member;
  member.fill();
  const pb::PutRequest put{.key = "k", .value = std::string(1'400'000, 'x')};
  ASSERT_EQ(member.ask(put).recv(), Status());
  std::vector<std::shared_ptr<backend::Reservation>> occupied;
  for (int i = 0; i < 2; ++i) {  // the shared memory, and the one oversized list
    occupied.push_back(member.etcds.store(1).newReservation());
    ASSERT_TRUE(occupied.back()->reserve(backend::kMaxResponseBytes));
  }
  const pb::RangeRequest all{.key = "k", .rangeEnd = "l"};
  std::vector<csp::Channel<Status>> large;
  for (int i = 0; i < 8; ++i) large.push_back(member.ask(txnOf({}, {{all}, {all}})));
  const auto page =
      member.ask(pb::RangeRequest{.key = "k0", .rangeEnd = "l", .limit = 5});
  EXPECT_TRUE(eventually([&] { return page.size() == 1; }));
  EXPECT_EQ(large.front().size(), 0U);
  occupied.clear();
  EXPECT_EQ(countOk(large), 8);
}

TEST(Compaction, APhysicalOneIsAnsweredAfterTheRemoval) {
  DirectKeys member;
  for (int round = 0; round < 2; ++round) {
    member.fill();
    const backend::Backend& store = member.etcds.store(1);
    const pb::CompactionRequest physical{store.view().currentRev(), true};
    const auto check = [&] { EXPECT_EQ(store.view().size(), 1250U); };
    EXPECT_EQ(member.ask(physical, {}, check).recv(), Status());
    EXPECT_EQ(member.ask(physical).recv()->code, Code::OutOfRange);
  }
}

TEST(Compaction, FreesTheQuotaForTheVeryNextWrite) {
  DirectKeys member(300'000);
  member.fill();
  member.etcds.store(1).deferCompactions(50);
  const pb::CompactionRequest all{member.etcds.store(1).view().currentRev()};
  EXPECT_EQ(member.ask(all).recv(), Status());
  const pb::PutRequest put{.key = "a", .value = std::string(220'000, 'x')};
  // The negative age extends the deadline, because a sanitizer slows the compaction down.
  EXPECT_EQ(member.ask(put, -1min).recv(), Status());
}

TEST(Compaction, APutThatWaitsForTheQuotaDoesNotDelayItsBatch) {
  DirectKeys member(300'000);
  member.fill();
  backend::Backend& store = member.etcds.store(1);
  store.read(
      [](apply::State& state) {  // without an entry, the compactor does not wake up
        state.kv.deferRemoval(true);
        EXPECT_FALSE(state.kv.compact(state.kv.currentRev()));
      });
  member.blockWriters();
  const auto put =
      member.ask(pb::PutRequest{.key = "a", .value = std::string(220'000, 'x')});
  const auto others = {member.ask(pb::DeleteRangeRequest{.key = "k1"}),
                       member.ask(putOf("b", "1"))};
  member.etcds.isHeldUp = raft::kNone;
  EXPECT_EQ(countOk(others), 2);
  EXPECT_EQ(put.size(), 0U);
  while (store.compactSlice()) continue;
  EXPECT_EQ(put.recv(), Status());
}

TEST(Writes, AreRejectedAsTooManyWhileTheApplyQueueIsFull) {
  raftdaemon::Flags flags;
  flags.limits.maxApplyQueueBytes = 0;  // even an empty queue is full
  Etcds etcds(1, flags);
  EXPECT_EQ(etcds.status(1, kPut, putOf("a", "1")),
            (Status{Code::ResourceExhausted, "etcdserver: too many requests"}));
  EXPECT_EQ(etcds.get(1), "");
}

TEST(Compaction, DefragmentWaitsUntilTheRecordsAreRemoved) {
  DirectKeys member;
  member.fill();
  backend::Backend& store = member.etcds.store(1);
  store.deferCompactions(5);
  EXPECT_EQ(member.ask(pb::CompactionRequest{store.view().currentRev()}).recv(),
            Status());
  EXPECT_EQ(member.etcds.status(1, kDefragment, pb::EmptyRequest()), Status());
  EXPECT_EQ(store.view().size(), 1250U);
}

#if STAGE >= PLANTED_BUGS
// Follows single calls through the queues of Keys: their limits, metrics and errors.

class KeysPaths : public testing::Test {
 protected:
  // Returns the result of the call that `next` describes, and replaces `next`.
  template <class Request>
  std::string run(const char* method, const Request& request, csp::Duration age = {}) {
    return runEncoded(method, pb::marshal(request), decode<Request>, age);
  }
  std::string runEncoded(const char* method, const std::string& message,
                         decltype(Job::decode) decoder, csp::Duration age = {}) {
    last = std::exchange(next, recordingOf());
    const grpc::Request request{
        .method = method, .message = message, .credentials = {.isMember = true}};
    keys.ask({recordedCall(last, request, age), decoder});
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
    next->maxResponseBytes = 1000;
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
  RecordingPtr next = recordingOf();
  RecordingPtr last;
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
  EXPECT_NE(last->response<pb::LeaseGrantResponse>().id, 0)
      << "the member chooses the ID";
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
  next->hasLeft = true;
  EXPECT_EQ(run(kRange, pb::RangeRequest{"a"}), "dropped");
  next->hasLeft = true;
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
  EXPECT_EQ(last->response<pb::RangeResponse>().kvs.size(), 1U);
  EXPECT_FALSE(last->seen().held.empty());
  EXPECT_EQ(runWaitingRead(true), "ok");
  EXPECT_EQ(last->response<pb::TxnResponse>().responses.size(), 25U);
  const auto held = last->seen().held;
  ASSERT_FALSE(held.empty());
  EXPECT_LT(static_cast<apply::ResponseBudget*>(held.back().get())->requestedBytes(),
            backend::kMaxMediumResponseBytes)
      << "the memory for encoding the response has been released";
}

TEST_F(KeysPaths, AWaitingReadStopsIfItsClientLeavesOrHasUnreadResponses) {
  putMediumValue();
  for (const bool isLarge : {false, true}) {
    for (const int postponedAt : {1, 2}) {  // before it is queued, and afterwards
      next->onPostpone = [&, left = postponedAt]() mutable {
        last->mayBePostponed = --left == 0;
      };
      EXPECT_EQ(runWaitingRead(isLarge), "postponed") << isLarge << postponedAt;
    }
    next->onPostpone = [&] { last->hasLeft = true; };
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
  next->mayBePostponed = true;
  EXPECT_EQ(run(kTxn, largeRead(sorted)), "ok");
  next->mayBePostponed = true;
  next->maxResponseBytes = 1000;
  EXPECT_EQ(run(kRange, sorted), "postponed");
}

TEST_F(KeysPaths, AWaitingReadFailsIfPermissionsChangeBeforeItRuns) {
  putMediumValue();
  manage(pb::AuthUserAddRequest{.name = "root", .options = {{.noPassword = true}}});
  manage(pb::AuthUserGrantRoleRequest{"root", "root"});
  manage(pb::AuthEnableRequest());
  for (const bool isLarge : {false, true}) {
    EXPECT_EQ(runWaitingRead(isLarge), "ok");
    next->onPostpone = [&] {
      manage(pb::AuthRoleAddRequest{base::text("role", authRequests)});
    };
    EXPECT_EQ(runWaitingRead(isLarge), "etcdserver: revision of auth store is old");
  }
}
#endif

}  // namespace
}  // namespace etcdserver
