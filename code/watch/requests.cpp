// Creates and cancels watchers, and sends progress notifications. Tested by
// watch/watchable_store_test.cpp.
#include <algorithm>
#include <variant>

#include "watch/watchable_store.hpp"

namespace watch {
namespace {

constexpr std::size_t kOfAWatcher =
    400;  // bytes, including its entries in a stream and a group

std::size_t costOf(const mvcc::KeyRange& keys) {
  return kOfAWatcher + 2 * keys.key.size() + keys.end.size();
}

Watcher watcherOf(StreamId stream, const pb::WatchCreateRequest& r) {
  const auto lacks = [&](pb::FilterType filter) {
    return std::find(r.filters.begin(), r.filters.end(), filter) == r.filters.end();
  };
  return {.stream = stream,
          .id = r.watchId,
          .keys = {r.key.empty() ? std::string(1, '\0') : r.key, r.rangeEnd},
          .startRev = r.startRevision,
          .wantsPuts = lacks(pb::FilterType::NoPut),
          .wantsDeletions = lacks(pb::FilterType::NoDelete),
          .wantsPrevKv = r.prevKv,
          .wantsFragments = r.fragment,
          .wantsProgress = r.progressNotify};
}

}  // namespace

void WatchableStore::open(StreamId id, Sizes sizes) {
  streams_.emplace(id, Stream{Outbox(sizes)});
}

void WatchableStore::close(StreamId id) {
  auto& watchers = streams_.at(id).watchers;
  while (!watchers.empty()) forget(watchers.begin()->second);
  queuedEventBytes_ -= streams_.at(id).queuedEventBytes;
  streams_.erase(id);
  ready_.erase(id);
}

void WatchableStore::ask(const mvcc::Store& kv, StreamId id,
                         const pb::WatchRequest& request) {
  Stream& stream = streams_.at(id);
  if (const auto* r = std::get_if<pb::WatchCreateRequest>(&request.request)) {
    create(kv, id, *r);
  } else if (const auto* end = std::get_if<pb::WatchCancelRequest>(&request.request)) {
    const auto found = stream.watchers.find(end->watchId);
    if (found != stream.watchers.end()) cancel(kv, found->second, 0);
  } else if (std::holds_alternative<pb::WatchProgressRequest>(request.request)) {
    stream.wantsProgress = true;
  }
}

#if STAGE >= AUTH
void WatchableStore::reject(const mvcc::Store& kv, StreamId id, const pb::Text& reason) {
  streams_.at(id).outbox.say({.header = {.revision = kv.currentRev()},
                              .watchId = kAll,
                              .created = true,
                              .canceled = true,
                              .cancelReason = reason});
}

#endif
void WatchableStore::create(const mvcc::Store& kv, StreamId id,
                            const pb::WatchCreateRequest& r) {
  Stream& stream = streams_.at(id);
  Watcher wish = watcherOf(id, r);
  const pb::ResponseHeader now{.revision = kv.currentRev()};
  const auto refuse = [&](const char* why) {
    stream.outbox.say({now, kAll, true, true, 0, why});
  };
  if (r.startRevision < 0) {
    return refuse("etcdserver: mvcc: required revision has been compacted");
  }
  if (!wish.keys.has(wish.keys.key)) return refuse("mvcc: watcher range is empty");
  if (r.watchId != 0 && stream.watchers.contains(r.watchId)) {
    return refuse("mvcc: duplicate watch ID provided on the WatchStream");
  }
  if (bytes_ + costOf(wish.keys) > kMostBytes) {
    return refuse("etcdserver: too many requests");
  }
  while (r.watchId == 0 && stream.watchers.contains(stream.nextId)) ++stream.nextId;
  if (r.watchId == 0) wish.id = stream.nextId++;
  wish.minRev = r.startRevision == 0 ? kv.currentRev() + 1 : r.startRevision;
  bytes_ += costOf(wish.keys);
  Watcher& watcher = stream.watchers[wish.id] = wish;
  (watcher.minRev > kv.currentRev() ? synced_ : stream.unsynced).add(&watcher);
  stream.outbox.say({.header = now, .watchId = watcher.id, .created = true});
}

// The cancellation ignores the outbox's capacity, because the client must receive it.
void WatchableStore::cancel(const mvcc::Store& kv, Watcher& watcher,
                            std::int64_t compactRevision) {
  streams_.at(watcher.stream)
      .outbox.say({.header = {.revision = kv.currentRev()},
                   .watchId = watcher.id,
                   .canceled = true,
                   .compactRevision = compactRevision});
  forget(watcher);
}

void WatchableStore::forget(Watcher& watcher) {
  Stream& stream = streams_.at(watcher.stream);
  if (!stream.unsynced.erase(&watcher)) synced_.erase(&watcher);
  bytes_ -= costOf(watcher.keys);
  stream.watchers.erase(std::int64_t{watcher.id});
}

// The response covers all watchers of the stream, so it waits until all are synced. As in
// etcd, none is sent if a watcher starts in the future, which it would move backwards.
void WatchableStore::answerProgress(const mvcc::Store& kv, Stream& stream) {
  if (!stream.unsynced.isEmpty() || !std::exchange(stream.wantsProgress, false)) return;
  for (const auto& [id, watcher] : stream.watchers) {
    if (watcher.startRev > kv.currentRev()) return;
  }
  if (stream.watchers.empty()) return;
  stream.outbox.say({.header = {.revision = kv.currentRev()}, .watchId = kAll});
}

void WatchableStore::notifyProgress(const mvcc::Store& kv) {
  for (Watcher* each : synced_.all()) {
    if (!each->wantsProgress || !std::exchange(each->isQuiet, true)) continue;
    Outbox& outbox = streams_.at(each->stream).outbox;
    if (each->startRev > kv.currentRev() || !outbox.hasRoom()) continue;
    outbox.say({.header = {.revision = kv.currentRev()}, .watchId = each->id});
    ready_.insert(each->stream);
  }
}

Census WatchableStore::census() const {
  Census census{.streams = streams_.size()};
  for (const auto& [id, stream] : streams_) {
    census.watchers += stream.watchers.size();
    census.unsynced += stream.unsynced.all().size();
  }
  return census;
}

}  // namespace watch
