// Flags and their help. Tested by kv/flags_test.cpp and `./book test --only cluster`.
#include "kv/flags.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/text.hpp"
#include "kv/etcd_flags.hpp"
#include "kv/log_lines.hpp"
#include "kv/settings.hpp"

namespace kv {
namespace {

void addAddresses(CLI::App& app, Flags& flags) {
  app.add_option("--listen-peer-urls", flags.listenPeerUrl, "Where peers reach us")
      ->capture_default_str();
  app.add_option("--initial-advertise-peer-urls", flags.advertisePeerUrl,
                 "What peers are told of that [the same]");
  app.add_option("--listen-client-urls", flags.listenClientUrl,
                 "Where clients reach us; several with commas")
      ->capture_default_str();
#if STAGE >= SEAT
  app.add_option("--advertise-client-urls", flags.advertiseClientUrl,
                 base::text("What the other members are told of that [",
                            flags.data.empty() ? "nothing" : "the same", "]"));
#else
  app.add_option("--advertise-client-urls", flags.advertiseClientUrl,
                 "What the other members are told of that [the same]");
#endif
}

void addCluster(CLI::App& app, Flags& flags) {
  app.add_option("--initial-cluster", flags.initialCluster,
                 "All members: one=http://host:2380,two=... [we alone]");
  app.add_option("--initial-cluster-state", flags.initialClusterState,
                 "'existing' if we were added to a cluster that is there")
      ->check(CLI::IsMember({"new", "existing"}))
      ->capture_default_str();
  app.add_option("--initial-cluster-token", flags.initialClusterToken,
                 "Keeps clusters apart that have the same addresses")
      ->capture_default_str();
  app.add_option("--max-learners", flags.maxLearners,
                 "How many may learn at a time; the same for all members")
      ->check(CLI::Range(1, 1'000'000))
      ->capture_default_str();
  app.add_flag("--strict-reconfig-check", flags.strictReconfigCheck,
               "Refuse changes of the members that leave no majority; =false takes them");
}

void addNumbers(CLI::App& app, Flags& flags) {
  app.add_option("--heartbeat-interval", flags.heartbeatInterval, "Milliseconds")
      ->check(CLI::Range(1, 10'000))
      ->capture_default_str();
  app.add_option("--election-timeout", flags.electionTimeout,
                 "Milliseconds; five heartbeats or more")
      ->check(CLI::Range(5, 50'000))
      ->capture_default_str();
  app.add_option("--snapshot-count", flags.limits.snapshotCount,
                 "Entries from one snapshot to the next; 0 means 10000")
      ->check(CLI::Range(0, 1'000'000'000))
      ->capture_default_str();
#if STAGE >= API
  app.add_option("--quota-backend-bytes", flags.quotaBytes,
                 flags.servesEtcd()
                     ? "Maximum bytes of revisions and leases; -1 for no limit [2 GiB]"
                     : "What keys and values may take [no limit]");
  if (!flags.servesEtcd()) return;
  app.add_option("--max-txn-ops", flags.maxTxnOps, "Steps of a transaction")
      ->check(CLI::Range(1, 10'000))
      ->capture_default_str();
  app.add_option("--max-request-bytes", flags.maxRequestBytes, "Of a request")
      ->check(CLI::Range(1, 10 << 20))
      ->capture_default_str();
#else
  app.add_option("--quota-backend-bytes", flags.quotaBytes,
                 "What keys and values may take [no limit]");
#endif
}

// What is said for etcd, and is no choice here.
struct Others {
  bool clientCertAuth = false;
  bool peerClientCertAuth = false;  // as in etcd, a trusted CA implies true
  std::string logLevel = "info";
};

void addSecurity(CLI::App& app, Flags& flags, Others& others) {
  app.add_option("--cert-file", flags.clientTls.certFile, "What clients see at https://");
  app.add_option("--key-file", flags.clientTls.keyFile, "Its key");
  app.add_option("--trusted-ca-file", flags.clientTls.trustedCaFile,
                 "Who signs the certificates that clients need then [they need none]");
  app.add_flag("--client-cert-auth", others.clientCertAuth)->group("");
  app.add_option("--peer-cert-file", flags.tls.certFile, "Our certificate, for TLS");
  app.add_option("--peer-key-file", flags.tls.keyFile, "Its key");
  app.add_option("--peer-trusted-ca-file", flags.tls.trustedCaFile,
                 "Who signs our peers'");
  app.add_option("--peer-cert-allowed-cn", flags.tls.allowedCn,
                 "The names that peers may have [any, at its own address]")
      ->delimiter(',');
  app.add_flag("--peer-client-cert-auth", others.peerClientCertAuth)->group("");
#if STAGE >= API
  app.add_flag("--auto-tls", flags.autoTls,
               "Make a certificate for https://, if none is given");
  app.add_flag("--peer-auto-tls", flags.peerAutoTls,
               "The same for peers, of whom then nobody is checked");
#endif
}

void addLog(CLI::App& app, Others& others) {
  app.add_option("--log-level", others.logLevel, "What is told: debug, info, warn, error")
      ->check(CLI::IsMember({"debug", "info", "warn", "error", "panic", "fatal"}))
      ->capture_default_str();
}

#if STAGE >= WATCH
void addWatch(CLI::App& app, Flags& flags) {
  const auto take = [&flags](const std::string& text) {
    const auto millis = millisIn(text);
    if (!millis) {
      throw CLI::ValidationError("--watch-progress-notify-interval",
                                 "write a time with its unit, such as 5s or 1m30s");
    }
    if (*millis > 0)
      flags.watchProgressNotifyInterval = std::max<std::int64_t>(*millis, 100);
  };
  app.add_option_function<std::string>(
      "--watch-progress-notify-interval,--experimental-watch-progress-notify-interval",
      take, "How often quiet watchers are told the revision, if they ask for that [10m]");
  app.add_option("--snapshot-catchup-entries", flags.limits.catchUpEntries,
                 "So many entries stay behind a snapshot, for slow followers")
      ->check(CLI::Range(1, 1'000'000'000))
      ->capture_default_str();
}

#endif
void addOthers(CLI::App& app, Flags& flags, Others& others) {
  addAddresses(app, flags);
  addCluster(app, flags);
  addNumbers(app, flags);
#if STAGE >= WATCH
  if (flags.servesEtcd()) addWatch(app, flags);
#endif
  addSecurity(app, flags, others);
  addLog(app, others);
}

raft::Level levelOf(const std::string& name) {
  if (name == "debug") return raft::Level::Debug;
  if (name == "info") return raft::Level::Info;
  return name == "warn" ? raft::Level::Warning : raft::Level::Failure;
}

#if STAGE >= SEAT
// etcd's clients go wherever a member says. Founders say it all the same: others know by
// nothing else that they have begun.
std::string toldToClients(const Flags& flags) {
  const bool isGuest = flags.data.empty() && flags.initialClusterState == "existing";
  return isGuest ? "" : flags.listenClientUrl;
}

#endif
// What is not said follows from the rest.
void complete(Flags& flags, const std::string& program) {
  for (std::string* list :
       {&flags.initialCluster, &flags.listenClientUrl, &flags.advertiseClientUrl}) {
    *list = withoutBlanks(*list);
  }
  std::erase(flags.tls.allowedCn, "");  // an empty list allows every name
  if (flags.limits.snapshotCount == 0) {
    flags.limits.snapshotCount = server::Limits().snapshotCount;
  }
  if (flags.dataDir.empty()) flags.dataDir = flags.name + "." + program;
  if (flags.advertisePeerUrl.empty()) flags.advertisePeerUrl = flags.listenPeerUrl;
#if STAGE >= SEAT
  if (flags.advertiseClientUrl.empty()) flags.advertiseClientUrl = toldToClients(flags);
#else
  if (flags.advertiseClientUrl.empty()) flags.advertiseClientUrl = flags.listenClientUrl;
#endif
  if (flags.initialCluster.empty()) {
    flags.initialCluster = flags.name + "=" + flags.advertisePeerUrl;
  }
}

#if STAGE >= API
// Certificates that are to be made will lie in the directory.
void completeTls(Flags& flags) {
  const auto name = [&](const std::string& urls, const char* side,
                        rafthttp::TlsInfo& tls) {
    if (tls.isOn() || urls.find("https:") == std::string::npos) return false;
    tls.certFile = base::text(flags.dataDir, "/", side, ".crt");
    tls.keyFile = base::text(flags.dataDir, "/", side, ".key");
    return true;
  };
  flags.autoTls = flags.autoTls && name(flags.listenClientUrl, "client", flags.clientTls);
  flags.peerAutoTls = flags.peerAutoTls && name(flags.listenPeerUrl, "peer", flags.tls);
  flags.tls.trustsAnybody = flags.peerAutoTls && flags.tls.trustedCaFile.empty();
}

#endif
[[noreturn]] void refuse(const std::string& flag, const std::string& why) {
  throw CLI::ValidationError(flag, why);
}

void checkUrls(const Flags& flags) {
  const std::array lists = {
      std::pair("--listen-client-urls", flags.listenClientUrl),
      std::pair("--advertise-client-urls", flags.advertiseClientUrl),
      std::pair("--listen-peer-urls", flags.listenPeerUrl),
      std::pair("--initial-advertise-peer-urls", flags.advertisePeerUrl)};
  for (const auto& [flag, list] : lists) {
    if (const std::string why = whyNoUrls(list); !why.empty()) refuse(flag, why);
    const bool isOfPeers = std::string_view(flag).find("peer") != std::string_view::npos;
    if (isOfPeers && list.find(',') != std::string::npos) {
      refuse(flag, "takes one URL; http://0.0.0.0:2380 listens at all addresses");
    }
  }
}

void checkSecurity(const Flags& flags, const Others& others) {
  const auto isSecret = [](const std::string& urls) {
    return urls.find("https:") != std::string::npos;
  };
  const rafthttp::TlsInfo& tls = flags.clientTls;
  const bool hasFiles = tls.isOn() && !tls.keyFile.empty();
  if (isSecret(flags.listenClientUrl) && !hasFiles) {
    refuse("--listen-client-urls",
           "has https://, which needs --cert-file and --key-file");
  }
  if (!isSecret(flags.listenClientUrl) && (tls.isOn() || others.clientCertAuth)) {
    refuse("--listen-client-urls",
           "has no https://, and certificates are for nothing else");
  }
  if (others.clientCertAuth && tls.trustedCaFile.empty()) {
    refuse("--client-cert-auth", "needs --trusted-ca-file");
  }
  if (isSecret(flags.listenPeerUrl) && !flags.tls.isOn()) {
    refuse("--listen-peer-urls", "has https://, which needs --peer-cert-file");
  }
}

void check(const Flags& flags, const Others& others) {
  if (flags.electionTimeout < 5 * flags.heartbeatInterval) {
    refuse("--election-timeout", "is less than five heartbeats");
  }
  for (const std::string& names : {flags.name, flags.initialCluster}) {  // told in JSON
    if (nlohmann::json::accept('"' + names + '"')) continue;
    refuse("--name and --initial-cluster", "take plain UTF-8, without quotes");
  }
  checkUrls(flags);
  checkSecurity(flags, others);
}

// Parses the command line and the environment, and logs the settings that have no effect.
// Exits if a setting is rejected, but only after --help and --version had their turn.
void readSettings(CLI::App& app, const std::vector<std::string>& arguments,
                  const Others& others) {
  const auto hasFlag = [&app](std::string_view name) {
    return app.get_option_no_throw(base::text("--", name)) != nullptr;
  };
  CheckedSettings settings = checkSettings(arguments, etcdVariables(), hasFlag);
  std::ranges::reverse(settings.arguments);  // the library reads them from the back
  app.parse(std::move(settings.arguments));
  const LogLines log(levelOf(others.logLevel));
  for (const std::string& line : settings.warnings) log(raft::Level::Warning, line);
  for (const std::string& line : settings.errors) {
    std::fprintf(stderr, "%s: %s\n", app.get_name().c_str(), line.c_str());
  }
  if (!settings.errors.empty()) std::exit(1);
}

// Some TLS flags have an effect only in combination with others. etcd starts in these
// cases too, so they are warnings and not errors.
void warnAboutUnusedTls(const CLI::App& app, const Flags& flags) {
  const LogLines log(flags.logLevel);
  const auto warnIfSet = [&](const char* flag, const char* reason) {
    const CLI::Option* option = app.get_option_no_throw(flag);
    if (option == nullptr || option->count() == 0) return;
    const bool isBoolean = option->get_expected_max() == 0;
    if (isBoolean ? !option->as<bool>() : option->results().back().empty()) return;
    log(raft::Level::Warning, base::text("ignoring ", flag, ": ", reason));
  };
  if (!flags.clientTls.isOn()) {
    for (const char* flag : {"--key-file", "--trusted-ca-file", "--auto-tls"}) {
      warnIfSet(flag, "--listen-client-urls has no https:// URL");
    }
  }
  if (!flags.tls.isOn()) {
    for (const char* flag :
         {"--peer-key-file", "--peer-trusted-ca-file", "--peer-auto-tls"}) {
      warnIfSet(flag, "--listen-peer-urls is not an https:// URL");
    }
  }
  if (!flags.tls.isOn() || flags.tls.trustedCaFile.empty()) {
    for (const char* flag : {"--peer-client-cert-auth", "--peer-cert-allowed-cn"}) {
      warnIfSet(flag, "peers are not authenticated without TLS and a trusted CA");
    }
  }
}

}  // namespace

Flags parseFlags(int argc, char** argv, Flags flags) {
  const std::string program = program_invocation_short_name;
  CLI::App app("One member of a cluster. Its flags are etcd's.", program);
  app.option_defaults()->take_last();  // as Go does
  app.failure_message([program](const CLI::App*, const CLI::Error& error) {
    return base::text(program, ": ", error.what(), " — see --help\n");
  });
  Others others;
  app.add_option("--name", flags.name, "Our name in --initial-cluster")
      ->capture_default_str();
  app.add_option("--data-dir", flags.dataDir,
                 "Where everything is kept [NAME." + program + "]");
  addOthers(app, flags, others);
  for (CLI::Option* option : app.get_options()) {
    const std::string& name = option->get_lnames().front();
    if (name != "help") option->envname(environmentName(name));
  }
  app.set_version_flag("--version",
                       base::text(program, " Version: ", rafthttp::kVersion));
  try {
    readSettings(app, withTwoDashes(argc, argv), others);
    flags.logLevel = levelOf(others.logLevel);
    complete(flags, program);
#if STAGE >= API
    completeTls(flags);
#endif
    check(flags, others);
    warnAboutUnusedTls(app, flags);
  } catch (const CLI::ParseError& error) {
    std::exit(app.exit(error) == 0 ? 0 : 1);
  }
  return flags;
}

}  // namespace kv
