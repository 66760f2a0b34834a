// The formats and destinations of the log.
#include "raftdaemon/log_output.hpp"

#include <gmock/gmock.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <exception>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/text.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/log_flags.hpp"
#if STAGE >= PLANTED_BUGS
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/log_file.hpp"
#include "raftdaemon/log_lines.hpp"
#endif

namespace raftdaemon {
namespace {

using testing::EndsWith;
using testing::HasSubstr;

class LogOutput : public testing::Test {
 protected:
  LogOutput() { std::filesystem::create_directory(folder); }
  ~LogOutput() override {
    useJsonLog(false);
    EXPECT_EQ(openLogOutputs({}), "");
    std::filesystem::remove_all(folder);
  }

  std::string content(const std::string& name) const {
    std::ifstream in(folder + name);
    return {std::istreambuf_iterator<char>(in), {}};
  }

  // Logs a warning, and returns what reaches standard error.
  static std::string logged(const std::string& message) {
    testing::internal::CaptureStderr();
    writeLogLine(raft::Level::Warning, message);
    return testing::internal::GetCapturedStderr();
  }

  const std::string folder = base::text(testing::TempDir(), "log-", ::getpid(), "/");
};

TEST_F(LogOutput, JsonIsValidForAnyBytes) {
  useJsonLog(true);
  const std::string valid =
      "\"a\\b\"\n\t\x01 — \xF0\x9F\x98\x80" + std::string(50'000, 'x');
  const auto line = nlohmann::json::parse(logged(valid));
  EXPECT_EQ(line.at("level"), "warn");
  EXPECT_EQ(line.at("msg"), valid);
  EXPECT_THAT(line.at("ts").get<std::string>(), EndsWith("Z"));
  std::string all;
  for (int first = 0; first < 256; ++first) {
    for (int second = 0; second < 256; ++second) {
      all += {static_cast<char>(first), static_cast<char>(second), '\x80', '\x80'};
    }
  }
  const std::string output = logged(all + "\xE2\x80");
  EXPECT_TRUE(nlohmann::json::accept(output));
  EXPECT_EQ(output.find('\n'), output.size() - 1);
}

TEST(LogOutputDeathTest, TheFatalLineIsJsonToo) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto failInJson = [] {
    useJsonLog(true);
    fail("a \"b\"", "c");
  };
  EXPECT_EXIT(failInJson(), testing::ExitedWithCode(1),
              R"(^."level":"fatal","ts":".*Z","msg":".*: a ."b." — c".)"
              "\n$");
}

TEST_F(LogOutput, AFileIsAppendedToAndReopenedAfterARename) {
  std::ofstream(folder + "a.log") << "old\n";
  ASSERT_EQ(openLogOutputs({.names = {folder + "a.log", folder + "a.log"}}), "");
  EXPECT_EQ(logged("one"), "");
  for (const char* moved : {"a.1", "a.2"}) {
    std::filesystem::rename(folder + "a.log", folder + moved);
    EXPECT_EQ(logged(moved), "");
  }
  EXPECT_THAT(content("a.1"), testing::MatchesRegex("old\n[^\n]* WARN  one\n"));
  EXPECT_THAT(content("a.2"), EndsWith(" a.1\n"));
  testing::internal::CaptureStderr();
  writeFatalLine("last", false);
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "last\n");
  EXPECT_THAT(content("a.log"), EndsWith("Z ERROR last\n"));
}

TEST_F(LogOutput, ALineThatCannotBeWrittenGoesToStandardError) {
  EXPECT_THAT(openLogOutputs({.names = {folder + "no/a.log"}}),
              HasSubstr("No such file or directory — "));
  ASSERT_EQ(openLogOutputs({.names = {"/dev/full"}}), "");
  EXPECT_THAT(logged("one"), EndsWith("WARN  one\n"));
}

TEST_F(LogOutput, RotationKeepsTheNewestBackupsAndOtherFiles) {
  const std::set<std::string> others = {"a-notes.log", "b-2001-01-01T00-00-00.000.log"};
  for (const std::string& name : others) std::ofstream(folder + name) << "other";
  const LogRotation rotation{.maxBytes = 50, .maxBackups = 2};
  ASSERT_EQ(openLogOutputs({.names = {folder + "a.log"}, .rotation = rotation}), "");
  for (const char* message : {"1", "2", "3", "4", "5"}) {
    logged(message);
    ::usleep(2000);  // a backup's name has the time in milliseconds
  }
  std::map<std::string, char> files;  // the character before the last, by name
  for (const auto& each : std::filesystem::directory_iterator(folder)) {
    const std::string name = each.path().filename();
    files[name] = *(content(name).end() - 2);
  }
  std::string kept;
  for (const auto& [name, last] : files) kept += others.contains(name) ? '-' : last;
  EXPECT_EQ(kept, "34-5-");
}

TEST_F(LogOutput, RotationDeletesBackupsByAge) {
  const std::string old = folder + "a-2001-01-01T00-00-00.000.log";
  std::ofstream(old) << "old";
  CheckedSettings settings{
      .values = {{"log-outputs", folder + "a.log"},
                 {"enable-log-rotation", "true"},
                 {"log-rotation-config-json", R"({"MaxSize":1,"maxage":7})"}}};
  openLog(settings);
  logged(std::string(1'000'000, 'x'));
  EXPECT_TRUE(std::filesystem::exists(old));
  logged(std::string(100'000, 'x'));
  EXPECT_FALSE(std::filesystem::exists(old));
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(folder), {}), 2);
  for (const char* malformed : {"5", "{", R"({"maxsize": -1})", R"({"compress": 2})"}) {
    EXPECT_FALSE(logRotationIn(malformed)) << malformed;
  }
}

TEST_F(LogOutput, TheJournalReceivesEachLineWithItsPriority) {
  const std::string path = folder + "journal";
  ASSERT_EQ(openLogOutputs({.names = {"systemd/journal"}, .journalSocket = path}), "");
  EXPECT_THAT(logged("early"), EndsWith("early\n")) << "there is no journal yet";
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  const int journal = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);
  ASSERT_EQ(::bind(journal, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
  EXPECT_EQ(logged("a\nb"), "");
  std::string datagram(1000, '\0');
  const ssize_t size = ::recv(journal, datagram.data(), datagram.size(), 0);
  ::close(journal);
  ASSERT_GT(size, 0);
  datagram.resize(static_cast<std::size_t>(size));
  EXPECT_TRUE(datagram.starts_with("PRIORITY=4\n"));
  EXPECT_THAT(datagram, HasSubstr(std::string("\nMESSAGE\n\x22\0\0\0\0\0\0\0", 17)));
  EXPECT_THAT(datagram, EndsWith("Z WARN  a\nb\n"));
}

#if STAGE >= PLANTED_BUGS
using namespace test;

// The limits of log rotation, the destinations of each line, and the bytes of JSON lines.

TEST(LogRotationSettings, EachKeySetsItsOwnLimit) {
  const char* const cases[][2] = {
      {"{}", "100 MiB, 0 days, 0 files"},
      {R"({"maxsize": 2, "maxage": 3, "maxbackups": 4})", "2 MiB, 3 days, 4 files"},
      {R"({"maxsize": 0, "filename": "x"})", "100 MiB, 0 days, 0 files"},
      {R"({"maxage": 999999999})", "100 MiB, 999999999 days, 0 files"},
      {R"({"maxbackups": 4, "compress": false})", "100 MiB, 0 days, 4 files"},
      {R"({"localtime": true})", "100 MiB, 0 days, 0 files, other format"},
      {R"({"maxage": 1000000000})", "100 MiB, 999999999 days, 0 files"},
      {R"({"maxage": -1, "maxsize": null})", "100 MiB, 0 days, 0 files"},
      {R"({"maxage": ""})", "malformed"}};
  for (const auto& [json, expected] : cases) {
    const auto found = logRotationIn(json);
    expectLike(!found ? "malformed"
                      : base::text(found->maxBytes >> 20U, " MiB, ", found->maxAgeDays,
                                   " days, ", found->maxBackups, " files",
                                   found->wantsOtherFormat ? ", other format" : ""),
               expected);
  }
}

class RotatedLog : public testing::Test {
 protected:
  static void append(const LogRotation& rotation, const std::vector<std::string>& lines) {
    LogFile file("a.log", rotation);
    ASSERT_FALSE(file.open());
    for (const std::string& line : lines) EXPECT_TRUE(file.append(line));
  }

  // Returns the contents of all files in the order of their names.
  static std::string contents() {
    std::istringstream names(filesIn("."));
    std::string all;
    for (std::string name; names >> name;) all += readFile(name) + "|";
    return all;
  }

  const WorkingFolder folder_;
};

TEST_F(RotatedLog, AFileIsRenamedOnlyIfItHasLinesAndTheNextOneDoesNotFit) {
  append({.maxBytes = 4}, {"too long", "ab", "cd", "e"});
  expectLike(filesIn("."), "a-*-*-*T*-*-*.???.log a-*.log a.log ");
  EXPECT_EQ(contents(), "too long|abcd|e|");
}

TEST_F(RotatedLog, RotationsWithinOneMillisecondLoseNoLine) {
  append({.maxBytes = 1}, std::vector<std::string>(20, "x"));
  EXPECT_EQ(std::ranges::count(contents(), 'x'), 20);
}

TEST_F(RotatedLog, OnlyBackupsOfThisFileAreDeleted) {
  writeFile("a-2001-01-01T00-00-00.000.log", "expired");
  writeFile("a-2001-01-01T00-00-00.00x.log", "other");
  append({.maxBytes = 1, .maxAgeDays = 1}, {"1", "2"});
  EXPECT_EQ(contents(), "other|1|2|");
}

TEST_F(RotatedLog, DigitsInTheFilesNameMustMatchExactly) {
  writeFile("m2-2001-01-01T00-00-00.000.1", "other stem");
  writeFile("m1-2001-01-01T00-00-00.000.2", "other extension");
  LogFile file("m1.1", LogRotation{.maxBytes = 1, .maxAgeDays = 1});
  ASSERT_FALSE(file.open());
  EXPECT_TRUE(file.append("1") && file.append("2"));
  EXPECT_EQ(contents(), "other extension|1|2|other stem|");
}

TEST_F(RotatedLog, ASymbolicLinkIsNeverRenamed) {
  writeFile("target");
  std::filesystem::create_symlink("target", "a.log");
  append({.maxBytes = 1}, {"1", "2"});
  EXPECT_EQ(filesIn(".") + readFile("target"), "a.log target 12");
}

TEST_F(RotatedLog, AReplacedFileIsReopenedAndNoDescriptorLeaks) {
  const std::string descriptors = filesIn("/proc/self/fdinfo");
  {
    LogFile file("a.log", std::nullopt);
    ASSERT_FALSE(file.open());
    std::filesystem::rename("a.log", "moved");
    writeFile("a.log");
    EXPECT_TRUE(file.append("line"));
  }
  EXPECT_EQ(contents(), "line||");
  EXPECT_EQ(filesIn("/proc/self/fdinfo"), descriptors);
}

TEST(LogDestinations, StandardErrorGetsAFatalLineUnlessStandardOutputDoes) {
  const auto outputFor = [](const std::vector<std::string>& names) {
    return outcomeOf([&] {
      std::ignore = openLogOutputs({.names = names});
      writeLogLine(raft::Level::Info, "line");
      writeFatalLine("last", false);
    });
  };
  expectLike(outputFor({"file://log"}), "returned: last\n");
  expectLike(outputFor({"stdout"}), "returned: INFO  line\nERROR last\n");
  expectLike(outputFor({"log", "default"}), "returned: INFO  line\nlast\n");
  expectLike(outputFor({"log", "stderr"}), "returned: INFO  line\nlast\n");
}

TEST(LogDestinations, AFatalLineHasATimestampOnceTheMemberRuns) {
  const auto failLate = [] {
    enableFailureTimestamps();
    failPermanently("what", "remedy");
  };
  expectLike(outcomeOf(failLate), "exit 65: ERROR *: what — remedy\n");
}

TEST(LogDestinations, AnUncaughtExceptionIsNotBlamedOnResources) {
  const auto terminate = [] {
    std::set_terminate([] { std::_Exit(7); });
    installExhaustionHandlers();
    try {
      throw std::system_error(EIO, std::generic_category());
    } catch (const std::system_error&) {
      std::terminate();
    }
  };
  expectLike(outcomeWithThreads(terminate), "exit 7: ");
}

TEST(JsonLogLine, KeepsValidUtf8AndReplacesEachInvalidByte) {
  const auto messageOf = [](const std::string& bytes) {
    useJsonLog(true);
    testing::internal::CaptureStderr();
    writeLogLine(raft::Level::Info, bytes);
    const std::string line = testing::internal::GetCapturedStderr();
    useJsonLog(false);
    const std::size_t start = line.find(R"("msg":")") + 7;
    return line.substr(start, line.size() - start - 3);
  };
  // The first and the last sequence of each range in RFC 3629.
  for (const char* valid : {" ", "\x7F", "\xC2\x80", "\xDF\xBF", "\xE0\xA0\x80",
                            "\xE1\x80\x80", "\xED\x9F\xBF", "\xEF\xBF\xBF",
                            "\xF0\x90\x80\x80", "\xF3\xBF\xBF\xBF", "\xF4\x8F\xBF\xBF"}) {
    EXPECT_EQ(messageOf(valid), valid);
  }
  EXPECT_EQ(messageOf("\x1F\x80x\xC1\xBF"), R"(\u001f\ufffdx\ufffd\ufffd)");
}

TEST(MemberNames, AnIdCountsOnlyAsAWholeWord) {
  const std::vector<server::MemberInfo> members = {{.id = 0x1b, .name = "a é"}};
  for (const char c : std::string("09azAZ")) {
    EXPECT_EQ(withNames(std::string("1b") + c, members), std::string("1b") + c);
  }
  EXPECT_EQ(withNames("/1b:", members), "/1b (a é):");
  EXPECT_EQ(withNames("1b", {{.id = 0x1b, .name = std::string(1, '\0')}}), "1b");
}

TEST(MemberNames, TheConfigurationIsLoggedOnceAtTheFirstElection) {
  LogLines log(raft::Level::Info);
  log.knows([] { return std::vector<server::MemberInfo>{{.id = 1, .name = "one"}}; });
  EXPECT_EQ(log.members().size(), 1U);
  testing::internal::CaptureStderr();
  for (const char* line : {"1 switched to configuration A", "other",
                           "1 is starting a new election at", "2 elected leader 2"}) {
    log(raft::Level::Info, line);
  }
  const LogLines withoutConfiguration(raft::Level::Info);
  withoutConfiguration(raft::Level::Info, "3 elected leader 3");
  EXPECT_EQ(withoutPrefixes(testing::internal::GetCapturedStderr()),
            "INFO  other\nINFO  1 (one) switched to configuration A\n"
            "INFO  1 (one) is starting a new election at\nINFO  2 elected leader 2\n"
            "INFO  3 elected leader 3\n");
}
#endif

}  // namespace
}  // namespace raftdaemon
