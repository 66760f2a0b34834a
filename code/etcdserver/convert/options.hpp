// The command line of `raftetcd convert`, and its help texts.
//
// Tested by etcdserver/convert/options_test.cpp.
#pragma once

#include <string>
#include <vector>

#include "etcdserver/convert/problem.hpp"

namespace etcdserver::convert {

/// The two commands.
enum class Direction {
  FromEtcd,  ///< The source is etcd's, and the target is raftetcd's.
  ToEtcd,    ///< The source is raftetcd's, and the target is etcd's.
};

/// A parsed `convert` command.
struct Options {
  Direction direction = Direction::FromEtcd;  ///< Which command was given.
  std::string source = {};                    ///< The data directory to read.
  std::string dataDir = {};                   ///< The data directory to create.
  std::string walDir = {};  ///< etcd's separate log directory; empty for member/wal.
};

/// Returns the help page that `words`, the arguments after `convert`, ask for. Returns an
/// empty string if they contain no --help.
std::string helpFor(const std::vector<std::string>& words);

/// Parses `words`, the arguments after `convert`, into `options`.
MaybeProblem parseOptions(const std::vector<std::string>& words, Options& options);

}  // namespace etcdserver::convert
