// `raftkv snapshot status` and `raftkv snapshot restore`, with backups and directories.
#include "kv/snapshot_command.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <string>
#include <vector>

#include "kv/store.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "rafthttp/incoming.hpp"
#include "server/recovery/backup.hpp"
#include "server/storage/state.hpp"

namespace kv {
namespace {

using raftdaemon::test::expectLike;

class SnapshotCommand : public testing::Test {
 protected:
  SnapshotCommand() {
    store_.apply({.data = Request{.changes = {{"a", "12"}, {"b", "345"}}}.encode()});
    server::Cluster cluster;
    backup_ = backupWith(server::State(cluster, store_).save());
  }

  static std::string backupWith(const std::string& state) {
    return server::backupOf({.data = state, .metadata = {.index = 5, .term = 2}});
  }

  // Runs the commands one after another in a directory that has the file "b".
  static std::string run(const std::string& file,
                         const std::vector<std::string>& commands) {
    return raftdaemon::test::outcomeOf([&] {
      raftdaemon::test::writeFile("b", file);
      for (const std::string& command : commands) {
        raftdaemon::test::CommandLine line("snapshot " + command);
        if (runSnapshotCommand(line.argc(), line.argv()) != 0) std::abort();
      }
    });
  }

  std::string summary() const {
    return "2 keys, 7 bytes, up to entry 5 of term 2, hash " +
           raft::hex(*store_.stateHash()) + "\n";
  }

  Store store_;
  std::string backup_;
};

TEST_F(SnapshotCommand, StatusSummarizesABackup) {
  expectLike(run(backup_, {"status b"}), "returned: b: " + summary());
}

TEST_F(SnapshotCommand, ARestoredDirectoryHasTheDataOfTheBackup) {
  expectLike(
      run(backup_,
          {"restore b --name one --data-dir d --listen-peer-urls unix:one", "status d"}),
      "returned: Restored 2 keys into d. Start one with *\nd: " + summary());
}

TEST_F(SnapshotCommand, AnUnusableSourceIsReportedWithARemedy) {
  expectLike(run(backup_, {"status none"}), "exit 1: cannot read none: No such file *");
  expectLike(run(backup_, {"status b --name"}), "exit 1: * does not accept --name — *");
  expectLike(run("text", {"status b"}), "exit 1: b is not a backup — *");
  expectLike(run(backup_ + "x", {"restore b --data-dir d"}),
             "exit 1: b is damaged or truncated — use another backup\n");
  const std::string database =
      std::string(16, '\0') + "\xed\xda\x0c\xed" + std::string(60, '\0');
  expectLike(run(database, {"status b"}), "exit 1: b is a database of etcd *");
}

TEST_F(SnapshotCommand, OnlyAFormatAboveTheNewestIsRejected) {
  const auto statusOfFormat = [](unsigned format) {
    std::string state;
    rafthttp::putFrame(state, server::Cluster().save());
    return run(backupWith(state + rafthttp::markOf(format)), {"status b"});
  };
  expectLike(statusOfFormat(rafthttp::kNewestFormat), "returned: b: 0 keys*");
  expectLike(statusOfFormat(rafthttp::kNewestFormat + 1),
             "exit 1: b: format * is newer * — use a newer release *");
}

}  // namespace
}  // namespace kv
