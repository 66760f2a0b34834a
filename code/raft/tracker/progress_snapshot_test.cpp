// Tests of the leader's Progress for a follower that waits for a snapshot.
#include <gtest/gtest.h>

#include "raft/tracker/progress.hpp"

namespace raft::tracker {
namespace {

// Returns a Progress with match index 1 and a pending snapshot at index 10.
Progress waiting() {
  Progress progress(5, Inflights(256), false);
  progress.maybeUpdate(1);
  progress.becomeSnapshot(10);
  return progress;
}

// etcd: TestProgressString, TestProgressBecomeSnapshot, TestProgressIsPaused.
TEST(ProgressSnapshot, StaysPausedWhileTheSnapshotIsPending) {
  Progress progress = waiting();
  EXPECT_EQ(toString(progress),
            "StateSnapshot match=1 next=11 paused pendingSnap=10 inactive");
  progress.resume();
  EXPECT_TRUE(progress.isPaused());
  EXPECT_FALSE(progress.canBumpCommit(12))
      << "no commit update is sent while a snapshot is pending";
}

// etcd: TestProgressBecomeProbe.
TEST(ProgressSnapshot, IsProbedAfterTheSnapshotOrAfterTheMatch) {
  Progress finished = waiting();
  finished.becomeProbe();
  EXPECT_EQ(toString(finished), "StateProbe match=1 next=11 inactive");
  EXPECT_EQ(finished.pendingSnapshot(), 0u);

  Progress failed = waiting();
  failed.becomeProbeAfterFailure();
  EXPECT_EQ(toString(failed), "StateProbe match=1 next=2 inactive");
}

// The follower acknowledges a newer index than the snapshot's; replication resumes there.
TEST(ProgressSnapshot, ResumesAfterTheAcknowledgedIndex) {
  Progress progress = waiting();
  EXPECT_TRUE(progress.maybeUpdate(14));
  progress.becomeProbe();
  progress.becomeReplicate();
  EXPECT_EQ(toString(progress), "StateReplicate match=14 next=15 inactive");
}

TEST(ProgressSnapshotDeathTest, SendingEntriesAborts) {
  Progress progress = waiting();
  EXPECT_DEATH(progress.sentEntries(1, 1), "waits for a snapshot");
}

}  // namespace
}  // namespace raft::tracker
