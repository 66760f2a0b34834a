// Applier: the queue between Raft and the application, and the code that empties it.
//
//   Ready thread ──enqueue──> [ entries | restore | capture | measure ] ──> apply thread
//
// An application may need seconds for one call, and heartbeats cannot wait that long. The
// Driver therefore only enqueues tasks, and another thread runs them in order. Applier
// has no thread of its own: Server calls runNext() on its apply thread, and the simulator
// calls it after random delays.
//
// Invariants:
// - Only runNext() and the constructor call the application, and they hold no lock then.
// - Entries are applied in index order without gaps, unless a snapshot replaces them.
// - A capture contains exactly the entries that were enqueued before it.
//
// The queue is not durable, because after a crash Raft returns its entries again.
//
// etcd: toApply in server/etcdserver/raft.go, and applyAll in server.go. Tested by
// server/driver/applier_test.cpp.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <variant>

#include "csp/context.hpp"
#include "csp/thread_safety.hpp"
#include "server/driver/waits.hpp"
#include "server/storage/snapshot_policy.hpp"
#include "server/storage/state.hpp"

namespace server {

/// The state after one entry, in the form that a snapshot stores.
struct CapturedState {
  base::Bytes data = {};       ///< The result of State::save.
  snap::WriteState file = {};  ///< The result of Application::saveFile.
};

/// The application's progress at one moment. `size` is an estimate for the snapshots.
struct ApplyProgress {
  raft::Index applied = 0;
  std::optional<std::uint64_t> hash = {};  ///< See Application::stateHash.
  StateSize size = {};
};

/// One thread enqueues, and one thread calls runNext. Any thread may call the rest.
class Applier {
 public:
  using Callback = std::function<void()>;                ///< It must not block.
  using OnCapture = std::function<void(CapturedState)>;  ///< runNext calls it.

  /// `state` must contain `snapshot` and outlive the applier. `wake` is called when a
  /// task is enqueued after runNext has found the queue empty, or before its first call.
  Applier(State& state, const raftpb::Snapshot& snapshot, Callback wake);

  /// Enqueues committed entries, of which the first follows the last enqueued index.
  void enqueueEntries(raftpb::Entries entries);

  /// Enqueues a leader's snapshot with its state file, which may be null. Discards the
  /// queued tasks that the snapshot makes unnecessary.
  void enqueueRestore(raft::SnapshotPtr snapshot, fs::FilePtr file);

  /// Enqueues a capture of the state. `members` is Cluster::save() at the same index.
  /// The capture is skipped if `ctx` ends before its turn.
#if STAGE >= JOIN_ETCD
  /// `rows` is passed to Application::saveFileWith.
  void enqueueCapture(std::string members, OnCapture onCapture, csp::Context ctx = {},
                      Buckets rows = {});
#else
  void enqueueCapture(std::string members, OnCapture onCapture, csp::Context ctx = {});
#endif

  /// Enqueues a new measurement of the state's size, unless other tasks are queued.
  void enqueueMeasure();

  /// Runs the oldest task, and returns false if there is none. After an Error, every call
  /// returns that Error.
  Result<bool> runNext();

  /// Calls `callback` when the entry at `index` is applied: at once, or from runNext.
  void whenApplied(raft::Index index, Callback callback);

  /// Returns a channel that is closed when an entry of a later term is applied.
  csp::RecvChannel<csp::Unit> termIsOver(raft::Term term) { return terms_.add(term); }

  ApplyProgress progress() const;  ///< Returns the result of the last finished task.
  Error error() const;             ///< Returns why a restore has failed, if one has.

  /// Returns the memory that the unfinished tasks hold, without taking a lock.
  std::uint64_t queuedBytes() const { return queuedBytes_; }

 private:
  struct Restore {
    raft::SnapshotPtr snapshot;
    fs::FilePtr file;
  };
  struct Capture {
    std::string members;
    OnCapture onCapture;
    csp::Context ctx;
#if STAGE >= JOIN_ETCD
    Buckets rows;
#endif
  };
  struct Measure {};
  struct Task {
    std::variant<Measure, raftpb::Entries, Restore, Capture> work = {};
    std::uint64_t bytes = 0;
  };

  void enqueue(Task task);
  Error run(const raftpb::Entries& entries);
  Error run(const Restore& restore);
  Error run(const Capture& capture);
  Error run(Measure);
  void measure(std::optional<std::uint64_t> newSnapshotBytes = {});
  void publish();

  const Callback wake_;
  TermWaits terms_;
  csp::Atomic<std::uint64_t> queuedBytes_ = 0;

  // Only the thread that calls runNext uses these fields.
  State& state_;
  ApplyProgress current_;
  raft::Term appliedTerm_ = 0;

  mutable csp::AnnotatedMutex lock_;
  std::deque<Task> tasks_ RAFT_GUARDED_BY(lock_);
  bool isIdle_ RAFT_GUARDED_BY(lock_) = true;
  ApplyProgress published_ RAFT_GUARDED_BY(lock_);
  Error error_ RAFT_GUARDED_BY(lock_);
  std::multimap<raft::Index, Callback> waiting_ RAFT_GUARDED_BY(lock_);
};

}  // namespace server
