// Reads, replays and writes directories in memory. tools/book/lab/api/converting.py does
// the same with real etcd members.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "backend/schema.hpp"
#include "etcdserver/convert/fixtures_test.hpp"
#include "etcdserver/convert/replay.hpp"
#include "etcdserver/convert/target.hpp"
#include "fs/flaky_disk_test.hpp"
#include "fs/memory_disk.hpp"
#include "server/recovery/recovery.hpp"
#include "wal/files.hpp"

namespace etcdserver::convert {
namespace {

using raftpb::ConfChangeType;
using testing::ElementsAre;
using testing::HasSubstr;

class Conversion : public testing::Test {
 protected:
  // Writes etcd's files for `history`, which is committed up to `commit`.
  void stopEtcd(raft::Index snapshot, raft::Index database, raft::Index commit) {
    history.writeEtcdFiles(snapDisk, logDisk, snapshot, database,
                           {.term = 3, .vote = 2, .commit = commit});
  }

  // Converts etcd's files into `result`, and returns the cause of a rejection.
  std::string fromEtcd() {
    const auto before = std::tuple(filesIn(snapDisk), filesIn(logDisk));
    std::string cause = causeOf(Direction::FromEtcd, [&](Source& source) {
      return readEtcd({snapDisk, "snap"}, {logDisk, "wal"}, source);
    });
    EXPECT_TRUE(std::tuple(filesIn(snapDisk), filesIn(logDisk)) == before);
    return cause;
  }

  // Converts raftetcd's files into `result`, and returns the cause of a rejection.
  std::string toEtcd() {
    const auto before = filesIn(ownDisk);
    std::string cause = causeOf(Direction::ToEtcd, [&](Source& source) {
      return readRaftetcd({ownDisk, "own"}, source, kTestSegmentSize);
    });
    EXPECT_TRUE(filesIn(ownDisk) == before);
    return cause;
  }

  // Returns the state in the database of `result`.
  apply::State state() const {
    fs::MemoryDisk disk;
    const fs::FilePtr file = *disk.create("db");
    mustSucceed(result.saveDb(*file));
    return backend::contentsOf(*backend::load(*file))->state;
  }

  static void overwrite(fs::Directory& disk, const std::string& name, std::size_t at,
                        const std::string& bytes) {
    mustSucceed((*disk.open(name))->write(at, bytes));
  }

  // Appends the beginning of a record of 4,096 bytes to the first segment.
  static void tearLog(fs::Directory& disk) {
    const server::LogScan scan = *server::scanLog(disk);
    overwrite(disk, scan.segment, scan.validBytes, {"\0\x10\0\0\0\0\0\0\x08\x02", 10});
  }

  TestHistory history;
  fs::MemoryDisk snapDisk, logDisk, ownDisk;
  Replayed result;
  bool hadTornTail = false;

 private:
  template <class Read>
  std::string causeOf(Direction direction, const Read& read) {
    Source source;
    result = {};
    MaybeProblem problem = read(source);
    if (!problem) problem = replay(source, direction, result);
    hadTornTail = source.hasTornTail;
    return problem ? problem->cause : "";
  }
};

TEST_F(Conversion, AppliesEachCommittedEntryOnceAndKeepsTheOthers) {
  const raft::Index snapshot = history.put();
  const raft::Index database = history.put();
  const raft::Index commit = history.put();
  history.put();
  stopEtcd(snapshot, database, commit);
  ASSERT_EQ(fromEtcd(), "");
  EXPECT_EQ(result.identity, kTestIdentity);
  EXPECT_EQ(result.hardState,
            (raftpb::HardState{.term = 3, .vote = 2, .commit = commit}));
  EXPECT_EQ(result.entries,
            raftpb::Entries(history.entries.end() - 3, history.entries.end()));
  EXPECT_EQ(result.snapshot.metadata.index, commit);
  EXPECT_EQ(state().consistentIndex, commit);
  EXPECT_EQ(state().kv.currentRev(), 4);
}

TEST_F(Conversion, RoundTripKeepsTheLogAndTheDataAcrossSeveralSegments) {
  history.request(etcdserverpb::LeaseGrantRequest{.ttl = 60, .id = 7});
  history.append({.data = etcdserverpb::marshal(etcdserverpb::InternalRaftRequest{
                      .auth = etcdserverpb::AuthUserAddRequest{.name = "alice",
                                                               .password = "plain"}})});
  for (int i = 0; i < 40; ++i) history.put(std::string(1000, 'v'));
  const raft::Index commit = history.request(
      etcdserverpb::AlarmRequest{.action = etcdserverpb::AlarmAction::Activate,
                                 .memberId = 1,
                                 .alarm = etcdserverpb::AlarmType::NoSpace});
  for (int i = 0; i < 40; ++i) history.put(std::string(1000, 'w'));
  stopEtcd(0, 4, commit);
  ASSERT_EQ(fromEtcd(), "");
  EXPECT_EQ(result.entries, history.entries);
  const Replayed first = result;

  ASSERT_FALSE(writeRaftetcd(result, ownDisk, kTestSegmentSize));
  EXPECT_GT(wal::segmentsIn(ownDisk)->size(), 3U);
  EXPECT_THAT(server::diagnose(ownDisk, 1, kTestSegmentSize)->warnings, ElementsAre());
  ASSERT_EQ(toEtcd(), "");
  snapDisk = {};
  logDisk = {};
  ASSERT_FALSE(writeEtcd(result, snapDisk, logDisk, kTestSegmentSize));
  ASSERT_EQ(fromEtcd(), "");
  EXPECT_EQ(result.identity, first.identity);
  EXPECT_EQ(result.hardState, first.hardState);
  EXPECT_EQ(result.members, first.members);
  EXPECT_EQ(result.entries,
            raftpb::Entries(history.entries.end() - 40, history.entries.end()));
  EXPECT_EQ(result.contents, "1 keys at revision 41, 1 leases, 1 users, 1 alarms");
}

TEST_F(Conversion, DatabaseAheadOfTheSavedCommitIndexRaisesIt) {
  const raft::Index commit = history.put();
  const raft::Index database = history.put();
  stopEtcd(0, database, commit);
  ASSERT_EQ(fromEtcd(), "");
  EXPECT_EQ(result.hardState.commit, database);
  EXPECT_EQ(state().consistentIndex, database);
}

TEST_F(Conversion, EntryOfALaterTermThanTheHardStateRaisesTheTermAndClearsTheVote) {
  history.writeEtcdFiles(snapDisk, logDisk, 0, 2, {.term = 1, .vote = 2, .commit = 2});
  ASSERT_EQ(fromEtcd(), "");
  EXPECT_EQ(result.hardState, (raftpb::HardState{.term = 2, .commit = 2}));
}

TEST_F(Conversion, UsesTheReceivedDatabaseOnlyIfTheLogRecordsItsSnapshot) {
  history.put();
  const raft::Index snapshot = history.put();
  stopEtcd(snapshot, 3, snapshot);
  EXPECT_THAT(fromEtcd(), HasSubstr("snap/db ends at entry 3, before the snapshot"));
  history.writeDatabase(snapDisk, wal::hex(snapshot) + ".snap.db", snapshot);
  const raft::Index unrecorded = history.put();
  history.writeDatabase(snapDisk, wal::hex(unrecorded) + ".snap.db", unrecorded);
  ASSERT_EQ(fromEtcd(), "");
  EXPECT_EQ(state().kv.currentRev(), 3);
}

TEST_F(Conversion, TornTailIsLeftOutAndStaysInTheSource) {
  const raft::Index last = history.put();
  stopEtcd(0, 3, last);
  tearLog(logDisk);
  ASSERT_EQ(fromEtcd(), "");
  EXPECT_TRUE(hadTornTail);
  ASSERT_FALSE(writeRaftetcd(result, ownDisk, kTestSegmentSize));
  tearLog(ownDisk);
  ASSERT_EQ(toEtcd(), "");
  EXPECT_TRUE(hadTornTail);
  EXPECT_EQ(result.hardState.commit, last);
}

TEST_F(Conversion, LearnerStaysALearner) {
  history.entries.clear();
  history.change(ConfChangeType::ConfChangeAddNode, 2);
  stopEtcd(0, 1, history.change(ConfChangeType::ConfChangeAddLearnerNode, 1));
  ASSERT_EQ(fromEtcd(), "");
  EXPECT_THAT(result.snapshot.metadata.confState.voters, ElementsAre(2));
  EXPECT_THAT(result.snapshot.metadata.confState.learners, ElementsAre(1));
}

TEST_F(Conversion, SecondLearnerIsDecidedByEtcdsDatabaseOrLeftInTheLog) {
  const raft::Index first = history.change(ConfChangeType::ConfChangeAddLearnerNode, 3);
  const raft::Index second = history.change(ConfChangeType::ConfChangeAddLearnerNode, 4);
  for (const auto& [maxLearners, database, learners] :
       {std::tuple(1, second, 1U), std::tuple(2, second, 2U), std::tuple(2, first, 1U)}) {
    snapDisk = {};
    logDisk = {};
    history.maxLearners = maxLearners;
    stopEtcd(0, database, second);
    ASSERT_EQ(fromEtcd(), "");
    EXPECT_EQ(result.snapshot.metadata.index, database);
    EXPECT_EQ(result.snapshot.metadata.confState.learners.size(), learners);
  }
}

TEST_F(Conversion, RejectsARunningMemberAndKeepsAStoppedOneFromStarting) {
  stopEtcd(0, 3, 3);
  const std::string segment = wal::nameOf({});
  Source source;
  ASSERT_FALSE(readEtcd({snapDisk, "snap"}, {logDisk, "wal"}, source));
  EXPECT_EQ(logDisk.open(segment).error(), std::errc::device_or_resource_busy);
  Source second;
  EXPECT_EQ(
      readEtcd({snapDisk, "snap"}, {logDisk, "wal"}, second).value_or(Problem()).cause,
      "wal is in use");
  history.writeRaftetcdFiles(ownDisk, 3);
  const auto lock = ownDisk.create("lock");
  EXPECT_EQ(readRaftetcd({ownDisk, "own"}, second).value_or(Problem()).cause,
            "own is in use");
}

TEST_F(Conversion, RejectsEachDamagedFileOfEtcd) {
  stopEtcd(3, 3, history.put());
  const std::string snapshot = wal::hex(2) + "-" + wal::hex(3) + ".snap";
  overwrite(snapDisk, snapshot, 40, "damage");
  EXPECT_THAT(fromEtcd(), HasSubstr(snapshot + " is missing or damaged"));
  mustSucceed((*snapDisk.open("db"))->resize(9000));
  EXPECT_THAT(fromEtcd(), HasSubstr("snap/db: the database is damaged"));
  mustSucceed(snapDisk.remove("db"));
  EXPECT_THAT(fromEtcd(), HasSubstr("snap/db is missing"));
  overwrite(logDisk, wal::nameOf({}), 100, "damage");
  EXPECT_THAT(fromEtcd(), HasSubstr("the record is corrupt"));
  logDisk = {};
  EXPECT_THAT(fromEtcd(), HasSubstr("contains no write-ahead log"));
  history.writeLog(logDisk, "member 1", 0, {.term = 2, .commit = 3});
  EXPECT_THAT(fromEtcd(), HasSubstr("was not written by etcd"));
}

TEST_F(Conversion, RejectsADatabaseThatIsAheadOfTheLog) {
  stopEtcd(0, 3, 3);
  mustSucceed(snapDisk.remove("db"));
  history.writeDatabase(snapDisk, "db", history.put());
  EXPECT_THAT(fromEtcd(), HasSubstr("ends at entry 3, but entry 4 was committed"));
}

TEST_F(Conversion, RejectsDamagedFilesOfRaftetcd) {
  stopEtcd(3, 3, history.put());
  ASSERT_EQ(fromEtcd(), "");
  ASSERT_FALSE(writeRaftetcd(result, ownDisk, kTestSegmentSize));
  overwrite(ownDisk, wal::hex(2) + "-" + wal::hex(4) + ".snap.db", 5000, "damage");
  EXPECT_THAT(toEtcd(), HasSubstr("the snapshot or its database file is damaged"));
  overwrite(ownDisk, "identity", 0, "?");
  EXPECT_THAT(toEtcd(), HasSubstr("identity is missing or damaged"));
}

TEST_F(Conversion, RejectsV2KeysInTheSnapshotAndInTheLog) {
  stopEtcd(3, 3, 3);
  mustSucceed(snap::Snapshotter(snapDisk).saveSnap(
      {.data = R"({"Root":{"Children":{"1":{"Children":{"key":{"Value":"v"}}}}}})",
       .metadata = {.index = 3, .term = 2}}));
  EXPECT_THAT(fromEtcd(), testing::ContainsRegex("the snapshot in .*v2 API"));
  snapDisk = {};
  logDisk = {};
  history.append({.data = "\x12\x03PUT\x1a\x06/1/key"});
  stopEtcd(0, 3, 3);
  EXPECT_THAT(fromEtcd(), testing::ContainsRegex("entry 4 in .*v2 API"));
}

TEST_F(Conversion, RejectsAMemberThatIsRemovedOrBeingDowngraded) {
  history.append({.data = "\xb2\x51\x09\x08\x01\x12\x05"
                          "3.5.0"});  // downgrade_info_set
  stopEtcd(4, 4, 4);
  EXPECT_THAT(fromEtcd(), HasSubstr("is being downgraded"));
  history.writeRaftetcdFiles(ownDisk,
                             history.change(ConfChangeType::ConfChangeRemoveNode, 1));
  EXPECT_THAT(toEtcd(), HasSubstr("is not in its own member list"));
}

TEST_F(Conversion, RejectsAClusterWithoutAVersionForEtcd) {
  TestHistory({0, 0}).writeRaftetcdFiles(ownDisk, 3);
  EXPECT_THAT(toEtcd(), HasSubstr("has no cluster version"));
}

TEST_F(Conversion, NameInTheOldFormReachesEtcdOnlyThroughTheSnapshot) {
  const raft::Index named =
      history.change(ConfChangeType::ConfChangeUpdateNode, 2, "two");
  history.writeRaftetcdFiles(ownDisk, named - 1);
  EXPECT_THAT(toEtcd(), HasSubstr("publishes a name in raftetcd's old way"));
  ownDisk = {};
  history.writeRaftetcdFiles(ownDisk, named);
  ASSERT_EQ(toEtcd(), "");
  server::Cluster asEtcdSeesIt;
  asEtcdSeesIt.restore(result.storeV2);
  EXPECT_EQ(asEtcdSeesIt.members().back().name, "two");
}

TEST_F(Conversion, RejectsEntriesThatEtcdCannotApply) {
  const raftpb::ConfChangeV2 joint{.changes = {{.nodeId = 3}, {.nodeId = 4}}};
  history.append(raft::confchange::entryOf(joint));
  history.writeRaftetcdFiles(ownDisk, 3);
  EXPECT_THAT(toEtcd(), HasSubstr("is a ConfChangeV2"));
  ownDisk = {};
  history.append({.data = "\xf8\x07\x01"});  // the unknown field 127
  history.writeRaftetcdFiles(ownDisk, 5);
  EXPECT_THAT(toEtcd(), HasSubstr("entry 5 in"));
}

TEST_F(Conversion, NoNameThatEtcdCannotDecodeReachesEtcd) {
  const auto manage = [&](etcdserverpb::AuthRequest request) {
    const etcdserverpb::InternalRaftRequest entry{.auth = std::move(request)};
    return history.append({.data = etcdserverpb::marshal(entry)});
  };
  const raft::Index added = manage(etcdserverpb::AuthRoleAddRequest{"jos\xe9"});
  history.writeRaftetcdFiles(ownDisk, added - 1);
  EXPECT_THAT(toEtcd(), HasSubstr("has an invalid name"));
  ownDisk = {};
  history.writeRaftetcdFiles(ownDisk, added);
  EXPECT_THAT(toEtcd(), HasSubstr("the role $'jos\\xe9', whose name is not UTF-8"));
  ownDisk = {};
  history.writeRaftetcdFiles(ownDisk,
                             manage(etcdserverpb::AuthRoleDeleteRequest{"jos\xe9"}));
  EXPECT_EQ(toEtcd(), "");
}

TEST_F(Conversion, TheLastEntryOfTheOnlyVoterCountsAsCommitted) {
  const raft::Index removed = history.change(ConfChangeType::ConfChangeRemoveNode, 2);
  const raft::Index last = history.put();
  mustSucceed(server::saveIdentity(ownDisk, kTestIdentity));
  history.writeLog(ownDisk, "member 1", 0, {.term = 2, .vote = 1, .commit = removed});
  ASSERT_EQ(toEtcd(), "");
  EXPECT_EQ(result.snapshot.metadata.index, last);
  EXPECT_EQ(result.hardState.commit, last);
}

TEST_F(Conversion, NoUrlThatEtcdCannotParseReachesEtcd) {
  const raft::Index updated = history.append(raft::confchange::entryOf(raftpb::ConfChange{
      .type = ConfChangeType::ConfChangeUpdateNode,
      .nodeId = 2,
      .context =
          server::toJson(server::MemberInfo{.id = 2, .peerUrls = {"http://a^b:1"}})}));
  history.writeRaftetcdFiles(ownDisk, updated - 1);
  EXPECT_THAT(toEtcd(), HasSubstr("has an unusual peer URL"));
  ownDisk = {};
  history.writeRaftetcdFiles(ownDisk, updated);
  EXPECT_THAT(toEtcd(), HasSubstr("cannot parse a peer URL of member 2"));
}

TEST_F(Conversion, AnUnappliedEntryThatDependsOnEtcdsReleaseIsLeftToTheMember) {
  history = TestHistory({3, 4});
  const etcdserverpb::InternalRaftRequest add{
      .auth = etcdserverpb::AuthUserAddRequest{"bob", std::string(80, 'x')}};
  const raft::Index before = history.put();
  stopEtcd(0, before, history.append({.data = etcdserverpb::marshal(add)}));
  ASSERT_EQ(fromEtcd(), "");
  EXPECT_EQ(result.snapshot.metadata.index, before);
}

TEST_F(Conversion, NoLeaseCheckpointReachesEtcd) {
  history.request(etcdserverpb::LeaseGrantRequest{.ttl = 600, .id = 7});
  const raft::Index checkpoint = history.request(
      etcdserverpb::LeaseCheckpointRequest{{{.id = 7, .remainingTtl = 20}}});
  history.writeRaftetcdFiles(ownDisk, checkpoint - 1);
  EXPECT_THAT(toEtcd(), HasSubstr("is a lease checkpoint"));
  ownDisk = {};
  history.writeRaftetcdFiles(ownDisk, checkpoint);
  ASSERT_EQ(toEtcd(), "");
  EXPECT_EQ(state().leases.at(7).ttl, 600);
  EXPECT_EQ(state().leases.at(7).remainingTtl, 0);
}

TEST_F(Conversion, WrittenFilesSurviveAPowerCut) {
  stopEtcd(0, 3, history.put());
  ASSERT_EQ(fromEtcd(), "");
  fs::MemoryDisk newSnap;
  fs::MemoryDisk newLog;
  ASSERT_FALSE(writeRaftetcd(result, ownDisk, kTestSegmentSize));
  ASSERT_FALSE(writeEtcd(result, newSnap, newLog, kTestSegmentSize));
  for (fs::MemoryDisk* disk : {&ownDisk, &newSnap, &newLog}) {
    const auto written = filesIn(*disk);
    disk->powerCuts(
        [&](fs::MemoryDisk& after) { ASSERT_TRUE(filesIn(after) == written); });
  }
}

TEST_F(Conversion, EveryFailedWriteIsReported) {
  stopEtcd(0, 3, history.put());
  ASSERT_EQ(fromEtcd(), "");
  for (const Direction direction : {Direction::FromEtcd, Direction::ToEtcd}) {
    for (std::size_t call = 1;; ++call) {
      fs::FlakyDisk disk(call);
      disk.arm();
      const base::Error error = direction == Direction::ToEtcd
                                    ? writeEtcd(result, disk, disk, kTestSegmentSize)
                                    : writeRaftetcd(result, disk, kTestSegmentSize);
      ASSERT_EQ(static_cast<bool>(error), !disk.failedCall().empty())
          << disk.failedCall();
      if (error) continue;
      EXPECT_GT(call, 10U);
      break;
    }
  }
}

}  // namespace
}  // namespace etcdserver::convert
