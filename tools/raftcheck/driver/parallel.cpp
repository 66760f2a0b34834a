#include "raftcheck/driver/parallel.hpp"

#include <sched.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

namespace raftcheck {

Outcome runInParallel(std::uint64_t runs, unsigned jobs, const RunIndex& run,
                      const std::function<void(std::uint64_t)>& progress) {
  std::mutex mutex;  // guards the variables below
  std::uint64_t started = 0;
  std::uint64_t added = 0;                   // `total` covers the indexes below this one
  std::map<std::uint64_t, Outcome> waiting;  // finished before a run with a lower index
  Outcome total;

  auto work = [&](unsigned job) {
    std::unique_lock lock(mutex);
    while (started < runs) {
      const std::uint64_t index = started++;
      lock.unlock();
      Outcome outcome = run(job, index);
      lock.lock();
      if (outcome.failure) runs = std::min(runs, index + 1);
      waiting.emplace(index, std::move(outcome));
      for (; added < runs && waiting.contains(added); ++added) {
        Outcome next = std::move(waiting.extract(added).mapped());
        total.statistics += next.statistics;
        total.failure = std::move(next.failure);
      }
      progress(added);
    }
  };
  std::vector<std::thread> threads;
  for (unsigned job = 1; job < jobs; ++job) threads.emplace_back(work, job);
  work(0);
  for (std::thread& thread : threads) thread.join();
  return total;
}

unsigned processorCount() {
  cpu_set_t allowed;
  if (sched_getaffinity(0, sizeof allowed, &allowed) != 0) {
    return std::max(1U, std::thread::hardware_concurrency());
  }
  return static_cast<unsigned>(CPU_COUNT(&allowed));
}

}  // namespace raftcheck
