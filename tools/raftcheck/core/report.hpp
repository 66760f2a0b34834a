// The forms in which a recorded run is shown to the user. Tested by report_test.cpp.
#pragma once

#include <string>
#include <vector>

#include "raftcheck/core/recording.hpp"

namespace raftcheck {

/// Returns one line for each event of the run, without numbers or control characters.
std::vector<std::string> storyOf(const Recording& recording);

/// Returns the text for a terminal: the broken rule, the numbered story, what went wrong
/// and the usual causes. The caller adds the address of `textOf(rule).chapter` and the
/// command that replays the run. The recording must have a failure.
std::string describeFailure(const Recording& recording);

/// Returns the lines that one node read, each with a newline. Each element is one life of
/// the node and starts with `init`, so it can be a new process's standard input.
std::vector<std::string> inputsOf(const Recording& recording, int node);

/// What a trace says about the world outside the run. An empty field is left out.
struct TraceLinks {
  std::string replay = {};      ///< The command that replays the run.
  std::string chapterUrl = {};  ///< The address of the broken rule's chapter.
};

/// Returns the run as JSON for the player.
std::string traceOf(const Recording& recording, const TraceLinks& links = {});

}  // namespace raftcheck
