// Tests the work that a Server's threads do by themselves, and how it configures its
// node.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "rafthttp/merge.hpp"
#include "server/propose.hpp"
#include "server/testing/scripted_server_test.hpp"

namespace server::test::server_threads {
namespace {

using ServerThreads = ScriptedServer;
using namespace std::chrono_literals;

// Has the size that the test sets, and cannot restore a state file.
struct Resizable final : Application {
  void apply(const raftpb::Entry&) override {}
  std::string save() const override { return {}; }
  void restore(std::string_view) override {}
  std::string_view fileIn(std::string_view state) const override { return state; }
  std::optional<std::uint64_t> stateBytes() const override { return bytes; }

  std::atomic<std::uint64_t> bytes = 1'000'000;
};

TEST_F(ServerThreads, IdleMemberReplacesBothSnapshotsAfterItsStateHasShrunk) {
  options_.heartbeatInterval = 2ms;
  options_.electionTimeout = 10ms;
  options_.readIndexRetry = 10ms;
  options_.limits.snapshotBytes = 1000;
  Resizable application;
  prepare({1});
  start(application);
  EXPECT_TRUE(eventually([&] { return server_->applied() > kSnapshotIndex; }));
  application.bytes = 0;
  EXPECT_TRUE(eventually(
      [&] { return server_->log().snapshot()->metadata.index > kSnapshotIndex + 1; }));
  stop();
}

TEST_F(ServerThreads, FailedRestoreEndsTheServer) {
  Resizable application;
  prepare({1, 2});
  start(application);
  const raftpb::Snapshot snapshot{rafthttp::merge({"{}", "file"}), {{{1, 2}}, 30, 1}};
  receive({.type = MessageType::MsgSnap,
           .from = 2,
           .term = 1,
           .snapshot = std::make_shared<const raftpb::Snapshot>(snapshot)});
  EXPECT_EQ(server_->ended().recv().value(), std::errc::not_supported);
  stop();
}

TEST_F(ServerThreads, PartitionedMemberAsksForPreVotesAndKeepsItsTerm) {
  options_.heartbeatInterval = 2ms;
  options_.electionTimeout = 4ms;
  prepare({1, 2});
  start();
  ASSERT_TRUE(eventually([&] { return hasEvent("Vote"); }));
  EXPECT_TRUE(hasEvent("MsgPreVote"));
  EXPECT_EQ(server_->term(), 1U);
}

TEST_F(ServerThreads, FollowerOfALiveLeaderIgnoresAVoteRequest) {
  prepare({1, 2, 3});
  start();
  follow(2, 2);
  receive(
      {.type = MessageType::MsgVote, .from = 3, .term = 9, .logTerm = 9, .index = 99});
  receive({.type = MessageType::MsgHeartbeat, .from = 2, .term = 3});
  ASSERT_TRUE(eventually([&] { return server_->term() > 2; }));
  EXPECT_EQ(server_->term(), 3U);
}

TEST_F(ServerThreads, FastReadsNeedAQuorumAndEndWithTheServer) {
  options_.limits.readsAside = true;
  prepare({1, 2});
  start();
  electWithTheVoteOf(2);
  acknowledge(2, 20);
  const raftpb::Message read{.type = MessageType::MsgReadIndex, .from = 2};
  ASSERT_TRUE(eventually([&] { return server_->intercept(read); }));
  EXPECT_EQ(server_->confirmLeadership(csp::withTimeout({}, 15ms).context),
            base::Errc::DeadlineExceeded);
  const csp::Cancellable ended = csp::withTimeout({}, 0ms);
  ended.context.done().recv();
  EXPECT_EQ(server_->linearizableReadNotify(ended.context), base::Errc::DeadlineExceeded);
  server_->stop();
  EXPECT_FALSE(server_->intercept(read));
}

// The heartbeats of fast reads would keep the followers from electing another leader.
TEST_F(ServerThreads, FastReadsEndWhileTheDiskHangsAndResumeAfterwards) {
  options_.limits.readsAside = true;
  options_.electionTimeout = 100ms;
  options_.hasElectionTimer = false;
  prepare({1, 2});
  csp::Atomic<bool> hangs = false;
  disk_.afterEachChange([&] {
    while (hangs) std::ignore = csp::after(1ms).recv();
  });
  start();
  electWithTheVoteOf(2);
  acknowledge(2, 20);
  const auto isOpen = [&] {
    return server_->intercept({.type = MessageType::MsgReadIndex, .from = 2});
  };
  EXPECT_TRUE(eventually(isOpen));
  hangs = true;
  EXPECT_FALSE(server_->propose({}, "tea"));
  EXPECT_TRUE(eventually([&] { return !isOpen(); }));
  hangs = false;
  EXPECT_TRUE(eventually(isOpen));
  stop();
}

// If all members share a slow disk, the leader's heartbeats are late for the same reason.
TEST_F(ServerThreads, ElectionTimerPausesDuringALongDiskStep) {
  options_.electionTimeout = 100ms;
  prepare({1, 2});
  csp::Atomic<bool> hangs = false;
  csp::Atomic<bool> isWaiting = false;
  disk_.afterEachChange([&] {
    while (hangs) {
      isWaiting = true;
      std::ignore = csp::after(1ms).recv();
    }
  });
  start();
  const auto lead = [&] { return server_->status().softState.lead; };
  hangs = true;
  const raftpb::Message heartbeat{
      .type = MessageType::MsgHeartbeat, .from = 2, .term = 2};
  receive(heartbeat);  // the new term must be saved
  EXPECT_TRUE(eventually([&] { return isWaiting.load(); }));
  receive(heartbeat);
  EXPECT_TRUE(eventually([&] { return lead() == 2; }));
  std::ignore = csp::after(5 * options_.electionTimeout).recv();
  EXPECT_EQ(lead(), 2U);
  hangs = false;
  EXPECT_TRUE(eventually([&] { return lead() == raft::kNone; }));
  stop();
}

// The disk is busy at almost every tick, but with another step each time. CheckQuorum
// needs at most 20 ticks, and so at most 20 steps. Each sector written is one change, so
// the test proposes only once per change, which keeps every step at two or three changes.
TEST_F(ServerThreads, PartitionedLeaderStepsDownUnderConstantWrites) {
  constexpr int kMaxDiskChanges = 100;
  options_.electionTimeout = 100ms;
  prepare({1, 2});
  csp::Atomic<int> changes = 0;
  disk_.afterEachChange([&] {
    ++changes;
    std::ignore = csp::after(2 * options_.heartbeatInterval).recv();
  });
  start();
  const auto leads = [&] { return server_->status().softState.lead == 1; };
  EXPECT_TRUE(eventually([&] {
    const raft::Term term = server_->status().hardState.term;
    receive({.type = MessageType::MsgPreVoteResp, .from = 2, .term = term + 1});
    receive({.type = MessageType::MsgVoteResp, .from = 2, .term = term});
    return leads();
  }));
  changes = 0;
  int proposals = 0;
  while (leads() && changes < kMaxDiskChanges) {
    if (proposals <= changes) {
      const Error error = server_->propose(csp::withTimeout({}, 10ms).context, "tea");
      if (!error) ++proposals;
    }
    std::ignore = csp::after(1ms).recv();
  }
  EXPECT_FALSE(leads());
  stop();
}

TEST_F(ServerThreads, TransferHoldsBackProposalsButNoOtherMessages) {
  prepare({1, 2});
  start();
  electWithTheVoteOf(2);
  acknowledge(2, 20);
  csp::Thread client([&] { EXPECT_FALSE(server_->moveLeader({}, 2)); });
  EXPECT_TRUE(eventually([&] { return hasEvent(R"("to":"2","text":"MsgTimeoutNow")"); }));
  const raftpb::Message forwarded{
      .type = MessageType::MsgProp, .to = 1, .from = 2, .entries = {{.data = "tea"}}};
  EXPECT_EQ(server_->process(csp::withTimeout({}, 5ms).context, forwarded),
            base::Errc::DeadlineExceeded);
  EXPECT_EQ(server_->proposeAll(csp::withTimeout({}, 5ms).context, forwarded.entries),
            base::Errc::DeadlineExceeded);
  follow(2, 3);
  client.join();
}

// The member follows, leads, and follows again. The first elections are repeated, because
// the proposer starts to wait at an unknown time.
TEST_F(ServerThreads, NoProposalThatIsReportedAsDroppedIsApplied) {
  options_.limits.maxUncommittedBytes = 4;
  prepare({1, 2});
  start();
  Waits waits;
  std::map<std::string, Error> errors;
  const auto propose = [&](const std::string& entry) {
    const auto [later, cancel] = csp::withTimeout({}, kLong);
    errors[entry] = proposeAndWait(later, *server_, waits, 5, entry).error();
    cancel();
  };
  raft::Term term = 1;
  raft::Index last = kSnapshotIndex;
  const auto commitInNextTerm = [&](base::Bytes data) {
    receive({.type = MessageType::MsgApp,
             .from = 2,
             .term = term + 1,
             .logTerm = term,
             .index = last,
             .entries = {{.term = term + 1, .index = last + 1, .data = std::move(data)}},
             .commit = last + 1});
    ++term, ++last;
  };
  commitInNextTerm({});
  std::atomic<bool> hasReturned = false;
  csp::Thread client([&] {
    propose("tea");
    hasReturned = true;
  });
  const raftpb::Entries delayed = awaitProposals(2);
  EXPECT_TRUE(eventually([&] {
    commitInNextTerm({});
    return hasReturned.load();
  }));
  for (const raftpb::Entry& entry : delayed) commitInNextTerm(entry.data);
  EXPECT_TRUE(eventually([&] { return lines_.text().contains("tea"); }));
  if (!hasReturned) server_->stop();
  client.join();

  receive({.type = MessageType::MsgTimeoutNow, .from = 2, .term = term});
  receive({.type = MessageType::MsgVoteResp, .from = 2, .term = ++term});
  // A proposal can overtake the queued messages, and a follower would forward it.
  ASSERT_TRUE(eventually([&] { return server_->lead() == 1; }));
  EXPECT_FALSE(server_->propose({}, "milk"));
  propose("eggs");  // exceeds the limit
  last += 2;        // the empty entry and milk
  commitInNextTerm("bread");
  EXPECT_TRUE(eventually([&] { return lines_.text().contains("milk bread"); }));
  for (const auto& [entry, error] : errors) {
    EXPECT_EQ(error == base::Errc::ProposalDropped, !lines_.text().contains(entry))
        << entry << ": " << error.message();
  }
  EXPECT_EQ(errors["tea"], base::Errc::TimeoutDueToLeaderFail);
}

TEST_F(ServerThreads, FailedSnapshotTransferMakesTheLeaderSendTheSnapshotAgain) {
  prepare({1}, {2});
  start();
  awaitLeadership();
  const auto progress = [&] { return server_->status().progress.at(2); };
  receive({.type = MessageType::MsgAppResp,
           .from = 2,
           .term = 2,
           .index = kSnapshotIndex,
           .reject = true});
  EXPECT_TRUE(eventually([&] {  // the peer responds to a snapshot with 404
    receive({.type = MessageType::MsgHeartbeatResp, .from = 2, .term = 2});
    const std::string events = server_->events().since(0);
    return events.find("MsgSnap") != events.rfind("MsgSnap");
  }));
  EXPECT_EQ(progress().match(), 0U);
}

}  // namespace
}  // namespace server::test::server_threads
