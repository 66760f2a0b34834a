// Tests when isDataDeleted() is true, which makes the programs reject writes.
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <filesystem>
#include <string>

#include "raftdaemon/deleted_data_test.hpp"

namespace raftdaemon::test {
namespace {

class WriteRejection : public DeletedData {
 protected:
  bool isDeletedAfterCheck() {
    directory_.check();
    return directory_.isDataDeleted();
  }

  void expectLastingRejection() {
    expectLastingReport();
    EXPECT_TRUE(isDeletedAfterCheck());
  }
};

TEST_F(WriteRejection, LastsIfTheDirectoryIsDeleted) {
  std::filesystem::remove_all("d");
  expectLastingRejection();
}

TEST_F(WriteRejection, LastsIfAllFilesAreDeleted) {
  for (const std::string& path : pathsOf("")) std::filesystem::remove(path);
  expectLastingRejection();
}

TEST_F(WriteRejection, LastsIfTheDirectoryIsCreatedAgain) {
  std::filesystem::remove_all("d");
  std::filesystem::create_directory("d");
  expectLastingRejection();
}

TEST_F(WriteRejection, EndsWhenTheNeededFileIsPutBack) {
  for (const char* suffix : {".wal", ".snap", ".snap.db", "identity"}) {
    const std::string path = pathsOf(suffix).back();
    std::filesystem::rename(path, "aside");
    EXPECT_TRUE(isDeletedAfterCheck()) << path;
    std::filesystem::rename("aside", path);
    EXPECT_FALSE(isDeletedAfterCheck()) << path;
  }
  EXPECT_TRUE(hasLogged("the data in the directory d is complete again")) << log_;
}

TEST_F(WriteRejection, DoesNotEndAtACheckThatCannotListTheDirectory) {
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

TEST_F(WriteRejection, LastsWhileAnotherDirectoryHasTheName) {
  std::filesystem::rename("d", "renamed");
  std::filesystem::create_directory("d");
  advance();
  EXPECT_TRUE(isDeletedAfterCheck());

  log_.clear();
  std::filesystem::rename("renamed", "d");
  EXPECT_FALSE(isDeletedAfterCheck());
  EXPECT_EQ(log_, "the data in the directory d is complete again\n");
}

TEST_F(WriteRejection, BeginsWhenAFailedRenameIsIgnored) {
  EXPECT_FALSE(cutSegment([] { std::filesystem::remove_all("d"); }));
  EXPECT_TRUE(directory_.isDataDeleted());
}

}  // namespace
}  // namespace raftdaemon::test
