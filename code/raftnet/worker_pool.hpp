// WorkerPool: the threads that serve all of a member's client calls.
//
//   Batcher (puts)     ──┐
//   Batcher (health)   ──┼──> WorkerPool: starts a thread only if no thread is idle
//   Batcher (backups)  ──┘
//
// Each kind of call has a queue, a raftnet::Batcher, and the queues share the threads.
//
// Invariants:
// - A queue that has jobs always gets one worker, so no kind of call can stop another.
// - Further workers count against the limit of the queue's WorkClass. Slow calls and
//   calls that wait for a leader therefore never occupy the workers of short calls.
//
// etcd starts a goroutine for each call instead. Tested by raftnet/worker_pool_test.cpp.
#pragma once

#include <array>
#include <cstddef>
#include <deque>
#include <list>
#include <memory>
#include <vector>

#include "csp/machine.hpp"
#include "csp/thread_safety.hpp"

namespace raftnet {

/// Says what the jobs of a queue may wait for.
enum class WorkClass {
  Short,      ///< The job needs only this member's memory, and little time.
  Consensus,  ///< The job waits for Raft, up to the request timeout if no leader exists.
  Slow,       ///< The job grows with the store, or waits for a client or for memory.
};

/// The number of workers that the queues of each class share, beyond one for each queue.
struct PoolLimits {
  std::size_t maxShortWorkers = 4;
  std::size_t maxConsensusWorkers = 12;
  std::size_t maxSlowWorkers = 16;
};

template <class T>
class Batcher;

/// Runs the jobs of all Batchers that share the pool. Any thread may use it.
class WorkerPool {
 public:
  explicit WorkerPool(PoolLimits limits = {});
  ~WorkerPool();
  WorkerPool(const WorkerPool&) = delete;

  /// Returns the number of threads that the pool has started.
  std::size_t threads() const;

 private:
  template <class T>
  friend class Batcher;

  struct Batch {
    virtual ~Batch() = default;
    virtual void run() = 0;
  };

  // The pool's view of a Batcher. The pool's lock guards the fields and the jobs.
  struct Queue {
    Queue(WorkClass itsClass, std::size_t itsMaxWorkers)
        : workClass(itsClass), maxWorkers(itsMaxWorkers) {}
    virtual ~Queue() = default;

    virtual bool hasJobs() const = 0;
    virtual std::unique_ptr<Batch> takeBatch() = 0;

    const WorkClass workClass;
    const std::size_t maxWorkers;
    std::size_t workers = 0;  // includes the one that `isReady` stands for
    bool isReady = false;     // listed in ready_
    bool isBlocked = false;   // listed in its class's `blocked`
    csp::Condition changed;   // a batch was taken or finished
  };
  struct Class {
    std::size_t freeWorkers;
    std::deque<Queue*> blocked = {};  // these queues wait for one of the workers
  };
  struct Worker {
    csp::Condition wakeUp;
    bool isIdle = false;
    csp::Thread thread;
  };

  Worker* dispatch(Queue& queue) RAFT_REQUIRES(lock_);
  static void wake(Worker* worker);
  void drain(Queue& queue) RAFT_EXCLUDES(lock_);
  void schedule(Queue& queue) RAFT_REQUIRES(lock_);
  void release(Queue& queue) RAFT_REQUIRES(lock_);
  void startWorker() RAFT_REQUIRES(lock_);
  void work(Worker& self) RAFT_EXCLUDES(lock_);
  Class& classOf(const Queue& queue) RAFT_REQUIRES(lock_);

  mutable csp::AnnotatedMutex lock_;
  std::array<Class, 3> classes_ RAFT_GUARDED_BY(lock_);
  std::list<Worker> workers_ RAFT_GUARDED_BY(lock_);
  // These queues have been granted a worker, which has not yet taken its batch.
  std::deque<Queue*> ready_ RAFT_GUARDED_BY(lock_);
  // The idle workers form a stack, so that the same few threads do most of the work.
  std::vector<Worker*> idle_ RAFT_GUARDED_BY(lock_);
  // This many workers will look at ready_ before they sleep.
  std::size_t searching_ RAFT_GUARDED_BY(lock_) = 0;
  bool isStopping_ RAFT_GUARDED_BY(lock_) = false;
};

}  // namespace raftnet
