// The example of the chapter joining-etcd: r4, r5 and r6 replace the etcds e1, e2 and e3,
// and then the etcd e7 joins. No etcd runs here, so this file models the rules of etcd
// that the runs need.
// Links: backend/announce.cpp backend/among_etcds.cpp backend/auth.cpp
#include <gtest/gtest.h>

#include "apply/requests_test.hpp"
#include "backend/etcd_buckets.hpp"
#include "backend/schema.hpp"
#include "etcdserver/peers/etcd_differences.hpp"
#include "lease/leader_test.hpp"
#include "server/version/etcd_snapshot.hpp"
#include "server/version/naive_versions.hpp"
#include "story.hpp"

namespace story {
namespace {

namespace pb = etcdserverpb;
using apply::test::putOf;
using server::EtcdFix;
using server::Versions;

constexpr rafthttp::Version k34{3, 4};
const server::KnownPeer kEtcd{.reported = {{server::PeerProgram::Etcd, {k34, 23}}}};
const server::KnownPeer kRaftetcd{.reported = {{server::PeerProgram::Raftetcd, {k34}}},
                                  .isRaftetcd = true};

std::string nameOf(rafthttp::Version version) {
  return text(version.major, ".", version.minor);
}

// r4 leads while the etcds leave. Returns whether an etcd 3.4 may join afterwards.
bool migrate(const auto& rule) {
  Versions known{.cluster = k34, .peers = {kEtcd, kEtcd, kEtcd}};
  for (std::size_t etcd = 0; etcd < 3; ++etcd) {
    if (etcd == 0) {
      known.peers.pop_back();
    } else {
      known.peers[etcd - 1] = kRaftetcd;
    }
    known.cluster = rule(known).value_or(known.cluster);
    say("r", etcd + 4, " has replaced e", etcd + 1, ": cluster version ",
        nameOf(known.cluster));
  }
  const bool mayJoin = known.cluster <= k34;
  say("e7, an etcd 3.4, ", mayJoin ? "can join" : "is locked out");
  return mayJoin;
}

// A run that has a wrong rule of its own expects the harm.
TEST(Example, CountEveryMember) {  // shows harm
  EXPECT_FALSE(migrate(server::naiveClusterVersion));
}

TEST(Example, CountOnlyEtcds) {
  EXPECT_TRUE(migrate([](const Versions& known) { return known.nextClusterVersion(); }));
}

// Returns a database file whose last request is entry 100.
backend::Database fileOfStore() {
  backend::Contents store;
  EXPECT_TRUE(apply::applyEntry(store.state, apply::test::entryOf(100, putOf("k", "1"))));
  return backend::databaseOf(store);
}

const raftpb::SnapshotMetadata kSnapshot{{.voters = {4, 5, 6}, .learners = {7}}, 101, 1};

// At its start, etcd needs a received file if its database is behind its last snapshot.
// Returns the file's consistent index.
Index installAndRestart(const backend::Database& file) {
  const auto installed = backend::contentsOf(file);
  EXPECT_TRUE(installed);
  const Index index = installed ? installed->state.consistentIndex : 0;
  say("e7 saves the message (index ", kSnapshot.index, "), and renames the file (index ",
      index, ")");
  say(index < kSnapshot.index ? "e7 restarts, finds no file to rename, and panics"
                              : "e7 restarts, and keeps its database");
  return index;
}

TEST(Example, StoreIndex) {  // shows harm
  EXPECT_EQ(installAndRestart(fileOfStore()), 100U);
}

TEST(Example, Restart) {
  server::Cluster cluster;
  cluster.restore(
      R"({"members":[{"id":4},{"id":5},{"id":6},{"id":7,"isLearner":true}]})");
  backend::Database file = fileOfStore();
  backend::addBuckets(file, server::bucketsOf(cluster, kSnapshot));
  EXPECT_EQ(file.buckets["members"].size(), 4U);
  EXPECT_EQ(installAndRestart(file), kSnapshot.index);
}

// r4 grants a lease, and leads until the first checkpoint is due.
void leadFor300Seconds(lease::test::Leader& r4) {
  r4.grant(1, 320, 0);
  r4.at(lease::kCheckpointInterval);
  const apply::Lease lease = r4.state.leases.at(1);
  say("  0 s  r4 grants a lease of ", lease.ttl, " s");
  say("300 s  r4 writes ", lease.remainingTtl > 0
                               ? text("a checkpoint of ", lease.remainingTtl, " s")
                               : "no checkpoint");
}

// e7 takes over, prefers a checkpoint to the TTL, and never proposes to clear it. Returns
// the second at which e7 revokes the lease.
std::int64_t handOverLease(const lease::test::Leader& r4) {
  const apply::Lease lease = r4.state.leases.at(1);
  say("305 s  e7 becomes the leader");
  say("310 s  e7 answers a keep-alive: valid until ", 310 + lease.ttl, " s");
  const std::int64_t end =
      310 + (lease.remainingTtl > 0 ? lease.remainingTtl : lease.ttl);
  say(end, " s  e7 revokes the lease");
  return end;
}

TEST(Example, WithCheckpoints) {  // shows harm
  lease::test::Leader r4;
  leadFor300Seconds(r4);
  EXPECT_EQ(handOverLease(r4), 330);
}

TEST(Example, WithoutCheckpoints) {
  lease::test::Leader r4;
  r4.lessor.setPolicy({.writesCheckpoints = false});
  leadFor300Seconds(r4);
  EXPECT_EQ(handOverLease(r4), 630);
}

TEST(Example, OldCheckpoint) {
  lease::test::Leader r4;
  r4.grant(1, 320, 0);
  r4.at(lease::kCheckpointInterval);
  ASSERT_EQ(r4.state.leases.at(1).remainingTtl, 20);
  say("300 s  r4 writes a checkpoint of ", r4.state.leases.at(1).remainingTtl, " s");
  r4.lessor.setPolicy({.writesCheckpoints = false});
  r4.at(301'000);
  const std::int64_t remaining = r4.state.leases.at(1).remainingTtl;
  say("301 s  r4 turns checkpoints off, and adds e7; remainingTtl is ", remaining);
  EXPECT_EQ(remaining, 0);
  EXPECT_EQ(handOverLease(r4), 630);
}

const Versions kBesideEtcd{.cluster = k34, .peers = {kRaftetcd, kEtcd}};
const Versions kWithoutEtcd{.cluster = k34, .peers = {kRaftetcd, kRaftetcd}};

// Returns a store in which k is 1, and revision 50 has been compacted.
apply::State snapshot() {
  apply::State state;
  while (state.kv.currentRev() < 60) apply::applyRequest(state, putOf("k", "1"));
  apply::applyRequest(state, pb::CompactionRequest{.revision = 60});
  return state;
}

pb::TxnRequest transaction() {
  return {.success = {{putOf("k", "2")}, {pb::RangeRequest{.key = "k", .revision = 50}}}};
}

void dropReads(pb::TxnRequest& txn) {
  std::erase_if(txn.success, [](const pb::RequestOp& step) {
    return std::holds_alternative<pb::RangeRequest>(step.request);
  });
}

// Before 3.7, an etcd drops the reads of a transaction for which no client waits there.
void applyAsEtcd(apply::State& state, pb::TxnRequest txn) {
  dropReads(txn);
  apply::applyRequest(state, txn);
}

void imitate(apply::State& state, pb::TxnRequest txn, const Versions& known) {
  if (someEtcdLacks(known, EtcdFix::RangeInWrite)) dropReads(txn);
  apply::applyRequest(state, txn);
}

// Returns the value of k.
std::string valueIn(const apply::State& state) {
  return apply::test::keysOf(state).substr(2, 1);
}

struct Members {
  void sayValues() const {
    say("  k is ", valueIn(r5), " on r5, ", valueIn(r6), " on r6, ", valueIn(e7),
        " on e7");
  }

  apply::State r5 = snapshot(), r6 = snapshot(), e7 = snapshot();
};

TEST(Example, JustPropose) {  // shows harm
  Members m;
  const base::Error error = apply::applyRequest(m.r5, transaction()).refusal;
  apply::applyRequest(m.r6, transaction());
  applyAsEtcd(m.e7, transaction());
  say("all members apply the transaction");
  say("  the client gets: ", error.message());
  m.sayValues();
  EXPECT_EQ(valueIn(m.r5), "1");
  EXPECT_EQ(valueIn(m.e7), "2");
}

TEST(Example, Imitate) {  // shows harm
  Members m;
  imitate(m.r5, transaction(), kBesideEtcd);
  imitate(m.r6, transaction(), kBesideEtcd);
  applyAsEtcd(m.e7, transaction());
  say("all members apply the transaction");
  m.sayValues();
  m.r5 = snapshot();
  imitate(m.r5, transaction(), kWithoutEtcd);
  say("e7 is replaced by a raftetcd; r5 restarts, and replays its log");
  say("  k is ", valueIn(m.r5), " on r5, ", valueIn(m.r6), " on r6");
  EXPECT_EQ(valueIn(m.r5), "1");
  EXPECT_EQ(valueIn(m.r6), "2");
}

TEST(Example, Reject) {
  const Members m;
  const std::string error = etcdserver::disagreementAbout(kBesideEtcd, transaction());
  ASSERT_NE(error, "") << "the transaction must stay out of the log";
  say("r5 proposes nothing");
  say("  the client gets: ", error.substr(0, error.find(" at ")), " …");
  m.sayValues();
}

// r5 has restarted, and only r6 has responded. Returns whether r5 proposes.
bool proposesBeside(const server::KnownPeer& silent) {
  const Versions known{.cluster = k34, .peers = {kRaftetcd, silent}};
  const bool proposes = etcdserver::disagreementAbout(known, transaction()).empty();
  say("r5 ", proposes ? "proposes" : "rejects", " the transaction");
  return proposes;
}

TEST(Example, SilentEtcd) {
  Members m;
  if (proposesBeside({})) {
    apply::applyRequest(m.r5, transaction());
    apply::applyRequest(m.r6, transaction());
    applyAsEtcd(m.e7, transaction());
  }
  say("e7 returns, and catches up");
  m.sayValues();
  EXPECT_EQ(valueIn(m.e7), valueIn(m.r5));
}

TEST(Example, SilentRaftetcd) {
  EXPECT_TRUE(proposesBeside({.isRaftetcd = true}));
}

const pb::TxnRequest kDirectPut{.success = {{putOf("k", "2")}}};
const pb::TxnRequest kNestedPut{.success = {{kDirectPut}}};

// r5 and an etcd apply a transaction under NOSPACE. Returns their two values of k.
std::string applyWhenFull(const pb::TxnRequest& txn, const char* clusterVersion,
                          const server::Release& release, const std::string& label) {
  Members m;
  m.r5.alarms.insert({7, pb::AlarmType::NoSpace});
  m.r5.clusterVersion = clusterVersion;
  apply::applyRequest(m.r5, txn);
  // An etcd without the fix finds only the puts of the outer transaction.
  const bool isDirect = std::holds_alternative<pb::PutRequest>(txn.success.at(0).request);
  if (!isDirect && !hasFix(release, EtcdFix::NestedPutNeedsSpace)) applyAsEtcd(m.e7, txn);
  say(label, ": k is ", valueIn(m.r5), " on r5, ", valueIn(m.e7), " on etcd ",
      toString(release));
  return valueIn(m.r5) + valueIn(m.e7);
}

// A store that keeps no cluster version follows the rule of the earlier stages.
TEST(Example, OverlookedPut) {  // shows harm
  EXPECT_EQ(applyWhenFull(kNestedPut, "", {k34, 23}, "nested put"), "12");
}

TEST(Example, NestedPut) {
  EXPECT_EQ(applyWhenFull(kNestedPut, "3.4.0", {k34, 23}, "cluster 3.4, nested put"),
            "22");
  EXPECT_EQ(applyWhenFull(kDirectPut, "3.4.0", {k34, 23}, "cluster 3.4, direct put"),
            "11");
  EXPECT_EQ(applyWhenFull(kNestedPut, "3.5.0", {{3, 5}, 32}, "cluster 3.5, nested put"),
            "12");
}

TEST(Example, UnknownField) {
  using namespace std::string_literals;
  apply::State r5 = snapshot();
  const std::string put = pb::marshal(putOf("k", "2")) + "\x38\x01";  // and field 7
  const std::string entry = "\x22"s + static_cast<char>(put.size()) + put;
  EXPECT_TRUE(apply::applyEntry(r5, {.index = 1, .data = entry}));
  say("put k=2 with an unknown field: k is ", valueIn(r5), " on r5");
  EXPECT_EQ(valueIn(r5), "2");

  const auto other = apply::applyEntry(r5, {.index = 2, .data = "\xca\x3e\x00"s});
  say("an unknown kind of request:    r5 ", other ? "continues" : "stops");
  EXPECT_FALSE(other);

  const base::Error newer =
      server::checkClusterEntry(server::clusterEntryIn(server::versionEntry({3, 8}, 1)));
  say("cluster version 3.8:           r5 ", newer ? "stops" : "continues");
  EXPECT_EQ(newer, errorOf(server::Unsupported::NewerCluster));
}

TEST(Example, ThereAndBack) {
  Members m;
  const auto send = [&](const char* name, const pb::TxnRequest& txn) {
    const bool proposes = etcdserver::disagreementAbout(kBesideEtcd, txn).empty();
    say("r5 ", proposes ? "proposes " : "rejects ", name);
    if (!proposes) return;
    apply::applyRequest(m.r5, txn);
    apply::applyRequest(m.r6, txn);
    applyAsEtcd(m.e7, txn);
  };
  send("the put with the read", transaction());
  send("the put alone", {.success = {{putOf("k", "2")}}});
  m.sayValues();
  for (const auto* member : {&m.r5, &m.r6, &m.e7}) EXPECT_EQ(valueIn(*member), "2");
}

}  // namespace
}  // namespace story
