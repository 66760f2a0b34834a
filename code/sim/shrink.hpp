// Delta debugging: shortens a list of events that causes a failure.
//
// This header knows nothing about clusters, so that the simulator and raftcheck can both
// use it. Tested by sim/sim_test.cpp.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

namespace sim {

/// Deletes blocks of events, and then single events, for as long as `fails` returns true
/// for the remaining list. Returns a list from which no single event can be deleted.
template <typename Event, typename Fails>
std::vector<Event> deleteChunks(std::vector<Event> events, const Fails& fails) {
  for (std::size_t size = std::max<std::size_t>(events.size() / 2, 1); size > 0;) {
    bool shorter = false;
    for (std::size_t at = 0; at < events.size();) {
      const auto begin = events.begin();
      const std::size_t behind = std::min(at + size, events.size());
      std::vector<Event> rest(begin, begin + static_cast<std::ptrdiff_t>(at));
      rest.insert(rest.end(), begin + static_cast<std::ptrdiff_t>(behind), events.end());
      if (fails(rest)) {
        events = std::move(rest);
        shorter = true;
      } else {
        at += size;
      }
    }
    if (!shorter || size > 1) size /= 2;
  }
  return events;
}

}  // namespace sim
