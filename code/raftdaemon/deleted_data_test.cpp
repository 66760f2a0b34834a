// A member's storage on a real directory, whose files another program deletes.
#include "raftdaemon/deleted_data.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "fs/replace.hpp"
#include "raftdaemon/deleted_data_test.hpp"

namespace raftdaemon::test {
namespace {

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
    std::filesystem::rename("aside", path);
    EXPECT_EQ(deletedPath(), "nothing");
  }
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

  log_.clear();
  std::filesystem::rename("renamed", "d");
  directory_.check();
  EXPECT_TRUE(log_.empty() || log_ == "the data in the directory d is complete again\n")
      << log_;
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
