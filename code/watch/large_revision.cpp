// Tested by watch/limits_test.cpp.
#include "watch/large_revision.hpp"

#include <algorithm>
#include <iterator>
#include <map>

#include "watch/events.hpp"

namespace watch {
namespace {

// The maximum number of records collected for all watchers together. A single watcher may
// exceed the limit.
constexpr std::size_t kMaxCollectedRecords = 1U << 16U;

using Collected = std::map<Watcher*, std::vector<const Record*>, ByName>;

// Finds the records for each watcher of `group`. To stay within the limits, it removes
// watchers from the group.
Collected collect(const mvcc::Bucket& bucket, std::int64_t revision, WatcherGroup& group,
                  std::size_t maxRecordsPerWatcher) {
  Collected collected;
  std::size_t total = 0;
  const auto postpone = [&](Watcher* watcher) {
    total -= collected.extract(watcher).mapped().size();
    group.erase(watcher);
  };
  const auto end = bucket.from(revision + 1);
  for (auto i = bucket.from(revision); i != end && !group.isEmpty(); ++i) {
    for (Watcher* each : group.of((*i).second.key)) {
      if (!wants(*each, (*i).first)) continue;
      collected[each].push_back(&*i);
      ++total;
      if (collected[each].size() > maxRecordsPerWatcher) postpone(each);
    }
    while (total > kMaxCollectedRecords && collected.size() > 1) {
      postpone(std::prev(collected.end())->first);
    }
  }
  return collected;
}

}  // namespace

std::size_t sizeOfRevision(mvcc::Bucket::Iterator first) {
  const std::int64_t revision = (*first).first.revision.main;
  std::size_t size = 0;
  for (auto i = first; i != first.bucket->end(); ++i) {
    if ((*i).first.revision.main != revision || size > kMaxSmallRevisionRecords) break;
    ++size;
  }
  return size;
}

bool LargeRevision::readInto(Responses& responses, std::size_t maxBytes) {
  WatcherGroup served;
  for (Watcher* each : watchers_) {
    if (each->minRev <= revision_) served.add(each);
  }
  Outbox outbox(sizes_);
  for (const auto& [watcher, records] :
       collect(kv_.bucket(), revision_, served, maxBytes / kMinEventBytes)) {
    std::vector<pb::Event> events;
    if (outbox.hasRoom()) events = eventsOf(kv_, records, watcher->wantsPrevKv);
    if (events.empty() || outbox.bytes() + bytesOf(events) > maxBytes) {
      served.erase(watcher);
      continue;
    }
    outbox.add(*watcher, revision_, std::move(events));
    watcher->isQuiet = false;
  }
  for (Watcher* each : served.all()) each->minRev = revision_ + 1;
  std::ranges::move(outbox.take(), std::back_inserter(responses));
  return !served.isEmpty();
}

}  // namespace watch
