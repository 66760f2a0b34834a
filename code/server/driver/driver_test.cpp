// The Driver with applications that fall behind: Readies, reads, limits and formats.
#include "server/testing/driver_test.hpp"

#include "csp/select.hpp"

namespace server::test {
namespace {

using raftpb::ConfChangeType;

bool isClosed(const csp::RecvChannel<csp::Unit>& channel) {
  return csp::select(csp::recv(channel, [] { return true; }),
                     csp::otherwise([] { return false; }));
}

TEST_F(Drivers, CommitElectAndChangeMembersWhileNoApplicationRuns) {
  start();
  for (const NodeId id : {1U, 2U, 3U}) at(id).isApplying = false;
  put("a");
  change(ConfChangeType::ConfChangeAddLearnerNode, 4);
  change(ConfChangeType::ConfChangeRemoveNode, 4);
  elect(2);
  put("b", 2);
  for (const NodeId id : {1U, 2U, 3U}) {
    EXPECT_EQ(driver(id).lead(), 2U);
    EXPECT_TRUE(at(id).cluster.isIdRemoved(4));
    EXPECT_EQ(at(id).app.text, "");
    resume(id);
    EXPECT_EQ(at(id).app.text, "ab");
  }
}

TEST_F(Drivers, ApplyQueuedEntriesAfterACrash) {
  start();
  at(2).isApplying = false;
  put("a");
  put("b");
  restart(2);
  heartbeat();
  EXPECT_EQ(at(2).app.text, "ab");
}

TEST_F(Drivers, EnqueueWrittenEntriesBeforeTheNextFsync) {
  start(1);
  EXPECT_FALSE(at(1).node->propose("a"));
  step(1);
  EXPECT_FALSE(at(1).node->propose("b"));
  std::optional<std::uint64_t> queuedAtFirstWrite;
  disks_[1].afterEachChange([&] {
    if (!queuedAtFirstWrite) queuedAtFirstWrite = driver(1).applier().queuedBytes();
  });
  step(1);
  disks_[1].afterEachChange([] {});
  EXPECT_GT(queuedAtFirstWrite, 0U);
}

TEST_F(Drivers, DoNotEnqueueEntriesThatTheDiskHasRejected) {
  start();
  partition({3});
  put("a");
  isLost_ = nullptr;
  disks_[3].failNextSync();
  heartbeat();
  EXPECT_EQ(at(3).error, std::errc::io_error);
  EXPECT_EQ(at(3).app.text, "");
}

// INV-SERVER-3
TEST_F(Drivers, ReleaseAReadOnlyWhenTheApplicationHasCaughtUp) {
  start();
  std::string expected;
  for (const NodeId id : {1U, 2U, 1U, 2U}) {
    at(id).isApplying = false;
    put("a");
    expected += "a";
    const Seen seen = read(id);
    EXPECT_EQ(*seen, std::nullopt);
    resume(id);
    EXPECT_EQ(*seen, expected);
  }
}

TEST_F(Drivers, ReleaseAReadOnlyWhenTheLogHasCaughtUp) {
  start();
  isLost_ = [](auto& m) { return m.to == 3 && m.type == MessageType::MsgApp; };
  put("a");
  const Seen seen = read(3);
  EXPECT_EQ(*seen, std::nullopt);
  isLost_ = nullptr;
  heartbeat();
  EXPECT_EQ(*seen, "a");
}

TEST_F(Drivers, RetryALostReadAndThenStartTheNextOne) {
  start();
  partition({2});
  const Seen first = read(2);
  isLost_ = nullptr;
  const Seen second = read(2);
  EXPECT_EQ(*second, std::nullopt);
  driver(2).retryReads();
  settle();
  EXPECT_EQ(*first, "");
  EXPECT_EQ(*second, "");
}

TEST_F(Drivers, BackUpTheMembersAndTheStateOfTheSameIndex) {
  start();
  at(1).isApplying = false;
  put("a");
  const raft::Index index = log(1).lastIndex();
  raftpb::Snapshot backup;
  driver(1).addBackup([&](Result<raftpb::Snapshot> result) { backup = *result; });
  driver(1).startReads();
  settle();
  change(ConfChangeType::ConfChangeAddLearnerNode, 4);
  put("b");
  resume(1);
  Process restored;
  restored.state.restore(backup.data);
  EXPECT_EQ(backup.metadata.index, index);
  EXPECT_EQ(backup.metadata.term, driver(1).term());
  EXPECT_EQ(restored.app.text, "a");
  EXPECT_EQ(restored.cluster.members().size(), 3U);
}

TEST_F(Drivers, SkipABackupWhoseCallerHasGivenUp) {
  start();
  at(1).isApplying = false;
  const auto [ctx, cancel] = csp::withCancel({});
  int backups = 0;
  driver(1).addBackup([&](const auto&) { ++backups; }, ctx);
  driver(1).addBackup([&](const auto&) { backups += 10; });
  driver(1).startReads();
  settle();
  cancel();
  resume(1);
  EXPECT_EQ(backups, 10);
}

TEST_F(Drivers, DropAppendsButNotVotesWhileTheQueueIsFullAndThenRecover) {
  limits_.maxApplyQueueBytes = 1000;
  start();
  for (const NodeId leader : {1U, 2U}) {
    at(3).isApplying = false;
    for (int i = 0; i < 10; ++i) put(std::string(500, 'x'), leader);
    EXPECT_FALSE(driver(3).acceptsProposals());
    EXPECT_LT(driver(3).applier().queuedBytes(), 2000U);
    EXPECT_LT(log(3).lastIndex(), log(leader).lastIndex());
    for (const auto type : {MessageType::MsgHeartbeat, MessageType::MsgVote,
                            MessageType::MsgAppResp, MessageType::MsgApp}) {
      EXPECT_TRUE(driver(3).admit({.type = type}).isAccepted);
    }
    EXPECT_FALSE(driver(3).admit({.type = MessageType::MsgProp}).isAccepted);
    resume(3);
    heartbeat(leader);
    EXPECT_EQ(at(3).app.text, at(leader).app.text);
    EXPECT_EQ(driver(3).applier().queuedBytes(), 0U);
    elect(2);
  }
}

TEST_F(Drivers, EndATermOnlyWhenAnEntryOfTheNextIsApplied) {
  start();
  const auto over = driver(3).termIsOver();
  put("a");
  at(3).isApplying = false;
  elect(2);
  EXPECT_FALSE(isClosed(over));
  resume(3);
  EXPECT_TRUE(isClosed(over));
  EXPECT_FALSE(isClosed(driver(3).termIsOver()));
}

// The node accepts proposals for the new leader before the driver gets the Ready.
TEST_F(Drivers, KnowANewLeadersTermBeforeItsReady) {
  start();
  partition({3});
  elect(2);
  deliver(
      {.type = MessageType::MsgHeartbeat, .to = 3, .from = 2, .term = driver(2).term()});
  const auto over = driver(3).termIsOver();
  isLost_ = nullptr;
  heartbeat(2);
  ASSERT_EQ(driver(3).applier().progress().applied, log(2).lastIndex());
  EXPECT_FALSE(isClosed(over));
}

TEST_F(Drivers, ReportAHeartbeatOrAnAcknowledgementThatProvesALoss) {
  start();
  const raft::Term term = driver(1).term();
  const raft::Index beyond = log(1).lastIndex() + 1;
  const Driver::Admission heartbeat = driver(2).admit(
      {.type = MessageType::MsgHeartbeat, .from = 1, .term = term, .commit = beyond});
  EXPECT_TRUE(heartbeat.lossEvidence && !heartbeat.isAccepted);
  const Driver::Admission acknowledgement = driver(1).admit(
      {.type = MessageType::MsgAppResp, .from = 2, .term = term, .index = beyond});
  EXPECT_TRUE(acknowledgement.lossEvidence && !acknowledgement.isAccepted);
}

class DriversWithFormats : public Drivers {
 protected:
  DriversWithFormats() {
    newestFormat_ = 2;
    limits_.snapshotCount = 2;
    limits_.catchUpEntries = 0;
    start();
  }

  // Member 3 misses the new format's entry, and the others compact it away.
  void activateWithoutMember3() {
    partition({3});
    put(rafthttp::markOf(2));
    for (int i = 0; i < 4; ++i) put("a");
    isLost_ = [](auto& m) { return m.to == 3 && !m.entries.empty(); };
  }
};

TEST_F(DriversWithFormats, ActivateAFormatOnlyIfEveryMemberReportsThatItReadsIt) {
  const std::string old = "3.6.0+raftkv";
  const std::string updated = rafthttp::withFormats(old, 1);
  EXPECT_EQ(driver(1).newFormatEntry({updated, old}), std::nullopt);
  EXPECT_EQ(driver(1).newFormatEntry({updated, ""}), std::nullopt)
      << "one member is down";
  EXPECT_EQ(driver(2).newFormatEntry({updated, updated}), std::nullopt)
      << "only the leader proposes a format";
  put(driver(1).newFormatEntry({updated, updated}).value());
  for (const NodeId id : {1U, 2U, 3U}) EXPECT_EQ(driver(id).format(), 2U);
  EXPECT_FALSE(driver(1).wantsNewFormat());
}

TEST_F(DriversWithFormats, RecordTheFormatOfALeadersSnapshot) {
  activateWithoutMember3();
  EXPECT_EQ(driver(3).format(), 1U);
  heartbeat();
  ASSERT_GT(snapshotIndex(3), kFirstSnapshot);
  EXPECT_EQ(driver(3).format(), 2U);
  EXPECT_EQ(at(3).member->format(), 2U);
}

TEST_F(DriversWithFormats, StopAtASnapshotThatTheyCannotRead) {
  newestFormat_ = 1;
  restart(3);
  activateWithoutMember3();
  heartbeat();
  EXPECT_EQ(at(3).error, rafthttp::newerFormat(2));
  EXPECT_EQ(snapshotIndex(3), kFirstSnapshot);
}

}  // namespace
}  // namespace server::test
