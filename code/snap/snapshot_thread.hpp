// SnapshotThread: writes one snapshot file in the background.
//
// The snapshot is immutable, so no lock is needed.
// Tested by server/testing/big_snapshot_test.cpp.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "csp/machine.hpp"
#include "fs/directory.hpp"
#include "raftpb/snapshot.hpp"
#include "snap/snapshotter.hpp"
#include "snap/state_file.hpp"

namespace snap {

/// An executor for background work. A simulator supplies its own implementation, because
/// a real thread would make runs nondeterministic.
class Aside {
 public:
  virtual ~Aside() = default;

  /// Schedules `work` and returns a handle. Releasing the handle waits for the work if it
  /// has started; the work never starts after the handle is released.
  virtual std::shared_ptr<void> begin(std::function<void()> work) = 0;
};

/// An executor that starts a new thread for each piece of work.
class OnAThread final : public Aside {
 public:
  std::shared_ptr<void> begin(std::function<void()> work) override {
    return {new csp::Thread(std::move(work)), [](csp::Thread* thread) {
              thread->join();
              delete thread;
            }};
  }
};

/// Writes one snapshot in the background. Only the creating thread may use this object.
class SnapshotThread {
 public:
  /// Starts writing on the executor `aside`, or on a new thread if `aside` is null. The
  /// directory must outlive this object.
  SnapshotThread(fs::Directory& directory, raftpb::Snapshot snapshot,
                 Aside* aside = nullptr, WriteState state = nullptr)
      : snapshot_(std::move(snapshot)), state_(std::move(state)) {
    OnAThread thread;
    work_ = (aside != nullptr ? aside : &thread)->begin([this, &directory] {
      if (state_) error_ = saveState(directory, snapshot_.metadata, state_);
      if (!error_) error_ = Snapshotter(directory).saveSnap(snapshot_);
      isDone_ = true;
    });
  }

  /// Returns whether the write has finished, successfully or not.
  bool isDone() const { return isDone_; }
  /// Returns the result of the write. Call it only after isDone() has returned true.
  Error error() const { return error_; }
  /// Returns the metadata of the snapshot that is being written.
  const raftpb::SnapshotMetadata& metadata() const { return snapshot_.metadata; }

 private:
  const raftpb::Snapshot snapshot_;
  const WriteState state_;
  Error error_;
  csp::Atomic<bool> isDone_ = false;
  std::shared_ptr<void> work_;  // declared last, because the work uses the other fields
};

}  // namespace snap
