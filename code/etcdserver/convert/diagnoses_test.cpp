// Tests what a conversion tells the operator: each cause, each remedy, and the report.
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bolt/error.hpp"
#include "etcdserver/convert/command.hpp"
#include "etcdserver/convert/entry_checks.hpp"
#include "etcdserver/convert/fixtures_test.hpp"
#include "etcdserver/convert/new_directory.hpp"
#include "etcdserver/convert/replay.hpp"
#include "etcdserver/convert/target.hpp"
#include "fs/flaky_disk_test.hpp"
#include "fs/folder_test.hpp"
#include "fs/posix.hpp"
#include "rafthttp/format.hpp"
#include "server/recovery/log_scan.hpp"
#include "server/recovery/lost_entries.hpp"
#include "wal/files.hpp"

namespace etcdserver::convert {
namespace {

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
        "Log: term 2, commit index 4, last entry 5.\n", "Next, start ", program,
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

}  // namespace
}  // namespace etcdserver::convert
