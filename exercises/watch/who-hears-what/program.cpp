// Prints the same in every run.
#include <cstdio>
#include <map>
#include <string>

#include "watch/watchable_store.hpp"

int main() {
  using namespace etcdserverpb;
  mvcc::Store kv;
  kv.put("a", "1");
  kv.put("b", "1");
  kv.deleteRange({"a", "z"});
  kv.put("b", "2");
  (void)kv.compact(4);

  watch::WatchableStore watchable;
  watchable.notify(kv);
  watchable.open(1);
  const WatchCreateRequest all[] = {
      {.key = "a", .rangeEnd = "z", .startRevision = 4, .watchId = 1},
      {.key = "b", .startRevision = 3, .watchId = 2},
      {.key = "b", .startRevision = 4, .filters = {FilterType::NoDelete}, .watchId = 3},
      {.key = "a", .rangeEnd = "z", .watchId = 4}};
  for (const WatchCreateRequest& each : all) watchable.ask(kv, 1, {each});
  kv.put("a", "2");
  watchable.notify(kv);

  std::map<std::int64_t, std::string> received;
  for (const WatchResponse& response : watchable.take(kv, 1)) {
    std::string& text = received[response.watchId];
    if (response.compactRevision != 0) text += "compacted";
    for (const Event& event : response.events) {
      text += (text.empty() ? "" : ",") + std::to_string(event.kv.modRevision);
    }
  }
  for (const auto& [id, text] : received) {
    std::printf("watcher %d: %s\n", static_cast<int>(id), text.c_str());
  }
}
