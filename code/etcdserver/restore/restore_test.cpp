// Tests `raftetcd snapshot status` and `raftetcd snapshot restore`, on real files.
#include <fcntl.h>
#include <gmock/gmock.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "apply/requests_test.hpp"
#include "backend/backend.hpp"
#include "base/text.hpp"
#include "bolt/memory_file.hpp"
#include "etcdserver/encoding/sha256.hpp"
#include "etcdserver/offline_commands.hpp"
#include "etcdserver/restore/restore_options.hpp"
#include "fs/folder_test.hpp"
#include "fs/posix.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "server/recovery/backup.hpp"

namespace etcdserver::test {
namespace {

std::vector<char*> restoreArgumentsOf(std::vector<std::string>& words) {
  std::vector<char*> arguments;
  arguments.reserve(words.size());
  for (std::string& word : words) arguments.push_back(word.data());
  return arguments;
}

// The folder starts with `backup`, which has two keys at revision 3, and with `bare`,
// which is the same database without its checksum.
class RestoreCommand : public testing::Test {
 protected:
  RestoreCommand() {
    store_.apply(apply::test::entryOf(4, apply::test::putOf("a", "1")));
    raftpb::Entry last = apply::test::entryOf(5, apply::test::putOf("b", "2"));
    last.term = 3;
    store_.apply(last);
    save("bare", databaseOf(store_));
    save("backup", withChecksum(databaseOf(store_)));
  }

  static std::string databaseOf(const backend::Backend& store) {
    bolt::MemoryFile file;
    EXPECT_FALSE(store.saveFile()(file));
    return file.bytes;
  }
  static std::string withChecksum(const std::string& database) {
    Sha256 sum;
    sum.add(database);
    return database + sum.take();
  }
  void save(const std::string& name, const std::string& bytes) const {
    std::ofstream(folder_.path() + "/" + name, std::ios::binary) << bytes;
  }

  // Returns the exit status and the output. The command runs in the folder, and in a
  // child process, because it exits after an error. It opens no connection.
  std::string run(const std::string& line) const {
    std::istringstream in("raftetcd " + line);
    std::vector<std::string> words;
    for (std::string word; in >> word;) words.push_back(word);
    std::vector<char*> argv = restoreArgumentsOf(words);
    const std::string output = folder_.path() + "/output";
    std::fflush(nullptr);
    const pid_t child = ::fork();
    if (child == 0) {
      raftdaemon::test::skipExitHandlers();
      const int file = ::open(output.c_str(), O_WRONLY | O_CREAT | O_TRUNC, 0600);
      if (::dup2(file, 1) < 0 || ::dup2(file, 2) < 0) std::_Exit(98);
      if (::chdir(folder_.path().c_str()) != 0) std::_Exit(98);
      const raftdaemon::Flags defaults{
          .limits = {.streamsFiles = true, .isEtcdMember = true},
          .data = versionSuffixOf(raftdaemon::Program::Etcd)};
      const auto status =
          runOfflineCommand(static_cast<int>(argv.size()), argv.data(), defaults);
      std::fflush(nullptr);
      std::_Exit(status.value_or(99));
    }
    int status = 0;
    while (::waitpid(child, &status, 0) < 0 && errno == EINTR) continue;
    std::ostringstream text;
    text << (WIFEXITED(status) ? WEXITSTATUS(status) : -1) << " "
         << std::ifstream(output).rdbuf();
    return text.str();
  }
  std::string restore(const std::string& sourceAndFlags) const {
    return run("snapshot restore " + sourceAndFlags +
               " --name one --listen-peer-urls http://127.0.0.1:2380");
  }
  raft::NodeId memberIdIn(const std::string& name) const {
    return *server::memberIdOf(**fs::openDirectory(folder_.path() + "/" + name));
  }
  std::string summary() const {
    return ": 2 keys at revision 3, up to entry 5 of term 3, hash " +
           raft::hex(*store_.stateHash()) + "\n";
  }
  static auto failsWith(const std::string& text) {
    return testing::AllOf(testing::StartsWith("1 "), testing::HasSubstr(text));
  }

  const fs::TestFolder folder_;
  backend::Backend store_;
};

TEST_F(RestoreCommand, StatusSummarizesABackup) {
  EXPECT_EQ(run("snapshot status backup"), "0 backup" + summary());
}

TEST_F(RestoreCommand, AcceptsTheCommandLinesOfEtcdutl) {
  EXPECT_THAT(run("--data-dir a snapshot restore backup"), testing::StartsWith("0 Rest"));
  EXPECT_THAT(run("snapshot restore --skip-hash-check --data-dir=b --timeout 5s "
                  "--initial-memory-map-size 0 -w json bare"),
              testing::HasSubstr("Restored 2 keys at revision 3 into b."));
  EXPECT_THAT(run("snapshot status a -wjson"),
              testing::HasSubstr(R"(,"revision":3,"totalKey":2,"totalSize":)"));
  EXPECT_THAT(run("snapshot -w=fields status backup"),
              testing::HasSubstr("\n\"Revision\" : 3\n\"Keys\" : 2\n"));
  EXPECT_THAT(run("--write-out=table snapshot status backup"),
              testing::ContainsRegex("REVISION . TOTAL KEYS .* 3 .          2 . "));
  EXPECT_THAT(run("snapshot status backup -w xml"), failsWith("give simple, json, "));
}

TEST_F(RestoreCommand, OnlySnapshotAndConvertAreOfflineCommands) {
  EXPECT_THAT(run("--name snapshot"), testing::StartsWith("99 "));
  EXPECT_THAT(run("snapshot --help"), testing::StartsWith("0 Usage: raftetcd snapshot"));
  EXPECT_THAT(run("convert --help"), testing::StartsWith("0 Usage: raftetcd convert"));
}

TEST_F(RestoreCommand, AFileWithoutAChecksumNeedsTheFlagOrTheNameOfAMembersDatabase) {
  EXPECT_THAT(run("snapshot status bare"),
              failsWith("bare has no checksum, so it may be a truncated or damaged"));
  const auto accepted = [&](const std::string& name) {
    return "0 warning: " + name + " has no checksum, so its content was not verified\n" +
           name + summary();
  };
  EXPECT_EQ(run("snapshot status bare --skip-hash-check"), accepted("bare"));
  std::filesystem::create_directory(folder_.path() + "/snap");
  save("snap/db", databaseOf(store_));
  EXPECT_EQ(run("snapshot status snap/db"), accepted("snap/db"));
}

TEST_F(RestoreCommand, EachKindOfUnusableSourceHasItsOwnRemedy) {
  std::string damaged = withChecksum(databaseOf(store_));
  damaged.back() ^= 1;
  save("damaged", damaged);
  save("text", "not a database");
  save("summed", withChecksum(std::string(4096, 'x')));
  save("raftkv", server::backupOf({}));
  const std::string invalid = ": invalid database — give a file written by `etcdctl";
  EXPECT_THAT(run("snapshot status text"), failsWith("text" + invalid));
  EXPECT_THAT(run("snapshot status summed"), failsWith("summed" + invalid));
  EXPECT_THAT(run("snapshot status damaged --skip-hash-check"),
              failsWith("damaged: the database is damaged or truncated — use another"));
  EXPECT_THAT(run("snapshot status missing"),
              failsWith("cannot read missing: No such file or directory"));
  EXPECT_THAT(run("snapshot status raftkv"),
              failsWith("`raftkv snapshot status raftkv`"));
  EXPECT_THAT(restore("raftkv"), failsWith("`raftkv snapshot restore raftkv`"));
}

TEST_F(RestoreCommand, StatusAcceptsNoFlagOfARestore) {
  for (const std::string flag : {"--mark-compacted", "--bump-revision 1"}) {
    EXPECT_THAT(run("snapshot status backup " + flag),
                failsWith("status does not accept --bump-revision or --mark-compacted"));
  }
  EXPECT_THAT(run("snapshot status backup --name one"), failsWith("not accept --name"));
  EXPECT_THAT(restore("backup --data-dir new --mark-compacted"),
              failsWith("need each other — give both flags, or neither"));
}

TEST_F(RestoreCommand, CreatesADataDirectoryWithTheSameKeysAndLogPosition) {
  EXPECT_THAT(
      restore("backup --data-dir new"),
      testing::StartsWith("0 Restored 2 keys at revision 3 into new. Start one "));
  EXPECT_EQ(run("snapshot status new"), "0 new" + summary());
}

TEST_F(RestoreCommand, ADatabaseWithoutEntriesContinuesAfterEntry1OfTerm1) {
  save("empty", withChecksum(databaseOf(backend::Backend())));
  ASSERT_THAT(restore("empty --data-dir new"), testing::StartsWith("0 "));
  EXPECT_THAT(
      run("snapshot status new"),
      testing::StartsWith("0 new: 0 keys at revision 1, up to entry 1 of term 1,"));
}

// Members that restore the same backup with different releases must get the same IDs.
TEST_F(RestoreCommand, DerivesMemberIdsFromTheTokenTheDataAndTheBump) {
  const auto expectedId = [&](const std::string& suffix) {
    server::Cluster noMembers;
    const raftpb::Snapshot state{.data = server::State(noMembers, store_).save(),
                                 .metadata = {.index = 5, .term = 3}};
    const std::string token = base::text("t ", *store_.stateHash(), suffix);
    return server::membersFor(state, "one=http://127.0.0.1:2380", token)->at(0).id;
  };
  ASSERT_THAT(restore("backup --data-dir plain --initial-cluster-token t"),
              testing::StartsWith("0 "));
  EXPECT_EQ(memberIdIn("plain"), expectedId(""));
  ASSERT_THAT(restore("backup --data-dir bumped --initial-cluster-token t "
                      "--bump-revision 1 --mark-compacted"),
              testing::StartsWith("0 Restored 2 keys at revision 4 into bumped."));
  store_.skipToRevision(4);
  EXPECT_EQ(memberIdIn("bumped"), expectedId(" +1"));
}

TEST_F(RestoreCommand, BumpsTheRevisionUpToItsLimitAndNoFurther) {
  const auto bump = [&](std::int64_t amount) {
    return restore(
        base::text("backup --data-dir new --mark-compacted --bump-revision ", amount));
  };
  EXPECT_THAT(
      bump(kMaxBumpedRevision - 2),
      failsWith(base::text("revision 3 above the limit of ", kMaxBumpedRevision)));
  EXPECT_THAT(bump(kMaxBumpedRevision - 3),
              testing::StartsWith(
                  base::text("0 Restored 2 keys at revision ", kMaxBumpedRevision, " ")));
}

RestoreOptions restoreOptionsIn(std::vector<std::string> words) {
  std::vector<char*> arguments = restoreArgumentsOf(words);
  errno = ERANGE;  // left by an earlier call, which must not matter
  return takeRestoreOptions(arguments);
}

TEST(RestoreSpellings, OfBooleansAndNumbersAreThoseOfGo) {
  for (const std::string word : {"1", "t", "T", "true", "True", "TRUE"}) {
    EXPECT_TRUE(restoreOptionsIn({"--skip-hash-check=" + word}).skipHashCheck) << word;
  }
  for (const std::string word : {"0", "f", "F", "false", "False", "FALSE"}) {
    const RestoreOptions options = restoreOptionsIn({"--skip-hash-check=" + word});
    EXPECT_FALSE(options.skipHashCheck) << word;
    EXPECT_EQ(options.error, "") << word;
  }
  for (const std::string word : {"16", "0x10", "020", "1_6"}) {
    EXPECT_EQ(
        restoreOptionsIn({"--bump-revision=" + word, "--mark-compacted"}).bumpRevision,
        16U);
  }
  EXPECT_EQ(restoreOptionsIn({"--mark-compacted=no"}).error,
            "invalid --mark-compacted \"no\"");
}

}  // namespace
}  // namespace etcdserver::test
