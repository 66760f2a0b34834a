// Large responses, over gRPC and JSON.
#include "etcdserver/responses.hpp"

#include <gtest/gtest.h>

#include <array>

#include "etcdserver/json.hpp"
#include "etcdserver/members_test.hpp"
#include "rafthttp/http.hpp"

namespace etcdserver {
namespace {

using namespace test;

// With a value of 1 MB, 127 ranges cost twice the limit.
pb::TxnRequest manyRanges() {
  return txnOf({}, std::vector<pb::RequestOp>(127, {pb::RangeRequest{.key = "big"}}));
}

// Leaves no memory for any response but a small one.
auto occupyMemory(backend::Backend& store) {
  std::array held = {store.newReservation(), store.newReservation()};
  for (auto& each : held) each->reserve(backend::kMaxResponseBytes);
  return held;
}

bool isFullyOccupied(const auto& held) {
  return !held[0]->isExhausted() && !held[1]->isExhausted();
}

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
  const pb::PutRequest put{.key = "zebra", .prevKv = true, .ignoreValue = true};
  EXPECT_EQ(etcds.status(1, kPut, put).code, Code::OutOfRange);
  EXPECT_FALSE(isAnswered);
  held = {};
  reader.join();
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
  held = {};
  EXPECT_EQ(etcds.client(1)->call(kLeaseTimeToLive, withKeys).status, Status());
}
#endif

}  // namespace
}  // namespace etcdserver
