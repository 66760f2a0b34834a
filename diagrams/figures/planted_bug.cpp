// Records, for each bug of the small simulator, the first seed that finds the bug and the
// ever shorter runs that shrinking produces from that seed's run.
#include <cstddef>
#include <string>
#include <vector>

#include "recording.hpp"
#include "sim/mini_run.hpp"

namespace {

namespace mini = sim::mini;
using figures::Json;

constexpr int kLastBug = static_cast<int>(mini::Bug::DropsRejections);
constexpr int kLastStep = 5;

// One letter for each event: a message, other work, or a fault.
std::string lettersOf(const mini::Run& run) {
  std::string letters;
  for (const sim::Op& op : run.ops) {
    const bool isFault = op.what == sim::What::Lose || op.what == sim::What::Crash ||
                         op.what == sim::What::Campaign;
    letters += isFault ? 'f' : op.what == sim::What::Deliver ? 'm' : 'w';
  }
  return letters;
}

// The steps are evenly spaced among the shorter runs that still failed.
Json searchFor(mini::Bug bug) {
  const auto failure = mini::search(bug);
  if (!failure) return Json::object({{"seed", 0}});
  std::vector<std::string> runs;
  for (std::size_t step = 0; step <= kLastStep; ++step) {
    runs.push_back(
        lettersOf(failure->runs[step * (failure->runs.size() - 1) / kLastStep]));
  }
  return Json::object({{"seed", failure->seed},
                       {"invariant", failure->runs.back().invariant()},
                       {"replays", failure->replays},
                       {"runs", runs},
                       {"shortest", mini::describe(bug, failure->runs.back())}});
}

}  // namespace

int main() {
  std::vector<Json> searches;
  for (const int bug : figures::fromTo(0, kLastBug)) {
    searches.push_back(searchFor(static_cast<mini::Bug>(bug)));
  }
  // All positions of one bug show parts of the same search, so the searches are shared.
  figures::record(
      {{"bug", figures::fromTo(0, kLastBug), 1},
       {"step", figures::fromTo(0, kLastStep), kLastStep}},
      Json::object(
          {{"seeds", mini::kMaxSeeds}, {"lastStep", kLastStep}, {"searches", searches}}),
      [](const figures::Position& at) {
        return Json::object({{"search", at[0]}});
      });
}
