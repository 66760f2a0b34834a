// Writes have two phases: a check that may reject the request and changes nothing, and an
// execution that changes the state and cannot fail.
//
// etcd: put.go and delete.go in server/etcdserver/txn. Tested by apply/txn_test.cpp.
#pragma once

#include "apply/response_budget.hpp"
#include "apply/state.hpp"
#include "etcdserverpb/kv.hpp"

namespace apply {

/// Returns the error that rejects this put, or no error if the put is valid.
Error checkPut(const State& state, const pb::PutRequest& r);

/// Executes a put that checkPut has accepted.
pb::PutResponse put(State& state, const pb::PutRequest& r,
                    ResponseBudget* budget = nullptr);

/// Deletes the keys of a range. A deletion cannot fail, so it needs no check.
pb::DeleteRangeResponse deleteRange(State& state, const pb::DeleteRangeRequest& r,
                                    ResponseBudget* budget = nullptr);

}  // namespace apply
