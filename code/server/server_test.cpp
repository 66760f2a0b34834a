#include "server/server.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>

#include "csp/select.hpp"
#include "fs/memory_disk.hpp"
#include "node/start.hpp"
#include "raft/confchange/entry.hpp"
#include "server/membership/identity.hpp"
#include "server/testing/servers_test.hpp"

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
  add(leader(), "milk");
  for (int i = 0; i < 40; ++i) add(leader(), "line" + std::to_string(i));  // snapshots
  start(gone);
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
  EXPECT_TRUE(
      eventually([&] { return server(last).status().softState.lead == raft::kNone; }));
  const auto [ctx, cancel] = csp::withTimeout({}, std::chrono::milliseconds(50));
  EXPECT_EQ(server(last).propose(ctx, "bread"), base::Errc::DeadlineExceeded);
  for (const NodeId id : {1U, 2U, 3U}) {
    if (id != last) start(id);
  }
  add(last, "tea");
  EXPECT_EQ(lines(last).find("bread"), std::string::npos);
}

TEST_F(Servers, SignalTheEndOfATermAfterTheLeaderFails) {
  const NodeId last = leader();
  const auto over = server(follower()).termIsOver();
  kill(last);
  EXPECT_TRUE(csp::select(csp::recv(over, [] { return true; }),
                          csp::recv(csp::after(kLong), [] { return false; })));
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
  EXPECT_TRUE(eventually([&] { return server(gone).ended().size() > 0; }));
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
  readIndexRetry_ = std::chrono::milliseconds(1);
  start(1);
  (void)csp::after(std::chrono::milliseconds(200)).recv();
  readIndexRetry_ = std::chrono::milliseconds(500);  // or retries swamp a slow machine
  for (const NodeId id : {2U, 3U}) start(id);
  EXPECT_TRUE(eventually([&] {
    const auto all = server(2).members();
    return !all.empty() && all.front().clientUrls == std::vector{clientUrl_};
  }));
}

TEST_F(Servers, TransferLeadershipBeforeShutdown) {
  const NodeId first = leader();
  const auto leads = [&] { return server(first).status().softState.lead == first; };
  EXPECT_TRUE(eventually([&] {  // on a busy machine the first try may take too long
    const auto start = csp::Clock::now();
    server(first).tryTransferLeadershipOnShutdown();
    if (!leads()) return true;
    const bool hasWaited = csp::Clock::now() - start >= std::chrono::milliseconds(100);
    (void)csp::after(std::chrono::milliseconds(50)).recv();
    EXPECT_TRUE(hasWaited || leads()) << "the shutdown must wait for the new leader";
    return false;
  }));
}

// The stopped member's log is as long as the other's, so only reachability differs.
TEST_F(Servers, DoNotTransferLeadershipToAStoppedMember) {
  const NodeId first = leader();
  const NodeId gone = first == 3 ? 2 : 3;
  EXPECT_TRUE(eventually([&] {
    const auto all = server(first).status().progress;
    return !all.empty() && std::ranges::all_of(all, [&](const auto& each) {
      return each.second.match() == all.begin()->second.match();
    });
  }));
  kill(gone);
  EXPECT_TRUE(eventually([&] {
    server(first).tryTransferLeadershipOnShutdown();
    return server(first).status().softState.lead == 1 + 2 + 3 - first - gone;
  }));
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
  for (const bool leads : {true, false}) {
    EXPECT_TRUE(eventually([&] {
      if ((leader() == 3) == leads) return true;
      server(leader()).tryTransferLeadershipOnShutdown();  // to the highest ID
      return false;
    }));
  }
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
  while (member.applied() < leaders.metadata.index) {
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

}  // namespace
}  // namespace server
