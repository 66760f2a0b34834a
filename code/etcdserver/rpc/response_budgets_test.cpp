// The functions that fit responses into the member's memory, called directly.
#include <gmock/gmock.h>

#include <thread>

#include "etcdserver/rpc/responses.hpp"
#include "etcdserver/services/keys.hpp"
#include "etcdserver/services/write_responses.hpp"
#include "etcdserver/testing/solo_member_test.hpp"
#include "etcdserverpb/cluster.hpp"

namespace etcdserver::test {
namespace {

constexpr std::size_t kLargestSmall = backend::kSmallResponseBytes;
constexpr std::size_t kLargestMedium = backend::kMaxMediumResponseBytes;

// A budget whose memory is available when the test says so.
struct ScriptedBudget final : apply::ResponseBudget {
  explicit ScriptedBudget(std::size_t itsBytes, bool hasMemory = true)
      : bytes(itsBytes), isAvailable(hasMemory) {}
  std::size_t requestedBytes() const override { return bytes; }
  bool tryAcquire() override { return isAvailable; }
  void markEncoded() override { isEncoded = true; }

  const std::size_t bytes;
  csp::Atomic<bool> isAvailable;
  bool isEncoded = false;
};

TEST(ResponseBudgets, OfAFastWorkerEndAtAMediumResponseOrAtWhatTheConnectionAccepts) {
  SoloMember member;
  const auto grants = [&](std::size_t connectionBytes, std::size_t cost) {
    const RecordingPtr client = recordingOf();
    client->maxResponseBytes = connectionBytes;
    return reserveWithoutWaiting(member.service, RecordedCall(client))->reserve(cost);
  };
  EXPECT_TRUE(grants(SIZE_MAX, kLargestMedium));
  EXPECT_FALSE(grants(SIZE_MAX, kLargestMedium + 1));
  EXPECT_TRUE(grants(10'000, apply::responseCost(10'000)));
  EXPECT_FALSE(grants(10'000, apply::responseCost(10'000) + 1));
  EXPECT_TRUE(isMedium(ScriptedBudget(kLargestMedium)));
  EXPECT_FALSE(isMedium(ScriptedBudget(kLargestMedium + 1)));
}

TEST(ResponseBudgets, AreHeldUntilTheResponseIsSentUnlessItIsSmall) {
  SoloMember member;
  for (const std::size_t bytes : {kLargestSmall, kLargestSmall + 1}) {
    const std::size_t expected = bytes > kLargestSmall ? 1 : 0;
    const RecordingPtr built = recordingOf();
    EXPECT_TRUE(buildOrReject(member.service, *recordedCall(built),
                              [&](auto& budget) { budget.reserve(bytes); }));
    EXPECT_EQ(built->seen().held.size(), expected);
    EXPECT_EQ(built->timeoutRestarts.load(), 0);

    const RecordingPtr answered = recordingOf();
    const auto budget = std::make_shared<ScriptedBudget>(bytes);
    answerWithin(member.service, *recordedCall(answered), pb::EmptyResponse(), budget);
    EXPECT_EQ(answered->seen().held.size(), expected);
    EXPECT_EQ(answered->seen().messages.size(), 1U);
    EXPECT_TRUE(budget->isEncoded);
  }
  const RecordingPtr unlimited = recordingOf();
  answerWithin(member.service, *recordedCall(unlimited), pb::EmptyResponse(), nullptr);
  EXPECT_EQ(unlimited->seen().messages.size(), 1U);
}

TEST(ResponseBudgets, AResponseIsBuiltAgainWithANewTimeoutOnceMemoryIsFree) {
  SoloMember member;
  std::shared_ptr<backend::Reservation> other;
  int attempts = 0;
  const auto build = [&](apply::ResponseBudget& budget) {
    if (++attempts == 1) {
      other = member.store.newReservation();
      other->reserve(backend::kMaxResponseBytes);
    }
    budget.reserve(1);
    budget.reserve(kLargestMedium);
    other = nullptr;
  };
  const RecordingPtr client = recordingOf();
  EXPECT_TRUE(buildOrReject(member.service, *recordedCall(client), build));
  EXPECT_EQ(attempts, 2);
  EXPECT_EQ(client->timeoutRestarts.load(), 1);

  const auto tooLarge = [](apply::ResponseBudget& budget) {
    budget.reserve(1);
    budget.reserve(backend::kMaxResponseBytes);
  };
  EXPECT_FALSE(buildOrReject(member.service, *recordedCall(client), tooLarge));
  EXPECT_EQ(client->status(), statusOfTooLarge());
}

TEST(ResponseWait, EndsTheCallIfTheClientLeavesOrTheMemberStops) {
  SoloMember member;
  int polls = 0;
  const RecordingPtr served = recordingOf();
  EXPECT_TRUE(
      waitUntil(member.service, *recordedCall(served), [&] { return ++polls == 2; }));
  EXPECT_FALSE(served->seen().status);
  for (const bool hasLeft : {true, false}) {
    if (!hasLeft) member.server.stop();
    const RecordingPtr client = recordingOf();
    client->hasLeft = hasLeft;
    EXPECT_FALSE(
        waitUntil(member.service, *recordedCall(client), [&] { return ++polls > 100; }));
    EXPECT_EQ(client->seen().status, kStoppedStatus);
  }
}

TEST(ResponseWait, RestartsTheTimeoutOnlyIfThereIsALeader) {
  SoloWithoutLeader member;
  const RecordingPtr client = recordingOf();
  restartTimeoutIfLed(member.service, *recordedCall(client));
  EXPECT_EQ(client->timeoutRestarts.load(), 0);
  member.follow();
  restartTimeoutIfLed(member.service, *recordedCall(client));
  EXPECT_EQ(client->timeoutRestarts.load(), 1);
}

TEST(ResponseOmitted, NamesTheRevisionAndTheBranchOfTheWrite) {
  const std::pair<pb::Response, const char*> cases[] = {
      {std::monostate(), ""},
      {pb::PutResponse{{.revision = 4}}, " at revision 4"},
      {pb::TxnResponse{{.revision = 5}, true, {}}, " at revision 5 (success branch)"},
      {pb::TxnResponse{{.revision = 6}, false, {}}, " at revision 6 (failure branch)"}};
  for (const auto& [response, words] : cases) {
    EXPECT_EQ(statusOfOmitted(response).code, Code::OutOfRange);
    EXPECT_THAT(
        statusOfOmitted(response).message,
        testing::StartsWith(base::text("the request was applied", words, ", but")));
  }
}

TEST(WriteResponseSize, MayBeLargeAboveEachLimitOnRangesInAnyBranch) {
  const pb::RangeRequest oneKey{.key = "a"};
  const pb::RangeRequest first{.key = "a", .rangeEnd = "z", .limit = 1};
  const pb::RangeRequest two{.key = "a", .rangeEnd = "z", .limit = 2};
  const pb::RangeRequest count{.key = "a", .rangeEnd = "z", .countOnly = true};
  const std::tuple<pb::RangeRequest, std::size_t, bool> cases[] = {
      {oneKey, 128, false}, {oneKey, 129, true}, {first, 2, false}, {first, 3, true},
      {two, 0, false},      {two, 1, true},      {count, 3, false}};
  for (const auto& [range, times, expected] : cases) {
    const std::vector ops(times, pb::RequestOp{range});
    EXPECT_EQ(mayReturnManyRecords(txnOf({}, ops)), expected) << times;
    EXPECT_EQ(mayReturnManyRecords(txnOf({}, {}, {{txnOf({}, {}, ops)}})), expected);
  }
  EXPECT_FALSE(mayReturnManyRecords(pb::DeleteRangeRequest{"a", "z"}));
  EXPECT_FALSE(mayReturnManyRecords(txnOf({}, {{pb::DeleteRangeRequest{"a", "z"}}})));
}

// A WriteResponses whose proposals and responses only end their calls with a word.
class WriteResponseQueues : public testing::Test {
 protected:
  ~WriteResponseQueues() override { member_.server.stop(); }

  RecordingPtr finish(apply::Outcome outcome) {
    RecordingPtr client = recordingOf();
    responses_.finish(recordedCall(client), std::move(outcome));
    return client;
  }
  // The transaction returns the keys from a to z, and has a put of `putBytes`.
  static RecordingPtr transaction(std::size_t putBytes = 0, const char* from = "a") {
    const pb::RangeRequest all{.key = from, .rangeEnd = "z"};
    const std::string value(putBytes, 'v');
    RecordingPtr client =
        recordingOf(pb::marshal(txnOf({}, {{putOf("0", value.c_str())}, {all}})));
    client->maxResponseBytes = 0;  // only a small response fits at once
    return client;
  }
  RecordingPtr write(RecordingPtr client) {
    responses_.writeWithBackpressure({recordedCall(client), decode<pb::TxnRequest>});
    return client;
  }

  const std::thread::id testThread_ = std::this_thread::get_id();
  SoloMember member_;
  WriteResponses responses_{member_.service,
                            [](const csp::Context&, std::vector<Job> jobs) {
                              jobs.at(0).call->end({Code::Ok, "proposed"});
                            },
                            [this](grpc::Call& call, const apply::Outcome&) {
                              const bool isAtOnce =
                                  std::this_thread::get_id() == testThread_;
                              call.end({Code::Ok, isAtOnce ? "at once" : "on a worker"});
                            }};
};

TEST_F(WriteResponseQueues, OnlyALargeResponseWithRecordsGoesToAWorker) {
  const auto budgetOf = [](std::size_t bytes, bool isExhausted = false) {
    const auto budget = std::make_shared<ScriptedBudget>(bytes);
    if (isExhausted) budget->exhaust();
    return budget;
  };
  constexpr std::size_t kLarge = kLargestMedium + 1;
  EXPECT_EQ(finish({.budget = budgetOf(kLargestMedium)})->status().message, "at once");
  EXPECT_EQ(finish({.budget = budgetOf(kLarge)})->status().message, "on a worker");
  EXPECT_EQ(finish({.budget = budgetOf(kLarge, true)})->status().message, "at once");
  EXPECT_EQ(finish({.refusal = pb::Errc::NoSpace, .budget = budgetOf(kLarge)})
                ->status()
                .message,
            "at once");
  EXPECT_EQ(finish({})->status().message, "at once");
}

TEST_F(WriteResponseQueues, WhileAResponseWaitsOnlyTransactionsThatFitAreProposed) {
  member_.write(putOf("a", std::string(kLargestSmall, 'v').c_str()));
  const RecordingPtr before = write(transaction());
  EXPECT_EQ(before->status().message, "proposed");
  EXPECT_EQ(before->timeoutRestarts.load(), 1);

  const auto budget = std::make_shared<ScriptedBudget>(kLargestMedium, false);
  const RecordingPtr waiting = finish({.budget = budget});
  const RecordingPtr largeRange = write(transaction());
  const RecordingPtr largePut = write(transaction(kLargestSmall, "b"));
  const RecordingPtr postponed = transaction();
  postponed->mayBePostponed = true;
  write(postponed);
  EXPECT_EQ(write(transaction(0, "b"))->status().message, "proposed");
  EXPECT_EQ(write(transaction(kLargestSmall, ""))->status().message, "proposed")
      << "an invalid request will be rejected, so it has no large response";
  for (const RecordingPtr& each : {largeRange, largePut, postponed}) {
    ASSERT_TRUE(
        eventually([&] { return each->postponements == 1 || each->isDestroyed; }));
    EXPECT_FALSE(each->seen().status);
  }
  EXPECT_FALSE(waiting->seen().status);

  budget->isAvailable = true;
  EXPECT_EQ(waiting->status().message, "on a worker");
  for (const RecordingPtr& each : {largeRange, largePut}) {
    EXPECT_EQ(each->status().message, "proposed");
    EXPECT_EQ(each->timeoutRestarts.load(), 1);
  }
  ASSERT_TRUE(eventually([&] { return postponed->isDestroyed.load(); }));
  EXPECT_FALSE(postponed->seen().status) << "its connection will pass it again";
}

TEST_F(WriteResponseQueues, NothingIsProposedOrEncodedForAClientThatHasLeft) {
  const RecordingPtr gone = transaction();
  gone->hasLeft = true;
  write(gone);
  ASSERT_TRUE(eventually([&] { return gone->isDestroyed.load(); }));
  EXPECT_FALSE(gone->seen().status);

  const RecordingPtr waiting =
      finish({.budget = std::make_shared<ScriptedBudget>(kLargestMedium, false)});
  const RecordingPtr held = write(transaction(kLargestSmall));
  ASSERT_TRUE(eventually([&] { return held->postponements == 1; }));
  for (const RecordingPtr& each : {held, waiting}) {
    each->hasLeft = true;
    ASSERT_TRUE(eventually([&] { return each->isDestroyed.load(); }));
    EXPECT_EQ(each->seen().status, kStoppedStatus);
    EXPECT_EQ(each->timeoutRestarts.load(), 0);
  }
}

}  // namespace
}  // namespace etcdserver::test
