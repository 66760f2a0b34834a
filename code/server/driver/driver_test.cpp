// Tests the Driver with applications that fall behind: Readies, reads, limits and
// formats.
#include "server/testing/driver_test.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "csp/select.hpp"
#if STAGE >= PLANTED_BUGS
#include "raft/confchange/entry.hpp"
#include "rafthttp/merge.hpp"
#include "server/version/etcd_snapshot.hpp"
#endif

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

// A restart discards what the log has only buffered, as SIGKILL does.
TEST_F(Drivers, ElectTheLastVoterIfItRestartsRightAfterTheRemoval) {
  for (const NodeId last : {1U, 2U}) {  // the leader, and the follower
    up_.clear();
    disks_.clear();
    start(2);
    at(last).isApplying = false;  // or a snapshot would fsync the commit index
    change(ConfChangeType::ConfChangeRemoveNode, 3 - last);
    ASSERT_TRUE(at(3 - last).member->isRemoved());
    up_.erase(3 - last);
    restart(last);
    settle();
    elect(last);
    EXPECT_EQ(driver(last).lead(), last);
  }
}

TEST_F(Drivers, FsyncOnlyTheCommitOfTheSecondVotersRemovalAndBeforeAnnouncingIt) {
  start(2);
  int acknowledgements = 0;
  isLost_ = [&](const raftpb::Message& m) {
    if (m.type == MessageType::MsgAppResp && ++acknowledgements == 2) {
      disks_[1].failNextSync();
    }
    return false;
  };
  int changes = 0;
  disks_[1].afterEachChange([&] { changes += acknowledgements; });
  put("bread");
  EXPECT_EQ(changes, 0) << "the leader has written after the acknowledgement";
  change(ConfChangeType::ConfChangeRemoveNode, 2);
  EXPECT_EQ(at(1).error, std::errc::io_error);
  EXPECT_FALSE(at(2).member->isRemoved());
  disks_[1].afterEachChange([] {});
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

#if STAGE >= PLANTED_BUGS
// One Driver without a node. The tests build Readies that are hard to get from a node.

using raft::Ready;
using raftpb::Entries;
using raftpb::Entry;

const raftpb::ConfState kVoters = {.voters = {1, 2}};
const std::string kMembers = R"({"members":[{"id":1},{"id":2}]})";

Entry entry(raft::Index index, const std::string& data = "a", raft::Term term = 1) {
  return {.term = term, .index = index, .data = data};
}

// Returns the entry that adds a member that has already started.
Entry addition(raft::Index index, NodeId id) {
  const MemberInfo member{id, "", {base::text("http://", id)}, {"http://clients"}};
  Entry change = raft::confchange::entryOf(
      raftpb::ConfChange{.nodeId = id, .context = toJson(member)});
  change.term = 1;
  change.index = index;
  return change;
}

Ready committing(const Entries& entries) {
  return {.hardState = raft::HardState{entries.back().term, 0, entries.back().index},
          .entries = entries,
          .committedEntries = entries};
}

// Member 1 of two voters, with a snapshot at index 10.
class DriverReadies : public testing::Test {
 protected:
  void open(const Entries& written = {}) {
    own_.reset();
    disk_ = fs::MemoryDisk();
    {
      auto storage = *snap::DiskStorage::create(disk_, "member 1", 1024);
      const raftpb::Snapshot snapshot{rafthttp::merge({kMembers, ""}), {kVoters, 10, 1}};
      ASSERT_FALSE(storage.save({.term = 1, .commit = 10}, written, snapshot));
    }
    own_ = std::make_unique<Process>();
    own_->app.newest = 2;
    own_->member.emplace(*Member::open(disk_, 1, own_->state, limits_));
    const Driver::Hooks hooks{
        .send = [](const raftpb::Message&) {},
        .applyConfChange = [this](const auto&) { return raftsMembers_; },
        .readIndex = [this](const base::Bytes& context) { readContext_ = context; },
        .onMembersChanged = [this] { hooks_ += "members "; },
        .onNewFormat = [this] { hooks_ += "format "; },
        .wakeDriver = [this] { hooks_ += "wake "; }};
    own_->driver =
        *Driver::open(*own_->member, own_->cluster, own_->state, limits_, hooks, {});
  }

  Driver& driver() { return *own_->driver; }
  raft::Index snapshotIndex() { return driver().log().snapshot()->metadata.index; }

  void applyAll() {
    while (driver().applier().runNext() == Result(true)) {
    }
  }

  // Processes `rd`, runs the applier, and saves a snapshot that has become due.
  void run(const Ready& rd) {
    EXPECT_FALSE(driver().process(rd));
    for (int round = 0; round < 2; ++round) {
      applyAll();
      EXPECT_FALSE(driver().maintain());
    }
  }

  Ready receiving(raft::Index index, const std::string& members = kMembers) {
    const auto snapshot = std::make_shared<const raftpb::Snapshot>(
        raftpb::Snapshot{rafthttp::merge({members, "leader's"}), {kVoters, index, 1}});
    EXPECT_TRUE(
        driver().admit({.type = MessageType::MsgSnap, .snapshot = snapshot}).isAccepted);
    return {.hardState = raft::HardState{.term = 1, .commit = index},
            .snapshot = snapshot};
  }

  // Starts a read, and returns the Ready that confirms it.
  Ready readAt(raft::Index index) {
    driver().addRead([this] { seen_ = own_->app.text; });
    driver().startReads();
    return {.readStates = {{index, readContext_}}};
  }

  std::string startedIds() {
    std::string ids;
    for (const MemberInfo& member : driver().startedMembers()) {
      if (member.isPromoted) ids += base::text(member.id, " ");
    }
    return ids;
  }

  void lead() {
    Ready rd = committing({entry(11, "", 2)});
    rd.softState = raft::SoftState{1, raft::StateType::StateLeader};
    run(rd);
  }

  bool confirmsLeadership() {
    return driver().tryConfirmLeadership([] {});
  }

  struct Process {
    Cluster cluster;
    CountedText app;
    State state{cluster, app};
    std::optional<Member> member;
    std::unique_ptr<Driver> driver;
  };

  Limits limits_{.segmentSize = 1024};
  raftpb::ConfState raftsMembers_ = kVoters;  // empty if a snapshot overtakes a change
  base::Bytes readContext_;
  std::string hooks_;
  std::string seen_ = "nothing";
  fs::MemoryDisk disk_;
  std::unique_ptr<Process> own_;
};

TEST_F(DriverReadies, NotifiesItsOwnerOfNewMembersAndOfANewFormat) {
  open();
  run(committing({entry(11)}));
  EXPECT_EQ(hooks_, "");
  run(committing({addition(12, 3), entry(13, rafthttp::markOf(2))}));
  EXPECT_EQ(hooks_, "format members ");
  run(committing({entry(14, rafthttp::markOf(2))}));
  run(receiving(20));
  EXPECT_EQ(hooks_, "format members members ");
  EXPECT_EQ(own_->cluster.members().size(), 2U);
}

TEST_F(DriverReadies, KnowsStartedMembersFromItsLogUntilASnapshotReplacesTheLog) {
  open({addition(11, 3)});
  EXPECT_EQ(startedIds(), "3 ");
  run({.entries = {addition(12, 4)}});
  EXPECT_EQ(startedIds(), "3 4 ");
  run(receiving(20, R"({"members":[{"id":1},{"id":2,"clientURLs":["http://two"]}]})"));
  EXPECT_EQ(startedIds(), "2 ");
}

TEST_F(DriverReadies, EnqueuesBeforeTheWriteOnlyOrdinaryEntriesOfEarlierReadies) {
  struct Case {
    Entries committed;
    Entries written;
    bool isEnqueued;
  };
  const std::vector<Case> cases = {{{entry(11)}, {entry(12)}, true},
                                   {{entry(11)}, {}, true},
                                   {{entry(11), entry(12)}, {entry(12)}, false},
                                   {{addition(11, 3)}, {entry(12)}, false}};
  for (std::size_t i = 0; i < cases.size(); ++i) {
    const auto& [committed, written, isEnqueued] = cases[i];
    open({committed.front()});
    disk_.failNextSync();
    const raft::HardState state{.term = 2, .commit = committed.back().index};
    EXPECT_TRUE(driver().process(
        {.hardState = state, .entries = written, .committedEntries = committed}));
    EXPECT_EQ(driver().applier().queuedBytes() > 0, isEnqueued) << i;
  }
}

TEST_F(DriverReadies, ReleasesAConfirmedReadBeforeItWritesTheSameReady) {
  open();
  Ready rd = readAt(10);
  rd.entries = {entry(11)};
  disk_.failNextSync();
  EXPECT_TRUE(driver().process(rd));
  EXPECT_EQ(seen_, "");
}

TEST_F(DriverReadies, ReadsAndSnapshotsWaitForTheSnapshotThatOvertookAChange) {
  limits_.snapshotCount = 1;
  for (const bool isFirst : {false, true}) {
    open();
    seen_ = "nothing";
    raftsMembers_ = {};
    run(committing(isFirst ? Entries{addition(11, 3), entry(12)}
                           : Entries{entry(11), addition(12, 3), entry(13)}));
    run(readAt(10));
    EXPECT_EQ(own_->app.text, isFirst ? "" : "a");
    EXPECT_EQ(seen_, "nothing");
    EXPECT_EQ(snapshotIndex(), 10U);
    run(receiving(20));
    EXPECT_EQ(seen_, "leader's");
    EXPECT_EQ(snapshotIndex(), 20U);
  }
}

TEST_F(DriverReadies, ClusterEntriesAfterAnOvertakenChangeAreSkipped) {
  limits_.isEtcdMember = true;
  open();
  raftsMembers_ = {};
  run(committing({entry(11, versionEntry({3, 5}, 1)), addition(12, 3),
                  entry(13, versionEntry({3, 6}, 2))}));
  EXPECT_EQ(own_->cluster.version().minor, 5);
}

TEST_F(DriverReadies, OnlyAnEtcdMemberRejectsTheKeysOfTheV2Api) {
  const std::string tree = R"({"Root":{"Children":{"1":{"Children":{"k":{}}}}}})";
  for (const bool isEtcdMember : {false, true}) {
    limits_.isEtcdMember = isEtcdMember;
    const Error expected = isEtcdMember ? errorOf(Unsupported::V2Keys) : Error();
    open();
    EXPECT_EQ(driver().process(committing({entry(11, "\x12\x03PUT\x1a\x04/1/k")})),
              expected);
    EXPECT_EQ(driver().process(receiving(20, tree)), expected);
    EXPECT_EQ(snapshotIndex(), isEtcdMember ? 10U : 20U);
  }
}

TEST_F(DriverReadies, QueueIsFullAtExactlyItsLimit) {
  limits_.maxApplyQueueBytes = bytesOf({entry(11), entry(12)});
  open();
  ASSERT_FALSE(driver().process(committing({entry(11)})));
  EXPECT_TRUE(driver().acceptsProposals());
  ASSERT_FALSE(driver().process(committing({entry(12)})));
  EXPECT_FALSE(driver().acceptsProposals());
  EXPECT_TRUE(driver().admit({.type = MessageType::MsgSnap}).isAccepted);
  EXPECT_TRUE(
      driver().admit({.type = MessageType::MsgReadIndex, .entries = {{}}}).isAccepted);
}

TEST_F(DriverReadies, OnlyALeadersMessageStartsATermForProposals) {
  for (const MessageType type : {MessageType::MsgApp, MessageType::MsgHeartbeat,
                                 MessageType::MsgSnap, MessageType::MsgVote}) {
    open();
    driver().admit({.type = type, .term = 2});
    driver().admit({.type = type, .term = 1});
    const auto over = driver().termIsOver();
    run(committing({entry(11, "", 2)}));
    EXPECT_EQ(csp::select(csp::recv(over, [] { return true; }),
                          csp::otherwise([] { return false; })),
              type == MessageType::MsgVote)
        << name(type);
  }
}

TEST_F(DriverReadies, AcknowledgementProvesNoLossToAFollowerOrIfItRejects) {
  raftpb::Message m{.type = MessageType::MsgAppResp, .from = 2, .term = 2, .index = 99};
  open();
  run(committing({entry(11, "", 2)}));
  EXPECT_TRUE(driver().admit(m).isAccepted);
  open();
  lead();
  m.reject = true;
  EXPECT_TRUE(driver().admit(m).isAccepted);
  m.reject = false;
  EXPECT_EQ(driver().admit(m).lossEvidence.value_or(""),
            "member 2 has committed entry 99, but this member leads term 2 and its log "
            "ends at entry 11");
}

TEST_F(DriverReadies, StateInAFileCannotBeBackedUp) {
  open();
  own_->app.usesFile = true;
  Error error;
  driver().addBackup([&](const Result<raftpb::Snapshot>& r) { error = r.error(); });
  run(readAt(10));
  EXPECT_EQ(error, std::errc::not_supported);
}

TEST_F(DriverReadies, CountsTheEntriesForASnapshotFromTheLeadersSnapshotOn) {
  limits_.snapshotCount = 2;
  open();
  run(committing({entry(11)}));
  run(receiving(20));
  run(committing({entry(21)}));
  EXPECT_EQ(snapshotIndex(), 20U);
  hooks_.clear();
  run(committing({entry(22)}));
  EXPECT_EQ(snapshotIndex(), 22U);
  EXPECT_EQ(hooks_, "wake ");
  EXPECT_FALSE(driver().needsEmptyEntry());
}

TEST_F(DriverReadies, NewMemberNeedsASnapshotOnceTheLogIsCompacted) {
  open();
  raftsMembers_ = {.voters = {1, 2, 3}};
  run(committing({addition(11, 3)}));
  EXPECT_TRUE(driver().log().snapshot()->metadata ==
              (raftpb::SnapshotMetadata{raftsMembers_, 11, 1}));
}

TEST_F(DriverReadies, CaptureThatALeadersSnapshotHasOvertakenIsDiscarded) {
  limits_.snapshotCount = 1;
  open();
  ASSERT_FALSE(driver().process(committing({entry(11)})));
  run(receiving(20));
  EXPECT_EQ(snapshotIndex(), 20U);
  run(committing({entry(21)}));
  EXPECT_EQ(snapshotIndex(), 21U);
  EXPECT_EQ(own_->app.text, "leader'sa");
}

TEST_F(DriverReadies, TakesNoSnapshotIfTheLimitsForbidIt) {
  limits_.snapshotCount = 1;
  limits_.makesSnapshots = false;
  open();
  run(committing({entry(11)}));
  EXPECT_EQ(snapshotIndex(), 10U);
}

TEST_F(DriverReadies, FailedSnapshotStopsTheMemberAndItsFastReads) {
  limits_.readsAside = true;
  limits_.snapshotCount = 2;
  open();
  lead();
  ASSERT_FALSE(driver().process(committing({entry(12, "a", 2)})));
  applyAll();
  EXPECT_TRUE(confirmsLeadership());
  disk_.failNextSync();
  EXPECT_EQ(driver().maintain(), std::errc::io_error);
  EXPECT_FALSE(confirmsLeadership());
}

TEST_F(DriverReadies, FailedWriteOfALeadersSnapshotRestoresNothing) {
  for (const bool usesFile : {false, true}) {
    open();
    own_->app.usesFile = usesFile;
    disk_.failNextSync();
    EXPECT_EQ(driver().process(receiving(20)), std::errc::io_error);
    applyAll();
    EXPECT_EQ(own_->app.text + hooks_, "");
  }
}

TEST_F(DriverReadies, FastReadsContinueDuringAWriteUnlessTheReadyMayEndThem) {
  limits_.readsAside = true;
  const Ready newEntry{.entries = {entry(12, "a", 2)}};
  Ready hidingAChange = committing({entry(12, "a", 2), entry(13, "a", 2)});
  hidingAChange.committedEntries.pop_back();
  Ready withoutEntries = committing({entry(12, "a", 2)});
  withoutEntries.committedEntries.clear();
  Ready changing = committing({addition(12, 3)});
  changing.hardState->term = 2;
  const std::vector<std::pair<Ready, bool>> continues = {
      {newEntry, true},
      {committing({entry(12, "a", 2)}), true},
      {committing({entry(12, "a", 3)}), false},
      {{.softState = raft::SoftState(), .entries = newEntry.entries}, false},
      {hidingAChange, false},
      {withoutEntries, false},
      {changing, false}};
  for (std::size_t i = 0; i < continues.size(); ++i) {
    open();
    lead();
    std::optional<bool> isOpen;
    disk_.afterEachChange([&] { isOpen = confirmsLeadership(); });
    EXPECT_FALSE(driver().process(continues[i].first));
    disk_.afterEachChange([] {});
    EXPECT_TRUE(isOpen == continues[i].second) << i;
  }
}
#endif

}  // namespace
}  // namespace server::test
