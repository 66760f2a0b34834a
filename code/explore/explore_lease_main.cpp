// Searches the schedules of the lease model, or replays one schedule step by step.
// The chapter on thread interleavings runs every command, and its output is compared.
#include <algorithm>
#include <charconv>
#include <cstdint>
#include <iostream>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "explore/explore.hpp"
#include "explore/lease_steps.hpp"
#include "explore/pct.hpp"
#include "explore/schedule.hpp"

namespace {

// VisitedStates stores the number of preemptions, plus 1, in four bits.
constexpr int kMaxPreemptions = 14;
constexpr int kMaxRuns = 1'000'000;

int usage() {
  std::cerr << "usage: explore_lease naive|fixed|reelected COMMAND\n"
            << "  search BOUND      try all schedules with 0 to BOUND preemptions"
            << " (at most " << kMaxPreemptions << ")\n"
            << "  sample RUNS       try random schedules (at most " << kMaxRuns << ")\n"
            << "  replay SCHEDULE   print the steps of one schedule, such as 1a\n";
  return 2;
}

std::optional<int> numberUpTo(int max, std::string_view text) {
  int number = 0;
  const char* const last = text.data() + text.size();
  const auto [end, error] = std::from_chars(text.data(), last, number);
  if (error != std::errc() || end != last) return std::nullopt;
  if (number < 0 || number > max) return std::nullopt;
  return number;
}

int report(const explore::SearchResult& result) {
  if (result.failure.empty()) {
    std::cout << "no failure; runs: " << result.runs << '\n';
    return 0;
  }
  std::cout << "run " << result.runs << ", schedule " << result.schedule
            << ", violates: " << result.failure << '\n';
  return 1;
}

int replay(const explore::LeaseProgram& program, const std::vector<int>& choices) {
  explore::Replay chooser(choices);
  const explore::LeaseRun run = explore::runAndRecord(program, chooser);
  for (const explore::Access& access : run.accesses) {
    std::cout << (access.isByMain ? "handler     " : "Ready loop  ") << access.text()
              << '\n';
  }
  if (run.end != explore::End::Failed) {
    std::cout << "no failure\n";
    return 0;
  }
  std::cout << "violates: " << explore::scheduler().failure() << '\n';
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 4) return usage();
  const std::string_view name = argv[1];
  const std::string_view command = argv[2];
  const auto* const program =
      std::ranges::find(explore::kLeasePrograms, name, &explore::LeaseProgram::name);
  if (program == explore::kLeasePrograms.end()) return usage();

  if (const auto bound = numberUpTo(kMaxPreemptions, argv[3]); command == "search") {
    if (!bound) return usage();
    return report(explore::explore(program->plain, {.preemptions = *bound}));
  }
  if (const auto runs = numberUpTo(kMaxRuns, argv[3]); command == "sample") {
    if (!runs) return usage();
    return report(explore::sample(program->plain, 1, static_cast<std::uint64_t>(*runs)));
  }
  const auto choices = explore::decodeSchedule(argv[3]);
  if (command != "replay" || !choices) return usage();
  return replay(*program, *choices);
}
