// Tested by raftnet/worker_pool_test.cpp.
#include "raftnet/worker_pool.hpp"

#include <system_error>
#include <utility>

#include "base/check.hpp"
#if STAGE >= API
#include "raftnet/deferred_wakeups.hpp"
#endif

namespace raftnet {

WorkerPool::WorkerPool(PoolLimits limits)
    : classes_{{{limits.maxShortWorkers},
                {limits.maxConsensusWorkers},
                {limits.maxSlowWorkers}}} {}

WorkerPool::~WorkerPool() {
  csp::MutexLock lock(lock_);
  RAFT_CHECK(ready_.empty(), "every queue is drained before its pool is destroyed");
  isStopping_ = true;
  lock.unlock();
  for (Worker& worker : workers_) {
    worker.wakeUp.notify_one();
    worker.thread.join();
  }
}

std::size_t WorkerPool::threads() const {
  const csp::MutexLock lock(lock_);
  return workers_.size();
}

WorkerPool::Class& WorkerPool::classOf(const Queue& queue) {
  return classes_.at(static_cast<std::size_t>(queue.workClass));
}

// Grants the queue one more worker if it needs one and may have one. A queue that is
// already ready needs none, because the worker on its way will take the new jobs too.
void WorkerPool::schedule(Queue& queue) {
  if (!queue.hasJobs() || queue.isReady || queue.workers >= queue.maxWorkers) return;
  Class& shared = classOf(queue);
  if (queue.workers > 0 && shared.freeWorkers == 0) {
    if (!std::exchange(queue.isBlocked, true)) shared.blocked.push_back(&queue);
    return;
  }
  if (queue.workers > 0) --shared.freeWorkers;
  ++queue.workers;
  queue.isReady = true;
  ready_.push_back(&queue);
}

// Queues that were blocked come first, so that a busy queue cannot keep a shared worker.
void WorkerPool::release(Queue& queue) {
  RAFT_CHECK(queue.workers > 0, "a worker is counted while it serves a queue");
  Class& shared = classOf(queue);
  if (--queue.workers > 0) ++shared.freeWorkers;
  while (shared.freeWorkers > 0 && !shared.blocked.empty()) {
    Queue& next = *shared.blocked.front();
    shared.blocked.pop_front();
    next.isBlocked = false;
    schedule(next);
  }
  schedule(queue);
  queue.changed.notify_all();
}

// Schedules the queue, and returns the worker that the caller must wake after unlocking.
// That worker calls this function again when it takes its batch, and so wakes the next.
WorkerPool::Worker* WorkerPool::dispatch(Queue& queue) {
  schedule(queue);
  if (ready_.size() <= searching_) return nullptr;
  if (idle_.empty()) {
    startWorker();
    return nullptr;
  }
  Worker* const worker = idle_.back();
  idle_.pop_back();
  worker->isIdle = false;
  ++searching_;
  return worker;
}

void WorkerPool::wake(Worker* worker) {
  if (worker == nullptr) return;
#if STAGE >= API
  DeferredWakeups::wakeSoon([worker] { worker->wakeUp.notify_one(); });
#else
  worker->wakeUp.notify_one();
#endif
}

// If the system refuses another thread, the queue stays ready until a worker finishes.
void WorkerPool::startWorker() {
  Worker& worker = workers_.emplace_back();
  try {
    worker.thread = csp::Thread([this, &worker] { work(worker); });
    ++searching_;
  } catch (const std::system_error&) {
    workers_.pop_back();
    if (workers_.empty()) throw;
  }
}

void WorkerPool::work(Worker& self) {
  csp::MutexLock lock(lock_);
  while (!isStopping_) {
    --searching_;
    if (ready_.empty()) {
      self.isIdle = true;
      idle_.push_back(&self);
      while (self.isIdle && !isStopping_) lock.wait(self.wakeUp);
      continue;
    }
    Queue& queue = *ready_.front();
    ready_.pop_front();
    queue.isReady = false;
    std::unique_ptr<Batch> batch = queue.takeBatch();
    queue.changed.notify_all();
    Worker* const next = dispatch(queue);
    lock.unlock();
    wake(next);
    std::exchange(batch, nullptr)->run();
    lock.lock();
    ++searching_;
    release(queue);
  }
}

// Waits until the queue's jobs are served, and then removes every reference to the queue.
void WorkerPool::drain(Queue& queue) {
  csp::MutexLock lock(lock_);
  while (queue.workers > 0) lock.wait(queue.changed);
  RAFT_CHECK(!queue.hasJobs(), "a queue with jobs always has a worker");
  std::erase(classOf(queue).blocked, &queue);
}

}  // namespace raftnet
