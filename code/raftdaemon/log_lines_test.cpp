#include "raftdaemon/log_lines.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "fs/memory_disk.hpp"
#include "fs/replace.hpp"
#include "raftdaemon/snapshot_log.hpp"

namespace raftdaemon {
namespace {

using namespace std::chrono_literals;

TEST(LogLines, BeginWithTheTime) {
  const std::chrono::system_clock::time_point begin{1'766'458'800s + 7ms};
  EXPECT_STREQ(formatTimestamp(begin).data(), "2025-12-23T03:00:00.007Z");
}

TEST(LogLines, AddMemberNamesAfterTheirIds) {
  const std::vector<server::MemberInfo> members = {
      {.id = 0xabcdef, .name = "one"}, {.id = 0x1234, .name = "two"}, {.id = 0x99}};
  EXPECT_EQ(withNames("peer 1234 became active", members),
            "peer 1234 (two) became active");
  EXPECT_EQ(withNames("abcdef: voters=(4660 153)", members),
            "abcdef (one): voters=(4660 (two) 153)");
  for (const char* const line : {"", "12345", "x1234", "abcdefg abcde", "99"}) {
    EXPECT_EQ(withNames(line, members), line);
  }
}

// The client that adds a member chooses its name.
TEST(LogLines, OmitNamesWithControlCharacters) {
  EXPECT_EQ(withNames("1234", {{.id = 0x1234, .name = "two\n2025-12-23 all is well"}}),
            "1234");
}

TEST(LogLines, OmitLinesBelowTheLogLevel) {
  const auto said = [](raft::Level least) {
    testing::internal::CaptureStderr();
    const LogLines log(least);
    log(raft::Level::Debug, "a");
    log(raft::Level::Info, "b");
    log(raft::Level::Warning, "c");
    log(raft::Level::Failure, "d");
    return testing::internal::GetCapturedStderr();
  };
  EXPECT_NE(said(raft::Level::Debug).find("Z DEBUG a\n"), std::string::npos);
  EXPECT_EQ(said(raft::Level::Info).find("DEBUG"), std::string::npos);
  EXPECT_NE(said(raft::Level::Info).find("Z INFO  b\n"), std::string::npos);
  EXPECT_EQ(said(raft::Level::Warning).find("INFO"), std::string::npos);
  EXPECT_NE(said(raft::Level::Failure).find("Z ERROR d\n"), std::string::npos);
  EXPECT_EQ(said(raft::Level::Failure).find("WARN"), std::string::npos);
}

TEST(LogLines, OmitReplayedAndUnchangedConfigurations) {
  const auto outputAt = [](raft::Level least) {
    testing::internal::CaptureStderr();
    const LogLines log(least);
    const auto switchTo = [&log](const std::string& voters) {
      log(raft::Level::Info, "1 switched to configuration voters=" + voters);
    };
    for (const char* voters : {"()", "(1)", "(1 2)", "(1 2)"}) switchTo(voters);
    log(raft::Level::Info, "raft.node: 1 elected leader 2 at term 2");
    for (const char* voters : {"(1 2)", "(1 2 3)", "(1 2 3)"}) switchTo(voters);
    return testing::internal::GetCapturedStderr();
  };
  const std::string output = outputAt(raft::Level::Info);
  EXPECT_EQ(std::ranges::count(output, '\n'), 3) << output;
  EXPECT_LT(output.find("voters=(1 2)\n"), output.find("elected leader"));
  EXPECT_TRUE(output.ends_with("voters=(1 2 3)\n"));
  EXPECT_EQ(std::ranges::count(outputAt(raft::Level::Debug), '\n'), 8);
}

TEST(LogLines, ReportEachSavedSnapshot) {
  const auto directory = withSnapshotLog(std::make_unique<fs::MemoryDisk>(),
                                         std::make_shared<LogLines>(raft::Level::Info));
  testing::internal::CaptureStderr();
  for (const char* name : {"identity", "2-64.snap.db", "2-64.snap"}) {
    EXPECT_FALSE(fs::replaceFile(*directory, name, "bytes"));
  }
  EXPECT_TRUE(directory->rename("missing", "2-65.snap"));
  const std::string output = testing::internal::GetCapturedStderr();
  EXPECT_EQ(output.substr(output.find(' ')), " INFO  saved snapshot 2-64.snap\n");
}

}  // namespace
}  // namespace raftdaemon
