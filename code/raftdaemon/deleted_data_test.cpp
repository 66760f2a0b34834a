// A member's storage on a real directory, whose files another program deletes.
#include "raftdaemon/deleted_data.hpp"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "fs/posix.hpp"
#include "fs/replace.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "server/storage/data_directory.hpp"
#include "snap/disk_storage.hpp"

namespace raftdaemon::test {
namespace {

// Forwards to a directory, and runs each action once, before the next call of its kind.
class InterruptedDirectory final : public fs::Directory {
 public:
  InterruptedDirectory(Action& beforeListing, Action& beforeRename)
      : beforeListing_(beforeListing), beforeRename_(beforeRename) {}

  fs::Result<std::vector<std::string>> names() const override {
    if (const Action action = std::exchange(beforeListing_, nullptr)) action();
    return inner_->names();
  }
  fs::Result<fs::FilePtr> open(const std::string& name) override {
    return inner_->open(name);
  }
  fs::Result<fs::FilePtr> create(const std::string& name) override {
    return inner_->create(name);
  }
  fs::Error rename(const std::string& from, const std::string& to) override {
    if (const Action action = std::exchange(beforeRename_, nullptr)) action();
    return inner_->rename(from, to);
  }
  fs::Error remove(const std::string& name) override { return inner_->remove(name); }
  fs::Error sync() override { return inner_->sync(); }

 private:
  const std::unique_ptr<fs::Directory> inner_ = *server::makeDirectory("d");
  Action& beforeListing_;
  Action& beforeRename_;
};

class DeletedData : public testing::Test {
 protected:
  DeletedData() {
    EXPECT_FALSE(fs::replaceFile(directory_, "identity", "1"));
    advance();
  }

  // Fills several segments and saves several snapshots, which purges the older files.
  void advance() {
    for (int round = 0; round < 4; ++round) {
      for (int entry = 0; entry < 3; ++entry) {
        ++index_;
        const raftpb::Entries entries = {
            {.term = 1, .index = index_, .data = std::string(kSegmentBytes / 2, 'x')}};
        ASSERT_FALSE(storage_.save({.term = 1, .commit = index_}, entries, {}));
      }
      const raftpb::SnapshotMetadata at = {.index = index_, .term = 1};
      const auto write = [](fs::File& file) { return file.write(0, "state"); };
      ASSERT_FALSE(storage_.saveState(at, write));
      ASSERT_FALSE(storage_.save({}, {}, {.metadata = at}));
    }
  }

  // Returns the paths of the files whose names end with `suffix`, oldest first.
  static std::vector<std::string> pathsOf(const std::string& suffix) {
    std::vector<std::string> paths;
    const auto names = (*fs::openDirectory("d"))->names();
    for (const std::string& name : *names) {
      if (name.ends_with(suffix)) paths.push_back("d/" + name);
    }
    return paths;
  }

  std::string deletedPath() {
    const auto name = directory_.findDeletedFile();
    return name ? "d/" + *name : "nothing";
  }

  // The report must last, and the storage must keep working.
  void expectLastingReport() {
    EXPECT_NE(deletedPath(), "nothing");
    advance();
    EXPECT_NE(deletedPath(), "nothing");
    directory_.check();
    EXPECT_TRUE(directory_.isDataDeleted());
  }

  // Starts a new segment, and runs `action` just before its temporary file is renamed.
  fs::Error cutSegment(Action action) {
    beforeRename_ = std::move(action);
    fs::Error error;
    while (beforeRename_ && !error) {
      ++index_;
      const raftpb::Entries entries = {
          {.term = 1, .index = index_, .data = std::string(kSegmentBytes, 'x')}};
      error = storage_.save({.term = 1, .commit = index_}, entries, {});
    }
    return error;
  }

  bool hasLogged(const char* words) const { return log_.find(words) != log_.npos; }

  static constexpr std::size_t kSegmentBytes = 4096;
  const WorkingFolder folder_;
  Action beforeListing_;
  Action beforeRename_;
  const Flags flags_{.dataDir = "d"};
  std::string log_;
  const server::ErrorFiles errorFiles_;
  WatchedDirectory directory_{
      std::make_unique<InterruptedDirectory>(beforeListing_, beforeRename_), flags_,
      [this](raft::Level, const std::string& line) { log_ += line + "\n"; }, errorFiles_};
  snap::DiskStorage storage_ = *snap::DiskStorage::create(directory_, "", kSegmentBytes);
  raft::Index index_ = 0;
};

TEST_F(DeletedData, ADeletedDirectoryIsReported) {
  std::filesystem::remove_all("d");
  expectLastingReport();
  EXPECT_EQ(filesIn("."), "");
}

TEST_F(DeletedData, DeletedFilesAreReported) {
  for (const std::string& path : pathsOf("")) std::filesystem::remove(path);
  expectLastingReport();
}

TEST_F(DeletedData, ADirectoryThatWasCreatedAgainIsReportedAndNotWrittenTo) {
  std::filesystem::remove_all("d");
  std::filesystem::create_directory("d");
  expectLastingReport();
  EXPECT_EQ(filesIn("d"), "");
}

TEST_F(DeletedData, ASegmentThatWasReplacedWithItsCopyIsReported) {
  const std::string segment = pathsOf(".wal").back();
  std::filesystem::copy(segment, "copy");
  std::filesystem::rename("copy", segment);
  EXPECT_EQ(deletedPath(), segment);
}

TEST_F(DeletedData, EachNeededFileIsReportedUntilItIsPutBack) {
  for (const char* suffix : {".wal", ".snap", ".snap.db", "identity"}) {
    const std::string path = pathsOf(suffix).back();
    std::filesystem::rename(path, "aside");
    EXPECT_EQ(deletedPath(), path);
    directory_.check();
    EXPECT_TRUE(directory_.isDataDeleted());
    std::filesystem::rename("aside", path);
    EXPECT_EQ(deletedPath(), "nothing");
    directory_.check();
    EXPECT_FALSE(directory_.isDataDeleted());
  }
  EXPECT_TRUE(hasLogged("the data in the directory d is complete again")) << log_;
}

TEST_F(DeletedData, ACheckThatCannotListTheDirectoryDoesNotEndTheReport) {
  std::filesystem::remove("d/identity");
  directory_.check();
  rlimit before{};
  ::getrlimit(RLIMIT_NOFILE, &before);
  const rlimit noFiles{0, before.rlim_max};
  ::setrlimit(RLIMIT_NOFILE, &noFiles);
  directory_.check();
  ::setrlimit(RLIMIT_NOFILE, &before);
  EXPECT_TRUE(directory_.isDataDeleted());
}

TEST_F(DeletedData, ARenamedDirectoryIsReportedOnlyWhileAnotherHasItsName) {
  std::filesystem::rename("d", "renamed");
  directory_.check();
  EXPECT_EQ(log_, "");

  std::filesystem::create_directory("d");
  advance();
  directory_.check();
  EXPECT_TRUE(hasLogged("--data-dir d now names another directory")) << log_;
  EXPECT_FALSE(hasLogged("deleted")) << log_;
  EXPECT_TRUE(directory_.isDataDeleted());

  log_.clear();
  std::filesystem::rename("renamed", "d");
  directory_.check();
  EXPECT_EQ(log_, "the data in the directory d is complete again\n");
  EXPECT_FALSE(directory_.isDataDeleted());
}

TEST_F(DeletedData, AFailedRenameOfASegmentIsAnErrorWhileTheLogExists) {
  std::filesystem::remove("d/identity");  // the member's writes are still on the disk
  EXPECT_EQ(cutSegment([] { std::filesystem::remove("d/0.tmp"); }),
            std::errc::no_such_file_or_directory);
}

TEST_F(DeletedData, AFailedRenameOfAnyOtherFileIsAnErrorWhileTheLogExists) {
  beforeRename_ = [] { std::filesystem::remove("d/marker.tmp"); };
  EXPECT_EQ(fs::replaceFile(directory_, "marker", "1"),
            std::errc::no_such_file_or_directory);
}

TEST_F(DeletedData, AFailedRenameIsIgnoredOnlyAfterTheDeletionIsLogged) {
  EXPECT_FALSE(cutSegment([] { std::filesystem::remove_all("d"); }));
  EXPECT_TRUE(hasLogged("the data in the directory d has been deleted")) << log_;
  EXPECT_TRUE(directory_.isDataDeleted());
}

TEST_F(DeletedData, ASnapshotWhoseStateFileWasDeletedIsNotSavedWhileTheLogExists) {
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

TEST_F(DeletedData, ADeletedStateFileIsNotTakenForASnapshotWithoutState) {
  std::filesystem::remove_all("d");
  advance();
  EXPECT_FALSE(hasLogged("cannot send")) << log_;
  EXPECT_TRUE(storage_.openState({.index = index_, .term = 1}).error());
  EXPECT_TRUE(hasLogged("cannot send the snapshot")) << log_;
}

TEST_F(DeletedData, AnEmptiedDirectoryIsStillKnownToBeInUse) {
  for (const std::string& path : pathsOf("")) std::filesystem::remove(path);
  EXPECT_TRUE(isWatchedByMember("d"));
  std::filesystem::create_directory("other");
  EXPECT_FALSE(isWatchedByMember("other"));
}

TEST_F(DeletedData, FilesThatNoStartNeedsAreNotReported) {
  for (const char* suffix : {".wal", ".snap", ".snap.db"}) {
    std::filesystem::remove(pathsOf(suffix).front());
  }
  EXPECT_EQ(deletedPath(), "nothing");
  advance();
}

// The writes would deadlock if the search held a lock while it waits for the disk.
TEST_F(DeletedData, APurgeDuringASlowSearchIsNotReported) {
  const std::string segment = pathsOf(".wal").back();
  beforeListing_ = [this] { advance(); };
  EXPECT_EQ(deletedPath(), "nothing");
  EXPECT_FALSE(std::filesystem::exists(segment));
}

}  // namespace
}  // namespace raftdaemon::test
