// The command line of `snapshot`, and the checks of its source and its target.
#include "raftdaemon/restore_steps.hpp"

#include <gtest/gtest.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <tuple>

#include "base/text.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/log_output.hpp"
#include "raftdaemon/process.hpp"
#include "raftdaemon/scripted_peer_test.hpp"
#include "raftdaemon/snapshot_usage.hpp"

namespace raftdaemon::test {
namespace {

TEST(SnapshotUsage, OnlyTheFirstOperandSelectsTheCommand) {
  const auto isCommand = [](const char* words) {
    CommandLine line(words);
    return isSnapshotCommand(line.argc(), line.argv());
  };
  for (const char* words : {"", "snapshots", "--name snapshot", "convert snapshot"}) {
    EXPECT_FALSE(isCommand(words)) << words;
  }
  EXPECT_TRUE(isCommand("snapshot"));
  EXPECT_TRUE(isCommand("--data-dir d snapshot restore b"));
}

TEST(SnapshotUsage, TheFlagsOfARestoreOverrideTheFileAndTheVariables) {
  const char* const cases[][4] = {
      {"ETCD_CONFIG_FILE", "c", "--name one --data-dir d --initial-cluster one=unix:1",
       "returned: one d one=unix:1\n"},
      {"ETCD_CONFIG_FILE", "c", "--data-dir d",
       "returned: WARN  the restore uses name in c, initial-cluster in c (from "
       "ETCD_CONFIG_FILE), *\ntwo d two=unix:2\n"},
      {"ETCD_NAME", "", "--data-dir d --config-file c", "returned: two d two=unix:2\n"},
      {"ETCD_INITIAL_CLUSTER", "x=unix:3", "--name x --data-dir d",
       "returned: WARN  the restore uses ETCD_INITIAL_CLUSTER, *\nx d x=unix:3\n"}};
  for (const auto& each : cases) {
    const auto parse = [&each] {
      writeFile("c", "name: two\ndata-dir: usual\ninitial-cluster: two=unix:2\n");
      ::setenv(each[0], each[1], 1);
      CommandLine line(std::string("snapshot restore b ") + each[2]);
      auto arguments = parseSnapshotArguments(line.argc(), line.argv(), {});
      const Flags flags = parseRestoreFlags(arguments);
      print(base::text(flags.name, " ", flags.dataDir, " ", flags.initialCluster));
    };
    expectLike(outcomeOf(parse), each[3]);
  }
}

TEST(SnapshotUsage, EachCommandNeedsASourceAndHasItsOwnHelp) {
  const char* const cases[][2] = {
      {"status b", "returned: status b, 1 words\n"},
      {"restore b", "returned: restore b, 1 words\n"},
      {"restore b --name one", "returned: restore b, 3 words\n"},
      {"status b --name", "exit 1: snapshot status does not accept --name — *"},
      {"",
       "exit 1: expected status or restore after snapshot — see `p snapshot --help`\n"},
      {"save b", "exit 1: expected status or restore *"},
      {"status", "exit 1: expected one backup * after status — see `p snapshot status *"},
      {"restore a b", "exit 1: expected one backup or data directory after restore — *"},
      {"restore --name one b", "returned: restore b, 3 words\n"},
      {"--name=one restore --skip-hash-check b", "returned: restore b, 3 words\n"},
      {"restore --pre-vote -wjson -- -b", "returned: restore -b, 3 words\n"},
      {"--help",
       "exit 0: Usage: p snapshot COMMAND *SOURCE is one of:\nsources\noptions\n"},
      {"status -h", "exit 0: Usage: p snapshot status SOURCE\n*"},
      {"restore b -help", "exit 0: Usage: p snapshot restore SOURCE *"}};
  for (const auto& each : cases) {
    const auto parse = [&each] {
      CommandLine line(std::string("snapshot ") + each[0]);
      const SnapshotArguments parsed = parseSnapshotArguments(
          line.argc(), line.argv(), {"p", "sources\n", "options\n"});
      rejectFlagsOfStatus(parsed);
      std::ignore = openLogOutputs({.names = {"member.log"}});
      print(base::text(parsed.isRestore ? "restore " : "status ", parsed.source, ", ",
                       parsed.flags.size(), " words"));
    };
    std::string files;
    expectLike(outcomeOf(parse, &files), each[1]);
    EXPECT_EQ(files, "") << "the command must not create the member's log file";
  }
}

void storeSource() {
  storeMember(**makeDirectory("d"), {1, 7}, {memberAt(1, "one")});
}

struct DirectoryCase {
  void (*prepare)();
  const char* outcome;
};

TEST(ReadDataDirectory, ReadsOnlyACompleteDirectoryOfAStoppedMember) {
  const DirectoryCase cases[] = {
      {storeSource, "returned: entry 5\n"},
      {[] {
         storeSource();
         writeFile("d/lock");
       },
       "returned: entry 5\n"},
      {[] {}, "exit 1: cannot read d: No such file * — check the path and its disk\n"},
      {[] { static const auto lock = (*makeDirectory("d"))->create("lock"); },
       "exit 1: d is in use — stop the member first\n"},
      {[] { writeFile("d/lock/file"); }, "exit 1: cannot read d: Is a directory — *"},
      {[] { writeFile("d/restoring"); }, "exit 1: d is incomplete, because a restore *"},
      {[] { writeFile("d/raftetcd.owner"); },
       "exit 1: d belongs to raftetcd — run `raftetcd snapshot status d`\n"},
      {[] { writeFile("d/notes"); }, "exit 1: d contains no write-ahead log — *"},
      {[] {
         storeSource();
         writeFile("d/0000000000000000-0000000000000000.wal", std::string(99, 'x'));
       },
       "exit 1: d/0*: * — nothing was changed; *"},
      {[] {
         storeSource();
         writeFile("d/identity", "2 7");
       },
       "exit 1: d: * — use another member's data directory, or a backup\n"}};
  for (const DirectoryCase& each : cases) {
    const auto read = [&each] {
      each.prepare();
      EmptyApplication application;
      const raftpb::Snapshot state = readDataDirectory("d", {}, "status", application);
      print(base::text("entry ", state.metadata.index));
    };
    expectLike(outcomeOf(read), each.outcome);
  }
}

TEST(ReadDataDirectory, MissingWriteAccessHasItsOwnRemedy) {
  for (const int why : {EACCES, EROFS}) {
    expectLike(outcomeOf([why] {
                 failToRead("d", {why, std::generic_category()});
               }),
               "exit 1: cannot read d: * — run the command as the owner of the files*");
  }
}

// Restores into "d", and prints whether another process could take the directory's lock.
void restoreFrom(const std::string& source, base::Error result = {}) {
  writeDataDirectory(source, {.name = "one", .dataDir = "d"}, "3 keys",
                     [result](fs::Directory& directory) {
                       std::raise(SIGXFSZ);  // as a write beyond `ulimit -f` would
                       print("lock: " + directory.open("lock").error().message());
                       std::ignore = directory.create("data");
                       return result;
                     });
}

TEST(WriteDataDirectory, LocksClaimsAndMarksTheDirectory) {
  const std::string restored =
      "returned: lock: Device or resource busy\n"
      "Restored 3 keys into d. Start one with the same flags.\nWarning: *";
  std::string files;
  expectLike(outcomeOf([] { restoreFrom("d2"); }, &files), restored);
  EXPECT_EQ(files, "d d/data d/lock d/proxy d/raftkv.owner d/restored ");
  const auto afterFailedStart = [] {
    writeFile("d/lock");
    writeFile("d/program", "raftetcd 1\n");
    restoreFrom("d/backup");
  };
  expectLike(outcomeOf(afterFailedStart, &files), restored);
  EXPECT_EQ(files, "d d/data d/lock d/proxy d/raftkv.owner d/restored ");
  const auto onNewFileSystem = [] {
    writeFile("d/lost+found");
    restoreFrom("backup");
  };
  expectLike(outcomeOf(onNewFileSystem), restored);
}

TEST(WriteDataDirectory, AFailedRestoreLeavesTheDirectoryMarkedAsIncomplete) {
  std::string files;
  const auto restore = [] {
    restoreFrom("b", std::make_error_code(std::errc::io_error));
  };
  expectLike(outcomeOf(restore, &files),
             "exit 1: *cannot restore into d: Input/output error — correct the cause*");
  expectLike(files, "* d/restoring ");
}

TEST(WriteDataDirectory, RejectsATargetThatIsNotNew) {
  const DirectoryCase cases[] = {
      {[] { std::filesystem::create_directory_symlink(".", "source"); },
       "exit 1: --data-dir d is inside the source source — *"},
      {[] { writeFile("d"); }, "exit 1: --data-dir d: Not a directory — *"},
      {[] { writeFile("d/.keep"); }, "exit 1: * d is not empty: it contains .keep — *"},
      {[] { writeFile("d/restoring"); }, "exit 1: d is incomplete*"},
      {[] { writeFile("d/program", "raftetcd 2\n"); }, "exit 1: d belongs to raftetcd *"},
      {[] { static const auto lock = (*makeDirectory("d"))->create("lock"); },
       "exit 1: d is in use — *"}};
  for (const DirectoryCase& each : cases) {
    const auto restore = [&each] {
      each.prepare();
      restoreFrom("source");
    };
    expectLike(outcomeOf(restore), each.outcome);
  }
}

}  // namespace
}  // namespace raftdaemon::test
