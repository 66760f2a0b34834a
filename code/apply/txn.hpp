// Txn: a transaction, which executes either all of its steps or none.
//
// The store cannot roll a change back, so all errors are detected before the first write:
//
//   1. choose    evaluate the compares, including nested ones, on the unchanged store
//   2. check     validate every step of the chosen branches, including reads
//   3. execute   run the steps in one revision; no step can fail now
//
// etcd: server/etcdserver/txn/txn.go. Tested by apply/txn_test.cpp.
#pragma once

#include "apply/response_budget.hpp"
#include "apply/state.hpp"
#include "etcdserverpb/txn.hpp"

namespace apply {

/// Runs a transaction atomically. After an Error the state is unchanged.
Result<pb::TxnResponse> txn(State& state, const pb::TxnRequest& r,
                            ResponseBudget* budget = nullptr);

/// Returns what txn would return for a transaction whose steps are all ranges.
Result<pb::TxnResponse> readOnlyTxn(const mvcc::Store& kv, const pb::TxnRequest& r,
                                    ResponseBudget* budget = nullptr);

/// Returns whether any branch of `r`, or of a nested transaction, contains a put.
bool hasPut(const pb::TxnRequest& r);

}  // namespace apply
