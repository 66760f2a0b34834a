// Tests what clients see while a member shuts down gracefully.
#include <gmock/gmock.h>

#include "etcdserver/testing/talk_test.hpp"
#include "etcdserverpb/concurrency.hpp"

namespace etcdserver {
namespace {

using namespace test;

// A leader that shuts down waits for its successor for one election timeout.
constexpr auto kTransferLimit = 1min;

TEST(Shutdown, EndsStreamsAndRemovesTheKeysOfWaitersButNotOfHolders) {
  Etcds etcds(3, {}, false, kTransferLimit);
  const NodeId first = etcds.leader();
  const NodeId other = first % 3 + 1;
  for (const std::int64_t id : {1, 2, 3}) grant(etcds, first, id, 600);
  ASSERT_EQ(etcds.status(first, kLock, pb::LockRequest{"l", 1}), Status());
  Talk<pb::LockResponse> lock(etcds.client(first), kLock, pb::LockRequest{"l", 2});
  Talk<pb::CampaignResponse> campaign(etcds.client(first), kCampaign,
                                      pb::CampaignRequest{"l", 3, ""});
  Talk<pb::WatchResponse> watch(etcds.client(first), kWatch,
                                pb::WatchRequest{pb::WatchCreateRequest{"z"}},
                                {{"hasleader", "true"}});
  ASSERT_TRUE(watch.next().created);
  ASSERT_TRUE(eventually([&] { return etcds.get(other) == "l/1= l/2= l/3= "; }));
  etcds.stop(first);
  const Status stopped{Code::Unavailable, "etcdserver: server stopped"};
  EXPECT_EQ(lock.end(), stopped);
  EXPECT_EQ(campaign.end(), stopped);
  EXPECT_EQ(watch.end(), stopped);
  EXPECT_EQ(etcds.get(other), "l/1= ");
}

TEST(Shutdown, LetsRunningCallsFinish) {
  Etcds etcds(1);
  etcds.isHeldUp = 1;
  csp::Thread overGrpc([&, client = etcds.client(1)] {
    EXPECT_EQ(client->call(kPut, pb::marshal(pb::PutRequest{"a"})).status, Status());
  });
  csp::Thread overJson([port = etcds.port(1)] {
    httplib::Client curl("127.0.0.1", port);
    curl.set_read_timeout(60s);
    curl.set_keep_alive(true);
    const httplib::Result put =
        curl.Post("/v3/kv/put", R"({"key":"Yg=="})", "text/plain");
    ASSERT_TRUE(put);
    EXPECT_EQ(put->status, 200);
    EXPECT_EQ(put->get_header_value("Connection"), "close");
  });
  const auto& pending = etcds.server(1).metrics().proposalsPending;
  EXPECT_TRUE(eventually([&] { return pending == 2; }));
  const std::string url = base::text("http://127.0.0.1:", etcds.port(1));
  csp::Thread stopping([&] { etcds.stop(1); });
  EXPECT_TRUE(eventually([&] { return !grpc::Client::open(url); }));
  etcds.isHeldUp = raft::kNone;
  for (csp::Thread* thread : {&overGrpc, &overJson, &stopping}) thread->join();
}

// The former leader waits one heartbeat interval for proposals that are still in flight.
// A busy machine can delay a proposal for longer than the fixture's usual 20 ms.
TEST(Shutdown, OfTheLeaderFailsNoWriteAtOtherMembersAndRepeatsNone) {
  Etcds etcds(3, {}, false, kTransferLimit, 250ms);
  for (int round = 0; round < 2; ++round) {
    const NodeId first = etcds.leader();
    const std::int64_t before =
        etcds.ask<pb::PutResponse>(first, kPut, pb::PutRequest{"a"}).header.revision;
    csp::Atomic<bool> isOver = false;
    csp::Atomic<std::int64_t> puts = 0;
    std::vector<csp::Thread> writers;
    for (NodeId writer = 0; writer < 6; ++writer) {
      writers.emplace_back([&, client = etcds.client((first + writer % 2) % 3 + 1)] {
        const std::string put = pb::marshal(pb::PutRequest{"a"});
        for (; !isOver; ++puts) {
          EXPECT_EQ(client->call(kPut, put, {{"hasleader", "true"}}).status.message, "");
        }
      });
    }
    EXPECT_TRUE(eventually([&] { return puts > 20; }));
    etcds.stop(first);
    isOver = true;
    for (csp::Thread& writer : writers) writer.join();
    etcds.start(first);
    etcds.settle();
    const auto last = etcds.ask<pb::RangeResponse>(first, kRange, pb::RangeRequest{"a"});
    EXPECT_EQ(last.header.revision, before + puts);
  }
}

}  // namespace
}  // namespace etcdserver
