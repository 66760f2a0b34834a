// Writes keys and updates the key sets of their leases. Tested by apply/txn_test.cpp.
#include "apply/write.hpp"

#include <optional>
#include <utility>

#include "base/check.hpp"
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

bool fits(ResponseBudget* budget, const mvcc::KeyValue& kv) {
  return budget == nullptr ||
         budget->reserve(responseCost(kv.key.size() + kv.value.size()));
}

}  // namespace

Error checkPut(const State& state, const pb::PutRequest& r) {
  if (r.lease != 0 && !state.leases.contains(r.lease)) return pb::Errc::LeaseNotFound;
  const bool keeps = r.ignoreValue || r.ignoreLease;
  return keeps && !find(state, r.key) ? pb::Errc::KeyNotFound : Error();
}

pb::PutResponse put(State& state, const pb::PutRequest& r, ResponseBudget* budget) {
  const bool matters = r.prevKv || r.ignoreValue || !state.leases.empty();
  const auto before = matters ? find(state, r.key) : std::nullopt;
  const base::Bytes& value = r.ignoreValue && before ? before->value : r.value;
  const std::int64_t id = r.ignoreLease && before ? before->lease : r.lease;
  if (before) detach(state, *before);
  const auto lease = state.leases.find(id);
  RAFT_CHECK(r.lease == 0 || r.ignoreLease || lease != state.leases.end(),
             "checkPut has rejected a put whose lease does not exist");
  if (lease != state.leases.end()) lease->second.keys.insert(r.key);
  const bool returnsPrevious = r.prevKv && before && fits(budget, *before);
  return {.header = {.revision = state.kv.put(r.key, value, id)},
          .prevKv = returnsPrevious ? before : std::nullopt};
}

pb::DeleteRangeResponse deleteRange(State& state, const pb::DeleteRangeRequest& r,
                                    ResponseBudget* budget) {
  const mvcc::KeyRange keys{r.key, r.rangeEnd};
  pb::DeleteRangeResponse response;
  if (r.prevKv || !state.leases.empty()) {
    const auto previous = state.kv.view(keys);
    for (const mvcc::KeyValue* kv : previous->kvs) detach(state, *kv);
    if (r.prevKv) response.prevKvs = copyWithin(budget, previous->kvs);
  }
  response.deleted = state.kv.deleteRange(keys);
  response.header.revision = state.kv.currentRev();
  return response;
}

}  // namespace apply
