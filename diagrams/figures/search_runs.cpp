// Records every run of the explorer's search, up to three preemptions, for each variant
// of the lease model.
#include <cstddef>
#include <vector>

#include "base/check.hpp"
#include "explore/depth_first.hpp"
#include "explore/explore.hpp"
#include "explore/lease_steps.hpp"
#include "explore/schedule.hpp"
#include "recording.hpp"

namespace {

using explore::End;
using figures::Json;

constexpr int kBound = 3;

const char* nameOf(End end) {
  if (end == End::Failed) return "failed";
  return end == End::Abandoned ? "pruned" : "passed";
}

std::vector<Json> stepsOf(const explore::LeaseRun& run) {
  std::vector<Json> steps;
  steps.reserve(run.accesses.size());
  for (const explore::Access& access : run.accesses) {
    steps.emplace_back(
        std::vector<Json>{access.isByMain ? 0 : 1, access.isWrite, access.assignment()});
  }
  return steps;
}

// Repeats the loops of explore(), which does not report single runs. Appends each run to
// `runs`, and returns for each bound how its runs ended.
std::vector<Json> search(std::size_t variant, std::vector<Json>& runs) {
  const explore::LeaseProgram& program = explore::kLeasePrograms.at(variant);
  std::vector<Json> bounds;
  std::size_t number = 0;
  bool hasFailed = false;
  for (int bound = 0; bound <= kBound && !hasFailed; ++bound) {
    explore::DepthFirst chooser(bound);
    std::vector<const char*> ends;
    do {
      const explore::LeaseRun run = explore::runAndRecord(program, chooser);
      hasFailed = run.end == End::Failed;
      runs.push_back(
          Json::object({{"variant", variant},
                        {"bound", bound},
                        {"index", ends.size()},
                        {"number", ++number},
                        {"schedule", explore::encodeSchedule(chooser.choices())},
                        {"steps", stepsOf(run)}}));
      ends.push_back(nameOf(run.end));
    } while (!hasFailed && chooser.next());
    bounds.emplace_back(ends);
  }
  RAFT_CHECK(explore::explore(program.plain, {.preemptions = kBound}).runs == number,
             "the figure shows as many runs as explore() makes");
  return bounds;
}

}  // namespace

int main() {
  std::vector<Json> runs;
  std::vector<Json> variants;
  variants.reserve(explore::kLeasePrograms.size());
  for (std::size_t variant = 0; variant < explore::kLeasePrograms.size(); ++variant) {
    variants.push_back(Json::object({{"name", explore::kLeasePrograms.at(variant).name},
                                     {"bounds", search(variant, runs)}}));
  }
  figures::record({{"run", figures::fromTo(0, static_cast<int>(runs.size()) - 1), 3}},
                  Json::object({{"variants", variants}}),
                  [&](const figures::Position& at) {
                    return runs.at(static_cast<std::size_t>(at[0]));
                  });
}
