// Three clients watch one key of a real store, and each outbox holds two events. Ada
// reads at once, Bob reads late, and Cy reads only after a compaction.
#include <string>

#include "base/text.hpp"
#include "strips.hpp"
#include "watch/watchable_store.hpp"

namespace {

namespace pb = etcdserverpb;
using base::text;

class Play {
 public:
  Play() {
    for (const watch::StreamId id : {1U, 2U, 3U}) {
      watchable_.open(id, {.room = 150});
      watchable_.ask(kv_, id, {pb::WatchCreateRequest{"a"}});
      watchable_.take(kv_, id);
    }
  }

  void put() {
    const std::size_t before = watchable_.census().unsynced;
    const std::int64_t revision = kv_.put("a", "");
    watchable_.notify(kv_);
    const std::size_t more = watchable_.census().unsynced - before;
    strips_.note("store", text("writes revision ", revision,
                               more > 0 ? text("; ", more, " buffers are full") : ""));
    read(1, "ada");
  }
  void compact() {
    (void)kv_.compact(kv_.currentRev());
    strips_.note("store", text("compacts at revision ", kv_.compactRev()));
  }
  void read(watch::StreamId id, const char* who) {
    do {
      for (const pb::WatchResponse& each : watchable_.take(kv_, id)) {
        std::string said =
            each.canceled ? text("cancelled: compacted at ", each.compactRevision) : "";
        const char* noun = each.events.size() == 1 ? "revision " : "revisions ";
        for (const pb::Event& event : each.events) {
          said += text(said.empty() ? noun : " and ", event.kv.modRevision);
        }
        strips_.send("store", who, said);
      }
    } while (watchable_.isBehind(id));
  }
  void print() const { strips_.print(); }

 private:
  mvcc::Store kv_;
  watch::WatchableStore watchable_;
  scenes::Strips strips_{
      "One fast watcher and two slow watchers",
      {{"ada", "Ada"}, {"store", "member"}, {"bob", "Bob"}, {"cy", "Cy"}}};
};

}  // namespace

int main() {
  Play play;
  for (int i = 0; i < 4; ++i) play.put();
  play.read(2, "bob");
  play.compact();
  play.read(3, "cy");
  play.print();
}
