// Tests membership changes and leadership transfers while members are down or busy.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "csp/select.hpp"
#include "server/membership/rejection.hpp"
#include "server/testing/servers_test.hpp"

namespace server {
namespace {

using raft::NodeId;
using raftpb::ConfChangeType;
using test::eventually;
using test::kLong;
using test::Lines;
using test::Servers;

// Member 3 was down when member 4 was added, and learns of it only from a snapshot. As
// the leader, it must connect to member 4, which knows no peers yet.
TEST_F(Servers, ConnectToMembersKnownOnlyFromASnapshot) {
  kill(3);
  invite(4);
  for (int i = 0; i < 40; ++i) add(leader(), "line" + std::to_string(i));
  start(3);
  settle();
  elect(3);
  start(4);
  EXPECT_TRUE(eventually([&] { return lines(4) == lines(3); })) << lines(4);
}

// The log would store other bytes, so the change would be proposed again and again.
TEST_F(Servers, RejectNamesAndUrlsThatAreNotUtf8) {
  MemberInfo renamed = infoOf(1, 1);
  renamed.name = "\370";
  EXPECT_EQ(server(1).changeMembers({}, ConfChangeType::ConfChangeUpdateNode, renamed),
            std::errc::invalid_argument);
  std::vector<Options> spoiled(4, {.peer = {.id = 1}});
  spoiled[0].members = {renamed};
  spoiled[1].name = "\370";
  spoiled[2].clientUrls = spoiled[3].peer.urls = {"unix:\370"};
  for (const Options& options : spoiled) {
    fs::MemoryDisk disk;
    Lines application;
    EXPECT_EQ(Server::start(disk, options, application).error(),
              std::errc::invalid_argument);
    EXPECT_TRUE(disk.names()->empty());
  }
}

// There is no leader, so the new member cannot learn its peers from the log.
TEST_F(Servers, HaveStreamsWithANewcomerBeforeItHasALog) {
  invite(4);
  ASSERT_TRUE(eventually([&] { return infoOf(3, 4).id == 4; }));
  kill(1);
  kill(2);
  asksForOthers_ = true;
  start(4);
  EXPECT_TRUE(eventually([&] { return server(3).isActive(4) && server(4).isActive(3); }));
  EXPECT_TRUE(server(4).members().empty());
}

// The learner has the highest ID and the whole log, so it would be chosen if it voted.
TEST_F(Servers, DoNotTransferLeadershipToALearner) {
  join(4);
  settle();
  EXPECT_EQ(transferLeadership(), 3U);
}

#if STAGE >= LEASE
// The client API rejects most requests while isLearner() is true.
TEST_F(Servers, ReportBeingALearnerOnlyUntilThePromotion) {
  const auto reportsLearner = [&](bool isLearner) {
    return eventually([&] {
      const MemberInfo self = infoOf(4, 4);
      return self.id == 4 && self.isLearner == isLearner &&
             server(4).isLearner() == isLearner;
    });
  };
  join(4);
  ASSERT_TRUE(reportsLearner(true));
  EXPECT_FALSE(server(1).isLearner());
  ASSERT_FALSE(change(ConfChangeType::ConfChangeAddNode, infoOf(leader(), 4)));
  ASSERT_TRUE(reportsLearner(false));
  kill(4);
  start(4);
  EXPECT_TRUE(reportsLearner(false)) << "after a restart";
}

#endif
// The member's last snapshot has its old peer URL, and it publishes a new client URL.
TEST_F(Servers, KeepAPeerUrlUpdatedWhileTheMemberWasDown) {
  const NodeId moved = follower();
  for (int i = 0; i < 25; ++i) add(moved, "line" + std::to_string(i));
  kill(moved);
  listen(moved);
  ASSERT_FALSE(change(ConfChangeType::ConfChangeUpdateNode,
                      {.id = moved, .peerUrls = {urls_[moved]}}));
  clientUrl_ = "http://elsewhere";
  start(moved);
  const NodeId other = leader();
  ASSERT_TRUE(eventually(
      [&] { return infoOf(other, moved).clientUrls == std::vector{clientUrl_}; }));
  EXPECT_EQ(infoOf(other, moved).peerUrls, std::vector{urls_[moved]});
}

// While its apply queue is full, the leader drops the proposals that followers forward,
// so the update overtakes the restarted member's attempts to publish its client URL.
TEST_F(Servers, KeepAPeerUrlUpdatedWhileTheMemberIsPublishing) {
  const auto letItPropose = [&] { (void)csp::after(3 * electionTimeout_).recv(); };
  maxApplyQueueBytes_ = 1;
  restartAll();
  add(leader(), "bread");
  const NodeId lead = leader();
  const NodeId moved = follower();
  kill(moved);
  auto blocked = up_.at(lead)->lines.block();
  const csp::Cancellable later = csp::withTimeout({}, kLong);
  ASSERT_TRUE(eventually([&] { return !!server(lead).propose(later.context, "tea"); }));
  maxApplyQueueBytes_ = Limits().maxApplyQueueBytes;
  clientUrl_ = "http://elsewhere";
  start(moved);
  ASSERT_FALSE(server(moved).linearizableReadNotify(later.context));
  letItPropose();

  listen(4);
  const std::vector urls{urls_[moved], urls_[4]};
  ASSERT_FALSE(
      change(ConfChangeType::ConfChangeUpdateNode, {.id = moved, .peerUrls = urls}));
  ASSERT_TRUE(eventually([&] { return infoOf(moved, moved).peerUrls == urls; }));
  letItPropose();
  blocked.unlock();
  ASSERT_TRUE(eventually(
      [&] { return infoOf(lead, moved).clientUrls == std::vector{clientUrl_}; }));
  EXPECT_EQ(infoOf(lead, moved).peerUrls, urls);
}

// The isolated leader's last proposals were not replicated. A new leader commits them
// together with the first entry of its own term.
TEST_F(Servers, EndATermWhoseEntriesCommitWithTheNextTerm) {
  kill(2);
  kill(3);
  ASSERT_FALSE(server(1).propose({}, "x"));
  depose();
  const auto over = server(1).termIsOver();
  start(2);
  elect(1);
  EXPECT_TRUE(csp::select(csp::recv(over, [] { return true; }),
                          csp::recv(csp::after(kLong), [] { return false; })));
}

TEST_F(Servers, RejectARemovedMemberId) {
  const NodeId gone = follower();
  kill(gone);
  ASSERT_FALSE(change(ConfChangeType::ConfChangeRemoveNode, {.id = gone}));
  for (const auto type :
       {ConfChangeType::ConfChangeAddNode, ConfChangeType::ConfChangeAddLearnerNode}) {
    EXPECT_EQ(change(type, {.id = gone, .peerUrls = {"http://a"}}),
              rafthttp::Errc::MemberRemoved);
  }
}

TEST_F(Servers, StopConnectingToARemovedMember) {
  const NodeId gone = follower();
  kill(gone);
  ASSERT_FALSE(change(ConfChangeType::ConfChangeRemoveNode, {.id = gone}));
  csp::Atomic<int> calls = 0;
  auto there = rafthttp::newServer({});
  there->set_pre_routing_handler([&](const httplib::Request&, httplib::Response&) {
    ++calls;
    return httplib::Server::HandlerResponse::Handled;
  });
  const auto listener = rafthttp::Listener::open(urls_[gone], std::move(there));
  ASSERT_TRUE(listener) << listener.error().message();
  EXPECT_TRUE(eventually([&] {
    const int before = calls;
    (void)csp::after(std::chrono::milliseconds(500)).recv();
    return calls == before;
  }));
}

// Member 3 has the highest ID, but it is still writing the last entry.
TEST_F(Servers, TransferLeadershipToTheMostUpToDateVoter) {
  kill(3);
  csp::Atomic<bool> isSlow = false;
  disks_[3].afterEachChange([&] {
    while (isSlow) csp::yield();
  });
  start(3);
  settle();
  isSlow = true;
  add(1, "tea");
  EXPECT_EQ(transferLeadership(), 2U);
  isSlow = false;
  kill(3);
}

// An observer of the events must see one leader per term.
TEST_F(Servers, RecordTheTermInLeaderEvents) {
  for (int time = 0; time < 2; ++time) {
    transferLeadership();
    settle();
  }
  const NodeId last = leader();
  const std::string term = std::to_string(server(last).status().hardState.term);
  const std::string all = server(last).events().since(0);
  const std::size_t led = all.rfind("StateLeader");
  ASSERT_NE(led, std::string::npos);
  const std::size_t event = all.rfind("{", led);
  EXPECT_NE(all.substr(event, led - event).find(R"("term":)" + term + ','),
            std::string::npos)
      << all.substr(event, led - event);
  EXPECT_NE(all.find(R"("kind":"arrive")"), std::string::npos);
}

// Member 1 follows a leader that never responds, and does not start an election.
TEST_F(Servers, RetryAReadIndexRequestMoreThanOnce) {
  for (const NodeId id : {1U, 2U, 3U}) kill(id);
  electionTimeout_ = std::chrono::hours(1);
  readIndexRetry_ = std::chrono::milliseconds(5);
  start(1);
  const raft::Term term = server(1).status().hardState.term + 1;
  ASSERT_FALSE(server(1).process(
      {}, {.type = raftpb::MessageType::MsgHeartbeat, .to = 1, .from = 2, .term = term}));
  ASSERT_TRUE(eventually([&] { return server(1).status().softState.lead == 2; }));

  const auto [ctx, cancel] = csp::withCancel({});
  csp::Thread client([&follower = server(1), ctx = ctx] {
    EXPECT_TRUE(follower.linearizableReadNotify(ctx)) << "no leader confirmed the read";
  });
  const auto requestsSent = [&] {
    const std::string events = server(1).events().since(0);
    int count = 0;
    for (std::size_t at = 0; (at = events.find("MsgReadIndex", at)) != events.npos;
         ++at) {
      ++count;
    }
    return count;
  };
  EXPECT_TRUE(eventually([&] { return requestsSent() >= 4; })) << requestsSent();
  cancel();
  client.join();
}

// The second of two overlapping reads needs its own ReadIndex request. That request must
// be sent when the first one is answered, without waiting for the retry timer. Otherwise
// these reads would not finish before their deadline.
TEST(Server, StartsQueuedReadsWithoutWaitingForARetry) {
  const std::string here = "http://127.0.0.1:1";
  fs::MemoryDisk disk;
  Lines lines;
  const auto alone = *Server::start(disk,
                                    {.peer = {.id = 1, .urls = {here}},
                                     .members = {{.id = 1, .peerUrls = {here}}},
                                     .heartbeatInterval = std::chrono::milliseconds(5),
                                     .electionTimeout = std::chrono::milliseconds(50),
                                     .readIndexRetry = std::chrono::seconds(2)},
                                    lines);
  const csp::Cancellable later = csp::withTimeout({}, kLong);
  const auto read = [&] {
    for (int i = 0; i < 500; ++i)
      ASSERT_FALSE(alone->linearizableReadNotify(later.context));
  };
  std::vector<csp::Thread> clients;
  for (int i = 0; i < 4; ++i) clients.emplace_back(read);
  for (csp::Thread& client : clients) client.join();
}

TEST_F(Servers, ReturnTheReasonForAnInvalidChangeAtAFollower) {
  using enum ConfChangeType;
  invite(4);
  const NodeId asked = follower();
  const auto ctx = csp::withTimeout({}, kLong);
  const auto result = [&](ConfChangeType type, NodeId id, const std::string& url) {
    return server(asked).changeMembers(ctx.context, type, {.id = id, .peerUrls = {url}});
  };
  ASSERT_FALSE(server(asked).linearizableReadNotify(ctx.context));
  const std::string unused = "unix:unused";
  EXPECT_EQ(result(ConfChangeAddLearnerNode, 5, unused),
            ChangeRejection::TooManyLearners);
  EXPECT_EQ(result(ConfChangeAddLearnerNode, 5, urls_[4]),
            ChangeRejection::PeerUrlExists);
  EXPECT_EQ(result(ConfChangeAddNode, 5, urls_[4]), ChangeRejection::PeerUrlExists);
  EXPECT_EQ(result(ConfChangeUpdateNode, 4, urls_[1]), ChangeRejection::PeerUrlExists);
  EXPECT_EQ(result(ConfChangeUpdateNode, 5, unused), ChangeRejection::MemberNotFound);
  ctx.cancel();
}

// No member would be left that could add it again.
TEST(Server, OnlyMemberCannotRemoveItself) {
  const MemberInfo self = {.id = 1, .peerUrls = {"http://127.0.0.1:1"}};
  fs::MemoryDisk disk;
  Lines lines;
  const auto alone = *Server::start(disk,
                                    {.peer = {.id = 1, .urls = self.peerUrls},
                                     .members = {self},
                                     .heartbeatInterval = std::chrono::milliseconds(5),
                                     .electionTimeout = std::chrono::milliseconds(50)},
                                    lines);
  const auto [ctx, cancel] = csp::withTimeout({}, kLong);
  ASSERT_FALSE(alone->linearizableReadNotify(ctx));
  EXPECT_EQ(alone->changeMembers(ctx, ConfChangeType::ConfChangeRemoveNode, self),
            ChangeRejection::LastVoter);
  EXPECT_FALSE(alone->linearizableReadNotify(ctx));
  EXPECT_FALSE(alone->isReadyToPromote(2)) << "member 2 is unknown";
  cancel();
}

}  // namespace
}  // namespace server
