// The command line, which help.txt describes. Tested by driver/arguments_test.cpp.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "raftcheck/core/plan.hpp"

namespace raftcheck {

/// What the user asked for.
struct Arguments {
  enum class Action { Test, Replay, NewStarter, Help, Version };

  Action action = Action::Test;
  Options options = {};
  std::uint64_t runs = 1000;
  std::uint64_t firstSeed = 1;
  unsigned jobs = 0;  ///< 0 means one for each processor.
  std::chrono::seconds timeout{10};
  bool isJson = false;
  std::string out = "raftcheck-out";
  std::string scheduleFile = {};
  std::string language = {};
  std::string goLab = {};  ///< The directory of --go-lab.
  /// The words after the options: the node's command, or the starter's directory.
  std::vector<std::string> operands = {};
  std::string error = {};  ///< The first mistake in the command line, if there is one.
};

/// Parses the words that follow the program's name.
Arguments parseArguments(const std::vector<std::string>& words);

}  // namespace raftcheck
