// No program takes another one's directory.
#include "kv/program.hpp"

#include <gtest/gtest.h>

#include "fs/memory_disk.hpp"
#include "fs/replace.hpp"

namespace kv {
namespace {

using testing::ExitedWithCode;

Flags flagsOf(const char* program) {
  return {.dataDir = "d", .data = std::string("+") + program};
}

TEST(Program, RaftetcdComesBackToItsDirectoryAndRaftkvDoesNotTakeIt) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  fs::MemoryDisk disk;
  mustBeOfThisProgram(flagsOf("raftetcd"), disk);
  ASSERT_TRUE(disk.create("0-0.wal"));
  mustBeOfThisProgram(flagsOf("raftetcd"), disk);
  EXPECT_EXIT(mustBeOfThisProgram(flagsOf("raftkv"), disk), ExitedWithCode(1),
              "d is raftetcd's");
}

TEST(Program, RaftetcdTakesNeitherRaftkvsNorEtcds) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  for (const char* name : {"0-0.wal", "member"}) {
    fs::MemoryDisk disk;
    ASSERT_TRUE(disk.create(name));
    mustBeOfThisProgram(flagsOf("raftkv"), disk);
    EXPECT_EXIT(mustBeOfThisProgram(flagsOf("raftetcd"), disk), ExitedWithCode(1),
                "d is another program's");
  }
}

TEST(Program, ALaterFormatIsRefused) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  fs::MemoryDisk disk;
  ASSERT_FALSE(fs::replaceFile(disk, "program", "raftetcd 2\n"));
  EXPECT_EXIT(mustBeOfThisProgram(flagsOf("raftetcd"), disk), ExitedWithCode(1),
              "names a format");
}

}  // namespace
}  // namespace kv
