// Tested by explore/explore_test.cpp.
#include "explore/explore.hpp"

#include <chrono>

#include "base/check.hpp"
#include "explore/depth_first.hpp"
#include "explore/schedule.hpp"
#include "explore/scheduler.hpp"
#include "explore/watchdog.hpp"

namespace explore {
namespace {

using Clock = std::chrono::steady_clock;

// The time and the step count at the start of a search.
struct Start {
  Clock::time_point moment = Clock::now();
  std::uint64_t steps = scheduler().totalSteps();
};

// Reads the clock only once in 256 runs, because that can take longer than a run.
bool isOverBudget(const Start& start, const Limits& limits, std::uint64_t runs) {
  if (scheduler().totalSteps() - start.steps > limits.steps) return true;
  if (runs % 256 != 0) return false;
  return std::chrono::duration<double>(Clock::now() - start.moment).count() >
         limits.seconds;
}

}  // namespace

SearchResult explore(void (*program)(), Limits limits) {
  const Watchdog watchdog;
  const Start start;
  SearchResult result;
  for (; result.preemptions <= limits.preemptions; ++result.preemptions) {
    DepthFirst search(result.preemptions);
    do {
      ++result.runs;
      if (scheduler().run(program, search) == End::Failed) {
        result.failure = scheduler().failure();
        result.schedule = encodeSchedule(search.choices());
        return result;
      }
      if (isOverBudget(start, limits, result.runs)) return result;
    } while (search.next());
  }
  result.preemptions = limits.preemptions;
  result.isComplete = true;
  return result;
}

SearchResult replay(void (*program)(), const std::string& schedule) {
  const Watchdog watchdog;
  const auto choices = decodeSchedule(schedule);
  RAFT_CHECK(choices.has_value(), "a schedule consists of digits and lowercase letters");
  Replay chooser(*choices);
  scheduler().run(program, chooser);
  return {.failure = scheduler().failure(), .schedule = schedule, .runs = 1};
}

}  // namespace explore
