// The first thing that comes to mind: a queue for each watcher.
//
// It has to have a limit, and whoever applies entries can't wait for a client. So what
// finds no room is lost, and nobody is told.
//
// Tested by watch/watchable_store_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace watch {

/// Of all keys.
class NaiveWatcher {
 public:
  explicit NaiveWatcher(std::size_t room) : room_(room) {}

  /// The store has changed.
  void notify(std::int64_t revision) {
    if (queue_.size() < room_) queue_.push_back(revision);
  }

  /// The client reads.
  std::vector<std::int64_t> take() { return std::exchange(queue_, {}); }

 private:
  std::size_t room_;
  std::vector<std::int64_t> queue_;
};

}  // namespace watch
