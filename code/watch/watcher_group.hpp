// Watchers, and how those of a key are found without asking all.
//
// All keys of a range begin as its two ends do: those from "pods/a" to "pods/k" with
// "pods/". A watcher is filed under that beginning, so a key has to look under its own
// beginnings only.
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

using StreamId = std::uint64_t;  ///< a client's stream, which may have many watchers

/// A place in the store's history, and what is wanted from there on.
struct Watcher {
  StreamId stream = 0;
  std::int64_t id = 0;  ///< in its stream
  mvcc::KeyRange keys = {};
  std::int64_t startRev = 0;  ///< as it was asked for
  std::int64_t minRev = 0;    ///< all before this one is in its stream's outbox, or sent
  bool wantsPuts = true;
  bool wantsDeletions = true;
  bool wantsPrevKv = false;
  bool wantsFragments = false;
  bool wantsProgress = false;
  bool isQuiet = true;  ///< it had no event since it was last time for a progress notice
};

/// The same order in every run, wherever they lie.
struct ByName {
  /// By their streams, and then by their ids.
  bool operator()(const Watcher* a, const Watcher* b) const {
    return a->stream != b->stream ? a->stream < b->stream : a->id < b->id;
  }
};

/// It owns none of them.
class WatcherGroup {
 public:
  void add(Watcher* watcher);    ///< one that is not in it
  bool erase(Watcher* watcher);  ///< was it?

  std::vector<Watcher*> of(std::string_view key) const;  ///< whose ranges have it
  std::vector<Watcher*> all() const;                     ///< likewise, of any key
  bool isEmpty() const { return filed_.empty(); }        ///< nobody is in it

 private:
  std::map<std::string, std::set<Watcher*, ByName>, std::less<>> filed_;
  std::map<std::size_t, std::size_t> lengths_;  // so many are filed under so many bytes
};

}  // namespace watch
