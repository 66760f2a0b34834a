// Watchers in a simulated cluster. Each member has one watcher of all keys, with a small
// outbox and a client that reads only occasionally.
//
//   WA   each watcher receives every revision once, in order, and with the same events
//
// Tested by sim/process_test.cpp.
#include <utility>

#include "base/text.hpp"
#include "sim/cluster.hpp"

namespace sim {
namespace {

constexpr watch::StreamId kStream = 1;

}  // namespace

// On a member that has just started, the watcher resumes at its neighbour's revision.
void Cluster::follow(NodeId id) {
  namespace pb = etcdserverpb;
  backend::Backend& store = *node(id).process->memory().store.etcds();
  if ((now_ / 100 + id) % 3 == 0) return;
  store.withWatchers([&](watch::WatchableStore& watchable, const mvcc::Store& kv) {
    std::int64_t& seen = seen_.try_emplace(id, 1).first->second;
    if (watchable.census().streams == 0) {
      watchable.open(kStream, {.room = 150});
      seen = seen_.try_emplace(id % size() + 1, 1).first->second;
      if (seen > 1) sights_.saw(Sight::WatcherMoved);
    } else if (watchable.isBehind(kStream)) {
      sights_.saw(Sight::WatcherBehind);
    }
    const pb::WatchCreateRequest all{"a", "z", seen + 1};
    if (watchable.census().watchers == 0) watchable.ask(kv, kStream, {all});
    if (now_ % 3 == 0) watchable.ask(kv, kStream, {pb::WatchProgressRequest()});
    for (const pb::WatchResponse& each : watchable.take(kv, kStream)) hear(id, each);
    const watch::Census census = watchable.census();
    if (census.watchers > census.unsynced && seen < kv.currentRev()) {
      judge_.complain(base::text("WA: the watcher at node ", id, " is silent at ", seen));
    }
  });
}

// Each revision changes a key, so the events must have consecutive revisions.
void Cluster::hear(NodeId id, const etcdserverpb::WatchResponse& response) {
  std::int64_t& seen = seen_.at(id);
  if (response.canceled) {
    sights_.saw(Sight::WatcherCompacted);
    seen = response.header.revision;  // the client reads all keys again
  }
  bool isRight = true;
  for (auto event = response.events.begin(); event != response.events.end();) {
    isRight = isRight && event->kv.modRevision == ++seen;
    std::string said;
    for (const auto revision = event->kv.modRevision;
         event != response.events.end() && event->kv.modRevision == revision; ++event) {
      said += event->kv.encode();
    }
    isRight = isRight && heard_.try_emplace(seen, said).first->second == said;
  }
  if (isRight && (response.created || response.header.revision == seen)) return;
  judge_.complain(base::text("WA: the watcher at node ", id, " is misled at ", seen));
}

}  // namespace sim
