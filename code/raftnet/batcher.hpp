// Batcher: a queue whose jobs the workers of a WorkerPool serve in batches.
//
//   clients ──> queue ──> worker: takes all waiting jobs and serves them together
//                    └──> worker
//
// Jobs accumulate while the workers are busy, so batches grow with the load and the cost
// per job falls. A worker never waits for more jobs to arrive.
//
// Tested by raftnet/batcher_test.cpp and raftnet/worker_pool_test.cpp.
#pragma once

#if STAGE >= API
#include <algorithm>
#endif
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#if STAGE >= API
#include <iterator>
#endif
#include <memory>
#include <utility>
#include <vector>

#include "csp/thread_safety.hpp"
#include "raftnet/worker_pool.hpp"

namespace raftnet {

/// The batch size for jobs that become one proposal or share one request to the leader.
inline constexpr std::size_t kMaxBatchBytes = 1U << 20U;

/// Says how a Batcher uses its pool.
struct BatchOptions {
  WorkClass workClass = WorkClass::Short;
  /// At most this many batches are served at the same time.
  std::size_t maxWorkers = 1;
  /// A batch grows until it has this size, so its last job may exceed the size. With 0,
  /// each batch has one job.
  std::size_t maxBatchBytes = 0;
  /// Batcher::add blocks while this many jobs are waiting.
  std::size_t maxWaitingJobs = SIZE_MAX;
};

#if STAGE >= API
/// Removes the jobs from `first` on that `isObsolete` selects, and returns them, so that
/// the caller can destroy them after it has released the queue's lock.
template <class T, class Predicate>
std::vector<T> extractJobs(std::deque<T>& jobs, typename std::deque<T>::iterator first,
                           Predicate isObsolete) {
  const auto obsolete = std::stable_partition(first, jobs.end(), std::not_fn(isObsolete));
  std::vector<T> extracted(std::make_move_iterator(obsolete),
                           std::make_move_iterator(jobs.end()));
  jobs.erase(obsolete, jobs.end());
  return extracted;
}

#endif
/// A queue of jobs of type `T`, which needs a function size() that returns the job's size
/// in bytes. Any thread may add jobs.
template <class T>
class Batcher : private WorkerPool::Queue {
 public:
  /// Serves one batch, whose jobs are in the order in which they were added.
  using Serve = std::function<void(std::vector<T>)>;

  Batcher(std::shared_ptr<WorkerPool> pool, const BatchOptions& options, Serve serve)
      : Queue(options.workClass, options.maxWorkers),
        pool_(std::move(pool)),
        options_(options),
        serve_(std::move(serve)) {}

  /// Creates a Batcher with a pool of its own.
  Batcher(int threads, std::size_t maxBatchBytes, std::size_t maxWaitingJobs, Serve serve)
      : Batcher(std::make_shared<WorkerPool>(PoolLimits{.maxShortWorkers = SIZE_MAX}),
                {WorkClass::Short, static_cast<std::size_t>(threads), maxBatchBytes,
                 maxWaitingJobs},
                std::move(serve)) {}

  /// Waits until all jobs have been served.
  ~Batcher() override { pool_->drain(*this); }
  Batcher(const Batcher&) = delete;

  /// Queues a job, and wakes a worker unless one is already on its way to this queue.
  void add(T job) {
    csp::MutexLock lock(pool_->lock_);
    while (!jobs_.empty() && jobs_.size() >= options_.maxWaitingJobs) lock.wait(changed);
    jobs_.push_back(std::move(job));
    WorkerPool::Worker* const worker = pool_->dispatch(*this);
    lock.unlock();
    WorkerPool::wake(worker);
  }

#if STAGE >= API
  /// Removes and returns the waiting jobs that `isObsolete` selects. The first job stays,
  /// because a worker may be on its way to it. `isObsolete` must not block.
  template <class Predicate>
  std::vector<T> extract(Predicate isObsolete) {
    const csp::MutexLock lock(pool_->lock_);
    if (jobs_.empty()) return {};
    return extractJobs(jobs_, jobs_.begin() + 1, isObsolete);
  }

#endif
 private:
  struct Jobs final : WorkerPool::Batch {
    explicit Jobs(const Serve& itsServe) : serve(itsServe) {}
    void run() override { serve(std::move(jobs)); }

    const Serve& serve;
    std::vector<T> jobs;
  };

  bool hasJobs() const override {
    pool_->lock_.assumeHeld();
    return !jobs_.empty();
  }

  std::unique_ptr<WorkerPool::Batch> takeBatch() override {
    pool_->lock_.assumeHeld();
    auto batch = std::make_unique<Jobs>(serve_);
    std::size_t bytes = 0;
    do {
      bytes += jobs_.front().size();
      batch->jobs.push_back(std::move(jobs_.front()));
      jobs_.pop_front();
    } while (!jobs_.empty() && bytes < options_.maxBatchBytes);
    return batch;
  }

  const std::shared_ptr<WorkerPool> pool_;
  const BatchOptions options_;
  const Serve serve_;
  std::deque<T> jobs_ RAFT_GUARDED_BY(pool_->lock_);
};

}  // namespace raftnet
