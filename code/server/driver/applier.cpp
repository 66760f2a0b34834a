// The Applier's queue, and the code that runs each kind of task on the apply thread.
// Tested by server/driver/applier_test.cpp.
#include "server/driver/applier.hpp"

#include <utility>
#include <vector>

#include "base/check.hpp"

namespace server {

Applier::Applier(State& state, const raftpb::Snapshot& snapshot, Callback wake)
    : wake_(std::move(wake)), state_(state) {
  current_ = {.applied = snapshot.metadata.index, .hash = state_.stateHash()};
  measure(snapshot.data.size());
  published_ = current_;
}

void Applier::enqueueEntries(raftpb::Entries entries) {
  RAFT_CHECK(!entries.empty(), "a task has at least one entry");
  const std::uint64_t bytes = bytesOf(entries);
  enqueue({std::move(entries), bytes});
}

// A queued capture still needs the tasks before it. Discarding the others keeps a blocked
// application from collecting one snapshot after another.
void Applier::enqueueRestore(raft::SnapshotPtr snapshot, fs::FilePtr file) {
  std::vector<Task> discarded;  // destroyed without the lock
  {
    const csp::MutexLock lock(lock_);
    while (!tasks_.empty() && !std::holds_alternative<Capture>(tasks_.back().work)) {
      queuedBytes_ -= tasks_.back().bytes;
      discarded.push_back(std::move(tasks_.back()));
      tasks_.pop_back();
    }
  }
  enqueue({Restore{std::move(snapshot), std::move(file)}});
}

#if STAGE >= JOIN_ETCD
void Applier::enqueueCapture(std::string members, OnCapture onCapture, csp::Context ctx,
                             Buckets rows) {
  enqueue({Capture{std::move(members), std::move(onCapture), std::move(ctx),
                   std::move(rows)}});
}
#else
void Applier::enqueueCapture(std::string members, OnCapture onCapture, csp::Context ctx) {
  enqueue({Capture{std::move(members), std::move(onCapture), std::move(ctx)}});
}
#endif

void Applier::enqueueMeasure() {
  {
    const csp::MutexLock lock(lock_);
    if (!tasks_.empty()) return;
  }
  enqueue({Measure()});
}

void Applier::enqueue(Task task) {
  bool wasIdle = false;
  {
    const csp::MutexLock lock(lock_);
    queuedBytes_ += task.bytes;
    tasks_.push_back(std::move(task));
    wasIdle = std::exchange(isIdle_, false);
  }
  if (wasIdle) wake_();
}

Result<bool> Applier::runNext() {
  Task task;
  {
    const csp::MutexLock lock(lock_);
    if (error_) return error_;
    isIdle_ = tasks_.empty();
    if (isIdle_) return false;
    task = std::move(tasks_.front());
    tasks_.pop_front();
  }
  const Error error =
      std::visit([this](const auto& work) { return run(work); }, task.work);
  queuedBytes_ -= task.bytes;
  if (error) {
    const csp::MutexLock lock(lock_);
    return error_ = error;
  }
  publish();
  return true;
}

// The Driver has applied the membership changes, and a new leader's first entry is empty.
Error Applier::run(const raftpb::Entries& entries) {
  bool hasChanged = false;
  for (const raftpb::Entry& entry : entries) {
    RAFT_CHECK(entry.index == current_.applied + 1, "entries are applied without a gap");
    if (entry.type == raftpb::EntryType::EntryNormal && !entry.data.empty()) {
      state_.apply(entry);
      hasChanged = true;
    }
    current_.applied = entry.index;
  }
  if (std::exchange(appliedTerm_, entries.back().term) != entries.back().term) {
    terms_.trigger(appliedTerm_);
  }
  if (!hasChanged) return {};
  current_.hash = state_.stateHash();
  measure();
  return {};
}

Error Applier::run(const Restore& restore) {
  const auto& [data, metadata] = *restore.snapshot;
  RAFT_CHECK(metadata.index > current_.applied, "a snapshot is newer than the state");
  state_.restoreApplication(data);
  if (restore.file) {
    if (const Error error = state_.restoreFile(*restore.file)) return error;
  }
  current_.applied = metadata.index;
  current_.hash = state_.stateHash();
  measure(data.size());
  return {};
}

Error Applier::run(const Capture& capture) {
  if (capture.ctx.err()) return {};
#if STAGE >= JOIN_ETCD
  CapturedState captured{state_.saveWith(capture.members),
                         state_.saveFileWith(capture.rows)};
#else
  CapturedState captured{state_.saveWith(capture.members), state_.saveFile()};
#endif
  measure(captured.data.size());
  publish();  // the receiver of the capture decides by the new size
  capture.onCapture(std::move(captured));
  return {};
}

Error Applier::run(Measure) {
  measure();
  return {};
}

// If the application does not report its size, the newest snapshot is the estimate.
void Applier::measure(std::optional<std::uint64_t> newSnapshotBytes) {
  StateSize& size = current_.size;
  const std::optional<std::uint64_t> reported = state_.stateBytes();
  if (newSnapshotBytes) size.snapshotBytes = reported.value_or(*newSnapshotBytes);
  size.bytes = reported.value_or(size.snapshotBytes);
#if STAGE >= DATABASE_FILE
  size.minSnapshotEntries = state_.snapshotCount();
#endif
}

void Applier::publish() {
  std::vector<Callback> ready;
  {
    const csp::MutexLock lock(lock_);
    published_ = current_;
    const auto end = waiting_.upper_bound(current_.applied);
    for (auto each = waiting_.begin(); each != end; ++each) {
      ready.push_back(std::move(each->second));
    }
    waiting_.erase(waiting_.begin(), end);
  }
  for (const Callback& callback : ready) callback();
}

void Applier::whenApplied(raft::Index index, Callback callback) {
  {
    const csp::MutexLock lock(lock_);
    if (published_.applied < index) {
      waiting_.emplace(index, std::move(callback));
      return;
    }
  }
  callback();
}

ApplyProgress Applier::progress() const {
  const csp::MutexLock lock(lock_);
#if STAGE >= PERFORMANCE
  // The snapshot policy compares the committed entries with the state, which does not
  // contain the queued ones yet. Unless both of its thresholds grow with the queue, the
  // log that a restart replays seems too long for the state, and causes a snapshot.
  ApplyProgress progress = published_;
  progress.size.bytes += queuedBytes_;
  for (auto task = tasks_.rbegin(); task != tasks_.rend(); ++task) {
    if (const auto* entries = std::get_if<raftpb::Entries>(&task->work)) {
      progress.size.minSnapshotEntries += entries->back().index - progress.applied;
      break;
    }
  }
  return progress;
#else
  return published_;
#endif
}

Error Applier::error() const {
  const csp::MutexLock lock(lock_);
  return error_;
}

}  // namespace server
