// The rows of the flag table. Tested by raftdaemon/settings_test.cpp.
#include "raftdaemon/flag_table.hpp"

#include <algorithm>

namespace raftdaemon {
namespace {

constexpr FlagType kText = FlagType::Text;
constexpr FlagType kBool = FlagType::Boolean;
constexpr FlagType kDuration = FlagType::Duration;
constexpr FlagType kNumber = FlagType::Number;
constexpr Support kImplemented = Support::Implemented;
constexpr Support kIgnored = Support::Ignored;
constexpr Support kRejected = Support::Rejected;

constexpr FlagAdvice kOtherProgram{
    "this program does not have the feature that the flag configures"};
constexpr FlagAdvice kOldCaFile{"etcd removed this flag in version 3.4",
                                "use --trusted-ca-file or --peer-trusted-ca-file"};
constexpr FlagAdvice kNoUsers{
    "users are not implemented, so `etcdctl auth enable` fails and no tokens are issued"};
constexpr FlagAdvice kNoWalDir{
    "the write-ahead log is always stored in --data-dir",
    "remove the setting, and put --data-dir on the disk that should hold the log"};
constexpr FlagAdvice kAlwaysFsync{
    "the log is always synced, so that no acknowledged write is lost"};
constexpr FlagAdvice kNoDiscovery{
    "discovery is not implemented",
    "list the members in --initial-cluster, and remove the setting"};
constexpr FlagAdvice kUnusedDiscovery{
    "the flag configures discovery, which is not implemented"};
constexpr FlagAdvice kNoProxy{
    "the proxy mode is not implemented",
    "remove the setting, and connect the clients to the members"};
constexpr FlagAdvice kUnusedProxy{
    "the flag configures the proxy mode, which is not implemented"};
constexpr FlagAdvice kNoBbolt{
    "the flag tunes etcd's storage engine, which is not used here"};
constexpr FlagAdvice kFixedRetention{
    "the number of log and snapshot files that are kept is not configurable"};
constexpr FlagAdvice kFixedNetwork{"this network parameter is not configurable"};
constexpr FlagAdvice kFixedElection{
    "elections always use pre-vote and never skip ticks at the start"};
constexpr FlagAdvice kOldLogFlag{
    "etcd 3.5 removed this logger or flag; use --log-level and --log-outputs"};
constexpr FlagAdvice kNoSlowWarnings{"slow requests are not logged"};
constexpr FlagAdvice kNoProfiler{"there is no Go profiler; use a profiler such as perf"};
constexpr FlagAdvice kNoTracing{"requests are not traced"};
constexpr FlagAdvice kNoDowngrade{"the cluster cannot be downgraded"};
constexpr FlagAdvice kObsolete{"the flag is obsolete, and etcd ignores it too"};
constexpr FlagAdvice kNoHashCheck{
    "members do not compare their hashes, so corruption is not detected automatically"};
constexpr FlagAdvice kNoGates{
    "no gate changes the behavior; a gate that asks for a change gets a warning, and an "
    "unknown gate prevents the start"};
constexpr FlagAdvice kAlwaysCheckpoints{"lease checkpoints are not configurable"};
constexpr FlagAdvice kNoV2{"the v2 API is not served"};

constexpr EtcdFlag kEtcdFlags[] = {
    // Implemented flags. raftdaemon/flags.cpp defines their values and help texts.
    {"config-file", kText, kImplemented, kOtherProgram},
    {"name", kText, kImplemented, kOtherProgram},
    {"data-dir", kText, kImplemented, kOtherProgram},
    {"listen-peer-urls", kText, kImplemented, kOtherProgram},
    {"listen-client-urls", kText, kImplemented, kOtherProgram},
    {"listen-client-http-urls", kText, kImplemented, kOtherProgram},
    {"listen-metrics-urls", kText, kImplemented, kOtherProgram},
    {"max-concurrent-streams", kNumber, kImplemented, kOtherProgram},
    {"initial-advertise-peer-urls", kText, kImplemented, kOtherProgram},
    {"advertise-client-urls", kText, kImplemented, kOtherProgram},
    {"initial-cluster", kText, kImplemented, kOtherProgram},
    {"initial-cluster-state", kText, kImplemented, kOtherProgram},
    {"initial-cluster-token", kText, kImplemented, kOtherProgram},
    {"max-learners", kNumber, kImplemented, kOtherProgram},
    {"strict-reconfig-check", kBool, kImplemented, kOtherProgram},
    {"heartbeat-interval", kNumber, kImplemented, kOtherProgram},
    {"election-timeout", kNumber, kImplemented, kOtherProgram},
    {"snapshot-count", kNumber, kImplemented, kOtherProgram},
    {"snapshot-catchup-entries", kNumber, kImplemented, kOtherProgram},
    {"quota-backend-bytes", kNumber, kImplemented, kOtherProgram},
    {"auto-compaction-mode", kText, kImplemented, kOtherProgram, "periodic|revision"},
    {"auto-compaction-retention", kText, kImplemented, kOtherProgram, "0|0s|0m|0h"},
    {"max-txn-ops", kNumber, kImplemented, kOtherProgram},
    {"max-request-bytes", kNumber, kImplemented, kOtherProgram},
    {"watch-progress-notify-interval", kDuration, kImplemented, kOtherProgram},
    {"cert-file", kText, kImplemented, kOtherProgram},
    {"key-file", kText, kImplemented, kOtherProgram},
    {"trusted-ca-file", kText, kImplemented, kOtherProgram},
    {"client-cert-auth", kBool, kImplemented, kOtherProgram},
    {"auto-tls", kBool, kImplemented, kOtherProgram, "false"},
    {"peer-cert-file", kText, kImplemented, kOtherProgram},
    {"peer-key-file", kText, kImplemented, kOtherProgram},
    {"peer-trusted-ca-file", kText, kImplemented, kOtherProgram},
    {"peer-cert-allowed-cn", kText, kImplemented, kOtherProgram},
    {"peer-client-cert-auth", kBool, kImplemented, kOtherProgram},
    {"peer-auto-tls", kBool, kImplemented, kOtherProgram, "false"},
    {"client-crl-file", kText, kImplemented, kOtherProgram},
    {"peer-crl-file", kText, kImplemented, kOtherProgram},
    {"client-cert-allowed-hostname", kText, kImplemented, kOtherProgram},
    {"peer-cert-allowed-hostname", kText, kImplemented, kOtherProgram},
    {"cipher-suites", kText, kImplemented, kOtherProgram},
    {"tls-min-version", kText, kImplemented, kOtherProgram},
    {"tls-max-version", kText, kImplemented, kOtherProgram},
    {"client-cert-file", kText, kImplemented, kOtherProgram},
    {"client-key-file", kText, kImplemented, kOtherProgram},
    {"peer-client-cert-file", kText, kImplemented, kOtherProgram},
    {"peer-client-key-file", kText, kImplemented, kOtherProgram},
    {"peer-skip-client-san-verification", kBool, kImplemented, kOtherProgram},
    {"self-signed-cert-validity", kNumber, kImplemented, kOtherProgram, "1"},
    {"log-level", kText, kImplemented, kOtherProgram},
    {"metrics", kText, kImplemented, kOtherProgram, "basic"},

    // Flags that decide who can connect, and where.
    {"ca-file", kText, kRejected, kOldCaFile},
    {"peer-ca-file", kText, kRejected, kOldCaFile},
    {"host-whitelist", kText, kImplemented, kOtherProgram, "*"},
    {"cors", kText, kImplemented, kOtherProgram},
    {"enable-grpc-gateway", kBool, kImplemented, kOtherProgram},

    // Flags that decide which data is stored, and in which cluster.
    {"wal-dir", kText, kRejected, kNoWalDir},
    {"force-new-cluster", kBool, kImplemented, kOtherProgram},
    {"discovery", kText, kRejected, kNoDiscovery},
    {"discovery-srv", kText, kRejected, kNoDiscovery},
    {"discovery-endpoints", kText, kRejected, kNoDiscovery},
    {"discovery-token", kText, kRejected, kNoDiscovery},
    {"proxy", kText, kRejected, kNoProxy, "off"},

    // Flags that matter only together with a rejected flag.
    {"discovery-fallback", kText, kIgnored, kUnusedDiscovery},
    {"discovery-proxy", kText, kIgnored, kUnusedDiscovery},
    {"discovery-srv-name", kText, kIgnored, kUnusedDiscovery},
    {"discovery-dial-timeout", kDuration, kIgnored, kUnusedDiscovery},
    {"discovery-request-timeout", kDuration, kIgnored, kUnusedDiscovery},
    {"discovery-keepalive-time", kDuration, kIgnored, kUnusedDiscovery},
    {"discovery-keepalive-timeout", kDuration, kIgnored, kUnusedDiscovery},
    {"discovery-insecure-transport", kBool, kIgnored, kUnusedDiscovery},
    {"discovery-insecure-skip-tls-verify", kBool, kIgnored, kUnusedDiscovery},
    {"discovery-cert", kText, kIgnored, kUnusedDiscovery},
    {"discovery-key", kText, kIgnored, kUnusedDiscovery},
    {"discovery-cacert", kText, kIgnored, kUnusedDiscovery},
    {"discovery-user", kText, kIgnored, kUnusedDiscovery},
    {"discovery-password", kText, kIgnored, kUnusedDiscovery},
    {"proxy-failure-wait", kText, kIgnored, kUnusedProxy},
    {"proxy-refresh-interval", kText, kIgnored, kUnusedProxy},
    {"proxy-dial-timeout", kText, kIgnored, kUnusedProxy},
    {"proxy-read-timeout", kText, kIgnored, kUnusedProxy},
    {"proxy-write-timeout", kText, kIgnored, kUnusedProxy},

    // Tuning.
    {"backend-bbolt-freelist-type", kText, kIgnored, kNoBbolt},
    {"backend-batch-interval", kDuration, kIgnored, kNoBbolt},
    {"backend-batch-limit", kText, kIgnored, kNoBbolt},
    {"bootstrap-defrag-threshold-megabytes", kText, kIgnored, kNoBbolt, "0"},
    {"compaction-batch-limit", kText, kIgnored, kNoBbolt},
    {"compaction-sleep-interval", kDuration, kIgnored, kNoBbolt},
    {"memory-mlock", kBool, kIgnored, kNoBbolt, "false"},
    {"experimental-txn-mode-write-with-shared-buffer", kBool, kIgnored, kNoBbolt},
    {"experimental-stop-grpc-service-on-defrag", kBool, kIgnored, kNoBbolt, "false"},
    {"unsafe-no-fsync", kBool, kIgnored, kAlwaysFsync, "false"},
    {"max-snapshots", kText, kIgnored, kFixedRetention},
    {"max-wals", kText, kIgnored, kFixedRetention},
    {"grpc-keepalive-min-time", kDuration, kIgnored, kFixedNetwork},
    {"grpc-keepalive-interval", kDuration, kIgnored, kFixedNetwork},
    {"grpc-keepalive-timeout", kDuration, kIgnored, kFixedNetwork},
    {"raft-read-timeout", kDuration, kIgnored, kFixedNetwork},
    {"raft-write-timeout", kDuration, kIgnored, kFixedNetwork},
    {"socket-reuse-address", kBool, kIgnored, kFixedNetwork, "true"},
    {"socket-reuse-port", kBool, kIgnored, kFixedNetwork, "false"},
    {"pre-vote", kBool, kIgnored, kFixedElection, "true"},
    {"initial-election-tick-advance", kBool, kIgnored, kFixedElection, "false"},
    {"experimental-enable-lease-checkpoint", kBool, kIgnored, kAlwaysCheckpoints, "true"},
    {"experimental-enable-lease-checkpoint-persist", kBool, kIgnored, kAlwaysCheckpoints,
     "true"},

    // Logs and diagnostics.
    {"log-format", kText, kImplemented, kOtherProgram},
    {"log-outputs", kText, kImplemented, kOtherProgram},
    {"enable-log-rotation", kBool, kImplemented, kOtherProgram},
    {"log-rotation-config-json", kText, kImplemented, kOtherProgram},
    {"logger", kText, kIgnored, kOldLogFlag, "zap"},
    {"log-output", kText, kIgnored, kOldLogFlag, "stderr|default"},
    {"log-package-levels", kText, kIgnored, kOldLogFlag},
    {"debug", kBool, kIgnored, kOldLogFlag, "false"},
    {"warning-apply-duration", kDuration, kIgnored, kNoSlowWarnings},
    {"warning-unary-request-duration", kDuration, kIgnored, kNoSlowWarnings},
    {"enable-pprof", kBool, kIgnored, kNoProfiler, "false"},
    {"enable-distributed-tracing", kBool, kIgnored, kNoTracing, "false"},
    {"distributed-tracing-address", kText, kIgnored, kNoTracing},
    {"distributed-tracing-service-name", kText, kIgnored, kNoTracing},
    {"distributed-tracing-instance-id", kText, kIgnored, kNoTracing},
    {"distributed-tracing-sampling-rate", kText, kIgnored, kNoTracing},
#if STAGE >= JOIN_ETCD
#else
    {"corrupt-check-time", kDuration, kIgnored, kNoHashCheck, "0|0s"},
    {"compact-hash-check-time", kDuration, kIgnored, kNoHashCheck},
    {"experimental-initial-corrupt-check", kBool, kIgnored, kNoHashCheck, "false"},
    {"experimental-compact-hash-check-enabled", kBool, kIgnored, kNoHashCheck, "false"},
    {"feature-gates", kText, kIgnored, kNoGates},
#endif

    // Other APIs and versions.
    {"downgrade-check-time", kDuration, kIgnored, kNoDowngrade},
    {"next-cluster-version-compatible", kBool, kIgnored, kNoDowngrade, "false"},
    {"enable-v2", kBool, kIgnored, kNoV2, "false"},
    {"experimental-enable-v2v3", kText, kIgnored, kNoV2},
    {"v2-deprecation", kText, kIgnored, kNoV2, "write-only|write-only-drop-data|gone"},
#if STAGE >= AUTH
#else
    {"auth-token", kText, kIgnored, kNoUsers, "simple"},
    {"auth-token-ttl", kText, kIgnored, kNoUsers},
    {"bcrypt-cost", kText, kIgnored, kNoUsers},
#endif

    // Flags that etcd accepts but omits from its help.
    {"cluster-active-size", kBool, kIgnored, kObsolete},
    {"cluster-remove-delay", kBool, kIgnored, kObsolete},
    {"cluster-sync-interval", kBool, kIgnored, kObsolete},
    {"config", kBool, kIgnored, kObsolete},
    {"force", kBool, kIgnored, kObsolete},
    {"max-result-buffer", kBool, kIgnored, kObsolete},
    {"max-retry-attempts", kBool, kIgnored, kObsolete},
    {"peer-election-timeout", kBool, kIgnored, kObsolete},
    {"peer-heartbeat-interval", kBool, kIgnored, kObsolete},
    {"retry-interval", kBool, kIgnored, kObsolete},
    {"snapshot", kBool, kIgnored, kObsolete},
    {"v", kBool, kIgnored, kObsolete},
    {"vv", kBool, kIgnored, kObsolete},
#if STAGE >= AUTH

    // Flags for users and tokens. Only raftkv and raftwitness print the advice.
    EtcdFlag{"auth-token", kText, kImplemented, kNoUsers, "simple"},
    EtcdFlag{"auth-token-ttl", kNumber, kImplemented, kNoUsers},
    EtcdFlag{"bcrypt-cost", kNumber, kImplemented, kNoUsers},
#endif
#if STAGE >= JOIN_ETCD

    // The corruption checks. The last flag is not one of etcd's.
    EtcdFlag{"corrupt-check-time", kDuration, kImplemented, kNoHashCheck, "0|0s"},
    EtcdFlag{"compact-hash-check-time", kDuration, kImplemented, kNoHashCheck},
    EtcdFlag{"experimental-initial-corrupt-check", kBool, kImplemented, kNoHashCheck,
             "false"},
    EtcdFlag{"experimental-compact-hash-check-enabled", kBool, kImplemented, kNoHashCheck,
             "false"},
    EtcdFlag{"feature-gates", kText, kImplemented, kNoGates},
    {"peer-comparison-interval", kDuration, kImplemented, kNoHashCheck, "0|0s"},
#endif
};

}  // namespace

std::span<const EtcdFlag> etcdFlags() {
  return kEtcdFlags;
}

const EtcdFlag* findEtcdFlag(std::string_view name) {
  constexpr std::string_view kOldPrefix = "experimental-";
  const auto* const found = std::ranges::find(kEtcdFlags, name, &EtcdFlag::name);
  if (found != std::ranges::end(kEtcdFlags)) return found;
  if (!name.starts_with(kOldPrefix)) return nullptr;
  return findEtcdFlag(name.substr(kOldPrefix.size()));
}

}  // namespace raftdaemon
