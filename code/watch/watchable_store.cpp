// From changes to events. Tested by watch/watchable_store_test.cpp.
#include "watch/watchable_store.hpp"

#include <algorithm>

#include "base/check.hpp"

namespace watch {
namespace {

using Record = mvcc::Bucket::Record;

constexpr int kAtATime = 1000;  // revisions of the past; entries wait meanwhile

bool wants(const Watcher& watcher, const mvcc::BucketKey& change) {
  return change.revision.main >= watcher.minRev &&
         (change.isTombstone ? watcher.wantsDeletions : watcher.wantsPuts);
}

// What was there before may be compacted. Then it is left out, as in etcd.
pb::Event eventOf(const mvcc::Store& kv, const Record& record, bool withPrevKv) {
  const auto& [at, now] = record;
  pb::Event event{at.isTombstone ? pb::EventType::Delete : pb::EventType::Put, now};
  event.kv.modRevision = at.revision.main;
  if (!withPrevKv || now.version == 1) return event;
  const auto before = kv.range({.key = now.key}, at.revision.main - 1);
  if (before && !before->empty()) event.prevKv = before->front();
  return event;
}

std::vector<pb::Event> eventsOf(const mvcc::Store& kv,
                                const std::vector<const Record*>& records,
                                bool withPrevKv) {
  std::vector<pb::Event> events;
  events.reserve(records.size());
  for (const Record* each : records) events.push_back(eventOf(kv, *each, withPrevKv));
  return events;
}

}  // namespace

// Tells a group of the revision that begins at `record`, and moves that behind it. A
// watcher gets all of it or nothing. Returns those that got nothing for lack of room.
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
    Outbox& outbox = streams_.at(watcher->stream).outbox;
    if (!outbox.hasRoom()) {
      victims.push_back(watcher);
      continue;
    }
    outbox.add(*watcher, revision, eventsOf(kv, records, watcher->wantsPrevKv));
    watcher->minRev = revision + 1;
    watcher->isQuiet = false;
    ready_.insert(watcher->stream);
  }
  return victims;
}

// An entry makes one revision at most. A snapshot makes any number, and may have
// compacted some of them: then all read on by themselves, as far as they can.
bool WatchableStore::notify(const mvcc::Store& kv) {
  const std::int64_t next = std::exchange(notified_, kv.currentRev()) + 1;
  RAFT_CHECK(kv.currentRev() >= next - 1, "a store never goes back");
  if (kv.currentRev() < next || synced_.isEmpty()) return !ready_.empty();
  auto record = kv.bucket().from(next);
  const bool isOneMore = kv.currentRev() == next && record != kv.bucket().end();
  for (Watcher* each : isOneMore ? tell(kv, synced_, record) : synced_.all()) {
    if (each->minRev <= kv.currentRev()) fallBehind(*each, std::max(each->minRev, next));
  }
  return !ready_.empty();
}

void WatchableStore::fallBehind(Watcher& watcher, std::int64_t minRev) {
  watcher.minRev = minRev;
  synced_.erase(&watcher);
  streams_.at(watcher.stream).unsynced.add(&watcher);
  ready_.insert(watcher.stream);
}

// The revision at which the store was compacted is still there, with its deletions.
void WatchableStore::catchUp(const mvcc::Store& kv, Stream& stream) {
  std::int64_t next = kv.currentRev() + 1;
  for (Watcher* each : stream.unsynced.all()) {
    if (each->minRev < kv.compactRev()) {
      cancel(kv, *each, kv.compactRev());
    } else {
      next = std::min(next, each->minRev);
    }
  }
  auto record = kv.bucket().from(next);
  for (int i = 0; i < kAtATime && record != kv.bucket().end(); ++i) {
    next = (*record).first.revision.main;
    if (!tell(kv, stream.unsynced, record).empty()) break;
    ++next;
  }
  if (next <= kv.currentRev() && kv.bucket().from(next) == kv.bucket().end()) {
    next = kv.currentRev() + 1;  // a file of an older etcd lacks its last deletion
  }
  for (Watcher* each : stream.unsynced.all()) {
    each->minRev = std::max(each->minRev, next);
    if (each->minRev <= kv.currentRev()) continue;
    stream.outbox.reach(*each, kv.currentRev());
    stream.unsynced.erase(each);
    synced_.add(each);
  }
}

Responses WatchableStore::take(const mvcc::Store& kv, StreamId id) {
  RAFT_CHECK(kv.currentRev() == notified_, "notify() has heard of every change");
  Stream& stream = streams_.at(id);
  if (!stream.unsynced.isEmpty()) catchUp(kv, stream);
  answerProgress(kv, stream);
  ready_.erase(id);
  return stream.outbox.take();
}

}  // namespace watch
