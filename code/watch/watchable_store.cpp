// Delivers the store's changes to watchers. Tested by watch/watchable_store_test.cpp.
#include "watch/watchable_store.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "watch/events.hpp"

namespace watch {
namespace {

// The records that one call of catchUp reads, apart from the rest of the last revision.
constexpr std::size_t kMaxRecordsPerCatchUp = 1000;

}  // namespace

// Delivers the revision that begins at `record` to a group, and advances `record` past
// it. A watcher gets the whole revision or nothing. Returns the watchers that got nothing
// because a limit was reached.
std::vector<Watcher*> WatchableStore::tell(const mvcc::Store& kv,
                                           const WatcherGroup& group,
                                           mvcc::Bucket::Iterator& record) {
  const std::int64_t revision = (*record).first.revision.main;
  std::map<Watcher*, std::vector<const Record*>, ByName> batches;
  for (; record != kv.bucket().end() && (*record).first.revision.main == revision;
       ++record) {
    for (Watcher* each : group.of((*record).second.key)) {
      if (wants(*each, (*record).first)) batches[each].push_back(&*record);
    }
  }
  std::vector<Watcher*> victims;
  for (const auto& [watcher, records] : batches) {
    Stream& stream = streams_.at(watcher->stream);
    const bool isQueued = &group == &synced_;  // otherwise they are sent at once
    const bool areAllFull = isQueued && queuedEventBytes_ >= maxQueuedEventBytes_;
    if (!stream.outbox.hasRoom() || areAllFull) {
      victims.push_back(watcher);
      continue;
    }
    const std::size_t before = stream.outbox.bytes();
    std::vector<pb::Event> events = eventsOf(kv, records, watcher->wantsPrevKv);
    if (before + bytesOf(events) > maxOutboxBytes_) {
      victims.push_back(watcher);
      continue;
    }
    stream.outbox.add(*watcher, revision, std::move(events));
    stream.queuedEventBytes += stream.outbox.bytes() - before;
    queuedEventBytes_ += stream.outbox.bytes() - before;
    watcher->minRev = revision + 1;
    watcher->isQuiet = false;
    ready_.insert(watcher->stream);
  }
  return victims;
}

// An entry adds at most one revision. A snapshot adds any number and may have compacted
// some of them, so after a snapshot all watchers catch up from the history.
bool WatchableStore::notify(const mvcc::Store& kv) {
  const std::int64_t next = std::exchange(notified_, kv.currentRev()) + 1;
  RAFT_CHECK(kv.currentRev() >= next - 1, "a store never goes back");
  if (kv.currentRev() < next || synced_.isEmpty()) return !ready_.empty();
  auto record = kv.bucket().from(next);
  const bool isOneMore = kv.currentRev() == next && record != kv.bucket().end();
  if (isOneMore && isLargeRevision(record)) {
    deferLargeRevision(kv, next);
    return !ready_.empty();
  }
  for (Watcher* each : isOneMore ? tell(kv, synced_, record) : synced_.all()) {
    if (each->minRev <= kv.currentRev()) fallBehind(*each, std::max(each->minRev, next));
  }
  return !ready_.empty();
}

// A watcher leaves synced_ at its first matching key, so later keys do not find it again.
void WatchableStore::deferLargeRevision(const mvcc::Store& kv, std::int64_t revision) {
  auto record = kv.bucket().from(revision);
  for (; record != kv.bucket().end() && !synced_.isEmpty(); ++record) {
    for (Watcher* each : synced_.of((*record).second.key)) {
      if (each->minRev <= revision) fallBehind(*each, revision);
    }
  }
}

void WatchableStore::fallBehind(Watcher& watcher, std::int64_t minRev) {
  watcher.minRev = minRev;
  synced_.erase(&watcher);
  streams_.at(watcher.stream).unsynced.add(&watcher);
  ready_.insert(watcher.stream);
}

// The compaction revision itself is still readable, including its tombstones.
std::optional<LargeRevision> WatchableStore::catchUp(const mvcc::Store& kv,
                                                     Stream& stream) {
  std::int64_t next = kv.currentRev() + 1;
  for (Watcher* each : stream.unsynced.all()) {
    if (each->minRev < kv.compactRev()) {
      cancel(kv, *each, kv.compactRev());
    } else {
      next = std::min(next, each->minRev);
    }
  }
  auto record = kv.bucket().from(next);
  bool isAtLargeRevision = false;
  for (std::size_t read = 0;
       read < kMaxRecordsPerCatchUp && record != kv.bucket().end();) {
    next = (*record).first.revision.main;
    isAtLargeRevision = isLargeRevision(record);
    if (isAtLargeRevision) break;
    read += sizeOfRevision(record);
    if (!tell(kv, stream.unsynced, record).empty()) {
      isAtLargeRevision = stream.outbox.hasRoom();  // so the events were too large
      break;
    }
    ++next;
  }
  if (next <= kv.currentRev() && kv.bucket().from(next) == kv.bucket().end()) {
    next = kv.currentRev() + 1;  // an older etcd's file lacks its last tombstone
  }
  for (Watcher* each : stream.unsynced.all()) {
    each->minRev = std::max(each->minRev, next);
    if (each->minRev <= kv.currentRev()) continue;
    stream.outbox.reach(*each, kv.currentRev());
    stream.unsynced.erase(each);
    synced_.add(each);
  }
  if (!isAtLargeRevision) return std::nullopt;
  return LargeRevision(kv, next, stream.unsynced.all(), stream.outbox.sizes());
}

Slice WatchableStore::takeSlice(const mvcc::Store& kv, StreamId id) {
  RAFT_CHECK(kv.currentRev() == notified_, "notify() has heard of every change");
  Stream& stream = streams_.at(id);
  Slice slice;
  if (!stream.unsynced.isEmpty()) slice.large = catchUp(kv, stream);
  answerProgress(kv, stream);
  ready_.erase(id);
  queuedEventBytes_ -= std::exchange(stream.queuedEventBytes, 0);
  slice.responses = stream.outbox.take();
  return slice;
}

Responses WatchableStore::take(const mvcc::Store& kv, StreamId id) {
  Slice slice = takeSlice(kv, id);
  if (slice.large) slice.large->readInto(slice.responses);
  return std::move(slice.responses);
}

}  // namespace watch
