// Applies arbitrary entries. Checks that nothing crashes, that a rejected entry changes
// nothing, and that a decoded request can be encoded and decoded again.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "apply/apply.hpp"
#include "base/check.hpp"
#include "etcdserverpb/codec.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace pb = etcdserverpb;
  std::string_view rest(reinterpret_cast<const char*>(data), size);
  apply::State state;
  state.leases[1].keys = {"a"};
  state.kv.put("a", "1", 1);
  state.kv.put("b", "2");
  for (raftpb::Index index = 1; !rest.empty(); ++index) {
    const std::string_view bytes = rest.substr(0, rest.find('\xfe'));
    rest.remove_prefix(std::min(bytes.size() + 1, rest.size()));
    if (const auto read = pb::unmarshal<pb::InternalRaftRequest>(bytes)) {
      const std::string written = pb::marshal(*read);
      const auto again =
          pb::unmarshal<pb::InternalRaftRequest>(written, {.isStrict = true});
      RAFT_CHECK(again && pb::marshal(*again) == written, "what we say, we read");
    }
    const auto before = state.kv.hashByRev();
    const auto applied = apply::applyEntry(state, {.index = index, .data = bytes});
    if (applied && !applied->outcome.refusal) continue;
    RAFT_CHECK(state.kv.hashByRev() == before, "a refusal changes nothing");
  }
  return 0;
}
