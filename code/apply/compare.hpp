// Compare: a condition that a transaction evaluates to choose its branch.
//
// etcd: applyCompare in server/etcdserver/txn/txn.go. Tested by apply/txn_test.cpp.
#pragma once

#include "etcdserverpb/txn.hpp"
#include "mvcc/store.hpp"

namespace apply {

/// Returns whether `c` holds for every key in its range, at the current revision.
bool holds(const mvcc::Store& kv, const etcdserverpb::Compare& c);

}  // namespace apply
