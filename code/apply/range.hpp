// Range: a read, with all that a client may ask of it.
//
// The order is: find, filter, sort, cut. So "the three newest keys" are the newest of
// all, and cost what all of them cost.
//
// etcd: server/etcdserver/txn/range.go. Tested by apply/range_test.cpp.
#pragma once

#include "apply/response_budget.hpp"
#include "apply/state.hpp"
#include "etcdserverpb/kv.hpp"

namespace apply {

/// mvcc::Errc::Compacted, mvcc::Errc::FutureRev: this revision can't be read.
/// If the budget is already exhausted, returns an empty response without reading.
Result<pb::RangeResponse> range(const mvcc::Store& kv, const pb::RangeRequest& r,
                                ResponseBudget* budget = nullptr);

}  // namespace apply
