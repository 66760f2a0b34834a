// Leases of members that run, on the real clock. Only seconds of delay fail a test.
#include "etcdserver/leases.hpp"

#include <gmock/gmock.h>

#include "etcdserver/talk_test.hpp"

namespace etcdserver {
namespace {

using namespace test;
using testing::HasSubstr;
using Renewals = Talk<pb::LeaseKeepAliveResponse>;

std::int64_t secondsLeft(Etcds& etcds, NodeId at, std::int64_t id) {
  const pb::LeaseTimeToLiveRequest r{id};
  return etcds.ask<pb::LeaseTimeToLiveResponse>(at, kLeaseTimeToLive, r).ttl;
}

TEST(LeaseQuota, GrantsRaiseTheAlarmAndRevocationsFreeSpace) {
  Etcds etcds(1, {.quotaBytes = 2000});
  const auto grantLease = [&](std::int64_t id) {
    return etcds.status(1, kLeaseGrant, pb::LeaseGrantRequest{600, id}).code;
  };
  grant(etcds, 1, 1, 600);
  std::int64_t granted = 1;
  while (granted < 100 && grantLease(granted + 1) == Code::Ok) ++granted;
  EXPECT_EQ(granted, 28) << "28 * 64 bytes, and 261 bytes for the next request";
  EXPECT_EQ(grantLease(100), Code::ResourceExhausted);
  EXPECT_EQ(etcds.status(1, kLeaseRevoke, pb::LeaseRevokeRequest{1}), Status());
  const pb::AlarmRequest disarm{pb::AlarmAction::Deactivate, 1, pb::AlarmType::NoSpace};
  EXPECT_EQ(etcds.ask<pb::AlarmResponse>(1, kAlarm, disarm).alarms.size(), 1U);
  EXPECT_EQ(grantLease(100), Code::Ok);
}

// INV-LEASE-1, INV-LEASE-2
TEST(Leases, AreKeptAliveThroughAFollowerAndEndWhoeverLeads) {
  Etcds etcds(3);
  const NodeId lead = etcds.leader();
  const NodeId follower = lead % 3 + 1;
  grant(etcds, follower, 7, 600);
  ASSERT_TRUE(eventually([&] { return secondsLeft(etcds, follower, 7) < 599; }));
  csp::TimePoint sent = csp::Clock::now();
  Renewals renewals(etcds.client(follower), kLeaseKeepAlive,
                    pb::LeaseKeepAliveRequest{7});
  EXPECT_EQ(renewals.next().ttl, 600);
  const std::chrono::seconds left(secondsLeft(etcds, follower, 7));
  EXPECT_GE(csp::Clock::now() + left + 1001ms, sent + 600s);

  sent = csp::Clock::now();
  grant(etcds, follower, 8, 1);
  etcds.kill(lead);
  renewals.say(pb::LeaseKeepAliveRequest{7});
  EXPECT_EQ(renewals.next().ttl, 600);
  ASSERT_TRUE(eventually([&] { return secondsLeft(etcds, follower, 8) == -1; }));
  EXPECT_GE(csp::Clock::now(), sent + 1s);
  renewals.say(pb::LeaseKeepAliveRequest{8});
  renewals.finish();
  EXPECT_EQ(renewals.next().ttl, 0);
  EXPECT_EQ(renewals.end(), Status());
}

// INV-LEASE-1
TEST(Leases, AreNotRenewedByALeaderThatNobodyFollows) {
  Etcds etcds(3);
  grant(etcds, 1, 7, 600);
  const NodeId lead = etcds.leader();
  Renewals renewals(etcds.client(lead), kLeaseKeepAlive, pb::LeaseKeepAliveRequest{7},
                    {{"hasleader", "true"}});
  EXPECT_EQ(renewals.next().ttl, 600);
  for (const NodeId id : {1U, 2U, 3U}) {
    if (id != lead) etcds.server(id).stop();
  }
  // Its successor may have granted this one: it can't say "no", not even in the grace.
  Renewals unknown(etcds.client(lead), kLeaseKeepAlive, pb::LeaseKeepAliveRequest{8},
                   {{"hasleader", "true"}});
  (void)csp::after(100ms).recv();
  renewals.say(pb::LeaseKeepAliveRequest{7});
  for (Renewals* each : {&renewals, &unknown}) {
    EXPECT_EQ(each->end().code, Code::Unavailable);
    EXPECT_FALSE(each->hasHeard());
  }

  // In JSON, a client says so by a header.
  httplib::Client curl("127.0.0.1", etcds.port(lead));
  const auto read = [&](const char* needsLeader) {
    return curl.Post("/v3/kv/range", {{"grpc-metadata-hasleader", needsLeader}},
                     R"({"key": "YQ==", "serializable": true})", "text/plain");
  };
  EXPECT_THAT(read("true")->body, HasSubstr("etcdserver: no leader"));
  EXPECT_EQ(read("false")->status, 200);
}

// INV-LEASE-1
TEST(Leases, OutliveTheirTimeByTheGrace) {
  Etcds etcds(1);
  grant(etcds, 1, 7, 1);
  const csp::TimePoint sent = csp::Clock::now();
  Renewals renewals(etcds.client(1), kLeaseKeepAlive, pb::LeaseKeepAliveRequest{7});
  const std::chrono::milliseconds promised = renewals.next().ttl == 1 ? 1100ms : 0ms;
  ASSERT_TRUE(eventually([&] { return secondsLeft(etcds, 1, 7) == -1; }));
  EXPECT_GE(csp::Clock::now(), sent + promised);
}

// INV-LEASE-2
TEST(Leases, EndSoonAfterAHandoverThatHasFailed) {
  Etcds etcds(3);
  const NodeId lead = etcds.leader();
  const NodeId gone = lead % 3 + 1;
  etcds.kill(gone);
  grant(etcds, lead, 7, 1);
  const auto [ctx, cancel] = csp::withTimeout({}, 1400ms);
  while (!ctx.err()) {  // one after the other, so the revocation is dropped
    const auto [soon, stop] = csp::withTimeout(ctx, 5ms);
    EXPECT_TRUE(etcds.server(lead).moveLeader(soon, gone));
  }
  const csp::TimePoint over = csp::Clock::now();
  ASSERT_TRUE(eventually([&] { return secondsLeft(etcds, lead, 7) == -1; }));
  EXPECT_LT(csp::Clock::now() - over, 6s) << "a request's time is seven seconds";
}

// INV-LEASE-2, INV-LEASE-3
TEST(Leases, TakeTheirKeysAlongAlsoAfterARestart) {
  Etcds etcds(1);
  grant(etcds, 1, 7, 600);
  etcds.put(1, "a", "1");
  const auto brief =
      etcds.ask<pb::LeaseGrantResponse>(1, kLeaseGrant, pb::LeaseGrantRequest{-5});
  EXPECT_GT(brief.id, 0);
  EXPECT_EQ(brief.ttl, 1);
  (void)etcds.status(1, kPut, putOf("b", "2", brief.id));
  EXPECT_EQ(etcds.status(1, kPut, putOf("c", "3", 7)), Status());
  etcds.kill(1);
  etcds.start(1);
  etcds.put(1, "a", "1");
  ASSERT_TRUE(eventually([&] { return etcds.get(1) == "a=1 c=3 "; }));
  EXPECT_EQ(etcds.status(1, kLeaseRevoke, pb::LeaseRevokeRequest{7}), Status());
  EXPECT_EQ(etcds.status(1, kLeaseRevoke, pb::LeaseRevokeRequest{7}).code,
            Code::NotFound);
  EXPECT_EQ(etcds.get(1), "a=1 ");
}

TEST(Leases, AreServedInJson) {
  Etcds etcds(1);
  EXPECT_THAT(post(etcds, "/v3/lease/grant", R"({"TTL": 600, "ID": 7})"),
              HasSubstr(R"("ID":"7","TTL":"600")"));
  for (int round = 0; round < 2; ++round) {
    EXPECT_THAT(post(etcds, "/v3/lease/keepalive", R"({"ID": "7"})"),
                testing::MatchesRegex(R"(."result".*"ID":"7","TTL":"600"...)"));
  }
  EXPECT_THAT(post(etcds, "/v3/lease/leases", ""), HasSubstr(R"("leases":[{"ID":"7"}])"));
  EXPECT_THAT(post(etcds, "/v3/kv/lease/revoke", R"({"ID": 7})"), HasSubstr("header"));
  EXPECT_THAT(post(etcds, "/v3/lease/timetolive", R"({"ID": 7})"), HasSubstr(R"("-1")"));
}

}  // namespace
}  // namespace etcdserver
