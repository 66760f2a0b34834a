// Range: a read, with all options that a client can set.
//
// The steps are: find, filter, sort, limit. A request for the three newest keys therefore
// considers all keys of the range, and costs as much as reading all of them.
//
// etcd: server/etcdserver/txn/range.go. Tested by apply/range_test.cpp.
#pragma once

#include "apply/response_budget.hpp"
#include "apply/state.hpp"
#include "etcdserverpb/kv.hpp"

namespace apply {

/// Executes a range request. Fails with mvcc::Errc::Compacted or mvcc::Errc::FutureRev if
/// the requested revision cannot be read. If the budget is already exhausted, returns an
/// empty response without reading.
Result<pb::RangeResponse> range(const mvcc::Store& kv, const pb::RangeRequest& r,
                                ResponseBudget* budget = nullptr);

}  // namespace apply
