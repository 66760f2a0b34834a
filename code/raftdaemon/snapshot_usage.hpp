// The command line of `snapshot status` and `snapshot restore`, and their help texts.
//
// Tested by `./book test --only remedies`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "raftdaemon/flags.hpp"

namespace raftdaemon {

/// The parts of the help texts that differ between programs.
struct SnapshotHelp {
  std::string_view program;       ///< The program's name.
  std::string_view sources;       ///< What SOURCE may be, as indented lines.
  std::string_view options = {};  ///< Further options of both commands, likewise.
};

/// A parsed `snapshot` command.
struct SnapshotArguments {
  bool isRestore = false;    ///< Otherwise the command is `snapshot status`.
  std::string source;        ///< The backup or data directory to read.
  std::vector<char*> flags;  ///< An argv for parseFlags: the source, then the flags.
};

/// Returns whether the program's first argument, apart from flags, is `snapshot`.
bool isSnapshotCommand(int argc, char** argv);

/// Parses `PROGRAM snapshot ...`. As in etcdutl, a flag may be at any position. Exits
/// with status 0 after printing help, and with status 1 unless there is a command and one
/// source.
SnapshotArguments parseSnapshotArguments(int argc, char** argv, const SnapshotHelp& help);

/// Returns `defaults` with the flags of a restore applied. Exits if a flag is invalid.
Flags parseRestoreFlags(SnapshotArguments& arguments, Flags defaults = {});

/// Exits with status 1 if the command is `snapshot status` and has unconsumed flags.
void rejectFlagsOfStatus(const SnapshotArguments& arguments);

}  // namespace raftdaemon
