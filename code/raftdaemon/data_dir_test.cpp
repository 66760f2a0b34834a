// Each program must reject the data directories of the other programs.
#include "raftdaemon/data_dir.hpp"

#include <gtest/gtest.h>

#include <array>
#include <string>
#include <utility>

#include "fs/memory_disk.hpp"
#include "fs/replace.hpp"

namespace raftdaemon {
namespace {

using testing::ExitedWithCode;

constexpr std::array kPrograms = {"raftkv", "raftetcd", "raftwitness"};

Flags flagsOf(const std::string& program) {
  return {.dataDir = "d", .data = program == "raftwitness" ? "" : "+" + program};
}

TEST(Program, RaftetcdReopensItsDirectoryButRaftkvRejectsIt) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  fs::MemoryDisk disk;
  checkDataDirOwner(flagsOf("raftetcd"), disk);
  ASSERT_TRUE(disk.create("0000000000000000-0000000000000000.wal"));
  checkDataDirOwner(flagsOf("raftetcd"), disk);
  EXPECT_EXIT(checkDataDirOwner(flagsOf("raftkv"), disk), ExitedWithCode(1),
              "d belongs to raftetcd");
}

TEST(Program, EachProgramRejectsTheDirectoriesOfTheOthers) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  for (const std::string owner : kPrograms) {
    fs::MemoryDisk disk;
    ASSERT_FALSE(claimDirectory(flagsOf(owner), disk));
    checkDataDirOwner(flagsOf(owner), disk);
    for (const std::string other : kPrograms) {
      if (other == owner) continue;
      EXPECT_EXIT(checkDataDirOwner(flagsOf(other), disk), ExitedWithCode(1),
                  "d belongs to " + owner + " — start " + owner);
    }
  }
}

TEST(Program, FailedFirstStartOfRaftetcdDoesNotClaimTheDirectory) {
  fs::MemoryDisk disk;
  checkDataDirOwner(flagsOf("raftetcd"), disk);
  checkDataDirOwner(flagsOf("raftwitness"), disk);
  EXPECT_TRUE(disk.names()->empty());
}

TEST(Program, EveryProgramRejectsTheDirectoryOfAnEmbeddedReplica) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  fs::MemoryDisk disk;
  ASSERT_TRUE(disk.create("raftembed.owner"));
  for (const char* program : kPrograms) {
    EXPECT_EXIT(checkDataDirOwner(flagsOf(program), disk), ExitedWithCode(1),
                "d belongs to a program that embeds a replica");
  }
}

TEST(Program, EveryProgramRejectsEtcdsDirectory) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  fs::MemoryDisk disk;
  ASSERT_TRUE(disk.create("member"));
  for (const char* program : kPrograms) {
    EXPECT_EXIT(checkDataDirOwner(flagsOf(program), disk), ExitedWithCode(1),
                "belongs to etcd.*raftetcd snapshot restore d/member/snap/db");
  }
}

TEST(Program, BadProgramFileIsReportedWithItsCorrectContent) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const std::string remedy = ".*echo 'raftetcd 1' > d/program";
  fs::MemoryDisk disk;
  ASSERT_TRUE(disk.create("0000000000000000-0000000000000000.wal"));
  EXPECT_EXIT(checkDataDirOwner(flagsOf("raftetcd"), disk), ExitedWithCode(1),
              "d/program is missing" + remedy);
  const std::pair<const char*, std::string> cases[] = {{"", "empty"},
                                                       {"raftetcd", "damaged"},
                                                       {"raftetcd 0\n", "damaged"},
                                                       {"raftetcd 1x", "damaged"},
                                                       {"saftetcd 1\n", "damaged"}};
  for (const auto& [content, word] : cases) {
    ASSERT_FALSE(fs::replaceFile(disk, "program", content));
    EXPECT_EXIT(checkDataDirOwner(flagsOf("raftetcd"), disk), ExitedWithCode(1),
                "d/program is " + word + remedy);
  }
}

TEST(Program, ALaterFormatIsRefused) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  fs::MemoryDisk disk;
  ASSERT_FALSE(fs::replaceFile(disk, "program", "raftetcd 2\n"));
  EXPECT_EXIT(checkDataDirOwner(flagsOf("raftetcd"), disk), ExitedWithCode(1),
              "names a format");
}

}  // namespace
}  // namespace raftdaemon
