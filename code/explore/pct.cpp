// Tested by explore/explore_test.cpp.
#include "explore/pct.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "explore/schedule.hpp"
#include "explore/watchdog.hpp"

namespace explore {
Pct::Pct(std::uint64_t seed, std::size_t decisions) : random_(seed) {
  for (std::uint32_t& priority : priorities_)
    priority = kChangePoints + random_.below(1U << 30U);
  for (std::size_t& point : changePoints_) {
    point =
        random_.below(static_cast<std::uint32_t>(std::max<std::size_t>(decisions, 1)));
  }
  choices_.reserve(kMaxDecisions);  // a run must not allocate here
}

int Pct::choose(const Decision& decision) {
  int choice = 0;
  if (decision.threads == nullptr) {
    choice = static_cast<int>(random_.below(static_cast<std::uint32_t>(decision.ways)));
  } else {
    const auto priority = [&](int each) -> std::uint32_t& {
      return priorities_[static_cast<std::size_t>(decision.threads[each])];
    };
    const auto first = [&] {
      int best = 0;
      for (int each = 1; each < decision.ways; ++each) {
        if (priority(each) > priority(best)) best = each;
      }
      return best;
    };
    choice = first();
    for (std::size_t i = 0; i < changePoints_.size(); ++i) {
      if (changePoints_[i] != choices_.size()) continue;
      priority(choice) = static_cast<std::uint32_t>(i);
      choice = first();
    }
  }
  RAFT_CHECK(choices_.size() < kMaxDecisions,
             "a run has fewer than kMaxDecisions decisions");
  choices_.push_back(choice);
  return choice;
}

SearchResult sample(void (*program)(), std::uint64_t seed, std::uint64_t runs) {
  const Watchdog watchdog;
  SearchResult result;
  std::size_t decisions = 1;
  while (result.runs < runs) {
    Pct chooser(seed + result.runs++, decisions);
    const End end = scheduler().run(program, chooser);
    decisions = chooser.choices().size();
    if (end != End::Failed) continue;
    result.failure = scheduler().failure();
    result.schedule = encodeSchedule(chooser.choices());
    break;
  }
  return result;
}

}  // namespace explore
