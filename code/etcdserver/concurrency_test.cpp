// Clients in a line.
#include "etcdserverpb/concurrency.hpp"

#include <gmock/gmock.h>

#include "etcdserver/talk_test.hpp"

namespace etcdserver {
namespace {

using namespace test;

struct Line : Etcds {
  Line() : Etcds(1) {
    for (const std::int64_t id : {1, 2, 3, 4}) grant(*this, 1, id, 600);
  }
  bool becomes(const std::string& keys) {
    return eventually([&] { return get(1) == keys; });
  }
};

TEST(Lock, GoesToEachInTurnAndPassesThoseWhoHaveLeft) {
  Line line;
  using Waiter = Talk<pb::LockResponse>;
  Waiter first(line.client(1), kLock, pb::CampaignRequest{"l", 1});
  EXPECT_EQ(first.next().key, "l/1");
  std::optional<Waiter> impatient;
  impatient.emplace(line.client(1), kLock, pb::CampaignRequest{"l", 2});
  ASSERT_TRUE(line.becomes("l/1= l/2= "));
  Waiter expired(line.client(1), kLock, pb::CampaignRequest{"l", 3});
  ASSERT_TRUE(line.becomes("l/1= l/2= l/3= "));
  Waiter last(line.client(1), kLock, pb::CampaignRequest{"l", 4});
  ASSERT_TRUE(line.becomes("l/1= l/2= l/3= l/4= "));

  impatient.reset();
  EXPECT_EQ(line.status(1, kLeaseRevoke, pb::LeaseRevokeRequest{3}), Status());
  ASSERT_TRUE(line.becomes("l/1= l/4= "));
  EXPECT_FALSE(last.hasHeard());
  EXPECT_EQ(line.status(1, kUnlock, pb::UnlockRequest{"l/1"}), Status());
  EXPECT_EQ(last.next().key, "l/4");
  EXPECT_EQ(expired.end().message, "mutex: session is expired");
  EXPECT_EQ(line.status(1, kLock, pb::CampaignRequest{"l", 4}), Status());
  EXPECT_EQ(line.status(1, kLock, pb::CampaignRequest{"l", 9}).code, Code::NotFound);
  EXPECT_THAT(post(line, "/v3/lock/lock", R"({"name": "bQ=="})"),
              testing::HasSubstr("key"));
}

// The member notices a tenth of a second later that a call has gone.
TEST(Lock, IsNotLostByWhoeverGivesUpAndAsksAgain) {
  Line line;
  using Waiter = Talk<pb::LockResponse>;
  EXPECT_EQ(line.status(1, kLock, pb::CampaignRequest{"l", 1}), Status());
  std::optional<Waiter> bob;
  for (int round = 0; round < 3; ++round) {
    bob.emplace(line.client(1), kLock, pb::CampaignRequest{"l", 2});
    Waiter(line.client(1), kLock, pb::CampaignRequest{"l", 1});  // the holder, too
    (void)csp::after(150ms).recv();
    EXPECT_TRUE(line.becomes("l/1= l/2= "));
  }
  EXPECT_EQ(line.status(1, kUnlock, pb::UnlockRequest{"l/1"}), Status());
  EXPECT_EQ(bob->next().key, "l/2");
  EXPECT_EQ(line.get(1), "l/2= ");
}

// If the key has gone first, the other call is told so. But it is never granted in vain.
TEST(Lock, IsNotTakenAwayByALaterCallThatGivesUp) {
  Line line;
  using Waiter = Talk<pb::LockResponse>;
  for (int round = 0; round < 3; ++round) {
    EXPECT_EQ(line.status(1, kLock, pb::CampaignRequest{"l", 1}), Status());
    Waiter patient(line.client(1), kLock, pb::CampaignRequest{"l", 2, "first"});
    ASSERT_TRUE(line.becomes("l/1= l/2=first "));
    {
      const Waiter later(line.client(1), kLock, pb::CampaignRequest{"l", 2, "later"});
      ASSERT_TRUE(line.becomes("l/1= l/2=later "));
    }
    EXPECT_EQ(line.status(1, kUnlock, pb::UnlockRequest{"l/1"}), Status());
    const bool isGranted = patient.end() == Status();
    (void)csp::after(150ms).recv();
    EXPECT_EQ(line.get(1), isGranted ? "l/2=later " : "");
    EXPECT_EQ(line.status(1, kUnlock, pb::UnlockRequest{"l/2"}), Status());
  }
}

TEST(Election, IsObservedFromOneLeaderToTheNext) {
  Line line;
  const pb::CampaignRequest name{"e"};
  EXPECT_EQ(line.status(1, kLeader, name).message, "election: no leader");
  const auto ada =
      line.ask<pb::CampaignResponse>(1, kCampaign, pb::CampaignRequest{"e", 1, "Ada"});
  Talk<pb::LeaderResponse> observer(line.client(1), kObserve, name);
  EXPECT_EQ(observer.next().kv.value, "Ada");
  Talk<pb::CampaignResponse> bob(line.client(1), kCampaign,
                                 pb::CampaignRequest{"e", 2, "Bob"});
  ASSERT_TRUE(line.becomes("e/1=Ada e/2=Bob "));

  const pb::ProclaimRequest again{ada.leader, "Ada, still"};
  EXPECT_EQ(line.status(1, kProclaim, again), Status());
  EXPECT_EQ(line.status(1, kResign, again), Status());
  EXPECT_EQ(line.status(1, kProclaim, again).message, "election: not leader");
  EXPECT_EQ(bob.next().leader.key, "e/2");
  EXPECT_EQ(observer.next().kv.value, "Ada, still");
  EXPECT_EQ(observer.next().kv.value, "Bob");
  EXPECT_EQ(line.ask<pb::LeaderResponse>(1, kLeader, name).kv.value, "Bob");
}

}  // namespace
}  // namespace etcdserver
