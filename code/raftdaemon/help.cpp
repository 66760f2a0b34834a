// The description of every flag, and the sections of --help. Tested by
// raftdaemon/help_test.cpp.
#include "raftdaemon/help.hpp"

#include <span>

#include "base/text.hpp"
#include "raftdaemon/help_layout.hpp"
#include "rafthttp/version.hpp"

namespace raftdaemon {
namespace {

using base::text;

// The help for one flag. If several rows have the same name, the first row that applies
// to the program is used.
struct FlagHelp {
  std::string_view name;
  std::string_view value;  // the placeholder for the value; empty for a boolean flag
  std::string_view description;
  std::string_view defaultText = {};  // if empty, the parser's default is shown
  std::optional<Program> only = {};
};

constexpr FlagHelp kMemberFlags[] = {
    {"config-file", "FILE",
     "Configuration file in etcd's YAML or JSON format. If it is set, all other flags "
     "and variables are ignored.",
     "none"},
    {"name", "NAME", "Name of this member. It must be listed in --initial-cluster."},
    {"data-dir", "DIRECTORY",
     "Directory for the write-ahead log and the snapshots. It is created if it does not "
     "exist.",
     "NAME.PROGRAM in the working directory, where NAME is --name and PROGRAM is the "
     "name of this program"},
    {"listen-peer-urls", "URLS",
     "Comma-separated URLs on which to listen for the other members. In every URL flag, "
     "the schemes are http, https, unix and unixs. The host 0.0.0.0 listens on all IPv4 "
     "and IPv6 addresses."},
    {"listen-client-urls", "URLS",
     "Comma-separated URLs on which to serve status, health, metrics and membership "
     "requests over HTTP. A witness serves no keys.",
     "", Program::Witness},
    {"listen-client-urls", "URLS",
     "Comma-separated URLs on which to listen for clients. They also serve /health and "
     "/metrics."},
    {"listen-client-http-urls", "URLS",
     "Comma-separated URLs on which to serve HTTP requests, including the JSON API. If "
     "this flag is set, --listen-client-urls serves only gRPC.",
     "none"},
    {"listen-metrics-urls", "URLS",
     "Comma-separated additional URLs that serve only /metrics, /health, /livez and "
     "/readyz. An https:// URL uses the TLS settings for clients.",
     "none"},
    {"max-concurrent-streams", "COUNT",
     "Maximum number of gRPC calls that one client connection may have open. Further "
     "calls wait in the client. 0 and values above the default select the default.",
     "25000"},
    {"initial-advertise-peer-urls", "URLS",
     "Comma-separated URLs that the other members use to reach this member. They must "
     "match this member's entries in --initial-cluster.",
     "the value of --listen-peer-urls"},
    {"advertise-client-urls", "URLS",
     "Comma-separated client URLs to publish in the member list. Leave this flag unset "
     "among etcd members, because clients would send requests for keys to the witness.",
     "none if --initial-cluster-state is existing, otherwise the value of "
     "--listen-client-urls",
     Program::Witness},
    {"advertise-client-urls", "URLS",
     "Comma-separated client URLs to publish in the member list, where clients discover "
     "them.",
     "the value of --listen-client-urls"},
};

constexpr FlagHelp kClusterFlags[] = {
    {"initial-cluster", "NAME=URL,...",
     "Names and peer URLs of all members, including this member. Repeat a name for each "
     "of its URLs. The --initial-* flags are ignored once --data-dir has data. Example: "
     "one=http://10.0.0.1:2380,two=http://10.0.0.2:2380",
     "a cluster that consists of this member only"},
    {"initial-cluster-state", "new|existing",
     "Use new to create a cluster from --initial-cluster. Use existing if this member "
     "was added to a running cluster."},
    {"initial-cluster-token", "TOKEN",
     "Text from which a new cluster derives its cluster ID and member IDs. Give each "
     "cluster its own token, so that clusters with the same URLs reject each other's "
     "messages."},
    {"force-new-cluster", "",
     "Prevents the start, because a witness has no store and cannot be the only member.",
     "false", Program::Witness},
    {"force-new-cluster", "",
     "Remove all other members at the start, and continue alone with the data in "
     "--data-dir. Use it once, after the cluster has lost its quorum for good, and never "
     "start the other members from their old directories again.",
     "false"},
    {"max-learners", "COUNT",
     "Maximum number of learners (non-voting members) in the cluster. Use "
     "the same value on all members."},
    {"strict-reconfig-check", "",
     "Reject a membership change if the reachable voters would not form a quorum "
     "afterwards.",
     "true"},
    {"heartbeat-interval", "MILLISECONDS",
     "Time between the leader's heartbeats, in milliseconds, from 1 to 10000."},
    {"election-timeout", "MILLISECONDS",
     "Minimum time that a follower waits for the leader before it starts an election, in "
     "milliseconds. It must be at least 5 times --heartbeat-interval, and at most "
     "50000."},
};

constexpr FlagHelp kStorageFlags[] = {
    {"snapshot-count", "ENTRIES",
     "Has no effect, because a witness creates no snapshots of its own.", "",
     Program::Witness},
    {"snapshot-count", "ENTRIES",
     "Number of applied log entries between two snapshots. A large store takes them less "
     "often, and large entries more often. 0 selects the default.",
     "", Program::Etcd},
    {"snapshot-count", "ENTRIES",
     "Maximum number of applied log entries between two snapshots. 0 selects the "
     "default."},
    {"snapshot-catchup-entries", "ENTRIES",
     "Number of log entries to keep in memory after a snapshot, up to 32 MiB. A follower "
     "that is "
     "further behind receives the whole snapshot instead of entries. 0 selects the "
     "default."},
    {"quota-backend-bytes", "BYTES", "Has no effect, because a witness serves no keys.",
     "0", Program::Witness},
    {"quota-backend-bytes", "BYTES",
     "Maximum size of all revisions and leases, in bytes. At the limit the member raises "
     "the NOSPACE alarm, and the cluster rejects writes that add data until you compact "
     "it and disarm the alarm. 0 selects the default, and -1 removes the limit.",
     "2147483648 (2 GiB)", Program::Etcd},
    {"quota-backend-bytes", "BYTES",
     "Maximum size of all keys and values, in bytes. A PUT request that would exceed the "
     "limit fails with status 507.",
     "0 (no limit)"},
    {"auto-compaction-retention", "AMOUNT",
     "History that automatic compaction keeps. In the mode periodic, give a number of "
     "hours or a duration such as 30m. In the mode revision, give a number of revisions.",
     "0 (no automatic compaction)"},
    {"auto-compaction-mode", "periodic|revision",
     "With periodic, the leader compacts once per retention period, and at least hourly "
     "after the first period. With revision, it compacts every five minutes."},
    {"max-txn-ops", "COUNT",
     "Maximum number of comparisons in a transaction, and of operations in each of its "
     "branches. A value above 16384 is lowered to 16384 with a warning."},
    {"max-request-bytes", "BYTES",
     "Maximum size of a client request, in bytes. A value above 33554432 (32 MiB) is "
     "lowered to that size with a warning."},
    {"watch-progress-notify-interval", "DURATION",
     "Time between progress notifications, which report the current revision to idle "
     "watchers that requested them. Give a unit, as in 5s or 1m30s. Values below 100ms "
     "are raised to 100ms, and 0 selects the default.",
     "10m"},
};

constexpr FlagHelp kHttpFlags[] = {
    {"enable-grpc-gateway", "", "Serve etcd's API as JSON under /v3.", "true"},
    {"cors", "ORIGINS",
     "Comma-separated origins, such as https://example.com, of the web pages that may "
     "read HTTP responses.",
     "* (all origins)"},
    {"host-whitelist", "HOSTS",
     "Comma-separated host names, without ports, that the Host header of an HTTP request "
     "may contain. Requests over TLS or gRPC are not checked.",
     "* (all hosts)", Program::Etcd},
};

constexpr FlagHelp kClientTlsFlags[] = {
    {"cert-file", "FILE",
     "Certificate that this member presents to clients on https:// client URLs, in PEM "
     "format.",
     "none"},
    {"key-file", "FILE", "Private key for --cert-file, in PEM format.", "none"},
    {"trusted-ca-file", "FILE",
     "CA certificates used to verify clients, in PEM format. If this flag is set, every "
     "client on an https:// URL must present a certificate signed by one of these CAs.",
     "none (clients need no certificate)"},
    {"client-cert-auth", "",
     "Refuse to serve an https:// client URL unless --trusted-ca-file is set. That flag "
     "alone already makes client certificates mandatory.",
     "false"},
    {"client-crl-file", "FILE",
     "Certificate revocation list for clients, in DER or PEM format. It is read for each "
     "new connection, and all clients are rejected while it is unreadable.",
     "none"},
    {"client-cert-allowed-hostname", "HOSTS",
     "Comma-separated host names or IP addresses. A client's certificate must be valid "
     "for one of them.",
     "any host"},
    {"client-cert-file", "FILE",
     "Certificate with which etcd's JSON gateway calls its own gRPC port. It is only "
     "validated, because this program makes no such connection.",
     "none"},
    {"client-key-file", "FILE", "Private key for --client-cert-file, in PEM format.",
     "none"},
    {"auto-tls", "",
     "Generate a self-signed certificate in --data-dir for https:// client URLs, unless "
     "--cert-file is set.",
     "false"},
};

constexpr FlagHelp kPeerTlsFlags[] = {
    {"peer-cert-file", "FILE",
     "Certificate that this member presents to other members, both as a server and as a "
     "client, in PEM format. It needs --peer-key-file.",
     "none (peer traffic is not encrypted)"},
    {"peer-key-file", "FILE", "Private key for --peer-cert-file, in PEM format.", "none"},
    {"peer-trusted-ca-file", "FILE",
     "CA certificates used to verify other members, in PEM format. Every member must "
     "present a certificate signed by one of these CAs.",
     "none (members that connect are not authenticated)"},
    {"peer-client-cert-file", "FILE",
     "Certificate that this member presents when it connects to other members, in PEM "
     "format.",
     "the value of --peer-cert-file"},
    {"peer-client-key-file", "FILE",
     "Private key for --peer-client-cert-file, in PEM format.",
     "the value of --peer-key-file"},
    {"peer-crl-file", "FILE",
     "Certificate revocation list for members, in DER or PEM format. It is read for each "
     "new connection, and all members are rejected while it is unreadable.",
     "none"},
    {"peer-cert-allowed-cn", "NAMES",
     "Comma-separated common names (CN) to accept in the certificates of other members. "
     "A certificate must also be valid for the address that it is used from.",
     "any name"},
    {"peer-cert-allowed-hostname", "HOSTS",
     "Comma-separated host names or IP addresses. Another member's certificate must be "
     "valid for one of them. It cannot be combined with --peer-cert-allowed-cn.",
     "any host"},
    {"peer-skip-client-san-verification", "",
     "Accept a member whose certificate is not valid for the address that it connects "
     "from, for example because of NAT.",
     "false"},
    {"peer-client-cert-auth", "",
     "Refuse to serve an https:// peer URL unless --peer-trusted-ca-file is set. That "
     "flag alone already makes certificates mandatory.",
     "false"},
    {"peer-auto-tls", "",
     "Generate a self-signed certificate in --data-dir for an https:// peer URL, unless "
     "--peer-cert-file is set. Peer traffic is then encrypted, but members are not "
     "authenticated.",
     "false"},
};

constexpr FlagHelp kSharedTlsFlags[] = {
    {"tls-min-version", "VERSION", "Oldest TLS version to allow: TLS1.2 or TLS1.3.",
     "TLS1.2"},
    {"tls-max-version", "VERSION", "Newest TLS version to allow: TLS1.2 or TLS1.3.",
     "TLS1.3"},
    {"cipher-suites", "NAMES",
     "Comma-separated IANA names of the cipher suites to allow with TLS 1.2, such as "
     "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256. The suites of TLS 1.3 are not configurable.",
     "the ECDHE suites with AES-GCM, ChaCha20-Poly1305, or AES-CBC and SHA-1"},
    {"self-signed-cert-validity", "YEARS",
     "Lifetime of the certificates that --auto-tls and --peer-auto-tls generate, in "
     "years. A value above 1000 is lowered to 1000."},
};

constexpr FlagHelp kLogFlags[] = {
    {"log-level", "LEVEL",
     "Lowest severity to log: debug, info, warn or error. The levels dpanic, panic and "
     "fatal are treated as error."},
    {"log-format", "console|json",
     "Format of the log: plain text, or one JSON object per line with the fields level, "
     "ts and msg.",
     "console"},
    {"log-outputs", "OUTPUTS",
     "Comma-separated destinations of the log: stderr, stdout, systemd/journal or the "
     "path of a file. The name default means stderr.",
     "stderr"},
    {"enable-log-rotation", "",
     "Rename each file of --log-outputs when it is full, and continue in a new file.",
     "false"},
    {"log-rotation-config-json", "JSON",
     "Limits for --enable-log-rotation: maxsize is a file's size in MiB, maxage the days "
     "to keep renamed files, and maxbackups their number. For the last two, 0 means no "
     "limit.",
     "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0}"},
    {"metrics", "LEVEL",
     "Level of detail of /metrics: basic, or extensive to add a latency histogram for "
     "each gRPC method.",
     "basic"},
};

struct FlagGroup {
  std::string_view heading;
  std::span<const FlagHelp> flags;
};

constexpr FlagGroup kGroups[] = {
    {"Member flags", kMemberFlags},
    {"Cluster flags", kClusterFlags},
    {"Storage and request flags", kStorageFlags},
    {"HTTP flags", kHttpFlags},
    {"Client TLS flags", kClientTlsFlags},
    {"Peer TLS flags", kPeerTlsFlags},
    {"TLS flags for clients and peers", kSharedTlsFlags},
    {"Logging flags", kLogFlags},
};

constexpr std::string_view kAboutFlags =
    "The flags have the same names as in etcd. Each can also be set as an environment "
    "variable, such as ETCD_DATA_DIR for --data-dir; the command line takes precedence. "
    "An etcd flag that is not listed here prevents the start if ignoring it would affect "
    "security or data. Otherwise it is ignored, with a warning if its value asks for "
    "different behavior.";

std::string_view summaryOf(Program program) {
  if (program == Program::Witness) {
    return "Runs a witness: a member of an etcd cluster that votes and stores the log, "
           "but serves no keys.";
  }
  if (program == Program::Etcd) {
    return "Runs one member of a replicated key-value store that serves the etcd v3 API "
           "over gRPC and JSON.";
  }
  return "Runs one member of a replicated key-value store with an HTTP API. GET / on a "
         "client URL lists the routes.";
}

std::string commandsOf(Program program) {
  const char* const backup = program == Program::Etcd
                                 ? "a file written by `etcdctl snapshot save`"
                                 : "a backup downloaded from GET /snapshot";
  return "\nCommands:\n" +
         item("snapshot restore SOURCE [FLAGS]",
              text("Create the data directory for one member of a new cluster. SOURCE "
                   "is ",
                   backup,
                   ", or the data directory of a stopped member. Pass the flags of the "
                   "new member, then start it with the same flags. "
                   "For details and further flags, "
                   "run `snapshot restore --help`.")) +
         item("snapshot status SOURCE",
              "Check SOURCE for damage and print a summary of its contents.");
}

std::string flagsOf(const FlagGroup& group, Program program, const DefaultOf& defaultOf) {
  std::string out = text("\n", group.heading, ":\n");
  std::string_view previous;
  for (const FlagHelp& flag : group.flags) {
    if (flag.name == previous || flag.only.value_or(program) != program) continue;
    const std::optional<std::string> parserDefault = defaultOf(flag.name);
    if (!parserDefault) continue;
    previous = flag.name;
    const char* const separator = flag.value.empty() ? "[=true|false]" : " ";
    out += item(text("--", flag.name, separator, flag.value), flag.description);
    const std::string_view shown =
        flag.defaultText.empty() ? *parserDefault : flag.defaultText;
    out += wrap(text("Default: ", shown), kDescriptionIndent);
  }
  return out;
}

}  // namespace

std::string helpText(Program program, const std::string& name,
                     const DefaultOf& defaultOf) {
  const bool hasCommands = program != Program::Witness;
  std::string out = text("Usage: ", name, " [FLAGS]\n");
  if (hasCommands) {
    out += text("       ", name, " snapshot restore SOURCE [FLAGS]\n");
    out += text("       ", name, " snapshot status SOURCE\n");
  }
  out += "\n" + wrap(summaryOf(program), 0) + "\n" + wrap(kAboutFlags, 0);
  if (hasCommands) out += commandsOf(program);
  for (const FlagGroup& group : kGroups) out += flagsOf(group, program, defaultOf);
#if STAGE >= AUTH
  if (program == Program::Etcd) out += authHelpText(wrap);
#endif
  return out + "\nOther flags:\n" + item("-h, --help", "Print this help and exit.") +
         item("--version",
              "Print the etcd version that this program is compatible with and the "
              "program's own release, and exit.");
}

}  // namespace raftdaemon
