#include "raftdaemon/flags.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/flag_table.hpp"
#if STAGE >= PLANTED_BUGS
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/compaction_flags.hpp"
#include "raftdaemon/help.hpp"
#endif

namespace raftdaemon {
namespace {

Flags parse(std::vector<std::string> words, Flags defaults = {}) {
  words.insert(words.begin(), "raftkv");
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  return parseFlags(static_cast<int>(argv.size()), argv.data(), std::move(defaults));
}

TEST(Flags, DefaultToAClusterOfOne) {
  const Flags flags = parse({});
  EXPECT_EQ(flags.initialCluster, "default=http://localhost:2380");
  EXPECT_EQ(flags.advertiseClientUrl, "http://localhost:2379");
  EXPECT_EQ(flags.dataDir, std::string("default.") + program_invocation_short_name);
}

// Peers and clients may need a different address from the one that a member listens on.
TEST(Flags, AdvertisedUrlsDefaultToTheListenUrls) {
  const std::vector<std::string> listen = {"--name",
                                           "one",
                                           "--listen-peer-urls",
                                           "http://0.0.0.0:1",
                                           "--listen-client-urls",
                                           "http://0.0.0.0:2"};
  Flags flags = parse(listen);
  EXPECT_EQ(flags.advertisePeerUrl, "http://0.0.0.0:1");
  EXPECT_EQ(flags.advertiseClientUrl, "http://0.0.0.0:2");
  EXPECT_EQ(flags.initialCluster, "one=http://0.0.0.0:1");

  std::vector<std::string> all = listen;
  all.insert(all.end(), {"--initial-advertise-peer-urls", "http://a:1",
                         "--advertise-client-urls", "http://a:2"});
  flags = parse(all);
  EXPECT_EQ(flags.listenPeerUrl, "http://0.0.0.0:1");
  EXPECT_EQ(flags.advertisePeerUrl, "http://a:1");
  EXPECT_EQ(flags.listenClientUrl, "http://0.0.0.0:2");
  EXPECT_EQ(flags.advertiseClientUrl, "http://a:2");
  EXPECT_EQ(flags.initialCluster, "one=http://a:1");
}

#if STAGE >= SEAT
// etcd's clients would mistake the witness for an etcd server.
TEST(Flags, JoiningWitnessAdvertisesNoClientUrl) {
  const Flags witness{.data = ""};
  const std::vector<std::string> joins = {"--initial-cluster-state", "existing"};
  EXPECT_EQ(parse(joins, witness).advertiseClientUrl, "");
  EXPECT_NE(parse(joins).advertiseClientUrl, "");
  EXPECT_NE(parse({}, witness).advertiseClientUrl, "")
      << "a founding witness publishes a URL to show that it has started";
  std::vector<std::string> all = joins;
  all.insert(all.end(), {"--advertise-client-urls", "http://a:2"});
  EXPECT_EQ(parse(all, witness).advertiseClientUrl, "http://a:2");
}

TEST(Flags, IdentifyTheProgramByTheSuffixThatPeersSee) {
  EXPECT_EQ(programOf({}), Program::Kv);
  EXPECT_EQ(programOf({.data = ""}), Program::Witness);
  EXPECT_EQ(programOf({.data = "+raftetcd"}), Program::Etcd);
  EXPECT_EQ(programOf({.data = "+notes"}), Program::Kv) << "it has raftkv's flags";
  EXPECT_EQ(Flags().data, "+raftkv");
}
#endif

TEST(Flags, KeepTheDefaultsOfUnsetFlags) {
  Flags defaults{.name = "w", .maxLearners = 7};
  defaults.limits.snapshotCount = 9;
  const Flags flags = parse({"--heartbeat-interval", "20", "--election-timeout", "100",
                             "--initial-cluster-state", "existing"},
                            defaults);
  EXPECT_EQ(flags.name, "w");
  EXPECT_EQ(flags.maxLearners, 7);
  EXPECT_EQ(flags.limits.snapshotCount, 9U);
  EXPECT_EQ(flags.heartbeatInterval, 20U);
  EXPECT_EQ(flags.electionTimeout, 100U);
  EXPECT_EQ(flags.initialClusterState, "existing");
  EXPECT_EQ(flags.initialClusterToken, "etcd-cluster");
}

// A typical command line from the service file of an etcd installation.
TEST(Flags, AcceptAnEtcdCommandLine) {
  Flags defaults;
  defaults.limits.catchUpEntries = 7;
  defaults.tls = {.certFile = "peer.crt", .keyFile = "peer.key", .trustedCaFile = "ca"};
  defaults.listenPeerUrl = "https://localhost:2380";
  const Flags flags =
      parse({"-name=one", "-snapshot-count", "0", "--quota-backend-bytes=8589934592",
             "--pre-vote", "--peer-client-cert-auth=true", "--logger=zap",
             "--log-outputs=stderr", "--log-level=warn", "--peer-cert-allowed-cn", "a,b",
             "--listen-client-urls", "http://127.0.0.1:2379,http://10.0.0.1:2379"},
            defaults);
  EXPECT_EQ(flags.name, "one");
  EXPECT_EQ(flags.limits.snapshotCount, 10'000U);
  EXPECT_EQ(flags.limits.catchUpEntries, 7U);
  EXPECT_EQ(flags.quotaBytes, 8'589'934'592);
  EXPECT_EQ(flags.logLevel, raft::Level::Warning);
  EXPECT_EQ(flags.tls.allowedCn, (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(urlsIn(flags.listenClientUrl),
            (std::vector<std::string>{"http://127.0.0.1:2379", "http://10.0.0.1:2379"}));
}

// Long lists are often split over several lines of a file.
TEST(Flags, IgnoreWhitespaceInLists) {
  const Flags flags = parse({"--initial-cluster", " one=http://a:1, two=http://b:1,\n",
                             "--listen-client-urls", "http://a:2, http://b:2"});
  EXPECT_EQ(flags.initialCluster, "one=http://a:1,two=http://b:1");
  EXPECT_EQ(flags.listenClientUrl, "http://a:2,http://b:2");
}

// A flag that is appended to a service's command line overrides the earlier value.
TEST(Flags, LastValueOfARepeatedFlagWins) {
  EXPECT_EQ(parse({"--name", "one", "--name=two"}).name, "two");
}

TEST(Flags, AreReadFromTheEnvironmentUnlessOnTheCommandLine) {
  ::setenv("ETCD_NAME", "two", 1);
  ::setenv("ETCD_INITIAL_CLUSTER_TOKEN", "t", 1);
  EXPECT_EQ(parse({}).name, "two");
  EXPECT_EQ(parse({}).initialClusterToken, "t");
  testing::internal::CaptureStderr();
  EXPECT_EQ(parse({"--name", "one"}).name, "one");
  EXPECT_TRUE(testing::internal::GetCapturedStderr().ends_with(
      "ignoring ETCD_NAME: --name takes precedence\n"));
  ::unsetenv("ETCD_NAME");
  ::unsetenv("ETCD_INITIAL_CLUSTER_TOKEN");
}

TEST(FlagsDeathTest, RejectUnsupportedOrInvalidSettingsWithARemedy) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto fails = [](int status) { return WIFEXITED(status) && WEXITSTATUS(status); };
  const std::vector<std::pair<std::vector<std::string>, const char*>> cases = {
      {{"-wal-dir=x"}, "--wal-dir is not supported: .* — remove the setting"},
      {{"--advertise-client-urls", "nonsense"}, "advertise-client-urls: invalid URL"},
      {{"--advertise-client-urls", "http://\xff:1"}, "valid UTF-8"},
      {{"--listen-peer-urls", "http://a:1,https://a:1"}, "use two ports"},
      {{"--listen-client-urls", "https://a:1"}, "needs --cert-file and --key-file"},
      {{"--client-crl-file", "ca.crl"}, "cannot be enforced"},
      {{"--listen-peer-urls", "https://a:1"}, "needs --peer-cert-file"},
      {{"--snapshot-count", "-1"}, "snapshot-count"},
      {{"--log-level", "loud"}, "log-level"},
      {{"--no-such-flag"}, ": .*: --no-such-flag — see --help\n$"}};
  for (const auto& [flags, says] : cases) EXPECT_EXIT(parse(flags), fails, says);
  const auto ends = [](int status) { return WIFEXITED(status) && !WEXITSTATUS(status); };
  const auto ask = [] {
    ::dup2(STDERR_FILENO, STDOUT_FILENO);  // a death test captures only stderr
    (void)parse({"--version"});
  };
  EXPECT_EXIT(ask(), ends, "Version: 3");
}

TEST(FlagsDeathTest, AVariableIsRejectedLikeItsFlag) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  ::setenv("ETCD_CLIENT_CRL_FILE", "ca.crl", 1);
  EXPECT_EXIT(parse({}), testing::ExitedWithCode(1),
              "--client-crl-file: cannot be enforced");
  const auto askForHelp = [] {
    ::dup2(STDERR_FILENO, STDOUT_FILENO);
    (void)parse({"--help"});
  };
  EXPECT_EXIT(askForHelp(), testing::ExitedWithCode(0), "--data-dir");
  ::unsetenv("ETCD_CLIENT_CRL_FILE");
}

// Returns what parsing writes to the log.
std::string warningsOf(std::vector<std::string> words) {
  testing::internal::CaptureStderr();
  (void)parse(std::move(words));
  return testing::internal::GetCapturedStderr();
}

TEST(Flags, WithoutEffectAreLoggedAsWarnings) {
  const auto isLogged = [](const char* flag, const char* line) {
    return warningsOf({flag}).find(line) != std::string::npos;
  };
  EXPECT_TRUE(isLogged("--pre-vote=false", "WARN  ignoring --pre-vote: "));
  EXPECT_TRUE(isLogged("--max-txn-ops=5", "this program does not have the feature"));
  EXPECT_TRUE(isLogged("--peer-client-cert-auth", "peers are not authenticated"));
  EXPECT_TRUE(isLogged("--trusted-ca-file=ca.crt", "has no https:// URL"));
  EXPECT_EQ(warningsOf({"--peer-client-cert-auth=false", "--pre-vote"}), "");
}

TEST(Flags, AnEmptyValueDoesNotConsumeTheNextFlag) {
  const Flags flags =
      parse({"--initial-cluster-token=", "--name=one", "--peer-cert-allowed-cn="});
  EXPECT_TRUE(flags.tls.allowedCn.empty());
  EXPECT_EQ(flags.initialClusterToken, "");
  EXPECT_EQ(flags.name, "one");
}

TEST(Flags, ParseGoIntegers) {
  for (const char* ten :
       {"10", "+10", "1_0", "0xA", "0X_a", "012", "0_12", "0o12", "0b1010"}) {
    EXPECT_EQ(integerIn(ten), 10) << ten;
    EXPECT_EQ(parse({"--snapshot-count", ten}).limits.snapshotCount, 10U) << ten;
  }
  EXPECT_EQ(integerIn("-0x10"), -16);
  EXPECT_EQ(integerIn("99999999999999999999"), INT64_MAX);
  for (const char* none :
       {"", "-", "--1", "0x", "0x-1", "08", "0b2", "_1", "1_", "1e3"}) {
    EXPECT_EQ(integerIn(none), std::nullopt) << none;
  }
  EXPECT_EQ(parse({"--max-learners=4294967296"}).maxLearners, INT32_MAX);
  EXPECT_EQ(parse({"--max-learners=-4294967296"}).maxLearners, 0);
}

TEST(Flags, HaveEtcdsMeaningForUnusualValues) {
  const Flags flags =
      parse({"--listen-peer-urls=", "--listen-client-urls=", "--name", "-a\"b",
             "--advertise-client-urls=HTTP://A:1,http://[::ffff:10.0.0.1]:1",
             "--initial-cluster=A= UNIX:B", "--log-outputs=file:///dev/null,stderr"});
  EXPECT_EQ(flags.listenPeerUrl, Flags().listenPeerUrl);
  EXPECT_EQ(flags.listenClientUrl, Flags().listenClientUrl);
  EXPECT_EQ(flags.name, "-a\"b");
  EXPECT_EQ(flags.advertiseClientUrl, "http://A:1,http://[::ffff:10.0.0.1]:1");
  EXPECT_EQ(flags.initialCluster, "A=unix:B");
  EXPECT_EQ(flags.logOutputs.at(0), "/dev/null");
  EXPECT_EQ(parse({"--log-level=DEBUG"}).logLevel, raft::Level::Debug);
  EXPECT_EQ(parse({"--log-level="}).logLevel, raft::Level::Info);
  EXPECT_EQ(parse({"--log-level=Warning"}).logLevel, raft::Level::Warning);
}

TEST(FlagsDeathTest, ReportWhyAValueIsInvalid) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto fails = [](int status) { return WIFEXITED(status) && WEXITSTATUS(status); };
  EXPECT_EXIT(parse({"--heartbeat-interval", "100", "--election-timeout", "499"}), fails,
              "at least 5 times --heartbeat-interval");
  EXPECT_EXIT(parse({"--name", "a\nb"}), fails, "valid UTF-8");
  EXPECT_EXIT(parse({"--max-learners", "one"}), fails,
              "--max-learners: expected a whole number — ");
  EXPECT_EXIT(parse({"--snapshot-count=-1"}), fails, "a whole number of at least 0 — ");
  EXPECT_EXIT(parse({"--heartbeat-interval=0"}), fails, "number from 1 to 10000 — ");
  EXPECT_EXIT(parse({"--initial-cluster-state", "old"}), fails, "existing");
}

#if STAGE >= WATCH
TEST(FlagsDeathTest, RaftetcdHasEveryFlagThatTheTableCallsImplemented) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto parseAllBut = [](const std::set<std::string_view>& excluded) {
    std::vector<std::string> words;
    for (const EtcdFlag& flag : etcdFlags()) {
      if (flag.support != Support::Implemented || excluded.contains(flag.name)) continue;
      std::string value = flag.type == FlagType::Boolean ? "true" : "1";
      if (flag.name.ends_with("-urls")) value = base::text("https://a:", words.size());
      if (flag.name.starts_with("tls-")) value = "TLS1.2";
      if (flag.name == "cipher-suites") value = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
      if (flag.name == "cors") value = "*";
      if (flag.name.ends_with("-state")) value = "new";
      if (flag.name.ends_with("-level")) value = "warn";
      if (flag.name == "config-file") continue;  // it would replace the other flags
      if (flag.name == "auto-compaction-mode") value = "periodic";
      if (flag.name == "log-format") value = "console";
      if (flag.name == "log-outputs") value = "/dev/null,stderr";
      if (flag.name == "log-rotation-config-json") value = "{}";
      if (flag.name == "metrics") value = "extensive";
      if (flag.name == "election-timeout") value = "10";
      if (flag.type == FlagType::Duration) value = "1s";
      if (flag.name == "feature-gates") value = "InitialCorruptCheck=true";
      if (flag.name == "auth-token") value = "simple";
      if (flag.name == "bcrypt-cost") value = "4";
      words.push_back(base::text("--", flag.name, "=", value));
    }
    (void)parse(std::move(words), {.data = "+raftetcd"});
    std::exit(0);
  };
  // Some flags exclude each other. Neither half may cause a warning.
  EXPECT_EXIT(parseAllBut({"auto-tls", "peer-auto-tls", "peer-cert-allowed-cn"}),
              testing::ExitedWithCode(0), "^$");
  EXPECT_EXIT(parseAllBut({"cert-file", "peer-cert-file", "peer-cert-allowed-hostname"}),
              testing::ExitedWithCode(0), "^$");
}

TEST(FlagsDeathTest, GatewayFlagsTakeListsAndRejectWhatCannotWork) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const Flags etcd{.data = "+raftetcd"};
  const Flags flags = parse({"--cors=https://a, http://b:1", "--host-whitelist=a,b",
                             "--enable-grpc-gateway=false"},
                            etcd);
  EXPECT_EQ(flags.cors, (std::vector<std::string>{"https://a", "http://b:1"}));
  EXPECT_EQ(flags.hostWhitelist, (std::vector<std::string>{"a", "b"}));
  EXPECT_FALSE(flags.enableGrpcGateway);
  const auto fails = testing::ExitedWithCode(1);
  EXPECT_EXIT(parse({"--cors=https://a/"}, etcd), fails, "without a path");
  EXPECT_EXIT(parse({"--host-whitelist=a"}), fails, "only by raftetcd");
}

TEST(Flags, RequestLimitsAboveTheCeilingsAreLoweredWithAWarning) {
  const Flags etcd{.data = "+raftetcd"};
  testing::internal::CaptureStderr();
  Flags flags = parse({"--max-request-bytes=33554432", "--max-txn-ops=10240"}, etcd);
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "");
  EXPECT_EQ(flags.maxRequestBytes, 33'554'432U);
  EXPECT_EQ(flags.maxTxnOps, 10'240U);
  testing::internal::CaptureStderr();
  flags = parse({"--max-request-bytes=1073741824", "--max-txn-ops=100000"}, etcd);
  const std::string log = testing::internal::GetCapturedStderr();
  EXPECT_NE(log.find("lowering --max-request-bytes to 33554432: "), std::string::npos);
  EXPECT_NE(log.find("lowering --max-txn-ops to 16384: "), std::string::npos);
  EXPECT_EQ(flags.maxRequestBytes, 33'554'432U);
  EXPECT_EQ(flags.maxTxnOps, 16'384U);
}

TEST(Flags, ParseGoDurations) {
  const auto intervalOf = [](const char* time) {
    return parse({"--watch-progress-notify-interval", time}, {.data = "+raftetcd"})
        .watchProgressNotifyInterval;
  };
  EXPECT_EQ(intervalOf("1m30s"), 90'000);
  EXPECT_EQ(intervalOf("0.5s"), 500);
  EXPECT_EQ(intervalOf("1ms"), 100);
  for (const char* tiny : {"1ns", "+1us", "1\u00B5s", "1\u03BCs"}) {
    EXPECT_EQ(intervalOf(tiny), 100) << tiny;
  }
  for (const char* unset : {"0", "-0", "+0s", "-5s"}) {
    EXPECT_EQ(intervalOf(unset), 600'000) << unset;
  }
  for (const char* none : {"", "5", "s", "-5s", "5 s", "1m30", "nans", "5d"}) {
    EXPECT_EQ(millisIn(none), std::nullopt) << none;
  }
}

#endif

#if STAGE >= PLANTED_BUGS
using namespace test;

// Each flag reaches its field, is checked at its limits, and is described by --help.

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

TEST(FlagValues, ZeroAndLargeNumbersAndRepeatedGatesMeanWhatTheyDoInEtcd) {
  const Flags flags = parsedFlags(
      "--snapshot-catchup-entries 0 --max-txn-ops 0 --auth-token-ttl 4294967296 "
      "--self-signed-cert-validity 5000 --feature-gates InitialCorruptCheck=true "
      "--feature-gates CompactHashCheck=true");
  EXPECT_EQ(flags.limits.catchUpEntries, 5000U);
  EXPECT_EQ(flags.maxTxnOps, 0U);
  EXPECT_EQ(flags.auth.simpleTokenTtlSeconds, UINT32_MAX);
  EXPECT_EQ(flags.selfSignedCertValidity, 1000U);
  EXPECT_TRUE(flags.corruption.checksAtStart && flags.corruption.checksCompactions);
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
      {"--metrics= --auto-compaction-mode=", "returned: "},
      {"--metrics Extensive", "returned: WARN  ignoring --metrics: *"},
      {"--auto-compaction-retention -1h", "exit 1: *: must not be negative — *"},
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
    writeFile("c.yml", "max-learners: few");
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
#endif

}  // namespace
}  // namespace raftdaemon
