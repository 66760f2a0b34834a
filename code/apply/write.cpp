// Keys, and the leases that they belong to. Tested by apply/txn_test.cpp.
#include "apply/write.hpp"

#include <optional>
#include <utility>

#include "etcdserverpb/error.hpp"

namespace apply {
namespace {

std::optional<mvcc::KeyValue> find(const State& state, const std::string& key) {
  auto found = *state.kv.range({.key = key});
  if (found.empty()) return std::nullopt;
  return std::move(found.front());
}

void detach(State& state, const mvcc::KeyValue& kv) {
  const auto lease = state.leases.find(kv.lease);
  if (lease != state.leases.end()) lease->second.keys.erase(kv.key);
}

}  // namespace

Error checkPut(const State& state, const pb::PutRequest& r) {
  if (r.lease != 0 && !state.leases.contains(r.lease)) return pb::Errc::LeaseNotFound;
  const bool keeps = r.ignoreValue || r.ignoreLease;
  return keeps && !find(state, r.key) ? pb::Errc::KeyNotFound : Error();
}

pb::PutResponse put(State& state, const pb::PutRequest& r) {
  const bool matters = r.prevKv || r.ignoreValue || !state.leases.empty();
  const auto before = matters ? find(state, r.key) : std::nullopt;
  const base::Bytes& value = r.ignoreValue && before ? before->value : r.value;
  const std::int64_t id = r.ignoreLease && before ? before->lease : r.lease;
  if (before) detach(state, *before);
  const auto lease = state.leases.find(id);
  if (lease != state.leases.end()) lease->second.keys.insert(r.key);
  return {.header = {.revision = state.kv.put(r.key, value, id)},
          .prevKv = r.prevKv ? before : std::nullopt};
}

pb::DeleteRangeResponse deleteRange(State& state, const pb::DeleteRangeRequest& r) {
  const mvcc::KeyRange keys{r.key, r.rangeEnd};
  pb::DeleteRangeResponse response;
  if (r.prevKv || !state.leases.empty()) response.prevKvs = *state.kv.range(keys);
  for (const mvcc::KeyValue& kv : response.prevKvs) detach(state, kv);
  if (!r.prevKv) response.prevKvs = {};
  response.deleted = state.kv.deleteRange(keys);
  response.header.revision = state.kv.currentRev();
  return response;
}

}  // namespace apply
