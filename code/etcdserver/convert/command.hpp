// raftetcd convert: turns the data directory of a stopped etcd member into one for
// raftetcd, or the reverse. The member keeps its identity, so its cluster sees a restart.
//
//   raftetcd convert from-etcd SOURCE --data-dir NEW
//   raftetcd convert to-etcd SOURCE --data-dir NEW
//
// Both commands have the same four steps: read the source (source.hpp), apply its
// committed entries (replay.hpp), write the other layout (target.hpp), and rename the
// result into place (new_directory.hpp).
//
// etcd has no counterpart. Tested by etcdserver/convert/command_test.cpp and
// `./book test --only api`.
#pragma once

#include <string>

#include "etcdserver/convert/options.hpp"
#include "raftdaemon/flags.hpp"

namespace etcdserver::convert {

/// Converts a directory as `options` describe. On success, sets `report` to the text for
/// the operator. `defaults` holds raftetcd's default flags. Exits if the source is an
/// unfinished restore or has a bad `program` file, as a start of raftetcd would.
MaybeProblem convertDirectory(const Options& options, const raftdaemon::Flags& defaults,
                              std::string& report);

/// Returns whether the program's first argument is `convert`.
bool isCommand(int argc, char** argv);

/// Runs `raftetcd convert` and returns its exit code. `defaults` holds raftetcd's default
/// flags.
int runCommand(int argc, char** argv, const raftdaemon::Flags& defaults);

}  // namespace etcdserver::convert
