// Apply: turns an entry of etcd's log into a change of the state and a response.
//
// Applying can fail in two ways, which must not be confused:
//
// - A *rejection* is part of the Outcome (`refusal`). Every member rejects the same entry
//   for the same reason, the entry changes no key, and the member applies the next entry.
// - An *Error* from applyEntry means that this member cannot decode the entry, although
//   other members may have applied it. If the member continued, its state could silently
//   diverge from the state of the other members, so the member must stop.
//
// etcd: server/etcdserver/apply/uber_applier.go. Tested by apply/apply_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "apply/response_budget.hpp"
#include "apply/state.hpp"
#if STAGE >= AUTH
#include "auth/hooks.hpp"
#include "etcdserverpb/auth_responses.hpp"
#endif
#include "etcdserverpb/raft_internal.hpp"

namespace apply {

#if STAGE >= API
/// The store as it was before a compaction. etcd remembers the hash of that state.
struct Compacted {
  mvcc::Bucket bucket;
  std::int64_t compactRev;
  std::int64_t revision;   ///< The revision of the new compaction.
  mvcc::Store store = {};  ///< The same records, together with their index.
};

#endif
/// The result of a request: an error that rejects the request, or a response.
struct Outcome {
  Error refusal = {};
  pb::Response response = {};  ///< Set only if `refusal` is empty.
#if STAGE >= API
  std::shared_ptr<const Compacted> compacted = {};
#endif

  /// Holds the memory for `response`, which is incomplete if the budget is exhausted.
  std::shared_ptr<ResponseBudget> budget = {};
#if STAGE >= AUTH

  pb::AuthResponse authResponse = {};  ///< Replaces `response` for the Auth service.
  std::optional<auth::Event> authEvent = {};  ///< Set if the request affects tokens.
#endif
};

/// Converts a response or an error into an Outcome.
template <class Response>
Outcome outcomeOf(Result<Response> result) {
  if (!result) return {.refusal = result.error()};
  return {.response = *std::move(result)};
}

/// The outcome of an applied entry, with the ID of its request.
struct Applied {
  std::uint64_t id = 0;  ///< The request ID that a client may wait for, or 0.
  Outcome outcome = {};
#if STAGE >= LEASE
  pb::Request request = {};  ///< The decoded request of the entry.
#endif
};

/// Applies `request` to `state`. A rejected request leaves the state unchanged.
Outcome applyRequest(State& state, const pb::Request& request,
                     ResponseBudget* budget = nullptr);

/// Returns the budget for the response to the request with this ID.
using BudgetFor = std::function<std::shared_ptr<ResponseBudget>(std::uint64_t id)>;

/// Applies an entry that is not a configuration change, or skips the entry if the state
/// already includes it. After an Error the state is unchanged, and the caller must not
/// apply any later entry.
Result<Applied> applyEntry(State& state, const raftpb::Entry& entry,
                           const BudgetFor& budgetFor = {});

/// Performs the first half of applyEntry, which needs no state and therefore no lock.
Result<pb::InternalRaftRequest> requestIn(const raftpb::Entry& entry);

/// Performs the second half of applyEntry. `r` must be the result of requestIn(entry).
#if STAGE >= AUTH
/// If `hashPassword` is empty, an entry that has a plain password causes an Error.
Result<Applied> applyDecoded(State& state, const raftpb::Entry& entry,
                             Result<pb::InternalRaftRequest> r,
                             const auth::HashPassword& hashPassword,
                             const BudgetFor& budgetFor);
#else
Result<Applied> applyDecoded(State& state, const raftpb::Entry& entry,
                             Result<pb::InternalRaftRequest> r,
                             const BudgetFor& budgetFor);
#endif

}  // namespace apply
