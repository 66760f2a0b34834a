// One function for each kind of request. Tested by apply/apply_test.cpp.
#include "apply/apply.hpp"

#include <variant>

#include "apply/alarm.hpp"
#if STAGE >= AUTH
#include "apply/auth.hpp"
#endif
#if STAGE >= JOIN_ETCD
#include "apply/etcd34.hpp"
#include "apply/etcd_limits.hpp"
#endif
#include "apply/lease.hpp"
#include "apply/range.hpp"
#include "apply/txn.hpp"
#include "apply/write.hpp"
#include "base/check.hpp"
#include "etcdserverpb/codec.hpp"

namespace apply {
namespace {

// Adding a request type without an overload here is a compile error.
struct Dispatch {
  State& state;
  ResponseBudget* budget;

  Outcome operator()(std::monostate) { return {}; }
  Outcome operator()(const pb::RangeRequest& r) {
    return outcomeOf(range(state.kv, r, budget));
  }
  Outcome operator()(const pb::PutRequest& r) {
    if (const Error error = checkPut(state, r)) return {.refusal = error};
    return {.response = put(state, r, budget)};
  }
  Outcome operator()(const pb::DeleteRangeRequest& r) {
    return {.response = deleteRange(state, r, budget)};
  }
  Outcome operator()(const pb::TxnRequest& r) { return outcomeOf(txn(state, r, budget)); }
  Outcome operator()(const pb::CompactionRequest& r) {
    Outcome outcome;
#if STAGE >= API
    outcome.compacted = std::make_shared<const Compacted>(
        Compacted{state.kv.bucket(), state.kv.compactRev(), r.revision, state.kv});
#endif
    if (const Error error = state.kv.compact(r.revision)) return {.refusal = error};
    outcome.response = pb::CompactionResponse{{.revision = state.kv.currentRev()}};
    return outcome;
  }
  Outcome operator()(const pb::LeaseGrantRequest& r) {
    return outcomeOf(grant(state, r));
  }
  Outcome operator()(const pb::LeaseRevokeRequest& r) {
    return outcomeOf(revoke(state, r));
  }
  Outcome operator()(const pb::LeaseCheckpointRequest& r) {
    checkpoint(state, r);
    return {};
  }
  Outcome operator()(const pb::AlarmRequest& r) { return {.response = alarm(state, r)}; }
};

#if STAGE >= JOIN_ETCD
// etcd copies the unknown fields of a client's request into the log without acting on
// them. A field that etcd does act on needs a newer cluster version, at which we stop.
// Each transaction is two messages deep, and the entry and the innermost put add two.
constexpr pb::Rules kEntryRules{.isStrict = true,
                                .maxDepth = 2 * kMaxNestedTxns + 2,
                                .isLenientInside = true,
                                .allowsInvalidUtf8 = true};
#else
// Earlier releases accepted requests of depth kDeepest, and an entry adds one level. A
// log that contains such an entry must remain readable.
constexpr pb::Rules kEntryRules{.isStrict = true, .maxDepth = pb::kDeepest + 1};
#endif

// Calls `execute` with the request and its budget, unless the state includes the entry.
template <class Execute>
Result<Applied> applyOnce(State& state, const raftpb::Entry& entry,
                          Result<pb::InternalRaftRequest> r, const BudgetFor& budgetFor,
                          const Execute& execute) {
  if (entry.index <= state.consistentIndex) return Applied();
  if (!r) return r.error();
  state.consistentIndex = entry.index;
  state.term = entry.term;
  Applied applied{.id = r->id != 0 ? r->id : r->header.id};
  auto budget = budgetFor ? budgetFor(applied.id) : nullptr;
  applied.outcome = execute(*r, budget.get());
  applied.outcome.budget = std::move(budget);
#if STAGE >= LEASE
  applied.request = std::move(r->request);
#endif
  return applied;
}

}  // namespace

// Up to etcd 3.5, members publish their names and the cluster version to the old v2
// store, which holds none of the v3 keys. A v2 request has a field 2, and its other
// fields have different meanings: its field 4 would be mistaken for a put.
Result<pb::InternalRaftRequest> requestIn(const raftpb::Entry& entry) {
  auto request = pb::unmarshal<pb::InternalRaftRequest>(entry.data, kEntryRules);
  raftpb::Reader in(entry.data);
  while (!request && in.more()) {
    const raftpb::Tag tag = in.tag();
#if STAGE >= JOIN_ETCD
    if (tag.number == 2) return requestOfV2(entry.data);
#else
    if (tag.number == 2) return pb::InternalRaftRequest();
#endif
    in.skip(tag);
  }
  return request;
}

Outcome applyRequest(State& state, const pb::Request& request, ResponseBudget* budget) {
  if (const Error error = checkAlarms(state, request)) return {.refusal = error};
  const std::int64_t before = state.kv.currentRev();
  Outcome outcome = std::visit(Dispatch{state, budget}, request);
  const std::int64_t added = state.kv.currentRev() - before;
  RAFT_CHECK(added == 0 || (added == 1 && !outcome.refusal),
             "a request adds at most one revision, and a rejected request adds none");
  return outcome;
}

Result<Applied> applyEntry(State& state, const raftpb::Entry& entry,
                           const BudgetFor& budgetFor) {
#if STAGE >= AUTH
  return applyDecoded(state, entry, requestIn(entry), {}, budgetFor);
#else
  return applyDecoded(state, entry, requestIn(entry), budgetFor);
#endif
}

#if STAGE >= AUTH
Result<Applied> applyDecoded(State& state, const raftpb::Entry& entry,
                             Result<pb::InternalRaftRequest> r,
                             const auth::HashPassword& hashPassword,
                             const BudgetFor& budgetFor) {
  const bool isNew = entry.index > state.consistentIndex;
  if (isNew && r && !hashPassword && needsPasswordHash(r->auth)) {
    return Error(auth::Errc::NoPasswordHash);
  }
  const auto execute = [&](const pb::InternalRaftRequest& whole, ResponseBudget* budget) {
    return applyAuthorized(state, whole, budget, hashPassword);
  };
  return applyOnce(state, entry, std::move(r), budgetFor, execute);
}

#else
Result<Applied> applyDecoded(State& state, const raftpb::Entry& entry,
                             Result<pb::InternalRaftRequest> r,
                             const BudgetFor& budgetFor) {
  const auto execute = [&](const pb::InternalRaftRequest& whole, ResponseBudget* budget) {
    return applyRequest(state, whole.request, budget);
  };
  return applyOnce(state, entry, std::move(r), budgetFor, execute);
}

#endif
}  // namespace apply
