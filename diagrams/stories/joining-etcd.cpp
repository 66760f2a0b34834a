// The example of the chapter joining-etcd: r4, r5 and r6 replace the etcds e1, e2 and e3,
// and then the etcd e7 joins. No etcd runs here, so this file models the three rules of
// etcd 3.4 that the runs need.
#include <gtest/gtest.h>

#include "apply/requests_test.hpp"
#include "etcdserver/peers/etcd_differences.hpp"
#include "lease/leader_test.hpp"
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

// The runs with a wrong rule expect the harm.
TEST(Example, CountEveryMember) {
  EXPECT_FALSE(migrate(server::naiveClusterVersion));
}

TEST(Example, CountOnlyEtcds) {
  EXPECT_TRUE(migrate([](const Versions& known) { return known.nextClusterVersion(); }));
}

// r4 leads for 305 seconds, and then e7, which prefers a checkpoint and never clears it.
// Returns the second at which e7 revokes the lease.
std::int64_t handOverLease(const lease::Lessor::Policy& policy) {
  lease::test::Leader r4;
  r4.lessor.setPolicy(policy);
  r4.grant(1, 320, 0);
  r4.at(lease::kCheckpointInterval);
  const apply::Lease lease = r4.state.leases.at(1);
  say("  0 s  r4 grants a lease of ", lease.ttl, " s");
  say("300 s  r4 writes ", lease.remainingTtl > 0
                               ? text("a checkpoint of ", lease.remainingTtl, " s")
                               : "no checkpoint");
  say("305 s  e7 becomes the leader");
  say("310 s  e7 answers a keep-alive: valid until ", 310 + lease.ttl, " s");
  const std::int64_t end =
      310 + (lease.remainingTtl > 0 ? lease.remainingTtl : lease.ttl);
  say(end, " s  e7 revokes the lease");
  return end;
}

TEST(Example, WithCheckpoints) {
  EXPECT_EQ(handOverLease({}), 330);
}

TEST(Example, WithoutCheckpoints) {
  EXPECT_EQ(handOverLease({.writesCheckpoints = false}), 630);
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

TEST(Example, JustPropose) {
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

TEST(Example, Imitate) {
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

}  // namespace
}  // namespace story
