// WatchableStore: delivers every change of a watcher's keys, exactly once and in order.
//
//              its outbox is full
//     synced ─────────────────────> unsynced ──> canceled, if minRev is compacted
//   served by notify() <─────────── served by take(), from the store's history
//                    it has caught up
//
// The store keeps every change until it is compacted, so a slow watcher needs no queue.
// The watcher only records a revision, minRev, and resumes there when its client reads
// again. The thread that applies entries therefore never waits for a client.
//
// Two more limits make a watcher unsynced:
// - The events in all outboxes together have reached their limit. Clients that still read
//   lose nothing, because take() fills and empties their outbox in one call.
// - The revision is large: it has many records, or its events exceed limitOutboxes(). Its
//   events are built without the caller's lock: see large_revision.hpp.
//
// etcd: server/storage/mvcc/watchable_store.go. Tested by watch/watchable_store_test.cpp,
// and run by the simulator.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "watch/large_revision.hpp"
#include "watch/outbox.hpp"
#include "watch/watcher_group.hpp"

namespace watch {

/// The watch ID of a response that concerns no watcher, or all watchers of a stream.
inline constexpr std::int64_t kAll = -1;
/// The maximum memory of all watchers together, in bytes, not counting their events.
inline constexpr std::size_t kMostBytes = 256U << 20U;

/// notify() adds no events while the outboxes of all streams hold this many bytes.
inline constexpr std::size_t kMaxQueuedEventBytes = 64U << 20U;

/// The result of WatchableStore::takeSlice.
struct Slice {
  Responses responses = {};
  /// A large revision, whose responses must be sent after `responses`.
  std::optional<LargeRevision> large = {};
};

/// The numbers of streams and watchers, for monitoring.
struct Census {
  std::size_t streams = 0;
  std::size_t watchers = 0;
  std::size_t unsynced = 0;
};

/// Manages the watch streams of one store. Not thread-safe. Every call must receive the
/// same store, and notify() must have been called since the store's last change.
class WatchableStore {
 public:
  WatchableStore() = default;

  /// Uses `maxQueuedEventBytes` as the limit instead of kMaxQueuedEventBytes.
  explicit WatchableStore(std::size_t maxQueuedEventBytes)
      : maxQueuedEventBytes_(maxQueuedEventBytes) {}

  void open(StreamId id, Sizes sizes = {});  ///< Opens a stream without watchers.
  /// Closes a stream, and discards its watchers and its unsent responses.
  void close(StreamId id);

  /// Handles a create, cancel or progress request of a stream. A later take() returns the
  /// response.
  void ask(const mvcc::Store& kv, StreamId id, const pb::WatchRequest& request);
#if STAGE >= AUTH

  /// Rejects a create request instead of passing it to ask(). The response keeps its
  /// position, because clients match such responses to their requests by order.
  void reject(const mvcc::Store& kv, StreamId id, const pb::Text& reason);
#endif

  /// Delivers new changes to the synced watchers, and returns whether any stream is ready
  /// for take(). Call it after each entry and after restoring a snapshot.
  bool notify(const mvcc::Store& kv);

  /// Queues a progress notification for each synced watcher that requested them and has
  /// had no event since the previous call. Call it periodically.
  void notifyProgress(const mvcc::Store& kv);

  /// Returns the next responses of a stream. Call it when the client can receive more.
  Responses take(const mvcc::Store& kv, StreamId id);

  /// Like take(), but does a bounded amount of work. If the slice has a large revision,
  /// the caller must read or drop it before it calls ask, take or close for this stream.
  Slice takeSlice(const mvcc::Store& kv, StreamId id);

  /// From now on, adds no events that would take an outbox beyond `maxBytes`. Such events
  /// become a Slice::large instead, so the caller decides when they use memory.
  void limitOutboxes(std::size_t maxBytes) { maxOutboxBytes_ = maxBytes; }

  /// Returns whether the stream has unsynced watchers, for which take() has more work.
  bool isBehind(StreamId id) const { return !streams_.at(id).unsynced.isEmpty(); }

  /// Returns the streams for which notify() or notifyProgress() has produced work since
  /// the previous call.
  std::set<StreamId> takeReady() { return std::exchange(ready_, {}); }

  Census census() const;  ///< Returns the current numbers of streams and watchers.

  /// Returns the size in bytes of the events in the outboxes of all streams.
  std::size_t queuedEventBytes() const { return queuedEventBytes_; }

 private:
  struct Stream {
    Outbox outbox;
    std::map<std::int64_t, Watcher> watchers = {};
    WatcherGroup unsynced = {};
    std::int64_t nextId = 0;
    bool wantsProgress = false;  // a progress request waits for unsynced watchers
    std::size_t queuedEventBytes = 0;
  };

  void create(const mvcc::Store& kv, StreamId id, const pb::WatchCreateRequest& r);
  void cancel(const mvcc::Store& kv, Watcher& watcher, std::int64_t compactRevision);
  void forget(Watcher& watcher);
  std::vector<Watcher*> tell(const mvcc::Store& kv, const WatcherGroup& group,
                             mvcc::Bucket::Iterator& record);
  void fallBehind(Watcher& watcher, std::int64_t minRev);
  void deferLargeRevision(const mvcc::Store& kv, std::int64_t revision);
  std::optional<LargeRevision> catchUp(const mvcc::Store& kv, Stream& stream);
  static void answerProgress(const mvcc::Store& kv, Stream& stream);

  std::map<StreamId, Stream> streams_;
  WatcherGroup synced_;
  std::int64_t notified_ = 1;  // the last revision that notify() has processed
  std::set<StreamId> ready_;
  std::size_t bytes_ = 0;  // the memory of the watchers, without their events
  std::size_t queuedEventBytes_ = 0;
  std::size_t maxQueuedEventBytes_ = kMaxQueuedEventBytes;
  std::size_t maxOutboxBytes_ = SIZE_MAX;
};

}  // namespace watch
