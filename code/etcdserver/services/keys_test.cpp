// Calls that share a batch or a worker do not harm each other.
#include "etcdserver/services/keys.hpp"

#include <gtest/gtest.h>

#include "etcdserver/rpc/deadline_groups.hpp"
#include "etcdserver/testing/members_test.hpp"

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
  EXPECT_EQ(member.ask(put).recv(), Status());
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

}  // namespace
}  // namespace etcdserver
