// WatchableStore: tells each watcher every change of its keys, once and in order.
//
//              its outbox is full
//     synced ─────────────────────> unsynced ──> canceled, if its past is compacted
//   told by notify() <───────────── told by take(), from the store's history
//                      it has all
//
// The store keeps every change until it is compacted, so nothing has to be kept for a
// watcher that is slow: it is a revision, minRev, and reads on from there when its client
// does. Whoever applies entries never waits for one.
//
// etcd: server/storage/mvcc/watchable_store.go. Tested by watch/watchable_store_test.cpp,
// and played by the simulator.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "watch/outbox.hpp"
#include "watch/watcher_group.hpp"

namespace watch {

inline constexpr std::int64_t kAll = -1;  ///< the id of no watcher, or of all of a stream
inline constexpr std::size_t kMostBytes = 256U << 20U;  ///< that all watchers may take

/// How many there are, for operators.
struct Census {
  std::size_t streams = 0;
  std::size_t watchers = 0;
  std::size_t unsynced = 0;
};

/// For one thread at a time. Each call gets the same store, of which notify() has heard.
class WatchableStore {
 public:
  void open(StreamId id, Sizes sizes = {});  ///< a stream without watchers
  void close(StreamId id);                   ///< with all that it has

  /// Does what a stream asks for. The answer is the next that is taken.
  void ask(const mvcc::Store& kv, StreamId id, const pb::WatchRequest& request);

  /// To be called after each entry, and after a snapshot. Is any stream ready?
  bool notify(const mvcc::Store& kv);

  /// It is time to tell those who want it, and had no event, that there was none.
  void notifyProgress(const mvcc::Store& kv);

  /// What a stream is to be told next. Call it when its client has room.
  Responses take(const mvcc::Store& kv, StreamId id);

  /// Is there more to take than was in its outbox?
  bool isBehind(StreamId id) const { return !streams_.at(id).unsynced.isEmpty(); }

  /// The streams that notify() or notifyProgress() have had news for, since the last
  /// call.
  std::set<StreamId> takeReady() { return std::exchange(ready_, {}); }

  Census census() const;  ///< as it is now

 private:
  struct Stream {
    Outbox outbox;
    std::map<std::int64_t, Watcher> watchers = {};
    WatcherGroup unsynced = {};
    std::int64_t nextId = 0;
    bool wantsProgress = false;  // it has asked, and somebody was behind
  };

  void create(const mvcc::Store& kv, StreamId id, const pb::WatchCreateRequest& r);
  void cancel(const mvcc::Store& kv, Watcher& watcher, std::int64_t compactRevision);
  void forget(Watcher& watcher);
  std::vector<Watcher*> tell(const mvcc::Store& kv, const WatcherGroup& group,
                             mvcc::Bucket::Iterator& record);
  void fallBehind(Watcher& watcher, std::int64_t minRev);
  void catchUp(const mvcc::Store& kv, Stream& stream);
  static void answerProgress(const mvcc::Store& kv, Stream& stream);

  std::map<StreamId, Stream> streams_;
  WatcherGroup synced_;
  std::int64_t notified_ = 1;  // the revision up to which they were told
  std::set<StreamId> ready_;
  std::size_t bytes_ = 0;
};

}  // namespace watch
