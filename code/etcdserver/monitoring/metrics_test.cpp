// Tests the metrics that a running member exports.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "etcdserver/testing/members_test.hpp"
#if STAGE >= LEASE
#include "etcdserver/testing/talk_test.hpp"
#endif
#if STAGE >= WATCH
#include "etcdserverpb/concurrency.hpp"
#include "etcdserverpb/watch.hpp"
#endif

namespace etcdserver::test {
namespace {

// One response of GET /metrics.
struct Scrape {
  explicit Scrape(Etcds& etcds, NodeId id = 1)
      : body(httplib::Client("127.0.0.1", etcds.port(id)).Get("/metrics")->body) {}

  // Returns the value of the first series that starts with `prefix`, or -1.
  double operator[](const std::string& prefix) const {
    const std::size_t at = body.find("\n" + prefix);
    if (at == std::string::npos) return -1;
    return std::stod(body.substr(body.find(' ', at)));
  }
  double started(const std::string& method) const {
    return (*this)["grpc_server_started_total{grpc_method=\"" + method + "\""];
  }
  double handled(const std::string& method, const std::string& code) const {
    return (*this)["grpc_server_handled_total{grpc_code=\"" + code + "\",grpc_method=\"" +
                   method + "\""];
  }
  double requests(const std::string& type, const std::string& success = "true") const {
    return (*this)["etcd_server_request_duration_seconds_count{success=\"" + success +
                   "\",type=\"" + type + "\""];
  }

  std::string body;
};

TEST(EtcdMetrics, CountsEachCallOnceUnderItsStatusCode) {
  Etcds etcds(1);
  EXPECT_NE(Scrape(etcds).body.find(
                "\ngrpc_server_handled_total{grpc_code=\"Unavailable\",grpc_method="
                "\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 0\n"),
            std::string::npos);
  ASSERT_EQ(etcds.status(1, kPut, putOf("a", "1")), Status());
  ASSERT_EQ(etcds.status(1, kPut, putOf("a", "2")), Status());
  ASSERT_EQ(etcds.status(1, kPut, putOf("", "3")).code, Code::InvalidArgument);
  const std::string oversized(3U << 20U, 'x');  // rejected before any handler sees it
  ASSERT_EQ(etcds.client(1)->call(kPut, oversized).status.code, Code::ResourceExhausted);
  const Scrape after(etcds);
  EXPECT_EQ(after.started("Put"), 4);
  EXPECT_EQ(after.handled("Put", "OK"), 2);
  EXPECT_EQ(after.handled("Put", "InvalidArgument"), 1);
  EXPECT_EQ(after.handled("Put", "ResourceExhausted"), 1);
  EXPECT_EQ(after.handled("Put", "Canceled"), 0);
  EXPECT_EQ(after.started("Range"), 0);
  EXPECT_EQ(after["grpc_server_handling_seconds"], -1) << "needs --metrics=extensive";
}

TEST(EtcdMetrics, UnknownMethodCreatesNoSeries) {
  Etcds etcds(1);
  const auto lines = [&] { return std::ranges::count(Scrape(etcds).body, '\n'); };
  const auto before = lines();
  for (const char* method : {"/etcdserverpb.KV/Invented", "/a\"b/c"}) {
    EXPECT_EQ(etcds.client(1)->call(method, "").status.code, Code::Unimplemented);
  }
  EXPECT_EQ(lines(), before);
}

TEST(EtcdMetrics, CountsTheBytesOfMessagesWithoutTheirPrefix) {
  Etcds etcds(1);
  const std::string request = pb::marshal(putOf("key", "value"));
  const grpc::Reply reply = etcds.client(1)->call(kPut, request);
  const Scrape after(etcds);
  EXPECT_EQ(after["etcd_network_client_grpc_received_bytes_total "], request.size());
  EXPECT_EQ(after["etcd_network_client_grpc_sent_bytes_total "],
            reply.messages.at(0).size());
}

TEST(EtcdMetrics, CountsJsonCallsUnderTheirGrpcMethod) {
  Etcds etcds(1, {.extensiveMetrics = true});
  httplib::Client curl("127.0.0.1", etcds.port(1));
  ASSERT_EQ(curl.Post("/v3/kv/put", R"({"key":"YQ=="})", "")->status, 200);
  ASSERT_EQ(curl.Post("/v3/kv/put", "{}", "")->status, 400);
  ASSERT_EQ(etcds.status(1, kPut, putOf("a", "1")), Status());
  const Scrape after(etcds);
  EXPECT_EQ(after.started("Put"), 3);
  EXPECT_EQ(after.handled("Put", "OK"), 2);
  EXPECT_EQ(after.handled("Put", "InvalidArgument"), 1);
  EXPECT_EQ(after["grpc_server_handling_seconds_count{grpc_method=\"Put\""], 3);
  EXPECT_GT(after["grpc_server_handling_seconds_sum{grpc_method=\"Put\""], 0);
  EXPECT_EQ(after["grpc_server_handling_seconds_count{grpc_method=\"Txn\""], 0);
}

TEST(EtcdMetrics, SeparatesReadOnlyTransactionsFromOthers) {
  Etcds etcds(1);
  const pb::TxnRequest writes = txnOf({}, {{putOf("a", "1")}}, {});
  const pb::TxnRequest reads = txnOf({}, {{pb::RangeRequest{.key = "a"}}}, {});
  for (const auto& r : {writes, reads, reads}) {
    ASSERT_EQ(etcds.status(1, kTxn, r), Status());
  }
  ASSERT_EQ(etcds.status(1, kCompact, pb::CompactionRequest{9}).code, Code::OutOfRange);
  const Scrape after(etcds);
  EXPECT_EQ(after.requests("Txn"), 1);
  EXPECT_EQ(after.requests("ReadonlyTxn"), 2);
  EXPECT_EQ(after.requests("Compaction", "false"), 1);
  EXPECT_EQ(after.requests("Range"), 0);
}

TEST(EtcdMetrics, CountsTheTrafficWithEachPeer) {
  Etcds etcds(2);
  const NodeId lead = etcds.leader();
  const NodeId follower = 3 - lead;
  etcds.put(lead, "a", std::string(500'000, 'x'));
  // The pipeline counts a message when its POST returns, which may be after the commit.
  const std::string sent =
      base::text("etcd_network_peer_sent_bytes_total{To=\"", follower);
  EXPECT_TRUE(eventually([&] { return Scrape(etcds, lead)[sent] > 5e5; }));
  const Scrape receiver(etcds, follower);
  EXPECT_GT(receiver[base::text("etcd_network_peer_received_bytes_total{From=\"", lead)],
            5e5);
  EXPECT_EQ(receiver[base::text("etcd_server_id{server_id=\"", follower, "\"} ")], 1);
  EXPECT_EQ(receiver["etcd_server_is_learner "], 0);
  EXPECT_EQ(receiver["etcd_server_version{server_version=\"3.6.0\"} "], 1);
  EXPECT_EQ(receiver["etcd_cluster_version{cluster_version=\"3.6\"} "], 1);
}

#if STAGE >= LEASE
TEST(EtcdMetrics, CountsKeysAndExecutedOperations) {
  Etcds etcds(1);
  for (const char* key : {"a", "a", "b", "c"}) {
    ASSERT_EQ(etcds.status(1, kPut, putOf(key, "12")), Status());
  }
  const pb::DeleteRangeRequest twoKeys{.key = "b", .rangeEnd = "d"};
  const pb::TxnRequest inner = txnOf({}, {{putOf("d", "12")}, {twoKeys}}, {});
  const pb::TxnRequest outer = txnOf({valueIs("a", "wrong")}, {{putOf("e", "12")}},
                                     {{pb::RangeRequest{.key = "a"}}, {inner}});
  ASSERT_EQ(etcds.status(1, kTxn, outer), Status());
  ASSERT_EQ(etcds.status(1, kDeleteRange, twoKeys), Status());  // deletes nothing
  ASSERT_EQ(etcds.status(1, kPut, putOf("f", "12", 99)).code, Code::NotFound);
  ASSERT_EQ(etcds.status(1, kRange, pb::RangeRequest{.key = "a"}), Status());
  const Scrape after(etcds);
  EXPECT_EQ(after["etcd_debugging_mvcc_keys_total "], 2);
  EXPECT_EQ(after["etcd_mvcc_put_total "], 5);
  EXPECT_EQ(after["etcd_debugging_mvcc_total_put_size_in_bytes "], 15);
  EXPECT_EQ(after["etcd_mvcc_delete_total "], 2);
  EXPECT_EQ(after["etcd_mvcc_range_total "], 2);
  EXPECT_EQ(after["etcd_mvcc_txn_total "], 1);
}

TEST(EtcdMetrics, CountsTheKeysOfARestoredStore) {
  backend::Backend source;
  backend::Backend target;
  source.apply(apply::test::entryOf(1, putOf("a", "1")));
  source.apply(apply::test::entryOf(2, putOf("b", "1")));
  source.apply(apply::test::entryOf(3, putOf("c", "1")));
  source.apply(apply::test::entryOf(4, pb::DeleteRangeRequest{.key = "c"}));
  target.apply(apply::test::entryOf(1, putOf("a", "1")));
  fs::MemoryDisk disk;
  const fs::FilePtr file = *disk.create("db");
  ASSERT_FALSE(source.saveFile()(*file));
  ASSERT_FALSE(target.restoreFile(*file));
  EXPECT_EQ(target.statistics.counts().keys, 2U);
  target.apply(apply::test::entryOf(5, putOf("c", "2")));
  EXPECT_EQ(target.statistics.counts().keys, 3U);
  EXPECT_EQ(target.statistics.counts().puts, 2U);
}

TEST(EtcdMetrics, CountsLeasesAndTheMessagesOfAStream) {
  Etcds etcds(1);
  etcds.advanceLeaseClock(0ms);
  grant(etcds, 1, 7, 10);
  grant(etcds, 1, 8, 100'000);  // outlasts the steps of the clock below
  for (const char* key : {"a", "b"}) {
    ASSERT_EQ(etcds.status(1, kPut, putOf(key, "1", 7)), Status());
  }
  Talk<pb::LeaseKeepAliveResponse> talk(etcds.client(1), kLeaseKeepAlive,
                                        pb::LeaseKeepAliveRequest{7});
  ASSERT_EQ(talk.next().ttl, 10);
  talk.say(pb::LeaseKeepAliveRequest{9});  // an unknown lease is not renewed
  ASSERT_EQ(talk.next().ttl, 0);
  EXPECT_EQ(Scrape(etcds)["raftkv_leases "], 2);
  ASSERT_TRUE(eventually([&] {
    etcds.advanceLeaseClock(1s);
    return Scrape(etcds)["etcd_debugging_server_lease_expired_total "] == 1;
  }));
  ASSERT_EQ(etcds.status(1, kLeaseRevoke, pb::LeaseRevokeRequest{8}), Status());
  const Scrape after(etcds);
  EXPECT_EQ(after["raftkv_leases "], 0);
  EXPECT_EQ(after["etcd_debugging_lease_granted_total "], 2);
  EXPECT_EQ(after["etcd_debugging_lease_revoked_total "], 2);
  EXPECT_EQ(after["etcd_debugging_lease_renewed_total "], 1);
  EXPECT_EQ(after["etcd_mvcc_delete_total "], 2);
  EXPECT_EQ(after["etcd_debugging_mvcc_keys_total "], 0);
  EXPECT_EQ(after["grpc_server_msg_received_total{grpc_method=\"LeaseKeepAlive\""], 2);
  EXPECT_EQ(after["grpc_server_msg_sent_total{grpc_method=\"LeaseKeepAlive\""], 2);
  EXPECT_EQ(after.started("LeaseKeepAlive"), 1);
  EXPECT_EQ(after.handled("LeaseKeepAlive", "OK"), 0) << "the stream is still open";
}

// The leader waits only 50 ms for the revocation, and then retries without it.
TEST(EtcdMetrics, CountsAnExpiryWhoseRevocationIsAppliedLate) {
  Etcds etcds(1);
  etcds.advanceLeaseClock(0ms);
  grant(etcds, 1, 7, 10);
  // The query runs the round that starts the TTL.
  ASSERT_EQ(etcds.status(1, kLeaseTimeToLive, pb::LeaseTimeToLiveRequest{7}), Status());
  etcds.isHeldUp = 1;
  etcds.advanceLeaseClock(20s);
  (void)csp::after(500ms).recv();
  etcds.isHeldUp = raft::kNone;
  EXPECT_TRUE(eventually([&] {
    etcds.advanceLeaseClock(1s);
    return Scrape(etcds)["etcd_debugging_server_lease_expired_total "] == 1;
  }));
  EXPECT_EQ(Scrape(etcds)["raftkv_leases "], 0);
}

#endif
#if STAGE >= WATCH
// etcd's dashboard shows the open streams as started calls minus handled calls.
TEST(EtcdMetrics, StreamCountsAsCancelledWhenItsClientDisconnects) {
  Etcds etcds(1);
  for (int round = 1; round <= 2; ++round) {
    {
      Talk<pb::WatchResponse> talk(etcds.client(1), kWatch,
                                   pb::WatchRequest{pb::WatchCreateRequest{.key = "a"}});
      ASSERT_TRUE(talk.next().created);
      EXPECT_EQ(Scrape(etcds).started("Watch"), round);
      EXPECT_EQ(Scrape(etcds).handled("Watch", "Canceled"), round - 1);
    }
    EXPECT_TRUE(
        eventually([&] { return Scrape(etcds).handled("Watch", "Canceled") == round; }));
  }
}

TEST(EtcdMetrics, InnerCallsOfALockAreNotCountedAsClientCalls) {
  Etcds etcds(1);
  grant(etcds, 1, 7, 1000);
  ASSERT_EQ(etcds.status(1, kLock, pb::LockRequest{.name = "door", .lease = 7}),
            Status());
  const Scrape after(etcds);
  EXPECT_EQ(after.handled("Lock", "OK"), 1);
  EXPECT_EQ(after.started("Txn"), 0);
  EXPECT_EQ(after["etcd_mvcc_put_total "], 1);
}

#endif
}  // namespace
}  // namespace etcdserver::test
