// WritePipeline: one thread that proposes batches of small writes, and responds to them.
//
//   calls ──> waiting_ ──> proposer thread ──proposeAll──> node
//                            │        ^
//   responses <──────────────┘        └── the outcome of each batch's last entry
//
// Unlike a worker, the thread does not wait for a batch before it proposes the next one.
// It can therefore choose the size of the batches: see minBatchWrites().
//
// Invariants:
// - Each write reaches Raft at most once, and is finished exactly once.
// - A lost batch delays the writes of other batches by at most a poll interval, unless
//   kMaxBatchesInFlight batches are in flight.
//
// etcd proposes each write on its own goroutine. Tested by
// etcdserver/services/write_pipeline_test.cpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <vector>

#include "csp/thread_safety.hpp"
#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// Proposes writes without occupying a worker for each batch. Any thread may call it.
class WritePipeline {
 public:
  /// Larger requests belong on a worker, where decoding them delays no other batch.
  static constexpr std::size_t kMaxRequestBytes = 64U << 10U;
  /// While this many batches are in flight, further writes wait.
  static constexpr std::size_t kMaxBatchesInFlight = 8;
  /// A batch has at most this many writes.
  static constexpr std::size_t kMaxBatchWrites = 1024;

  /// The writes of one proposal.
  struct Batch {
    raftpb::Entries entries = {};
    csp::Channel<apply::Outcome> lastApplied = {};  ///< Gets the last entry's outcome.
    /// Ends all calls. The calls without an outcome fail with the given error.
    std::function<void(Error)> finish = {};
    node::IsWanted isWanted = {};  ///< Returns false if one of the clients has left.
    /// Ends the calls whose clients have left, and removes their entries from the batch.
    std::function<void(Batch&)> dropDeparted = [](Batch&) {};
  };

  /// Makes a batch of the jobs, or of none of them. It must not wait for Raft.
  using Prepare = std::function<Batch(const csp::Context& ctx, std::vector<Job> jobs)>;

  /// While batches are in flight, the thread looks for failed batches, and proposes all
  /// waiting writes, once in each `pollInterval`.
  WritePipeline(server::Server& server, Prepare prepare,
                csp::Duration pollInterval = std::chrono::milliseconds(10));
  ~WritePipeline();  ///< Waits until all calls have ended.

  void add(Job job);  ///< Queues a write without blocking.

 private:
  struct InFlight {
    Batch batch;
    std::size_t writes;
    csp::TimePoint deadline;
    csp::RecvChannel<csp::Unit> termIsOver;
    bool isOvertaken = false;  // a later batch was applied, so this one is probably lost
  };

  void run();
  std::size_t minBatchWrites(bool isPollDue) const;
  std::vector<Job> takeJobs(std::size_t minWrites);
  void propose(const csp::Context& ctx, std::vector<Job> jobs);
  std::vector<Job> takeDepartedJobs();
  Error failureOf(const InFlight& proposal) const;
  void finishBatches();
  bool isDone();
  bool sleep();

  server::Server& server_;
  const Prepare prepare_;
  const csp::Duration pollInterval_;
  const csp::Channel<csp::Unit> work_ = csp::Channel<csp::Unit>::make(1, "writes");

  csp::AnnotatedMutex lock_;
  std::deque<Job> waiting_ RAFT_GUARDED_BY(lock_);
  std::size_t wakeAtWrites_ RAFT_GUARDED_BY(lock_) = 1;
  bool isStopping_ RAFT_GUARDED_BY(lock_) = false;

  // Only the thread uses these two.
  std::vector<InFlight> inFlight_;  // oldest first
  csp::RecvChannel<csp::TimePoint> poll_;

  csp::Thread thread_{[this] { run(); }};
};

}  // namespace etcdserver
