// minisim: plants a bug in the application of a three-node cluster, and searches for it.
//
//   minisim BUG       prints the first seed that fails, and its shrunk run
//   minisim --rates   counts the seeds that find each bug, with and without swarm testing
#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "sim/mini_run.hpp"

namespace {

namespace mini = sim::mini;
using base::text;
using mini::Bug;

constexpr std::uint64_t kSampledSeeds = 200;
constexpr sim::Index kLongLog = 4;
constexpr std::pair<const char*, Bug> kBugs[] = {
    {"none", Bug::None},
    {"sends-before-fsync", Bug::SendsBeforeFsync},
    {"skips-fsync-of-votes", Bug::SkipsFsyncOfVotes},
    {"applies-uncommitted", Bug::AppliesUncommitted},
    {"drops-rejections", Bug::DropsRejections}};

// Prints how many seeds produce a run that `counts`, without and with swarm testing.
template <class Predicate>
void printRow(const std::string& label, Bug bug, const Predicate& counts) {
  std::printf("%-26s", label.c_str());
  for (const mini::Faults faults : {mini::Faults::All, mini::Faults::Swarm}) {
    int seeds = 0;
    for (std::uint64_t seed = 1; seed <= kSampledSeeds; ++seed) {
      if (counts(mini::execute(bug, mini::generate(seed, faults)))) ++seeds;
    }
    std::printf("%11d", seeds);
  }
  std::puts("");
}

void printRates() {
  const std::string heading = text("of ", kSampledSeeds, " seeds");
  std::printf("%-26s%11s%11s\n", heading.c_str(), "all faults", "swarm");
  for (const auto& [name, bug] : kBugs) {
    if (bug == Bug::None) continue;
    printRow(text("find ", name), bug,
             [](const mini::Run& run) { return !run.violation.empty(); });
  }
  printRow(text("commit ", kLongLog, " entries"), Bug::None,
           [](const mini::Run& run) { return run.committed >= kLongLog; });
}

// Returns the program's exit code, which is 1 if a seed fails.
int printSearch(Bug bug) {
  const auto failure = mini::search(bug);
  if (!failure) {
    std::puts(text("seeds 1 to ", mini::kMaxSeeds, " pass").c_str());
    return 0;
  }
  const mini::Run& shortest = failure->runs.back();
  std::string out = text("seed ", failure->seed, " fails after ",
                         failure->runs.front().ops.size(), " events\n");
  out +=
      text(failure->replays, " replays shrink the run to ", shortest.ops.size(), ":\n");
  for (const std::string& line : mini::describe(bug, shortest)) out += "  " + line + "\n";
  std::puts((out + shortest.violation).c_str());
  return 1;
}

}  // namespace

int main(int count, char** words) {
  const std::string_view argument = count == 2 ? words[1] : "";
  if (argument == "--rates") {
    printRates();
    return 0;
  }
  for (const auto& [name, bug] : kBugs) {
    if (argument == name) return printSearch(bug);
  }
  std::fputs("usage: minisim BUG | minisim --rates\nBUG is one of:\n", stderr);
  for (const auto& [name, bug] : kBugs) std::fprintf(stderr, "  %s\n", name);
  return 2;
}
