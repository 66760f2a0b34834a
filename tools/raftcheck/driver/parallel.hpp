// Runs seeds on several threads. The result is the one that a single thread would give:
// the lowest seed that fails, and the statistics up to that seed.
// Tested by driver/parallel_test.cpp.
#pragma once

#include <cstdint>
#include <functional>

#include "raftcheck/core/check.hpp"

namespace raftcheck {

/// Runs the seed with this index, from 0, on the thread with the number `job`.
using RunIndex = std::function<Outcome(unsigned job, std::uint64_t index)>;

/// Calls `run` for the indexes below `runs` on `jobs` threads, until one fails. The
/// calling thread is job 0. `progress` receives the number of finished runs; its calls do
/// not overlap.
Outcome runInParallel(std::uint64_t runs, unsigned jobs, const RunIndex& run,
                      const std::function<void(std::uint64_t)>& progress);

/// Returns the number of processors that this process may use.
unsigned processorCount();

}  // namespace raftcheck
