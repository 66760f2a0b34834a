// Records the steps of the linearizability checker for both versions of the example
// history. A state of the figure says how many of those steps have been taken.
#include <algorithm>
#include <string>
#include <vector>

#include "rafttest/histories_test.hpp"
#include "rafttest/search_trace_test.hpp"
#include "recording.hpp"

namespace {

using figures::Json;
using rafttest::SearchStep;
using rafttest::SearchTrace;

// Says what the search did with the state of step `i`.
const char* outcomeOf(const SearchTrace& trace, std::size_t i) {
  const bool isLast = i + 1 == trace.steps.size();
  if (trace.steps[i].isRepeat) return "repeat";
  if (isLast && trace.isLinearizable) return "complete";
  if (isLast || trace.steps[i + 1].depth <= trace.steps[i].depth) return "stuck";
  return "extended";
}

Json described(const SearchTrace& trace) {
  std::vector<Json> steps;
  std::vector<std::size_t> order;
  for (const SearchStep& step : trace.steps) {
    order.resize(step.depth);
    if (step.depth > 0) order.back() = step.last;
    steps.push_back(Json::object({{"order", order},
                                  {"value", step.value.value_or("")},
                                  {"outcome", outcomeOf(trace, steps.size())}}));
  }
  return Json::object({{"isLinearizable", trace.isLinearizable}, {"steps", steps}});
}

}  // namespace

int main() {
  const std::vector<SearchTrace> traces = {
      rafttest::traceSearch(rafttest::test::example(false)),
      rafttest::traceSearch(rafttest::test::example(true))};
  const auto stepsOf = [&](int late) {
    return static_cast<int>(traces[static_cast<std::size_t>(late)].steps.size());
  };
  const std::vector<Json> searches = {described(traces[0]), described(traces[1])};
  figures::record({{"step", figures::fromTo(1, std::max(stepsOf(0), stepsOf(1))), 2},
                   {"late", {0, 1}, 0}},
                  Json::object({{"searches", searches}}),
                  [&](const figures::Position& at) {
                    return Json::object({{"taken", std::min(at[0], stepsOf(at[1]))}});
                  });
}
