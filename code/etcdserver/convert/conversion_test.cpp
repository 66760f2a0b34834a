// Reads, replays and writes directories in memory. tools/book/lab/api/converting.py does
// the same with real etcd members.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <set>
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
#if STAGE >= PLANTED_BUGS
#include "bolt/error.hpp"
#include "etcdserver/convert/command.hpp"
#include "etcdserver/convert/entry_checks.hpp"
#include "etcdserver/convert/new_directory.hpp"
#include "fs/folder_test.hpp"
#include "fs/posix.hpp"
#include "rafthttp/format.hpp"
#include "server/recovery/log_scan.hpp"
#include "server/recovery/lost_entries.hpp"
#endif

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

TEST_F(Conversion, UpdatedLearnerIsUndecidedBecauseEtcdsReleaseIsUnknown) {
  history.change(ConfChangeType::ConfChangeAddLearnerNode, 3);
  stopEtcd(0, 1, history.change(ConfChangeType::ConfChangeUpdateNode, 3));
  ASSERT_EQ(fromEtcd(), "");
  server::Cluster cluster;
  cluster.restore(result.storeV2);
  cluster.restoreRecords(result.storeV2);
  EXPECT_THAT(cluster.undecidedLearners(), ElementsAre(3));
}

TEST_F(Conversion, UpdatedLearnerIsDecidedIfEtcdsDatabaseStillListsALearner) {
  history.change(ConfChangeType::ConfChangeAddLearnerNode, 3);
  const raft::Index last = history.change(ConfChangeType::ConfChangeUpdateNode, 3);
  stopEtcd(0, last, last);
  ASSERT_EQ(fromEtcd(), "");
  EXPECT_THAT(result.storeV2, testing::Not(HasSubstr("undecidedLearners")));
}

TEST_F(Conversion, UpdatedLearnerIsUndecidedWhateverTheDatabaseOfEtcd35Lists) {
  history = TestHistory({3, 5});
  history.change(ConfChangeType::ConfChangeAddLearnerNode, 3);
  const raft::Index last = history.change(ConfChangeType::ConfChangeUpdateNode, 3);
  stopEtcd(0, last, last);
  ASSERT_EQ(fromEtcd(), "");
  EXPECT_THAT(result.storeV2, HasSubstr("undecidedLearners"));
}

TEST_F(Conversion, PromotionOfAnUpdatedLearnerMustBeInASnapshot) {
  history.change(ConfChangeType::ConfChangeAddLearnerNode, 3);
  history.change(ConfChangeType::ConfChangeUpdateNode, 3);
  const raft::Index last = history.change(ConfChangeType::ConfChangeAddNode, 3);
  stopEtcd(0, last, last);
  EXPECT_THAT(fromEtcd(), HasSubstr("whether the updated learner 3 was promoted"));
  snapDisk = {};
  logDisk = {};
  stopEtcd(last, last, last);
  EXPECT_EQ(fromEtcd(), "");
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

TEST_F(Conversion, ALoggedPutAfterAnOpenEndedDeletionConvertsUnlessItKeepsTheValue) {
  const auto deleteAndPut = [&](const etcdserverpb::PutRequest& put) {
    const etcdserverpb::DeleteRangeRequest fromA{"a", std::string(1, '\0')};
    return history.request(etcdserverpb::TxnRequest{{}, {{fromA}, {put}}, {}});
  };
  history.put("old");
  const raft::Index accepted = deleteAndPut({.key = "k", .value = "new"});
  for (const raft::Index commit : {accepted - 1, accepted}) {
    ownDisk = {};
    history.writeRaftetcdFiles(ownDisk, commit);
    ASSERT_EQ(toEtcd(), "");
  }
  EXPECT_EQ(state().kv.range({.key = "k"})->at(0).value, "new");
  stopEtcd(0, accepted - 1, accepted);
  EXPECT_EQ(fromEtcd(), "");

  deleteAndPut({.key = "k", .ignoreValue = true});
  ownDisk = {};
  history.writeRaftetcdFiles(ownDisk, accepted);
  EXPECT_THAT(toEtcd(), HasSubstr("deletes a key and then updates it"));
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

#if STAGE >= PLANTED_BUGS
// Tests what a conversion tells the operator: each cause, each remedy, and the report.

class ConvertDiagnoses : public testing::Test {
 protected:
  using Type = raftpb::ConfChangeType;

  static std::string causeOf(const MaybeProblem& problem) {
    return problem ? problem->cause : "";
  }
  std::string readOwn(fs::Directory& disk) {
    source = {};
    return causeOf(readRaftetcd({disk, "own"}, source, kTestSegmentSize));
  }
  std::string readEtcds(fs::Directory& snap, fs::Directory& log) {
    source = {};
    return causeOf(readEtcd({snap, "snap"}, {log, "wal"}, source));
  }

  std::string at(const std::string& name) const { return folder.path() + "/" + name; }

  // Creates the directory "etcd" of a member that has applied `commit` entries.
  void createEtcd(raft::Index commit) const {
    std::filesystem::create_directories(at("etcd/member/snap"));
    std::filesystem::create_directories(at("etcd/member/wal"));
    history.writeEtcdFiles(**fs::openDirectory(at("etcd/member/snap")),
                           **fs::openDirectory(at("etcd/member/wal")), 2, commit,
                           {.term = 2, .commit = commit});
  }
  // Returns the report, or the cause of the rejection.
  std::string run(Direction direction, const char* from, const char* to) const {
    std::string report;
    const MaybeProblem problem =
        convertDirectory({direction, at(from), at(to)}, defaults, report);
    return problem ? problem->cause : report;
  }
  // Runs the command line with its output on standard error, and exits.
  [[noreturn]] void runAndExit(std::vector<std::string> words) const {
    std::vector<char*> argv;
    for (std::string& word : words) argv.push_back(word.data());
    std::fflush(stdout);
    ::dup2(STDERR_FILENO, STDOUT_FILENO);
    const int code = runCommand(static_cast<int>(argv.size()), argv.data(), defaults);
    std::fflush(stdout);
    std::filesystem::remove_all(folder.path());
    std::_Exit(code);
  }

  const raftdaemon::Flags defaults{.data = versionSuffixOf(raftdaemon::Program::Etcd)};
  fs::TestFolder folder;
  TestHistory history;
  fs::MemoryDisk snapDisk, logDisk, ownDisk;
  Source source;
};

TEST_F(ConvertDiagnoses, EachKindOfReadErrorHasItsOwnRemedy) {
  const std::string newer =
      "use a newer raftetcd; this one converts the data of etcd 3.4 to 3.7";
  const std::string asOwner =
      "run the command as the owner of the files, or on a writable copy";
  const std::vector<std::pair<base::Error, std::string>> cases = {
      {make_error_code(std::errc::device_or_resource_busy), "stop the member first"},
      {rafthttp::newerFormat(9), newer},
      {bolt::Errc::Unknown, newer},
      {bolt::Errc::Damaged, damaged("").remedy},
      {make_error_code(std::errc::permission_denied), asOwner},
      {make_error_code(std::errc::read_only_file_system), asOwner},
      {make_error_code(std::errc::not_a_directory), "check the path and its disk"}};
  for (const auto& [error, remedy] : cases) {
    EXPECT_EQ(unreadable("db", error).remedy, remedy) << error.message();
  }
  EXPECT_EQ(unsupported("entry", wal::Errc::UnexpectedType).remedy, newer);
  EXPECT_TRUE(unsupported("entry", server::errorOf(server::Unsupported::V2Keys))
                  .remedy.starts_with("move the keys to the v3 API"));
}

TEST_F(ConvertDiagnoses, OnlyEntriesThatEtcdWouldMishandleAreRejected) {
  const auto isRejected = [&](raft::Index index) {
    EXPECT_EQ(causeOf(checkForRaftetcd(history.entries[index - 1], "own")), "");
    return checkForEtcd(history.entries[index - 1], {3, 6}, "own").has_value();
  };
  EXPECT_FALSE(isRejected(history.put()));
  EXPECT_FALSE(isRejected(history.change(Type::ConfChangeAddNode, 3, "three")));
  EXPECT_FALSE(isRejected(history.change(Type::ConfChangeUpdateNode, 2)));
  EXPECT_FALSE(
      isRejected(history.request(etcdserverpb::LeaseCheckpointRequest{{{7, 0}}})));
  const auto update = [&](const std::string& context) {
    return history.append(raft::confchange::entryOf(raftpb::ConfChange{
        .type = Type::ConfChangeUpdateNode, .nodeId = 2, .context = context}));
  };
  EXPECT_FALSE(isRejected(update("not JSON")));
  EXPECT_TRUE(isRejected(update(toJson(server::MemberInfo{
      .id = 2, .peerUrls = {"http://m:2"}, .clientUrls = {"http://c2"}}))));
}

TEST_F(ConvertDiagnoses, AMembershipChangeThatCannotBeDecodedIsRejected) {
  const raftpb::Entry entry{
      .type = raftpb::EntryType::EntryConfChange, .index = 4, .data = "\xff"};
  EXPECT_EQ(causeOf(checkForRaftetcd(entry, "own")),
            "entry 4 in own: " + make_error_code(wal::Errc::UnexpectedType).message());
}

TEST_F(ConvertDiagnoses, AnIncompleteOrNewerDirectoryOfRaftetcdIsRejected) {
  EXPECT_EQ(readOwn(ownDisk), "own/identity is missing or damaged");
  mustSucceed(server::saveIdentity(ownDisk, kTestIdentity));
  EXPECT_EQ(readOwn(ownDisk), "own contains no write-ahead log");
  history.writeLog(ownDisk, rafthttp::markOf(2) + "member 1", 0,
                   {.term = 2, .commit = 3});
  EXPECT_EQ(readOwn(ownDisk), "own: " + rafthttp::newerFormat(2).message());
  mustSucceed(ownDisk.create(server::kLostEntriesFile).error());
  EXPECT_EQ(readOwn(ownDisk), "own has lost entries that it had acknowledged");
}

TEST_F(ConvertDiagnoses, ASourceOfRaftetcdIsLockedAndStartsAtItsSnapshot) {
  history.writeEtcdFiles(snapDisk, logDisk, 0, 3, {.term = 2, .commit = history.put()});
  ASSERT_EQ(readEtcds(snapDisk, logDisk), "");
  EXPECT_FALSE(source.hasTornTail);
  Replayed member;
  ASSERT_EQ(causeOf(replay(source, Direction::FromEtcd, member)), "");
  mustSucceed(writeRaftetcd(member, ownDisk, kTestSegmentSize));
  mustSucceed(ownDisk.create("lock").error());
  ASSERT_EQ(readOwn(ownDisk), "");
  EXPECT_FALSE(source.hasTornTail);
  EXPECT_EQ(source.consistentIndex, 4U);
  EXPECT_EQ(source.databasePath, "own/0000000000000002-0000000000000004.snap.db");
  EXPECT_EQ(ownDisk.open("lock").error(), std::errc::device_or_resource_busy);
  ASSERT_EQ(causeOf(replay(source, Direction::ToEtcd, member)), "");
  EXPECT_EQ(member.snapshot.metadata.confState.voters, (std::vector<raft::NodeId>{1, 2}));
}

TEST_F(ConvertDiagnoses, BytesAfterTheLastRecordAreATornTail) {
  history.writeEtcdFiles(snapDisk, logDisk, 0, 3, {.term = 2, .commit = 3});
  const server::LogScan scan = *server::scanLog(logDisk);
  mustSucceed(
      (*logDisk.open(scan.segment))->write(scan.validBytes + 1024, "later sector"));
  ASSERT_EQ(readEtcds(snapDisk, logDisk), "");
  EXPECT_TRUE(source.hasTornTail);
}

TEST_F(ConvertDiagnoses, ALogWithoutAMemberIdIsNotEtcds) {
  history.writeLog(logDisk, etcdserverpb::marshal(EtcdMetadata{.clusterId = 1}), 0,
                   {.term = 2, .commit = 3});
  EXPECT_EQ(readEtcds(snapDisk, logDisk), "the log in wal was not written by etcd");
}

// The received database replaces `db`, which shows a downgrade and the member 3.
TEST_F(ConvertDiagnoses, NothingIsKeptFromADatabaseThatIsTooOld) {
  TestHistory old;
  old.change(Type::ConfChangeAddNode, 3);
  old.append({.data = "\xb2\x51\x09\x08\x01\x12\x05"
                      "3.5.0"});  // downgrade_info_set
  history.change(Type::ConfChangeRemoveNode, 2);
  history.put();
  const raft::Index snapshot = history.put();
  history.writeEtcdFiles(snapDisk, logDisk, snapshot, 3, {.term = 2, .commit = snapshot});
  mustSucceed(snapDisk.remove("db"));
  old.writeDatabase(snapDisk, "db", 5);
  // The snapshot's last entries need not have advanced the consistent index.
  history.writeDatabase(snapDisk, wal::hex(snapshot) + ".snap.db", snapshot - 1);
  for (const bool hasOldDatabase : {true, false}) {
    ASSERT_EQ(readEtcds(snapDisk, logDisk), "") << hasOldDatabase;
    EXPECT_FALSE(source.isDowngrading);
    EXPECT_EQ(source.addedIds, (std::set<raft::NodeId>{1, 2}));
    EXPECT_EQ(source.consistentIndex, snapshot);
    if (hasOldDatabase) mustSucceed(snapDisk.remove("db"));
  }
}

TEST_F(ConvertDiagnoses, AFailedReadNeverYieldsAnIncompleteSource) {
  const raftpb::HardState state{.term = 2, .vote = 2, .commit = history.put()};
  for (const bool isEtcd : {true, false}) {
    fs::withEachCallFailing([&](fs::FlakyDisk& disk) {
      if (isEtcd) history.writeEtcdFiles(disk, disk, 3, 3, state);
      if (!isEtcd) history.writeRaftetcdFiles(disk, state.commit);
      disk.arm();
      const std::string cause = isEtcd ? readEtcds(disk, disk) : readOwn(disk);
      const Source read = std::move(source);
      if (!cause.empty()) {
        EXPECT_FALSE(disk.failedCall().empty()) << cause;
        return;
      }
      EXPECT_TRUE(read.identity == kTestIdentity && read.hardState == state);
      EXPECT_EQ(read.entries.size(), isEtcd ? 1U : 4U);
      EXPECT_EQ(read.database && read.lock, isEtcd);
    });
  }
}

TEST_F(ConvertDiagnoses, TheReportNamesTheLearnerAndTheFlagsThatItNeeds) {
  history.entries.clear();
  history.maxLearners = 2;
  history.change(Type::ConfChangeAddNode, 2);
  history.append({.data = server::versionEntry({3, 7}, 1)});
  history.change(Type::ConfChangeAddLearnerNode, 1, "one");
  const raft::Index commit = history.change(Type::ConfChangeAddLearnerNode, 3);
  history.put();
  createEtcd(commit);
  const auto report = [&](const char* from, const char* to, const char* program) {
    return base::text(
        "Converted learner 1 (one) of cluster c1 into ", at(to), ".\n",
        "Data: 0 keys at revision 1, 0 leases, 0 users, 0 alarms.\n",
        "Log: term 2, commit index 4, last entry 5.\n",
        "The data line counts the entries up to 4. The later entries are kept, and the "
        "member applies those that are committed after its start.\n",
        "Next, start ", program,
        " with this member's name and URLs, and with --data-dir ", at(to),
        " and no --wal-dir. It needs --max-learners 2 or more.\n",
        "Warning: after that, never start this member from ", at(from),
        " again, because that directory lacks the member's later votes and entries.\n");
  };
  EXPECT_EQ(run(Direction::FromEtcd, "etcd", "own"), report("etcd", "own", "raftetcd"));
  EXPECT_TRUE(std::filesystem::exists(at("own/raftetcd.owner")));
  EXPECT_EQ(run(Direction::ToEtcd, "own", "back"), report("own", "back", "etcd 3.7"));
  EXPECT_FALSE(std::filesystem::is_empty(at("back/member/wal")));
}

TEST_F(ConvertDiagnoses, ASingleLearnerNeedsNoFlagAndTheSourcesLogIsNotPassedOn) {
  createEtcd(history.change(Type::ConfChangeAddLearnerNode, 3));
  std::string report;
  const Options options{Direction::FromEtcd, at("etcd"), at("own"),
                        at("etcd/member/wal")};
  EXPECT_EQ(causeOf(convertDirectory(options, defaults, report)), "");
  EXPECT_NE(report.find(" and no --wal-dir.\n"), std::string::npos) << report;
}

TEST_F(ConvertDiagnoses, ATargetThatCannotBeCreatedIsNamed) {
  createEtcd(3);
  std::filesystem::create_symlink(at("missing"), at("dangling"));
  EXPECT_EQ(run(Direction::FromEtcd, "etcd", "dangling/new"),
            "cannot write " + at("dangling/new") + ": File exists");
}

TEST_F(ConvertDiagnoses, APublishedDirectoryNoLongerOwnsItsTemporaryName) {
  {
    NewDirectory target("--data-dir", at("new"));
    ASSERT_TRUE(target.open());
    ASSERT_FALSE(target.publish());
    std::filesystem::create_directory(at("new.converting"));  // by another conversion
  }
  EXPECT_TRUE(std::filesystem::exists(at("new.converting")));
}

TEST_F(ConvertDiagnoses, AFlagThatIsRepeatedNeedsAValueEachTime) {
  Options options;
  EXPECT_EQ(
      causeOf(parseOptions({"to-etcd", "a", "--data-dir=b", "--data-dir"}, options)),
      "--data-dir needs a value");
  EXPECT_EQ(causeOf(parseOptions({"to-etcd", "a", "--data-dir=b", "c"}, options)),
            "convert to-etcd does not accept c");
  EXPECT_EQ(causeOf(parseOptions({"to-etcd", ""}, options)),
            "expected a data directory directly after to-etcd");
  EXPECT_EQ(causeOf(parseOptions({"to-etcd", "a"}, options = {})),
            "convert to-etcd needs --data-dir");
}

TEST_F(ConvertDiagnoses, OnlyTheFirstArgumentSelectsTheCommand) {
  std::string program = "raftetcd", command = "convert";
  char* first[] = {program.data(), command.data()};
  char* second[] = {program.data(), program.data(), command.data()};
  EXPECT_TRUE(isCommand(2, first));
  EXPECT_FALSE(isCommand(1, first));
  EXPECT_FALSE(isCommand(3, second));
}

TEST_F(ConvertDiagnoses, TheCommandPrintsItsHelpOrItsReport) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(runAndExit({"raftetcd", "convert", "to-etcd", "--help"}),
              testing::ExitedWithCode(0), "^Usage: raftetcd convert to-etcd SOURCE");
  createEtcd(3);
  EXPECT_EXIT(runAndExit({"raftetcd", "convert", "from-etcd", at("etcd"), "--data-dir",
                          at("own")}),
              testing::ExitedWithCode(0), "^Converted member 1 of cluster c1");
}

TEST(ConvertCommandLine, AProblemEndsTheProgramWithItsCauseAndRemedy) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  std::string program = "raftetcd", command = "convert";
  char* argv[] = {program.data(), command.data()};
  EXPECT_EXIT(runCommand(2, argv, {}), testing::ExitedWithCode(1),
              "expected from-etcd or to-etcd after convert.*raftetcd convert --help");
}
#endif

}  // namespace
}  // namespace etcdserver::convert
