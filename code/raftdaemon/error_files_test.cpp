// Tests that a member's fatal errors name the file that has caused them.
#include "server/storage/error_files.hpp"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "fs/memory_disk.hpp"
#include "raftdaemon/bootstrap.hpp"
#include "raftdaemon/deleted_data_test.hpp"
#include "raftdaemon/member_process_test.hpp"
#include "raftdaemon/self_signed.hpp"
#include "raftdaemon/tls_flags.hpp"

namespace raftdaemon::test {
namespace {

TEST(FatalError, NamesTheIdentityThatCannotBeSaved) {
  const auto persist = [] {
    fs::MemoryDisk disk;
    disk.failNextSync();
    persistIdentity({.id = 1, .clusterId = 2}, {.dataDir = "d"}, disk);
  };
  expectLike(
      outcomeOf(persist),
      "exit 1: d/identity: Input/output error — check the disk, and start again\n");
}

TEST(FatalError, NamesTheGeneratedKeyThatCannotBeSaved) {
  const auto generate = [] {
    Flags flags{.dataDir = "d"};
    flags.autoTls = true;
    flags.listenClientUrl = flags.advertiseClientUrl = "https://127.0.0.1:1";
    completeTls(flags, {});
    fs::MemoryDisk disk;
    disk.failNextSync();
    makeCertificates(flags, disk);
  };
  expectLike(outcomeOf(generate),
             "exit 1: d/client.key: Input/output error — check the disk, *");
}

TEST(FatalError, NamesAnUnusableLockFile) {
  const auto start = [] {
    writeFile("d/lock/file");
    MemberProcess().start();
  };
  expectLike(
      outcomeWithThreads(start),
      "exit 1: --data-dir d: * (d/lock) — use a directory that this user can write to\n");
}

TEST(FatalError, NamesTheSegmentThatCannotGrow) {
  const auto run = [] {
    constexpr rlim_t kMaxFileBytes = 30'000;
    MemberProcess member;
    server::Server& running = member.start();
    const rlimit limit{kMaxFileBytes, kMaxFileBytes};
    ::setrlimit(RLIMIT_FSIZE, &limit);
    while (running.propose({}, std::string(kMaxFileBytes, 'x'))) pauseBriefly();
    member.run();
  };
  expectLike(outcomeWithThreads(run),
             "exit 1: *one has stopped: File too large (d/0*0.wal) — raise the file size "
             "limit *");
}

// Calls `interfere` on a running member, and then writes more than one log segment.
std::string outcomeOfNextSegment(void (*interfere)()) {
  return outcomeWithThreads([interfere] {
    MemberProcess member("--log-level error");
    server::Server& running = member.start();
    waitUntilPublished(running);
    interfere();
    while (running.propose({}, std::string(70'000, 'x'))) pauseBriefly();
    member.run();
  });
}

TEST(FatalError, AnUnusableTemporaryFileIsNamedAndNeedsOnlyARestart) {
  expectLike(outcomeOfNextSegment([] { writeFile("d/0.tmp/file"); }),
             "exit 1: *one has stopped: File exists (d/0.tmp) — check that file and its "
             "file system, and start again\n");
}

TEST(FatalError, AMemberThatStopsWithoutANeededFileDoesNotClaimThatNothingIsLost) {
  const auto interfere = [] {
    writeFile("d/0.tmp/file");
    std::filesystem::remove("d/identity");
  };
  expectLike(outcomeOfNextSegment(interfere),
             "exit 65: *(d/0.tmp), and d/identity is missing — put the missing files *");
}

// Its state file is deleted while the member writes it.
class DeletedWhileSaved final : public server::Application {
 public:
  void apply(const raftpb::Entry& /*entry*/) override {}
  std::string save() const override { return {}; }
  void restore(std::string_view /*state*/) override {}
  snap::WriteState saveFile() const override {
    return [](fs::File& /*file*/) {
      for (const auto& each : std::filesystem::directory_iterator("d")) {
        if (each.path().extension() == ".db") std::filesystem::remove(each);
      }
      return base::Error();
    };
  }
};

TEST(FatalError, ADeletedUnfinishedFileIsNamedAndNeedsOnlyARestart) {
  const auto run = [] {
    MemberProcess member("--snapshot-count 1");
    DeletedWhileSaved application;
    member.process.start(application);
    member.run();
  };
  expectLike(outcomeWithThreads(run),
             "exit 1: *one has stopped: No such file or directory (d/0*.snap.db) — * "
             "start again; no data is lost\n");
}

class DeletedStateFile : public DeletedData {
 protected:
  explicit DeletedStateFile(const server::ErrorFiles& files = {})
      : DeletedData(files), errorFiles_(files) {}

  const server::ErrorFiles errorFiles_;
};

TEST_F(DeletedStateFile, KeepsItsSnapshotFromBeingSavedWhileTheLogExists) {
  const std::vector<std::string> snapshots = pathsOf(".snap");
  ASSERT_FALSE(cutSegment([] {}));
  const raftpb::SnapshotMetadata at = {.index = index_, .term = 1};
  ASSERT_FALSE(storage_.saveState(at, [](fs::File& file) { return file.write(0, "s"); }));
  const std::string state = pathsOf(".snap.db").back();
  std::filesystem::remove(state);
  EXPECT_EQ(errorFiles_.pathOf(storage_.save({}, {}, {.metadata = at})), state);
  EXPECT_EQ(pathsOf(".snap"), snapshots);
  EXPECT_TRUE(directory_.findAbsentFiles().empty());
}

}  // namespace
}  // namespace raftdaemon::test
