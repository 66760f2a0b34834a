// Tests Servers that communicate over HTTP: proposals, reads, restarts and membership.
#include "server/server.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <deque>
#include <string>

#include "csp/select.hpp"
#include "fs/memory_disk.hpp"
#include "node/start.hpp"
#include "raft/confchange/entry.hpp"
#include "server/membership/identity.hpp"
#include "server/testing/servers_test.hpp"
#if STAGE >= PLANTED_BUGS
#include "rafthttp/format.hpp"
#include "server/propose.hpp"
#include "server/recovery/lost_entries.hpp"
#include "server/testing/scripted_server_test.hpp"
#include "server/witness.hpp"
#endif

namespace server {
namespace {

using raft::NodeId;
using raftpb::ConfChangeType;
using test::eventually;
using test::kLong;
using test::Lines;
using test::Servers;

TEST_F(Servers, ReplicateProposalsFromAnyMember) {
  add(1, "bread");
  add(2, "milk");
  add(3, "tea");
  for (const NodeId id : {1U, 2U, 3U}) {
    EXPECT_TRUE(eventually([&] { return lines(id) == "bread milk tea "; })) << lines(id);
  }
}

// INV-THREE_PROCESSES-1
TEST_F(Servers, ContinueWithoutAMemberThatLaterCatchesUp) {
  add(1, "bread");
  const NodeId gone = leader();
  kill(gone);
  add(elect(), "milk");
  for (int i = 0; i < 40; ++i) add(leader(), "line" + std::to_string(i));  // snapshots
  start(gone);
  settle();
  add(gone, "tea");
  EXPECT_TRUE(eventually([&] { return lines(gone) == lines(leader()); }));
}

// INV-THREE_PROCESSES-2
TEST_F(Servers, ReadWhatWasAcknowledged) {
  for (int i = 0; i < 20; ++i) {
    const std::string line = "line" + std::to_string(i);
    add(leader(), line);
    const NodeId other = follower();
    const auto [ctx, cancel] = csp::withTimeout({}, kLong);
    ASSERT_FALSE(server(other).linearizableReadNotify(ctx));
    EXPECT_NE(lines(other).find(line), std::string::npos) << line;
    cancel();
  }
}

TEST_F(Servers, ReadNothingWithoutAMajority) {
  const NodeId last = leader();
  for (const NodeId id : {1U, 2U, 3U}) {
    if (id != last) kill(id);
  }
  const auto [ctx, cancel] = csp::withTimeout({}, std::chrono::milliseconds(300));
  EXPECT_EQ(server(last).linearizableReadNotify(ctx), base::Errc::DeadlineExceeded);
}

// A late commit would overwrite what other clients have written since.
TEST_F(Servers, DiscardAProposalThatTimedOutWithoutALeader) {
  const NodeId last = follower();
  for (const NodeId id : {1U, 2U, 3U}) {
    if (id != last) kill(id);
  }
  depose();
  const auto [ctx, cancel] = csp::withTimeout({}, std::chrono::milliseconds(50));
  EXPECT_EQ(server(last).propose(ctx, "bread"), base::Errc::DeadlineExceeded);
  for (const NodeId id : {1U, 2U, 3U}) {
    if (id != last) start(id);
  }
  elect();
  add(last, "tea");
  EXPECT_EQ(lines(last).find("bread"), std::string::npos);
}

TEST_F(Servers, SignalTheEndOfATermAfterTheLeaderFails) {
  const NodeId last = leader();
  const auto over = server(follower()).termIsOver();
  kill(last);
  elect();
  EXPECT_TRUE(csp::select(csp::recv(over, [] { return true; }),
                          csp::recv(csp::after(kLong), [] { return false; })));
}

// With timers, a busy machine can cause an election at any moment, so this test requires
// no particular leader.
TEST_F(Servers, CampaignAndStepDownAfterAnElectionTimeout) {
  up_.clear();
  hasElectionTimer_ = true;
  for (const NodeId id : {2U, 3U}) start(id);
  const NodeId lead = leader();
  kill(2 + 3 - lead);
  EXPECT_TRUE(
      eventually([&] { return server(lead).status().softState.lead == raft::kNone; }));
}

TEST_F(Servers, AddAndPromoteALearner) {
  add(1, "bread");
  listen(4);
  const MemberInfo fourth = {.id = 4, .peerUrls = {urls_[4]}, .isLearner = true};
  const auto [ctx, cancel] = csp::withTimeout({}, kLong);
  ASSERT_FALSE(
      server(1).changeMembers(ctx, ConfChangeType::ConfChangeAddLearnerNode, fourth));
  EXPECT_FALSE(server(leader()).isReadyToPromote(4));
  start(4);
  EXPECT_TRUE(eventually([&] { return lines(4) == "bread "; }));
  EXPECT_TRUE(eventually([&] { return server(leader()).isReadyToPromote(4); }));
  ASSERT_FALSE(server(1).changeMembers(ctx, ConfChangeType::ConfChangeAddNode, fourth));
  EXPECT_TRUE(eventually([&] { return server(4).members().size() == 4; }));
  EXPECT_FALSE(server(1).members().back().isLearner);
  cancel();
}

TEST_F(Servers, TellAMemberThatItWasRemoved) {
  const NodeId gone = follower();
  kill(gone);
  const auto [ctx, cancel] = csp::withTimeout({}, kLong);
  ASSERT_FALSE(server(leader()).changeMembers(ctx, ConfChangeType::ConfChangeRemoveNode,
                                              {.id = gone}));
  start(gone);
  EXPECT_TRUE(eventually([&] { return server(gone).ended().size() > 0; },
                         std::chrono::seconds(10)))
      << "the peers must tell a removed member to stop";
  cancel();
}

// etcd#2706. INV-SERVER-1, INV-THREE_PROCESSES-3
TEST_F(Servers, ReportWhetherAMemberHasRunBefore) {
  const NodeId lost = follower();
  const rafthttp::Config config = {.urls = {urls_[lost]}};
  const auto hasBegun = [&](NodeId id) {
    return isMemberBootstrapped(founders_, {.id = id, .clusterId = 7}, config);
  };
  EXPECT_TRUE(eventually([&] { return hasBegun(lost) == Result<bool>(true); }));
  EXPECT_EQ(hasBegun(4), Result<bool>(false));
  EXPECT_EQ(*askWhoWeAre(founders_, config), (Identity{.id = lost, .clusterId = 7}));
  kill(leader());
  EXPECT_EQ(hasBegun(4), Result<bool>(rafthttp::Errc::Unreachable))
      << "the remaining peer alone may be out of date";
}

// INV-SERVER-1
TEST_F(Servers, RefuseTheDirectoryOfAMemberAtAnotherAddress) {
  const NodeId copied = follower();
  EXPECT_TRUE(eventually([&] { return server(copied).members().size() == 3; }));
  kill(copied);
  Lines lines;
  const auto startAt = [&](const std::string& url) {
    Options options{.peer = {.id = copied, .clusterId = 7, .urls = {url}},
                    .limits = {.segmentSize = 8192}};
    return Server::start(disks_[copied], std::move(options), lines).error();
  };
  listen(4);
  EXPECT_EQ(startAt(urls_[4]), wal::Errc::MetadataConflict);
  const auto [ctx, cancel] = csp::withTimeout({}, kLong);
  const MemberInfo moved = {
      .id = copied, .peerUrls = {urls_[4]}, .clientUrls = {clientUrl_}};
  ASSERT_FALSE(
      server(leader()).changeMembers(ctx, ConfChangeType::ConfChangeUpdateNode, moved));
  EXPECT_TRUE(eventually([&] { return !startAt(urls_[4]); }))
      << "the new address is accepted after the update";
  cancel();
}

TEST_F(Servers, StartAgainAfterGettingASecondPeerUrl) {
  const NodeId updated = follower();
  listen(4);
  const MemberInfo both = {.id = updated, .peerUrls = {urls_[updated], urls_[4]}};
  const auto [ctx, cancel] = csp::withTimeout({}, kLong);
  ASSERT_FALSE(
      server(updated).changeMembers(ctx, ConfChangeType::ConfChangeUpdateNode, both));
  cancel();
  kill(updated);
  for (const std::string& url : both.peerUrls) {
    Lines lines;
    const Options options{.peer = {.id = updated, .clusterId = 7, .urls = {url}},
                          .limits = {.segmentSize = 8192}};
    EXPECT_TRUE(eventually([&] { return bool(askWhoWeAre(founders_, options.peer)); }));
    EXPECT_FALSE(Server::start(disks_[updated], options, lines).error()) << url;
  }
}

// The member's first read has been dropped by the time there is a quorum.
TEST_F(Servers, PublishClientUrlsEvenIfPeersStartLate) {
  for (const NodeId id : {1U, 2U, 3U}) kill(id);
  clientUrl_ = "http://elsewhere";
  readIndexRetry_ = std::chrono::milliseconds(100);  // a read is dropped after 1.4 s
  start(1);
  (void)csp::after(int{Reads::kMostQuestions + 2} * readIndexRetry_).recv();
  for (const NodeId id : {2U, 3U}) start(id);
  elect();
  EXPECT_TRUE(eventually([&] {
    const auto all = server(2).members();
    return !all.empty() && all.front().clientUrls == std::vector{clientUrl_};
  }));
}

TEST_F(Servers, TransferLeadershipBeforeShutdown) {
  electionTimeout_ = kLong;  // the limit of the wait
  restartAll();
  server(1).tryTransferLeadershipOnShutdown();
  EXPECT_EQ(server(1).status().softState.lead, 3U)
      << "the shutdown must wait for the new leader";
}

// The stopped member's log is as long as the other's, so only reachability differs.
TEST_F(Servers, DoNotTransferLeadershipToAStoppedMember) {
  kill(3);
  ASSERT_TRUE(eventually([&] { return !server(1).isActive(3); }));
  EXPECT_EQ(transferLeadership(), 2U);
}

// INV-SERVER-2
TEST_F(Servers, DoNotAcknowledgeAnEntryWhoseFsyncFailed) {
  const NodeId ill = follower();
  std::atomic<bool> isIll = false;
  restartWithADiskThatMayFail(ill, isIll);
  expectNoPromiseOf(ill, isIll);
}

// A leader may send before it writes, but must stop doing so when it becomes a follower.
TEST_F(Servers, FormerLeaderFsyncsBeforeAcknowledging) {
  std::atomic<bool> isIll = false;
  restartWithADiskThatMayFail(3, isIll);
  elect(3);
  elect(1);
  expectNoPromiseOf(3, isIll);
}

// Entry 3 is being applied when a leader's snapshot that contains member 4 arrives. After
// a power cut before that snapshot is written, member 4 must be unknown. INV-RESTART-2
TEST(Member, SnapshotListsNoMemberAddedAfterItsIndex) {
  raftpb::Message m{.type = raftpb::MessageType::MsgApp, .to = 1, .from = 2, .term = 1};
  for (const NodeId id : {1U, 2U, 3U}) {
    m.entries.push_back(raft::confchange::entryOf(raftpb::ConfChange{.nodeId = id}));
    m.entries.back().term = 1;
    m.entries.back().index = m.commit = id;
  }
  const raftpb::ConfState later{.voters = {1, 2, 3, 4}};
  const raftpb::Snapshot leaders{
      .metadata = {.confState = later, .index = 10, .term = 1}};

  fs::MemoryDisk disk;
  Lines lines;
  const Limits limits = {.snapshotCount = 3, .segmentSize = 2048};
  Member member = *Member::open(disk, 1, lines, limits);
  const auto node = node::restartNode(member.config());
  EXPECT_FALSE(node->step({}, m));
  const auto applyConfChange = [&](const raftpb::ConfChangeV2& change) {
    if (change.changes.front().nodeId == 3) {
      m = {.type = raftpb::MessageType::MsgSnap, .to = 1, .from = 2, .term = 1};
      m.snapshot = std::make_shared<const raftpb::Snapshot>(leaders);
      EXPECT_FALSE(node->step({}, m));
    }
    return node->applyConfChange(change);
  };
  while (member.handedOver() < leaders.metadata.index) {
    const raft::ReadyPtr rd = *node->ready().recv();
    ASSERT_FALSE(member.write(*rd));
    ASSERT_FALSE(member.apply(*rd, applyConfChange));
    disk.powerCuts([&](fs::MemoryDisk& after) {
      Lines unused;
      const Member again = *Member::open(after, 1, unused, limits);
      const auto found = again.config().storage->snapshot();
      EXPECT_TRUE(found->metadata == leaders.metadata || found->metadata.index == 0);
    });
    node->advance();
  }
}
#if STAGE >= SEAT

// INV-SEAT-2
TEST_F(Servers, RejectASnapshotWithoutMembership) {
  const raftpb::Snapshot database{
      .data = std::string(100, '\0'),
      .metadata = {.confState = {.voters = {1, 2, 3}}, .index = 1000, .term = 9}};
  raftpb::Message m{.type = raftpb::MessageType::MsgSnap, .to = 1, .from = 2, .term = 9};
  m.snapshot = std::make_shared<const raftpb::Snapshot>(database);
  EXPECT_EQ(server(1).process({}, m), rafthttp::Errc::IncompatibleVersion);
  m.snapshot = nullptr;
  EXPECT_EQ(server(1).process({}, m), rafthttp::Errc::IncompatibleVersion);
  EXPECT_TRUE(eventually([&] { return server(1).members().size() == 3; }));
}
#endif

#if STAGE >= PLANTED_BUGS
// The public functions of one Server, in each of its roles.

using ServerCalls = test::ScriptedServer;

constexpr auto kAddNode = ConfChangeType::ConfChangeAddNode;
constexpr auto kRemoveNode = ConfChangeType::ConfChangeRemoveNode;

csp::Context cancelled() {
  const csp::Cancellable ctx = csp::withCancel({});
  ctx.cancel();
  return ctx.context;
}

TEST_F(ServerCalls, ConnectsToTheMembersOfItsSnapshotBeforeAnyEntryArrives) {
  peer(2).set("/raft/stream", {});
  prepare({2, 3}, {1});
  const csp::TimePoint beforeStart = csp::Clock::now();
  start();
  ASSERT_TRUE(server_->isLearner());
  ASSERT_TRUE(eventually([&] { return server_->isActive(2) && peer(3).requests() > 0; }));
  EXPECT_TRUE(server_->isActive(1));
  EXPECT_TRUE(server_->isActiveSince(1, beforeStart));
  EXPECT_FALSE(server_->isActiveSince(2, beforeStart));
  EXPECT_TRUE(eventually([&] { return server_->isActiveSince(2, csp::Clock::now()); }));
  for (const NodeId id : {3U, 4U}) {
    EXPECT_FALSE(server_->isActive(id) || server_->isActiveSince(id, csp::Clock::now()));
  }
  EXPECT_EQ(peer(1).requests(), 0);
}

TEST_F(ServerCalls, ChecksAMembershipChangeAgainstTheMembersAndTheReachableVoters) {
  peer(2).set("/raft/stream", {});
  prepare({1, 2, 3});
  start();
  ASSERT_TRUE(eventually([&] { return server_->isActive(2); }));
  EXPECT_TRUE(server_->allows(kAddNode, member(4)));
  EXPECT_FALSE(server_->allows(kRemoveNode, member(4)));
  EXPECT_TRUE(eventually([&] { return server_->keepsQuorum(kRemoveNode, member(3)); }));
  EXPECT_FALSE(server_->keepsQuorum(kRemoveNode, member(2)));
  stop();
  options_.strictReconfigCheck = false;
  start();
  EXPECT_TRUE(server_->keepsQuorum(kRemoveNode, member(2)));
}

TEST_F(ServerCalls, ListsItsMembersWithTheClusterIdAndItsTerm) {
  prepare({1, 2});
  start();
  follow(2, 11);
  const httplib::Response response = get("/members");
  EXPECT_EQ(response.get_header_value("X-Etcd-Cluster-ID"), "7");
  EXPECT_EQ(response.get_header_value(kTermHeader), "b");
  std::vector<MemberInfo> started = {member(1), member(2)};
  for (MemberInfo& each : started) each.isPromoted = true;
  EXPECT_EQ(response.body, toJson(started) + "\n");
  EXPECT_EQ(get("/downgrade/enabled").status, 404) << "the server is not an etcd member";
  EXPECT_TRUE(server_->versions().peers.empty());
  EXPECT_FALSE(server_->stateHash());
  EXPECT_TRUE(eventually([&] { return server_->trafficWith(2).sentBytes > 0; }));
  EXPECT_EQ(server_->trafficWith(4).sentBytes, 0U);
}

TEST_F(ServerCalls, CountsOnlyTheChangesToAnotherKnownLeader) {
  prepare({1, 2, 3});
  start();
  follow(2, 2);
  EXPECT_EQ(server_->metrics().leaderChanges.load(), 1U);
  follow(3, 3);
  receive({.type = MessageType::MsgTimeoutNow, .from = 3, .term = 3});
  ASSERT_TRUE(eventually([&] { return hasEvent("StateCandidate"); }));
  follow(3, 4);
  EXPECT_EQ(server_->metrics().leaderChanges.load(), 3U);
  EXPECT_TRUE(hasEvent(R"("kind":"state","term":3,)"));
  EXPECT_TRUE(hasLogged("became follower at term 3"));
}

TEST_F(ServerCalls, LearnerIsReadyToPromoteWithNinetyPercentOfTheLog) {
  prepare({1}, {2});
  start();
  awaitLeadership();  // long before the election timeout, despite the learner
  acknowledge(2, 17);
  EXPECT_FALSE(server_->isReadyToPromote(2));
  acknowledge(2, 18);
  EXPECT_TRUE(server_->isReadyToPromote(2));
}

TEST_F(ServerCalls, UnreachableFollowerIsCountedAndProbedAgain) {
  prepare({1, 2});
  start();
  electWithTheVoteOf(2);
  acknowledge(2, 20);
  server_->reportUnreachable(2);
  EXPECT_TRUE(eventually([&] {
    return server_->status().progress.at(2).state() ==
           raft::tracker::StateType::StateProbe;
  }));
  EXPECT_GE(server_->metrics().with(2, [](auto& its) { return its.sendFailures; }), 1U);
  server_->reportRemoved();
  ASSERT_EQ(server_->ended().size(), 1U);
  EXPECT_EQ(server_->ended().recv().value(), rafthttp::Errc::MemberRemoved);
}

TEST_F(ServerCalls, OnlyTheMessagesOfATransferStartTheTransferPeriod) {
  const std::vector<std::pair<raftpb::Message, bool>> startsIt = {
      {{.type = MessageType::MsgVote, .from = 2, .term = 2}, false},
      {{.type = MessageType::MsgHeartbeat, .from = 2, .term = 2, .context = "x"}, false},
      {{.type = MessageType::MsgVote, .from = 2, .term = 2, .context = "x"}, true},
      {{.type = MessageType::MsgTimeoutNow, .from = 2, .term = 2}, true}};
  for (const auto& [m, isTransfer] : startsIt) {
    prepare({1, 2});
    start();
    receive(m);
    const csp::Duration left = server_->transferTimeLeft();
    EXPECT_TRUE(isTransfer ? left > std::chrono::hours(1) : left == csp::Duration::zero())
        << name(m.type);
    if (!isTransfer) server_->flushForwardedProposals();  // it must not wait for a read
  }
}

TEST_F(ServerCalls, ShutdownTransfersToTheReachableVoterWithTheLongestLog) {
  for (const NodeId id : {2U, 3U, 4U}) peer(id).set("/raft/stream", {});
  prepare({1, 2, 3}, {4});
  start();
  server_->tryTransferLeadershipOnShutdown();  // a follower has nothing to transfer
  EXPECT_TRUE(server_->transferTimeLeft() == csp::Duration::zero());
  electWithTheVoteOf(2);
  acknowledge(2, 20);
  acknowledge(3, 19);
  acknowledge(4, 20);
  ASSERT_TRUE(eventually([&] {
    return server_->isActive(2) && server_->isActive(3) && server_->isActive(4);
  }));
  csp::Thread shutdown([&] {
    server_->tryTransferLeadershipOnShutdown();
    EXPECT_EQ(server_->status().softState.lead, 3U) << "any successor ends the wait";
  });
  EXPECT_TRUE(eventually([&] { return hasEvent(R"("to":"2","text":"MsgTimeoutNow")"); }));
  follow(3, 3);
  shutdown.join();
}

TEST_F(ServerCalls, LeaderWithoutAReachableVoterShutsDownAtOnce) {
  prepare({1}, {2});
  start();
  awaitLeadership();
  server_->tryTransferLeadershipOnShutdown();
  EXPECT_TRUE(server_->transferTimeLeft() == csp::Duration::zero());
  EXPECT_FALSE(server_->moveLeader({}, 1));
  EXPECT_TRUE(server_->transferTimeLeft() > std::chrono::hours(1));
  server_->flushForwardedProposals();  // the leader has forwarded nothing
  EXPECT_FALSE(server_->propose({}, "tea")) << "proposals are accepted again";
}

TEST_F(ServerCalls, MoveLeaderWaitsForTheTransfereeUntilItsContextOrTheServerEnds) {
  for (const Error expected :
       {Error(), Error(base::Errc::Canceled), Error(base::Errc::Stopped)}) {
    prepare({1, 2, 3});
    start();
    electWithTheVoteOf(2);
    acknowledge(2, 20);
    const csp::Cancellable ctx = csp::withCancel({});
    csp::Thread client([&] { EXPECT_EQ(server_->moveLeader(ctx.context, 2), expected); });
    EXPECT_TRUE(
        eventually([&] { return hasEvent(R"("to":"2","text":"MsgTimeoutNow")"); }));
    follow(3, 3);
    if (!expected) follow(2, 4);
    if (expected == base::Errc::Canceled) ctx.cancel();
    if (expected == base::Errc::Stopped) server_->stop();
    client.join();
  }
}

TEST_F(ServerCalls, EveryWaitEndsWithItsContextOrWithTheServer) {
  prepare({1, 2});
  start();
  const auto expectAllFail = [&](const csp::Context& ctx, Error expected) {
    EXPECT_EQ(server_->linearizableReadNotify(ctx), expected);
    EXPECT_EQ(server_->confirmLeadership(ctx), expected);
    EXPECT_EQ(server_->backup(ctx).error(), expected);
    EXPECT_EQ(server_->changeMembers(ctx, kAddNode, member(3)), expected);
    EXPECT_FALSE(server_->changeMembers(ctx, kAddNode, member(2)))
        << "the member is already a voter";
  };
  expectAllFail(cancelled(), base::Errc::Canceled);
  server_->stop();
  expectAllFail({}, base::Errc::Stopped);
  EXPECT_EQ(server_->propose({}, "tea"), base::Errc::Stopped);
  EXPECT_FALSE(server_->isActive(2));
}

TEST_F(ServerCalls, ProposalOfAnotherTermIsIgnored) {
  options_.limits.readsAside = true;
  prepare({1});
  start();
  awaitLeadership();
  EXPECT_FALSE(server_->proposeInTerm({}, 1, {{.data = "old"}}));
  EXPECT_FALSE(server_->proposeInTerm({}, 2, {{.data = "a"}}));
  EXPECT_FALSE(server_->proposeAll({}, {{.data = "b"}, {.data = "c"}}));
  ASSERT_TRUE(eventually([&] { return server_->applied() == 23; }));
  EXPECT_EQ(lines_.save(), "a b c ");
}

TEST_F(ServerCalls, FullApplyQueueRejectsProposalsButNotTheLeadershipCheck) {
  options_.limits.readsAside = true;
  options_.limits.maxApplyQueueBytes = 100;
  prepare({1});
  start();
  ASSERT_TRUE(eventually([&] { return server_->applied() == 20; }));
  auto blocked = lines_.block();
  ASSERT_FALSE(server_->propose({}, std::string(100, 'x')));
  ASSERT_TRUE(eventually(
      [&] { return server_->proposeAll({}, {{}}) == std::errc::no_buffer_space; }));
  EXPECT_EQ(server_->propose({}, "tea"), std::errc::no_buffer_space);
  receive({.type = MessageType::MsgProp, .from = 2, .entries = {{.data = "dropped"}}});
  EXPECT_FALSE(hasEvent("MsgProp"));
  EXPECT_TRUE(eventually([&] {
    const csp::Cancellable soon = csp::withTimeout({}, std::chrono::seconds(1));
    return !server_->confirmLeadership(soon.context);
  }));
  EXPECT_EQ(server_->status().applied, 20U);
}

// After a heartbeat interval, the check also starts a read, which waits for the
// application.
TEST_F(ServerCalls, LateConfirmationOfLeadershipDoesNotWaitForTheApplication) {
  options_.limits.readsAside = true;
  prepare({1, 2});
  start();
  electWithTheVoteOf(2);
  acknowledge(2, 20);
  ASSERT_TRUE(eventually([&] { return server_->applied() == 20; }));
  auto blocked = lines_.block();
  ASSERT_FALSE(server_->propose({}, "tea"));
  ASSERT_TRUE(eventually([&] { return server_->status().progress.at(1).match() == 21; }));
  acknowledge(2, 21);
  const csp::Cancellable later = csp::withTimeout({}, kLong / 2);
  csp::Thread client([&] { EXPECT_FALSE(server_->confirmLeadership(later.context)); });
  // The peer responds to each heartbeat ten heartbeats later.
  std::deque<raftpb::Message> delayed;
  csp::Thread follower([&] {
    eventually([&] {
      for (raftpb::Message& m : peer(2).takeMessages()) {
        if (m.type == MessageType::MsgHeartbeat) delayed.push_back(std::move(m));
      }
      for (; delayed.size() > 10; delayed.pop_front()) {
        const raftpb::Message response{.type = MessageType::MsgHeartbeatResp,
                                       .from = 2,
                                       .term = 2,
                                       .context = delayed.front().context};
        if (!server_->intercept(response)) receive(response);
      }
      return bool(later.context.err());
    });
  });
  client.join();
  later.cancel();
  follower.join();
}

TEST_F(ServerCalls, ProposalIsPendingUntilItsResultOrTheEndOfItsTerm) {
  prepare({1, 2});
  start();
  follow(2, 2);
  Metrics& metrics = server_->metrics();
  WaitsFor<int> waits;
  for (const bool isApplied : {true, false}) {
    csp::Thread client([&] {
      EXPECT_TRUE(proposeAndWait({}, *server_, waits, 5, "tea") ==
                  (isApplied ? Result(8) : Result<int>(base::Errc::Stopped)));
    });
    awaitProposals(2);
    EXPECT_EQ(metrics.proposalsPending.load(), 1U);
    if (isApplied) waits.trigger(5, 8);
    if (!isApplied) server_->stop();
    client.join();
    EXPECT_FALSE(waits.has(5));
    EXPECT_EQ(metrics.proposalsPending.load(), 0U);
    EXPECT_EQ(metrics.proposalsFailed.load(), isApplied ? 0U : 1U);
  }
}

TEST_F(ServerCalls, ResultThatArrivesTogetherWithAnErrorIsReturned) {
  prepare({1, 2});
  start();
  WaitsFor<int> waits;
  const auto submit = [&] {
    waits.trigger(5, 8);
    return Error(base::Errc::Canceled);
  };
  EXPECT_TRUE(submitAndWait({}, *server_, waits, 5, submit) == Result(8));
  EXPECT_EQ(submitAndWait(cancelled(), *server_, waits, 5, submit).error(),
            base::Errc::Canceled);
}

TEST_F(ServerCalls, PublishesItsNameAndClientUrlsButKeepsANameThatItWasGiven) {
  retryReadsQuickly();
  options_.clientUrls = {"http://new"};
  for (const std::string name : {"", "renamed"}) {
    options_.name = name;
    prepare({1}, {2});
    start();
    MemberInfo expected = member(1);
    expected.clientUrls = options_.clientUrls;
    if (!name.empty()) expected.name = name;
    EXPECT_TRUE(eventually([&] { return server_->members().front() == expected; }));
    EXPECT_EQ(server_->members().back().clientUrls, member(2).clientUrls);
  }
}

TEST_F(ServerCalls, StoresReceivedFilesItselfOnlyAsAWitnessOrIfItStreamsThem) {
  const raftpb::SnapshotMetadata withoutFile{.index = kSnapshotIndex, .term = 1};
  prepare({1, 2});
  start();
  EXPECT_FALSE(server_->states());
  stop();
  options_.limits.streamsFiles = true;
  start();
  ASSERT_TRUE(server_->states());
  EXPECT_EQ(server_->states()->open(withoutFile).error(),
            std::errc::no_such_file_or_directory);
  stop();
  options_.limits = {.segmentSize = 4096, .makesSnapshots = false};
  start();
  ASSERT_TRUE(server_->states());
  EXPECT_FALSE(server_->states()->open(withoutFile).error());
}

TEST_F(ServerCalls, LossThatCannotBeRecordedIsLoggedAndStillEndsTheServer) {
  prepare({1, 2});
  bool isFailing = false;
  disk_.afterEachChange([&] {
    isFailing = isFailing || disk_.names()->back().starts_with(kLostEntriesFile);
    if (isFailing) disk_.failNextSync();
  });
  start();
  EXPECT_EQ(
      server_->process(
          {}, {.type = MessageType::MsgHeartbeat, .from = 2, .term = 1, .commit = 20}),
      base::Errc::Stopped);
  EXPECT_EQ(server_->ended().recv().value(), lostEntriesError());
  EXPECT_TRUE(hasLogged("its log ends at entry 19; cannot record the loss: "));
  stop();
}

TEST_F(ServerCalls, ReportsTheFormatOfItsLogToItsPeers) {
  lines_.newest = 2;
  prepare({1, 2});
  start();
  const auto reports = [&](unsigned format) {
    const std::string version = rafthttp::withFormats(rafthttp::kVersion, format);
    return get("/version").body.find('"' + version + '"') != std::string::npos;
  };
  EXPECT_TRUE(reports(1));
  receive({.type = MessageType::MsgApp,
           .from = 2,
           .term = 1,
           .logTerm = 1,
           .index = kSnapshotIndex,
           .entries = {{.term = 1, .index = 20, .data = rafthttp::markOf(2)}}});
  ASSERT_TRUE(eventually([&] { return hasLogged("format 2 is active"); }));
  EXPECT_TRUE(reports(2));
}

TEST_F(ServerCalls, OnlyALearnerLogsTheCommandThatPromotesIt) {
  prepare({1, 2}, {3});
  start();
  logPromotionCommand(*server_);
  EXPECT_FALSE(hasLogged("member promote"));
  prepare({2}, {1});
  start();
  logPromotionCommand(*server_);
  EXPECT_TRUE(hasLogged("run: etcdctl member promote 1\n"));
}

// The witness acts once a second, so this test takes two seconds.
TEST_F(ServerCalls, WitnessPublishesItsNameInThePeersFormatAndThenAsksForAVote) {
  peer(2).reportVersion("3.4.23");
  prepare({2}, {1});
  Witness witness;
  start(witness);
  follow(2, 2);
  csp::Thread work([&] { witness.work(*server_, "w", "http://a,http://b"); });
  witness.apply({});
  witness.apply({.data = "another member's entry"});
  for (const raftpb::Entry& proposal : awaitProposals(2)) {
    EXPECT_TRUE(clusterEntryIn(proposal.data).attributes ==
                (PublishedAttributes{1, "w", {"http://a", "http://b"}}));
    EXPECT_NE(proposal.data.view().find("/0/members/1/attributes"), std::string::npos);
    witness.apply(proposal);
  }
  EXPECT_EQ(witness.version(), "3.4.23");
  EXPECT_TRUE(eventually([&] { return hasLogged("member promote 1"); }));
  server_->stop();
  work.join();
  stop();
}
#endif

}  // namespace
}  // namespace server
