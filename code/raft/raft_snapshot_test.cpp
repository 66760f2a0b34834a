// Tests of how a leader sends a snapshot and pauses replication until it knows the
// result.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "base/loop_limit_test.hpp"
#include "raft/replication_test.hpp"

namespace raft::test {
namespace {

using testing::IsEmpty;
using testing::SizeIs;
using enum MessageType;
using State = tracker::StateType;

// Node 1 leads term 2 with entries 1 to 5. Entries 1 to 3 are compacted, and the snapshot
// is at index 4. The test simulates follower 2.
class SnapshotSender : public testing::Test {
 protected:
  SnapshotSender() {
    const auto made = storage().createSnapshot(4, std::nullopt, "the state at 4");
    EXPECT_TRUE(made);
    EXPECT_FALSE(storage().compact(3));
  }
  MemoryStorage& storage() { return *leader.machine.storage; }
  const tracker::Progress& follower() const { return leader.of(2); }

  // The follower rejects a probe and reports that its log ends at index 1.
  std::vector<Message> needsASnapshot() {
    return leader.refused(4, {.term = 1, .index = 1});
  }
  std::vector<Message> reported(bool failed) {
    return leader.step({.type = MsgSnapStatus, .from = 2, .reject = failed});
  }

  LeadingNode leader{{1, 1, 1, 1}, {.applied = 4}, 4};
};

// etcd: TestProvideSnap, TestSendingSnapshotSetPendingSnapshot.
TEST_F(SnapshotSender, SendsASnapshotIfNeededEntriesAreCompacted) {
  const auto sent = needsASnapshot();
  ASSERT_THAT(sent, SizeIs(1));
  EXPECT_EQ(sent[0].type, MsgSnap);
  EXPECT_EQ(sent[0].to, 2u);
  EXPECT_EQ(sent[0].term, 2u);
  ASSERT_NE(sent[0].snapshot, nullptr);
  EXPECT_EQ(*sent[0].snapshot, *storage().snapshot());
  EXPECT_EQ(toString(follower()), "StateSnapshot match=0 next=5 paused pendingSnap=4");
}

TEST_F(SnapshotSender, SendsEntriesIfTheFollowerHasAllCompactedOnes) {
  EXPECT_EQ(appends(leader.refused(4, {.term = 1, .index = 3})), "4-5");
  EXPECT_EQ(follower().state(), State::StateProbe);
}

// etcd: TestPendingSnapshotPauseReplication, TestSendAppendForProgressSnapshot.
// INV-SNAPSHOT-3
TEST_F(SnapshotSender, PausesReplicationWhileASnapshotIsPending) {
  needsASnapshot();
  for (int i = 0; i < 10; ++i) {
    EXPECT_THAT(pick(leader.propose(), MsgApp, 2), IsEmpty());
    EXPECT_THAT(leader.heard(), IsEmpty())
        << "a heartbeat response does not resume replication";
    EXPECT_THAT(leader.unreachable(), IsEmpty());
  }
  EXPECT_THAT(pick(leader.beat(), MsgHeartbeat, 2), SizeIs(1))
      << "heartbeats are still sent";
  EXPECT_EQ(follower().state(), State::StateSnapshot);
}

// etcd: TestSnapshotAbort. The entries after the snapshot follow at once.
// INV-SNAPSHOT-3
TEST_F(SnapshotSender, ResumesWhenTheFollowerAcknowledgesTheSnapshot) {
  needsASnapshot();
  EXPECT_EQ(appends(leader.acked(4)), "5-5");
  EXPECT_EQ(toString(follower()), "StateReplicate match=4 next=6 inflight=1");
}

// etcd#10308: without entries after the snapshot, no MsgApp response would end the probe
// state, so the leader must go directly to StateReplicate.
TEST_F(SnapshotSender, ReplicatesEvenWithoutEntriesAfterTheSnapshot) {
  ASSERT_TRUE(storage().createSnapshot(5, std::nullopt, "the state at 5"));
  needsASnapshot();
  EXPECT_EQ(appends(leader.acked(5)), "");
  EXPECT_EQ(toString(follower()), "StateReplicate match=5 next=6");
}

// raft#110: the follower may have obtained a different snapshot from another node.
TEST_F(SnapshotSender, ResumesOnAnyAckThatConnectsToItsLog) {
  needsASnapshot();
  EXPECT_EQ(appends(leader.acked(2)), "") << "entry 3 is compacted";
  EXPECT_EQ(follower().state(), State::StateSnapshot);
  EXPECT_EQ(appends(leader.acked(3)), "4-5")
      << "replication must resume at index 4, because the leader still has that entry";
  EXPECT_EQ(follower().state(), State::StateReplicate);
}

// etcd: TestSnapshotSucceed.
// INV-SNAPSHOT-3
TEST_F(SnapshotSender, ProbesAfterASuccessfulSnapshotReport) {
  needsASnapshot();
  EXPECT_THAT(reported(false), IsEmpty())
      << "the leader waits for the follower's response";
  EXPECT_EQ(toString(follower()), "StateProbe match=0 next=5 paused");
  EXPECT_EQ(appends(leader.propose()), "");
  EXPECT_EQ(appends(leader.heard()), "5-6")
      << "a heartbeat response also resumes replication";
}

// etcd: TestSnapshotFailure.
// INV-SNAPSHOT-3
TEST_F(SnapshotSender, ResendsTheSnapshotAfterAFailureReport) {
  needsASnapshot();
  EXPECT_THAT(reported(true), IsEmpty())
      << "the leader waits before it resends the snapshot";
  EXPECT_EQ(toString(follower()), "StateProbe match=0 next=1 paused")
      << "after a failed snapshot, the leader must not assume that the follower has it";
  EXPECT_THAT(pick(leader.propose(), MsgSnap, 2), IsEmpty());
  EXPECT_THAT(pick(leader.heard(), MsgSnap, 2), SizeIs(1));
}

TEST_F(SnapshotSender, IgnoresAReportIfNoSnapshotIsPending) {
  leader.replicate();
  const tracker::Progress before = follower();
  for (const bool failed : {true, false}) reported(failed);
  EXPECT_EQ(follower(), before);
}

// etcd#3778: an expensive snapshot was created every second for a node that was down.
// etcd: TestIgnoreProvidingSnap.
TEST(SnapshotToTheSilent, IsNotSentUntilTheFollowerResponds) {
  std::string said;
  Config config{.applied = 2, .checkQuorum = true};
  config.logger = [&](Level, const std::string& line) { said = line; };
  LeadingNode leader({1, 1}, config, 2);
  leader.replicate();
  leader.propose();
  const Index last = leader.last();
  for (const NodeId active : {NodeId{3}, NodeId{4}}) leader.acked(last, active);
  leader.unreachable();
  ASSERT_TRUE(leader.machine.storage->createSnapshot(last, std::nullopt, "the state"));
  ASSERT_FALSE(leader.machine.storage->compact(last));
  for (base::LoopLimit limit("a leader must mark a silent follower as inactive");
       leader.of(2).recentActive(); ++limit) {
    leader.raft.tick();
  }
  leader.machine.write();

  EXPECT_THAT(pick(leader.propose(), MsgSnap, 2), IsEmpty())
      << "a leader must not send a snapshot to an inactive follower";
  EXPECT_EQ(said, "ignore sending snapshot to 2 since it is not recently active");
  EXPECT_THAT(pick(leader.heard(), MsgSnap, 2), SizeIs(1))
      << "the follower is active again";
}

}  // namespace
}  // namespace raft::test
