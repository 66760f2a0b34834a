// Writes, in two halves: one that may refuse and changes nothing, and one that changes
// things and can't refuse.
//
// etcd: put.go and delete.go in server/etcdserver/txn. Tested by apply/txn_test.cpp.
#pragma once

#include "apply/response_budget.hpp"
#include "apply/state.hpp"
#include "etcdserverpb/kv.hpp"

namespace apply {

/// Why this put can't be made; or nothing.
Error checkPut(const State& state, const pb::PutRequest& r);

/// Makes a put that was checked.
pb::PutResponse put(State& state, const pb::PutRequest& r,
                    ResponseBudget* budget = nullptr);

/// There is no reason to refuse a deletion.
pb::DeleteRangeResponse deleteRange(State& state, const pb::DeleteRangeRequest& r,
                                    ResponseBudget* budget = nullptr);

}  // namespace apply
