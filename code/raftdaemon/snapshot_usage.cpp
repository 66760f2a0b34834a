// Tested by `./book test --only remedies`.
#include "raftdaemon/snapshot_usage.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <utility>

#include "base/text.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/flag_table.hpp"
#include "raftdaemon/log_output.hpp"

namespace raftdaemon {
namespace {

using base::text;

constexpr std::string_view kOverview = R"( snapshot COMMAND SOURCE [FLAGS]

Commands:
  status   Verify a backup or a data directory, and print a summary of its data
  restore  Create the data directory of one member of a new cluster

Add --help after a command for its details.
)";

constexpr std::string_view kStatus = R"( snapshot status SOURCE

Reads SOURCE without changing it, and prints the number of keys, the index and term of
the last log entry, and a hash of the data. To choose among the directories of several
members, take the highest term and then the highest index.
)";

constexpr std::string_view kRestore = R"( snapshot restore SOURCE [FLAGS]

Creates the data directory of one member of a new cluster, and does not change SOURCE.
Run it for every member with the same SOURCE, --initial-cluster and token. Then start
each member with the same flags. To repair one member while the others have a quorum,
do not restore it: remove the member from the cluster and add it again.

A flag takes precedence over its ETCD_ variable and over the configuration file.

Flags (all other flags of a member are accepted too):
  --name NAME                        Name of this member in --initial-cluster
  --data-dir DIRECTORY               Directory to create; it must be new or empty
  --listen-peer-urls URL             URL at which this member listens for peers
  --initial-advertise-peer-urls URL  URL at which peers reach this member, if different
  --initial-cluster NAME=URL,...     All members of the new cluster (default: this one)
  --initial-cluster-token TOKEN      Use a new token each time you restore one backup
)";

[[noreturn]] void printHelp(std::string_view command, const SnapshotHelp& help) {
  std::string_view body = kOverview;
  if (command == "status") body = kStatus;
  if (command == "restore") body = kRestore;
  const std::string page = text("Usage: ", help.program, body, "\nSOURCE is one of:\n",
                                help.sources, help.options);
  std::fputs(page.c_str(), stdout);
  std::exit(0);
}

// Returns whether the argument after `flag` is the flag's value. An unknown flag is
// assumed to have one, so that the later error names that flag.
bool takesNextArgument(std::string_view flag) {
  if (flag.find('=') != std::string_view::npos) return false;
  const std::string_view name = flag.substr(flag.starts_with("--") ? 2 : 1);
  if (const EtcdFlag* known = findEtcdFlag(name)) return known->type != FlagType::Boolean;
  const bool hasAttachedValue =
      flag.starts_with("-w") && !isListed(name, "w|write-out");  // -wjson
  return !hasAttachedValue && !isListed(name, "skip-hash-check|mark-compacted|help|h");
}

struct SplitArguments {
  std::vector<char*> operands;
  std::vector<char*> flags;  // with their values
};

SplitArguments splitArguments(int argc, char** argv) {
  SplitArguments split;
  for (int i = 1; i < argc; ++i) {
    const std::string_view word = argv[i];
    if (word == "--") {
      split.operands.insert(split.operands.end(), argv + i + 1, argv + argc);
      break;
    }
    if (!word.starts_with('-')) {
      split.operands.push_back(argv[i]);
      continue;
    }
    split.flags.push_back(argv[i]);
    if (takesNextArgument(word) && i + 1 < argc) split.flags.push_back(argv[++i]);
  }
  return split;
}

}  // namespace

bool isSnapshotCommand(int argc, char** argv) {
  const std::vector<char*> operands = splitArguments(argc, argv).operands;
  return !operands.empty() && std::string_view(operands.front()) == "snapshot";
}

SnapshotArguments parseSnapshotArguments(int argc, char** argv,
                                         const SnapshotHelp& help) {
  keepLogOnStandardError();
  auto [operands, flags] = splitArguments(argc, argv);
  const std::string_view command = operands.size() > 1 ? operands[1] : "";
  const auto isHelp = [](std::string_view word) {
    return word == "--help" || word == "-help" || word == "-h";
  };
  if (std::ranges::any_of(flags, isHelp)) printHelp(command, help);
  if (command != "status" && command != "restore") {
    fail("expected status or restore after snapshot",
         text("see `", help.program, " snapshot --help`"));
  }
  if (operands.size() != 3) {
    fail(text("expected one backup or data directory after ", command),
         text("see `", help.program, " snapshot ", command, " --help`"));
  }
  flags.insert(flags.begin(), operands[2]);
  return {.isRestore = command == "restore", .source = operands[2], .flags = flags};
}

Flags parseRestoreFlags(SnapshotArguments& arguments, Flags defaults) {
  defaults.isRestore = true;
  return parseFlags(static_cast<int>(arguments.flags.size()), arguments.flags.data(),
                    std::move(defaults));
}

void rejectFlagsOfStatus(const SnapshotArguments& arguments) {
  if (arguments.isRestore || arguments.flags.size() == 1) return;
  fail(text("snapshot status does not accept ", arguments.flags[1]),
       "give only the backup or the data directory");
}

}  // namespace raftdaemon
