// Sends arbitrary requests to a watch stream between changes of the store. Checks that
// nothing crashes, and that no watcher remains after the stream is closed.
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <tuple>

#include "base/check.hpp"
#include "etcdserverpb/codec.hpp"
#include "watch/watchable_store.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace pb = etcdserverpb;
  mvcc::Store kv;
  watch::WatchableStore watchable;
  watchable.open(1, {.room = 200, .fragment = 150});
  for (std::string_view rest(reinterpret_cast<const char*>(data), size); !rest.empty();) {
    const auto first = static_cast<unsigned char>(rest[0]);
    const std::string_view bytes = rest.substr(1, first % 32);
    rest.remove_prefix(1 + bytes.size());
    if (first / 32 == 4) kv.put(std::string(bytes), "");
    if (first / 32 == 5) kv.deleteRange({std::string(bytes), std::string(1, '\0')});
    if (first / 32 == 6) std::ignore = kv.compact(kv.currentRev());
    watchable.notify(kv);
    if (first / 32 == 7) watchable.notifyProgress(kv);
    if (first % 2 == 0) (void)watchable.take(kv, 1);
    const auto request = pb::unmarshal<pb::WatchRequest>(bytes);
    if (first / 32 < 4 && request) watchable.ask(kv, 1, *request);
  }
  watchable.close(1);
  kv.put("a", "");
  RAFT_CHECK(!watchable.notify(kv), "nobody is left to be told");
  return 0;
}
