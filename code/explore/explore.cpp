// Tested by explore/explore_test.cpp.
#include "explore/explore.hpp"

#include <chrono>

#include "base/check.hpp"
#include "explore/depth_first.hpp"
#include "explore/order.hpp"
#include "explore/scheduler.hpp"
#include "explore/watchdog.hpp"

namespace explore {
namespace {

using Clock = std::chrono::steady_clock;

// The time and the step count at the start of a search.
struct Start {
  Clock::time_point moment = Clock::now();
  std::uint64_t steps = scheduler().allSteps();
};

// Reads the clock only once in 256 runs, because that can take longer than a run.
bool isOverBudget(const Start& start, const Limits& limits, std::uint64_t orders) {
  if (scheduler().allSteps() - start.steps > limits.steps) return true;
  if (orders % 256 != 0) return false;
  return std::chrono::duration<double>(Clock::now() - start.moment).count() >
         limits.seconds;
}

}  // namespace

Verdict explore(void (*program)(), Limits limits) {
  const Watchdog watchdog;
  const Start start;
  Verdict verdict;
  for (; verdict.preemptions <= limits.preemptions; ++verdict.preemptions) {
    DepthFirst search(verdict.preemptions);
    do {
      ++verdict.orders;
      if (scheduler().run(program, search) == End::Failed) {
        verdict.failure = scheduler().failure();
        verdict.order = orderOf(search.ways());
        return verdict;
      }
      if (isOverBudget(start, limits, verdict.orders)) return verdict;
    } while (search.next());
  }
  verdict.preemptions = limits.preemptions;
  verdict.isWhole = true;
  return verdict;
}

Verdict replay(void (*program)(), const std::string& order) {
  const Watchdog watchdog;
  const auto ways = waysOf(order);
  RAFT_CHECK(ways.has_value(), "a schedule consists of digits and lowercase letters");
  Replay chooser(*ways);
  scheduler().run(program, chooser);
  return {.failure = scheduler().failure(), .order = order, .orders = 1};
}

}  // namespace explore
