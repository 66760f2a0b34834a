// Tests large responses, over gRPC and JSON.
#include "etcdserver/rpc/responses.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>

#include <algorithm>
#include <list>
#include <thread>
#include <vector>

#include "etcdserver/encoding/json.hpp"
#include "etcdserver/services/write_responses.hpp"
#include "etcdserver/testing/members_test.hpp"
#include "rafthttp/http.hpp"
#include "raftnet/file_limit_test.hpp"
#if STAGE >= PLANTED_BUGS
#include "etcdserver/services/keys.hpp"
#include "etcdserver/testing/solo_member_test.hpp"
#include "etcdserverpb/cluster.hpp"
#endif

namespace etcdserver {
namespace {

using namespace test;
using grpc::test::ByHand;

// With a value of 1 MB, 127 ranges cost twice the limit.
pb::TxnRequest manyRanges() {
  return txnOf({}, std::vector<pb::RequestOp>(127, {pb::RangeRequest{.key = "big"}}));
}

// Leaves no memory for any response but a small one or, if asked, a medium one.
auto occupyMemory(backend::Backend& store, bool leavesMedium = false) {
  std::vector<std::shared_ptr<backend::Reservation>> held;
  const auto occupy = [&](std::size_t bytes) {
    held.emplace_back(store.newReservation())->reserve(bytes);
  };
  for (int i = 0; i < 2; ++i) occupy(backend::kMaxResponseBytes);
  for (int i = 0; i < 8 && !leavesMedium; ++i) occupy(backend::kMediumReserveBytes / 8);
  return held;
}

bool isFullyOccupied(const auto& held) {
  return std::ranges::none_of(held, [](const auto& each) { return each->isExhausted(); });
}

// Calls on one connection, whose replies are collected in the order of their arrival.
struct Pending {
  template <class Request>
  void ask(const char* method, const Request& request) {
    client->ask(method, pb::marshal(request),
                [this](grpc::Reply reply) { replies.push_back(std::move(reply)); });
  }
  template <class Condition>
  bool until(Condition condition) {
    return eventually([&] { return client->write() && client->read() && condition(); });
  }

  const std::unique_ptr<grpc::Client> client;
  std::vector<grpc::Reply> replies = {};
};

// A connection that has sent one JSON request.
struct JsonClient : ByHand {
  template <class Request>
  JsonClient(Etcds& etcds, const char* path, const Request& request)
      : ByHand(base::text("http://127.0.0.1:", etcds.port(1))) {
    const std::string body = toJson(request).dump();
    send(base::text("POST ", path, " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n",
                    "Content-Length: ", body.size(), "\r\n\r\n", body));
  }
};

// Writes three keys whose response is large, and returns their range.
pb::RangeRequest putLargeRange(Etcds& etcds) {
  for (const char* key : {"z1", "z2", "z3"}) etcds.put(1, key, std::string(750'000, 'x'));
  return {.key = "z1", .rangeEnd = "z4"};
}

// Returns a transaction that reads the range and puts the key.
pb::TxnRequest readAndPut(const pb::RangeRequest& range, const char* key) {
  return txnOf({}, {{range}, {putOf(key, "1")}});
}

// A call that arrived an hour ago, so that the server's timeout has expired.
struct OldCall final : grpc::Call {
  const grpc::Request& request() const override { return asked; }
  void answer(std::string_view) override {}
  void end(Status) override { ADD_FAILURE() << "the call was rejected"; }
  bool send(std::string_view) override { return true; }
  bool isOver() const override { return false; }
  bool postpone() override { return false; }
  void restartTimeout() override { asked.came = csp::Clock::now(); }

  grpc::Request asked{.came = csp::Clock::now() - 1h};
};

TEST(Responses, AReadThatRepeatsALargeRangeIsRejected) {
  Etcds etcds(1);
  etcds.put(1, "big", std::string(1'000'000, 'x'));
  EXPECT_EQ(etcds.status(1, kTxn, manyRanges()), statusOfTooLarge());
  EXPECT_EQ(etcds.status(1, kRange, pb::RangeRequest{.key = "big"}), Status());
  httplib::Client curl("127.0.0.1", etcds.port(1));
  EXPECT_EQ(curl.Post("/v3/kv/txn", toJson(manyRanges()).dump(), "text/plain")->status,
            429);
}

TEST(Responses, AWriteWhoseResponseIsTooLargeIsAppliedAndReportedAsApplied) {
  Etcds etcds(3);
  const NodeId lead = etcds.leader();
  etcds.put(lead, "big", std::string(1'000'000, 'x'));
  pb::TxnRequest request = manyRanges();
  request.success.push_back({pb::DeleteRangeRequest{.key = "big", .prevKv = true}});
  const Status status = etcds.status(lead, kTxn, request);
  EXPECT_EQ(status.code, Code::OutOfRange);
  EXPECT_TRUE(status.message.starts_with("the request was applied at revision "));
  for (const NodeId id : {1U, 2U, 3U}) EXPECT_TRUE(etcds.get(id).empty());
}

TEST(Responses, ALargeReadWaitsForMemoryWhileSmallReadsGoOn) {
  Etcds etcds(1);
  etcds.put(1, "zebra", std::string(100'000, 'x'));
  etcds.put(1, "a", "1");
  auto held = occupyMemory(etcds.store(1));
  ASSERT_TRUE(isFullyOccupied(held));
  csp::Atomic<bool> isAnswered = false;
  csp::Thread reader([&] {
    EXPECT_EQ(etcds.status(1, kRange, pb::RangeRequest{.key = "zebra"}), Status());
    isAnswered = true;
  });
  for (int i = 0; i < 20; ++i) EXPECT_EQ(etcds.get(1), "a=1 ");
  EXPECT_FALSE(isAnswered);
  held.clear();
  reader.join();
}

TEST(Responses, ReadingOneKeyDoesNotWaitBehindALargeRange) {
  Etcds etcds(1);
  for (const char* key : {"a", "b", "c"}) etcds.put(1, key, std::string(1'000'000, 'x'));
  auto held = occupyMemory(etcds.store(1), true);
  Pending calls{etcds.client(1)};
  calls.ask(kRange, pb::RangeRequest{.key = "a", .rangeEnd = "z"});
  ASSERT_TRUE(calls.until([&] { return etcds.store(1).responseMemory().hasWaiters(); }));
  calls.ask(kRange, pb::RangeRequest{.key = "a"});
  ASSERT_TRUE(calls.until([&] { return calls.replies.size() == 1; }));
  held.clear();
  ASSERT_TRUE(calls.until([&] { return calls.replies.size() == 2; }));
  EXPECT_GT(calls.replies[1].messages.at(0).size(), 3'000'000U);
}

TEST(Responses, AMediumReadDoesNotQueueBehindLargeReadsThatWait) {
  Etcds etcds(1);
  const pb::RangeRequest all = putLargeRange(etcds);
  const pb::RangeRequest one{.key = "z1"};
  auto held = occupyMemory(etcds.store(1));
  Pending large{etcds.client(1)};
  for (int i = 0; i < 2; ++i) {
    large.ask(kRange, all);
    large.ask(kTxn, txnOf({}, {{one}, {all}}));  // its first list is medium
  }
  ASSERT_TRUE(large.until([&] { return etcds.store(1).responseMemory().hasWaiters(); }));
  Pending medium{etcds.client(1)};
  medium.ask(kRange, one);
  medium.ask(kRange, pb::RangeRequest{.key = "absent"});
  ASSERT_TRUE(medium.until([&] { return medium.replies.size() == 1; }));
  held.resize(2);  // frees only the memory for medium responses
  ASSERT_TRUE(medium.until([&] { return medium.replies.size() == 2; }));
  EXPECT_GT(medium.replies[1].messages.at(0).size(), 750'000U);
  held.clear();
  EXPECT_TRUE(large.until([&] { return large.replies.size() == 4; }));
}

TEST(Responses, AMediumWriteResponseDoesNotQueueBehindLargeOnes) {
  Etcds etcds(1);
  putLargeRange(etcds);
  for (const char* key : {"y1", "y2", "y3"}) etcds.put(1, key, std::string(750'000, 'x'));
  etcds.put(1, "a", std::string(100'000, 'x'));
  auto held = occupyMemory(etcds.store(1));
  Pending calls{etcds.client(1)};
  for (const std::string prefix : {"y", "z", "a"}) {
    calls.ask(kDeleteRange, pb::DeleteRangeRequest{prefix, prefix + "9", true});
    ASSERT_TRUE(calls.until([&] {
      return etcds.store(1).view().view({prefix, prefix + "9"})->count == 0;
    }));
  }
  etcds.put(1, "b", "1");  // lets the last response find that it has no memory
  held.resize(2);          // frees only the memory for medium responses
  ASSERT_TRUE(calls.until([&] { return calls.replies.size() == 1; }));
  held.clear();
  EXPECT_TRUE(calls.until([&] { return calls.replies.size() == 3; }));
}

TEST(Responses, ATransactionWhoseResponseFitsOvertakesThoseThatAreHeld) {
  Etcds etcds(1);
  const pb::RangeRequest all = putLargeRange(etcds);
  auto held = occupyMemory(etcds.store(1), true);
  Pending calls{etcds.client(1)};
  calls.ask(kTxn, readAndPut(all, "applied"));
  ASSERT_TRUE(calls.until([&] { return etcds.store(1).responseMemory().hasWaiters(); }));
  for (int i = 0; i < 10; ++i) calls.ask(kTxn, readAndPut(all, "held"));
  calls.ask(kTxn, readAndPut({.key = "z1", .rangeEnd = "z4", .limit = 2}, "medium"));
  calls.ask(kTxn, readAndPut({.key = "a", .rangeEnd = "z"}, "small"));
  ASSERT_TRUE(calls.until([&] { return calls.replies.size() == 2; }));
  EXPECT_EQ(etcds.get(1), "applied=1 medium=1 small=1 ");
  held.clear();
  ASSERT_TRUE(calls.until([&] { return calls.replies.size() == 13; }));
  EXPECT_EQ(etcds.get(1), "applied=1 held=1 medium=1 small=1 ");
}

TEST(Responses, ATransactionWithTooManyOperationsIsRejectedWithoutATrialRun) {
  Etcds etcds(1);
  const pb::RangeRequest all = putLargeRange(etcds);
  const auto held = occupyMemory(etcds.store(1), true);
  Pending calls{etcds.client(1)};
  pb::TxnRequest txn = readAndPut(all, "applied");
  calls.ask(kTxn, txn);
  ASSERT_TRUE(calls.until([&] { return etcds.store(1).responseMemory().hasWaiters(); }));
  txn.success.resize(129, txn.success.front());
  calls.ask(kTxn, txn);
  ASSERT_TRUE(calls.until([&] { return !calls.replies.empty(); }));
  EXPECT_EQ(calls.replies[0].status, statusOf(pb::Errc::TooManyOps));
}

TEST(Responses, WaitingJsonCallsLeaveConnectionsForShortCallsAndFreeTheirSlots) {
  // The member accepts 20 connections, of which 16 may wait.
  const auto etcds =
      raftnet::withFileLimit(80, [] { return std::make_unique<Etcds>(1); });
  const pb::RangeRequest all = putLargeRange(*etcds);
  for (int round = 0; round < 2; ++round) {
    const auto held = occupyMemory(etcds->store(1), true);
    std::list<JsonClient> clients;
    std::vector<pollfd> sockets;
    for (int i = 0; i < 24; ++i) {
      clients.emplace_back(*etcds, "/v3/kv/range", all);
      sockets.push_back({clients.back().socket.get(), POLLIN, 0});
    }
    ASSERT_TRUE(eventually([&] { return ::poll(sockets.data(), 24, 0) >= 8; }));
    EXPECT_LT(::poll(sockets.data(), 24, 0), 12);
    httplib::Client curl("127.0.0.1", etcds->port(1));
    curl.set_read_timeout(20);
    EXPECT_EQ(curl.Get("/health")->status, 200);
    EXPECT_EQ(curl.Post("/v3/kv/range", R"({"key":"YQ=="})", "text/plain")->status, 200);
    EXPECT_EQ(curl.Post("/v3/kv/range", toJson(all).dump(), "text/plain")->status, 429);
    for (const ByHand& client : clients) ::shutdown(client.socket.get(), SHUT_WR);
    ASSERT_TRUE(eventually([&] { return ::poll(sockets.data(), 24, 0) == 24; }));
  }
}

TEST(Responses, AnAbandonedJsonTransactionIsNotProposedLater) {
  Etcds etcds(1);
  const pb::RangeRequest all = putLargeRange(etcds);
  auto held = occupyMemory(etcds.store(1), true);
  Pending calls{etcds.client(1)};
  calls.ask(kTxn, readAndPut(all, "applied"));
  ASSERT_TRUE(calls.until([&] { return etcds.store(1).responseMemory().hasWaiters(); }));
  const JsonClient abandoned(etcds, "/v3/kv/txn", readAndPut(all, "late"));
  ::shutdown(abandoned.socket.get(), SHUT_WR);
  EXPECT_TRUE(abandoned.readUntil().starts_with("HTTP/1.1 503"));
  held.clear();
  ASSERT_TRUE(calls.until([&] { return calls.replies.size() == 1; }));
  EXPECT_EQ(etcds.get(1), "applied=1 ");
}

TEST(Responses, AJsonClientThatClosesItsSendingSideGetsAPromptResponse) {
  Etcds etcds(1);
  const JsonClient client(etcds, "/v3/kv/put", putOf("a", "1"));
  ::shutdown(client.socket.get(), SHUT_WR);
  EXPECT_TRUE(client.readUntil().starts_with("HTTP/1.1 200"));
}

// INV-API-1
TEST(Responses, AnAppliedWriteWaitsForMemoryAndThenGetsItsWholeResponse) {
  Etcds etcds(1);
  const pb::TxnRequest listAndPut =
      readAndPut({.key = "zebra", .rangeEnd = "zz"}, "later");
  etcds.put(1, "zebra", std::string(10'000, 'x'));
  for (int round = 0; round < 2; ++round) {
    etcds.status(1, kDeleteRange, pb::DeleteRangeRequest{.key = "a", .rangeEnd = "z"});
    etcds.put(1, "a", std::string(100'000, 'x'));
    auto held = occupyMemory(etcds.store(1));
    Pending calls{etcds.client(1)};
    calls.ask(kPut, pb::PutRequest{.key = "a", .value = "2", .prevKv = true});
    ASSERT_TRUE(
        calls.until([&] { return etcds.store(1).responseMemory().hasWaiters(); }));
    calls.ask(kTxn, listAndPut);
    calls.ask(kPut, putOf("b", "3"));
    ASSERT_TRUE(calls.until([&] { return !calls.replies.empty(); }));
    EXPECT_EQ(etcds.get(1), "a=2 b=3 ") << "the transaction is not proposed yet";
    held.clear();
    ASSERT_TRUE(calls.until([&] { return calls.replies.size() == 3; }));
    std::size_t bytes = 0;
    for (const grpc::Reply& reply : calls.replies) bytes += reply.messages.at(0).size();
    EXPECT_GT(bytes, 100'000U);
  }
}

TEST(Responses, OnlyTransactionsWithWideRangesAreHeldBeforeTheyAreProposed) {
  const pb::RequestOp key{pb::RangeRequest{.key = "a"}};
  const pb::RequestOp first{pb::RangeRequest{.key = "a", .rangeEnd = "z", .limit = 1}};
  const pb::RequestOp all{pb::RangeRequest{.key = "a", .rangeEnd = "z"}};
  const auto isHeld = [](std::vector<pb::RequestOp> ops) {
    const pb::TxnRequest inner{{}, {}, ops};
    const bool result = mayReturnManyRecords(pb::TxnRequest{{}, std::move(ops), {}});
    EXPECT_EQ(mayReturnManyRecords(pb::TxnRequest{{}, {{inner}}, {}}), result);
    return result;
  };
  EXPECT_FALSE(isHeld({key, first, first}));
  EXPECT_FALSE(isHeld(std::vector(128, key)));
  EXPECT_TRUE(isHeld({all}));
  EXPECT_TRUE(isHeld({first, first, first}));
  EXPECT_TRUE(isHeld(std::vector(129, key)));
}

TEST(Responses, WaitingForMemoryDoesNotCountAgainstTheTimeout) {
  Etcds etcds(1);
  const raftdaemon::Flags flags;
  const Service service{flags, etcds.server(1), etcds.store(1)};
  auto held = occupyMemory(etcds.store(1));
  OldCall call;
  const auto build = [&](apply::ResponseBudget& budget) {
    budget.reserve(backend::kMaxMediumResponseBytes);
    held.clear();
  };
  EXPECT_NE(buildOrReject(service, call, build), nullptr);
  EXPECT_FALSE(Deadline(call).ctx.err());
  OldCall queued;
  restartTimeoutIfLed(service, queued);
  EXPECT_FALSE(Deadline(queued).ctx.err());
}

TEST(Responses, AClientThatDoesNotReadLosesItsMemoryToAWaitingRead) {
  Etcds etcds(1);
  for (const char* key : {"a", "b", "c"}) etcds.put(1, key, std::string(1'000'000, 'x'));
  auto held = occupyMemory(etcds.store(1), true);
  held.pop_back();  // one oversized list is possible
  const std::string all = pb::marshal(pb::RangeRequest{.key = "a", .rangeEnd = "z"});
  const ByHand stalled(base::text("http://127.0.0.1:", etcds.port(1)));
  stalled.send(ByHand::preface() + ByHand::call(1, kRange, all));
  stalled.readUntil("xxxx");
  const grpc::Client::Headers beforePatienceEnds = {{"grpc-timeout", "40S"}};
  EXPECT_EQ(etcds.client(1)->call(kRange, all, beforePatienceEnds).status, Status());
}

TEST(Responses, MemoryStaysReservedUntilTheResponseIsSent) {
  Etcds etcds(1);
  etcds.put(1, "big", std::string(1'000'000, 'x'));
  const auto isFree = [&] { return isFullyOccupied(occupyMemory(etcds.store(1))); };
  pb::TxnRequest request = manyRanges();
  request.success.resize(20);  // more than the sockets' buffers can hold
  httplib::Client curl("127.0.0.1", etcds.port(1));
  curl.set_read_timeout(60);
  httplib::Request post;
  post.method = "POST";
  post.path = "/v3/kv/txn";
  post.body = toJson(request).dump();
  post.response_handler = [&](const httplib::Response&) {
    EXPECT_FALSE(isFree());
    return true;
  };
  const httplib::Result response = curl.send(post);
  ASSERT_TRUE(response) << response.error();
  EXPECT_EQ(response->status, 200);
  EXPECT_TRUE(eventually(isFree));
  const auto client = etcds.client(1);
  EXPECT_EQ(client->call(kTxn, pb::marshal(request)).status, Status());
  EXPECT_TRUE(eventually(isFree)) << "although the connection is still open";
}

TEST(Responses, JsonTextEqualsThatOfTheTree) {
  pb::TxnResponse response{.header = {.revision = 3}, .succeeded = true, .responses = {}};
  response.responses = {{pb::RangeResponse{.kvs = {{.key = "a", .value = "1"}, {}}}},
                        {pb::PutResponse{.prevKv = pb::KeyValue{.lease = -1}}},
                        {}};
  std::string text;
  appendJson(text, response);
  EXPECT_EQ(text, toJson(response).dump());
  EXPECT_GE(jsonLengthOf(response), text.size());
}
#if STAGE >= LEASE

TEST(Responses, TheKeysOfALeaseWaitForMemory) {
  Etcds etcds(1);
  ASSERT_EQ(etcds.status(1, kLeaseGrant, pb::LeaseGrantRequest{.ttl = 600, .id = 7}),
            Status());
  ASSERT_EQ(etcds.status(1, kPut, putOf(std::string(100'000, 'k'), "1", 7)), Status());
  auto held = occupyMemory(etcds.store(1));
  const auto withKeys = pb::marshal(pb::LeaseTimeToLiveRequest{.id = 7, .keys = true});
  const grpc::Client::Headers soon = {{"grpc-timeout", "300m"}};
  EXPECT_EQ(etcds.client(1)->call(kLeaseTimeToLive, withKeys, soon).status.code,
            Code::DeadlineExceeded);
  held.clear();
  EXPECT_EQ(etcds.client(1)->call(kLeaseTimeToLive, withKeys).status, Status());
}
#endif

#if STAGE >= PLANTED_BUGS
// The functions that fit responses into the member's memory, called directly.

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
#endif

}  // namespace
}  // namespace etcdserver
