// Tests the conversion command: what it reports, and which directories it rejects.
#include "etcdserver/convert/command.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "etcdserver/convert/fixtures_test.hpp"
#include "fs/folder_test.hpp"
#include "fs/posix.hpp"

namespace etcdserver::convert {
namespace {

using testing::HasSubstr;

class ConvertCommand : public testing::Test {
 protected:
  // Creates the directory "etcd" of a stopped member, whose log is in "log".
  ConvertCommand() {
    std::filesystem::create_directories(at("etcd/member/snap"));
    std::filesystem::create_directories(at("log"));
    TestHistory history({3, 5});
    history.writeEtcdFiles(**fs::openDirectory(at("etcd/member/snap")),
                           **fs::openDirectory(at("log")), 3, 3,
                           {.term = 2, .vote = 2, .commit = history.put()});
  }

  std::string at(const std::string& name) const {
    return name.empty() ? "" : folder_.path() + "/" + name;
  }

  // Returns the report, or the cause and the remedy of a rejection.
  std::string run(Direction direction, const std::string& source,
                  const std::string& target, const std::string& walDir = {}) const {
    const raftdaemon::Flags flags{.data = versionSuffixOf(raftdaemon::Program::Etcd)};
    std::string report;
    const MaybeProblem problem =
        convertDirectory({direction, at(source), at(target), at(walDir)}, flags, report);
    return problem ? problem->cause + " — " + problem->remedy : report;
  }

 private:
  fs::TestFolder folder_;
};

TEST_F(ConvertCommand, ReportsWhatWasConvertedAndTheNextStep) {
  const std::string there = run(Direction::FromEtcd, "etcd", "own", "log");
  EXPECT_THAT(there, HasSubstr("Converted member 1 of cluster c1"));
  EXPECT_THAT(there, HasSubstr("1 keys at revision 2"));
  EXPECT_THAT(there, HasSubstr("term 2, commit index 4, last entry 4"));
  EXPECT_THAT(there, HasSubstr("Next, start raftetcd"));
  const std::string back = run(Direction::ToEtcd, "own", "back", "log2");
  EXPECT_THAT(back, HasSubstr("Next, start etcd 3.5 or 3.6"));
  EXPECT_THAT(back, HasSubstr("--wal-dir " + at("log2")));
  EXPECT_TRUE(std::filesystem::exists(at("back/member/snap/db")));
  EXPECT_FALSE(std::filesystem::exists(at("back/member/wal")));
  EXPECT_FALSE(std::filesystem::is_empty(at("log2")));
  EXPECT_THAT(run(Direction::FromEtcd, "own", "new"), HasSubstr("belongs to raftetcd"));
}

TEST_F(ConvertCommand, RejectsTheWrongKindOfSource) {
  EXPECT_THAT(run(Direction::ToEtcd, "etcd", "new"), HasSubstr("belongs to etcd"));
  EXPECT_THAT(run(Direction::FromEtcd, "etcd", "new"), HasSubstr("pass the --wal-dir"));
  EXPECT_THAT(run(Direction::FromEtcd, "log", "new"), HasSubstr("only a part of etcd's"));
  for (const Direction direction : {Direction::FromEtcd, Direction::ToEtcd}) {
    EXPECT_THAT(run(direction, "missing", "new"), HasSubstr("No such file"));
    for (const std::string program : {"raftkv", "raftwitness", "nothing"}) {
      std::filesystem::create_directory(at(program));
      std::ofstream(at(base::text(program, "/", program, ".owner"))) << "";
      EXPECT_THAT(run(direction, program, "new"),
                  HasSubstr(program == "nothing" ? "no member's data" : "to " + program));
    }
  }
  EXPECT_FALSE(std::filesystem::exists(at("new")));
}

TEST_F(ConvertCommand, RejectsATargetInsideEitherPartOfTheSource) {
  EXPECT_THAT(run(Direction::FromEtcd, "etcd", "etcd/new", "log"),
              HasSubstr("is inside"));
  EXPECT_THAT(run(Direction::FromEtcd, "etcd", "log/new", "log"), HasSubstr("is inside"));
  EXPECT_THAT(run(Direction::ToEtcd, "own", "new", "own/log"), HasSubstr("is inside"));
  EXPECT_THAT(run(Direction::ToEtcd, "own", "new", "new/log"), HasSubstr("contains"));
  EXPECT_THAT(run(Direction::ToEtcd, "own", "new", "log"), HasSubstr("is not empty"));
}

}  // namespace
}  // namespace etcdserver::convert
