// Tests snapshots whose state comes from, or goes to, an application that is behind.
#include "server/recovery/recovery.hpp"
#include "server/testing/driver_test.hpp"

namespace server::test {
namespace {

class DriverSnapshots : public Drivers {
 protected:
  DriverSnapshots() {
    limits_.snapshotCount = 4;
    limits_.catchUpEntries = 1;
    usesFiles_ = true;
  }

  void putMany(int count, const std::string& data = "a") {
    for (int i = 0; i < count; ++i) put(data);
  }
  void sendSnapshotToMember3() {
    partition({3});
    putMany(10);
    isLost_ = nullptr;
    heartbeat();
  }
  std::uint64_t diskBytes() {
    std::uint64_t bytes = 0;
    const std::vector<std::string> names = *disks_[1].names();
    for (const std::string& name : names) {
      if (const auto file = disks_[1].open(name)) bytes += *(*file)->size();
    }
    return bytes;
  }
};

TEST_F(DriverSnapshots, HaveTheMembersAndTheStateOfTheirOwnIndex) {
  usesFiles_ = false;
  start();
  at(2).isApplying = false;
  putMany(3);
  const raft::Index index = log(2).lastIndex();
  change(raftpb::ConfChangeType::ConfChangeAddLearnerNode, 4);
  put("b");
  while (snapshotIndex(2) == kFirstSnapshot) ASSERT_TRUE(step(2) || applyNext(2));
  Process restored;
  restored.state.restore(log(2).snapshot()->data);
  EXPECT_EQ(snapshotIndex(2), index);
  EXPECT_EQ(restored.app.text, "aaa");
  EXPECT_EQ(restored.cluster.members().size(), 3U);
  EXPECT_TRUE(log(2).snapshot()->metadata.confState.learners.empty());
  resume(2);
  heartbeat();
  EXPECT_EQ(log(2).snapshot()->metadata.confState.learners, std::vector<NodeId>{4})
      << "the new member needs a snapshot that lists it";
}

// INV-SERVER-2
TEST_F(DriverSnapshots, LeaveADirectoryThatRecoveryAcceptsAtEveryPowerCut) {
  start();
  base::Random random(1);
  int cuts = 0;
  disks_[3].afterEachChange([&] {
    fs::MemoryDisk after = disks_[3].powerCut(random);
    EXPECT_FALSE(recover(after, 3, limits_.segmentSize, {}));
    ++cuts;
  });
  at(3).isApplying = false;
  putMany(6);
  resume(3);
  sendSnapshotToMember3();
  putMany(6);
  disks_[3].afterEachChange([] {});
  EXPECT_GT(cuts, 50);
}

TEST_F(DriverSnapshots, FromALeaderReplaceQueuedEntriesAndAnOlderCapture) {
  start();
  at(3).isApplying = false;
  putMany(6);
  sendSnapshotToMember3();
  sendSnapshotToMember3();
  put("b");
  EXPECT_EQ(log(3).lastIndex(), log(1).lastIndex()) << "appends continue meanwhile";
  const Seen seen = read(3);
  EXPECT_EQ(*seen, std::nullopt);
  resume(3);
  EXPECT_EQ(*seen, at(1).app.text);
  putMany(8);
  EXPECT_GT(snapshotIndex(3), log(3).lastIndex() - 4)
      << "member 3 takes its own snapshots again";
  EXPECT_FALSE(at(3).error);
}

TEST_F(DriverSnapshots, StopTheMemberIfTheyCannotBeRestored) {
  start();
  at(3).app.restoreError = make_error_code(std::errc::io_error);
  sendSnapshotToMember3();
  put("b");
  maintain(3);
  EXPECT_EQ(at(3).error, std::errc::io_error);
  EXPECT_EQ(at(3).app.text, "");
}

TEST_F(DriverSnapshots, AreSentWhenTheirFileIsWrittenWithOrWithoutAReady) {
  limits_.savesAside = true;
  limits_.aside = &aside_;
  start();
  for (const bool hasReady : {false, true}) {
    sendSnapshotToMember3();
    EXPECT_NE(at(3).app.text, at(1).app.text);
    aside_.finish();
    if (hasReady) put("b");
    maintain(1);
    for (int i = 0; i < 3; ++i) {
      aside_.finish();
      heartbeat();
    }
    EXPECT_EQ(at(3).app.text, at(1).app.text);
  }
}

TEST_F(DriverSnapshots, AreSentByANewLeaderAfterItHasRestoredFromTheirFile) {
  start(5);
  at(3).isApplying = false;
  partition({3, 4});
  putMany(10);
  partition({4});
  heartbeat();
  isLost_ = nullptr;
  elect(3);
  EXPECT_FALSE(at(3).error);
  resume(3);
  heartbeat(3);
  heartbeat(3);
  EXPECT_EQ(at(4).app.text, at(1).app.text);
}

// The member's next Ready may contain a MsgSnap for the snapshot before the newest.
TEST_F(DriverSnapshots, AreSavedAtMostOnceBetweenTwoReadies) {
  start(1);
  at(1).isApplying = false;
  putMany(12);
  resume(1);
  const raft::Index first = snapshotIndex(1);
  maintain(1);
  EXPECT_EQ(snapshotIndex(1), first);
  put("a");
  EXPECT_GT(snapshotIndex(1), first);
}

TEST_F(DriverSnapshots, KeepTheEntriesThatTheNodeMayStillRead) {
  limits_.catchUpEntries = 0;
  start(1);
  putMany(3);
  EXPECT_EQ(snapshotIndex(1), log(1).lastIndex());
  EXPECT_EQ(log(1).firstIndex(), log(1).lastIndex()) << "the last Ready committed it";
}

TEST_F(DriverSnapshots, BoundTheLogByBytes) {
  limits_ = {.segmentSize = 1024, .snapshotBytes = 4000, .catchUpBytes = 2000};
  start(1);
  for (int i = 0; i < 50; ++i) {
    put(std::string(1000, 'x'));
    put("clear");
    ASSERT_LT(log(1).lastIndex() - log(1).firstIndex(), 14U);
    ASSERT_LT(diskBytes(), 16'000U);
  }
}

#if STAGE >= PERFORMANCE
TEST_F(DriverSnapshots, AreNotCausedByReplayingTheLog) {
  limits_.snapshotCount = 1000;
  limits_.snapshotBytes = 5000;
  start();
  put(std::string(100'000, 'a'));
  heartbeat();
  const raft::Index before = snapshotIndex(2);
  ASSERT_GT(before, kFirstSnapshot);
  putMany(8, std::string(10'000, 'b'));
  ASSERT_EQ(snapshotIndex(2), before);
  restart(2);
  heartbeat();
  EXPECT_EQ(at(2).app.text.size(), 180'000U);
  EXPECT_EQ(snapshotIndex(2), before);
}

#endif
TEST_F(DriverSnapshots, FreeALongLogOverSeveralTurnsOfTheReadyThread) {
  constexpr int kEntries = 25'000;
  limits_ = {.snapshotCount = kEntries + 2, .catchUpEntries = 0, .segmentSize = 8192};
  start(1);
  const raftpb::Entries emptyEntries(kEntries);
  ASSERT_FALSE(at(1).node->step(
      {.type = MessageType::MsgProp, .from = 1, .entries = emptyEntries}));
  settle();
  ASSERT_FALSE(at(1).node->propose("the entry that makes a snapshot due"));
  while (snapshotIndex(1) == kFirstSnapshot) ASSERT_TRUE(step(1) || applyNext(1));
  EXPECT_LT(log(1).firstIndex(), kEntries / 2U);
  maintain(1);
  maintain(1);
  EXPECT_GE(log(1).firstIndex(), snapshotIndex(1));
}

TEST_F(DriverSnapshots, ReleaseTheDiskOfAnIdleMemberEachTimeItsStateShrinks) {
  limits_ = {.segmentSize = 1024, .snapshotBytes = 2000};
  start(1);
  for (const bool shrinksInBackground : {false, true}) {
    putMany(40, std::string(1000, 'x'));
    EXPECT_GT(diskBytes(), 40'000U);
    if (shrinksInBackground) {
      at(1).app.text.clear();
    } else {
      put("clear");
    }
    int emptyEntries = 0;
    for (int second = 0; second < 10; ++second) {
      maintain(1);
      if (driver(1).needsEmptyEntry()) ++emptyEntries, put("");
    }
    EXPECT_LT(diskBytes(), 4000U);
    EXPECT_LE(emptyEntries, 2);
  }
}

}  // namespace
}  // namespace server::test
