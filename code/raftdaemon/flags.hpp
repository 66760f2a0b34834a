// The configuration of one member, from etcd's command-line flags and variables.
//
// Tested by raftdaemon/flags_test.cpp and `./book test --only cluster`.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "raft/logger.hpp"
#if STAGE >= AUTH
#include "raftdaemon/auth_flags.hpp"
#endif
#include "raftdaemon/program_kind.hpp"
#include "rafthttp/config.hpp"
#include "server/storage/member.hpp"

namespace raftdaemon {

#if STAGE >= JOIN_ETCD
/// The settings of etcdserver::CorruptionMonitor. An interval of 0 disables its check.
struct CorruptionFlags {
  std::int64_t comparisonMillis = 0;    ///< The interval of the default comparison.
  std::int64_t periodicMillis = 0;      ///< The interval of etcd's periodic check.
  std::int64_t compactMillis = 60'000;  ///< The interval of etcd's compact hash check.
  bool checksAtStart = false;           ///< Whether to run etcd's initial check.
  bool checksCompactions = false;       ///< Whether to run the compact hash check.
  std::string featureGates = {};        ///< The text of --feature-gates.
};

#endif
/// The values of the flags. The defaults describe a raftkv cluster of one member.
struct Flags {
  std::string name = "default";
  std::string dataDir = {};                             ///< The default is NAME.PROGRAM.
  std::string listenPeerUrl = "http://localhost:2380";  ///< A comma-separated list.
  std::string advertisePeerUrl = {};  ///< A list; the default is `listenPeerUrl`.
  std::string listenClientUrl = "http://localhost:2379";  ///< A comma-separated list.
  std::string advertiseClientUrl = {};                    ///< A comma-separated list.
  std::string initialCluster = {};  ///< The default lists only this member.
  std::string initialClusterState = "new";
  std::string initialClusterToken = "etcd-cluster";
  unsigned heartbeatInterval = 100;  ///< In milliseconds.
  unsigned electionTimeout = 1000;   ///< In milliseconds.
  int maxLearners = 1;
  bool strictReconfigCheck = true;
  server::Limits limits = {};
  rafthttp::TlsInfo tls = {};        ///< The TLS files for peers.
  rafthttp::TlsInfo clientTls = {};  ///< The TLS files for https:// client URLs.
  std::int64_t quotaBytes = 0;  ///< The storage quota; 0 selects the program's default.
  raft::Level logLevel = raft::Level::Info;
#if STAGE >= SEAT
  /// The suffix of the version that peers see, which names the program whose data this
  /// member stores. Set it with versionSuffixOf, and read it with programOf.
  std::string data = versionSuffixOf(Program::Kv);

  /// If set, returns the version to report to peers, which may change at run time.
  std::function<std::string()> version = {};
#endif
#if STAGE >= API
  bool autoTls = false;      ///< Whether to generate a certificate for clients.
  bool peerAutoTls = false;  ///< Whether to generate a certificate for peers.
  std::size_t maxTxnOps = 128;
  std::size_t maxRequestBytes = 3U << 19U;

  /// Returns whether the flags are those of raftetcd.
  bool servesEtcd() const { return data == versionSuffixOf(Program::Etcd); }
#endif
#if STAGE >= WATCH

  std::int64_t watchProgressNotifyInterval = 600'000;  ///< In milliseconds.
#endif

  std::string logFormat = {};  ///< "json", or "console" or empty for plain text.
  std::vector<std::string> logOutputs = {};  ///< The default is standard error.
  bool hasDefaultDataDir = false;            ///< Whether no setting has named `dataDir`.
  bool isRestore = false;  ///< Set it before parseFlags to let flags override a file.
#if STAGE >= API

  std::string listenMetricsUrl = {};       ///< URLs that serve only metrics and probes.
  std::string listenClientHttpUrl = {};    ///< URLs that take over HTTP from the others.
  std::uint32_t maxConcurrentStreams = 0;  ///< Per connection; 0 selects the default.
  unsigned selfSignedCertValidity = 1;     ///< In years.
  bool enableGrpcGateway = true;           ///< Whether to serve the API in JSON.
  std::vector<std::string> cors = {"*"};   ///< The origins that browsers may call from.
  std::vector<std::string> hostWhitelist = {"*"};  ///< The allowed Host headers.
  bool extensiveMetrics = false;  ///< Whether to export latencies per gRPC method.

  /// The history that automatic compaction keeps. At most one of the two is not 0.
  std::int64_t autoCompactionMillis = 0;
  std::int64_t autoCompactionRevisions = 0;
#endif
#if STAGE >= AUTH

  AuthFlags auth = {};  ///< The settings for tokens and passwords.
#endif
#if STAGE >= JOIN_ETCD
  CorruptionFlags corruption = {};  ///< When to compare the data with that of the peers.
#endif

  bool forceNewCluster = false;  ///< Whether the start removes all other members.
};

/// Returns the program that `flags` belong to.
Program programOf(const Flags& flags);

/// Returns `flags` with the settings of the command line and the environment applied.
/// Prints a message and exits after an invalid setting, --help or --version.
Flags parseFlags(int argc, char** argv, Flags flags = {});

}  // namespace raftdaemon
