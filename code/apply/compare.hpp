// Compare: the question that a transaction asks before it does anything.
//
// etcd: applyCompare in server/etcdserver/txn/txn.go. Tested by apply/txn_test.cpp.
#pragma once

#include "etcdserverpb/txn.hpp"
#include "mvcc/store.hpp"

namespace apply {

/// Is it true now, of every key in its range?
bool holds(const mvcc::Store& kv, const etcdserverpb::Compare& c);

}  // namespace apply
