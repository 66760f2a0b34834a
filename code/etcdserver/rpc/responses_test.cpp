// Large responses, over gRPC and JSON.
#include "etcdserver/rpc/responses.hpp"

#include <gtest/gtest.h>
#include <poll.h>

#include <algorithm>
#include <list>
#include <vector>

#include "etcdserver/encoding/json.hpp"
#include "etcdserver/services/write_responses.hpp"
#include "etcdserver/testing/members_test.hpp"
#include "rafthttp/http.hpp"
#include "raftnet/file_limit_test.hpp"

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

TEST(Responses, AWriteWhoseResponseIsTooLargeIsAppliedByAllMembersAndSaysSo) {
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
  EXPECT_EQ(curl.send(post)->status, 200);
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

}  // namespace
}  // namespace etcdserver
