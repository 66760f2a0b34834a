// The naive design: one queue for each watcher.
//
// The queue needs a size limit, and the thread that applies entries cannot wait for a
// client. An event that does not fit is therefore dropped, and the client is not
// notified.
//
// Tested by watch/watchable_store_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace watch {

/// A watcher of all keys that drops events when its queue is full.
class NaiveWatcher {
 public:
  explicit NaiveWatcher(std::size_t room) : room_(room) {}

  /// Queues a new revision of the store, or drops the revision if the queue is full.
  void notify(std::int64_t revision) {
    if (queue_.size() < room_) queue_.push_back(revision);
  }

  /// Removes and returns the queued revisions.
  std::vector<std::int64_t> take() { return std::exchange(queue_, {}); }

 private:
  std::size_t room_;
  std::vector<std::int64_t> queue_;
};

}  // namespace watch
