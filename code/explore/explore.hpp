// explore: runs a program in many thread schedules, and reports one in which it fails.
//
//   const SearchResult result = explore([] {
//     const auto channel = csp::Channel<int>::make();
//     csp::Thread sender([&] { channel.send(1); });
//     RAFT_CHECK(channel.recv() == 1, "what was sent arrives");
//     sender.join();
//   });
//
// A program is a function that starts threads, joins them, and checks its invariants with
// RAFT_CHECK. A run fails on a failed check, a deadlock, a livelock, a crash or a use
// after free. The program must be deterministic for a given schedule, so it may use only
// the clock, random numbers and threads of csp/machine.hpp.
//
// Tested by explore/explore_test.cpp.
#pragma once

#include <cstdint>
#include <string>

namespace explore {

/// The result of a search.
struct SearchResult {
  std::string failure = {};   ///< The failure's message, or "" if no run failed.
  std::string schedule = {};  ///< The failing schedule, encoded as in schedule.hpp.
  int preemptions = 0;        ///< The preemption bound at which the search ended.
  std::uint64_t runs = 0;     ///< The number of runs.
  bool isComplete = false;    ///< Whether all schedules within the bound passed.
};

using Verdict = SearchResult;  ///< The former name, for saved exercise answers.

/// The limits at which a search stops.
struct Limits {
  int preemptions = 2;  ///< The maximum in one schedule; see decision.hpp.
  double seconds = 1e9;
  std::uint64_t steps = UINT64_MAX;  ///< The maximum for all runs together.
};

/// Tries all schedules without a preemption, then all with one, and so on, until a run
/// fails or a limit is reached.
SearchResult explore(void (*program)(), Limits limits = {});

/// Runs the program once with `schedule`, which must be a valid schedule string.
SearchResult replay(void (*program)(), const std::string& schedule);

}  // namespace explore
