// Parses the flags. Tested by raftdaemon/flags_test.cpp and `./book test --only cluster`.
#include "raftdaemon/flags.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <limits>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/text.hpp"
#if STAGE >= WATCH
#include "raftdaemon/compaction_flags.hpp"
#endif
#if STAGE >= JOIN_ETCD
#include "raftdaemon/convert_help.hpp"
#include "raftdaemon/corruption_flags.hpp"
#endif
#include "raftdaemon/etcd_flags.hpp"
#if STAGE >= API
#include "raftdaemon/gateway_flags.hpp"
#endif
#include "raftdaemon/help.hpp"
#include "raftdaemon/listen_urls.hpp"
#include "raftdaemon/log_flags.hpp"
#include "raftdaemon/log_lines.hpp"
#include "raftdaemon/log_output.hpp"
#if STAGE >= API
#include "raftdaemon/request_limits.hpp"
#endif
#include "raftdaemon/settings.hpp"
#include "raftdaemon/tls_flags.hpp"

namespace raftdaemon {
namespace {

constexpr std::int64_t kNoMaximum = std::numeric_limits<std::int64_t>::max();

// Registers a flag whose value is an integer in Go's syntax, from `least` to `most`. A
// value that `field` cannot hold becomes the nearest one that it can.
template <class Number>
void addNumber(CLI::App& app, const char* flag, Number& field, std::int64_t least = 0,
               std::int64_t most = kNoMaximum) {
  app.add_option(flag, field)->transform([least, most](const std::string& text) {
    using Range = std::numeric_limits<Number>;
    const auto number = integerIn(text.empty() ? "0" : CLI::detail::trim_copy(text));
    if (!number || *number < least || *number > most) {
      std::string expected = "expected a whole number";
      if (most != kNoMaximum) {
        expected += base::text(" from ", least, " to ", most);
      } else if (least >= 0) {
        expected += base::text(" of at least ", least);
      }
      throw CLI::ValidationError(expected);
    }
    if (std::in_range<Number>(*number)) return base::text(*number);
    return base::text(*number < 0 ? Range::min() : Range::max());
  });
}

// raftdaemon/help.cpp has the description of each flag.
void addAddresses(CLI::App& app, Flags& flags) {
  const auto orDefault = [](const std::string& urls) {  // as in etcd
    return [urls](const std::string& text) { return text.empty() ? urls : text; };
  };
  app.add_option("--listen-peer-urls", flags.listenPeerUrl)
      ->transform(orDefault(flags.listenPeerUrl));
  app.add_option("--initial-advertise-peer-urls", flags.advertisePeerUrl);
  app.add_option("--listen-client-urls", flags.listenClientUrl)
      ->transform(orDefault(flags.listenClientUrl));
  app.add_option("--advertise-client-urls", flags.advertiseClientUrl);
#if STAGE >= API
  if (!flags.servesEtcd()) return;
  app.add_option("--listen-client-http-urls", flags.listenClientHttpUrl);
  app.add_option("--listen-metrics-urls", flags.listenMetricsUrl);
  addNumber(app, "--max-concurrent-streams", flags.maxConcurrentStreams, 0, UINT32_MAX);
#endif
}

void addCluster(CLI::App& app, Flags& flags) {
  app.add_option("--initial-cluster", flags.initialCluster);
  app.add_option("--initial-cluster-state", flags.initialClusterState)
      ->check(CLI::IsMember({"new", "existing"}));
  app.add_option("--initial-cluster-token", flags.initialClusterToken);
  app.add_flag("--force-new-cluster", flags.forceNewCluster);
  addNumber(app, "--max-learners", flags.maxLearners, -kNoMaximum);
  app.add_flag("--strict-reconfig-check", flags.strictReconfigCheck);
#if STAGE >= JOIN_ETCD
  if (flags.servesEtcd()) addCorruptionFlags(app, flags.corruption);
#endif
}

void addNumbers(CLI::App& app, Flags& flags) {
  addNumber(app, "--heartbeat-interval", flags.heartbeatInterval, 1, 10'000);
  addNumber(app, "--election-timeout", flags.electionTimeout, 5, 50'000);
  addNumber(app, "--snapshot-count", flags.limits.snapshotCount);
  addNumber(app, "--quota-backend-bytes", flags.quotaBytes, -kNoMaximum);
#if STAGE >= API
  if (!flags.servesEtcd()) return;
  addNumber(app, "--max-txn-ops", flags.maxTxnOps);
  addNumber(app, "--max-request-bytes", flags.maxRequestBytes, 1);
#endif
}

// Flags that are parsed and checked, but not stored in Flags in this form.
struct Others {
  CertAuth certAuth;
  std::string logLevel = "info";
  bool rotatesLog = false;
  std::string configFile;  // empty if the settings are not from a file
#if STAGE >= AUTH
  std::string authToken = "simple";
#endif
};

// As in etcd, a repeated flag replaces the earlier list.
void addTlsList(CLI::App& app, const std::string& flag, std::vector<std::string>& list) {
  app.add_option_function<std::string>(flag, [flag, &list](const std::string& text) {
    list = CLI::detail::split(text, ',');
    std::erase(list, "");
    if (list.empty() && !text.empty()) throw CLI::ValidationError(flag, "has no name");
  });
}

void addSecurity(CLI::App& app, Flags& flags, Others& others) {
  for (const bool isPeer : {false, true}) {
    rafthttp::TlsInfo& tls = isPeer ? flags.tls : flags.clientTls;
    const std::string prefix = isPeer ? "--peer-" : "--";
    const std::string party = isPeer ? "--peer-" : "--client-";
    app.add_option(prefix + "cert-file", tls.certFile);
    app.add_option(prefix + "key-file", tls.keyFile);
    app.add_option(prefix + "client-cert-file", tls.clientCertFile);
    app.add_option(prefix + "client-key-file", tls.clientKeyFile);
    app.add_option(prefix + "trusted-ca-file", tls.trustedCaFile);
    app.add_option(party + "crl-file", tls.crlFile);
    addTlsList(app, party + "cert-allowed-hostname", tls.allowedHostnames);
  }
  app.add_flag("--client-cert-auth", others.certAuth.ofClients);
  app.add_flag("--peer-client-cert-auth", others.certAuth.ofPeers);
  addTlsList(app, "--peer-cert-allowed-cn", flags.tls.allowedCn);
  app.add_flag(
      "--peer-skip-client-san-verification,"
      "--experimental-peer-skip-client-san-verification",
      flags.tls.skipsAddressCheck);
  addTlsList(app, "--cipher-suites", flags.clientTls.cipherSuites);
  app.add_option("--tls-min-version", flags.clientTls.minVersion);
  app.add_option("--tls-max-version", flags.clientTls.maxVersion);
#if STAGE >= API
  app.add_flag("--auto-tls", flags.autoTls);
  app.add_flag("--peer-auto-tls", flags.peerAutoTls);
  addGatewayFlags(app, flags);
  addNumber(app, "--self-signed-cert-validity", flags.selfSignedCertValidity);
#endif
}

void addLog(CLI::App& app, Others& others) {
  app.add_option("--log-level", others.logLevel)->check([](const std::string& name) {
    constexpr auto kLevels = "|debug|info|warn|warning|error|dpanic|panic|fatal";
    const bool isKnown = isListed(CLI::detail::to_lower(name), kLevels);
    return isKnown ? "" : "expected debug, info, warn or error";
  });
  // loadSettings and openLog act on these flags before the parser stores any value.
  app.add_option("--log-format")->check(CLI::IsMember({"json", "console", ""}));
  for (const char* flag :
       {"--log-outputs", "--log-rotation-config-json", "--config-file"}) {
    app.add_option(flag);
  }
  app.add_flag("--enable-log-rotation", others.rotatesLog);
}

#if STAGE >= WATCH
raft::Level levelOf(const std::string& name);

void addCompaction(CLI::App& app, Flags& flags) {
  const CLI::Option* mode = app.add_option("--auto-compaction-mode")
                                ->default_str("periodic")
                                ->check(CLI::IsMember({"periodic", "revision", ""}));
  const auto take = [&app, &flags, mode](const std::string& text) {
    const auto [error, warning] = setAutoCompaction(mode->as<std::string>(), text, flags);
    if (!error.empty()) throw CLI::ValidationError("--auto-compaction-retention", error);
    const LogLines log(levelOf(app["--log-level"]->as<std::string>()));
    if (!warning.empty()) log(raft::Level::Warning, warning);
  };
  app.add_option_function<std::string>("--auto-compaction-retention", take);
}

void addWatch(CLI::App& app, Flags& flags) {
  addCompaction(app, flags);
  const auto take = [&flags](const std::string& text) {
    if (isNegativeDuration(text)) return;  // as in etcd, it selects the default
    const auto millis = millisIn(text);
    if (!millis) {
      throw CLI::ValidationError("--watch-progress-notify-interval",
                                 "expected a duration with a unit, such as 5s or 1m30s");
    }
    if (*millis > 0)
      flags.watchProgressNotifyInterval = std::max<std::int64_t>(*millis, 100);
  };
  app.add_option_function<std::string>(
      "--watch-progress-notify-interval,--experimental-watch-progress-notify-interval",
      take);
  addNumber(app, "--snapshot-catchup-entries", flags.limits.catchUpEntries);
}

void addMetrics(CLI::App& app, Flags& flags) {
  const auto take = [&app, &flags](const std::string& level) {
    flags.extensiveMetrics = level == "extensive";
    if (isListed(level, "|basic|extensive")) return;
    const LogLines log(levelOf(app["--log-level"]->as<std::string>()));
    log(raft::Level::Warning, "ignoring --metrics: it must be basic or extensive");
  };
  app.add_option_function<std::string>("--metrics", take);
}

#endif
#if STAGE >= AUTH
void addAuth(CLI::App& app, Flags& flags, Others& others) {
  app.add_option("--auth-token", others.authToken);
  addNumber(app, "--auth-token-ttl", flags.auth.simpleTokenTtlSeconds);
  addNumber(app, "--bcrypt-cost", flags.auth.bcryptCost);
}

#endif
void addOthers(CLI::App& app, Flags& flags, Others& others) {
  addAddresses(app, flags);
  addCluster(app, flags);
  addNumbers(app, flags);
#if STAGE >= WATCH
  if (flags.servesEtcd()) addWatch(app, flags);
  if (flags.servesEtcd()) addMetrics(app, flags);
#endif
  addSecurity(app, flags, others);
  addLog(app, others);
}

void addHelp(CLI::App& app, Program program) {
  app.formatter_fn([program](const CLI::App* parser, const std::string&, auto) {
    const auto defaultOf = [parser](std::string_view flag) -> std::optional<std::string> {
      const CLI::Option* option = parser->get_option_no_throw(base::text("--", flag));
      if (option == nullptr) return std::nullopt;
      return option->get_default_str();
    };
#if STAGE >= JOIN_ETCD
    return helpText(program, parser->get_name(), defaultOf) +
           (program == Program::Etcd ? convertHelp() : "");
#else
    return helpText(program, parser->get_name(), defaultOf);
#endif
  });
  app.set_version_flag("--version", versionText(app.get_name()));
}

raft::Level levelOf(const std::string& name) {
  const std::string level = CLI::detail::to_lower(name);
  if (level == "debug") return raft::Level::Debug;
  if (isListed(level, "info|")) return raft::Level::Info;
  return isListed(level, "warn|warning") ? raft::Level::Warning : raft::Level::Failure;
}

#if STAGE >= SEAT
// A witness that joins advertises no client URL, because etcd's clients would send it
// requests. A founding witness must advertise one: its peers have no other sign that it
// has started.
std::string defaultClientUrl(const Flags& flags) {
  const bool isJoiningWitness =
      programOf(flags) == Program::Witness && flags.initialClusterState == "existing";
  return isJoiningWitness ? "" : flags.listenClientUrl;
}

#endif
// Fills in the defaults that depend on other flags.
void complete(Flags& flags, const std::string& program) {
  normalizeUrls(flags);
  if (flags.limits.snapshotCount == 0) {
    flags.limits.snapshotCount = server::Limits().snapshotCount;
  }
  if (flags.limits.catchUpEntries == 0) {
    flags.limits.catchUpEntries = server::Limits().catchUpEntries;
  }
  flags.maxLearners = std::max(flags.maxLearners, 0);
  flags.hasDefaultDataDir = flags.dataDir.empty();
  if (flags.hasDefaultDataDir) flags.dataDir = flags.name + "." + program;
  if (flags.advertisePeerUrl.empty()) flags.advertisePeerUrl = flags.listenPeerUrl;
#if STAGE >= SEAT
  if (flags.advertiseClientUrl.empty())
    flags.advertiseClientUrl = defaultClientUrl(flags);
#else
  if (flags.advertiseClientUrl.empty()) flags.advertiseClientUrl = flags.listenClientUrl;
#endif
  if (flags.initialCluster.empty()) flags.initialCluster = clusterOfOne(flags);
}

[[noreturn]] void reject(const std::string& flag, const std::string& why) {
  throw CLI::ValidationError(flag, why);
}

void checkSecurity(Flags& flags, const Others& others) {
  const TlsFindings findings = completeTls(flags, others.certAuth);
  if (!findings.errors.empty()) throw CLI::ValidationError(findings.errors.front());
  const LogLines log(flags.logLevel);
  for (const std::string& line : findings.warnings) log(raft::Level::Warning, line);
#if STAGE >= AUTH
  flags.auth.usesCommonName = others.certAuth.ofClients;
  std::vector<std::string> warnings;
  const std::string error = completeAuthFlags(flags.auth, others.authToken, warnings);
  if (!error.empty()) reject("--auth-token", error);
  for (const std::string& line : warnings) log(raft::Level::Warning, line);
#endif
}

void check(Flags& flags, const Others& others) {
  if (flags.electionTimeout < 5 * flags.heartbeatInterval) {
    reject("--election-timeout", "must be at least 5 times --heartbeat-interval");
  }
  for (std::string names : {flags.name, flags.initialCluster}) {  // sent as JSON
    std::erase_if(names, [](char c) { return c == '"' || c == '\\'; });
    if (nlohmann::json::accept('"' + names + '"')) continue;
    reject("--name and --initial-cluster",
           "must be valid UTF-8 without control characters");
  }
  if (const auto problem = findUrlProblem(flags)) reject(problem->flag, problem->reason);
  checkSecurity(flags, others);
#if STAGE >= JOIN_ETCD
  applyFeatureGates(flags.corruption, LogLines(flags.logLevel));
#endif
}

// Parses all settings, opens the log, and logs the settings that have no effect.
// Exits if a setting is rejected, but only after --help and --version had their turn.
void readSettings(CLI::App& app, const std::vector<std::string>& arguments, Flags& flags,
                  Others& others) {
  const auto hasFlag = [&app](std::string_view name) {
    return app.get_option_no_throw(base::text("--", name)) != nullptr;
  };
  const auto load = flags.isRestore ? loadRestoreSettings : loadSettings;
  CheckedSettings settings = load(arguments, etcdVariables(), hasFlag);
  others.configFile = settings.valueOf("config-file");
  flags.logFormat = settings.valueOf("log-format");
  flags.logOutputs = logOutputsIn(settings);
  useJsonLog(flags.logFormat == "json");
  std::ranges::reverse(settings.arguments);  // the library reads them from the back
  app.parse(std::move(settings.arguments));
  openLog(settings);
#if STAGE >= API
  capRequestLimits(flags, settings.warnings);
#endif
  const LogLines log(levelOf(others.logLevel));
  for (const std::string& line : settings.warnings) log(raft::Level::Warning, line);
  for (const std::string& line : settings.errors) {
    writeFatalLine(base::text(app.get_name(), ": ", line), false);
  }
  if (!settings.errors.empty()) std::exit(1);
}

}  // namespace

Program programOf([[maybe_unused]] const Flags& flags) {
#if STAGE >= SEAT
  for (const Program program : {Program::Witness, Program::Etcd}) {
    if (flags.data == versionSuffixOf(program)) return program;
  }
#endif
  return Program::Kv;
}

Flags parseFlags(int argc, char** argv, Flags flags) {
  const std::string program = program_invocation_short_name;
  CLI::App app("", program);
  app.option_defaults()->take_last();  // as Go does
  app.option_defaults()->always_capture_default();
  Others others;
  app.add_option("--name", flags.name);
  app.add_option("--data-dir", flags.dataDir);
  addOthers(app, flags, others);
#if STAGE >= AUTH
  if (flags.servesEtcd()) addAuth(app, flags, others);
#endif
  addHelp(app, programOf(flags));
  try {
    readSettings(app, withTwoDashes(argc, argv), flags, others);
    flags.logLevel = levelOf(others.logLevel);
    complete(flags, program);
    check(flags, others);
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) std::exit(app.exit(error));  // --help or --version
    const char* const from = others.configFile.empty() ? "" : "the settings are from ";
    const std::string line =
        base::text(program, ": ", error.what(), " — ", from, others.configFile,
                   *from ? "; " : "", "see --help");
    writeFatalLine(printable(line), false);
    std::exit(1);
  }
  return flags;
}

}  // namespace raftdaemon
