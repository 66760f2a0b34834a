// No program takes another one's directory.
#include "kv/program.hpp"

#include <gtest/gtest.h>

#include <array>
#include <string>
#include <tuple>
#include <utility>

#include "fs/memory_disk.hpp"
#include "fs/replace.hpp"
#include "kv/owner.hpp"
#include "kv/store.hpp"
#include "rafthttp/format.hpp"
#include "server/attributes.hpp"
#include "snap/disk_storage.hpp"

namespace kv {
namespace {

using testing::ExitedWithCode;

constexpr std::array kPrograms = {"raftkv", "raftetcd", "raftwitness"};

Flags flagsOf(const std::string& program) {
  return {.dataDir = "d", .data = program == "raftwitness" ? "" : "+" + program};
}

TEST(Program, RaftetcdComesBackToItsDirectoryAndRaftkvDoesNotTakeIt) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  fs::MemoryDisk disk;
  mustBeOfThisProgram(flagsOf("raftetcd"), disk);
  ASSERT_TRUE(disk.create("0-0.wal"));
  mustBeOfThisProgram(flagsOf("raftetcd"), disk);
  EXPECT_EXIT(mustBeOfThisProgram(flagsOf("raftkv"), disk), ExitedWithCode(1),
              "d belongs to raftetcd");
}

TEST(Program, EachProgramRejectsTheDirectoriesOfTheOthers) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  for (const std::string owner : kPrograms) {
    fs::MemoryDisk disk;
    ASSERT_FALSE(claimDirectory(flagsOf(owner), disk));
    mustBeOfThisProgram(flagsOf(owner), disk);
    for (const std::string other : kPrograms) {
      if (other == owner) continue;
      EXPECT_EXIT(mustBeOfThisProgram(flagsOf(other), disk), ExitedWithCode(1),
                  "d belongs to " + owner + " — start " + owner);
    }
  }
}

TEST(Program, FailedFirstStartOfRaftetcdDoesNotClaimTheDirectory) {
  fs::MemoryDisk disk;
  mustBeOfThisProgram(flagsOf("raftetcd"), disk);
  mustBeOfThisProgram(flagsOf("raftwitness"), disk);
  EXPECT_TRUE(disk.names()->empty());
}

TEST(Program, EveryProgramRejectsEtcdsDirectory) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  fs::MemoryDisk disk;
  ASSERT_TRUE(disk.create("member"));
  for (const char* program : kPrograms) {
    EXPECT_EXIT(mustBeOfThisProgram(flagsOf(program), disk), ExitedWithCode(1),
                "belongs to etcd.*raftetcd snapshot restore d/member/snap/db");
  }
}

TEST(Program, DirectoryWithoutOwnerFileIsIdentifiedByItsLog) {
  const std::string put = Request{.id = 8, .changes = {{"key", "value"}}}.encode(1);
  const std::string etcdPut = "\x22\x0c\x0a\x03key\x12\x05value";
  const std::string witnessName =
      server::attributesOf({.id = 3, .name = "w"}, 9, "3.6.0");
  const std::tuple<std::string, std::string, Owner> cases[] = {
      {"member 1", put, Owner::RaftkvOrWitness},
      {"member 1", etcdPut, Owner::RaftetcdOrWitness},
      {"member 1", witnessName, Owner::Unknown},
      {rafthttp::markOf(2) + "member 1", put, Owner::Raftkv},
      {"\x08\x01\x10\x02", etcdPut, Owner::Etcd}};
  for (const auto& [metadata, data, owner] : cases) {
    fs::MemoryDisk disk;
    ASSERT_FALSE(snap::DiskStorage::create(disk, metadata, 4096)
                     ->save({.term = 1}, {{.term = 1, .index = 1, .data = data}}));
    EXPECT_EQ(findOwner(disk)->owner, owner);
  }
}

TEST(Program, BadProgramFileIsReportedWithItsCorrectContent) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const std::string remedy = ".*echo 'raftetcd 1' > d/program";
  fs::MemoryDisk disk;
  ASSERT_TRUE(disk.create("0-0.wal"));
  EXPECT_EXIT(mustBeOfThisProgram(flagsOf("raftetcd"), disk), ExitedWithCode(1),
              "d/program is missing" + remedy);
  const std::pair<const char*, std::string> cases[] = {{"", "empty"},
                                                       {"raftetcd", "damaged"},
                                                       {"raftetcd 0\n", "damaged"},
                                                       {"raftetcd 1x", "damaged"},
                                                       {"saftetcd 1\n", "damaged"}};
  for (const auto& [content, word] : cases) {
    ASSERT_FALSE(fs::replaceFile(disk, "program", content));
    EXPECT_EXIT(mustBeOfThisProgram(flagsOf("raftetcd"), disk), ExitedWithCode(1),
                "d/program is " + word + remedy);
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
