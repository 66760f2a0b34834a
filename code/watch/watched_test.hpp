// A test fixture: a store with one watch stream.
#pragma once

#include <string>

#include "base/text.hpp"
#include "watch/watchable_store.hpp"

namespace watch::test {

inline const std::string kEnd(1, '\0');  // the range end that means "no upper bound"

// Describes responses as text. For example, "0: a=1@2 -b@3; 0 at 3; " means two events of
// watcher 0, followed by a progress notification.
inline std::string wordsOf(const Responses& responses) {
  std::string words;
  for (const pb::WatchResponse& r : responses) {
    words += base::text(r.watchId, r.events.empty() ? "" : ":");
    for (const auto& [type, kv, before] : r.events) {
      words += type == pb::EventType::Put ? base::text(" ", kv.key, "=", kv.value.view())
                                          : " -" + kv.key;
      words += base::text("@", kv.modRevision);
      if (before) words += base::text("(", before->value.view(), ")");
    }
    if (r.created && !r.canceled) words += " created";
    if (r.canceled) words += r.cancelReason.empty() ? " canceled" : " " + r.cancelReason;
    if (r.compactRevision != 0) words += base::text(" before ", r.compactRevision);
    if (r.events.empty() && !r.created && !r.canceled) {
      words += base::text(" at ", r.header.revision);
    }
    words += r.fragment ? " ...; " : "; ";
  }
  return words;
}

struct Watched {
  // A capacity (`room`) of 200 bytes holds two small events.
  explicit Watched(Sizes sizes = {}) { watchable.open(1, sizes); }

  void put(const char* key, const char* value) {
    kv.put(key, value);
    watchable.notify(kv);
  }
  void erase(const mvcc::KeyRange& keys) {
    kv.deleteRange(keys);
    watchable.notify(kv);
  }
  void ask(const pb::WatchRequest& request) { watchable.ask(kv, 1, request); }
  std::string read() { return wordsOf(watchable.take(kv, 1)); }
  std::string watch(const pb::WatchCreateRequest& r) {
    ask({r});
    return read();
  }

  mvcc::Store kv;
  WatchableStore watchable;
};

}  // namespace watch::test
