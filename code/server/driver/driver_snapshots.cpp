// The Driver's snapshots. A member's own snapshot takes four steps:
//
//   1. Ready thread   requestSnapshot enqueues a capture behind the committed entries.
//   2. apply thread   The application returns its state at that index.
//   3. Ready thread   saveCapturedSnapshot compacts the log and starts the file's write.
//   4. Ready thread   Member::persist records the written file in the log.
//
// Tested by server/driver/driver_snapshots_test.cpp.
#include <algorithm>

#include "base/check.hpp"
#include "server/driver/driver.hpp"

namespace server {

// The receiving thread asks the application, so that the Ready thread does not have to.
void Driver::noteReceivedFile(const raft::SnapshotPtr& snapshot) {
  const std::size_t bytes = state_.fileIn(snapshot->data).size();
  const csp::MutexLock lock(lock_);
  std::erase_if(receivedFiles_, [](const auto& each) { return each.snapshot.expired(); });
  receivedFiles_.push_back({snapshot, bytes});
}

// The state file is opened here, because a later snapshot may delete its name before the
// apply thread reads it.
Error Driver::persistAndRestore(const raft::Ready& rd) {
  std::size_t fileBytes = 0;
  {
    const csp::MutexLock lock(lock_);
    const auto found =
        std::ranges::find(receivedFiles_, rd.snapshot,
                          [](const auto& each) { return each.snapshot.lock(); });
    RAFT_CHECK(found != receivedFiles_.end(), "every snapshot has passed admit()");
    fileBytes = found->bytes;
  }
  const Result<raft::Ready> rest = member_.saveReceivedFile(rd, fileBytes);
  if (!rest) return rest.error();
  if (const Error error = member_.persist(*rest, send_)) return error;
  const raftpb::Snapshot& snapshot = *rest->snapshot;
  Result<fs::FilePtr> file = member_.restoreMembership(snapshot.metadata);
  if (!file) return file.error();
  state_.restoreMembers(snapshot.data);
  started_.open(*log_);
  hooks_.onMembersChanged();
  policy_.onSnapshot(applier_.progress().size);
  newestSnapshot_ = snapshot.metadata;
  awaitsSnapshot_ = false;
  applier_.enqueueRestore(rest->snapshot, *std::move(file));
  return {};
}

Error Driver::maintain() {
  const Error error = maintainSteps();
  if (error) stop();
  return error;
}

// An application can shrink after its last entry, if it deletes in the background.
Error Driver::maintainSteps() {
  if (const Error error = applier_.error()) return error;
  if (const Error error = member_.persist({}, send_)) return error;
  StateSize emptied = applier_.progress().size;
  emptied.bytes = 0;
  if (policy_.hasShrunk(emptied)) applier_.enqueueMeasure();
#if STAGE >= JOIN_ETCD
  if (state_.decideLearners()) hooks_.onMembersChanged();
  snapshotIfNeeded();
#endif
  return advanceSnapshot();
}

// At most one snapshot is saved between two Readies. The next Ready may contain a MsgSnap
// for the previous snapshot, whose file a second one would delete.
Error Driver::advanceSnapshot() {
#if STAGE >= SEAT
  if (!limits_.makesSnapshots) return {};
#endif
  if (isCapturing_) {
    if (const Error error = saveCapturedSnapshot()) return error;
  }
  needsEmptyEntry_ = false;
  if (isCapturing_ || awaitsSnapshot_ || member_.isSavingSnapshot()) return {};
  const ApplyProgress progress = applier_.progress();
  if (progress.applied < newestSnapshot_.index) return {};  // the size is the old state's
  // Once the log is compacted, a new member needs a snapshot that lists it.
  const bool lacksMembers =
      member_.members() != newestSnapshot_.confState && log_->firstIndex() > 1;
  if (!hasSavedSinceReady_ && (lacksMembers || policy_.isDue(progress.size))) {
    requestSnapshot(progress.size);
  } else {
    needsEmptyEntry_ = policy_.hasShrunk(progress.size);
  }
  return {};
}

// Member::persist has written the entries up to this index, and their commit index.
void Driver::requestSnapshot(const StateSize& size) {
  const raft::Index index = member_.handedOver();
  RAFT_CHECK(index <= log_->initialState().hardState.commit && index <= log_->lastIndex(),
             "a snapshot is not ahead of the saved log");
  newestSnapshot_ = {member_.members(), index, *log_->term(index)};
  isCapturing_ = true;
  policy_.onSnapshot(size);
  const auto onCapture = [this, metadata = newestSnapshot_](CapturedState state) {
    {
      const csp::MutexLock lock(lock_);
      captured_.emplace(metadata, std::move(state));
    }
    hooks_.wakeDriver();
  };
#if STAGE >= JOIN_ETCD
  enqueueSnapshot(onCapture);
#else
  applier_.enqueueCapture(cluster_.save(), onCapture);
#endif
}

// The node may still read the entries of the Ready that it has not seen advanced.
Error Driver::saveCapturedSnapshot() {
  std::optional<std::pair<raftpb::SnapshotMetadata, CapturedState>> captured;
  {
    const csp::MutexLock lock(lock_);
    captured.swap(captured_);
  }
  if (!captured) return {};
  isCapturing_ = false;
  auto& [metadata, state] = *captured;
  if (metadata.index < newestSnapshot_.index) return {};  // a leader has sent a newer one
  hasSavedSinceReady_ = true;
#if STAGE >= JOIN_ETCD
  const raft::Index compactIndex =
      std::min(takeCompactIndex(metadata.index), advancedIndex_);
#else
  const raft::Index compactIndex =
      std::min(policy_.compactIndex(*log_, metadata.index), advancedIndex_);
#endif
  return member_.saveSnapshot({state.data, metadata}, std::move(state.file),
                              compactIndex);
}

}  // namespace server
