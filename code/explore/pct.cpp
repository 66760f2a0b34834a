// Tested by explore/explore_test.cpp.
#include "explore/pct.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "explore/order.hpp"
#include "explore/watchdog.hpp"

namespace explore {
Pct::Pct(std::uint64_t seed, std::size_t forks) : random_(seed) {
  for (std::uint32_t& priority : priorities_)
    priority = kChangePoints + random_.below(1U << 30U);
  for (std::size_t& point : changePoints_) {
    point = random_.below(static_cast<std::uint32_t>(std::max<std::size_t>(forks, 1)));
  }
  ways_.reserve(kMostForks);  // a run must not allocate here
}

int Pct::choose(const Fork& fork) {
  int way = 0;
  if (fork.who == nullptr) {
    way = static_cast<int>(random_.below(static_cast<std::uint32_t>(fork.ways)));
  } else {
    const auto priority = [&](int w) -> std::uint32_t& {
      return priorities_[static_cast<std::size_t>(fork.who[w])];
    };
    const auto first = [&] {
      int best = 0;
      for (int w = 1; w < fork.ways; ++w) {
        if (priority(w) > priority(best)) best = w;
      }
      return best;
    };
    way = first();
    for (std::size_t i = 0; i < changePoints_.size(); ++i) {
      if (changePoints_[i] != ways_.size()) continue;
      priority(way) = static_cast<std::uint32_t>(i);
      way = first();
    }
  }
  RAFT_CHECK(ways_.size() < kMostForks, "a run has fewer than kMostForks decisions");
  ways_.push_back(way);
  return way;
}

Verdict sample(void (*program)(), std::uint64_t seed, std::uint64_t orders) {
  const Watchdog watchdog;
  Verdict verdict;
  std::size_t forks = 1;
  while (verdict.orders < orders) {
    Pct chooser(seed + verdict.orders++, forks);
    const End end = scheduler().run(program, chooser);
    forks = chooser.ways().size();
    if (end != End::Failed) continue;
    verdict.failure = scheduler().failure();
    verdict.order = orderOf(chooser.ways());
    break;
  }
  return verdict;
}

}  // namespace explore
