// Apply: from an entry of etcd's log to a changed state, and an answer.
//
// There are two ways to say no, and they must not be mixed up:
//
//   a refusal   all members say it of this entry. Nothing changes, and the next one
//   comes. an Error    we don't know what the others do with it. Whoever goes on has
//   another
//               state from here on, and doesn't know it. So the member stops.
//
// etcd: server/etcdserver/apply/uber_applier.go. Tested by apply/apply_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "apply/response_budget.hpp"
#include "apply/state.hpp"
#include "etcdserverpb/raft_internal.hpp"

namespace apply {

#if STAGE >= API
/// A store as it was before a compaction, whose hash etcd remembers.
struct Compacted {
  mvcc::Bucket bucket;
  std::int64_t compactRev;
  std::int64_t revision;  ///< of that compaction
};

#endif
/// What has become of a request.
struct Outcome {
  Error refusal = {};
  pb::Response response = {};  ///< if there is none
#if STAGE >= API
  std::shared_ptr<const Compacted> compacted = {};
#endif

  /// Holds the memory for `response`, which is incomplete if the budget is exhausted.
  std::shared_ptr<ResponseBudget> budget = {};
};

/// Of a response, or a refusal.
template <class Response>
Outcome outcomeOf(Result<Response> result) {
  if (!result) return {.refusal = result.error()};
  return {.response = *std::move(result)};
}

/// An outcome, and who waits for it.
struct Applied {
  std::uint64_t id = 0;  ///< 0: nobody
  Outcome outcome = {};
#if STAGE >= LEASE
  pb::Request request = {};  ///< what it was
#endif
};

/// Does what is asked, or refuses it and changes nothing.
Outcome applyRequest(State& state, const pb::Request& request,
                     ResponseBudget* budget = nullptr);

/// Returns the budget for the response to the request with this ID.
using BudgetFor = std::function<std::shared_ptr<ResponseBudget>(std::uint64_t id)>;

/// Applies an entry that is no change of the members, unless it is in the state already.
/// After an Error the state is as it was, and no later entry may be applied.
Result<Applied> applyEntry(State& state, const raftpb::Entry& entry,
                           const BudgetFor& budgetFor = {});

}  // namespace apply
