// Each flag reaches its field, is checked at its limits, and is described by --help.
#include <gtest/gtest.h>

#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/compaction_flags.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/flags.hpp"
#include "raftdaemon/help.hpp"

namespace raftdaemon::test {
namespace {

Flags parsedFlags(const std::string& words, Program program = Program::Etcd) {
  CommandLine line(words);
  return parseFlags(line.argc(), line.argv(), {.data = versionSuffixOf(program)});
}

std::string outcomeOfFlags(const std::string& words, Program program = Program::Etcd) {
  return outcomeOf([&] { parsedFlags(words, program); });
}

TEST(FlagValues, NumbersAndSwitchesReachTheirFields) {
  const Flags flags = parsedFlags(
      "--data-dir d --max-learners 3 --snapshot-count 11 --snapshot-catchup-entries 12 "
      "--max-concurrent-streams 13 --max-txn-ops 16384 --heartbeat-interval 7 "
      "--election-timeout 35 --listen-client-http-urls unix:h,,unix:h "
      "--listen-metrics-urls unix:m --metrics extensive --auto-compaction-mode revision "
      "--auto-compaction-retention 14 --log-format console --log-outputs stderr,default");
  EXPECT_EQ(base::text(flags.dataDir, " ", flags.maxLearners, " ",
                       flags.limits.snapshotCount, " ", flags.limits.catchUpEntries, " ",
                       flags.maxConcurrentStreams, " ", flags.maxTxnOps, " ",
                       flags.listenClientHttpUrl, " ", flags.listenMetricsUrl, " ",
                       flags.autoCompactionRevisions, " ", flags.logFormat),
            "d 3 11 12 13 16384 unix:h unix:m 14 console");
  EXPECT_EQ(linesOf(flags.logOutputs), "stderr\ndefault\n");
  EXPECT_TRUE(flags.extensiveMetrics);
  EXPECT_FALSE(flags.auth.usesCommonName);
  EXPECT_FALSE(parsedFlags("--metrics basic").extensiveMetrics);
}

TEST(FlagValues, TlsFlagsReachTheirOwnSide) {
  const Flags flags = parsedFlags(
      "--listen-client-urls unixs:c --listen-peer-urls unixs:p --client-cert-auth "
      "--cert-file c1 --key-file c2 --client-cert-file c3 --client-key-file c4 "
      "--trusted-ca-file c5 --client-crl-file c6 --client-cert-allowed-hostname c7,,c8 "
      "--peer-cert-file p1 --peer-key-file p2 --peer-client-cert-file p3 "
      "--peer-client-key-file p4 --peer-trusted-ca-file p5 --peer-crl-file p6 "
      "--peer-cert-allowed-hostname old --peer-cert-allowed-hostname p7 "
      "--peer-skip-client-san-verification --tls-min-version TLS1.3 "
      "--tls-max-version TLS1.3");
  const auto describe = [](const rafthttp::TlsInfo& tls) {
    return tls.certFile + tls.keyFile + tls.clientCertFile + tls.clientKeyFile +
           tls.trustedCaFile + tls.crlFile + " " + tls.minVersion + " " + tls.maxVersion +
           (tls.skipsAddressCheck ? " skips " : " ") + linesOf(tls.allowedHostnames);
  };
  EXPECT_EQ(describe(flags.clientTls), "c1c2c3c4c5c6 TLS1.3 TLS1.3 c7\nc8\n");
  EXPECT_EQ(describe(flags.tls), "p1p2p3p4p5p6 TLS1.3 TLS1.3 skips p7\n");
  EXPECT_TRUE(flags.auth.usesCommonName);
}

TEST(FlagValues, LevelsAboveErrorAreTreatedAsError) {
  using raft::Level;
  EXPECT_EQ(parsedFlags("--log-level debug").logLevel, Level::Debug);
  EXPECT_EQ(parsedFlags("").logLevel, Level::Info);
  EXPECT_EQ(parsedFlags("--log-level error").logLevel, Level::Failure);
  EXPECT_EQ(parsedFlags("--log-level panic").logLevel, Level::Failure);
}

TEST(FlagValues, AnUnusableValueIsRejectedOrIgnoredWithAWarning) {
  const char* const cases[][2] = {
      {"--cipher-suites ,", "exit 1: --cipher-suites: has no name — see --help\n"},
      {"--auth-token ldap", "exit 1: --auth-token: must start with simple or jwt — *"},
      {"--auth-token jwt,ttl=0", "exit 1: --auth-token: ttl must be a duration *"},
      {"--auth-token simple,a=b", "returned: WARN  ignoring unknown options of *"},
      {"--auth-token jwt,ttl=1ms --bcrypt-cost 31", "returned: "},
      {"--bcrypt-cost 3", "returned: WARN  ignoring --bcrypt-cost: *"},
      {"--max-txn-ops 16384", "returned: "},
      {"--auto-compaction-retention x",
       "exit 1: --auto-compaction-retention: expected *"},
      {"--auto-compaction-retention 1h", "returned: "},
      {"--auto-compaction-retention 1h --auto-compaction-mode revision",
       "returned: WARN  ignoring --auto-compaction-retention: 1h is a duration*"},
      {"--watch-progress-notify-interval 5", "exit 1: --watch-*: expected a duration *"},
      {"--listen-peer-urls ,", "exit 1: --listen-peer-urls: needs at least one URL — *"},
      {"--listen-metrics-urls x", "exit 1: --listen-metrics-urls: invalid URL \"x\"*"},
      {"--log-format json --pre-vote=false", "returned: {\"level\":\"warn\",*"},
      {"--log-level error --pre-vote=false", "returned: "},
      {"--log-outputs no/log", "exit 1: cannot open the log file no/log: *"},
      {"--enable-log-rotation", "returned: WARN  ignoring --enable-log-rotation: *"},
      {"--enable-log-rotation --log-outputs stderr,new/log", "returned: "},
      {"--enable-log-rotation --log-rotation-config-json 5",
       "exit 1: --log-rotation-config-json is malformed — *"},
      {"--enable-log-rotation --log-outputs stderr,log --log-rotation-config-json "
       R"({"compress":true})",
       "returned: WARN  ignoring compress and localtime *"},
      {"--log-rotation-config-json 5", "returned: "}};
  for (const auto& [words, outcome] : cases) expectLike(outcomeOfFlags(words), outcome);
}

TEST(FlagValues, OtherProgramsAcceptOnlyAWhitelistThatAllowsEveryHost) {
  expectLike(outcomeOfFlags("--host-whitelist="), "exit 1: --host-whitelist: is empty*");
  expectLike(outcomeOfFlags("--cors=,"), "exit 1: --cors: is empty; *");
  expectLike(outcomeOfFlags("--host-whitelist a,*", Program::Kv), "returned: ");
}

TEST(FlagValues, AnErrorNamesTheConfigurationFileThatHasTheValue) {
  const auto parse = [] {
    writeFile("c.yml", "max-learners: 0");
    parsedFlags("--config-file c.yml");
  };
  expectLike(outcomeOf(parse),
             "exit 1: --max-learners: * — the settings are from c.yml; see --help\n");
}

TEST(FlagValues, AnOriginHasASchemeAndAHostButNoPath) {
  EXPECT_EQ(linesOf(parsedFlags("--cors *,https://a,x://a:1").cors),
            "*\nhttps://a\nx://a:1\n");
  for (const std::string other : {"a", "://a", "http://", "http://*.a"}) {
    expectLike(outcomeOfFlags("--cors " + other), "exit 1: --cors: expected *");
  }
}

TEST(FlagValues, TheRetentionIsHoursADurationOrRevisions) {
  const char* const cases[][3] = {
      {"periodic", "", "0 ms, 0 revisions"},
      {"periodic", "0", "0 ms, 0 revisions"},
      {"periodic", "+2", "7200000 ms, 0 revisions"},
      {"periodic", "90s", "90000 ms, 0 revisions"},
      {"periodic", "1ns", "1 ms, 0 revisions"},
      {"periodic", "0s", "0 ms, 0 revisions"},
      {"periodic", "999999999", "3153600000000 ms, 0 revisions"},
      {"periodic", "-1", "0 ms, 0 revisions; expected a number of hours*"},
      {"periodic", "99999999999999999999", "0 ms, 0 revisions; expected *"},
      {"revision", "5", "0 ms, 5 revisions"},
      {"revision", "0s", "0 ms, 0 revisions"},
      {"revision", "5x", "0 ms, 0 revisions; expected a number of revisions*"},
      {"revision", "5m", "0 ms, 0 revisions; ignoring *"}};
  for (const auto& [mode, retention, expected] : cases) {
    Flags flags;
    flags.autoCompactionMillis = flags.autoCompactionRevisions = 9;
    const auto [error, warning] = setAutoCompaction(mode, retention, flags);
    const std::string problem = error + warning;
    expectLike(
        base::text(flags.autoCompactionMillis, " ms, ", flags.autoCompactionRevisions,
                   " revisions", problem.empty() ? "" : "; " + problem),
        expected);
  }
}

TEST(FlagValues, OnlyLongFlagsGetASecondDash) {
  CommandLine line("-h -vv --name one -12 - a-b");
  EXPECT_EQ(linesOf(withTwoDashes(line.argc(), line.argv())),
            "-h\n--vv\n--name\none\n-12\n-\na-b\n");
}

TEST(FlagValues, TextHelpersHandleTheirEdgeCases) {
  EXPECT_EQ(printable("a\x1f \x7f~\xC3\xA9"), "a? ?~\xC3\xA9");
  EXPECT_FALSE(isListed("a|b", "a|b"));
  EXPECT_EQ(remedyForFlag("xxwal-dir"), "");
  EXPECT_EQ(remedyForFlag("--no-such-flag"), "");
  EXPECT_EQ(millisIn("0h1s").value_or(-1), 1000);
}

// Returns the help of a program that has every flag except --name.
std::string helpOf(Program program) {
  return helpText(program, "p", [](std::string_view flag) -> std::optional<std::string> {
    if (flag == "name") return std::nullopt;
    return "default";
  });
}

TEST(HelpLayout, EachProgramHasItsOwnUsageSummaryAndCommands) {
  const std::string usage =
      "Usage: p ?FLAGS?\n       p snapshot restore SOURCE ?FLAGS?\n"
      "       p snapshot status SOURCE\n\n";
  expectLike(
      helpOf(Program::Kv),
      usage + "Runs * with an HTTP API.*\nCommands:\n*downloaded*\nMember flags:*");
  expectLike(helpOf(Program::Etcd),
             usage + "Runs * etcd v3 API*\nCommands:\n*etcdctl*\nAuthentication flags:*");
  expectLike(helpOf(Program::Witness), "Usage: p ?FLAGS?\n\nRuns a witness: *");
  EXPECT_EQ(helpOf(Program::Kv).find("Authentication"), std::string::npos);
}

TEST(HelpLayout, OnlyRaftetcdListsTheConvertCommands) {
  for (const Program program : {Program::Kv, Program::Witness, Program::Etcd}) {
    const std::string help = outcomeOfFlags("--help", program);
    EXPECT_EQ(help.find("convert from-etcd") != std::string::npos,
              program == Program::Etcd);
  }
}

TEST(HelpLayout, EachFlagIsListedOnceWithItsKindOfValue) {
  const std::string help = helpOf(Program::Etcd);
  EXPECT_EQ(help.find("\n  --snapshot-count "), help.rfind("\n  --snapshot-count "));
  EXPECT_EQ(help.find("\n  --name "), std::string::npos);
  expectLike(help, "*\n  --data-dir DIRECTORY\n*\n  --auto-tls?=true|false?\n*");
}

TEST(HelpLayout, DescriptionsFillLinesOfEightyColumns) {
  constexpr std::size_t kColumns = 80;
  const std::string indent(6, ' ');
  std::istringstream lines(helpOf(Program::Etcd));
  std::string previous;
  for (std::string line; std::getline(lines, line); previous = line) {
    EXPECT_LE(line.size(), kColumns) << line;
    const bool isContinued = previous.starts_with(indent) && line.starts_with(indent) &&
                             line[indent.size()] != ' ' &&
                             !line.starts_with(indent + "Default: ");
    if (!isContinued) continue;
    const std::string word = line.substr(6, line.find(' ', 6) - 6);
    EXPECT_GT((previous + " " + word).size(), kColumns) << previous;
  }
}

}  // namespace
}  // namespace raftdaemon::test
