// Watchers, and an index that finds the watchers of a key without scanning all watchers.
//
// All keys of a range share the common prefix of its two ends: every key from "pods/a" to
// "pods/k" starts with "pods/". A watcher is indexed under that prefix, so a search only
// has to look up the prefixes of the changed key.
//
// etcd has an interval tree: server/storage/mvcc/watcher_group.go. Tested by
// watch/watcher_group_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "mvcc/store.hpp"

namespace watch {

/// The ID of a client's watch stream, which may have many watchers.
using StreamId = std::uint64_t;

/// A subscription to a range of keys: its position in the history, and its options.
struct Watcher {
  StreamId stream = 0;
  std::int64_t id = 0;  ///< The watch ID, unique within the stream.
  mvcc::KeyRange keys = {};
  std::int64_t startRev = 0;  ///< The start revision that the client requested.
  /// The next revision to deliver. All earlier events are in the outbox or have been
  /// sent.
  std::int64_t minRev = 0;
  bool wantsPuts = true;
  bool wantsDeletions = true;
  bool wantsPrevKv = false;
  bool wantsFragments = false;
  bool wantsProgress = false;
  bool isQuiet = true;  ///< No event has occurred since the last notifyProgress() call.
};

/// Orders watchers independently of their addresses, so that runs are deterministic.
struct ByName {
  /// Compares by stream ID, and then by watch ID.
  bool operator()(const Watcher* a, const Watcher* b) const {
    return a->stream != b->stream ? a->stream < b->stream : a->id < b->id;
  }
};

/// A set of watchers that can be searched by key. The group does not own the watchers.
class WatcherGroup {
 public:
  void add(Watcher* watcher);  ///< Adds a watcher that is not yet in the group.
  /// Removes a watcher, and returns whether it was in the group.
  bool erase(Watcher* watcher);

  /// Returns the watchers whose ranges contain `key`.
  std::vector<Watcher*> of(std::string_view key) const;
  std::vector<Watcher*> all() const;  ///< Returns all watchers of the group.
  /// Returns whether the group has no watchers.
  bool isEmpty() const { return filed_.empty(); }

 private:
  std::map<std::string, std::set<Watcher*, ByName>, std::less<>> filed_;
  std::map<std::size_t, std::size_t> lengths_;  // the number of watchers by prefix length
};

}  // namespace watch
