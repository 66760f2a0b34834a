// Members that come and go while others are away, or are asked something.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "csp/select.hpp"
#include "server/servers_test.hpp"

namespace server {
namespace {

using raft::NodeId;
using raftpb::ConfChangeType;
using test::eventually;
using test::kLong;
using test::Lines;
using test::Servers;

// The third was away when the fourth was added, and is sent a snapshot in place of the
// log. When it leads, it has to call the fourth, which knows nobody yet.
TEST_F(Servers, CallThoseWhomOnlyASnapshotHasNamed) {
  kill(3);
  invite(4);
  for (int i = 0; i < 40; ++i) add(leader(), "line" + std::to_string(i));
  start(3);
  ASSERT_TRUE(eventually([&] { return lines(3) == lines(leader()); }));
  ASSERT_TRUE(eventually([&] {
    if (leader() != 3) server(leader()).tryTransferLeadershipOnShutdown();
    return leader() == 3;
  }));
  start(4);
  EXPECT_TRUE(eventually([&] { return lines(4) == lines(3); })) << lines(4);
}

// Nobody leads, so no entry can tell it whom to call.
TEST_F(Servers, HaveStreamsWithANewcomerBeforeItHasALog) {
  invite(4);
  ASSERT_TRUE(eventually([&] { return infoOf(3, 4).id == 4; }));
  kill(1);
  kill(2);
  ASSERT_TRUE(eventually([&] { return server(3).status().softState.lead != 3; }));
  asksForOthers_ = true;
  start(4);
  EXPECT_TRUE(eventually([&] { return server(3).isActive(4) && server(4).isActive(3); }));
  EXPECT_TRUE(server(4).members().empty());
}

// It has the highest number, and all of the log, so a voter in its place would be chosen.
TEST_F(Servers, HandOverToNobodyWhoLearns) {
  join(4);
  const NodeId first = leader();
  EXPECT_TRUE(eventually([&] {
    server(first).tryTransferLeadershipOnShutdown();
    return server(first).status().softState.lead != first;
  }));
}

// In its last snapshot it has the old one, and it has something new to say of itself.
TEST_F(Servers, KeepTheAddressThatAMemberWasGivenWhileItWasAway) {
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

// Nobody took what it still proposed when it was alone. With a new leader that is
// committed together with the first entry of its term.
TEST_F(Servers, KnowThatATermIsOverThoughItsLastEntriesComeWithTheNext) {
  const NodeId last = leader();
  const NodeId other = follower();
  const auto [ctx, cancel] = csp::withTimeout({}, kLong);
  csp::Thread client([&alone = server(last), ctx = ctx] {
    while (!alone.propose(ctx, "x")) csp::yield();
  });
  for (const NodeId id : {1U, 2U, 3U}) {
    if (id != last) kill(id);
  }
  EXPECT_TRUE(
      eventually([&] { return server(last).status().softState.lead == raft::kNone; }));
  cancel();
  client.join();
  const auto over = server(last).termIsOver();
  start(other);
  EXPECT_TRUE(csp::select(csp::recv(over, [] { return true; }),
                          csp::recv(csp::after(kLong), [] { return false; })));
}

TEST_F(Servers, RefuseANumberThatWasRemoved) {
  const NodeId gone = follower();
  kill(gone);
  ASSERT_FALSE(change(ConfChangeType::ConfChangeRemoveNode, {.id = gone}));
  for (const auto type :
       {ConfChangeType::ConfChangeAddNode, ConfChangeType::ConfChangeAddLearnerNode}) {
    EXPECT_EQ(change(type, {.id = gone, .peerUrls = {"http://a"}}),
              rafthttp::Errc::MemberRemoved);
  }
}

TEST_F(Servers, CallNobodyWhoWasRemoved) {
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

// The third has the highest number, and its disk is still at work on the last line.
TEST_F(Servers, HandOverToWhoeverHasMost) {
  kill(3);
  csp::Atomic<bool> isSlow = false;
  disks_[3].afterEachChange([&] {
    while (isSlow) csp::yield();
  });
  start(3);
  ASSERT_TRUE(eventually([&] {
    if (leader() == 3) server(3).tryTransferLeadershipOnShutdown();
    return leader() != 3 && lines(3) == lines(leader());
  }));
  const NodeId lead = leader();
  isSlow = true;
  add(lead, "tea");
  EXPECT_TRUE(eventually([&] {
    server(lead).tryTransferLeadershipOnShutdown();
    return server(lead).status().softState.lead == 3 - lead;
  }));
  isSlow = false;
  kill(3);
}

// Whoever watches sees one leader a term.
TEST_F(Servers, TellInWhichTermTheyHaveLed) {
  for (int time = 0; time < 2; ++time) {
    const NodeId first = leader();
    EXPECT_TRUE(eventually([&] {
      server(first).tryTransferLeadershipOnShutdown();
      return server(first).status().softState.lead != first;
    }));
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

// Two readers, one a little after the other: the second has to wait for a question of its
// own. It is asked when the first is answered, not when somebody asks again.
TEST(Server, AsksForThoseWhoCameWhileOthersWaited) {
  constexpr std::chrono::seconds kRetry{2};
  const std::string here = "http://127.0.0.1:1";
  fs::MemoryDisk disk;
  Lines lines;
  const auto alone = *Server::start(disk,
                                    {.peer = {.id = 1, .urls = {here}},
                                     .members = {{.id = 1, .peerUrls = {here}}},
                                     .heartbeatInterval = std::chrono::milliseconds(5),
                                     .electionTimeout = std::chrono::milliseconds(50),
                                     .readIndexRetry = kRetry},
                                    lines);
  const auto read = [&] {
    const auto [ctx, cancel] = csp::withTimeout({}, kLong);
    EXPECT_FALSE(alone->linearizableReadNotify(ctx));
    cancel();
  };
  read();  // nobody led when the first question was asked
  const auto isSlow = [&] {
    const auto start = csp::Clock::now();
    csp::Thread other(read);
    read();
    other.join();
    return csp::Clock::now() - start > kRetry / 2;
  };
  for (int pair = 0; pair < 1000; ++pair) ASSERT_FALSE(isSlow()) << pair;
}

// It would have nobody left who could take it in again.
TEST(Server, StaysInAClusterOfItsOwn) {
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
  const auto [soon, cancelSoon] = csp::withTimeout({}, std::chrono::milliseconds(200));
  EXPECT_EQ(alone->changeMembers(soon, ConfChangeType::ConfChangeRemoveNode, self),
            base::Errc::DeadlineExceeded);
  EXPECT_FALSE(alone->linearizableReadNotify(ctx));
  EXPECT_FALSE(alone->isReadyToPromote(2)) << "nobody knows it";
  cancel();
}

}  // namespace
}  // namespace server
