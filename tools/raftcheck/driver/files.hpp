// The files that raftcheck reads and writes: a failure's directory, a starter, and the
// book's pages. Tested by tools/book/tests/raftcheck/test_failures.py and
// test_starters.py.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raftcheck/core/recording.hpp"

namespace raftcheck {

/// Returns the words that run this program, which was started as `name`. If
/// `isForHere` is false, the words also work in another directory.
std::vector<std::string> ownCommand(const std::string& name, bool isForHere);

/// Returns the address of a page such as "chapters/elections": the built page if the
/// clone or the package has it, otherwise its source in the clone, and otherwise nothing.
std::string addressOfPage(std::string_view page);

/// Reads a saved schedule. On failure, returns nullopt and sets `error`.
std::optional<Schedule> readSchedule(const std::string& path, std::string& error);

/// Returns why `directory` cannot receive a failure's files, or nothing. Creates nothing.
std::string checkWritable(const std::string& directory);

/// The paths of the files that describe a failure.
struct FailureFiles {
  std::string page = {};
  std::string schedule = {};
  std::string trace = {};
  std::string node = {};  ///< The program, if raftcheck has built it.
  /// For each node, one file for each of its starts, with the lines that it then read.
  std::vector<std::vector<std::string>> inputs = {};
  std::string error = {};  ///< Why a file could not be written.
};

/// Returns the path at which `writeFailure` saves the schedule.
std::string schedulePath(const std::string& directory);

/// Writes a failure's files, and removes the inputs of an earlier failure.
FailureFiles writeFailure(const std::string& directory, const Recording& recording,
                          const std::string& replayCommand);

/// Writes a starter. Returns the command that tests it in its directory, or returns
/// nullopt and sets `error`. It writes nothing if one of its files already exists.
std::optional<std::string> writeStarter(const std::string& language,
                                        const std::string& directory,
                                        const std::string& raftcheck, std::string& error);

}  // namespace raftcheck
